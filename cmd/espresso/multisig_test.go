package main

import (
	"encoding/hex"
	"math/big"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/pod"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/internal/app/txplan"
	"github.com/espresso-avs/espresso/internal/app/txplan/safe"
)

// contractAccount acts as a multisig: one account proposes its transactions, and another executes them. It is
// OpenZeppelin's timelock without a delay.
type contractAccount struct {
	t                   *testing.T
	l1                  *devl1.L1
	at                  common.Address
	contract            *bindings.TimelockController
	proposer, confirmer *bind.TransactOpts
	sent                int64
}

func newContractAccount(t *testing.T, l1 *devl1.L1) *contractAccount {
	t.Helper()
	a := &contractAccount{t: t, l1: l1, proposer: signerOf(t, l1, 1), confirmer: signerOf(t, l1, 2)}
	var tx *types.Transaction
	var err error
	a.at, tx, a.contract, err = bindings.DeployTimelockController(a.proposer, l1.Client(), new(big.Int),
		[]common.Address{a.proposer.From}, []common.Address{a.confirmer.From}, common.Address{})
	a.mined(tx, err)
	return a
}

func signerOf(t *testing.T, l1 *devl1.L1, i int) *bind.TransactOpts {
	t.Helper()
	s, err := l1.Signer(i)
	if err != nil {
		t.Fatal(err)
	}
	s.Context = t.Context()
	return s
}

func (a *contractAccount) mined(tx *types.Transaction, err error) {
	a.t.Helper()
	if err != nil {
		a.t.Fatal(err)
	}
	if receipt := devl1test.Mined(a.t, a.l1, tx); receipt.Status != types.ReceiptStatusSuccessful {
		a.t.Fatalf("transaction %s reverted: %v", tx.Hash(), receipt)
	}
}

// send executes the calls exactly as a command printed them.
func (a *contractAccount) send(calls []txplan.Transaction) {
	a.t.Helper()
	var to []common.Address
	var values []*big.Int
	var data [][]byte
	for _, c := range calls {
		value, ok := new(big.Int).SetString(c.Value, 10)
		if !ok || c.Text == "" {
			a.t.Fatalf("printed %+v", c)
		}
		to, values, data = append(to, c.To), append(values, value), append(data, c.Data)
	}
	a.sent++
	salt := common.BigToHash(big.NewInt(a.sent))
	tx, err := a.contract.ScheduleBatch(a.proposer, to, values, data, [32]byte{}, salt, new(big.Int))
	a.mined(tx, err)
	tx, err = a.contract.ExecuteBatch(a.confirmer, to, values, data, [32]byte{}, salt)
	a.mined(tx, err)
}

// A multisig registers using only printed calldata, appears in the stake table, and grants specific rights to a hot
// key.
func TestCalldataRegistersAMultisig(t *testing.T) {
	s := newShell(t)
	s.must("keys new --kind ecdsa --keystore @hot.json --password-file @password")
	s.must("keys new --kind bls --keystore @bls.json --password-file @password")
	l1 := s.chainFor("hot.json")
	d, err := deploy.Load(s.path("deployment.json"))
	if err != nil {
		t.Fatal(err)
	}
	multisig := newContractAccount(t, l1)
	owner := signerOf(t, l1, 0)
	token, err := bindings.NewDevToken(d.Token, l1.Client())
	if err != nil {
		t.Fatal(err)
	}
	tx, err := token.Mint(owner, multisig.at, big.NewInt(4e18))
	multisig.mined(tx, err)

	on := " --rpc " + l1.HTTP() + " --deployment @deployment.json"
	as := on + " --calldata --operator " + multisig.at.Hex()
	join := "operator register" + as + " --bls-keystore @bls.json --bls-password-file @password --socket " +
		"/ip4/127.0.0.1/tcp/9470 --deposit 4"
	if text := s.must(join); strings.Count(text, "\n   to     0x") != 6 || !strings.Contains(text, "value  0") {
		t.Fatalf("register printed %s", text)
	}
	printed := decode[txplan.Calldata](t, s.must(join+" --json --safe-file @safe.json"))
	if printed.From != multisig.at || printed.ChainID != "31337" || len(printed.Transactions) != 6 {
		t.Fatalf("register printed %+v", printed)
	}
	batch := decode[safe.Batch](t, s.read("safe.json"))
	if len(batch.Transactions) != 6 || batch.Transactions[5].To != printed.Transactions[5].To {
		t.Fatalf("the file for Safe: %+v", batch)
	}
	multisig.send(printed.Transactions)
	if text := s.must(join); !strings.Contains(text, "fully registered") {
		t.Fatalf("the second register printed %s", text)
	}

	// The hot key can only change the operator's network address after the multisig has granted that right.
	move := "operator socket --broadcast --socket 127.0.0.1:9471 --ecdsa-keystore @hot.json --ecdsa-password-file " +
		"@password --operator " + multisig.at.Hex() + on
	s.refused(move, "NotOperator")
	account := decode[enroll.Status](t, s.must("operator status --json --ecdsa-keystore @hot.json"+on)).Operator
	multisig.send(decode[txplan.Calldata](t,
		s.must("operator appointee add --json --right socket --appointee "+account+as)).Transactions)
	s.must(move)
	if st := decode[enroll.Status](t, s.must("operator status --json --operator "+multisig.at.Hex()+on)); !st.Member ||
		st.Socket != "127.0.0.1:9471" {
		t.Fatalf("status %+v", st)
	}
	table := stakeTable(t, l1, owner, d)
	if len(table) != 1 || common.Address(table[0].Operator) != multisig.at || table[0].Weight != 4e9 {
		t.Fatalf("the stake table is %+v", table)
	}
}

// A multisig creates an EigenPod, and deposits and proves a validator, using only the calldata that commands print.
func TestCalldataRestakesForAMultisig(t *testing.T) {
	s := newShell(t)
	s.must("keys new --kind ecdsa --keystore @hot.json --password-file @password")
	l1 := s.chainWith("hot.json", deploy.DevConfig{Native: true})
	multisig, owner := newContractAccount(t, l1), signerOf(t, l1, 0)
	owner.Value = new(big.Int).Mul(big.NewInt(33), big.NewInt(1e18))
	tx, err := multisig.contract.Receive(owner)
	multisig.mined(tx, err)

	on := " --rpc " + l1.HTTP() + " --deployment @deployment.json --operator " + multisig.at.Hex()
	beacon := on + " --beacon " + l1.Beacon()
	printed := func(line string) []txplan.Transaction {
		t.Helper()
		return decode[txplan.Calldata](t, s.must(line+" --calldata --json")).Transactions
	}
	multisig.send(printed("operator pod create" + on))
	at := decode[pod.Status](t, s.must("operator pod status --json"+on)).Pod

	d, err := beaconchain.SignDeposit(big.NewInt(7), beaconchain.Credentials(1, at), 32e9, devl1.GenesisFork)
	if err != nil {
		t.Fatal(err)
	}
	file, err := beaconchain.WriteDeposits(beaconchain.DepositEntry{Deposit: *d, Fork: devl1.GenesisFork})
	if err != nil {
		t.Fatal(err)
	}
	s.write("deposit.json", string(file))
	s.refused("operator pod stake --deposit-data @deposit.json --calldata"+on, "--beacon is missing")
	multisig.send(printed("operator pod stake --deposit-data @deposit.json" + beacon))
	if err := l1.Mine(2); err != nil {
		t.Fatal(err)
	}
	verify := "operator pod verify --proofs @proofs.json --validator " + hex.EncodeToString(d.Pubkey[:]) + beacon
	s.refused(verify+" --calldata --broadcast", "leave --broadcast out")
	multisig.send(printed(verify))
	if st := decode[pod.Status](t, s.must("operator pod status --json"+on)); st.Shares.Int().Cmp(new(big.Int).Mul(
		big.NewInt(32), big.NewInt(1e18))) != 0 {
		t.Fatalf("restaked %s", st.Shares.Int())
	}
}

// stakeTable starts the chain with the registered operators, and reads the genesis table as a node would.
func stakeTable(t *testing.T, l1 *devl1.L1, owner *bind.TransactOpts, d *deploy.Deployment) []committee.Member {
	t.Helper()
	if err := deploy.Genesis(t.Context(), l1.Client(), owner, d, 0); err != nil {
		t.Fatal(err)
	}
	if err := l1.Mine(int(l1.Finality()) + 1); err != nil {
		t.Fatal(err)
	}
	c, err := chain.New(chain.Config{URLs: []string{l1.HTTP()}, ChainID: l1.ChainID()})
	if err != nil {
		t.Fatal(err)
	}
	defer c.Close()
	start, err := registry.Genesis(t.Context(), c, d)
	if err != nil {
		t.Fatal(err)
	}
	return start.Table
}

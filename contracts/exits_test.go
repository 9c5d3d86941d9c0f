package contracts_test

import (
	"encoding/binary"
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/rawdb"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/rlp"
	"github.com/ethereum/go-ethereum/trie"
	"github.com/ethereum/go-ethereum/trie/trienode"
	"github.com/ethereum/go-ethereum/triedb"
	"github.com/holiman/uint256"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

// exit is a withdrawal of ETH from a rollup, sent through its Outbox contract.
type exit struct {
	to   common.Address
	gwei uint64
}

// outboxState returns the root of a rollup state that contains these withdrawals, and a function that proves each of
// them.
func (w *fixture) outboxState(exits ...exit) (root common.Hash, prove func(id int) (account, slot [][]byte)) {
	t := w.t
	word := func(n uint64) []byte { return common.BigToHash(new(big.Int).SetUint64(n)).Bytes() }
	slotOf := func(id int) []byte { return crypto.Keccak256(crypto.Keccak256(word(uint64(id)), word(0))) }
	db := triedb.NewDatabase(rawdb.NewMemoryDatabase(), triedb.HashDefaults)
	storage, accounts := trie.NewEmpty(db), trie.NewEmpty(db)
	for id, e := range exits {
		message := crypto.Keccak256(word(w.l1.ChainID()), common.LeftPadBytes(e.to[:], 32), word(e.gwei))
		value, err := rlp.EncodeToBytes(common.TrimLeftZeroes(message))
		must(t, err)
		must(t, storage.Update(slotOf(id), value))
	}
	outbox := crypto.Keccak256(common.HexToAddress("0x4500000000000000000000000000000000000001").Bytes())
	for _, key := range [][]byte{outbox, crypto.Keccak256([]byte("somebody"))} {
		account, err := rlp.EncodeToBytes(&types.StateAccount{Balance: new(uint256.Int), Root: storage.Hash(),
			CodeHash: types.EmptyCodeHash[:]})
		must(t, err)
		must(t, accounts.Update(key, account))
	}
	path := func(of *trie.Trie, key []byte) (out [][]byte) {
		var nodes trienode.ProofList
		must(t, of.Prove(key, &nodes))
		for _, n := range nodes {
			out = append(out, n)
		}
		return out
	}
	return accounts.Hash(), func(id int) (account, slot [][]byte) {
		return path(accounts, outbox), path(storage, slotOf(id))
	}
}

// deployRollup deploys the Rollup contract with a withdrawal delay and a balance.
func (w *fixture) deployRollup(delay int64, ether int64, attesters ...operator) (common.Address, *bindings.Rollup) {
	w.t.Helper()
	at, tx, rollup, err := bindings.DeployRollup(paying(w.owner, gwei(uint64(ether)*1e9)), w.client, w.avsAt,
		w.core.PermissionController, addresses(attesters), big.NewInt(delay), common.Address{})
	w.sent("deploy rollup", tx, err)
	return at, rollup
}

// attest sends the operators' attestations to a rollup state root, and reports whether the contract accepts the root.
func (w *fixture) attest(rollup *bindings.Rollup, number uint64, root common.Hash, by ...operator) bool {
	w.t.Helper()
	for _, op := range by {
		tx, err := rollup.Attest(op.TransactOpts, op.From, number, root)
		w.sent("attest", tx, err)
	}
	r, err := rollup.Roots(w.call(), number)
	must(w.t, err)
	return r.StateRoot == root
}

func TestRollupRejectsDuplicateAndUnstakedAttesters(t *testing.T) {
	w := newFixture(t, 1)
	a, b := w.enroll(1, 100), w.enroll(2, 100)
	for want, named := range map[string][]common.Address{
		"NamedTwice":   {a.From, b.From, a.From},
		"WithoutStake": {a.From, w.owner.From},
	} {
		_, tx, _, err := bindings.DeployRollup(w.owner, w.client, w.avsAt, w.core.PermissionController, named,
			big.NewInt(1), common.Address{})
		w.wantRevert(want, tx, err)
	}
}

// If two of the four operators that attest to a rollup's state roots leave, the remaining two must not control the
// funds.
func TestRollupThresholdDoesNotShrinkWhenAttestersLeave(t *testing.T) {
	w := newFixture(t, 1)
	all := []operator{w.enroll(1, 100), w.enroll(2, 100), w.enroll(3, 100), w.enroll(4, 100)}
	_, rollup := w.deployRollup(1, 0, all...)
	w.leave(all[0])
	w.leave(all[1])
	must(t, w.l1.Mine(delay+1))
	root := crypto.Keccak256Hash([]byte("root"))
	if w.attest(rollup, 1, root, all[2:]...) {
		t.Fatal("half of the stake decided after the other half had left")
	}
	w.deposit(all[2].TransactOpts, 100)
	if !w.attest(rollup, 1, root, all[2]) {
		t.Fatal("the remaining attesters added the missing stake, but their root was not accepted")
	}
}

func TestRollupPaysAnExitOnceToItsRecipient(t *testing.T) {
	w := newFixture(t, 1)
	op := w.enroll(1, 100)
	bank, rollup := w.deployRollup(1, 10, op)
	_, other := w.deployRollup(1, 10, op)
	rejecting := w.deployRaw(t, []byte{0x5f, 0x5f, 0xfd}) // revert(0, 0)
	nonce, err := w.client.PendingNonceAt(t.Context(), w.owner.From)
	must(t, err)
	reentrant := crypto.CreateAddress(w.owner.From, nonce)
	guest := common.Address{0x77}
	exits := []exit{{guest, 2e9}, {rejecting, 1e9}, {reentrant, 1e9}}
	root, prove := w.outboxState(exits...)
	claim := func(id int, e exit) []any {
		account, slot := prove(id)
		return []any{big.NewInt(int64(id)), e.to, e.gwei, uint64(5), account, slot}
	}
	parsed, err := bindings.RollupMetaData.GetAbi()
	must(t, err)
	again, err := parsed.Pack("withdraw", claim(2, exits[2])...)
	must(t, err)
	if at := w.deployCaller(again); at != reentrant {
		t.Fatalf("the contract is at %s, want %s", at, reentrant)
	}
	if !w.attest(rollup, 5, root, op) {
		t.Fatal("the root was not accepted")
	}
	must(t, w.l1.Mine(1))
	call := func(on *bindings.Rollup, id int, e exit) (*types.Transaction, error) {
		return (&bindings.RollupRaw{Contract: on}).Transact(w.owner, "withdraw", claim(id, e)...)
	}
	balance := func(of common.Address, want int64) {
		t.Helper()
		if got, err := w.client.BalanceAt(t.Context(), of, nil); err != nil || got.Cmp(gwei(uint64(want)*1e9)) != 0 {
			t.Errorf("%s has %s wei, want %d ether (%v)", of, got, want, err)
		}
	}
	for _, wrong := range []exit{{guest, 3e9}, {w.owner.From, 2e9}} {
		tx, err := call(rollup, 0, wrong)
		w.wantRevert("NotSent", tx, err)
	}
	tx, err := call(other, 0, exits[0])
	w.wantRevert("NoExit", tx, err) // The attesters of the other rollup have not attested to this state root.
	tx, err = call(rollup, 0, exits[0])
	w.sent("withdraw", tx, err)
	tx, err = call(rollup, 0, exits[0])
	w.wantRevert("AlreadyWithdrawn", tx, err)
	if _, err = call(rollup, 1, exits[1]); err == nil {
		t.Error("paid a contract that rejects ETH")
	}
	if done, err := rollup.Withdrawn(w.call(), big.NewInt(1)); err != nil || done {
		t.Errorf("an exit that was not paid is marked as withdrawn: %v", err)
	}
	tx, err = call(rollup, 2, exits[2])
	w.sent("withdraw to a contract that calls withdraw again", tx, err)
	balance(guest, 2)
	balance(reentrant, 1)
	balance(bank, 7)
}

// deployCaller deploys a contract that calls its caller with this input, and ignores a revert.
func (w *fixture) deployCaller(input []byte) common.Address {
	w.t.Helper()
	size := binary.BigEndian.AppendUint16(nil, uint16(len(input)))
	runtime := append([]byte{0x61, size[0], size[1], 0x60, 19, 0x5f, 0x39, // codecopy(0, 19, size)
		0x5f, 0x5f, 0x61, size[0], size[1], 0x5f, 0x5f, 0x33, 0x5a, 0xf1, 0x50, 0x00}, input...) // call(gas, caller, …)
	size = binary.BigEndian.AppendUint16(nil, uint16(len(runtime)))
	creation := append([]byte{0x61, size[0], size[1], 0x80, 0x60, 12, 0x5f, 0x39, 0x5f, 0xf3, 0, 0}, runtime...)
	at, tx, _, err := bind.DeployContract(w.owner, abi.ABI{}, creation, w.client)
	w.sent("deploy a caller", tx, err)
	return at
}

// The contract of a linked (partner) rollup pays its debts with a plain ETH transfer, so that must be accepted. A plain
// transfer from an ordinary account reverts.
func TestRollupAcceptsPlainTransfersOnlyFromContracts(t *testing.T) {
	w := newFixture(t, 1)
	op := w.enroll(1, 100)
	partner, _ := w.deployRollup(1, 0, op)
	_, rollup := w.deployRollup(1, 3, op)
	bound := bind.NewBoundContract(partner, abi.ABI{}, w.client, w.client, w.client)
	sent, err := bound.RawTransact(paying(w.owner, gwei(1)), nil)
	w.wantRevert("NotADeposit", sent, err)
	root, prove := w.outboxState(exit{partner, 2e9})
	w.attest(rollup, 1, root, op)
	must(t, w.l1.Mine(1))
	account, slot := prove(0)
	sent, err = rollup.Withdraw(w.owner, new(big.Int), partner, 2e9, 1, account, slot)
	w.sent("pay the partner", sent, err)
	if got, err := w.client.BalanceAt(t.Context(), partner, nil); err != nil || got.Cmp(gwei(2e9)) != 0 {
		t.Errorf("the partner has %s wei: %v", got, err)
	}
}

package pod_test

import (
	"errors"
	"math/big"
	"net/http"
	"strings"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/IETHPOSDeposit"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/pod"
	"github.com/espresso-avs/espresso/avs/poster"
)

// submit sends a transaction from a funded account, without using the package under test. pending is the number of that
// account's transactions that are not mined yet.
func (w *world) submit(account int, pending uint64, to common.Address, value *big.Int,
	data []byte) *types.Transaction {
	w.Helper()
	signer, err := w.l1.Signer(account)
	must(w, err)
	nonce, err := w.l1.Client().NonceAt(w.Context(), signer.From, nil)
	must(w, err)
	tx, err := signer.Signer(signer.From, types.NewTx(&types.LegacyTx{Nonce: nonce + pending, To: &to, Value: value,
		Data: data, Gas: 300_000, GasPrice: big.NewInt(10e9)}))
	must(w, err)
	must(w, w.l1.Client().SendTransaction(w.Context(), tx))
	return tx
}

// transact is like submit, but also waits until the transaction has succeeded.
func (w *world) transact(account int, to common.Address, value *big.Int, data []byte) {
	w.Helper()
	w.succeeds(w.submit(account, 0, to, value, data))
}

func (w *world) succeeds(tx *types.Transaction) {
	w.Helper()
	if receipt := devl1test.Mined(w, w.l1, tx); receipt.Status != types.ReceiptStatusSuccessful {
		w.Fatal("the transaction reverted")
	}
}

// depositExternally sends a deposit as the staking launchpad would, and returns the validator's key.
func (w *world) depositExternally(d pod.Deposits) beaconchain.Pubkey {
	w.Helper()
	e := d.Entries[0]
	contract, err := IETHPOSDeposit.IETHPOSDepositMetaData.GetAbi()
	must(w, err)
	data, err := contract.Pack("deposit", e.Pubkey[:], e.Credentials[:], e.Signature[:], e.Root())
	must(w, err)
	w.transact(5, devl1.DepositContract, new(big.Int).Mul(new(big.Int).SetUint64(e.Gwei), big.NewInt(1e9)), data)
	return e.Pubkey
}

func TestOperationsRejectABeaconNodeThatIsNotSynced(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	p := w.open()
	keys := w.restake(p, 1, 32e9, 1, 2)
	node := w.proxy("/syncing", respond(`{"data":{"head_slot":"1","sync_distance":"5000","is_syncing":true}}`))
	d := w.file(p, 1, 32e9, 3)
	d.Node = node
	const reason = "not synced"
	w.rejects(reason)(p.Deposit(ctx, d, true))
	w.rejects(reason)(p.RequestExit(ctx, node, keys, 0, true))
	w.rejects(reason)(p.SwitchToCompounding(ctx, node, keys, true))
	w.rejects(reason)(p.Consolidate(ctx, node, keys[:1], keys[1], true))
	_, _, verify := p.Verify(ctx, pod.Source{Node: node}, true)
	_, checkpoint := p.Checkpoint(ctx, pod.Source{Node: node}, true)
	_, status := p.Status(ctx, node)
	_, watch := pod.FindStale(ctx, w.l1.Client(), w.cfg, node, 1)
	for _, err := range []error{verify, checkpoint, status, watch} {
		w.refuses(err, reason)
	}

	d.Node = w.proxy("/headers/0x", http.NotFound) // claims to be synced, but lacks the newest blocks
	w.rejects("behind the execution layer")(p.Deposit(ctx, d, true))

	d.Node = w.proxy("/debug/", func(rw http.ResponseWriter, _ *http.Request) {
		rw.Header().Set("Eth-Consensus-Version", "gloas")
	})
	if r, err := p.Deposit(ctx, d, true); err == nil || !strings.Contains(err.Error(), "gloas") || len(r.Steps) > 0 {
		t.Errorf("deposit after an unsupported fork: %v", err)
	}
}

func TestDepositTopsUpOnlyIfRequested(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	p := w.open()
	compounding := w.restake(p, 2, 32e9, 1)[0]
	trial := w.depositExternally(w.file(p, 1, 1e9, 2))
	topUp := func(d pod.Deposits) (pod.Result, error) {
		d.TopUp = true
		return p.Deposit(ctx, d, true)
	}
	w.rejects("already exists with 1 ETH")(p.Deposit(ctx, w.file(p, 1, 32e9, 2), true))
	w.rejects("already exists with 1 ETH")(p.Deposit(ctx, w.file(p, 1, 31e9, 2), true))
	w.confirms("credited")(topUp(w.file(p, 1, 31e9, 2)))
	w.wantBalance(trial, 32e9)
	w.rejects("at most 32 ETH count")(topUp(w.file(p, 1, 1e9, 2)))
	w.rejects("does not exist")(topUp(w.file(p, 1, 32e9, 3)))
	w.depositExternally(w.file(p, 1, 31e9, 4))
	w.rejects("would not be activated")(topUp(w.file(p, 1, 1e9, 4)))

	more := w.file(p, 2, 40e9, 1)
	w.rejects("already exists with 32 ETH")(p.Deposit(ctx, more, true))
	w.confirms("credited")(topUp(more))
	w.skips("was sent in transaction")(topUp(more))
	w.wantBalance(compounding, 72e9)
	w.rejects("already exists with 72 ETH")(p.Deposit(ctx, w.file(p, 2, 40e9, 1), true))
	w.rejects("at most 2048 ETH count")(topUp(w.file(p, 2, 2000e9, 1)))
	w.l1.SlashValidator(compounding, 1e9)
	must(t, w.l1.Mine(1))
	w.rejects("is exiting")(topUp(w.file(p, 2, 5e9, 1)))
}

func TestDepositSeesTheQueue(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	p := w.open()
	w.l1.DelayDeposits(1000)
	w.confirms("in the beacon chain's queue")(p.Deposit(ctx, w.file(p, 1, 32e9, 1), true))
	w.skips("already in the beacon chain's queue")(p.Deposit(ctx, w.file(p, 1, 32e9, 1), true))
	w.stakesElsewhere(2)
	w.rejects("exists already and withdraws to")(p.Deposit(ctx, w.file(p, 1, 32e9, 2), true))
	if status, err := p.Status(ctx, w.node); err != nil || !strings.Contains(status.String(), "queue") {
		t.Errorf("status %v: %v", status, err)
	}

	d := w.file(p, 1, 32e9, 3)
	d.Node = w.proxy("/pending_deposits", respond(`{"data":[]}`))
	if r, err := p.Deposit(ctx, d, true); !errors.Is(err, pod.ErrNoEffect) || r.Confirmed {
		t.Errorf("a deposit that the beacon chain does not show: %v", err)
	}

	other := w.file(&pod.Pod{Address: common.Address{7}}, 1, 1e9, 4)
	w.cfg.Observe = func(e pod.Event) {
		if e.Step.Tx == nil {
			w.depositExternally(other)
		}
	}
	if _, err := w.open().Deposit(ctx, w.file(p, 1, 32e9, 4), true); !errors.Is(err, pod.ErrNoEffect) ||
		!strings.Contains(err.Error(), "came first") {
		t.Errorf("a deposit after one with different credentials: %v", err)
	}
}

func TestDepositIsStillDueAfterInsufficientFunds(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	w.cfg.Wallet = enroll.FromKey(w.l1.Account(100).Key) // not funded by the chain
	fund := func(ether int64) {
		w.transact(5, w.cfg.Wallet.Address, new(big.Int).Mul(big.NewInt(ether), big.NewInt(1e18)), nil)
	}
	fund(32)
	p := w.open()
	d := w.file(p, 1, 32e9, 1)
	if _, err := p.Deposit(ctx, d, true); !errors.Is(err, poster.ErrInsufficientFunds) {
		t.Fatalf("with nothing for gas: %v", err)
	}
	fund(1)
	if _, err := p.Deposit(ctx, w.file(p, 1, 32e9, 1, 2), false); !errors.Is(err, poster.ErrInsufficientFunds) {
		t.Fatalf("dry run for 64 ETH: %v", err)
	}
	if r, err := p.Deposit(ctx, d, false); err != nil || len(r.Steps) != 1 {
		t.Fatalf("dry run: %+v, %v", r, err)
	}
	_, err := p.Create(ctx, true)
	must(t, err)
	w.confirms("credited")(p.Deposit(ctx, d, true))
}

func TestDepositIsNotRepeatedIfTheBeaconNodeOmitsIt(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	p := w.open()
	w.l1.DelayDeposits(1000)
	d := w.file(p, 1, 32e9, 1)
	d.Node = w.proxy("/pending_deposits", respond(`{"data":[]}`))
	if _, err := p.Deposit(ctx, d, true); !errors.Is(err, pod.ErrNoEffect) {
		t.Fatalf("the first run: %v", err)
	}
	w.rejects("is not sent again")(p.Deposit(ctx, d, true))
	d.Node = w.node
	w.skips("already in the beacon chain's queue")(p.Deposit(ctx, d, true))
}

func TestDepositRejectsACoreWhosePodsAcceptNoProofs(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	signer, err := w.l1.Signer(0)
	must(t, err)
	w.cfg.Deployment.CoreAddresses, err = deploy.Core(t.Context(), w.l1.Client(), signer)
	must(t, err)
	p := w.open()
	w.rejects("setPectraForkTimestamp")(p.Deposit(t.Context(), w.file(p, 1, 32e9, 1), true))
}

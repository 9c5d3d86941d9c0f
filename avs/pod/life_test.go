package pod_test

import (
	"context"
	"math/big"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/pod"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
)

// world is an Ethereum chain with EigenLayer, the AVS and one pod owner.
type world struct {
	*testing.T
	l1   *devl1.L1
	cfg  pod.Config
	node *beaconchain.Node
	// received is the number of bytes of whole beacon states that were downloaded.
	received int64
}

const owner = 1 // The index of the owner's account. Account 0 deploys the contracts.

func newWorld(t *testing.T) *world {
	t.Helper()
	n := chaintest.Deploy(t, chaintest.Options{Chain: devl1.Config{Seed: "pods", Accounts: 8, Prune: true}, Window: 200,
		Slashable: true, NoTimelock: true})
	l1 := n.L1
	w := &world{T: t, l1: l1, cfg: pod.Config{Deployment: n.Deployment, Wallet: enroll.FromKey(l1.Account(owner).Key)}}
	var err error
	w.node, err = beaconchain.NewNode(l1.Beacon(), func(received, _ int64) { w.received += received })
	must(t, err)
	return w
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func (w *world) open() *pod.Pod {
	w.Helper()
	p, err := pod.Open(w.Context(), w.l1.Client(), w.cfg)
	must(w, err)
	return p
}

// did fails the test unless an operation performed exactly these kinds of steps.
func (w *world) did(steps []pod.Step, err error, want ...pod.Kind) {
	w.Helper()
	must(w, err)
	if len(steps) != len(want) {
		w.Fatalf("%d steps, want %v: %+v", len(steps), want, steps)
	}
	for i, s := range steps {
		w.Logf("%s: %s, %d gas", s.Kind, s.Text, s.GasUsed)
		if s.Kind != want[i] || s.Tx == nil {
			w.Fatalf("step %d is %s (sent: %v), want %s", i, s.Kind, s.Tx != nil, want[i])
		}
	}
}

// deposits returns the entries that a deposit tool would write for validators of the pod.
func (w *world) deposits(p *pod.Pod, kind byte, gwei uint64, keys ...int64) (out []beaconchain.DepositEntry) {
	w.Helper()
	for _, k := range keys {
		d, err := beaconchain.SignDeposit(big.NewInt(k), beaconchain.Credentials(kind, p.Address), gwei,
			devl1.GenesisFork)
		must(w, err)
		out = append(out, beaconchain.DepositEntry{Deposit: *d, Fork: devl1.GenesisFork})
	}
	return out
}

// counts fails the test unless the owner has this much restaked, in thousandths of an ETH.
func (w *world) counts(when string, milli int64) {
	w.Helper()
	s, err := w.open().Status(w.Context(), nil)
	must(w, err)
	got := new(big.Int).Div(new(big.Int).Add(s.Shares.Int(), big.NewInt(1e12)), big.NewInt(1e15))
	if got.Int64() != milli {
		w.Errorf("%s: %s wei restaked, want %d thousandths of an ether", when, s.Shares.Int(), milli)
	}
}

// The test covers a validator's lifecycle with the real EigenLayer and Ethereum contracts. It is staked through a pod,
// verified, used as an operator's stake, rewarded, exited and paid out.
func TestPodValidatorLifecycle(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	p, journal := w.open(), filepath.Join(t.TempDir(), "sent")
	from := pod.Source{Node: w.node, File: filepath.Join(t.TempDir(), "verify.json")}
	balances := pod.Source{Node: w.node, File: filepath.Join(t.TempDir(), "checkpoint.json")}
	steps, err := p.Create(ctx, true)
	w.did(steps, err, pod.Create)
	entries := w.deposits(p, 1, 32e9, 11)
	deposits := pod.Deposits{Entries: entries, Fork: devl1.GenesisFork, Journal: journal, Node: w.node}
	steps, err = p.Stake(ctx, deposits, true)
	w.did(steps, err, pod.Stake)
	steps, err = p.Stake(ctx, deposits, true)
	w.did(steps, err) // A second run must not deposit again.
	must(t, w.l1.Mine(1))
	w.counts("before the proof", 0)
	steps, _, err = p.Verify(ctx, from, true)
	w.did(steps, err, pod.Verify)
	steps, others, err := p.Verify(ctx, from, true)
	w.did(steps, err)
	if len(others) != 1 || others[0].Text != "restaked" {
		t.Errorf("after the proof: %+v", others)
	}
	w.counts("after the proof", 32_000)
	if weight := w.join(ctx); weight != 32e9 {
		t.Errorf("the operator weighs %d gwei", weight)
	}
	w.l1.RewardValidator(entries[0].Pubkey, 0.5e9)
	must(t, w.l1.Mine(2))
	w.received = 0
	steps, err = p.Checkpoint(ctx, balances, true)
	w.did(steps, err, pod.StartCheckpoint, pod.ProveBalances)
	w.counts("after a reward", 32_500)
	if w.received != 0 {
		t.Errorf("a checkpoint took %d bytes of beacon states from a node that proves validators", w.received)
	}

	w.mineEpochs(2)
	result, err := p.RequestExit(ctx, w.node, []beaconchain.Pubkey{entries[0].Pubkey}, 0, true)
	w.did(result.Steps, err, pod.Exit)
	steps, err = p.Withdraw(ctx, big.NewInt(1e18), true)
	w.did(steps, err, pod.Queue)
	must(t, w.l1.Mine(201))
	if _, err := p.Withdraw(ctx, nil, true); err == nil || !strings.Contains(err.Error(), "make a checkpoint") {
		t.Errorf("paid out before the pod's ether was counted: %v", err)
	}
	steps, err = p.Checkpoint(ctx, balances, true)
	w.did(steps, err, pod.StartCheckpoint, pod.ProveBalances)
	before, err := w.l1.Client().BalanceAt(ctx, p.Address, nil)
	must(t, err)
	steps, err = p.Withdraw(ctx, nil, true)
	w.did(steps, err, pod.Complete)
	after, err := w.l1.Client().BalanceAt(ctx, p.Address, nil)
	must(t, err)
	if paid := before.Sub(before, after); paid.Cmp(big.NewInt(1e18)) != 0 {
		t.Errorf("%s wei were paid out, want 1 ETH", paid)
	}
	w.counts("after the withdrawal", 31_500)
}

// join registers the owner as an operator with native stake, and returns its weight in gwei.
func (w *world) join(ctx context.Context) uint64 {
	w.Helper()
	secret := [32]byte{31: 9}
	key, err := bls.SecretKeyFromBytes(secret[:])
	must(w, err)
	op, err := enroll.New(w.l1.Client(), enroll.Config{Deployment: w.cfg.Deployment, Wallet: w.cfg.Wallet, BLS: key,
		Socket: "127.0.0.1:9470", Strategy: pod.Strategy})
	must(w, err)
	_, err = op.Run(ctx, true)
	must(w, err)
	return w.weight()
}

// weight returns the owner's weight in the stake table, in gwei.
func (w *world) weight() uint64 {
	w.Helper()
	avs, err := bindings.NewEspressoAVS(w.cfg.Deployment.EspressoAVS, w.l1.Client())
	must(w, err)
	weights, err := avs.Weights(nil, []common.Address{w.cfg.Wallet.Address})
	must(w, err)
	return weights[0]
}

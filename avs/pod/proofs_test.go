package pod_test

import (
	"context"
	"errors"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/pod"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// withValidators creates the owner's pod with count validators.
func (w *world) withValidators(count int) *pod.Pod {
	w.Helper()
	p := w.open()
	keys := make([]int64, count)
	for i := range keys {
		keys[i] = int64(100 + i)
	}
	_, err := p.Stake(w.Context(), pod.Deposits{Entries: w.deposits(p, 1, 32e9, keys...), Fork: devl1.GenesisFork,
		Node: w.node, Journal: filepath.Join(w.TempDir(), "sent")}, true)
	must(w, err)
	must(w, w.l1.Mine(1))
	return p
}

// A machine without the owner's wallet key generates the proofs, so the machine with the key needs no beacon node.
func TestVerifyUsesProofsFromAnotherMachine(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	w.withValidators(1)
	file := filepath.Join(t.TempDir(), "proofs.json")
	helper := w.cfg
	helper.Owner, helper.Wallet = w.cfg.Wallet.Address, enroll.Wallet{Address: w.cfg.Wallet.Address}
	away, err := pod.Open(ctx, w.l1.Client(), helper)
	must(t, err)
	_, _, err = away.Verify(ctx, pod.Source{Node: w.node, File: file}, false)
	must(t, err)
	must(t, w.l1.Mine(40))
	steps, _, err := w.open().Verify(ctx, pod.Source{File: file}, true)
	w.did(steps, err, pod.Verify)
	w.counts("after the other machine's proof", 32_000)
}

// The validators need more than one transaction. After an interruption, the proofs in the file must be enough to
// continue without a beacon node.
func TestProofBatchesResumeAfterInterruption(t *testing.T) {
	testsize.Slow(t)
	w := newWorld(t)
	w.withValidators(71)
	source := pod.Source{Node: w.node, File: filepath.Join(t.TempDir(), "verify.json")}
	w.interrupted(func(ctx context.Context, p *pod.Pod) error {
		_, _, err := p.Verify(ctx, source, true)
		return err
	}, pod.Verify)
	steps, _, err := w.open().Verify(t.Context(), pod.Source{File: source.File}, true)
	w.did(steps, err, pod.Verify)
	w.counts("after all proofs", 71*32_000)

	source.File = filepath.Join(t.TempDir(), "checkpoint.json")
	w.interrupted(func(ctx context.Context, p *pod.Pod) error {
		_, err := p.Checkpoint(ctx, source, true)
		return err
	}, pod.ProveBalances)
	steps, err = w.open().Checkpoint(t.Context(), pod.Source{File: source.File}, true)
	w.did(steps, err, pod.ProveBalances)
	if s, err := w.open().Status(t.Context(), nil); err != nil || s.Checkpoint != 0 {
		t.Errorf("the checkpoint is open still: %+v, %v", s, err)
	}
}

// interrupted stops an operation after its first step of the given kind.
func (w *world) interrupted(operation func(context.Context, *pod.Pod) error, after pod.Kind) {
	w.Helper()
	ctx, stop := context.WithCancel(w.Context())
	defer stop()
	cfg := w.cfg
	cfg.Observe = func(e pod.Event) {
		if e.Step.Kind == after && e.Step.Tx != nil {
			stop()
		}
	}
	p, err := pod.Open(ctx, w.l1.Client(), cfg)
	must(w, err)
	if err := operation(ctx, p); !errors.Is(err, context.Canceled) {
		w.Fatalf("it was not interrupted: %v", err)
	}
}

// Once a beacon chain slash is reported, it must reduce the operator's stake.
func TestReportReducesOperatorStake(t *testing.T) {
	w, ctx := newWorld(t), t.Context()
	p := w.withValidators(1)
	_, _, err := p.Verify(ctx, pod.Source{Node: w.node}, true)
	must(t, err)
	before := w.join(ctx)
	w.l1.SlashValidator(w.deposits(p, 1, 32e9, 100)[0].Pubkey, 2e9)
	must(t, w.l1.Mine(2))
	w.counts("before the report", 32_000)

	stranger := w.cfg
	stranger.Wallet = enroll.FromKey(w.l1.Account(owner + 1).Key)
	found, err := pod.FindStale(ctx, w.l1.Client(), stranger, w.node, 1e9)
	must(t, err)
	if len(found) != 1 || found[0].CountsGwei != 32e9 || found[0].HasGwei != 30e9 {
		t.Fatalf("found %+v", found)
	}
	steps, err := pod.Report(ctx, w.l1.Client(), stranger, w.node, &found[0], true)
	w.did(steps, err, pod.ReportSlash, pod.ProveBalances)
	w.counts("after the report", 30_000)
	if after := w.weight(); after >= before {
		t.Errorf("the operator weighs %d gwei, and weighed %d", after, before)
	}
	if found, err = pod.FindStale(ctx, w.l1.Client(), stranger, w.node, 1e9); err != nil || len(found) != 0 {
		t.Errorf("found again: %+v, %v", found, err)
	}
}

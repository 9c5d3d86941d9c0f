package slasher_test

import (
	"context"
	"path/filepath"
	"sync/atomic"
	"testing"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/avstest"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// slasherFixture is one slasher on a shared L1 with registered operators.
type slasherFixture struct {
	*avstest.Fixture
	t     *testing.T
	dir   string
	payer int         // The index of the slasher's account.
	l1    slasher.L1  // Optionally replaces the real chain.
	lost  common.Hash // The transaction that forgetfulPoster reports as confirmed.

	stored        *cases.Store
	poster        *poster.Poster
	s             *slasher.Slasher
	slash         *slasher.Slash // The last slash that was passed to Notify.
	mostOperators atomic.Uint64  // The largest number of operators in one job.
}

// countingPoster wraps the transaction manager and records the largest budget multiplier.
type countingPoster struct {
	*poster.Poster
	mostOperators *atomic.Uint64
}

func (c countingPoster) Submit(ctx context.Context, job poster.Job) error {
	c.mostOperators.Store(max(c.mostOperators.Load(), job.Deeds))
	return c.Poster.Submit(ctx, job)
}

// newSlasherFixture creates a new slasher for one test on the shared L1.
func newSlasherFixture(t *testing.T, shared *avstest.Fixture) *slasherFixture {
	t.Helper()
	return &slasherFixture{Fixture: shared, t: t, dir: t.TempDir(), payer: shared.Payer()}
}

// open starts the slasher from its state on disk.
func (w *slasherFixture) open(set slasher.Settings, sources ...slasher.Source) {
	w.t.Helper()
	var err error
	if w.stored, err = cases.Open(filepath.Join(w.dir, "docket")); err != nil {
		w.t.Fatal(err)
	}
	w.poster, err = poster.Open(poster.Config{Journal: filepath.Join(w.dir, "posts.json"), Confirmations: 2,
		MaxInFlight: slasher.MaxInFlight}, w.L1.Client(),
		poster.FromKey(w.L1.Account(w.payer).Key), zerolog.Nop())
	if err != nil {
		w.t.Fatal(err)
	}
	set.Poll, set.Timeout = time.Millisecond, 10*time.Second
	var l1 slasher.L1 = w.L1.Client()
	if w.l1 != nil {
		l1 = w.l1
	}
	w.s, err = slasher.New(set, slasher.Deps{
		Domain: w.Start.Domain, Genesis: w.Start.Committee,
		Contracts: slasher.Contracts{Slasher: w.Deployment.Slasher, AllocationManager: w.Deployment.AllocationManager,
			LightClient: w.Deployment.LightClient, Since: w.Deployment.DeployedAtBlock},
		L1: l1, Docket: w.stored, Poster: forgetfulPoster{countingPoster{w.poster, &w.mostOperators}, w.lost},
		Sources: sources, Log: zerolog.Nop(),
		Notify: func(_ cases.Case, s *slasher.Slash) {
			if s != nil {
				w.slash = s
			}
		},
	})
	if err != nil {
		w.t.Fatal(err)
	}
}

// kill discards all state that was only in memory.
func (w *slasherFixture) kill() {
	w.t.Helper()
	if err := w.stored.Close(); err != nil {
		w.t.Error(err)
	}
	if err := w.poster.Close(); err != nil {
		w.t.Error(err)
	}
}

// step runs one step of the slasher and of its transaction manager.
func (w *slasherFixture) step() {
	w.t.Helper()
	for range 2 {
		if err := w.s.Step(w.t.Context()); err != nil {
			w.t.Fatal(err)
		}
		if err := w.poster.Step(w.t.Context()); err != nil {
			w.t.Fatal(err)
		}
	}
	if err := w.s.Step(w.t.Context()); err != nil {
		w.t.Fatal(err)
	}
}

func (w *slasherFixture) steps(n int) {
	w.t.Helper()
	for range n {
		w.Mine(w.t, 1)
		w.step()
	}
}

// until mines and steps until the condition holds.
func (w *slasherFixture) until(blocks int, holds func() bool) {
	w.t.Helper()
	w.step()
	for range blocks {
		if holds() {
			return
		}
		w.steps(1)
	}
	if !holds() {
		for _, c := range w.stored.Cases() {
			w.t.Logf("case %s is %s: %s", c.ID.Short(), c.State, c.Detail)
		}
		w.t.Fatalf("it never held in %d blocks", blocks)
	}
}

func (w *slasherFixture) state(id types.Hash) cases.State {
	c, _ := w.stored.Case(id)
	return c.State
}

// contextUntil returns the test's context with a cancel function.
func contextUntil(t *testing.T) (context.Context, context.CancelFunc) {
	t.Helper()
	return context.WithTimeout(t.Context(), time.Minute)
}

// magnitude reads an operator's allocation directly from AllocationManager.
func (w *slasherFixture) magnitude(i types.OperatorIndex) uint64 {
	w.t.Helper()
	am, err := AllocationManager.NewAllocationManagerCaller(w.Deployment.AllocationManager, w.L1.Client())
	if err != nil {
		w.t.Fatal(err)
	}
	a, err := am.GetAllocation(&bind.CallOpts{Context: w.t.Context()}, common.Address(w.Start.Table[i].Operator),
		AllocationManager.OperatorSet{Avs: w.Deployment.EspressoAVS}, w.Deployment.Strategies[0])
	if err != nil {
		w.t.Fatal(err)
	}
	return a.CurrentMagnitude
}

func (w *slasherFixture) offer(e *evidence.Evidence) types.Hash {
	w.t.Helper()
	fresh, err := w.s.Offer(w.t.Context(), e)
	if err != nil || !fresh {
		w.t.Fatalf("new evidence: fresh %v, %v", fresh, err)
	}
	return e.ID(w.Start.Table[e.Operator].Operator)
}

func (w *slasherFixture) want(id types.Hash, s cases.State) cases.Case {
	w.t.Helper()
	c, ok := w.stored.Case(id)
	if !ok || c.State != s {
		w.t.Fatalf("case %s is %s (%s), want %s", id.Short(), c.State, c.Detail, s)
	}
	return c
}

// The following functions build signed messages and evidence.

func (w *slasherFixture) vote(i types.OperatorIndex, v types.Vote) types.Message {
	return &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: v, Signer: i,
		Sig: w.Key(i).Sign(w.Start.Domain.Digest(v))}}
}

func (w *slasherFixture) cases(a, b types.Message) []*evidence.Evidence {
	w.t.Helper()
	cases, err := evidence.FromMessages(w.Start.Domain, a, b)
	if err != nil {
		w.t.Fatal(err)
	}
	return cases
}

// twoVotes returns evidence that operator i signed two votes for one slot.
func (w *slasherFixture) twoVotes(i types.OperatorIndex, view types.View) *evidence.Evidence {
	w.t.Helper()
	return w.votesIn(0, i, view)
}

func (w *slasherFixture) votesIn(epoch types.Epoch, i types.OperatorIndex, view types.View) *evidence.Evidence {
	w.t.Helper()
	v := types.Vote{Slot: types.Slot{Epoch: epoch, View: view}, Block: types.Hash{1}, Justify: types.Rank{Epoch: epoch,
		View: view - 1}}
	other := v
	other.Block = types.Hash{2}
	return w.cases(w.vote(i, v), w.vote(i, other))[0]
}

func (w *slasherFixture) proposalsIn(epoch types.Epoch, i types.OperatorIndex, view types.View) *evidence.Evidence {
	w.t.Helper()
	proposal := func(time uint64) types.Message {
		b := &types.Block{Words: types.Words{Slot: types.Slot{Epoch: epoch, View: view},
			Header: types.Header{Proposer: i, TimestampMs: time}}}
		m := &types.ProposalMsg{Block: b}
		m.Sig = w.Key(i).Sign(w.Start.Domain.Digest(m.Statement()))
		return m
	}
	return w.cases(proposal(1), proposal(2))[0]
}

func (w *slasherFixture) lieIn(epoch types.Epoch, i types.OperatorIndex, view types.View) *evidence.Evidence {
	w.t.Helper()
	v := types.Vote{Slot: types.Slot{Epoch: epoch, View: view}, Block: types.Hash{1}, Justify: types.Rank{Epoch: epoch,
		View: view - 1}}
	t := types.Timeout{Epoch: epoch, View: view + 1, High: types.Rank{Epoch: epoch, View: view - 2}}
	m := &types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: t, Signer: i,
		Sig: w.Key(i).Sign(w.Start.Domain.Digest(t))}}
	return w.cases(w.vote(i, v), m)[0]
}

func (w *slasherFixture) certificate(v types.Vote, signers ...types.OperatorIndex) types.QC {
	w.t.Helper()
	var sigs []types.Signature
	for _, i := range signers {
		sigs = append(sigs, w.Key(i).Sign(w.Start.Domain.Digest(v)))
	}
	sum, err := bls.Aggregate(sigs)
	if err != nil {
		w.t.Fatal(err)
	}
	return types.QC{Slot: v.Slot, Block: v.Block, Justify: v.Justify, Signers: types.NewBitmap(signers...), Sig: sum}
}

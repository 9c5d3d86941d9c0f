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

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// slasherFixture is one slasher on a shared L1 with registered operators.
type slasherFixture struct {
	*avstest.Fixture
	t        *testing.T
	dir      string
	payer    int        // The index of the slasher's account.
	l1       slasher.L1 // Optionally replaces the real chain.
	tables   []operatorapi.TableSource
	previous common.Address // The slasher contract that the current one has replaced.
	lost     common.Hash    // The transaction that forgetfulPoster reports as confirmed.

	stored        *cases.Store
	poster        *poster.Poster
	s             *slasher.Slasher
	slash         *slasher.Slash // The last slash that was passed to Notify.
	mostOperators atomic.Uint64  // The largest number of operators in one job.
}

// countingPoster wraps the transaction manager and records the largest number of operators that one job covers.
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
func (f *slasherFixture) open(set slasher.Settings, sources ...slasher.Source) {
	f.t.Helper()
	var err error
	if f.stored, err = cases.Open(filepath.Join(f.dir, "docket")); err != nil {
		f.t.Fatal(err)
	}
	f.poster, err = poster.Open(poster.Config{Journal: filepath.Join(f.dir, "posts.json"), Confirmations: 2,
		MaxInFlight: slasher.MaxInFlight}, f.L1.Client(),
		poster.FromKey(f.L1.Account(f.payer).Key), zerolog.Nop())
	if err != nil {
		f.t.Fatal(err)
	}
	set.Poll, set.Timeout = time.Millisecond, time.Minute
	var l1 slasher.L1 = f.L1.Client()
	if f.l1 != nil {
		l1 = f.l1
	}
	f.s, err = slasher.New(set, slasher.Deps{
		Domain: f.Start.Domain, Genesis: f.Start.Committee, Tables: f.tables,
		Contracts: slasher.Contracts{Slasher: f.Deployment.Slasher, AllocationManager: f.Deployment.AllocationManager,
			LightClient: f.Deployment.LightClient, Since: f.Deployment.DeployedAtBlock, Previous: f.previous},
		L1: l1, Docket: f.stored, Poster: forgetfulPoster{countingPoster{f.poster, &f.mostOperators}, f.lost},
		Sources: sources, Log: zerolog.Nop(),
		Notify: func(_ cases.Case, s *slasher.Slash) {
			if s != nil {
				f.slash = s
			}
		},
	})
	if err != nil {
		f.t.Fatal(err)
	}
}

func (f *slasherFixture) must(err error) {
	f.t.Helper()
	if err != nil {
		f.t.Fatal(err)
	}
}

// kill discards all state that was only in memory.
func (f *slasherFixture) kill() {
	f.t.Helper()
	if err := f.stored.Close(); err != nil {
		f.t.Error(err)
	}
	if err := f.poster.Close(); err != nil {
		f.t.Error(err)
	}
}

// step runs one step of the slasher and of its transaction manager.
func (f *slasherFixture) step() {
	f.t.Helper()
	for range 2 {
		if err := f.s.Step(f.t.Context()); err != nil {
			f.t.Fatal(err)
		}
		if err := f.poster.Step(f.t.Context()); err != nil {
			f.t.Fatal(err)
		}
	}
	if err := f.s.Step(f.t.Context()); err != nil {
		f.t.Fatal(err)
	}
}

func (f *slasherFixture) steps(n int) {
	f.t.Helper()
	for range n {
		f.Mine(f.t, 1)
		f.step()
	}
}

// until mines and steps until the condition holds.
func (f *slasherFixture) until(blocks int, holds func() bool) {
	f.t.Helper()
	f.step()
	for range blocks {
		if holds() {
			return
		}
		f.steps(1)
	}
	if !holds() {
		for _, c := range f.stored.Cases() {
			f.t.Logf("case %s is %s: %s", c.ID.Short(), c.State, c.Detail)
		}
		f.t.Fatalf("it never held in %d blocks", blocks)
	}
}

func (f *slasherFixture) state(id types.Hash) cases.State {
	c, _ := f.stored.Case(id)
	return c.State
}

// contextUntil returns the test's context with a cancel function.
func contextUntil(t *testing.T) (context.Context, context.CancelFunc) {
	t.Helper()
	return context.WithTimeout(t.Context(), time.Minute)
}

// magnitude reads an operator's allocation directly from AllocationManager.
func (f *slasherFixture) magnitude(i types.OperatorIndex) uint64 {
	f.t.Helper()
	am, err := AllocationManager.NewAllocationManagerCaller(f.Deployment.AllocationManager, f.L1.Client())
	if err != nil {
		f.t.Fatal(err)
	}
	a, err := am.GetAllocation(&bind.CallOpts{Context: f.t.Context()}, common.Address(f.Start.Table[i].Operator),
		AllocationManager.OperatorSet{Avs: f.Deployment.EspressoAVS}, f.Strategy)
	if err != nil {
		f.t.Fatal(err)
	}
	return a.CurrentMagnitude
}

func (f *slasherFixture) offer(e *evidence.Evidence) types.Hash {
	f.t.Helper()
	fresh, err := f.s.Offer(f.t.Context(), e)
	if err != nil || !fresh {
		f.t.Fatalf("new evidence: fresh %v, %v", fresh, err)
	}
	return e.ID(f.Start.Table[e.Operator].Operator)
}

func (f *slasherFixture) want(id types.Hash, s cases.State) cases.Case {
	f.t.Helper()
	c, ok := f.stored.Case(id)
	if !ok || c.State != s {
		f.t.Fatalf("case %s is %s (%s), want %s", id.Short(), c.State, c.Detail, s)
	}
	return c
}

// The following functions build signed messages and evidence.

func (f *slasherFixture) vote(i types.OperatorIndex, v types.Vote) types.Message {
	return &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: v, Signer: i,
		Sig: f.Key(i).Sign(f.Start.Domain.Digest(v))}}
}

func (f *slasherFixture) cases(a, b types.Message) []*evidence.Evidence {
	f.t.Helper()
	cases, err := evidence.FromMessages(f.Start.Domain, a, b)
	if err != nil {
		f.t.Fatal(err)
	}
	return cases
}

// twoVotes returns evidence that operator i signed two votes for one slot.
func (f *slasherFixture) twoVotes(i types.OperatorIndex, view types.View) *evidence.Evidence {
	f.t.Helper()
	return f.votesIn(0, i, view)
}

func (f *slasherFixture) votesIn(epoch types.Epoch, i types.OperatorIndex, view types.View) *evidence.Evidence {
	f.t.Helper()
	v := types.Vote{Slot: types.Slot{Epoch: epoch, View: view}, Block: types.Hash{1}, Justify: types.Rank{Epoch: epoch,
		View: view - 1}}
	other := v
	other.Block = types.Hash{2}
	return f.cases(f.vote(i, v), f.vote(i, other))[0]
}

func (f *slasherFixture) proposalsIn(epoch types.Epoch, i types.OperatorIndex, view types.View) *evidence.Evidence {
	f.t.Helper()
	proposal := func(time uint64) types.Message {
		b := &types.Block{Words: types.Words{Slot: types.Slot{Epoch: epoch, View: view},
			Header: types.Header{Proposer: i, TimestampMs: time}}}
		m := &types.ProposalMsg{Block: b}
		m.Sig = f.Key(i).Sign(f.Start.Domain.Digest(m.Statement()))
		return m
	}
	return f.cases(proposal(1), proposal(2))[0]
}

func (f *slasherFixture) lieIn(epoch types.Epoch, i types.OperatorIndex, view types.View) *evidence.Evidence {
	f.t.Helper()
	v := types.Vote{Slot: types.Slot{Epoch: epoch, View: view}, Block: types.Hash{1}, Justify: types.Rank{Epoch: epoch,
		View: view - 1}}
	t := types.Timeout{Epoch: epoch, View: view + 1, High: types.Rank{Epoch: epoch, View: view - 2}}
	m := &types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: t, Signer: i,
		Sig: f.Key(i).Sign(f.Start.Domain.Digest(t))}}
	return f.cases(f.vote(i, v), m)[0]
}

func (f *slasherFixture) certificate(v types.Vote, signers ...types.OperatorIndex) types.QC {
	f.t.Helper()
	var sigs []types.Signature
	for _, i := range signers {
		sigs = append(sigs, f.Key(i).Sign(f.Start.Domain.Digest(v)))
	}
	sum, err := bls.Aggregate(sigs)
	if err != nil {
		f.t.Fatal(err)
	}
	return types.QC{Slot: v.Slot, Block: v.Block, Justify: v.Justify, Signers: types.NewBitmap(signers...), Sig: sum}
}

package aggregator_test

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// Resumption returns the statement of where an expired light client should resume on the test chain, with the
// operators' signatures.
func (o *honestOperator) Resumption(context.Context) (types.Resume, map[types.Address]types.Signature, error) {
	epoch := params.EpochOf(o.w.height())
	first := &o.w.blocks[params.First(epoch)]
	s := types.Resume{Epoch: epoch, Height: first.Height, Block: first.Hash(), TreeRoot: first.Header.TreeRoot,
		Table: o.w.next, NextTable: o.w.next,
		L1: o.w.blocks[params.Root(epoch-2)].Header.L1}
	absent, sigs := types.NewBitmap(o.without...), map[types.Address]types.Signature{}
	for i, m := range o.w.Start.Table {
		if index := types.OperatorIndex(i); !absent.Has(index) {
			sigs[m.Operator] = o.w.Key(index).Sign(o.w.Start.Domain.Digest(s))
		}
	}
	return s, sigs, nil
}

// After half of the slashable window without checkpoints, every stake table on L1 has expired. A quorum of the current
// stake resumes the light client, and the same aggregator continues.
func TestRecoveryResumesExpiredLightClient(t *testing.T) {
	const window = 400
	w := newTestChainWith(t, window)
	p := w.newProcess(t)
	// Hide the account's health, because a running transaction manager reports that this chain's blocks are old.
	p.posts = func(inner aggregator.Poster) aggregator.Poster { return struct{ aggregator.Poster }{inner} }
	p.start()
	defer p.kill()
	w.growTo(t, 3)
	p.step()
	p.steps(2)
	w.wantFinal(t, 3)
	recovery := func(without ...types.OperatorIndex) *aggregator.Recovery {
		return &aggregator.Recovery{Deployment: w.Deployment, L1: w.L1.Client(), Poster: p.poster, Log: zerolog.Nop(),
			Sources: []aggregator.Endorser{&honestOperator{t: t, w: w, without: without}},
			Now:     func(context.Context) (*committee.Committee, error) { return w.Start.Committee(0) }}
	}
	if _, err := recovery().Look(t.Context()); !errors.Is(err, aggregator.ErrNotExpired) {
		t.Fatalf("before anything has expired: %v", err)
	}

	w.Mine(t, window/2)
	w.growTo(t, params.First(4)+2) // The sequencer continued while nothing was posted.
	paid := p.nonce()
	p.step()
	p.steps(2)
	w.wantFinal(t, 3)
	if failure := p.aggregator.Stats().Error; !strings.Contains(failure, "aggregator resume") || p.nonce() != paid {
		t.Errorf("what the aggregator says of it: %q, after %d transactions", failure, p.nonce()-paid)
	}
	if _, err := recovery(0, 1).Run(t.Context()); err == nil || !strings.Contains(err.Error(), "are needed") ||
		p.nonce() != paid {
		t.Fatalf("half of the stake signs: %v, %d transactions", err, p.nonce()-paid)
	}
	w.recoverWithAFalseTable(t, p, recovery())
	w.recoverWithoutTheLastLog(t, p, recovery(3))
	e := w.recover(t, p, recovery(3))
	if e.Statement.Epoch != 4 || e.Signers.Count() != 3 {
		t.Errorf("taken up with %+v", e)
	}
	w.wantFinal(t, params.First(4))
	if p.step(); p.aggregator.Stats().Error != "" {
		t.Errorf("after it was taken up: %s", p.aggregator.Stats().Error)
	}

	w.growTo(t, params.Root(4)+3)
	p.passInterval()
	p.step()
	p.steps(2)
	w.wantFinal(t, params.Root(4)+3)
	if w.table(t, 6) != w.next {
		t.Error("L1 does not know the table of epoch 6")
	}
	aRootOutlivesItsTable(t, w, p, 6)
}

// A light client that is not strict needs no headers, and takes the released call.
func TestRecoveryResumesAPlainLightClient(t *testing.T) {
	testsize.Slow(t)
	const window = 60
	w := newTestChainOf(t, avstest.Options{Window: window, PlainCheckpoints: true})
	p := w.newProcess(t)
	p.start()
	defer p.kill()
	w.Mine(t, window/2)
	w.growTo(t, params.First(2)+1)
	capped := chaintest.CappedClient{Client: w.L1.Client()} // The recovery must also work without getMembers.
	w.recover(t, p, &aggregator.Recovery{Deployment: w.Deployment, L1: capped, Poster: p.poster,
		Sources: []aggregator.Endorser{struct{ aggregator.Endorser }{&honestOperator{t: t, w: w}}},
		Now:     func(context.Context) (*committee.Committee, error) { return w.Start.Committee(0) }})
	w.wantFinal(t, params.First(2))
}

// truncatedLogs omits the last log of every response.
type truncatedLogs struct{ aggregator.RecoveryL1 }

func (l truncatedLogs) FilterLogs(ctx context.Context, q ethereum.FilterQuery) ([]gethtypes.Log, error) {
	logs, err := l.RecoveryL1.FilterLogs(ctx, q)
	return logs[:max(len(logs), 1)-1], err
}

func (tc *testChain) recoverWithoutTheLastLog(t *testing.T, p *process, r *aggregator.Recovery) {
	t.Helper()
	r.L1 = truncatedLogs{r.L1}
	if _, err := tc.tryRecover(t, p, r); !errors.Is(err, ethlogs.ErrUnreadable) {
		t.Fatalf("with a member missing from the snapshot's logs: %v", err)
	}
}

func (tc *testChain) recover(t *testing.T, p *process, r *aggregator.Recovery) *aggregator.Endorsed {
	t.Helper()
	e, err := tc.tryRecover(t, p, r)
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// tryRecover runs a recovery and its transaction manager while L1 mines blocks.
func (tc *testChain) tryRecover(t *testing.T, p *process, r *aggregator.Recovery) (e *aggregator.Endorsed, err error) {
	t.Helper()
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	posting := make(chan error, 1)
	go func() { posting <- p.poster.Run(ctx) }()
	done := make(chan error, 1)
	go func() {
		var err error
		e, err = r.Run(ctx)
		done <- err
	}()
	avstest.Until(t, func() bool {
		tc.Mine(t, 1)
		select {
		case err = <-done:
			return true
		default:
			return false
		}
	})
	stop()
	if err := <-posting; err != nil {
		t.Fatal(err)
	}
	return e, err
}

// aRootOutlivesItsTable lets only the older of the light client's two stake tables expire. The next epoch root, the
// block that fixes a future stake table, must then be posted as an ancestor of a block in the following epoch.
func aRootOutlivesItsTable(t *testing.T, w *testChain, p *process, old types.Epoch) {
	w.Mine(t, 40) // Mine L1 blocks, so that the next stake table expires later than the current one.
	w.growTo(t, params.Root(old-1)+1)
	p.step()
	p.steps(2)
	w.wantFinal(t, params.Root(old-1)+1)
	paid := p.nonce()

	w.Mine(t, int(w.tableExpiry(t, old)-w.head(t))+1)
	// The block that fixes a future stake table only becomes final after the table of its own epoch has expired.
	w.growTo(t, params.Root(old)+1)
	p.step()
	p.steps(2)
	if failure := p.aggregator.Stats().Error; p.nonce() != paid || !strings.Contains(failure, "has expired on L1") {
		t.Fatalf("%d transactions, %q", p.nonce()-paid, failure)
	}
	w.growTo(t, params.First(old+1)+1)
	p.step()
	p.steps(2)
	w.wantFinal(t, params.First(old+1)+1)
	if w.table(t, old+2) != w.next || p.aggregator.Stats().Error != "" {
		t.Errorf("L1 does not know the table of epoch %d: %s", old+2, p.aggregator.Stats().Error)
	}
}

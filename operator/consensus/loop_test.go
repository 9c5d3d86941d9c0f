package consensus

import (
	"context"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// pairSigner only signs once it has two concurrent requests.
type pairSigner struct {
	persistingSigner
	first chan struct{}
}

func (p pairSigner) Sign(types.Statement) (types.Signature, error) {
	select {
	case p.first <- struct{}{}:
	case <-p.first:
	}
	return types.Signature{1}, nil
}

// The loop must request signatures concurrently, and return the results in the order of the requests.
func TestLoopRequestsSignaturesConcurrently(t *testing.T) {
	l := loop{signer: pairSigner{first: make(chan struct{})}}
	proposal, vote := types.Proposal{Slot: types.Slot{View: 3}}, types.Vote{Slot: types.Slot{View: 3}}
	effects := []hotshot.Effect{hotshot.Sign{Statement: proposal}, hotshot.Sign{Statement: vote}, hotshot.EnteredView{},
		hotshot.Sign{Statement: vote}}
	results, err := l.sign(leadingStatements(effects))
	if err != nil || len(results) != 2 {
		t.Fatalf("%d answers, %v", len(results), err)
	}
	for i, want := range []types.Statement{proposal, vote} {
		if got, ok := results[i].Event.(hotshot.Signed); !ok || got.Statement != want {
			t.Errorf("answer %d is to %+v", i, results[i].Event)
		}
	}
}

// Without an idle worker, the job must stay in the backlog.
func TestJobQueueHandsJobToIdleWorker(t *testing.T) {
	l := jobQueue{jobs: make(chan job, 1)}
	for range 3 {
		l.add(func(context.Context) (hotshot.Event, error) { return nil, nil })
	}
	if len(l.jobs) != 1 || len(l.backlog) != 2 {
		t.Errorf("%d jobs handed over, %d in line", len(l.jobs), len(l.backlog))
	}
}

// unreachableL1 is an effect handler whose stake table reads block forever. It immediately delivers handovers, the
// proofs that start new epochs.
type unreachableL1 struct{ effectHandler }

func (unreachableL1) readTable(hotshot.ReadTable) job {
	return func(ctx context.Context) (hotshot.Event, error) {
		<-ctx.Done()
		return nil, ctx.Err()
	}
}

func (unreachableL1) fetchHandOver(f hotshot.FetchHandOver) job {
	return func(context.Context) (hotshot.Event, error) { return hotshot.EpochOpened{Epoch: f.Into}, nil }
}

// A node that is several epochs behind requests stake tables that it cannot read from L1. Those reads only end once it
// has caught up, so they must not block fetching the proofs that start each epoch (handovers).
func TestLoopFetchesHandoversDuringL1Outage(t *testing.T) {
	l := newLoop(newInbox(), nil, nil, unreachableL1{}, time.Now)
	for e := range types.Epoch(2 * epochWorkers) {
		if err := l.execute(hotshot.ReadTable{Epoch: e}, nil); err != nil {
			t.Fatal(err)
		}
	}
	if err := l.execute(hotshot.FetchHandOver{Into: 9}, nil); err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	stop()
	first, _ := l.epochJobs.next()
	if got, err := first(ctx); err != nil || got != (hotshot.EpochOpened{Epoch: 9}) {
		t.Errorf("before the hand-over: %v, %v", got, err)
	}
}

// accusedHandler is an effect handler that records accusations.
type accusedHandler struct {
	effectHandler
	accused []hotshot.Accuse
}

func (h *accusedHandler) accuse(a hotshot.Accuse) error {
	h.accused = append(h.accused, a)
	return nil
}

// The node exits after a failed step, so the evidence must be stored without a worker.
func TestLoopStoresEvidenceOfFailedStep(t *testing.T) {
	h := &accusedHandler{}
	l := newLoop(newInbox(), nil, nil, h, time.Now)
	if err := l.storeEvidence([]hotshot.Effect{hotshot.Accuse{Epoch: 3}}); err != nil || len(h.accused) != 1 {
		t.Errorf("stored %v: %v", h.accused, err)
	}
}

package consensus

import (
	"context"
	"errors"
	"sync"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/operator/availability"
)

// This file fetches the payloads that gossip announces (docs/internals/gossip.md#overdue-batches).

// obtainLanePayload returns a job that fetches the payload of a lane's block in an epoch with hubs. It retries while
// the era lasts, because that may need this node's vote to end.
func (ex *executor) obtainLanePayload(r hotshot.ObtainShares) job {
	return func(ctx context.Context) (hotshot.Event, error) {
		if ex.progress.IsOver(r.Block.Slot) {
			return nil, nil
		}
		from, _ := r.From.Operator()
		switch table, err := ex.data.ObtainLane(ctx, r.Block, from); {
		case err == nil:
			return hotshot.LanePayloadStored{Block: r.Hash, Namespaces: table}, nil
		case errors.Is(err, availability.ErrUnavailable):
			return nil, errRetry
		default:
			return nil, ex.ignoreMissingPayload(ctx, err)
		}
	}
}

// fetchOverdue returns a job that fetches the payload of an overdue batch. It does not retry, because neighbors repeat
// the announcement. It returns nil if too many fetches are running.
func (ex *executor) fetchOverdue(r hotshot.FetchOverdue) job {
	if !ex.overdue.hasRoom(r.From) {
		return nil
	}
	return func(ctx context.Context) (hotshot.Event, error) {
		if !ex.overdue.begin(r.From) {
			return nil, nil
		}
		from, _ := r.From.Operator()
		table, err := ex.data.FetchFromNeighbor(ctx, r.Batch.Epoch(), r.Batch.Body.Payload, r.Batch.Size, from)
		if ex.overdue.end(r.From, err == nil); err != nil {
			return nil, ex.ignoreMissingPayload(ctx, err)
		}
		return hotshot.OverdueStored{Batch: r.Batch, Namespaces: table}, nil
	}
}

// ignoreMissingPayload returns nil if an announced payload is invalid or unavailable. Any other error must stop the
// node, because the store has failed.
func (ex *executor) ignoreMissingPayload(ctx context.Context, err error) error {
	if refused, ok := errors.AsType[*availability.Refusal](err); ok {
		ex.metrics.Refuse(string(refused.Reason))
		return ctx.Err()
	}
	if errors.Is(err, availability.ErrUnavailable) || errors.Is(err, availability.ErrUnknownEpoch) {
		return ctx.Err()
	}
	return err
}

// These limit the concurrent fetches of overdue batches. A faulty neighbor can announce any number of payloads that it
// withholds, and votes need the same workers. A neighbor whose last payload was missing only gets one of the first few
// workers, so that faulty neighbors cannot keep out the others.
const (
	maxOverdueFetches      = slowWorkers / 2
	maxOverduePerSender    = 2
	maxOverdueAfterFailure = 2
)

// overdueFetches counts the running fetches of overdue batches. It is safe for concurrent use.
type overdueFetches struct {
	mu     sync.Mutex // Guards the fields below.
	total  int
	from   map[hotshot.Peer]int
	failed map[hotshot.Peer]bool
}

// hasRoom reports whether another fetch could start now.
func (f *overdueFetches) hasRoom(from hotshot.Peer) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.hasRoomLocked(from)
}

func (f *overdueFetches) hasRoomLocked(from hotshot.Peer) bool {
	return f.total < maxOverdueFetches && f.from[from] < maxOverduePerSender &&
		(!f.failed[from] || f.total < maxOverdueAfterFailure)
}

// begin reports whether another fetch may start. If so, the caller must call end.
func (f *overdueFetches) begin(from hotshot.Peer) bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	if !f.hasRoomLocked(from) {
		return false
	}
	if f.from == nil {
		f.from, f.failed = map[hotshot.Peer]int{}, map[hotshot.Peer]bool{}
	}
	f.total++
	f.from[from]++
	return true
}

func (f *overdueFetches) end(from hotshot.Peer, stored bool) {
	f.mu.Lock()
	defer f.mu.Unlock()
	f.total--
	if f.from[from]--; f.from[from] == 0 {
		delete(f.from, from)
	}
	if f.failed[from] = true; stored {
		delete(f.failed, from)
	}
}

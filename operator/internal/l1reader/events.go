package l1reader

import (
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
	"github.com/espresso-avs/espresso/operator/explorer"
)

// These constants limit the load that the web page puts on L1. It costs a few small requests per finalized block, plus
// one per checkpoint and slash. L1 is only read while the page is being viewed, and at most once per minPollInterval.
const (
	minPollInterval = 3 * time.Second
	eventLookBack   = 7_200 // In L1 blocks, which is one day.
	maxCheckpoints  = 16
	maxSlashes      = 64
)

// EventSource reads the AVS's events from L1. If a Chain does not implement it, the web page shows no events.
type EventSource interface {
	News(ctx context.Context, operator types.Address, from uint64, to types.L1Ref) (*registry.News, error)
}

// Events reads finalized L1 events for the node's web page.
type Events struct {
	l1        Chain
	self      types.Address
	requested chan struct{} // Holds a token if a client has requested the events.
	log       zerolog.Logger

	// Only Run accesses these fields.
	next        uint64     // The next L1 block to read.
	cachedBlock types.Hash // The block whose timestamp is cached in time.
	time        uint64

	mu       sync.Mutex // Guards the fields below.
	head     types.L1Ref
	l1Events explorer.News // Replaced as a whole, and never modified in place.
}

// NewEvents returns a reader that has no events until it runs.
func NewEvents(l1 Chain, self types.Address, log zerolog.Logger) *Events {
	return &Events{l1: l1, self: self, requested: make(chan struct{}, 1), log: log}
}

// NoteFinalized records a new finalized block.
func (r *Events) NoteFinalized(ref types.L1Ref) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.head = ref
}

// Finalized returns the latest finalized block.
func (r *Events) Finalized() types.L1Ref {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.head
}

// Latest returns the cached events, and triggers a refresh in the background.
func (r *Events) Latest() explorer.News {
	select {
	case r.requested <- struct{}{}:
	default:
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.l1Events
}

// Run refreshes the events after each request until ctx ends. A failed read is retried after the next request.
func (r *Events) Run(ctx context.Context) error {
	source, ok := r.l1.(EventSource)
	if !ok {
		return nil
	}
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-r.requested:
		}
		if err := r.read(ctx, source); err != nil {
			r.log.Debug().Err(err).Msg("failed to read AVS events from L1; retrying on the next request")
		}
		if err := clock.Sleep(ctx, minPollInterval); err != nil {
			return err
		}
	}
}

// RunAlone is like Run, for a node that does not follow L1 and therefore never calls NoteFinalized. It gets the newest
// block from finalized.
func (r *Events) RunAlone(ctx context.Context, source EventSource,
	finalized func(context.Context) (types.L1Ref, error)) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-r.requested:
		}
		head, err := finalized(ctx)
		if err == nil {
			r.NoteFinalized(head)
			err = r.read(ctx, source)
		}
		if err != nil && ctx.Err() == nil {
			r.log.Warn().Err(err).Msg("failed to read checkpoints for the web page")
		}
		if clock.Sleep(ctx, minPollInterval) != nil {
			return
		}
	}
}

// read adds the events that were finalized since the previous call.
func (r *Events) read(ctx context.Context, source EventSource) error {
	r.mu.Lock()
	head, l1Events := r.head, r.l1Events
	r.mu.Unlock()
	if head.Number < max(1, r.next) {
		return nil
	}
	found, err := r.readNewest(ctx, source, head)
	if err != nil {
		return err
	}
	if l1Events.Checkpoints, err = r.checkpoints(ctx, l1Events.Checkpoints, found.Checkpoints); err != nil {
		return err
	}
	if l1Events.Slashes, err = r.slashes(ctx, l1Events.Slashes, found.Slashes); err != nil {
		return err
	}
	l1Events.Ejection = nil
	if e := found.Ejection; e != nil {
		l1Events.Ejection = &schema.Ejection{After: e.After, L1Block: head.Number, ForStake: e.ForStake}
	}
	r.next = head.Number + 1
	r.mu.Lock()
	defer r.mu.Unlock()
	r.l1Events = l1Events
	return nil
}

// readNewest reads the events since the last call. If the providers lack the older logs, it halves the range until they
// can serve it, and logs a warning.
func (r *Events) readNewest(ctx context.Context, source EventSource, head types.L1Ref) (*registry.News,
	error) {
	first := max(r.next, head.Number-min(head.Number, eventLookBack))
	var cause error
	for from := first; ; from += (head.Number - from + 1) / 2 {
		found, err := source.News(ctx, r.self, from, head)
		if errors.Is(err, ethlogs.ErrUnreadable) && from < head.Number && ctx.Err() == nil {
			cause = err
			continue
		}
		if err == nil && cause != nil {
			r.log.Warn().Err(cause).Uint64("from", first).Uint64("to", from-1).
				Msg("cannot read the logs of these L1 blocks, so the web page omits their checkpoints and slashes")
		}
		return found, err
	}
}

// checkpoints appends newly found checkpoints (proofs on L1 that a sequencer block is final) to the known ones, with
// the timestamps of their L1 blocks. It keeps the newest maxCheckpoints.
func (r *Events) checkpoints(
	ctx context.Context, known []schema.L1Checkpoint, found []registry.Checkpoint,
) ([]schema.L1Checkpoint, error) {
	out := known[:len(known):len(known)]
	for _, c := range found[max(0, len(found)-maxCheckpoints):] {
		at, err := r.timeOf(ctx, c.L1.Hash)
		if err != nil {
			return nil, err
		}
		out = append(out, schema.L1Checkpoint{
			Height: uint64(c.Height), L1Block: c.L1.Number, Tx: c.Tx, Timestamp: at,
		})
	}
	return out[max(0, len(out)-maxCheckpoints):], nil
}

// slashes adds the found slashes to a copy of the known ones. Slashes are rare, so it simply drops all old entries when
// the map is full.
func (r *Events) slashes(
	ctx context.Context, known map[types.Hash]schema.Slash, found []registry.Slash,
) (map[types.Hash]schema.Slash, error) {
	out := maps.Clone(known)
	for _, s := range found[max(0, len(found)-maxSlashes):] {
		at, err := r.timeOf(ctx, s.L1.Hash)
		if err != nil {
			return nil, err
		}
		if out == nil || len(out) >= maxSlashes {
			out = map[types.Hash]schema.Slash{}
		}
		out[s.Case] = schema.Slash{
			Part: max(s.Part, out[s.Case].Part), L1Block: s.L1.Number, Tx: s.Tx, Timestamp: at,
		}
	}
	return out, nil
}

// timeOf returns the timestamp of an L1 block. It caches the last result, because a fork gets many operators slashed in
// the same block.
func (r *Events) timeOf(ctx context.Context, block types.Hash) (uint64, error) {
	if r.cachedBlock != block {
		header, err := r.l1.Header(ctx, block)
		if err != nil {
			return 0, err
		}
		r.cachedBlock, r.time = block, header.Time
	}
	return r.time, nil
}

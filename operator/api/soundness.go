package api

import (
	"context"
	"sync"
	"time"

	"golang.org/x/sync/singleflight"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

const (
	// A request waits for a certificate for soundnessTimeout, plus soundnessTimePerByte for each byte of the payload,
	// because operators download the payload before they sign.
	soundnessTimeout     = 2 * time.Second
	soundnessTimePerByte = time.Microsecond
	soundnessPoll        = 10 * time.Millisecond
	// maxAwaitedAge is the age of a block at which its certificate is no longer expected soon.
	maxAwaitedAge = time.Minute
	// maxAwaitedBlocks is the number of blocks at the end of a range whose certificates are awaited.
	maxAwaitedBlocks = 16
)

// soundnessWaiter delays responses until a new block has its soundness certificate. A reader that gets a proof without
// one has to download the payload of all namespaces. After a timeout, no request waits until certificates arrive in
// time again, so an outage delays readers only once. It is safe for concurrent use.
type soundnessWaiter struct {
	node    Node
	now     func() time.Time
	longest time.Duration
	expects func(types.Epoch) bool // see Server.ExpectSoundness; it may be nil
	polls   singleflight.Group     // lets all readers of a block share one poll

	mu       sync.Mutex   // guards the fields below
	timedOut types.Height // the highest block for which a wait has timed out
	probe    *types.Block // while it is not nil, no request waits; its certificate ends that state
	probedAt time.Time
}

// ExpectSoundness sets the function that reports whether the node obtains the soundness certificates of an epoch. No
// request waits for those of other epochs. It must be called before the server starts.
func (s *Server) ExpectSoundness(expects func(types.Epoch) bool) { s.sound.expects = expects }

// soundnessPending is the error with which a handler gives up its heavy slot to wait for a certificate. inHeavySlot
// then calls the handler again.
type soundnessPending struct{ block *types.Block }

func (soundnessPending) Error() string { return "the block has no soundness certificate yet" }

// checkNamespace returns soundnessPending if the proof for a namespace needs a certificate that is expected soon. The
// proof that a namespace is absent needs none.
func (w *soundnessWaiter) checkNamespace(ctx context.Context, b *types.Block, ns types.NamespaceID) error {
	if _, _, present := payload.Find(b.Namespaces, ns); present && w.shouldWait(ctx, b) {
		return soundnessPending{b}
	}
	return nil
}

// awaitRange waits for the certificates of the last blocks in [from, until).
func (w *soundnessWaiter) awaitRange(ctx context.Context, from, until types.Height) error {
	for h := max(from, until-min(until, maxAwaitedBlocks)); h < until; h++ {
		b, err := w.node.Block(ctx, h)
		if err != nil {
			return err
		}
		w.await(ctx, b)
	}
	return ctx.Err()
}

// await returns once shouldWait is false for b, or ctx has ended.
func (w *soundnessWaiter) await(ctx context.Context, b *types.Block) {
	deadline := time.Now().Add(w.timeout(b))
	for ctx.Err() == nil && w.shouldWait(ctx, b) {
		if !time.Now().Before(deadline) {
			w.mu.Lock()
			w.timedOut, w.probe, w.probedAt = max(w.timedOut, b.Height), b, time.Now()
			w.mu.Unlock()
			return
		}
		_, _, _ = w.polls.Do(string(b.Header.Payload[:]), func() (any, error) {
			for clock.Sleep(ctx, soundnessPoll) == nil {
				if !time.Now().Before(deadline) || !w.isMissing(ctx, b) {
					break
				}
			}
			return struct{}{}, nil
		})
	}
}

func (w *soundnessWaiter) timeout(b *types.Block) time.Duration {
	return min(soundnessTimeout+time.Duration(b.Header.PayloadSize)*soundnessTimePerByte, w.longest)
}

// shouldWait reports whether b lacks a certificate that is expected soon. A full node never waits, because it has
// already waited when it requested the block from its source.
func (w *soundnessWaiter) shouldWait(ctx context.Context, b *types.Block) bool {
	if w.expects != nil && !w.expects(b.Slot.Epoch) {
		return false
	}
	_, fullNode := w.node.(LazyVerifier)
	age := w.now().Sub(time.UnixMilli(int64(b.Header.TimestampMs)))
	if fullNode || b.Header.PayloadSize == 0 || age > maxAwaitedAge || !w.isMissing(ctx, b) {
		return false
	}
	w.mu.Lock()
	probe := w.probe
	w.mu.Unlock()
	recovered := probe != nil && !w.isMissing(ctx, probe)
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case probe == nil || w.probe != probe:
	case recovered:
		w.probe = nil
	case b.Height > probe.Height && time.Since(w.probedAt) >= w.timeout(probe): // It may never get a certificate.
		w.probe, w.probedAt = b, time.Now()
	}
	return w.probe == nil && b.Height > w.timedOut
}

// isMissing reports whether the node has neither a certificate nor a bad-encoding proof for b. It returns false after
// an error, which the handler gets again when it builds the response.
func (w *soundnessWaiter) isMissing(ctx context.Context, b *types.Block) bool {
	if cert, err := w.node.Soundness(ctx, b.Slot.Epoch, b.Header.Payload); cert != nil || err != nil {
		return false
	}
	bad, err := w.node.BadEncoding(ctx, b.Slot.Epoch, b.Header.Payload)
	return bad == nil && err == nil
}

package consensus

import (
	"context"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// batchDelay is how long a message waits for others, so that their signatures can be verified together. It is about 1%
// of the time that a failed view takes.
const batchDelay = 10 * time.Millisecond

// batchVerifier verifies the messages that all operators send at about the same time: timeouts and timeout certificates
// when a view fails, and shares of a drawn coin when an era ends. Verifying them individually would cost one pairing
// check per operator (docs/internals/protocol.md, section 2), as the tosses of a dealt coin do.
//
// Each caller blocks until its message is verified. A peer therefore has at most one message here, and an invalid one
// is attributed to its connection. One of the waiting callers verifies the whole batch.
type batchVerifier struct {
	verifier  *verify.Verifier
	verifying chan struct{} // A semaphore, held by the caller that verifies the next batch.

	mu      sync.Mutex
	pending []*pendingMessage
}

// pendingMessage is a message that is waiting to be verified.
type pendingMessage struct {
	message  types.Message
	verified verify.Verified[types.Message]
	err      error
	done     chan struct{} // Closed once verified and err are set.
}

func newBatchVerifier(v *verify.Verifier) *batchVerifier {
	return &batchVerifier{verifier: v, verifying: make(chan struct{}, 1)}
}

// decode is like hotshot.Decode, but verifies suitable messages in batches.
func (b *batchVerifier) decode(ctx context.Context, frame []byte) (hotshot.Event, error) {
	if !isBatched(frame) {
		return hotshot.Decode(b.verifier, frame)
	}
	m, err := types.DecodeMessage(frame)
	if err != nil {
		return nil, &verify.Error{Reason: verify.Malformed, Detail: err}
	}
	verified, err := b.verify(ctx, m)
	switch {
	case err == nil:
		return hotshot.Received{Message: verified}, nil
	case verify.ReasonOf(err) == verify.UnknownEpoch:
		return hotshot.Decode(b.verifier, frame) // It may carry the handover, the proof that starts the unknown epoch.
	}
	return nil, err
}

// isBatched reports whether a frame has a type that all operators send at the same time.
func isBatched(frame []byte) bool {
	if len(frame) < 2 {
		return false
	}
	switch types.MessageKind(frame[1]) {
	case types.KindTimeout, types.KindTimeoutPart, types.KindTC, types.KindCoinShare:
		return true
	default:
		return false
	}
}

// verify verifies m together with the other messages that arrive within batchDelay.
func (b *batchVerifier) verify(ctx context.Context, m types.Message) (none verify.Verified[types.Message], err error) {
	w := &pendingMessage{message: m, done: make(chan struct{})}
	b.mu.Lock()
	b.pending = append(b.pending, w)
	b.mu.Unlock()
	select {
	case <-w.done:
		return w.verified, w.err
	case <-ctx.Done():
		return none, ctx.Err() // Another caller may still verify the message. That result is discarded.
	case b.verifying <- struct{}{}:
	}
	defer func() { <-b.verifying }()
	select {
	case <-w.done: // The previous batch included this message.
		return w.verified, w.err
	default:
	}
	timer := time.NewTimer(batchDelay)
	defer timer.Stop()
	select {
	case <-timer.C:
	case <-ctx.Done():
		return none, ctx.Err()
	}
	b.verifyPending()
	return w.verified, w.err
}

// verifyPending verifies all pending messages and wakes their callers.
func (b *batchVerifier) verifyPending() {
	b.mu.Lock()
	list := b.pending
	b.pending = nil
	b.mu.Unlock()
	messages := make([]types.Message, len(list))
	for i, w := range list {
		messages[i] = w.message
	}
	verified, errs := b.verifier.Messages(messages)
	for i, w := range list {
		w.verified, w.err = verified[i], errs[i]
		close(w.done)
	}
}

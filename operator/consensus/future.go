package consensus

import (
	"context"
	"sync"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// These limit how many early messages for the next epoch are buffered from each peer.
const (
	maxFutureFrames = 8
	maxFutureBytes  = 1 << 20
)

// maxLargeFutureBytes is the total size of the proposals that addLarge buffers although they exceed maxFutureBytes.
const maxLargeFutureBytes = 96 << 20

// futureFrame is a frame from an epoch that the state machine has not entered yet. The first leader of an epoch can
// propose before the other nodes enter it, even if they already know its stake table.
type futureFrame struct {
	class p2p.Class
	body  []byte
}

// futureFrames buffers a few frames per peer until the state machine enters their epoch. The state machine ignores them
// before that, so the epoch's first view would otherwise fail.
type futureFrames struct {
	mu      sync.Mutex // Guards the fields below.
	entered types.Epoch
	frames  map[types.Address][]futureFrame
	bytes   map[types.Address]int
	large   map[types.Address]int // The size of each peer's one frame that addLarge has not counted in bytes.
}

// newFutureFrames returns a buffer for a state machine that starts in epoch e or the epoch after it.
func newFutureFrames(e types.Epoch) *futureFrames {
	return &futureFrames{entered: e, frames: map[types.Address][]futureFrame{}, bytes: map[types.Address]int{},
		large: map[types.Address]int{}}
}

// add buffers a frame if it belongs to the next epoch. It drops the frame if the peer has reached a limit.
func (f *futureFrames) add(e types.Epoch, from types.Address, one futureFrame) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if e == f.entered+1 && len(f.frames[from]) < maxFutureFrames && f.bytes[from]+len(one.body) <= maxFutureBytes {
		f.frames[from] = append(f.frames[from], one)
		f.bytes[from] += len(one.body)
	}
}

// addLarge is like add for a proposal of an epoch with hubs, which may have the whole payload. One such frame from each
// peer may exceed the peer's limit on bytes.
func (f *futureFrames) addLarge(e types.Epoch, from types.Address, one futureFrame) {
	if len(one.body) <= maxFutureBytes/maxFutureFrames {
		f.add(e, from, one)
		return
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	total := len(one.body)
	for _, size := range f.large {
		total += size
	}
	if e == f.entered+1 && f.large[from] == 0 && total <= maxLargeFutureBytes {
		f.frames[from], f.large[from] = append(f.frames[from], one), len(one.body)
	}
}

// enter records that the state machine has entered epoch e, and returns the buffered frames.
func (f *futureFrames) enter(e types.Epoch) map[types.Address][]futureFrame {
	f.mu.Lock()
	defer f.mu.Unlock()
	out := f.frames
	clear(f.large)
	f.entered, f.frames, f.bytes = e, map[types.Address][]futureFrame{}, map[types.Address]int{}
	return out
}

// replayFuture returns a job that delivers the frames that arrived before epoch e was entered.
func (in *ingress) replayFuture(e types.Epoch) job {
	frames := in.future.enter(e)
	if len(frames) == 0 {
		return nil
	}
	return func(ctx context.Context) (hotshot.Event, error) {
		var peers sync.WaitGroup // Replay peers concurrently, so that their messages can be verified in a batch.
		for from, list := range frames {
			peers.Go(func() {
				for _, f := range list {
					// An invalid frame is counted in the metrics, but it is too late to disconnect its sender.
					_ = in.receive(ctx, from, f.class, f.body)
				}
			})
		}
		peers.Wait()
		return nil, ctx.Err()
	}
}

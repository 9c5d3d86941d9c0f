package devnet

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
)

// rollups is how many namespaces the load is spread over.
const rollups = 3

// submitters is how many submissions are under way at once.
const submitters = 16

// load submits transactions at a steady rate, round robin over the operators, and remembers what was accepted. mu
// guards accepted, refused and why.
type load struct {
	d        *Network
	salt     uint64
	late     uint64 // transactions that were due and never submitted
	mu       sync.Mutex
	accepted map[types.Hash]uint64    // its number
	began    map[types.Hash]time.Time // its submission; kept where its wait is measured
	refused  int
	why      error // of the last refusal
}

func newLoad(d *Network) *load {
	return &load{d: d, salt: rand.Uint64(), accepted: map[types.Hash]uint64{},
		began: map[types.Hash]time.Time{}}
}

func (l *load) count() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.accepted)
}

// run submits until ctx ends.
func (l *load) run(ctx context.Context) error {
	group, ctx := errgroup.WithContext(ctx)
	work := make(chan uint64, submitters)
	group.Go(func() error {
		defer close(work)
		return l.pace(ctx, work)
	})
	for range submitters {
		group.Go(func() error {
			for n := range work {
				l.submit(ctx, n)
			}
			return nil
		})
	}
	return group.Wait()
}

// grace is how far the load may be behind its rate when it ends.
const grace = 3 * time.Second

// pace hands out numbers at the configured rate. When the operators are slower, it waits: a load is offered, never
// queued here. All that was due until ctx ended is submitted, as far as it takes no longer than the grace.
func (l *load) pace(ctx context.Context, work chan<- uint64) error {
	began := time.Now()
	due := func() uint64 { return uint64(time.Since(began).Seconds() * l.d.cfg.Load) }
	ticker := time.NewTicker(10 * time.Millisecond)
	defer ticker.Stop()
	n := uint64(0)
	for ctx.Err() == nil {
		next := work
		if n >= due() {
			next = nil // too early
		}
		select {
		case <-ctx.Done():
		case next <- n:
			n++
		case <-ticker.C:
		}
	}
	end := time.NewTimer(grace)
	defer end.Stop()
	for until := due(); n < until; n++ {
		select {
		case <-end.C:
			l.late = until - n
			return ctx.Err()
		case work <- n:
		}
	}
	return ctx.Err()
}

// transaction n of this load.
func (l *load) transaction(n uint64) (types.NamespaceID, []byte) {
	data := make([]byte, l.d.cfg.TxBytes)
	binary.BigEndian.PutUint64(data, l.salt)
	binary.BigEndian.PutUint64(data[8:], n)
	return types.NamespaceID(n%rollups + 1), data
}

func (l *load) submit(ctx context.Context, n uint64) {
	ns, data := l.transaction(n)
	// A submission that began is finished: otherwise nobody knows whether it was accepted.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	steady, began := l.d.unchangedOperators(), time.Now()
	hash, err := submitWhenFree(ctx, steady[n%uint64(len(steady))], ns, data)
	l.mu.Lock()
	defer l.mu.Unlock()
	if err != nil {
		l.refused++
		l.why = err
		return
	}
	l.accepted[hash] = n
	if l.d.cfg.absent() > 0 {
		l.began[hash] = began
	}
}

// submitWhenFree does as a busy operator asks: it slows down and submits again, until ctx ends.
func submitWhenFree(ctx context.Context, to *client.Client, ns types.NamespaceID, data []byte) (types.Hash, error) {
	for {
		hash, err := to.Submit(ctx, ns, data)
		var refused *client.Error
		if !errors.As(err, &refused) || refused.Answer.Reason != string(mempool.Busy) {
			return hash, err
		}
		select {
		case <-ctx.Done():
			return hash, err
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// submissions are the accepted transactions whose submission began in a window, and when.
func (l *load) submissions(from, to time.Time) map[types.Hash]time.Time {
	l.mu.Lock()
	defer l.mu.Unlock()
	out := map[types.Hash]time.Time{}
	for hash, at := range l.began {
		if at.After(from) && !at.After(to) {
			out[hash] = at
		}
	}
	return out
}

// wantWhole says whether everything that was asked for was submitted and accepted.
func (l *load) wantWhole() error {
	if l.refused > 0 {
		return fmt.Errorf("%d of %d transactions were refused, the last one: %w", l.refused, l.refused+len(l.accepted),
			l.why)
	}
	if l.late > 0 {
		return fmt.Errorf("%d transactions were submitted, and %d more were due: the operators do not take %g a second",
			len(l.accepted), l.late, l.d.cfg.Load)
	}
	return nil
}

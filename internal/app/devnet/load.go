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

// loadNamespaces is the number of namespaces that the load is spread over.
const loadNamespaces = 3

// submitters is the number of concurrent submissions.
const submitters = 16

// load submits transactions at a steady rate to each operator in turn, and records the accepted ones. mu guards the
// fields below it.
type load struct {
	d        *Network
	salt     uint64
	late     uint64 // number of transactions that were due but never submitted
	mu       sync.Mutex
	accepted map[types.Hash]uint64         // the sequence number of each accepted transaction
	began    map[types.Hash]time.Time      // submission times, only recorded if latency is measured
	takenBy  map[types.Hash]*client.Client // the node that accepted each one, only recorded if nodes are stopped
	rejected int
	lastErr  error // the error of the last rejected submission
}

func newLoad(d *Network) *load {
	return &load{d: d, salt: rand.Uint64(), accepted: map[types.Hash]uint64{},
		began: map[types.Hash]time.Time{}, takenBy: map[types.Hash]*client.Client{}}
}

func (l *load) count() int {
	l.mu.Lock()
	defer l.mu.Unlock()
	return len(l.accepted)
}

// expect adds transactions that another program has submitted, so that the final verification covers them.
func (l *load) expect(hashes []types.Hash) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, hash := range hashes {
		l.accepted[hash] = 0
	}
}

// run submits transactions until ctx is canceled.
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

// loadGrace is how long the load may take to catch up with its rate after the run has ended.
const loadGrace = 3 * time.Second

// pace sends sequence numbers to work at the configured rate, and blocks if the operators are slower. After ctx is
// canceled, it sends the numbers that are still due, for at most loadGrace.
func (l *load) pace(ctx context.Context, work chan<- uint64) error {
	began := time.Now()
	due := func() uint64 { return uint64(time.Since(began).Seconds() * l.d.cfg.Load) }
	ticker := time.NewTicker(10 * time.Millisecond)
	defer ticker.Stop()
	n := uint64(0)
	for ctx.Err() == nil {
		next := work
		if n >= due() {
			next = nil // the next transaction is not due yet
		}
		select {
		case <-ctx.Done():
		case next <- n:
			n++
		case <-ticker.C:
		}
	}
	end := time.NewTimer(loadGrace)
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

// transaction returns the namespace and the data of transaction n.
func (l *load) transaction(n uint64) (types.NamespaceID, []byte) {
	data := make([]byte, l.d.cfg.TxBytes)
	binary.BigEndian.PutUint64(data, l.salt)
	binary.BigEndian.PutUint64(data[8:], n)
	return types.NamespaceID(n%loadNamespaces + 1), data
}

func (l *load) submit(ctx context.Context, n uint64) {
	ns, data := l.transaction(n)
	// Finish the submission even if ctx is canceled, because otherwise it is unknown whether it was accepted.
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
	defer cancel()
	steady, began := l.d.stableOperators(), time.Now()
	node := steady[n%uint64(len(steady))]
	hash, err := submitWithBackoff(ctx, node, ns, data)
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.d.isLost(node) {
		return
	}
	if err != nil {
		l.rejected++
		l.lastErr = err
		return
	}
	l.accepted[hash] = n
	if l.d.cfg.offlineCount() > 0 {
		l.began[hash] = began
	}
	if l.d.cfg.killsHubs() || l.d.cfg.UpgradeFrom != "" {
		l.takenBy[hash] = node
	}
}

// acceptedBy returns the transactions that a node has accepted.
func (l *load) acceptedBy(node *client.Client) (hashes []types.Hash) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for hash, by := range l.takenBy {
		if by == node {
			hashes = append(hashes, hash)
		}
	}
	return hashes
}

// forgetLostNodes exempts the transactions that the killed hubs have accepted from the final verification.
func (l *load) forgetLostNodes() {
	l.mu.Lock()
	defer l.mu.Unlock()
	for hash, node := range l.takenBy {
		if l.d.isLost(node) {
			delete(l.accepted, hash)
		}
	}
}

// submitWithBackoff submits a transaction, and retries while the operator responds that it is busy, until ctx is
// canceled.
func submitWithBackoff(ctx context.Context, to *client.Client, ns types.NamespaceID, data []byte) (types.Hash, error) {
	for {
		hash, err := to.Submit(ctx, ns, data)
		var rejected *client.Error
		if !errors.As(err, &rejected) || rejected.Answer.Reason != string(mempool.Busy) {
			return hash, err
		}
		select {
		case <-ctx.Done():
			return hash, err
		case <-time.After(100 * time.Millisecond):
		}
	}
}

// submissions returns the submission time of each accepted transaction that was submitted between from and to.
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

// checkComplete returns an error unless every transaction that was due was submitted and accepted.
func (l *load) checkComplete() error {
	if l.rejected > 0 {
		return fmt.Errorf("%d of %d transactions were rejected; the last error was: %w", l.rejected, l.rejected+
			len(l.accepted),
			l.lastErr)
	}
	if l.late > 0 {
		return fmt.Errorf("%d transactions were submitted, but %d more were due: the operators cannot accept %g per "+
			"second",
			len(l.accepted), l.late, l.d.cfg.Load)
	}
	return nil
}

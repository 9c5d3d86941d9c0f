package blobs

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/internal/indexer"
)

const (
	scanSaveInterval = 30 * time.Second
	// These are the bounds of the backoff between two passes over the unchecked blocks.
	firstScanRetry = time.Second
	maxScanRetry   = 30 * time.Second
)

var errScanRemoved = errors.New("the position of the scan was removed")

// Scan checks each block of the slashable window once for blobs whose shares this node lacks. It follows the tip,
// where payloads are still in memory, and leaves older and unreadable blocks to a second goroutine. A third
// one regularly verifies the stored shares.
type Scan struct {
	chain          Chain
	store          *Store
	ordered        *orderedList
	verify         func(context.Context, types.Height, []blob.Receipt, map[blob.ID]bool) error
	check          func(context.Context, types.Height) (size int, _ error)
	hasHubs        func() bool // It may be nil.
	bytesPerSecond int         // The limit for reading older payloads.
	log            zerolog.Logger

	mu        sync.Mutex // Is held to change next, so that it is saved together with the matching gaps.
	next      types.Height
	unchecked indexer.GapSet // The heights below next that are not checked yet.
}

// NewScan returns a scan for a service. It reads older payloads at the given rate.
func NewScan(s *Service, bytesPerSecond int) *Scan {
	return &Scan{chain: s.Chain, store: s.Store, ordered: s.ordered, verify: s.verifyShares, check: s.CheckBlock,
		hasHubs: s.HasHubs, bytesPerSecond: bytesPerSecond, log: s.Log}
}

// Unchecked returns an upper bound on the number of older blocks that are not checked yet.
func (s *Scan) Unchecked() uint64 { return s.unchecked.Size() }

// HasPassed reports whether all blocks up to height h are checked.
func (s *Scan) HasPassed(h types.Height) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.next > h && s.unchecked.Size() == 0
}

// Run scans until ctx ends. It starts over if its saved position is removed, because shares may be gone too.
func (s *Scan) Run(ctx context.Context) error {
	for {
		s.load()
		group, scan := errgroup.WithContext(ctx)
		skipped := make(chan struct{}, 1)
		group.Go(func() error { return s.followTip(scan, skipped) })
		group.Go(func() error { return s.checkOlder(scan, skipped) })
		group.Go(func() error { return s.scrubRegularly(scan) })
		group.Go(func() error { return s.saveRegularly(scan) })
		if err := group.Wait(); !errors.Is(err, errScanRemoved) {
			return err
		}
	}
}

func (s *Scan) load() {
	const all = ^types.Height(0)
	s.unchecked.Remove(0, all)
	r := s.store.Position()
	s.next = types.Height(r.U64())
	if s.unchecked.Decode(r); r.Finish() != nil {
		s.next = 1
		s.unchecked.Remove(0, all)
	}
	// A restart loses the lists of the last segment, which leaves may request.
	if s.next > 1 && s.next > segmentStart(s.next) && s.hasHubs != nil && s.hasHubs() {
		s.unchecked.Add(indexer.Gap{From: segmentStart(s.next), To: s.next - 1})
	}
}

// saveRegularly saves the position until ctx ends. After a restart, the blocks since the last save are checked again.
func (s *Scan) saveRegularly(ctx context.Context) error {
	for saved := false; ; {
		if saved && !s.store.HasPosition() {
			return errScanRemoved
		}
		w := types.Writer{}
		s.mu.Lock()
		w.U64(uint64(s.next))
		s.unchecked.Encode(&w)
		s.mu.Unlock()
		if err := s.store.SavePosition(w.Bytes()); err == nil {
			saved = true
		} else {
			s.log.Warn().Err(err).Msg("failed to save which blocks were checked for missing shares of blobs; retrying")
		}
		if err := clock.Sleep(ctx, scanSaveInterval); err != nil {
			return err
		}
	}
}

// followTip checks new blocks. If it is far behind or cannot read one, it adds all up to the tip to the unchecked ones.
func (s *Scan) followTip(ctx context.Context, skipped chan<- struct{}) error {
	for {
		if err := errors.Join(s.chain.Await(ctx, s.next), ctx.Err()); err != nil {
			return err
		}
		tip, checked := s.chain.Tip(), false
		if tip < s.next+blob.Window {
			_, err := s.check(ctx, s.next)
			checked = err == nil
		}
		s.mu.Lock()
		if checked {
			s.next++
		} else {
			s.unchecked.Add(indexer.Gap{From: s.next, To: tip})
			s.next = tip + 1
			select {
			case skipped <- struct{}{}:
			default:
			}
		}
		s.mu.Unlock()
	}
}

// checkOlder passes over the unchecked blocks until ctx ends.
func (s *Scan) checkOlder(ctx context.Context, skipped <-chan struct{}) error {
	for delays := backoff.New(firstScanRetry, maxScanRetry); ctx.Err() == nil; {
		if s.unchecked.Size() == 0 {
			delays.Reset()
			select {
			case <-ctx.Done():
			case <-skipped:
			}
			continue
		}
		if s.pass(ctx) > 0 {
			delays.Reset()
		}
		_ = delays.Wait(ctx) // It only fails if ctx has ended.
	}
	return ctx.Err()
}

// pass checks each gap from the top, as the indexer fills its own, and returns the bytes that it has read. After an
// unreadable block, it tries only one random height below it. A pass therefore costs little while the indexer is still
// downloading, and a payload that no peer has does not hide the older ones.
func (s *Scan) pass(ctx context.Context) (bytes int) {
	if horizon, err := s.chain.RepairHorizon(); err == nil && horizon > 0 {
		s.unchecked.Remove(0, horizon-1)
	}
	for _, g := range slices.Backward(s.unchecked.List()) {
		for h, failures := g.To, 0; h >= g.From && failures < 2 && ctx.Err() == nil; h-- {
			size, err := s.check(ctx, h)
			if err != nil {
				if failures++; h > g.From {
					h -= rand.N(h - g.From)
				}
				continue
			}
			s.unchecked.Remove(h, h)
			bytes += size
			_ = clock.Sleep(ctx, time.Duration(size)*time.Second/time.Duration(s.bytesPerSecond))
		}
	}
	return bytes
}

package fairorder

import (
	"context"
	"encoding/binary"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/clock"
)

const (
	// maxUnverified is the number of open namespaces above which data in a block opens no further one. Anyone can write
	// such data, while a list from a peer only opens a namespace if a quorum has signed it.
	maxUnverified = 32
	// releaseBlocks is how far back the deliveries of a newly opened namespace are passed to Config.Release.
	releaseBlocks = fair.Memory / 2
	// historyBlocks is the number of past blocks that a new reader needs to get those deliveries right.
	historyBlocks = 2*fair.Memory + releaseBlocks
	// saltBlocks is the greatest number of blocks between two changes of a namespace's salt. It limits how long a list
	// that was ordered long ago, and is received again, can delay cut-offs.
	saltBlocks = 64
	// maxReadFailures is the number of failed reads after which a new reader skips an old block.
	maxReadFailures = 15
)

// NotePayload records which namespaces of a final block have lists or cut-offs, so that no other payload is read again.
// Only pass payloads that were encoded correctly.
func (s *Service) NotePayload(h types.Height, data []byte, table []types.Namespace) {
	var found []types.NamespaceID
	for tx := range payload.All(data, table) {
		if fair.IsTagged(tx.Data) && (len(found) == 0 || found[len(found)-1] != tx.Namespace) {
			found = append(found, tx.Namespace)
		}
	}
	if len(found) > 0 {
		s.mu.Lock()
		defer s.mu.Unlock()
		s.noted = h
		s.tagged[h] = found
	}
}

// NoteSkipped records that the remaining blocks up to height h will not be passed to NotePayload.
func (s *Service) NoteSkipped(h types.Height) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.height >= s.skipped {
		s.beforeGap = s.noted
	}
	s.skipped = h
	clear(s.tagged)
}

// Holds reports whether the service has lists or transactions that it would submit again if it missed their delivery.
func (s *Service) Holds() bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.ownBytes > 0 || len(s.reserved) > 0 || len(s.heldBytes) > 0
}

// Height returns the last final block that the service has read.
func (s *Service) Height() types.Height {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.height
}

// follow passes the final blocks to the readers of the open namespaces, until ctx ends.
func (s *Service) follow(ctx context.Context) {
	for h := s.cfg.Height + 1; s.cfg.Chain.Await(ctx, h) == nil; h++ {
		if last, skipped := s.skip(h); skipped {
			h = last
			continue
		}
		if s.suspend(h) {
			continue
		}
		for _, ns := range s.beginBlock(h) {
			for err := s.advance(ctx, ns, h); err != nil; err = s.advance(ctx, ns, h) {
				if clock.Sleep(ctx, time.Second) != nil {
					return
				}
				s.metrics.failures.WithLabelValues("read").Inc()
				s.cfg.Log.Warn().Err(err).Msg("failed to read a final block for fair ordering; retrying")
			}
		}
		s.mu.Lock()
		s.height = h
		close(s.changed)
		s.changed = make(chan struct{})
		s.mu.Unlock()
		s.resubmit(h)
	}
}

// skip reports whether the block at height h was skipped, and returns the last such block. If so, it discards the
// readers, which then start again with the recent blocks.
func (s *Service) skip(h types.Height) (last types.Height, skipped bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if h > s.skipped || h <= s.beforeGap {
		return 0, false
	}
	s.height = s.skipped
	for _, ns := range s.namespaces {
		ns.reader = nil
	}
	return s.skipped, true
}

// resubmit submits the overdue lists if the block at height h, which has just been read, is at the tip. Otherwise they
// may be final already, and readers that have forgotten them would deliver their transactions again.
func (s *Service) resubmit(h types.Height) {
	var due []overdueList
	s.mu.Lock()
	if len(s.heldBytes) > 0 && s.cfg.Chain.IsCurrent(h) {
		retryMs := s.retryTimeMs(&s.lists)
		for _, ns := range s.namespaces {
			due = append(due, ns.overdue(s.nowMs(), retryMs)...)
		}
	}
	s.mu.Unlock()
	for _, l := range due {
		// All operators hold the list. If each added a copy of one that is on its way, they would cause an overload.
		if l.tx.Data = s.padded(l.tx.Data); !s.cfg.IsCertified(l.tx.Hash()) {
			s.submit(l.tx, l.lane)
		}
	}
}

// beginBlock opens the namespaces that a block uses, closes those that have not been used for long, and returns all
// that are open.
func (s *Service) beginBlock(h types.Height) []*namespace {
	s.mu.Lock()
	defer s.mu.Unlock()
	delete(s.tagged, h-min(h, historyBlocks+1))
	for _, id := range s.tagged[h] {
		if s.namespaces[id] != nil || len(s.namespaces) < maxUnverified {
			s.open(id)
		}
	}
	maps.DeleteFunc(s.namespaces, func(_ types.NamespaceID, ns *namespace) bool {
		return ns.idle() && ns.used+fair.Memory+1 < h
	})
	return slices.Collect(maps.Values(s.namespaces))
}

// advance reads the block at height h for a namespace, after the recent blocks if the namespace is new. It can be
// called again after an error.
func (s *Service) advance(ctx context.Context, ns *namespace, h types.Height) error {
	reader, first := s.readerFor(ns, h)
	var epoch types.Epoch
	for at := first; at <= h; at++ {
		b, txs, err := s.read(ctx, ns.id, at, at == h)
		if err != nil {
			if ns.failures++; ns.failures >= maxReadFailures && at < h {
				ns.unreadable = at
			}
			return fmt.Errorf("height %d: %w", at, err)
		}
		if b == nil {
			continue
		}
		epoch = b.Slot.Epoch
		current, previous, err := s.signers(epoch)
		if err != nil {
			return err
		}
		result := reader.NextIn(b.Padded(), at, current, previous, txs)
		if len(result.Transactions) > 0 && at+releaseBlocks >= h {
			if complete, err := s.hasHistory(ns, at); err != nil {
				s.cfg.Log.Warn().Err(err).Msg("failed to read an old block; not decrypting fairly ordered transactions")
			} else if complete {
				s.cfg.Release(b, ns.id, result.Transactions)
			}
		}
		s.noteResult(ns, b, result)
	}
	ns.reader, ns.failures = reader, 0
	s.noteReader(ns, epoch)
	return nil
}

// readerFor returns the reader that reads the block at height h, and the height at which it must start. A reader does
// not wait for missing payloads. It starts after them, and is replaced once they have arrived.
func (s *Service) readerFor(ns *namespace, h types.Height) (*fair.Reader, types.Height) {
	first, missing := h-min(h-1, historyBlocks), max(s.cfg.Chain.LastMissing(h), ns.unreadable)
	if ns.reader != nil && (ns.missing < first || missing >= first) {
		return ns.reader, h
	}
	ns.reader, ns.missing = nil, missing
	return fair.NewReader(s.verifier(ns.id)), max(first, ns.missing+1)
}

// hasHistory reports whether this node has all blocks and stake tables that determine the deliveries at height h. After
// a start from a checkpoint, it could otherwise miss a cut-off, and help to decrypt a late list that readers ignore.
func (s *Service) hasHistory(ns *namespace, h types.Height) (bool, error) {
	if ns.missing >= max(fair.First(h), 1) {
		return false, nil
	}
	b, err := s.cfg.Chain.Block(max(fair.First(h), 1))
	if err != nil || b == nil {
		return false, err
	}
	_, known := s.cfg.Committee(max(b.Slot.Epoch, 1) - 1)
	return known, nil
}

// signers returns the committees whose lists are valid in an epoch.
func (s *Service) signers(e types.Epoch) (current, previous verify.Committee, err error) {
	current, known := s.cfg.Committee(e)
	if !known {
		return nil, nil, fmt.Errorf("the stake table of epoch %d is not available", e)
	}
	if e > 0 {
		previous, _ = s.cfg.Committee(e - 1) // unknown only if the node started from a checkpoint in epoch e
	}
	return current, previous, nil
}

// read returns a block and the transactions of a namespace in it, if they include lists or cut-offs. Otherwise, it only
// returns the block if always is true.
func (s *Service) read(ctx context.Context, id types.NamespaceID, h types.Height,
	always bool) (*types.Block, [][]byte, error) {
	s.mu.Lock()
	tagged, unknown := slices.Contains(s.tagged[h], id), h <= s.skipped
	s.mu.Unlock()
	if !tagged && !unknown && !always {
		return nil, nil, nil
	}
	b, err := s.cfg.Chain.Block(h)
	if err != nil || b == nil {
		return nil, nil, err
	}
	if unknown {
		tagged = slices.ContainsFunc(b.Namespaces, func(row types.Namespace) bool { return row.ID == id })
	}
	if !tagged {
		if !always {
			b = nil
		}
		return b, nil, nil
	}
	data, table, err := s.cfg.Chain.Payload(ctx, b)
	if err != nil {
		return nil, nil, err
	}
	var txs [][]byte
	for tx := range payload.All(data, table) {
		if tx.Namespace == id {
			txs = append(txs, tx.Data)
		}
	}
	return b, txs, nil
}

// noteResult handles the lists that a block has made final or delivered.
func (s *Service) noteResult(ns *namespace, b *types.Block, result fair.Result) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if result.Truncated || b.Height%saltBlocks == 0 {
		hash := b.Hash()
		ns.salt = binary.BigEndian.Uint64(hash[:])
	}
	for _, stamp := range result.Accepted {
		s.drop(ns, stamp)
	}
	for _, stamp := range result.Delivered {
		s.noteDelivered(ns, stamp)
	}
}

// noteReader copies the state of the namespace's reader, which has read a block of the given epoch. It drops the
// pending lists that readers would no longer accept.
func (s *Service) noteReader(ns *namespace, epoch types.Epoch) {
	s.mu.Lock()
	defer s.mu.Unlock()
	ns.cutOffMs, ns.waiting = ns.reader.CutOffMs(), map[fair.Stamp]bool{}
	for _, stamp := range ns.reader.Waiting() {
		ns.waiting[stamp] = true
	}
	for stamp, l := range ns.pending {
		if ns.waiting[stamp] || stamp.TimeMs <= ns.cutOffMs || l.Epoch+1 < epoch {
			s.drop(ns, stamp)
		}
	}
	s.requeueLost(ns)
	ns.planCutOffs()
}

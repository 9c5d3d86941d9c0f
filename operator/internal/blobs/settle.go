package blobs

import (
	"cmp"
	"context"
	"errors"
	"maps"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

const (
	pruneInterval = 10 * time.Second
	retryInterval = time.Second
	readTimeout   = 10 * time.Second // for a payload that has to be fetched from peers
)

// Run loads the store, and then retains, restores and deletes shares until ctx ends. It retries every failure, because
// consensus does not depend on blobs.
func (s *Service) Run(ctx context.Context) error {
	for err := s.load(); err != nil; err = s.load() {
		s.warn(err, "failed to read the shares of blobs, so this node signs no receipts; retrying")
		if err := clock.Sleep(ctx, pruneInterval); err != nil {
			return err
		}
	}
	var repairs sync.WaitGroup
	defer repairs.Wait()
	repairs.Go(func() { s.repairShares(ctx) })
	repairs.Go(func() { s.checkReads(ctx) })
	for pruned := (time.Time{}); ctx.Err() == nil; {
		tip := s.Chain.Tip()
		err := s.settle(ctx, tip)
		if time.Since(pruned) >= pruneInterval {
			err, pruned = errors.Join(err, s.prune(tip)), time.Now()
		}
		if err != nil && clock.Sleep(ctx, retryInterval) == nil {
			s.warn(err, "cannot delete unneeded shares of blobs yet; retrying")
		}
		_ = s.Chain.Await(ctx, tip+1) // It only fails if ctx has ended.
	}
	return ctx.Err()
}

func (s *Service) load() error {
	err := s.missing.load()
	if err == nil {
		err = s.Store.load()
	}
	s.health.noteLoad(err)
	return err
}

// settle retains the pending shares that a block up to tip refers to. It deletes a share only if it has read every
// retained block that could refer to it. A share therefore stays pending for as long as one of those is missing.
func (s *Service) settle(ctx context.Context, tip types.Height) (failure error) {
	unreadable := map[types.Height]bool{}
	for id, p := range s.Store.pendingShares() {
		h, found := types.Height(p.next.Load()), false
		for ; h <= min(tip, p.until) && !unreadable[h]; h++ {
			if found = s.hasHubs(); found { // Retaining the share is safe, and needs no payload.
				break
			}
			references, err := s.referencesAt(ctx, h)
			if err != nil {
				if horizon, failed := s.Chain.Horizon(); failed == nil && h < horizon {
					h = horizon - 1 // The blobs of earlier blocks have expired too.
					continue
				}
				unreadable[h], failure = true, err
				break
			}
			if _, found = references[id]; found {
				break
			}
		}
		p.next.Store(uint64(h))
		deleted, err := s.Store.resolve(id, p, h, found)
		if failure = cmp.Or(err, failure); deleted {
			s.metrics.unreferenced.Inc()
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	maps.DeleteFunc(s.references, func(h types.Height, _ map[blob.ID]int) bool { return h+blob.Window < tip })
	return failure
}

// referencesAt returns the blobs that a block refers to. It skips the signatures, so forged references cost operators
// no pairings. Such a reference can only retain a share that its author has already been charged for.
func (s *Service) referencesAt(ctx context.Context, h types.Height) (map[blob.ID]int, error) {
	s.mu.Lock()
	found := s.references[h]
	s.mu.Unlock()
	if found != nil {
		return found, nil
	}
	references, _, err := s.readReferences(ctx, h)
	if err != nil {
		return nil, err
	}
	found = map[blob.ID]int{}
	for _, r := range references {
		if _, repeated := found[r.ID()]; !repeated { // Readers omit a repetition.
			found[r.ID()] = r.index
		}
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.references[h] = found
	return found, nil
}

// orderedReference is a transaction of a final block that is a valid reference if its signature is.
type orderedReference struct {
	blob.Receipt
	index int // Its position in the namespace.
	tx    []byte
}

// readReferences returns a block's references and the size of its payload.
func (s *Service) readReferences(ctx context.Context, h types.Height) (found []orderedReference, size int, _ error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	data, table, err := s.Chain.Payload(ctx, h)
	if err != nil {
		return nil, 0, err
	}
	start := uint32(0)
	for _, row := range table {
		index := -1
		for tx := range payload.Transactions(data[start:row.End], row.Count) {
			if index++; !blob.IsReference(tx) {
				continue
			}
			if ref, err := blob.Decode(tx); err == nil && ref.Namespace == row.ID && ref.Covers(&s.Params, h) {
				found = append(found, orderedReference{ref.Receipt, index, tx})
			}
		}
		start = row.End
	}
	return found, len(data), nil
}

// prune deletes an epoch's shares once the last block that can refer to one of them is past the retention period.
func (s *Service) prune(tip types.Height) error {
	epochs := s.Store.epochs()
	if len(epochs) == 0 {
		return nil
	}
	horizon, err := s.Chain.Horizon()
	if err != nil {
		return err
	}
	for _, e := range epochs {
		switch last := s.lastReference(e); {
		case last < min(horizon, tip):
			err = cmp.Or(s.Store.remove(e), err)
		case last < tip:
			err = cmp.Or(s.Store.seal(e), err)
		}
	}
	return err
}

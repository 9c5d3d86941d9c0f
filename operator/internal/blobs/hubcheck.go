package blobs

import (
	"context"
	"errors"
	"maps"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// This file finds the shares that this node lacks for a block of an epoch with hubs. The result of such a check is the
// block's list, which has the receipt of the first valid reference to each blob.

const (
	// agreeingHubs is the number of hubs whose lists a leaf needs, so that one faulty hub cannot hide a blob.
	agreeingHubs = 2
	// A leaf that gets too few lists waits for other hubs. It reads the payload once the block is unlistedAge old, at
	// unlistedRate bytes per second, because all leaves of its group may do the same.
	unlistedAge  = 24 * time.Hour
	unlistedRate = 16 << 10
)

var errUnlisted = errors.New("too few hubs have listed or proven the blobs of the block")

// checkWithHubs implements listMissing for a block of an epoch with hubs. No fault of an author or a hub makes a leaf
// read a new payload, because the requests of a whole group would fill the uplinks of its hubs.
func (s *Service) checkWithHubs(ctx context.Context, h types.Height) (list []blob.Receipt, size int, _ error) {
	hubs := s.LeafHubs()
	if len(hubs) == 0 {
		return s.checkPayload(ctx, h)
	}
	b, err := s.Chain.Block(ctx, h)
	if err != nil || b.Header.PayloadSize < uint64(blob.ReferenceSize(1)) {
		return nil, 0, err
	}
	list, err = s.checkLists(ctx, hubs, h, int(b.Header.PayloadSize))
	if !errors.Is(err, errUnlisted) || time.Since(time.UnixMilli(int64(b.Header.TimestampMs))) < unlistedAge {
		return list, 0, err
	}
	if err := clock.Sleep(ctx, time.Duration(b.Header.PayloadSize)*time.Second/unlistedRate); err != nil {
		return nil, 0, err
	}
	return s.checkPayload(ctx, h)
}

// checkLists merges the lists of a leaf's hubs for a block with a payload of this size. It fetches or records the
// shares that the leaf lacks.
func (s *Service) checkLists(ctx context.Context, hubs []types.Address, h types.Height,
	size int) (list []blob.Receipt, _ error) {
	lists, err := s.listsAt(ctx, hubs, h)
	if err != nil {
		return nil, err
	}
	listers := map[blob.Receipt][]types.Address{}
	for hub, claimed := range lists {
		if !s.isPossible(ctx, claimed, h, size) {
			s.wrongListers.add(hub)
			continue
		}
		for _, r := range claimed {
			if !slices.Contains(listers[r], hub) {
				listers[r] = append(listers[r], hub)
			}
		}
	}
	needed := min(agreeingHubs, len(hubs))
	for r, named := range listers {
		agreed := len(named) >= needed
		switch {
		case agreed && (!s.lacks(ctx, h, r) || s.obtainHeld(ctx, r)):
		case s.isProven(ctx, named, referenceQuery{h, r}, size):
			if s.lacks(ctx, h, r) {
				err = errors.Join(err, s.missing.add(r))
			}
		case agreed:
			return nil, errUnlisted
		default:
			s.wrongListers.add(named[0])
			continue
		}
		list = append(list, r)
	}
	maps.DeleteFunc(lists, func(hub types.Address, _ []blob.Receipt) bool { return s.wrongListers.has(hub) })
	if len(lists) < needed {
		return nil, errUnlisted
	}
	return list, errors.Join(err, ctx.Err())
}

// isPossible reports whether a payload of this size at height h can have valid references for all receipts.
func (s *Service) isPossible(ctx context.Context, list []blob.Receipt, h types.Height, size int) bool {
	for _, r := range list {
		if r.Check() != nil || !r.Covers(&s.Params, h) {
			return false
		}
		com, err := s.Chain.Committee(ctx, r.Epoch)
		if err != nil {
			continue // No hub can prove the reference to this node either.
		}
		size -= blob.ReferenceSize(com.N())
	}
	return size >= 0
}

// obtainHeld stores the share that a hub holds for this node, and reports whether it has. The receipt is not proven, so
// the share counts toward a quota.
func (s *Service) obtainHeld(ctx context.Context, r blob.Receipt) bool {
	share := s.fetchHeld(ctx, r)
	if share == nil || s.keep(r.ID(), r, lateAccount, wholeQuota, share) != nil {
		return false
	}
	s.restored.Add(1)
	return true
}

// lacks reports whether this node should have a share because of a reference at height h, and does not.
func (s *Service) lacks(ctx context.Context, h types.Height, r blob.Receipt) bool {
	return !s.Store.retains(r.ID(), h) && !s.hasNoShares(ctx, r.Epoch)
}

// checkPayload computes a block's list from its payload, and records the shares that this node lacks.
func (s *Service) checkPayload(ctx context.Context, h types.Height) (list []blob.Receipt, size int, _ error) {
	references, size, err := s.readReferences(ctx, h)
	if err != nil {
		return nil, 0, err
	}
	listed := map[blob.ID]bool{}
	for _, r := range references {
		if listed[r.ID()] {
			continue
		}
		if _, err := s.verifier(ctx).Verify(h, r.Namespace, r.tx); err == nil {
			list, listed[r.ID()] = append(list, r.Receipt), true
		} else if !errors.Is(err, blob.ErrInvalid) {
			return nil, 0, err
		}
	}
	for _, r := range list {
		if s.lacks(ctx, h, r) {
			err = s.awaitArrival(ctx, h)
		}
		if err == nil && s.lacks(ctx, h, r) {
			err = s.missing.add(r)
		}
		if err != nil {
			return nil, 0, err
		}
	}
	return list, size, nil
}

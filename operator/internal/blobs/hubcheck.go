package blobs

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// This file finds the shares that this node lacks for a block of an epoch with hubs. The result of such a check is the
// block's list, which has the receipt of the first valid reference to each blob. All nodes get the same one.

const (
	// agreeingHubs is the number of hubs whose lists a leaf needs, so that one faulty hub cannot hide a blob.
	agreeingHubs = 2
	// A leaf that gets too few lists waits for other hubs. It reads the payload once the block is unlistedAge old, at
	// unlistedRate bytes per second, because all leaves of its group may do the same.
	unlistedAge  = 24 * time.Hour
	unlistedRate = 16 << 10
)

var errUnlisted = errors.New("too few hubs have listed the blobs of the block")

// checkWithHubs implements listMissing for a block of an epoch with hubs. A leaf only reads the payload if the lists of
// its hubs differ, or if they name a share that it cannot get from a hub.
func (s *Service) checkWithHubs(ctx context.Context, h types.Height) (list []blob.Receipt, size int, _ error) {
	hubs := s.LeafHubs()
	if len(hubs) == 0 {
		return s.checkPayload(ctx, h)
	}
	b, err := s.Chain.Block(ctx, h)
	if err != nil || b.Header.PayloadSize < uint64(blob.ReferenceSize(1)) {
		return nil, 0, err
	}
	lists, err := s.listsAt(ctx, hubs, h)
	if err != nil {
		return nil, 0, err
	}
	if list, same := commonList(lists); same && s.obtainListed(ctx, h, list) {
		if len(lists) >= min(agreeingHubs, len(hubs)) {
			return list, 0, nil
		}
		if time.Since(time.UnixMilli(int64(b.Header.TimestampMs))) < unlistedAge {
			return nil, 0, errUnlisted
		}
		if err := clock.Sleep(ctx, time.Duration(b.Header.PayloadSize)*time.Second/unlistedRate); err != nil {
			return nil, 0, err
		}
	}
	if list, size, err = s.checkPayload(ctx, h); err != nil {
		return nil, 0, err
	}
	for hub, claimed := range lists {
		if !slices.Equal(claimed, list) {
			s.wrongListers.add(hub)
		}
	}
	return list, size, nil
}

// commonList returns one of the lists, and reports whether all of them are equal.
func commonList(lists map[types.Address][]blob.Receipt) (common []blob.Receipt, same bool) {
	first := true
	for _, list := range lists {
		if !first && !slices.Equal(list, common) {
			return nil, false
		}
		common, first = list, false
	}
	return common, true
}

// obtainListed reports whether this node has all its shares for a list, after it has fetched those that hubs hold. The
// list is not proven, so these shares count toward a quota.
func (s *Service) obtainListed(ctx context.Context, h types.Height, list []blob.Receipt) bool {
	for _, r := range list {
		if r.Check() != nil || !r.Covers(&s.Params, h) {
			return false
		}
		if !s.lacks(ctx, h, r) {
			continue
		}
		share := s.fetchHeld(ctx, r)
		if share == nil || s.keep(r.ID(), r, lateAccount, wholeQuota, share) != nil {
			return false
		}
		s.restored.Add(1)
	}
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

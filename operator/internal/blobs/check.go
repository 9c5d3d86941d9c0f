package blobs

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/clock"
)

// This file finds the shares that this node lacks.

// arrivalTime is how long a share may still be in transit after its reference has become final.
const arrivalTime = 10 * time.Second

// CheckBlock durably lists the shares that this node lacks for the valid references of a block, so that Run restores
// them. It returns the size of the payload that it has read. It only verifies a reference if the share is missing.
func (s *Service) CheckBlock(ctx context.Context, h types.Height) (int, error) {
	if !s.Store.loaded.Load() {
		return 0, errNotLoaded
	}
	receipts, size, err := s.listMissing(ctx, h)
	if err != nil {
		return 0, err
	}
	if err := s.ordered.add(h, receipts); err != nil {
		s.warn(err, "failed to save the receipts of ordered blobs; their blocks will be read again after a restart")
	}
	return size, nil
}

// listMissing does the work of CheckBlock, and returns the receipts of the shares that are stored or listed.
func (s *Service) listMissing(ctx context.Context, h types.Height) (receipts []blob.Receipt, size int, _ error) {
	e := s.Params.EpochOf(h)
	if s.hadHubs(ctx, e) {
		return s.checkWithHubs(ctx, h)
	}
	if s.hasNoShares(ctx, e) && (e == 0 || h > s.lastReference(e-1) || s.hasNoShares(ctx, e-1)) {
		return nil, 0, nil
	}
	references, size, err := s.readReferences(ctx, h)
	if err != nil {
		return nil, 0, err
	}
	references = slices.DeleteFunc(references, func(r orderedReference) bool { return s.hasNoShares(ctx, r.Epoch) })
	isMissing := func(r orderedReference) bool { return !s.Store.retains(r.ID(), h) }
	if slices.ContainsFunc(references, isMissing) {
		if err := s.awaitArrival(ctx, h); err != nil {
			return nil, 0, err
		}
	}
	recorded := map[blob.ID]bool{} // One receipt is enough, because confirmDamage reads all references of the block.
	for _, r := range references {
		if recorded[r.ID()] {
			continue
		}
		var err error
		if isMissing(r) {
			if _, err = s.verifier(ctx).Verify(h, r.Namespace, r.tx); err == nil {
				err = s.missing.add(r.Receipt)
			}
		}
		if err == nil {
			receipts, recorded[r.ID()] = append(receipts, r.Receipt), true
		} else if !errors.Is(err, blob.ErrInvalid) {
			return nil, 0, err
		}
	}
	return receipts, size, nil
}

// awaitArrival returns once the shares for the block at height h are no longer in transit.
func (s *Service) awaitArrival(ctx context.Context, h types.Height) error {
	if uint64(h) <= s.arrived.Load() {
		return nil
	}
	tip := s.Chain.Tip()
	if err := clock.Sleep(ctx, s.arrivalTime); err != nil {
		return err
	}
	s.arrived.Store(uint64(tip))
	return nil
}

// hasNoShares reports whether an epoch is known to have no blobs, or none of which this node holds a share.
func (s *Service) hasNoShares(ctx context.Context, e types.Epoch) bool {
	com, err := s.Chain.Committee(ctx, e)
	return err == nil && !s.holdsShares(com)
}

func (s *Service) holdsShares(com *committee.Committee) bool {
	_, member := com.Index(s.Self)
	return member && com.Protocol() >= blob.Protocol
}

// Position returns a reader of what SavePosition has saved. The reader has failed if the file is missing or damaged.
func (s *Store) Position() *types.Reader {
	raw, _ := os.ReadFile(filepath.Join(s.dir, positionFile))
	return openRecord(raw)
}

// HasPosition reports false if the file of SavePosition does not exist.
func (s *Store) HasPosition() bool {
	_, err := os.Stat(filepath.Join(s.dir, positionFile))
	return !errors.Is(err, fs.ErrNotExist)
}

// SavePosition records which blocks have been checked. The file is next to the shares, so that it is lost with them.
func (s *Store) SavePosition(position []byte) error {
	if err := atomicfile.MkdirAll(s.dir, 0o700); err != nil {
		return err
	}
	return atomicfile.Write(filepath.Join(s.dir, positionFile), encodeRecord(position), 0o600)
}

package blobs

import (
	"bytes"
	"context"
	"errors"
	"os"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
)

// This file finds the shares that were deleted or damaged after their block was checked. That happens when a client
// reads the blob, and otherwise in the next pass of scrub.go.

// maxQueuedReads limits the reads that wait for a check. Further reads are not checked.
const maxQueuedReads = 256

// blobRead is a verified reference whose blob a client has requested.
type blobRead struct {
	blob.Receipt
	height types.Height
}

// noteRead queues a check of this node's share. It skips a new blob, whose share CheckBlock has just looked for.
func (s *Service) noteRead(r blobRead) {
	if r.Until(&s.Params) >= s.Chain.Tip() {
		return
	}
	select {
	case s.reads <- r:
	default:
	}
}

// checkReads checks one share at a time until ctx ends.
func (s *Service) checkReads(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case r := <-s.reads:
			if err := s.checkRead(ctx, r); err != nil && ctx.Err() == nil {
				s.warn(err, "failed to check this node's share of a blob; the next read repeats the check")
			}
		}
	}
}

// checkRead lists a share as missing if this node should have it, and its file is gone or damaged.
func (s *Service) checkRead(ctx context.Context, r blobRead) error {
	if damaged, err := s.isDamaged(ctx, r); !damaged {
		return err
	}
	return s.missing.add(r.Receipt)
}

// isDamaged reports whether a share that this node should have is gone or invalid, and is not listed as missing yet.
func (s *Service) isDamaged(ctx context.Context, r blobRead) (bool, error) {
	horizon, err := s.Chain.RepairHorizon()
	if err != nil || r.height < horizon || s.hasNoShares(ctx, r.Epoch) || s.Store.isPending(r.ID(), r.height) {
		return false, err
	}
	if _, err := s.missing.receipt(r.ID()); err == nil {
		return false, nil
	}
	intact, err := s.isIntact(ctx, r.Receipt)
	return err == nil && !intact, err
}

// isIntact reports whether a blob's retained file holds a valid share, or a valid proof of a bad encoding. The
// blob's epoch must be open.
func (s *Service) isIntact(ctx context.Context, r blob.Receipt) (bool, error) {
	raw, _ := os.ReadFile(s.Store.path(r.ID())) // An unreadable file is replaced too.
	if len(raw) < headerSize {
		return false, nil
	}
	if h, err := decodeHeader(raw[:headerSize]); err == nil && h.author == badAuthors {
		ctx, cancel := context.WithTimeout(ctx, repairTimeout)
		defer cancel()
		proof, _, err := s.Data.Restore(ctx, r) // It returns the stored proof if that is valid.
		return err == nil && bytes.Equal(proof, raw[headerSize:]), ctx.Err()
	}
	err := s.Data.VerifyShare(ctx, r, raw[headerSize:])
	if _, invalid := errors.AsType[*availability.Refusal](err); invalid {
		return false, nil
	}
	return err == nil, err
}

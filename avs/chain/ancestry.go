package chain

import (
	"context"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
)

// maxWalk is the maximum number of parent hashes that are followed to check that a new finalized block descends from
// the last known one. It is about three hours on mainnet. For a longer gap, a quorum of endpoints is asked for the hash
// of the old block instead.
const maxWalk = 1024

// checkDescent verifies that the new finalized block, at, descends from the previous one, last. It returns ErrConflict
// if it does not. Every header between them is hashed locally, so the endpoint that serves them does not have to be
// trusted.
func (c *Chain) checkDescent(ctx context.Context, from []*endpoint, at, last types.L1Ref) error {
	if last == (types.L1Ref{}) {
		return nil
	}
	before := at
	if at.Number > last.Number+maxWalk {
		var err error
		if before, err = c.hashAt(ctx, from, last.Number); err != nil {
			return err
		}
	}
	for before.Number > last.Number {
		n := min(before.Number-last.Number, MaxBatch)
		parent, err := c.parents(ctx, from, before, n)
		if err != nil {
			return err
		}
		before = types.L1Ref{Number: before.Number - n, Hash: parent}
	}
	if before.Hash != last.Hash {
		return c.conflictError(last, before)
	}
	return nil
}

// parents returns the hash of the nth ancestor of top. It tries the endpoints in turn, and drops any whose headers do
// not form a chain.
func (c *Chain) parents(ctx context.Context, from []*endpoint, top types.L1Ref, n uint64) (types.Hash, error) {
	var declined *declinedError
	for _, e := range from {
		one, cancel := context.WithTimeout(ctx, totalTimeout(c.cfg.Timeout))
		parent, err := e.parents(one, c.cfg.ChainID, top, n)
		cancel()
		if ctx.Err() != nil {
			return types.Hash{}, ctx.Err()
		}
		if err == nil {
			return parent, nil
		}
		if !errors.As(err, &declined) {
			c.fail(e, err)
		}
	}
	return types.Hash{}, fmt.Errorf("%w: no RPC endpoint has the %d ancestors of block %d", ErrUnavailable, n,
		top.Number)
}

// conflictError returns an ErrConflict for two different finalized blocks at the same height, with advice.
func (c *Chain) conflictError(was, is types.L1Ref) error {
	return fmt.Errorf(
		"%w: block %d was %s and is now %s. The RPC endpoints serve a different chain or return false data (replace "+
			"them and restart)%s",
		ErrConflict, was.Number, was.Hash, is.Hash, c.removePositionAdvice())
}

// removePositionAdvice returns advice for the case that the last finalized block, which is stored in the position file,
// belongs to a chain that no longer exists. It is empty if there is no such file.
func (c *Chain) removePositionAdvice() string {
	if path := c.positionPath(); path != "" {
		return "; only if this is a development chain that was reset, remove " + path
	}
	return ""
}

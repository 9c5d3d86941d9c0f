package slasher

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/cases"
)

// The slasher only stops working on an offense (a case) on the basis of finalized L1 state, because a reorg can remove
// recent blocks. An offender could report its own offense in a block that it expects to be orphaned, and then reuse the
// nonce for something else. If the slasher closed the case on seeing that block, the offender would never be slashed.

// finalizedL1 returns the number of the finalized L1 block. It is cached for one pass over the evidence store.
func (s *Slasher) finalizedL1(ctx context.Context) (uint64, error) {
	if s.finalized != 0 {
		return s.finalized, nil
	}
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
	defer cancel()
	h, err := s.d.L1.HeaderByNumber(ctx, big.NewInt(int64(rpc.FinalizedBlockNumber)))
	if err != nil {
		return 0, fmt.Errorf("read the finalized L1 block: %w", err)
	}
	s.finalized = h.Number.Uint64()
	return s.finalized, nil
}

// awaitsFinality reports whether an offense appears to be slashed or unslashable as of an L1 block that is not
// finalized yet. It needs no requests until then.
func (s *Slasher) awaitsFinality(ctx context.Context, id types.Hash) bool {
	if s.resolvedSince[id] == 0 {
		return false
	}
	final, err := s.finalizedL1(ctx)
	return err == nil && final < s.resolvedSince[id]
}

// finalSinceResolved returns the finalized L1 block once it has reached the block at which the offense first appeared
// to be slashed or unslashable. The caller should then repeat its check at that block. Until then, it returns nil.
func (s *Slasher) finalSinceResolved(ctx context.Context, id types.Hash) (at *big.Int, err error) {
	if s.resolvedSince[id] == 0 {
		if s.resolvedSince[id], err = s.l1Head(ctx); err != nil {
			return nil, err
		}
	}
	final, err := s.finalizedL1(ctx)
	if err != nil || final < s.resolvedSince[id] {
		return nil, err
	}
	return new(big.Int).SetUint64(final), nil
}

// abandon gives up on an offense whose proof reverts for a permanent reason, but only once the call also reverts at a
// finalized block, and only if no replacement of a contract could lift the revert.
func (s *Slasher) abandon(ctx context.Context, c cases.Case, why error, again func(at *big.Int) error) error {
	at, err := s.finalSinceResolved(ctx, c.ID)
	if err != nil {
		return err
	}
	if at == nil {
		s.logWaiting(c.ID, fmt.Errorf("waiting for L1 finality: %w", why))
		return nil
	}
	if why = again(at); !isPermanentRevert(why) {
		delete(s.resolvedSince, c.ID) // A reorg removed the cause of the revert.
		return nil
	}
	if err := s.checkLasting(ctx, why); err != nil {
		return err
	}
	return s.mark(c.ID, cases.Mark{State: cases.Refused, Detail: why.Error()}, nil)
}

// currentJob returns the ID and outcome of the transaction job with the ID first, or of the job that replaces it. A job
// is replaced if its transaction was confirmed but has no receipt after its block height is finalized, which means that
// a deep reorg removed it.
func (s *Slasher) currentJob(ctx context.Context,
	first common.Hash) (job common.Hash, o poster.Outcome, known bool, err error) {
	for job = first; ; job = jobID("again", types.Keccak(job[:], o.Tx[:])) {
		if o, known = s.d.Poster.Outcome(job); !known || o.State != poster.Confirmed {
			return job, o, known, nil
		}
		final, err := s.finalizedL1(ctx)
		if err != nil || o.Block > final {
			return job, o, known, err
		}
		requestCtx, cancel := context.WithTimeout(ctx, s.set.Timeout)
		_, err = s.d.L1.TransactionReceipt(requestCtx, o.Tx)
		cancel()
		if !errors.Is(err, ethereum.NotFound) {
			return job, o, known, err
		}
	}
}

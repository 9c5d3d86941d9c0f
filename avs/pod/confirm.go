package pod

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/poster"
)

// confirmTimeout is how long failed requests are retried while the effect of a mined transaction is checked.
const confirmTimeout = 2 * time.Minute

// Errors for transactions that were mined, but whose effect on the beacon chain is not known or is missing.
var (
	ErrUnconfirmed = errors.New("the transaction was mined, but its effect could not be checked")
	ErrNoEffect    = errors.New("the transaction was mined, but the beacon chain does not show its effect")
)

func unconfirmed(err error) error {
	return fmt.Errorf("%w (run the same command again to check it): %w", ErrUnconfirmed, err)
}

// viewAfterSending calls read until it returns a view of the beacon chain that has applied the steps. It retries for a
// while, and returns ErrUnconfirmed if it does not succeed.
func (p *Pod) viewAfterSending(ctx context.Context, sender *poster.Sender, steps []Step,
	read func() (*beaconView, error)) (view *beaconView, err error) {
	p.cfg.Notify("checking the result on the beacon chain")
	var deadline time.Time
	err = poll(ctx, func() (_ bool, err error) {
		if view, err = p.viewWithoutReorg(ctx, steps, read); err == nil {
			return true, nil
		}
		if deadline.IsZero() {
			deadline = time.Now().Add(confirmTimeout)
		}
		switch {
		case time.Now().After(deadline):
			return true, err
		case errors.Is(err, ethereum.NotFound): // Wait until the transaction is mined again.
			return false, sender.Settle(ctx)
		default:
			return false, nil
		}
	})
	if err != nil {
		return nil, unconfirmed(err)
	}
	return view, nil
}

// viewWithoutReorg calls read, and returns an error if a step has left its block in the meantime. Since Gloas, that
// also happens if a payload is revealed too late. The step would appear to have no effect, but can still be mined.
func (p *Pod) viewWithoutReorg(ctx context.Context, steps []Step,
	read func() (*beaconView, error)) (*beaconView, error) {
	before, err := p.locate(ctx, steps)
	if err != nil {
		return nil, err
	}
	view, err := read()
	if err != nil {
		return nil, err
	}
	after, err := p.locate(ctx, steps)
	if err == nil && !slices.Equal(before, after) {
		err = errors.New("a reorg has moved the transaction to a different block")
	}
	return view, err
}

// locate returns the hashes of the blocks that now contain the steps, and updates the steps' block numbers.
func (p *Pod) locate(ctx context.Context, steps []Step) (blocks []common.Hash, err error) {
	for i := range steps {
		receipt, err := p.chain.TransactionReceipt(ctx, *steps[i].Tx)
		if err != nil {
			return nil, fmt.Errorf("read the receipt of transaction %s: %w", steps[i].Tx, err)
		}
		steps[i].Block = receipt.BlockNumber.Uint64()
		p.last, blocks = max(p.last, steps[i].Block), append(blocks, receipt.BlockHash)
	}
	return blocks, nil
}

package registry

import (
	"context"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/core/types"
)

// readFinalized calls read with the state of the finalized block. If that state is unavailable, it calls read again
// with the state of the latest block, because geth only keeps the state of 128 blocks even while finality is overdue.
// read must then check that what it returns was already decided in the finalized block.
func readFinalized[T any](ctx context.Context, c *chain.Chain,
	read func(state, final types.L1Ref) (*T, error)) (*T, error) {
	final, err := c.Finalized(ctx)
	if err != nil {
		return nil, err
	}
	value, err := read(final, final)
	if !errors.Is(err, chain.ErrUnavailable) {
		return value, err
	}
	head, headErr := c.Head(ctx)
	if headErr != nil || head.Number <= final.Number {
		return nil, err
	}
	if value, headErr = read(head, final); headErr == nil {
		return value, nil
	}
	return nil, fmt.Errorf("%w\nthe finalized block is %d blocks old; if Ethereum has stopped finalizing, the "+
		"endpoints may have pruned its state", err, head.Number-final.Number)
}

package client

import (
	"context"
	"fmt"

	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// Holders is a function that returns the account that bought the right to order a namespace in an auction period
// (tenure), or the zero address if there is none. Package avs/market reads it from the SequencingMarket contract. The
// result is the same for all callers, because it is fixed once the period has begun, and sequencer blocks only refer to
// finalized L1 blocks.
type Holders func(ctx context.Context, tenure uint64) (types.Address, error)

// Ordered is like Follow, for a rollup that auctions the right to order its namespace (docs/markets/market.md). It
// applies the auction winner's ordering, so all of the rollup's nodes get the same order. The tenure argument is the
// length of an auction period in L1 blocks.
//
// Start t.Patience + t.Window blocks before the first height that you need. Earlier deliveries can be incomplete,
// because transactions from before the starting height may still have been waiting for an ordering.
//
// Deprecated: Sell the right in the marketplace instead (docs/markets/market.md). This function keeps working.
func (c *Client) Ordered(ctx context.Context, v *Verifier, from types.Height, t market.Terms, tenure uint64,
	holders Holders, deliver func(*Namespace) error) error {
	if c.blobs {
		return ErrBlobCombination
	}
	if tenure == 0 || t.Patience == 0 || t.Window == 0 {
		return fmt.Errorf("order namespace %d: tenure, patience and window must be positive", t.Namespace)
	}
	order := market.NewOrderReader(t)
	known, holder := uint64(0), types.Address{}
	return c.FollowRaw(ctx, v, from, t.Namespace, func(n *Namespace) error {
		if now := n.L1.Number / tenure; now != known || n.Height == from {
			var err error
			if holder, err = c.holder(ctx, holders, now); err != nil {
				return err
			}
			known = now
		}
		txs := make([][]byte, len(n.Transactions))
		for i := range n.Transactions {
			txs[i] = n.Transactions[i].Data
		}
		out := *n
		out.Transactions = nil
		for _, tx := range order.Next(n.Height, holder, txs) {
			out.Transactions = append(out.Transactions, payload.Transaction{Namespace: t.Namespace, Data: tx})
		}
		return deliver(&out)
	})
}

// holder calls holders until it succeeds or ctx ends. A block can refer to a finalized L1 block shortly before the
// caller's RPC provider has it, and that must not stop the rollup.
func (c *Client) holder(ctx context.Context, holders Holders, tenure uint64) (types.Address, error) {
	failures := failureLog{c.notice, map[any]string{}}
	for retry := c.newBackoff(); ; {
		found, err := holders(ctx, tenure)
		if err == nil {
			failures.reportEnd("L1")
			return found, nil
		}
		err = fmt.Errorf("read the winner of auction period %d: %w", tenure, err)
		failures.report("L1", err)
		if retry.Wait(ctx) != nil {
			return types.Address{}, err
		}
	}
}

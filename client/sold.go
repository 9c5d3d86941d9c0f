package client

import (
	"context"
	"errors"

	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// Holdings is a function that returns who holds a seller's sequencing right in a round. It must read a finalized L1
// block that is not older than l1, and return an error if there is none yet. See marketplace.Contract.Holding.
type Holdings func(ctx context.Context, round, l1 uint64) (market.Holding, error)

// SoldSecond holds the transactions of one namespace that were preconfirmed for one second, in their final order.
type SoldSecond struct {
	Second       uint64        // in Unix time
	Height       types.Height  // the sequencer block that made them final
	Preconfer    types.Address // the account that ordered them
	Transactions []payload.Transaction
}

// Sold streams the order that the buyers of sequencing rights have given to a namespace (docs/markets/preconfer.md). It
// calls deliver for each second that has preconfirmed transactions, in order, once they are final. Public transactions
// are not included. Read those with Follow. Sold runs until ctx ends or deliver fails, and returns that error.
//
// The result is the same for all callers, starting with the round that begins market.AnnounceAhead+1 rounds after the
// one of height from. Earlier rounds can be missing, because their announcements may precede that height.
func (c *Client) Sold(ctx context.Context, v *Verifier, from types.Height, m *market.Marketplace,
	ns types.NamespaceID, holdings Holdings, deliver func(*SoldSecond) error) error {
	if c.blobs {
		return ErrBlobCombination
	}
	if m.Round == 0 {
		return errors.New("read the sold order: the length of a round must be positive")
	}
	stream := market.NewStream(m, func(round, l1 uint64) (market.Holding, error) {
		return c.holding(ctx, holdings, round, l1)
	})
	var next uint64 // the first second that has not been delivered
	return c.FollowRaw(ctx, v, from, m.Namespace, func(b *Namespace) error {
		if err := stream.Next(market.Block{Second: b.TimestampMs / 1000, L1: b.L1.Number, Bytes: b.Bytes}); err != nil {
			return err
		}
		for len(stream.Rounds()) > 0 {
			round := stream.Rounds()[0]
			second := max(next, m.Start(round.Round))
			if !stream.Final(second) {
				break
			}
			out := &SoldSecond{Second: second, Height: b.Height, Preconfer: round.Preconfer,
				Transactions: transactionsIn(stream.Between(second-1, second, 0), ns)}
			stream.Forget(second)
			if next = second + 1; len(out.Transactions) == 0 {
				continue
			}
			if err := deliver(out); err != nil {
				return err
			}
		}
		return nil
	})
}

func transactionsIn(list []*market.Preconfirmation, ns types.NamespaceID) (out []payload.Transaction) {
	for _, p := range list {
		for _, tx := range p.Transactions() {
			if tx.Namespace == ns {
				out = append(out, tx)
			}
		}
	}
	return out
}

// holding calls holdings until it succeeds or ctx ends.
func (c *Client) holding(ctx context.Context, holdings Holdings, round, l1 uint64) (market.Holding, error) {
	failures := failureLog{c.notice, map[any]string{}}
	for retry := c.newBackoff(); ; {
		found, err := holdings(ctx, round, l1)
		if err == nil {
			failures.reportEnd("L1")
			return found, nil
		}
		failures.report("L1", err)
		if retry.Wait(ctx) != nil {
			return market.Holding{}, err
		}
	}
}

package preconfer

import (
	"context"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

// ReadTaking returns the account and the URL of the Ethereum proposer that bought a round, or the zero address. It
// returns an error if a proposer could still buy the round after the endpoint's newest block. An endpoint that lags
// would otherwise hide a purchase, and the holder would be fined for announcing itself.
func ReadTaking(ctx context.Context, c *marketplace.Contract, l1 ethlogs.Source,
	right, round uint64) (preconfer types.Address, url string, err error) {
	head, err := l1.HeaderByNumber(ctx, nil)
	if err != nil {
		return preconfer, "", fmt.Errorf("read Ethereum's newest block: %w", err)
	}
	if c.RoundAt(head.Time)+marketplace.TakeAhead < round {
		at := time.Unix(int64(head.Time), 0).UTC().Format(time.RFC3339)
		return preconfer, "", fmt.Errorf("cannot check whether an Ethereum proposer has bought the round, because the "+
			"endpoint's newest block is from %s; check l1_rpc", at)
	}
	taking, err := c.Taking(ctx, head.Number, right, round)
	return types.Address(taking.Preconfer), taking.URL, err
}

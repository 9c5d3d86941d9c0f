package marketplace

import (
	"context"
	"fmt"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

// Buyers returns the accounts that changed their bond, placed a bid or took a round in the L1 blocks from to to.
func (c *Contract) Buyers(ctx context.Context, src ethlogs.Source, from, to uint64) (map[common.Address]bool, error) {
	contract, err := bindings.MarketplaceMetaData.GetAbi()
	if err != nil {
		return nil, fmt.Errorf("read the marketplace's ABI: %w", err)
	}
	events := contract.Events
	ids := []common.Hash{events["BondChanged"].ID, events["Bid"].ID, events["Taken"].ID}
	logs, err := c.logs(ctx, src, from, to, ids)
	buyers := map[common.Address]bool{}
	for _, log := range logs {
		// The account is the last indexed field of each of these events.
		buyers[common.BytesToAddress(log.Topics[len(log.Topics)-1][:])] = true
	}
	return buyers, err
}

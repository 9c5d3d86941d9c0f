package marketplace

import (
	"context"
	"fmt"
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

// The kinds of a DisputeEvent. They are the names of the contract's events.
const (
	Contradicted = "Contradicted" // The preconfer signed a contradiction. Account reported it, and Amount was seized.
	Challenged   = "Challenged"   // Account claims that the preconfirmation was not included in time.
	Answered     = "Answered"     // The preconfirmation was proven to be in time.
	Broken       = "Broken"       // The round is broken starting at the position's number.
	Compensated  = "Compensated"  // Account received Amount as the cover of the preconfirmation.
)

// DisputeEvent is one step of a dispute about a preconfirmation.
type DisputeEvent struct {
	Kind string
	Position
	Account common.Address
	Amount  *big.Int // Nil if the kind has none.
	L1Block uint64
	Tx      common.Hash
}

// Disputes returns the events of all disputes in the L1 blocks from to to, oldest first.
func (c *Contract) Disputes(ctx context.Context, src ethlogs.Source, from, to uint64) ([]DisputeEvent, error) {
	contract, err := bindings.MarketplaceMetaData.GetAbi()
	if err != nil {
		return nil, fmt.Errorf("read the marketplace's ABI: %w", err)
	}
	var ids []common.Hash
	for _, kind := range []string{Contradicted, Challenged, Answered, Broken, Compensated} {
		ids = append(ids, contract.Events[kind].ID)
	}
	logs, err := c.logs(ctx, src, from, to, ids)
	if err != nil {
		return nil, err
	}
	events := make([]DisputeEvent, len(logs))
	for i, log := range logs {
		event, err := contract.EventByID(log.Topics[0])
		if err == nil {
			events[i], err = c.parseDispute(event.Name, log)
		}
		if err != nil {
			return nil, failed("an event", err)
		}
		events[i].Kind, events[i].L1Block, events[i].Tx = event.Name, log.BlockNumber, log.TxHash
	}
	return events, nil
}

// parseDispute decodes a log of any kind. The fields that the kind lacks stay zero.
func (c *Contract) parseDispute(kind string, log gethtypes.Log) (DisputeEvent, error) {
	contract, err := bindings.MarketplaceMetaData.GetAbi()
	if err != nil {
		return DisputeEvent{}, err
	}
	f := map[string]any{}
	if err := bind.NewBoundContract(c.Address, *contract, nil, nil, nil).UnpackLogIntoMap(f, kind, log); err != nil {
		return DisputeEvent{}, err
	}
	return DisputeEvent{
		Position: Position{
			Preconfer: field[common.Address](f, "preconfer"),
			Round:     field[uint64](f, "round"),
			Number:    field[uint32](f, "number", "from"),
		},
		Account: field[common.Address](f, "reporter", "challenger", "payee"),
		Amount:  field[*big.Int](f, "penalty", "amount"),
	}, nil
}

// field returns the first of the named fields that an event has, or zero.
func field[T any](fields map[string]any, names ...string) (value T) {
	for _, name := range names {
		if found, ok := fields[name].(T); ok {
			return found
		}
	}
	return value
}

// TicketsOf returns the bids that a buyer placed in the L1 blocks from to to, without duplicates. A ticket that
// was outbid may since belong to another buyer.
func (c *Contract) TicketsOf(ctx context.Context, src ethlogs.Source, buyer common.Address,
	from, to uint64) (tickets []Ticket, err error) {
	contract, err := bindings.MarketplaceMetaData.GetAbi()
	if err != nil {
		return nil, fmt.Errorf("read the marketplace's ABI: %w", err)
	}
	logs, err := c.logs(ctx, src, from, to, []common.Hash{contract.Events["Bid"].ID}, nil, nil,
		[]common.Hash{common.BytesToHash(buyer[:])})
	if err != nil {
		return nil, err
	}
	seen, bound := map[Ticket]bool{}, bind.NewBoundContract(c.Address, *contract, nil, nil, nil)
	for _, log := range logs {
		var bid bindings.MarketplaceBid
		if err := bound.UnpackLog(&bid, "Bid", log); err != nil {
			return nil, failed("an event", err)
		}
		if t := (Ticket{bid.Group, bid.Period, bid.Bundle, bid.Ticket.Uint64()}); !seen[t] {
			seen[t], tickets = true, append(tickets, t)
		}
	}
	return tickets, nil
}

func (c *Contract) logs(ctx context.Context, src ethlogs.Source, from, to uint64,
	topics ...[]common.Hash) ([]gethtypes.Log, error) {
	if from = max(from, c.DeployedAt); from > to {
		return nil, nil
	}
	logs, err := ethlogs.Filter(ctx, src, ethereum.FilterQuery{
		Addresses: []common.Address{c.Address},
		Topics:    topics,
		FromBlock: new(big.Int).SetUint64(from),
		ToBlock:   new(big.Int).SetUint64(to),
	})
	return slices.DeleteFunc(logs, func(l gethtypes.Log) bool { return len(l.Topics) == 0 }), failed("events", err)
}

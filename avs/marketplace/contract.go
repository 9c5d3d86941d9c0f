package marketplace

import (
	"context"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
)

// TakeAhead is the number of rounds by which an Ethereum proposer must take a round in advance.
const TakeAhead = 8

// Params holds the constants of a Marketplace contract.
type Params struct {
	Domain     types.Domain // The EIP-712 domain of announcements and preconfirmations.
	AVS        common.Address
	Lookahead  common.Address
	Namespace  types.NamespaceID
	Genesis    uint64 // The timestamp at which round 0 begins.
	Round      uint8  // The length of a round, in seconds.
	Period     uint32 // The length of a period, in rounds.
	Lead       uint32 // The number of rounds between the end of bidding and the start of the period.
	Dispute    uint64 // The number of seconds to challenge a round, and to answer a challenge.
	DeployedAt uint64 // The L1 block in which the contract was created.
	Padded     bool   // Whether it is a PaddedMarketplace, in which messages only count in runs.
}

// Start returns the timestamp at which a round begins.
func (p *Params) Start(round uint64) uint64 { return p.Genesis + round*uint64(p.Round) }

// RoundAt returns the round that contains a timestamp, or 0 if the timestamp is before round 0.
func (p *Params) RoundAt(timestamp uint64) uint64 {
	return (max(timestamp, p.Genesis) - p.Genesis) / uint64(p.Round)
}

// PeriodOf returns the period that contains a round.
func (p *Params) PeriodOf(round uint64) uint32 { return uint32(round / uint64(p.Period)) }

// FirstRound returns the first round of a period.
func (p *Params) FirstRound(period uint32) uint64 { return uint64(period) * uint64(p.Period) }

// OpenAt returns the period for which the contract accepts bids at a timestamp.
func (p *Params) OpenAt(timestamp uint64) uint32 {
	return p.PeriodOf(p.RoundAt(timestamp)+uint64(p.Lead)) + 1
}

// BiddingEnds returns the first timestamp at which a period can be settled and no longer accepts bids.
func (p *Params) BiddingEnds(period uint32) uint64 {
	return p.Start(max(p.FirstRound(period), uint64(p.Lead)) - uint64(p.Lead))
}

// Notice returns the number of seconds between giving notice and releasing a bond.
func (p *Params) Notice() uint64 { return 4 * p.Dispute }

// Contract reads one Marketplace contract. It is safe for concurrent use.
type Contract struct {
	Params
	Address common.Address

	backend bind.ContractCaller
	caller  *bindings.MarketplaceCaller
}

// Open reads the constants of the contract at an address. It returns an error if that is not a Marketplace contract on
// the chain with the given ID.
func Open(ctx context.Context, backend bind.ContractCaller, chainID uint64, at common.Address) (*Contract, error) {
	c, err := (&Contract{Address: at}).With(backend)
	if err != nil {
		return nil, err
	}
	r := &reads{opts: callOpts(ctx, nil)}
	domain := read(r, c.caller.DOMAIN)
	padded := domain == market.DomainOf(chainID, types.Address(at), true).Separator()
	c.Params = Params{
		Domain:     market.DomainOf(chainID, types.Address(at), padded),
		Padded:     padded,
		AVS:        read(r, c.caller.AVS),
		Lookahead:  read(r, c.caller.LOOKAHEAD),
		Namespace:  types.NamespaceID(read(r, c.caller.NAMESPACE)),
		Genesis:    read(r, c.caller.GENESIS),
		Round:      read(r, c.caller.ROUND),
		Period:     read(r, c.caller.PERIOD),
		Lead:       read(r, c.caller.LEAD),
		Dispute:    read(r, c.caller.DISPUTE),
		DeployedAt: read(r, c.caller.DEPLOYEDAT),
	}
	if r.err != nil {
		return nil, fmt.Errorf("read the Marketplace contract at %s (check the address and the RPC): %w", at, r.err)
	}
	if domain != c.Domain.Separator() || c.Round == 0 || c.Period == 0 {
		return nil, fmt.Errorf("%s is not a Marketplace contract on chain %d", at, chainID)
	}
	return c, nil
}

// With returns a copy that reads from a different backend, such as one that is pinned to a block. It makes no request.
func (c *Contract) With(backend bind.ContractCaller) (*Contract, error) {
	caller, err := bindings.NewMarketplaceCaller(c.Address, backend)
	if err != nil {
		return nil, fmt.Errorf("bind the Marketplace contract: %w", err)
	}
	return &Contract{Params: c.Params, Address: c.Address, backend: backend, caller: caller}, nil
}

// reads runs several views in a row, and skips those after the first error.
type reads struct {
	opts *bind.CallOpts
	err  error
}

func read[T any](r *reads, view func(*bind.CallOpts) (T, error)) (value T) {
	if r.err == nil {
		value, r.err = view(r.opts)
	}
	return value
}

func callOpts(ctx context.Context, at *big.Int) *bind.CallOpts {
	return &bind.CallOpts{Context: ctx, BlockNumber: at}
}

// failed names the value that a view could not read. It returns nil if err is nil.
func failed(what string, err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("read %s from the marketplace: %w", what, err)
}

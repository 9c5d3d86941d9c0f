package marketview

import "github.com/ethereum/go-ethereum/common"

// Market is the state of the marketplace in a finalized Ethereum block. Amounts are decimal strings of wei.
type Market struct {
	Contract     common.Address `json:"contract"`
	L1Block      uint64         `json:"l1_block"`
	Round        uint64         `json:"round"`         // The current round, by the node's clock.
	Genesis      uint64         `json:"genesis"`       // The Unix time at which round 0 begins.
	RoundSeconds uint64         `json:"round_seconds"` // The length of a round.
	Groups       uint32         `json:"groups"`        // The number of groups, which are numbered from 1.
	Group        *MarketGroup   `json:"group"`         // It is nil if there are no groups.
	// Disputes lists the latest events about broken promises in all groups, newest first.
	Disputes []MarketDispute `json:"disputes"`
	// DataPrice is the serving operator's price in gwei per KiB. It is nil if the node sells no space to builders.
	DataPrice *uint64 `json:"data_price_gwei_per_kib"`
}

// MarketGroup describes sellers whose rights are sold together.
type MarketGroup struct {
	ID      uint32 `json:"id"`
	Lottery bool   `json:"lottery"`
	Bond    string `json:"bond_wei"` // The bond that a buyer needs.
	// The surcharge for an Ethereum proposer, or 0 if it cannot buy.
	PremiumPercent uint16        `json:"premium_percent"`
	Sellers        []MarketLot   `json:"sellers"`
	Rounds         []MarketRound `json:"rounds"`       // The current round and the coming ones.
	OpenPeriod     uint32        `json:"open_period"`  // The period for which the contract accepts bids.
	BiddingEnds    uint64        `json:"bidding_ends"` // A Unix time.
	Bids           []MarketBid   `json:"bids"`         // The bids for the open period.
	Bundles        int           `json:"bundles"`      // The number of bundles with a bid, which Bids may not all list.
}

// MarketLot is a seller's offer for the open period.
type MarketLot struct {
	Seller  common.Address `json:"seller"`
	Reserve *string        `json:"reserve_wei"` // It is nil if the seller does not sell in this group.
}

// MarketRound lists the rights that were sold for a round. Lots that it does not list have no holder.
type MarketRound struct {
	Round  uint64        `json:"round"`
	Rights []MarketRight `json:"rights"`
	// Unsettled is set if the round's period has bids, and awaits its settlement.
	Unsettled bool `json:"unsettled,omitempty"`
}

// MarketRight is the right to order the transactions of some sellers' rollups in one round.
type MarketRight struct {
	Sellers []common.Address `json:"sellers"`
	Holder  common.Address   `json:"holder"`
	Price   string           `json:"price_wei"` // The price of the period, divided by its number of rounds.
}

// MarketBid summarizes the bids for one bundle of lots.
type MarketBid struct {
	Sellers []common.Address `json:"sellers"`
	Total   string           `json:"total_wei"` // The highest bid, or in a lottery the sum of all bids.
	Tickets uint64           `json:"tickets"`   // The number of stored bids in a lottery.
	Buyer   common.Address   `json:"buyer"`     // The highest bidder, or in a lottery the buyer of ticket 0.
}

// MarketDispute is one step of a dispute about a preconfirmation.
type MarketDispute struct {
	Kind      string         `json:"kind"` // contradicted, challenged, answered, broken or compensated.
	Preconfer common.Address `json:"preconfer"`
	Round     uint64         `json:"round"`
	Number    uint32         `json:"number"`  // The position of the preconfirmation in its round.
	Account   common.Address `json:"account"` // The reporter, the challenger or the compensated user.
	Amount    string         `json:"amount_wei"`
	L1Block   uint64         `json:"l1_block"`
	Tx        common.Hash    `json:"tx"`
}

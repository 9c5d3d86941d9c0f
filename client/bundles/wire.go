package bundles

import (
	"encoding/binary"

	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/types"
)

// These are the routes of a builder that submitters use.
const (
	PathBids     = "/v1/bids"      // POST a Submission to get a Receipt.
	PathStatus   = "/v1/bundles/"  // GET with a bundle's ID appended, to get its Status.
	PathAccounts = "/v1/accounts/" // GET with a payer's address appended, to get its Account.
	PathPrices   = "/v1/prices"    // GET the Prices.
)

// MaxBlocks is the largest number of blocks for which a bundle with a bid can be valid.
const MaxBlocks = 1000

// Transaction is a transaction of a bundle.
type Transaction struct {
	Namespace types.NamespaceID `json:"namespace"`
	Payload   []byte            `json:"payload"` // In JSON, it is base64.
}

// Submission is a bundle with a bid.
type Submission struct {
	Transactions []Transaction          `json:"transactions"`
	Until        types.Height           `json:"until"`    // The height of the last block that may include the bundle.
	BidGwei      uint64                 `json:"bid_gwei"` // What the payer pays if the builder gets it included.
	Payer        types.Address          `json:"payer"`
	Signature    types.AccountSignature `json:"signature"`         // The payer's signature of BidDigest.
	Voucher      *vouchers.Voucher      `json:"voucher,omitempty"` // It is needed if the credit is below the bid.
}

var bidType = types.Keccak([]byte("BundleBid(address builder,bytes32 bundle,uint64 gwei)"))

// BidDigest returns the EIP-712 digest with which a payer allows a builder to charge it for a bundle. A voucher cannot
// serve this purpose, because it becomes public when it is redeemed.
func BidDigest(c vouchers.Contract, builder types.Address, bundle types.Hash, gwei uint64) types.Hash {
	var account, amount types.Hash
	copy(account[len(account)-len(builder):], builder[:])
	binary.BigEndian.PutUint64(amount[len(amount)-8:], gwei)
	return c.Digest(bidType, account, bundle, amount)
}

// Receipt is the response to an accepted Submission.
type Receipt struct {
	Hash    types.Hash `json:"hash"` // The bundle's ID.
	Account Account    `json:"account"`
}

// Account is the state of a payer at a builder.
type Account struct {
	Builder    types.Address     `json:"builder"` // The payee of the vouchers.
	Contract   vouchers.Contract `json:"contract"`
	Height     types.Height      `json:"height"` // The last final block that the builder knows.
	Received   vouchers.Received `json:"received"`
	CreditGwei uint64            `json:"credit_gwei"` // The received total, less the charged and the pending bids.
}

// State is the stage that a bundle has reached.
type State string

// These are the states of a bundle. All but the first two are final.
const (
	Pending  State = "pending"  // The bundle waits for a leader.
	Sold     State = "sold"     // The builder has paid a leader, whose block is not final yet.
	Included State = "included" // One final block contains all of its transactions.
	Expired  State = "expired"  // The last block that could include it is final.
	Conflict State = "conflict" // Some of its transactions became final without the others.
	Outbid   State = "outbid"   // The builder was full, and evicted it for a higher bid.
)

// Status describes a bundle that a builder has accepted.
type Status struct {
	State       State        `json:"state"`
	Until       types.Height `json:"until"`
	BidGwei     uint64       `json:"bid_gwei"`
	Height      types.Height `json:"height,omitempty"` // The block that includes the bundle.
	ChargedGwei uint64       `json:"charged_gwei"`     // It is 0 unless the builder paid for the bundle's inclusion.
}

// Prices lists the prices of the leaders that have recently requested offers from a builder, lowest first.
type Prices struct {
	MarginPercent uint64        `json:"margin_percent"` // The part of each bid that the builder keeps.
	Leaders       []LeaderPrice `json:"leaders"`
}

// LeaderPrice is one operator's price for data.
type LeaderPrice struct {
	Operator   types.Address `json:"operator"`
	GweiPerKiB uint64        `json:"gwei_per_kib"`
	// BidGweiPerKiB is the lowest bid that covers this price and the builder's margin.
	BidGweiPerKiB uint64 `json:"bid_gwei_per_kib"`
	// SpaceBytes is the space that the operator usually sells in a block, or 0 if the builder does not report it.
	SpaceBytes int `json:"space_bytes,omitempty"`
}

// Cost returns the price of size bytes, rounded up to a whole gwei. It is at least 1.
func Cost(gweiPerKiB uint64, size int) uint64 { return max(1, (gweiPerKiB*uint64(size)+1023)/1024) }

// MaxGweiPerKiB is the highest price for data, which is 1 ETH per KiB.
const MaxGweiPerKiB = 1_000_000_000

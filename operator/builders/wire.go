package builders

import (
	"errors"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// These are the routes of a builder.
const (
	PathOffers       = "/v1/offers"       // POST an Ask to get an Offer, or status 204.
	PathClaims       = "/v1/claims"       // POST a Claim to get the encoded payload (operator/cocoa/wire).
	PathTransactions = "/v1/transactions" // POST a Transaction to get its hash.
	PathBundles      = "/v1/bundles"      // POST a Bundle to get its ID.
	PathHealth       = "/healthz"
)

// An operator's signature on a request is valid for proofLifetime. The clocks of operator and builder may differ by
// maxClockSkew.
const (
	proofLifetime = 30 * time.Second
	maxClockSkew  = 10 * time.Second
)

// Slot is the JSON form of a position in consensus (types.Slot), as in the API's headers.
type Slot struct {
	Epoch types.Epoch `json:"epoch"`
	Era   types.Era   `json:"era"`
	View  types.View  `json:"view"`
	Lane  types.Lane  `json:"lane"`
}

// Proof authenticates a request. It is the operator's signature of a types.PeerAuth that covers the builder's URL and
// the request.
type Proof struct {
	Expiry    uint64          `json:"expiry"` // unix seconds
	Signature types.Signature `json:"signature"`
}

// Ask is a leader's request for an offer, for a given slot and parent block.
type Ask struct {
	Slot   Slot         `json:"slot"`
	Parent types.Hash   `json:"parent"`
	Height types.Height `json:"height"` // height of the block to propose
	Room   int          `json:"room"`   // maximum payload size in bytes
	Proof  Proof        `json:"proof"`
}

// Offer is a builder's response to an Ask.
type Offer struct {
	Payload   types.Hash             `json:"payload"` // commitment
	Size      uint64                 `json:"size"`
	FeeGwei   uint64                 `json:"fee_gwei"`
	Account   types.Address          `json:"account"`
	Signature types.AccountSignature `json:"signature"` // signs the corresponding types.Offer
}

// Claim is the leader's signed request for an offered payload. If the leader then proposes a different payload, the
// builder can use the claim as proof of that.
type Claim struct {
	Slot    Slot       `json:"slot"`
	Payload types.Hash `json:"payload"`
	Proof   Proof      `json:"proof"`
}

// Transaction is a transaction that is submitted to a builder. It has the same hash as in the sequencer's API.
type Transaction struct {
	Namespace types.NamespaceID `json:"namespace"`
	Payload   []byte            `json:"payload"` // base64
}

// Bundle is a set of transactions that are included in one block, either all or none.
type Bundle struct {
	Transactions []Transaction `json:"transactions"`
	Until        types.Height  `json:"until"` // last height that may include it, or 0 for no limit
}

// Submitted is the response to a submitted transaction or bundle.
type Submitted struct {
	Hash types.Hash `json:"hash"`
}

// Refusal is the body of every error response.
type Refusal struct {
	Reason string `json:"reason"`
	Detail string `json:"detail"`
}

func slotOf(s types.Slot) Slot { return Slot{s.Epoch, s.Era, s.View, s.Lane} }

func (s Slot) slot() types.Slot {
	return types.Slot{Epoch: s.Epoch, Era: s.Era, View: s.View, Lane: s.Lane}
}

// challenge returns the hash of the request, which the leader signs to authenticate it.
func (a *Ask) challenge() types.Hash {
	w := types.Writer{}
	w.U8('a')
	w.Slot(a.Slot.slot())
	w.Raw(a.Parent[:])
	w.U64(uint64(a.Height))
	w.U64(uint64(a.Room))
	return types.Keccak(w.Bytes())
}

func (c *Claim) challenge() types.Hash {
	w := types.Writer{}
	w.U8('c')
	w.Slot(c.Slot.slot())
	w.Raw(c.Payload[:])
	return types.Keccak(w.Bytes())
}

// auth returns the statement that an operator signs. The prefix separates builder URLs from relay URLs and peer IDs, so
// a signature cannot be reused for those.
func auth(builder string, e types.Epoch, expiry uint64, challenge types.Hash) types.PeerAuth {
	return types.PeerAuth{PeerIDHash: types.Keccak([]byte("espresso builder\n"), []byte(builder)), Epoch: e,
		Expiry: expiry, Challenge: challenge}
}

// Callers can test for these errors with errors.Is.
var (
	// ErrNoOffer means that there is no offer that the leader can accept.
	ErrNoOffer = errors.New("no offer")
	// ErrMismatch means that a builder's payload does not match its offer.
	ErrMismatch = errors.New("the builder's payload does not match its offer")
)

package committee

import (
	"encoding/binary"

	"github.com/espresso-avs/espresso/core/types"
)

// Terms holds the parameters of an epoch other than its members and leader seed.
type Terms struct {
	ReadAt   types.L1Ref    // Finalized L1 block at which the table was read.
	Expires  uint64         // Last L1 block at which the table is valid: ReadAt plus half the slashable window.
	CoinSeed types.Hash     // Selects the winning proposer of each leaderless (fallback) era if Coin is nil.
	Coin     Coin           // The common coin that the epoch's operators generated jointly, or nil.
	Protocol types.Protocol // Zero means types.ProtocolBase.
	// Dialable lists the operators from which the hubs are drawn. It is empty if the epoch has no hubs.
	Dialable types.OperatorSet
	Late     LateCoin // If it is not nil, it replaces Coin.
	// Offline lists the dialable operators that some later draws of hubs avoid. The function Offline computes it.
	Offline types.OperatorSet
}

// LateCoin is a dealt coin that a node may obtain after it has opened the epoch.
type LateCoin interface {
	// Load returns the coin, or nil if the node lacks its dealing.
	Load() Coin
}

// Coin is a common coin whose secret the operators have shared (see package coin). It has one value per era, which is
// unpredictable until enough operators have revealed their shares of it (tosses).
type Coin interface {
	// Enough reports whether the signers' shares (tosses) suffice to compute the coin.
	Enough(signers types.Bitmap) bool
	// Check verifies each signer's share of the coin (toss) for the digest. The tosses must be in signer order.
	Check(digest types.Hash, signers types.Bitmap, tosses []types.Signature) error
	// Value computes the coin from verified shares (tosses). Every sufficient set of signers gives the same value.
	Value(signers types.Bitmap, tosses []types.Signature) (types.Hash, error)
}

// WithTerms returns the same table with different terms. A table returned by New never expires.
func (c *Committee) WithTerms(t Terms) *Committee {
	out := c.WithEpoch(c.epoch, c.seed)
	out.terms = t
	return out
}

// Successor returns the stake table of the epoch after previous, without a seed. If members is not a valid table or
// weighs less than minWeight, it reuses the members of previous and reports kept. The result is deterministic, so all
// operators that read the same members agree on it.
func Successor(previous *Committee, members []Member, minWeight types.Weight) (next *Committee, kept bool) {
	next, err := New(previous.epoch+1, types.Hash{}, members)
	if err == nil && next.total >= minWeight {
		return next, false
	}
	return previous.WithEpoch(previous.epoch+1, types.Hash{}), true
}

// ReadAt returns the finalized L1 block at which the table was read, or zero if it was not set.
func (c *Committee) ReadAt() types.L1Ref { return c.terms.ReadAt }

// Expires returns the last L1 block at which the table is valid. After that, operators only vote for empty blocks.
func (c *Committee) Expires() uint64 { return c.terms.Expires }

// Protocol returns the epoch's protocol version.
func (c *Committee) Protocol() types.Protocol { return max(c.terms.Protocol, types.ProtocolBase) }

// Dealt returns the common coin that the epoch's operators generated jointly. If it is nil, Drawn selects the winner of
// each fallback era instead. In an epoch with hubs, it is also nil while the node lacks the dealing.
func (c *Committee) Dealt() Coin {
	if c.terms.Late != nil {
		return c.terms.Late.Load()
	}
	return c.terms.Coin
}

// Found returns the lane (one operator's chain in a fallback era) that a value of the common coin elects. The lane is
// sampled by stake, so it is honest with a probability above two thirds.
func (c *Committee) Found(value types.Hash) types.Lane { return types.LaneOf(c.Sample(value)) }

// Drawn returns the lane (one operator's chain) that wins a fallback era if the operators have not generated a common
// coin. It is sampled by stake from keccak256(coin seed ‖ epoch ‖ era) (Rule R10). The result is known in advance, so
// such an epoch does not guarantee liveness on an asynchronous network (see docs/adr/0010-coin.md).
func (c *Committee) Drawn(era types.Era) types.Lane {
	var b [16]byte
	binary.BigEndian.PutUint64(b[:], uint64(c.epoch))
	binary.BigEndian.PutUint64(b[8:], uint64(era))
	value := types.Keccak(c.terms.CoinSeed[:], b[:])
	if h := c.Hubs(); h != nil {
		return h.Lanes(era).Elect(value)
	}
	return c.Found(value)
}

package verify

import (
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// Committee is the view of an epoch's stake table that verification and consensus need. *committee.Committee implements
// it.
type Committee interface {
	Epoch() types.Epoch
	N() int
	Quorum() types.Weight
	Blocking() types.Weight
	Weight(types.Bitmap) (types.Weight, error)
	Weights() []types.Weight // each operator's stake, by index
	// Leader returns a slot's leader if no operator is suspended. Redraw returns the replacements (see
	// committee.Leaders).
	Leader(types.Slot) types.OperatorIndex
	Redraw(s types.Slot, draw uint64) types.OperatorIndex
	// Tree returns the aggregation tree for a slot's votes, whose root is the next leader (Rule R3).
	Tree(s types.Slot, root types.OperatorIndex) *committee.Tree
	Index(types.Address) (types.OperatorIndex, bool)
	// Operator returns the address of an index below N.
	Operator(types.OperatorIndex) types.Address
	Prepared(types.Bitmap) (*bls.PreparedKey, error)
	// Protocol returns the version of the rules that apply in this epoch.
	Protocol() types.Protocol
	// Expires returns the last L1 block at which the stake table is valid (docs/internals/protocol.md, section 5).
	Expires() uint64
	// Dealt returns the common coin that the operators generated jointly for the epoch, or nil if there is none (Rule
	// R10).
	Dealt() committee.Coin
	// Drawn returns the operator's chain (lane) that wins a fallback era if there is no jointly generated coin. Found
	// returns the lane that the value of such a coin elects.
	Drawn(types.Era) types.Lane
	Found(value types.Hash) types.Lane
}

// Committees looks up the committee of an epoch, and returns false if it is unknown. An implementation must be safe for
// concurrent use, and must always return the same stake table for the same epoch.
type Committees interface {
	Committee(types.Epoch) (c Committee, ok bool)
}

// Claim is a signature check that has not been performed yet: a digest, its signers, and their aggregate signature.
type Claim struct {
	Committee Committee
	Signers   types.Bitmap
	Digest    types.Hash
	Sig       types.Signature
}

// Crypto is the signature scheme. Production code uses BLS. The simulator uses cheap tokens that it cannot forge.
type Crypto interface {
	// Aggregate adds signatures without verifying them.
	Aggregate([]types.Signature) (types.Signature, error)
	// Verify returns nil if and only if all signatures are valid.
	Verify(claims ...Claim) error
}

// BLS implements Crypto with BLS signatures on the BN254 curve.
type BLS struct{}

// Aggregate implements Crypto.
func (BLS) Aggregate(sigs []types.Signature) (types.Signature, error) { return bls.Aggregate(sigs) }

// Verify implements Crypto. It checks all signatures with one multi-pairing.
func (BLS) Verify(claims ...Claim) error {
	batch := make([]bls.Claim, len(claims))
	for i := range claims {
		c := &claims[i]
		key, err := c.Committee.Prepared(c.Signers)
		if err != nil {
			return err
		}
		batch[i] = bls.Claim{Key: key, Digest: c.Digest, Sig: c.Sig}
	}
	return bls.VerifyAll(batch...)
}

// FixedCommittees implements Committees with a fixed list, such as the two committees that are known at genesis.
type FixedCommittees []Committee

// Committee implements Committees.
func (f FixedCommittees) Committee(e types.Epoch) (Committee, bool) {
	for _, c := range f {
		if c.Epoch() == e {
			return c, true
		}
	}
	return nil, false
}

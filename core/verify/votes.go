package verify

import (
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// Claim checks everything except the signature of a vote, an aggregate or a vote request.
func (v *Verifier) Claim(m types.Message) (Claimed[types.Message], error) {
	c := check{v: v}
	var err error
	switch m := m.(type) {
	case *types.VoteMsg:
		err = c.claimed(m.Body, m.Signer)
	case *types.PartMsg:
		if err = c.claimed(m.Body, m.From); err == nil {
			err = c.signers(m.Body.Slot.Epoch, m.Signers)
		}
	case *types.GroupVotesMsg:
		if err = c.claimed(m.Body, m.From); err == nil {
			err = c.signers(m.Body.Slot.Epoch, m.Signers)
		}
	case *types.VoteRequestMsg:
		if err = c.shape(m.Slot); err == nil {
			err = c.member(m.Slot.Epoch, m.From)
		}
	default:
		err = rejectf(Malformed, "message kind %d is not a vote, aggregate or vote request", m.Kind())
	}
	if err != nil {
		return Claimed[types.Message]{}, err
	}
	return Claimed[types.Message]{m}, nil
}

func (c *check) claimed(v types.Vote, by types.OperatorIndex) error {
	if err := c.vote(v); err != nil {
		return err
	}
	return c.member(v.Slot.Epoch, by)
}

func (c *check) signers(e types.Epoch, signers types.Bitmap) error {
	if signers.Count() == 0 {
		return rejectf(UnknownSigner, "the aggregate has no signers")
	}
	return c.member(e, signers.Max()-1)
}

// Certify builds the certificate for a vote from parts (single votes or partial aggregates) that have no signer in
// common. It verifies their sum with one pairing, and bisects only if that fails. It returns the certificate, or the
// invalid parts, or an error if the parts have too little stake.
func (v *Verifier) Certify(vote types.Vote, parts []types.Part) (*Verified[*types.QC], []types.Part, error) {
	com, ok := v.cfg.Committees.Committee(vote.Slot.Epoch)
	if !ok {
		return nil, nil, rejectf(UnknownEpoch, "epoch %d", vote.Slot.Epoch)
	}
	sum, err := v.add(parts)
	if err == nil {
		q := &types.QC{Slot: vote.Slot, Block: vote.Block, Justify: vote.Justify, Signers: sum.Signers, Sig: sum.Sig}
		if err = v.run(func(c *check) error { return c.qc(q) }); err == nil {
			return &Verified[*types.QC]{q}, nil, nil
		}
	}
	if bad := v.badParts(com, vote, parts); len(bad) > 0 {
		return nil, bad, nil
	}
	return nil, nil, err
}

// Combine is like Certify, but does not require a quorum. It returns one verified aggregate, or the invalid parts.
func (v *Verifier) Combine(vote types.Vote, parts []types.Part) (*types.Part, []types.Part, error) {
	com, ok := v.cfg.Committees.Committee(vote.Slot.Epoch)
	if !ok {
		return nil, nil, rejectf(UnknownEpoch, "epoch %d", vote.Slot.Epoch)
	}
	sum, err := v.add(parts)
	if err == nil && v.holds(com, vote, sum) {
		return &sum, nil, nil
	}
	if bad := v.badParts(com, vote, parts); len(bad) > 0 {
		return nil, bad, nil
	}
	return nil, nil, err
}

// add aggregates single votes and partial aggregates (parts). It fails if a signature is not a point on the curve, and
// badParts then finds that part.
func (v *Verifier) add(parts []types.Part) (sum types.Part, err error) {
	if len(parts) == 0 {
		return sum, rejectf(NoQuorum, "no votes")
	}
	sigs := make([]types.Signature, len(parts))
	for i := range parts {
		if sum.Signers.Intersects(parts[i].Signers) {
			return sum, rejectf(Malformed, "part %d repeats a signer", i)
		}
		sum.Signers, sigs[i] = sum.Signers.Or(parts[i].Signers), parts[i].Sig
	}
	if len(parts) == 1 {
		sum.Sig = sigs[0]
		return sum, nil
	}
	sum.Sig, err = v.cfg.Crypto.Aggregate(sigs)
	return sum, err
}

// badParts finds the invalid votes and partial aggregates by bisection, treating a set whose sum verifies as valid.
// Signers could craft invalid signatures whose errors cancel out, but the sum then still proves that all of them voted.
func (v *Verifier) badParts(com Committee, vote types.Vote, parts []types.Part) []types.Part {
	if sum, err := v.add(parts); len(parts) == 0 || err == nil && v.holds(com, vote, sum) {
		return nil
	}
	if len(parts) == 1 {
		return parts
	}
	mid := len(parts) / 2
	return slices.Concat(v.badParts(com, vote, parts[:mid]), v.badParts(com, vote, parts[mid:]))
}

func (v *Verifier) holds(com Committee, vote types.Vote, p types.Part) bool {
	return v.cfg.Crypto.Verify(Claim{com, p.Signers, types.Digest(v.separator, vote), p.Sig}) == nil
}

package verify

import (
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// shape checks that a slot can exist. An era with leaders has views from 1 and no lanes. A fallback era has views 1 and
// 2 in each member's own chain (lane) (docs/internals/protocol.md, section 1).
func (c *check) shape(s types.Slot) error {
	if s.Era.Steady() {
		if s.Lane != 0 || s.View == 0 || s.View == types.ViewEra {
			return rejectf(BadSlot, "slot %s cannot exist", s)
		}
		return nil
	}
	if s.Lane == 0 || s.View != 1 && s.View != 2 {
		return rejectf(BadSlot, "slot %s cannot exist", s)
	}
	com, err := c.committee(s.Epoch)
	if err != nil {
		return err
	}
	if uint64(s.Lane) > uint64(com.N()) {
		return rejectf(BadSlot, "lane %d in a committee of %d", s.Lane, com.N())
	}
	return nil
}

// coin checks that a fallback era's coin has been released and elects the stated operator's chain (lane) (Rule R10). A
// coin that the operators generated jointly needs enough shares. Otherwise the certificate needs the signatures of a
// quorum.
func (c *check) coin(k *types.CoinCert) error {
	if k.Era.Steady() {
		return rejectf(BadCoin, "era %d is steady and has no coin", k.Era)
	}
	com, err := c.committee(k.Epoch)
	if err != nil {
		return err
	}
	if committee.HubsOf(com) != nil {
		return c.election(com, k)
	}
	if dealt := com.Dealt(); dealt != nil {
		if !dealt.Enough(k.Signers) {
			return rejectf(NoQuorum, "the coin shares of %d operators are not enough", k.Signers.Count())
		}
		c.afterSignatures = append(c.afterSignatures, func() error { return c.v.checkDealtCoin(com, dealt, k) })
		return nil
	}
	if len(k.Sigs) != 1 || k.Lane != com.Drawn(k.Era) {
		return rejectf(BadCoin, "lane %d with %d signatures, but the coin elects lane %d", k.Lane, len(k.Sigs),
			com.Drawn(k.Era))
	}
	return c.aggregate(com, com.Quorum(), types.Coin{Epoch: k.Epoch, Era: k.Era}, k.Signers, k.Sigs[0])
}

// checkDealtCoin checks each share of a jointly generated common coin, and that the resulting value elects the stated
// operator's chain (lane).
func (v *Verifier) checkDealtCoin(com Committee, dealt committee.Coin, k *types.CoinCert) error {
	lane, err := v.tosses.electedLane(com, dealt, types.Digest(v.separator, types.Toss{Epoch: k.Epoch, Era: k.Era}), k)
	if err != nil {
		return &Error{BadCoin, err}
	}
	if lane != k.Lane {
		return rejectf(BadCoin, "lane %d, but the coin elects lane %d", k.Lane, lane)
	}
	return nil
}

// endorsed checks that a certificate from a lane (one operator's chain in a fallback era) is accompanied by the common
// coin that elects the lane. The lanes of an era conflict with each other, so accepting any other lane outside its era
// could fork the chain. A certificate from a steady era needs no coin.
func (c *check) endorsed(q *types.QC, k *types.CoinCert) error {
	if k != nil {
		if err := c.coin(k); err != nil {
			return err
		}
	}
	if q.Slot.Lane == 0 {
		return nil
	}
	if k == nil || k.Epoch != q.Slot.Epoch || k.Era != q.Slot.Era {
		return rejectf(BadCoin, "the certificate for lane slot %s lacks its era's coin", q.Slot)
	}
	if k.Lane != q.Slot.Lane {
		return rejectf(BadCoin, "the certificate is from lane %d, but the coin elects lane %d", q.Slot.Lane, k.Lane)
	}
	return nil
}

// justify checks that a block carries the certificates that its slot requires (Rules R3 and R9). The first block of a
// lane (one operator's chain in a fallback era) must carry the timeout certificate that ended the previous era, and the
// second must extend the first. Any other block that extends a lane must carry that era's coin.
func (c *check) justify(b *types.Block) error {
	s, j := b.Slot, b.Cert.Slot
	if !s.Era.Steady() && s.View == 2 {
		if j != (types.Slot{Epoch: s.Epoch, Era: s.Era, View: 1, Lane: s.Lane}) || b.TC != nil || b.Coin != nil {
			return rejectf(BadJustify, "the second block of lane %d extends %s instead of its first block", s.Lane, j)
		}
		return nil
	}
	if !s.Era.Steady() && (j.Era == s.Era || b.TC == nil || b.TC.Epoch != s.Epoch || b.TC.Era+1 != s.Era ||
		b.TC.View != types.ViewEra) {
		return rejectf(BadJustify, "the first block of lane %d lacks the certificate that ended era %d", s.Lane,
			s.Era-1)
	}
	return c.endorsed(&b.Cert, b.Coin)
}

// laneDone checks that a certificate is for the second block of a lane, the two-block chain that one operator proposes
// in a fallback era (Rule R9).
func (c *check) laneDone(q *types.QC) error {
	if q.Slot.Era.Steady() || q.Slot.View != 2 {
		return rejectf(BadSlot, "slot %s does not complete a lane", q.Slot)
	}
	return c.qc(q)
}

// coinMsg checks a fallback era's common coin, and that the optional certificate is from the operator's chain (lane)
// that the coin elects (Rule R10).
func (c *check) coinMsg(m *types.CoinMsg) error {
	if m.Best == nil {
		return c.coin(&m.Coin)
	}
	if m.Best.Slot.Lane == 0 {
		return rejectf(BadCoin, "the coin comes with a certificate from a steady era")
	}
	if err := c.endorsed(m.Best, &m.Coin); err != nil {
		return err
	}
	return c.qc(m.Best)
}

func (c *check) coinShare(m *types.CoinShareMsg) error {
	if m.Body.Era.Steady() {
		return rejectf(BadCoin, "coin share for era %d, which is steady", m.Body.Era)
	}
	com, err := c.committee(m.Body.Epoch)
	if err != nil {
		return err
	}
	dealt := com.Dealt()
	if dealt == nil {
		return c.signed(m.Body, m.Body.Epoch, m.Signer, m.Sig)
	}
	if err := c.member(m.Body.Epoch, m.Signer); err != nil {
		return err
	}
	digest, signer := types.Digest(c.v.separator, types.Toss(m.Body)), types.NewBitmap(m.Signer)
	if c.isVerified(digest[:], m.Sig[:], signer) {
		return nil
	}
	c.afterSignatures = append(c.afterSignatures, func() error {
		if err := dealt.Check(digest, signer, []types.Signature{m.Sig}); err != nil {
			return &Error{BadSignature, err}
		}
		return nil
	})
	return nil
}

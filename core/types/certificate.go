package types

import (
	"bytes"
	"slices"
)

// QC is a quorum certificate: the aggregated votes of a quorum for one slot, one block and the rank of the QC that the
// block extends. A QC for a HandOverSlot has no signature. It represents the handover (the proof that the previous
// epoch has ended), regardless of which pair of QCs proves it (Rule R12).
type QC struct {
	Slot    Slot
	Block   Hash
	Justify Rank
	Signers Bitmap
	Sig     Signature
}

// Rank returns the rank of the certified slot, by which certificates are ordered.
func (q *QC) Rank() Rank { return q.Slot.Rank() }

// Vote returns the statement that every signer signed.
func (q *QC) Vote() Vote { return Vote{q.Slot, q.Block, q.Justify} }

// Equal reports whether q and o are identical, including their signers and signatures.
func (q *QC) Equal(o *QC) bool {
	return q.Slot == o.Slot && q.Block == o.Block && q.Justify == o.Justify && q.Sig == o.Sig &&
		bytes.Equal(q.Signers, o.Signers)
}

// HandOverQC returns the certificate that opens epoch e, given the last block of the previous epoch.
func HandOverQC(e Epoch, last Hash) QC { return QC{Slot: HandOverSlot(e), Block: last} }

// TCGroup holds the signers of a TC that reported the same high QC rank, and their aggregate signature.
type TCGroup struct {
	High    Rank
	Signers Bitmap
	Sig     Signature
}

// TC is a timeout certificate, which proves that a quorum timed out a view. Groups are in ascending order of rank, and
// Highest has the last group's rank. If View is ViewEra, it is a fallback timeout certificate (FTC), which starts the
// next fallback era (Rule R8).
type TC struct {
	Epoch   Epoch
	Era     Era
	View    View
	Groups  []TCGroup
	Highest QC
	Coin    *CoinCert // Set if Highest is from a fallback era.
	Elected Hash      // The Timeout.Elected that all groups signed.
	// Lanes has the root Elected. With it, a TC proves the winners of all earlier fallback eras of its epoch. It is
	// empty in a TimeoutPartMsg.
	Lanes ElectedLanes
}

// Rank returns the rank of the view that timed out.
func (t *TC) Rank() Rank { return Rank{t.Epoch, t.Era, t.View} }

// Timeout returns the statement that the signers in g signed.
func (t *TC) Timeout(g *TCGroup) Timeout { return Timeout{t.Epoch, t.Era, t.View, g.High, t.Elected} }

// High returns the highest QC rank that any signer reported.
func (t *TC) High() Rank {
	if len(t.Groups) == 0 {
		return Rank{}
	}
	return t.Groups[len(t.Groups)-1].High
}

// Equal reports whether t and o are identical, including their signers and signatures.
func (t *TC) Equal(o *TC) bool {
	return t == o || t.Rank() == o.Rank() && t.Highest.Equal(&o.Highest) && t.Coin.Equal(o.Coin) &&
		t.Elected == o.Elected && slices.Equal(t.Lanes, o.Lanes) &&
		slices.EqualFunc(t.Groups, o.Groups, func(a, b TCGroup) bool {
			return a.High == b.High && a.Sig == b.Sig && bytes.Equal(a.Signers, b.Signers)
		})
}

// CoinCert proves that the common coin of a fallback era has been revealed, and which lane (one operator's chain) it
// elects (Rule R10). The lane does not depend on the set of signers.
type CoinCert struct {
	Epoch   Epoch
	Era     Era
	Lane    Lane
	Signers Bitmap
	// Each signer's share in order if the coin has a shared secret, or else one aggregate signature.
	Sigs []Signature
}

// Equal reports whether c and o are identical. Two nil certificates are equal.
func (c *CoinCert) Equal(o *CoinCert) bool {
	if c == nil || o == nil {
		return c == o
	}
	return c.Epoch == o.Epoch && c.Era == o.Era && c.Lane == o.Lane && slices.Equal(c.Sigs, o.Sigs) &&
		bytes.Equal(c.Signers, o.Signers)
}

// AvailabilityCert aggregates Availability signatures. It is either the DA committee's certificate or, if more than one
// third of all stake signed, the soundness certificate, which shows that the payload is correctly encoded.
type AvailabilityCert struct {
	Epoch   Epoch
	Payload Hash
	Signers Bitmap
	Sig     Signature
}

// Hash returns the hash that a header stores in its DACert field.
func (c *AvailabilityCert) Hash() Hash {
	w := Writer{}
	w.AvailabilityCert(c)
	return Keccak(w.Bytes())
}

// HandOver proves that Last is final and ends its epoch. It holds two QCs from consecutive views on Last or the empty
// (closing) blocks that follow it (Rule R12). The handover into epoch 0 consists of the genesis block and has no
// certificates.
type HandOver struct {
	Last    Words
	Closing []Words // The chain of empty blocks that make Last final, in order.
	First   QC      // Certifies Last or one of the blocks in Closing.
	Second  QC      // Certifies the child of First's block, in the next view of the same era.
	Coin    *CoinCert
}

// Checkpoint is the finality proof that an aggregator posts to L1. Cert certifies Child, which directly extends Parent
// and was proposed in the next view. This proves that Parent is final (Rule R6).
type Checkpoint struct {
	Child  Words
	Parent Words
	Cert   QC
}

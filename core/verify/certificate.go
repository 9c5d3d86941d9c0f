package verify

import "github.com/espresso-avs/espresso/core/types"

// qc checks a quorum certificate's form, stake and signature.
func (c *check) qc(q *types.QC) error {
	if q.Slot.IsHandOver() {
		return c.opening(q)
	}
	if err := c.vote(q.Vote()); err != nil {
		return err
	}
	com, err := c.committee(q.Slot.Epoch)
	if err != nil {
		return err
	}
	return c.aggregate(com, com.Quorum(), q.Vote(), q.Signers, q.Sig)
}

// vote checks that a vote's slot can exist, and that the QC that its block extends has an earlier rank of the same
// epoch.
func (c *check) vote(v types.Vote) error {
	if err := c.shape(v.Slot); err != nil {
		return err
	}
	if v.Justify.Epoch != v.Slot.Epoch || !v.Justify.Less(v.Slot.Rank()) {
		return rejectf(BadJustify, "rank %s cannot justify slot %s", v.Justify, v.Slot)
	}
	return nil
}

// qcMsg checks a certificate message. A certificate from a lane (one operator's chain in a fallback era) may arrive
// without the common coin that elects the lane, and then only counts within that lane.
func (c *check) qcMsg(m *types.QCMsg) error {
	if m.Coin != nil {
		if err := c.endorsed(&m.QC, m.Coin); err != nil {
			return err
		}
	}
	return c.qc(&m.QC)
}

func (c *check) voteMsg(m *types.VoteMsg) error {
	if err := c.vote(m.Body); err != nil {
		return err
	}
	return c.signed(m.Body, m.Body.Slot.Epoch, m.Signer, m.Sig)
}

// tc checks a timeout certificate (docs/internals/protocol.md, section 2). Its groups must have ascending ranks and
// disjoint signers that add up to a quorum. It must include a QC of exactly the highest rank.
//
// The next leader must extend that QC. Without the QC as proof, a Byzantine signer could report a rank that does not
// exist, and no leader could ever satisfy the TC. Without disjoint groups, it could count its stake several times and
// replace the honest signer whose high QC protects a committed block.
func (c *check) tc(t *types.TC) error {
	if err := c.timeoutRank(t.Rank()); err != nil {
		return err
	}
	com, err := c.committee(t.Epoch)
	if err != nil {
		return err
	}
	if err := c.endorsed(&t.Highest, t.Coin); err != nil {
		return err
	}
	if err := c.groups(com, t, com.Quorum()); err != nil {
		return err
	}
	if t.Highest.Rank() != t.High() {
		return rejectf(BadHigh, "the certificate has rank %s, but the highest group reports %s", t.Highest.Rank(),
			t.High())
	}
	if !t.Elected.IsZero() || len(t.Lanes) > 0 {
		c.afterSignatures = append(c.afterSignatures, func() error { return electedLanes(com, t) })
	}
	return c.qc(&t.Highest)
}

// electedLanes checks that a TC lists one lane for each earlier fallback era, and that its signers signed that list
// (Rule R14). Package hotshot compares the list with the coins.
func electedLanes(com Committee, t *types.TC) error {
	if uint64(len(t.Lanes)) != uint64(t.Era/2) || t.Lanes.Root() != t.Elected {
		return rejectf(BadCoin, "the %d elected lanes are not those that the timeouts of %s name", len(t.Lanes),
			t.Rank())
	}
	for _, lane := range t.Lanes {
		if lane == 0 || uint64(lane) > uint64(com.N()) {
			return rejectf(BadCoin, "elected lane %d in a committee of %d", lane, com.N())
		}
	}
	return nil
}

// timeoutPart checks timeouts that an inner node of the tree has aggregated. The rules are those of a timeout
// certificate, except that one signer is enough.
func (c *check) timeoutPart(t *types.TC) error {
	if len(t.Lanes) > 0 {
		return rejectf(Malformed, "an aggregate of timeouts lists elected lanes")
	}
	if err := c.timeoutRank(t.Rank()); err != nil {
		return err
	}
	com, err := c.committee(t.Epoch)
	if err != nil {
		return err
	}
	if err := c.endorsed(&t.Highest, t.Coin); err != nil {
		return err
	}
	if err := c.groups(com, t, 1); err != nil {
		return err
	}
	if t.Highest.Rank() != t.High() {
		return rejectf(BadHigh, "the certificate has rank %s, but the highest group reports %s", t.Highest.Rank(),
			t.High())
	}
	return c.qc(&t.Highest)
}

func (c *check) groups(com Committee, t *types.TC, threshold types.Weight) error {
	var total types.Weight
	var seen types.Bitmap
	for i := range t.Groups {
		g := &t.Groups[i]
		if err := highRank(g.High, t.Rank()); err != nil {
			return err
		}
		if i > 0 && !t.Groups[i-1].High.Less(g.High) {
			return rejectf(BadGroups, "group %d: rank %s is not higher than %s", i, g.High, t.Groups[i-1].High)
		}
		if g.Signers.Count() == 0 || c.v.rules.countsTwice(seen, g.Signers) {
			return rejectf(BadGroups, "group %d is empty or counts a signer twice", i)
		}
		w, err := com.Weight(g.Signers)
		if err != nil {
			return &Error{UnknownSigner, err}
		}
		total += w
		for s := range g.Signers.All() {
			seen = seen.With(s)
		}
		c.claim(com, g.Signers, t.Timeout(g), g.Sig)
	}
	if total < threshold {
		return rejectf(NoQuorum, "the signers have weight %d, but %d is required", total, threshold)
	}
	return nil
}

// timeoutRank checks that a timeout is for a view of an era with leaders, or for the whole era (Rule R7). View 0 exists
// only in an era that follows a fallback (Rule R11).
func (c *check) timeoutRank(r types.Rank) error {
	if !r.Era.Steady() || r.View == 0 && r.Era == 0 {
		return rejectf(BadSlot, "%s cannot be timed out", r)
	}
	return nil
}

// highRank checks that a reported high QC is from the timeout's epoch, and older than the view that timed out.
func highRank(high, view types.Rank) error {
	if high.Epoch != view.Epoch || !high.Less(view) {
		return rejectf(BadHigh, "high rank %s in a timeout for %s", high, view)
	}
	return nil
}

// timeout checks a timeout message. It must carry a certificate of exactly the rank that it reports, because otherwise
// a TC that includes it could not be proven (see tc).
func (c *check) timeout(m *types.TimeoutMsg) error {
	rank := types.Rank{Epoch: m.Body.Epoch, Era: m.Body.Era, View: m.Body.View}
	if err := c.timeoutRank(rank); err != nil {
		return err
	}
	if err := highRank(m.Body.High, rank); err != nil {
		return err
	}
	if !c.v.rules.hasRank(&m.Cert, m.Body.High) {
		return rejectf(BadHigh, "the certificate has rank %s, but the timeout reports %s", m.Cert.Rank(), m.Body.High)
	}
	if err := c.endorsed(&m.Cert, m.Coin); err != nil {
		return err
	}
	if err := c.signed(m.Body, m.Body.Epoch, m.Signer, m.Sig); err != nil {
		return err
	}
	if m.LastTC != nil {
		if err := c.tc(m.LastTC); err != nil {
			return err
		}
	}
	if err := c.carried(rank.Epoch, &m.Cert, m.HandOver); err != nil {
		return err
	}
	return c.qc(&m.Cert)
}

package hotshot

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// eraCoin is the common coin that ends a fallback era (Rule R10). Safety requires it to be unique: any sufficient set
// of shares must elect the same lane. Otherwise two nodes could commit blocks from different lanes.
type eraCoin interface {
	// combine builds an era's coin from verified shares of distinct signers. It returns nil if there are too few.
	combine(com verify.Committee, crypto verify.Crypto, shares []types.Signed[types.Coin]) (*types.CoinCert, error)
	// electedLane returns the lane (one operator's chain in the fallback era) that the coin selects as the winner.
	electedLane(com verify.Committee, k *types.CoinCert) types.Lane
}

// protocolCoin is the real eraCoin. If the epoch's operators have jointly generated (dealt) a coin, its value is
// unpredictable until enough of them release their shares. Otherwise the winning operator's chain (lane) is derived
// from the epoch's seed. That is also unique, but predictable, so it does not guarantee liveness against an adversary
// that controls message delivery.
type protocolCoin struct{}

func (protocolCoin) combine(com verify.Committee, crypto verify.Crypto,
	shares []types.Signed[types.Coin]) (*types.CoinCert, error) {
	if dealt := com.Dealt(); dealt != nil {
		return combineTosses(com, dealt, shares)
	}
	var signers types.Bitmap
	sigs := make([]types.Signature, len(shares))
	for i := range shares {
		signers, sigs[i] = signers.With(shares[i].Signer), shares[i].Sig
	}
	if w, err := com.Weight(signers); err != nil || w < com.Quorum() {
		return nil, nil //nolint:nilerr // a signer outside the committee cannot be: the shares were verified
	}
	sum, err := crypto.Aggregate(sigs)
	if err != nil {
		return nil, fmt.Errorf("%w: aggregate verified coin shares: %w", ErrState, err)
	}
	body := shares[0].Body
	return &types.CoinCert{Epoch: body.Epoch, Era: body.Era, Lane: com.Drawn(body.Era), Signers: signers,
		Sigs: []types.Signature{sum}}, nil
}

// combineTosses builds the certificate of a jointly generated common coin from as few shares as possible, to keep the
// certificate small.
func combineTosses(com verify.Committee, dealt committee.Coin,
	shares []types.Signed[types.Coin]) (*types.CoinCert, error) {
	body := shares[0].Body
	k := &types.CoinCert{Epoch: body.Epoch, Era: body.Era}
	tosses := slices.SortedFunc(slices.Values(shares), func(a, b types.Signed[types.Coin]) int {
		return cmp.Compare(a.Signer, b.Signer)
	})
	for i := 0; i < len(tosses) && !dealt.Enough(k.Signers); i++ {
		k.Signers, k.Sigs = k.Signers.With(tosses[i].Signer), append(k.Sigs, tosses[i].Sig)
	}
	if !dealt.Enough(k.Signers) {
		return nil, nil
	}
	value, err := dealt.Value(k.Signers, k.Sigs)
	if err != nil {
		return nil, fmt.Errorf("%w: find the coin of verified tosses: %w", ErrState, err)
	}
	k.Lane = com.Found(value)
	return k, nil
}

func (protocolCoin) electedLane(_ verify.Committee, k *types.CoinCert) types.Lane { return k.Lane }

// coinStatement returns the statement that an operator signs to release its share of an era's coin.
func coinStatement(com verify.Committee, epoch types.Epoch, era types.Era) types.Statement {
	if com.Dealt() != nil {
		return types.Toss{Epoch: epoch, Era: era}
	}
	return types.Coin{Epoch: epoch, Era: era}
}

// coinOf returns the common coin that ended a fallback era in the current epoch, or nil if this node does not have it.
func (m *Machine) coinOf(era types.Era) *types.CoinCert {
	for i := range m.rec.Coins {
		if m.rec.Coins[i].Era == era {
			return &m.rec.Coins[i]
		}
	}
	return nil
}

// maxTosses limits the coin shares in the safety record (the consensus state on disk) to 4 MiB, because the record is
// written for every vote.
const maxTosses = 1 << 16

// addCoin adds a coin to the record. A dealt coin's certificate grows with the committee, so the oldest coins are
// dropped once the total exceeds maxTosses. The coins of certificates in the record are always kept. Dropping the
// others is safe, because a lane's certificate is sent together with its coin, and a node that is still in such an old
// era catches up at the epoch handover.
func (r *Record) addCoin(k *types.CoinCert) {
	coins, tosses := append(slices.Clone(r.Coins), *k), 0
	for i := range coins {
		tosses += len(coins[i].Sigs)
	}
	r.Coins = slices.DeleteFunc(coins, func(c types.CoinCert) bool {
		old := tosses > maxTosses && c.Era != k.Era && c.Era != r.HighQC.Slot.Era &&
			(r.Timeout == nil || c.Era != r.Timeout.Cert.Slot.Era)
		if old {
			tosses -= len(c.Sigs)
		}
		return old
	})
}

// coinFor returns the common coin that proves that q's lane (one operator's chain) won its fallback era. It must
// accompany q outside that era. The result is nil for certificates that are not from a lane.
func (m *Machine) coinFor(q *types.QC) *types.CoinCert {
	if q.Slot.Lane == 0 {
		return nil
	}
	return m.coinOf(q.Slot.Era)
}

// isEndorsed reports whether a certificate is from a steady (leader-based) era, or from the lane (one operator's chain)
// that the common coin elected in a fallback era. Only an endorsed certificate can be a high QC, justify a block in a
// later era, commit a block or prove a handover. The lanes of a fallback era conflict with each other by design, so
// counting a lane that was not elected would fork the chain.
func isEndorsed(m *Machine, q *types.QC) bool {
	return q.Slot.Lane == 0 || m.isElected(q.Slot)
}

// isElected reports whether this node has the common coin of the slot's fallback era, and that coin selects the slot's
// lane (one operator's chain) as the winner.
func (m *Machine) isElected(s types.Slot) bool {
	k := m.coinOf(s.Era)
	return k != nil && m.rules.coin.electedLane(m.committee, k) == s.Lane
}

// sendCoinShare broadcasts this node's coin share once it is signed.
func (m *Machine) sendCoinShare(s types.Coin, sig types.Signature) error {
	if !m.isCurrent(s.Epoch, s.Era) {
		return nil
	}
	if m.usesHubs() {
		m.publishSignature(&types.TossesMsg{Body: types.Toss(s), Signers: types.NewBitmap(m.self),
			Tosses: []types.Signature{sig}})
		return nil
	}
	m.lanes.ownShare = &types.CoinShareMsg{Signed: types.Signed[types.Coin]{Body: s, Signer: m.self, Sig: sig}}
	m.out.add(Broadcast{m.lanes.ownShare})
	m.addCoinShare(m.lanes.ownShare.Signed)
	return nil
}

func (m *Machine) addCoinShare(s types.Signed[types.Coin]) {
	if !m.lanes.shareSigners.Has(s.Signer) {
		m.lanes.shareSigners = m.lanes.shareSigners.With(s.Signer)
		m.lanes.shares = append(m.lanes.shares, s)
	}
}

// combineCoin builds the coin as soon as there are enough shares (Rule R10).
func (m *Machine) combineCoin() error {
	if !m.epochOpen || m.rec.Era.Steady() || len(m.lanes.shares) == 0 {
		return nil
	}
	k, err := m.rules.coin.combine(m.committee, m.cfg.Crypto, m.lanes.shares)
	if err != nil || k == nil {
		return err
	}
	return m.onCoin("", k, nil)
}

// onCoin handles a verified coin.
//
// If this node has recorded lane certificates, it ignores the coin of a later era until it has the coin of its own era
// (Rule R8). One of those certificates may belong to the elected lane, and may therefore protect a committed block.
// Skipping ahead would discard it, and this node's later timeouts would under-report its high QC.
func (m *Machine) onCoin(from Peer, k *types.CoinCert, best *types.QC) error {
	if k == nil || !m.epochOpen || k.Epoch != m.rec.Epoch {
		return nil
	}
	if k.Era > m.rec.Era && len(m.rec.LaneQCs) > 0 && !m.rules.skipsCoin {
		return nil
	}
	// Without the earlier lanes, a node could not sign timeouts in the next era (Rule R14). It stays where it is, so
	// that peers respond to its messages with the coins that it lacks.
	if _, known := m.rec.Elected.Before(k.Era); !known && m.namesLanes() && m.canSign && k.Era >= m.rec.Era {
		return nil
	}
	if m.coinOf(k.Era) == nil {
		m.rec.addCoin(k)
		m.noteCoinLane(k)
	}
	if k.Era >= m.rec.Era {
		if err := m.exitFallback(k, best); err != nil || !m.epochOpen {
			return err
		}
	}
	if best != nil {
		return m.onQC(from, best)
	}
	return nil
}

// exitFallback ends a fallback era and starts the next steady (leader-based) era at view 0 (Rule R11). Every node times
// out view 0 immediately. The first leader must then justify its block with a TC, which shows the highest certificate
// of a quorum and so preserves any block that the elected lane committed.
func (m *Machine) exitFallback(k *types.CoinCert, best *types.QC) error {
	lane := m.rules.coin.electedLane(m.committee, k)
	if q := m.lanes.best[lane]; k.Era == m.rec.Era && q != nil && (best == nil || best.Rank().Less(q.Rank())) {
		best = q
	}
	m.rules.mergeLaneQC(&m.rec, k.Era, lane)
	m.rec.beginEra(k.Era + 1)
	m.resetEra()
	if best != nil && best.Slot.Lane == lane {
		m.rules.raiseHighQC(&m.rec, best)
	}
	m.broadcast(&types.CoinMsg{Coin: *k, Best: m.highQCOf(k.Era)})
	if best != nil {
		if err := m.onQC("", best); err != nil || !m.epochOpen {
			return err
		}
	}
	return m.timeOutView()
}

// mergeLaneQC raises the high QC to the certificate that this node recorded when it voted for the second block of the
// operator's chain (lane) that won the fallback era (Rules R4 and R11). From now on, that vote locks the node in the
// same way as a vote in a steady era.
func mergeLaneQC(r *Record, era types.Era, lane types.Lane) {
	for i := range r.LaneQCs {
		q := &r.LaneQCs[i]
		if q.Slot.Era != era || q.Slot.Lane != lane {
			continue
		}
		raiseHighQC(r, q)
		if r.HighestJustify.Less(q.Rank()) {
			r.HighestJustify = q.Rank()
		}
	}
}

// highQCOf returns the high QC if it is from the given fallback era, and nil otherwise.
func (m *Machine) highQCOf(era types.Era) *types.QC {
	if q := m.rec.HighQC; q.Slot.Era == era && q.Slot.Lane != 0 {
		return &q
	}
	return nil
}

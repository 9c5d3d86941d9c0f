package sim

import (
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// ByzantineReplica lets a test control a Byzantine replica (see Config.ByzantineStep). It can sign and send anything,
// but only with its own key.
type ByzantineReplica struct {
	Index types.OperatorIndex // Index in the committee of the message's epoch.
	r     *replica
}

// Sign signs any statement, without slashing protection.
func (b *ByzantineReplica) Sign(s types.Statement) types.Signature { return b.r.signUnguarded(s) }

// Broadcast sends m to all operators that the replica is connected to.
func (b *ByzantineReplica) Broadcast(m types.Message) { b.r.w.broadcast(b.r, m) }

// misbehave performs a Byzantine replica's additional actions when it receives a message.
func (r *replica) misbehave(m types.Message) {
	e := r.w.epochs[m.Epoch()]
	if e == nil || !e.isMember[r.op] || !r.knowsEpoch(m.Epoch()) {
		return
	}
	if r.w.cfg.SignAll {
		r.signAll(e, m)
	}
	if r.w.timed != nil {
		r.w.timed.react(r, e, m)
	}
	if r.w.cfg.ByzantineStep != nil {
		r.w.cfg.ByzantineStep(&ByzantineReplica{e.indexOf[r.op], r}, m)
	}
}

// signAll implements Config.SignAll. The replica votes for every proposal in any view or fallback era, joins timeouts
// while reporting the lowest possible high QC, and reveals its coin share immediately. With hubs, it also complains,
// and signs that every lane is elected.
func (r *replica) signAll(e *epoch, m types.Message) {
	switch m := m.(type) {
	case *types.ProposalMsg:
		r.voteForAnything(e, m.Block)
		if s := m.Block.Slot; e.table.Hubs() != nil && s.Era.Steady() {
			r.gossipUnguarded(e, types.Complaint{Epoch: s.Epoch, Era: s.Era})
		} else if e.table.Hubs() != nil {
			r.gossipUnguarded(e, types.Election{Epoch: s.Epoch, Era: s.Era, Lane: s.Lane})
		}
	case *types.TimeoutMsg:
		r.timeoutLow(e, m.Body)
	case *types.LaneDoneMsg:
		r.releaseCoinEarly(e, m.Cert.Slot)
	}
}

func (r *replica) voteForAnything(e *epoch, b *types.Block) {
	w, s := r.w, b.Slot
	v := types.Vote{Slot: s, Block: b.Hash(), Justify: b.Words.Justify.Rank()}
	if s.Lane != 0 && e.table.Hubs() != nil {
		r.gossipUnguarded(e, v)
	}
	if r.alreadySigned(v) {
		return
	}
	to := []types.OperatorIndex{b.Header.Proposer}
	if s.Lane == 0 { // Any operator might lead the next view.
		to = to[:0]
		for i := range e.com.N() {
			to = append(to, types.OperatorIndex(i))
		}
	}
	w.send(r, &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: v, Signer: e.indexOf[r.op],
		Sig: r.signUnguarded(v)}}, to)
}

// gossipUnguarded publishes a signature in its group's topic, and as that group's aggregate.
func (r *replica) gossipUnguarded(e *epoch, s types.Statement) {
	if r.alreadySigned(s) {
		return
	}
	m := &types.SumMsg{Body: s, Part: types.Part{Signers: types.NewBitmap(e.indexOf[r.op]), Sig: r.signUnguarded(s)}}
	r.w.publish(r, hotshot.Gossip{Topic: hotshot.Topic(e.groupsOf(r.op)[0]), Message: m})
	r.w.publish(r, hotshot.Gossip{Topic: hotshot.GlobalTopic, Message: m})
}

func (r *replica) timeoutLow(e *epoch, like types.Timeout) {
	w := r.w
	if w.rng.IntN(2) == 0 || r.alreadySigned(like) {
		return
	}
	low := types.HandOverQC(like.Epoch, w.genesis.Hash())
	var opening *types.HandOver
	if like.Epoch > 0 {
		h := r.disk.handOvers[like.Epoch]
		if h == nil {
			return
		}
		low, opening = types.HandOverQC(like.Epoch, h.HandOver.Last.Hash()), &h.HandOver
	}
	t := types.Timeout{Epoch: like.Epoch, Era: like.Era, View: like.View, High: low.Rank(), Elected: like.Elected}
	w.broadcast(r, &types.TimeoutMsg{Signed: types.Signed[types.Timeout]{Body: t, Signer: e.indexOf[r.op],
		Sig: r.signUnguarded(t)}, Cert: low, HandOver: opening})
}

func (r *replica) releaseCoinEarly(e *epoch, s types.Slot) {
	c := types.Coin{Epoch: s.Epoch, Era: s.Era}
	if r.alreadySigned(c) {
		return
	}
	release := types.Statement(c)
	if e.com.Dealt() != nil {
		release = types.Toss(c)
	}
	r.w.broadcast(r, &types.CoinShareMsg{Signed: types.Signed[types.Coin]{Body: c, Signer: e.indexOf[r.op],
		Sig: r.signUnguarded(release)}})
}

// alreadySigned records s and reports whether the replica has signed it before. Without this check, Byzantine replicas
// would respond to each other forever.
func (r *replica) alreadySigned(s types.Statement) bool {
	if t, ok := s.(types.Timeout); ok {
		t.High = types.Rank{}
		s = t
	}
	if r.signedFalsely[s] {
		return true
	}
	if r.signedFalsely == nil {
		r.signedFalsely = map[types.Statement]bool{}
	}
	r.signedFalsely[s] = true
	return false
}

// signUnguarded signs s without any slashing protection checks.
func (r *replica) signUnguarded(s types.Statement) types.Signature {
	if _, ok := s.(types.Toss); ok {
		return r.w.scheme.toss(r.op, r.w.digest(s))
	}
	return r.w.scheme.sign(r.op, r.w.digest(s))
}

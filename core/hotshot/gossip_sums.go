package hotshot

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"fmt"
	"math/bits"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// This file adds up signatures over gossip. Single signatures stay in their group's topic. The group's members take
// turns to extend its heaviest aggregate with the signatures that it lacks, and publish the result globally. The final
// aggregate therefore has every honest signer, whatever the other members publish.
//
// A signature or an aggregate is a *types.SumMsg, a *types.TimeoutPartMsg for era timeouts, or a *types.TossesMsg.

// collection holds the verified signatures on one statement.
type collection struct {
	slot     types.Slot
	body     types.Statement // nil for era timeouts and tosses
	singles  [][]single      // by the position of the group in gossipState.groups, and then of the signer in the group
	lacking  bool            // the aggregate of this node's group may lack one of the singles
	best     []groupSum      // the heaviest aggregate of each group
	weight   types.Weight    // the stake of best
	held     []int           // the groups whose heaviest aggregate this node has not passed on yet
	quorumMs uint64          // when the aggregates of an election first had a quorum, or zero
}

// single is one operator's signature, with the time at which this node last passed it on.
type single struct {
	msg    types.Message
	sentMs uint64
}

// groupSum is an aggregate of one group, with the time at which this node last passed it on.
type groupSum struct {
	msg    types.Message
	weight types.Weight
	sentMs uint64
}

// bodyOf returns the statement that a signature or aggregate is for, or nil for era timeouts and tosses.
func bodyOf(msg types.Message) types.Statement {
	if sum, ok := msg.(*types.SumMsg); ok {
		return sum.Body
	}
	return nil
}

// signersIn returns the signers of a signature or aggregate, which the caller must not modify. msg may be nil.
func signersIn(msg types.Message) (signers types.Bitmap) {
	switch msg := msg.(type) {
	case *types.SumMsg:
		return msg.Signers
	case *types.TossesMsg:
		return msg.Signers
	case *types.TimeoutPartMsg:
		if len(msg.Part.Groups) == 1 {
			return msg.Part.Groups[0].Signers
		}
		for i := range msg.Part.Groups {
			signers = signers.Or(msg.Part.Groups[i].Signers)
		}
	}
	return signers
}

// collectionOf returns the collection for a signature or aggregate, and creates it if necessary.
func (m *Machine) collectionOf(s types.Slot, msg types.Message) *collection {
	e, body := &m.gossip.era, bodyOf(msg)
	for _, c := range e.sums[s] {
		if c.body == body {
			return c
		}
	}
	c := &collection{slot: s, body: body, singles: make([][]single, len(m.gossip.groups)),
		best: make([]groupSum, m.hubs.all.Groups())}
	e.sums[s], e.collections = append(e.sums[s], c), append(e.collections, c)
	return c
}

// singleOf returns the place for the signature of a member of a group whose topic this node subscribes to.
func (m *Machine) singleOf(c *collection, i types.OperatorIndex) *single {
	group := m.hubs.all.GroupOf(i)
	first, end := m.hubs.all.Members(group)
	list := &c.singles[slices.Index(m.gossip.groups, group)]
	if *list == nil {
		*list = make([]single, end-first)
	}
	return &(*list)[i-first]
}

// publishSignature publishes this node's own signature in its group's topic.
func (m *Machine) publishSignature(msg types.Message) {
	key, _ := keyOf(msg)
	c := m.collectionOf(key.slot, msg)
	*m.singleOf(c, m.self), c.lacking = single{msg, m.nowMs}, true
	m.out.add(Gossip{Topic(m.gossip.groups[0]), msg})
	m.setGossipTimer()
}

// publishStatement is like publishSignature for anything but a timeout or a toss.
func (m *Machine) publishStatement(s types.Statement, sig types.Signature) {
	m.publishSignature(&types.SumMsg{Body: s, Part: types.Part{Signers: types.NewBitmap(m.self), Sig: sig}})
}

// onSignatures handles a verified signature or aggregate for slot s.
func (m *Machine) onSignatures(from Peer, topic Topic, msg types.Message, s types.Slot) error {
	if t, ok := msg.(*types.TimeoutPartMsg); ok {
		if valid, err := m.acceptsTimeouts(from, &t.Part); err != nil || !valid {
			return err
		}
	}
	if !m.isCurrent(s.Epoch, s.Era) || s.Lane != 0 && !m.hasLane(s.Lane) {
		m.reject(from, verify.OtherEra)
		return nil
	}
	signers := signersIn(msg)
	if sum, ok := msg.(*types.SumMsg); ok && topic == GlobalTopic && s.Era.Steady() && m.endsEra(signers) {
		if m.gossip.era.complaints = sum; m.isDue(msg, forwardTaus) {
			m.out.add(Forward{})
		}
		return nil
	}
	group, ok := m.hubs.all.GroupOfAll(signers)
	switch {
	case ok && topic == GlobalTopic:
		if m.isPlausible(bodyOf(msg)) {
			return m.addGroupSum(m.collectionOf(s, msg), group, msg, Forward{})
		}
	case ok && int(topic) == group && signers.Count() == 1 && slices.Contains(m.gossip.groups, group):
		m.onSingle(s, signers.Max()-1, msg)
	default:
		m.reject(from, verify.OtherSubtree)
	}
	return nil
}

// acceptsTimeouts reports whether era timeouts may be added to this node's own.
func (m *Machine) acceptsTimeouts(from Peer, part *types.TC) (bool, error) {
	if err := m.onCoin(from, part.Coin, nil); err != nil || !m.isCurrent(part.Epoch, part.Era) {
		return false, err
	}
	return !m.isForeignHandOver(&part.Highest) && m.rules.namesOwnLanes(m, part.Era, part.Elected), nil
}

// isPlausible returns false for a vote whose block this node lacks, and for a lane that it does not know to be
// elected. Faulty members can invent any number of those.
func (m *Machine) isPlausible(s types.Statement) bool {
	switch s := s.(type) {
	case types.Vote:
		n := m.forks.nodes[s.Block]
		return n != nil && n.block.Slot == s.Slot && n.block.Words.Justify.Rank() == s.Justify
	case types.Election:
		return s.Lane != 0 && s.Lane == m.electedLane()
	}
	return true
}

// onSingle retains and forwards each operator's first signature for a slot.
func (m *Machine) onSingle(s types.Slot, signer types.OperatorIndex, msg types.Message) {
	for _, c := range m.gossip.era.sums[s] {
		if c.body == bodyOf(msg) {
			continue
		}
		if first := m.singleOf(c, signer).msg; first != nil {
			if s.Lane != 0 {
				m.out.add(Accuse{E1, s.Epoch, types.NewBitmap(signer), asVote(first), asVote(msg), nil})
			}
			return
		}
	}
	c := m.collectionOf(s, msg)
	switch one := m.singleOf(c, signer); {
	case one.msg == nil:
		*one, c.lacking = single{msg, m.nowMs}, true
		m.setGossipTimer()
	case m.hasPassed(one.sentMs, forwardTaus*m.cfg.TauMs):
		one.sentMs = m.nowMs
	default:
		return
	}
	m.out.add(Forward{})
}

// asVote converts a single signature on a vote.
func asVote(msg types.Message) *types.VoteMsg {
	v := &types.VoteMsg{}
	if sum, ok := msg.(*types.SumMsg); ok {
		v.Body, _ = sum.Body.(types.Vote)
		v.Signer, v.Sig = sum.Signers.Max()-1, sum.Sig
	}
	return v
}

// addGroupSum retains an aggregate if it is the heaviest of its group, and passes it on with the given effect.
// Otherwise the sender may have missed the heaviest one, so this node publishes that again.
//
// The signers break a tie, because two aggregates would otherwise never be merged. A few faulty members can sign
// millions of ever heavier subsets, so this node passes on at most one per view timeout.
func (m *Machine) addGroupSum(c *collection, group int, msg types.Message, passOn Effect) error {
	best, signers := &c.best[group], signersIn(msg)
	weight := best.weight
	if !bytes.Equal(signers, signersIn(best.msg)) { // Most aggregates are further copies of the heaviest one.
		weight = m.stakeOf(signers)
	}
	order := cmp.Or(cmp.Compare(weight, best.weight), m.rules.breakTie(signers, signersIn(best.msg)))
	if order <= 0 {
		if m.hasPassed(best.sentMs, forwardTaus*m.cfg.TauMs) {
			if best.sentMs = m.nowMs; order < 0 {
				passOn = Gossip{GlobalTopic, best.msg}
			}
			m.out.add(passOn)
		}
		return nil
	}
	c.held = slices.DeleteFunc(c.held, func(g int) bool { return g == group })
	if best.msg == nil || m.hasPassed(best.sentMs, m.cfg.TauMs) {
		best.sentMs = m.nowMs
		m.out.add(passOn)
	} else {
		c.held = append(c.held, group)
	}
	c.weight += weight - best.weight
	best.msg, best.weight, c.lacking = msg, weight, true
	m.setGossipTimer()
	return m.certifySums(c)
}

// publishHeldSums publishes the aggregates that addGroupSum has held back, once they are due.
func (m *Machine) publishHeldSums(c *collection) {
	c.held = slices.DeleteFunc(c.held, func(group int) bool {
		best := &c.best[group]
		if !m.hasPassed(best.sentMs, m.cfg.TauMs) {
			m.setGossipTimer()
			return false
		}
		best.sentMs = m.nowMs
		m.out.add(Gossip{GlobalTopic, best.msg})
		return true
	})
}

// stakeOf returns the stake of the signers of a verified message.
func (m *Machine) stakeOf(signers types.Bitmap) (stake types.Weight) {
	for i := range signers.All() {
		stake += m.weights[i]
	}
	return stake
}

// turnMs returns how long this node waits for other members to publish an aggregate. The number of members whose turn
// has come doubles with each half of a view timeout.
func (m *Machine) turnMs(s types.Slot) uint64 {
	first, end := m.hubs.all.Members(m.gossip.groups[0])
	return uint64(max(1, bits.Len64(m.turnPosition(s, uint64(end-first))))) * m.cfg.TauMs / 2
}

// turnPosition returns this node's position among n consecutive members that take turns. It differs for each slot.
func (m *Machine) turnPosition(s types.Slot, n uint64) uint64 {
	var w types.Writer
	w.Slot(s)
	random := types.Keccak(w.Bytes())
	return (uint64(m.self) + uint64(binary.BigEndian.Uint32(random[:]))) % n
}

// publishSums extends and repeats the aggregate of this node's group, whenever that is this node's turn.
func (m *Machine) publishSums(c *collection) error {
	if m.gossip.groups == nil || m.isCertified(c) {
		return nil
	}
	// A node that has stopped complaining does not repeat the complaints of others, which stay valid for the whole era.
	_, complaint := c.body.(types.Complaint)
	needed := !complaint || m.hubsHaveFailed()
	if !needed && !c.lacking {
		return nil
	}
	if m.setGossipTimer(); !m.isPlausible(c.body) {
		return nil
	}
	best, turnMs := &c.best[m.gossip.groups[0]], m.turnMs(c.slot)
	if needed && best.msg != nil && m.hasPassed(best.sentMs, repeatTaus*m.cfg.TauMs+turnMs) {
		best.sentMs = m.nowMs
		m.out.add(Gossip{GlobalTopic, best.msg})
	}
	if !c.lacking {
		return nil
	}
	return m.extendGroupSum(c, turnMs)
}

// extendGroupSum adds the signatures that the aggregate of this node's group lacks, once one of them is turnMs old.
func (m *Machine) extendGroupSum(c *collection, turnMs uint64) error {
	group, own := m.gossip.groups[0], m.singleOf(c, m.self)
	best := c.best[group]
	included := signersIn(best.msg)
	lacksOwn := own.msg != nil && !included.Has(m.self)
	if lacksOwn && m.hasPassed(own.sentMs, repeatTaus*m.cfg.TauMs) {
		m.publishSignature(own.msg) // The other members must have missed it.
	}
	missing := make([]types.Message, 0, 256) // A constant capacity avoids an allocation on each tick of the timer.
	first, _ := m.hubs.all.Members(group)
	due := false
	for k, one := range c.singles[0] {
		if one.msg != nil && !included.Has(first+types.OperatorIndex(k)) {
			missing, due = append(missing, one.msg), due || m.hasPassed(one.sentMs, turnMs)
		}
	}
	if c.lacking = len(missing) > 0; !due {
		return nil
	}
	sum, err := m.addUp(append(missing, best.msg))
	if err == nil && m.stakeOf(signersIn(sum)) <= best.weight+m.weights[m.self] && lacksOwn {
		sum, err = m.addUp([]types.Message{own.msg, best.msg}) // Faulty signatures can cancel out, but this one cannot.
	}
	if c.lacking = false; err != nil || m.stakeOf(signersIn(sum)) <= best.weight {
		return err
	}
	return m.addGroupSum(c, group, sum, Gossip{GlobalTopic, sum})
}

// addUp aggregates signatures and aggregates that have no signer in common, and skips those that are nil. It returns
// nil if they cancel out.
func (m *Machine) addUp(list []types.Message) (types.Message, error) {
	var timeouts timeoutSum
	var sum types.SumMsg
	var sigs []types.Signature
	var tosses []*types.TossesMsg
	for _, msg := range list {
		switch msg := msg.(type) {
		case *types.TossesMsg:
			tosses = append(tosses, msg)
		case *types.TimeoutPartMsg:
			timeouts.addPart(&msg.Part)
		case *types.SumMsg:
			sum.Body, sum.Signers, sigs = msg.Body, sum.Signers.Or(msg.Signers), append(sigs, msg.Sig)
		}
	}
	if len(tosses) > 0 {
		return joinTosses(tosses), nil
	}
	var err error
	if len(sigs) == 0 {
		part, err := m.aggregateTimeouts(&timeouts, types.ViewEra)
		if part == nil {
			return nil, err
		}
		return &types.TimeoutPartMsg{Part: *part}, nil
	}
	if sum.Sig, err = m.cfg.Crypto.Aggregate(sigs); err != nil {
		return nil, fmt.Errorf("%w: aggregate verified signatures: %w", ErrState, err)
	}
	if sum.Sig == (types.Signature{}) {
		return nil, nil
	}
	return &sum, nil
}

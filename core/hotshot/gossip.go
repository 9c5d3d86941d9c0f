package hotshot

import (
	"maps"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// An epoch with hubs ends its eras and runs its fallback eras over gossip, so that it needs no hub for that
// (docs/internals/gossip.md). This file decides which messages are forwarded. gossip_sums.go adds up signatures,
// gossip_eras.go has the rules for complaints and lanes, and overdue.go has those against censorship.
//
// Safety does not depend on gossip. Every message is verified, and every certificate comes from the whole stake.

// Topic identifies a gossip topic. A group's topic has the number of that group.
type Topic int

// GlobalTopic is the topic of all messages other than single signatures.
const GlobalTopic Topic = -1

// Gossip asks the caller to publish a message. The same message may be published again later.
type Gossip struct {
	Topic   Topic
	Message types.Message
}

// Forward asks the caller to pass on the message of the Gossiped event that caused this step.
type Forward struct{}

// Gossiped delivers a verified message from a gossip topic. Input.From is the neighbor that sent it. The caller must
// only pass the message on if the step returns Forward.
type Gossiped struct {
	Topic Topic
	Received
}

func (Gossip) effect()  {}
func (Forward) effect() {}

// Both intervals are multiples of the view timeout. The first one is shorter, so that a repeated message is forwarded
// although the nodes first received it at different times.
const (
	forwardTaus = 4 // the least time between two copies of a message that this node passes on
	repeatTaus  = 8 // the time after which this node publishes a message again if it still needs a certificate
)

// gossipState is this node's part in gossip. It is the zero value in an epoch without hubs.
type gossipState struct {
	groups   []int // the groups whose topics this node subscribes to, starting with its own; nil for an observer
	sentMs   map[messageKey]uint64
	timerSet bool // TimerGossip is set
	era      gossipEra
}

// messageKey identifies a certificate or proposal, regardless of which operators have signed the certificates in it.
type messageKey struct {
	kind     types.MessageKind
	slot     types.Slot
	proposal types.Signature // A block has only one valid signature.
}

// keyOf returns the key of a message that travels over gossip. The key's era is the one that the sender is in. It
// returns false for all other messages, and for overdue batches.
func keyOf(msg types.Message) (key messageKey, ok bool) {
	key.kind = msg.Kind()
	switch msg := msg.(type) {
	case *types.SumMsg:
		key.slot, ok = msg.Slot(), true
	case *types.TimeoutPartMsg:
		key.slot = types.Slot{Epoch: msg.Epoch(), Era: msg.Part.Era, View: types.ViewEra}
		ok = msg.Part.View == types.ViewEra
	case *types.TossesMsg:
		key.slot, ok = types.Slot{Epoch: msg.Epoch(), Era: msg.Body.Era, View: types.ViewEra}, true
	case *types.TCMsg:
		key.slot.Era, ok = msg.Era+1, msg.View == types.ViewEra
	case *types.ProposalMsg:
		key.slot, key.proposal, ok = msg.Block.Slot, msg.Sig, msg.Block.Slot.Lane != 0
	case *types.LaneDoneMsg:
		key.slot, ok = msg.Cert.Slot, true
	case *types.CoinMsg:
		if key.slot.Era, ok = msg.Coin.Era+1, true; msg.Best != nil {
			key.slot.View = msg.Best.Slot.View
		}
	}
	return key, ok
}

// joinGossip starts the current era's gossip.
func (m *Machine) joinGossip(member bool) {
	g := &m.gossip
	if g.sentMs == nil {
		g.sentMs = map[messageKey]uint64{}
		if member {
			g.groups = m.hubs.all.GossipGroups(m.self)
		}
	}
	maps.DeleteFunc(g.sentMs, func(k messageKey, _ uint64) bool { return k.slot.Era < m.rec.Era })
	g.era = gossipEra{sinceMs: m.nowMs, progressMs: m.nowMs, sums: map[types.Slot][]*collection{}}
	if !m.rec.Era.Steady() {
		g.era.lanes = m.hubs.all.Lanes(m.rec.Era)
	}
}

// broadcast sends a message of a fallback era to all operators.
func (m *Machine) broadcast(msg types.Message) {
	if m.usesHubs() {
		m.publish(msg, repeatTaus)
	} else {
		m.out.add(Broadcast{msg})
	}
}

// publish publishes a message in the global topic, unless this node has passed it on within the given view timeouts.
func (m *Machine) publish(msg types.Message, taus uint64) {
	if m.isDue(msg, taus) {
		m.out.add(Gossip{GlobalTopic, msg})
	}
}

// isDue reports whether this node may pass a message on, and if so records that it has.
func (m *Machine) isDue(msg types.Message, taus uint64) bool {
	key, _ := keyOf(msg)
	if last, sent := m.gossip.sentMs[key]; sent && !m.hasPassed(last, taus*m.cfg.TauMs) {
		return false
	}
	m.gossip.sentMs[key] = m.nowMs
	return true
}

// onGossiped handles a verified message from a gossip topic.
func (m *Machine) onGossiped(from Peer, e Gossiped) error {
	msg := e.Message.Value()
	switch _, handOver := msg.(*types.HandOverMsg); {
	case msg.Epoch()+1 == m.rec.Epoch && !handOver:
		if m.rec.HandOver != nil { // The sum wraps around for epoch 0.
			m.answerNeighbor(from, m.rec.HandOver)
		}
		return nil
	case handOver || !m.epochOpen || msg.Epoch() != m.rec.Epoch:
		return m.onMessage(from, e.Received)
	case !m.usesHubs():
		return nil
	}
	if batch, ok := msg.(*types.OverdueMsg); ok && e.Topic == GlobalTopic {
		m.onOverdue(from, batch)
		return nil
	}
	key, ok := keyOf(msg)
	switch {
	case ok && key.slot.Era < m.rec.Era:
		m.answerLaggingNeighbor(from, key.slot.Era)
	case key.kind == types.KindSum || key.kind == types.KindTosses || ok && key.kind == types.KindTimeoutPart:
		return m.onSignatures(from, e.Topic, msg, key.slot)
	case !ok || e.Topic != GlobalTopic:
		m.reject(from, verify.Malformed)
	default:
		// A certificate is useful to others whatever this node does with it. passOnLanes publishes proposals.
		if key.kind != types.KindProposal && m.isDue(msg, forwardTaus) {
			m.out.add(Forward{})
		}
		return m.onMessage(from, e.Received)
	}
	return nil
}

// answerLaggingNeighbor sends a peer that is in an earlier era what it needs to enter the current one. The last third
// of all signatures is always late, so it does nothing at the start of an era.
func (m *Machine) answerLaggingNeighbor(from Peer, era types.Era) {
	if !m.hasPassed(m.gossip.era.sinceMs, m.cfg.TauMs) {
		return
	}
	var proofs []types.Message
	addCoin := func(of types.Era) {
		if k := m.coinOf(of); k != nil {
			proofs = append(proofs, &types.CoinMsg{Coin: *k, Best: m.highQCOf(of)})
		}
	}
	addCoin(era | 1)
	if latest := m.rec.Era&^1 - 1; m.rec.Era > (era|1)+2 {
		if tc := m.rec.ElectedTC; tc != nil { // It names the lanes of the eras that the peer skips (Rule R14).
			proofs = append(proofs, &types.TCMsg{TC: *tc})
		}
		addCoin(latest)
	}
	if tc := m.rec.HighTC; tc != nil && !m.rec.Era.Steady() {
		proofs = append(proofs, &types.TCMsg{TC: *tc})
	}
	m.answerNeighbor(from, proofs...)
}

// answerNeighbor sends messages of one epoch directly to a member of that epoch, at most once per view timeout.
func (m *Machine) answerNeighbor(from Peer, messages ...types.Message) {
	operator, _ := from.Operator()
	if len(messages) == 0 || operator == m.cfg.Operator {
		return
	}
	com, known := m.committeeOf(messages[0].Epoch())
	if !known || committee.HubsOf(com) == nil {
		return
	}
	to, member := com.Index(operator)
	if last, told := m.eraAnsweredMs[to]; !member || told && !m.hasPassed(last, m.cfg.TauMs) {
		return
	}
	m.eraAnsweredMs[to] = m.nowMs
	for _, msg := range messages {
		m.out.add(Send{[]types.OperatorIndex{to}, msg})
	}
}

// setGossipTimer starts the timer that publishes aggregates and repeats messages.
func (m *Machine) setGossipTimer() {
	if !m.gossip.timerSet {
		m.gossip.timerSet = true
		m.out.add(SetTimer{Timer{Kind: TimerGossip}, max(1, m.cfg.TauMs/4)})
	}
}

func (m *Machine) onGossipTimer() error {
	m.gossip.timerSet = false
	at := m.slotOf(0)
	for _, c := range m.gossip.era.collections {
		m.publishHeldSums(c)
		if err := m.publishSums(c); err != nil || !m.isCurrent(at.Epoch, at.Era) {
			return err
		}
		if c.quorumMs == 0 {
			continue
		}
		if err := m.certifySums(c); err != nil || !m.isCurrent(at.Epoch, at.Era) {
			return err
		}
	}
	return nil
}

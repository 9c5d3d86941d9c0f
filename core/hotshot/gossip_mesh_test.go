package hotshot_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// mesh is a committee with equal stakes in which only gossip is delivered, so the hubs never work.
type mesh struct {
	t        *testing.T
	cfg      hotshot.Config
	com      *committee.Committee
	verifier *verify.Verifier
	nodes    []*meshNode
	nowMs    uint64
	queue    []meshMessage
	isLost   func(meshMessage) bool
}

type meshNode struct {
	machine *hotshot.Machine // nil while the node is down
	disk    hotshot.DiskState
	timers  map[hotshot.TimerKind]hotshot.SetTimer // AfterMs holds the deadline
}

type meshMessage struct {
	from int
	hotshot.Gossip
}

func newMesh(t *testing.T, size, online int) *mesh {
	cl := newCluster(t, size)
	dialable := committee.Dialable(slices.Repeat([]string{"socket"}, size))
	com := cl.table(0).WithTerms(committee.Terms{Expires: 1 << 62, Protocol: types.ProtocolHubs, Dialable: dialable})
	m := &mesh{t: t, cfg: cl.cfg, com: com, nowMs: 1_000_000, isLost: func(meshMessage) bool { return false }}
	m.cfg.Protocol, m.cfg.HubsFrom, m.cfg.Dialable = types.ProtocolHubs, 1, dialable
	m.cfg.Committees = verify.FixedCommittees{com}
	m.verifier = cl.newVerifier(m.cfg.Committees)
	for i := range online {
		m.nodes = append(m.nodes, &meshNode{disk: hotshot.DiskState{Record: hotshot.NewRecord(cl.genesis.Hash())}})
		m.start(i)
	}
	return m
}

func (m *mesh) start(i int) {
	cfg, n := m.cfg, m.nodes[i]
	cfg.Operator = m.com.Operator(types.OperatorIndex(i))
	machine, err := hotshot.New(cfg, n.disk)
	if err != nil {
		m.t.Fatal(err)
	}
	n.machine, n.timers = machine, map[hotshot.TimerKind]hotshot.SetTimer{}
	m.step(i, "", hotshot.Start{})
}

func (m *mesh) step(i int, from hotshot.Peer, e hotshot.Event) {
	n := m.nodes[i]
	for todo := []hotshot.Event{e}; len(todo) > 0 && n.machine != nil; todo = todo[1:] {
		effects, err := n.machine.Step(hotshot.Input{NowMs: m.nowMs, From: from, Event: todo[0]})
		if err != nil {
			m.t.Fatal(err)
		}
		for _, e := range effects {
			switch e := e.(type) {
			case hotshot.Store:
				n.disk.Blocks = append(n.disk.Blocks, e.Block)
			case hotshot.Decide:
				n.disk.Tip = &e.Blocks[len(e.Blocks)-1]
			case hotshot.Persist:
				n.disk.Record = e.Record
			case hotshot.Sign:
				todo = append(todo, hotshot.Signed{Statement: e.Statement, Sig: types.Signature{byte(i + 1)}})
			case hotshot.SetTimer:
				n.timers[e.Timer.Kind] = hotshot.SetTimer{Timer: e.Timer, AfterMs: m.nowMs + e.AfterMs}
			case hotshot.Gossip:
				if msg := (meshMessage{i, e}); !m.isLost(msg) {
					m.queue = append(m.queue, msg)
				}
			}
		}
	}
}

func (m *mesh) deliver(msg meshMessage) {
	e, err := hotshot.Decode(m.verifier, types.EncodeMessage(msg.Message))
	if err != nil {
		m.t.Fatal(err)
	}
	from := hotshot.PeerOf(m.com.Operator(types.OperatorIndex(msg.from)))
	for i := range m.nodes {
		subscribed := slices.Contains(m.com.Hubs().GossipGroups(types.OperatorIndex(i)), int(msg.Topic))
		if i != msg.from && (subscribed || msg.Topic == hotshot.GlobalTopic) {
			m.step(i, from, hotshot.Gossiped{Topic: msg.Topic, Received: e.(hotshot.Received)})
		}
	}
}

func (m *mesh) run(taus uint64) {
	for end := m.nowMs + taus*m.cfg.TauMs; m.nowMs < end; m.nowMs += m.cfg.TauMs / 8 {
		queue := m.queue
		m.queue = nil
		for _, msg := range queue {
			m.deliver(msg)
		}
		for i, n := range m.nodes {
			for kind := range hotshot.TimerGossip + 1 {
				if timer, set := n.timers[kind]; set && timer.AfterMs <= m.nowMs {
					delete(n.timers, kind)
					m.step(i, "", hotshot.TimerFired{Timer: timer.Timer})
				}
			}
		}
	}
}

func (m *mesh) requireEraAfter(era types.Era) {
	m.t.Helper()
	for i, n := range m.nodes {
		if n.machine.Rank().Era <= era {
			m.t.Errorf("node %d is still in era %d", i, n.machine.Rank().Era)
		}
	}
}

// After the outage, each node's heaviest aggregate is its own signature.
func TestGossipMergesAggregatesOfEqualStake(t *testing.T) {
	m, outage := newMesh(t, 16, 16), true
	m.isLost = func(meshMessage) bool { return outage }
	m.run(16)
	outage = false
	m.run(40)
	m.requireEraAfter(0)
}

// In era 3 every operator has a lane, so there is no timeout, and each of the five nodes is needed.
func TestFallbackOverGossipEndsAlthoughANodeRestarts(t *testing.T) {
	for name, crashes := range map[string]func(types.Message) (crash, lost bool){
		"after its lane is done": func(msg types.Message) (bool, bool) {
			done, ok := msg.(*types.LaneDoneMsg)
			return ok && done.Cert.Slot.Era == 3, false
		},
		"before its vote is sent": func(msg types.Message) (bool, bool) {
			sum, ok := msg.(*types.SumMsg)
			ok = ok && sum.Slot().Era == 3 && sum.Slot().Lane != 0
			return ok, ok
		},
	} {
		t.Run(name, func(t *testing.T) {
			m, crashed := newMesh(t, 7, 5), -1
			m.isLost = func(msg meshMessage) bool {
				crash, lost := crashes(msg.Message)
				if !crash || crashed >= 0 {
					return false
				}
				crashed, m.nodes[msg.from].machine = msg.from, nil
				return lost
			}
			if m.run(100); crashed < 0 {
				t.Fatal("no node reached era 3")
			}
			m.start(crashed)
			m.run(100)
			m.requireEraAfter(3)
		})
	}
}

func TestLaneIsStoredAndPassedOnWithTheTableOfItsPayload(t *testing.T) {
	m := newMesh(t, 7, 7)
	var p *types.ProposalMsg
	var owner int
	m.isLost = func(msg meshMessage) bool {
		proposal, ok := msg.Message.(*types.ProposalMsg)
		if ok = ok && proposal.Block.Height == 2; ok && p == nil { // The first block has no room for a batch.
			p, owner = proposal, msg.from
		}
		return ok
	}
	m.run(18)
	b, other := *p.Block, (owner+1)%7
	b.Header.Payload, b.Header.PayloadSize, b.Namespaces = types.Hash{1}, 20, []types.Namespace{{ID: 1, End: 20}}
	b.DA = types.OverdueCert(types.Signed[types.Overdue]{Body: types.Overdue{Payload: b.Header.Payload},
		Sig: types.Signature{1}})
	b.Header.DACert = b.DA.Hash()
	m.deliver(meshMessage{owner, hotshot.Gossip{Topic: hotshot.GlobalTopic,
		Message: &types.ProposalMsg{Block: &b, Sig: types.Signature{99}, HandOver: p.HandOver}}})
	table := []types.Namespace{{ID: 2, End: 20, Count: 1}}
	p = nil
	m.step(other, "", hotshot.LanePayloadStored{Block: b.Hash(), Namespaces: table})
	stored := m.nodes[other].disk.Blocks
	if p == nil || !slices.Equal(p.Block.Namespaces, table) || !slices.Equal(stored[len(stored)-1].Namespaces, table) {
		t.Fatalf("published %+v and stored %+v", p, stored[len(stored)-1])
	}
}

package aggregator_test

import (
	"cmp"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// hubEpoch is the first epoch whose stake table is not the genesis table.
const hubEpoch = 2

// registered lists the operators of the genesis table.
var registered = []types.OperatorIndex{0, 1, 2, 3}

// hubTransaction is the payload of every block in hubEpoch.
var hubTransaction = payload.Transaction{Namespace: 42, Data: []byte("ordered by hubs")}

// hubNetwork builds a chain with real state machines and real keys. The registered operators run epochs 0 and 1. The
// next stake table has hubs, each of which runs a machine. A leaf has no machine. It signs the first copy of each
// proposal, and sends that vote to the hubs of its group.
type hubNetwork struct {
	t        *testing.T
	cfg      hotshot.Config
	verifier *verify.Verifier
	tables   verify.FixedCommittees // Indexed by epoch.
	next     *committee.Committee   // The stake table that every epoch root names.
	dialable types.OperatorSet
	keys     map[types.Address]*bls.SecretKey // An operator without a key is offline, and cannot be a hub.
	l1       types.L1Ref
	payload  hotshot.Payload
	raw      []byte       // The bytes of payload.
	roots    []types.Hash // The Merkle roots of its shards.

	nowMs    uint64
	nodes    map[types.OperatorIndex]*hubNode
	messages []hubMessage
	timers   []hubTimer
	voted    map[types.OperatorIndex]types.Slot // The last vote of each leaf.

	chain *apitest.Chain
	tip   hotshot.Decided
	certs map[types.Hash]types.QC
	parts map[types.Hash][]types.Part // The aggregates that a leader added up for each block.
}

type hubNode struct {
	*hotshot.Machine
	operator types.Address
	record   *hotshot.Record
}

type hubMessage struct {
	to    *hubNode
	from  hotshot.Peer
	event hotshot.Event
}

type hubTimer struct {
	hotshot.Timer
	node *hubNode
	atMs uint64
}

// runHubNetwork runs the network until the block at a height is final.
func runHubNetwork(t *testing.T, f *avstest.Fixture, next *committee.Committee, keys map[types.Address]*bls.SecretKey,
	until types.Height) *hubNetwork {
	t.Helper()
	n := newHubNetwork(t, f, next, keys)
	first, err := f.Start.Committee(0)
	must(t, err)
	n.addTable(first, hotshot.Plan{Protocol: types.ProtocolHubs}, first.Seed())
	n.startNodes(first, registered, hotshot.DiskState{Record: hotshot.NewRecord(f.Start.Block.Hash())})
	for n.tip.Block.Height < until {
		n.deliverNext()
	}
	n.fillChain()
	return n
}

func newHubNetwork(t *testing.T, f *avstest.Fixture, next *committee.Committee,
	keys map[types.Address]*bls.SecretKey) *hubNetwork {
	t.Helper()
	start := f.Start
	n := &hubNetwork{t: t, next: next, keys: keys, tip: hotshot.Decided{Block: start.Block},
		voted: map[types.OperatorIndex]types.Slot{}, certs: map[types.Hash]types.QC{},
		parts: map[types.Hash][]types.Part{}}
	n.chain = &apitest.Chain{Domain: start.Domain, Epochs: start.Params, Blocks: []*types.Block{start.Block},
		Tables: map[types.Epoch]*committee.Committee{}}
	n.cfg = hotshot.Config{Genesis: start.Block, Params: start.Params, Protocol: types.ProtocolHubs,
		Committees: &n.tables, Crypto: verify.BLS{}, TauMs: 2000, HubsFrom: uint16(next.N())}
	n.verifier = verify.New(verify.Config{Domain: start.Domain, Genesis: start.Block.Hash(), Committees: &n.tables,
		Crypto: verify.BLS{}, Params: start.Params})
	sockets := make([]string, next.N())
	for i, m := range next.Members() {
		if keys[m.Operator] != nil && i%3 != 0 {
			sockets[i] = "socket"
		}
	}
	n.dialable = committee.Dialable(sockets)
	head, err := f.L1.Client().HeaderByNumber(t.Context(), nil)
	must(t, err)
	n.nowMs = head.Time * 1000
	n.l1, err = f.Chain.Finalized(t.Context())
	must(t, err)
	n.encodePayload()
	return n
}

func (n *hubNetwork) encodePayload() {
	raw, namespaces, err := payload.Build([]payload.Transaction{hubTransaction}, savoiardi.MaxPayload)
	must(n.t, err)
	code, err := savoiardi.NewParams(n.next.Weights())
	must(n.t, err)
	encoder, err := savoiardi.NewEncoder(code)
	must(n.t, err)
	claim, err := encoder.Encode(raw, payload.HashTable(namespaces), code.KeepNone())
	must(n.t, err)
	n.payload = hotshot.Payload{Commitment: claim.Commitment, Size: uint64(len(raw)), Namespaces: namespaces}
	n.raw, n.roots = raw, encoder.ShardRoots()
}

// fillChain gives each final block its certificate and its payload.
func (n *hubNetwork) fillChain() {
	c := n.chain
	c.Payloads, c.Roots = make([][]byte, len(c.Blocks)), make([][]types.Hash, len(c.Blocks))
	for h, b := range c.Blocks {
		if c.Certs = append(c.Certs, n.certs[b.Hash()]); b.Header.PayloadSize > 0 {
			c.Payloads[h], c.Roots[h] = n.raw, n.roots
		}
	}
}

func (n *hubNetwork) addTable(table *committee.Committee, plan hotshot.Plan, seed types.Hash) {
	table = table.WithEpoch(plan.Epoch, seed).WithTerms(committee.Terms{ReadAt: plan.L1, Expires: table.Expires(),
		CoinSeed: plan.CoinSeed, Protocol: plan.Protocol, Dialable: plan.Dialable})
	n.tables, n.chain.Tables[plan.Epoch], n.chain.Committee = append(n.tables, table), table, table
}

// startNodes replaces all machines with those of the given operators.
func (n *hubNetwork) startNodes(table *committee.Committee, operators []types.OperatorIndex, disk hotshot.DiskState) {
	n.nodes, n.messages, n.timers = map[types.OperatorIndex]*hubNode{}, nil, nil
	for _, i := range operators {
		cfg := n.cfg
		cfg.Operator = table.Operator(i)
		m, err := hotshot.New(cfg, disk)
		must(n.t, err)
		n.nodes[i] = &hubNode{Machine: m, operator: cfg.Operator}
		n.messages = append(n.messages, hubMessage{to: n.nodes[i], event: hotshot.Start{}},
			hubMessage{to: n.nodes[i], event: hotshot.L1Finalized{L1: []types.L1Ref{n.l1}}})
	}
}

// deliverNext delivers the oldest message. If there is none, it fires the earliest timer.
func (n *hubNetwork) deliverNext() {
	if len(n.messages) > 0 {
		m := n.messages[0]
		n.messages = n.messages[1:]
		n.step(m.to, m.from, m.event)
		return
	}
	timer := slices.MinFunc(n.timers, func(a, b hubTimer) int { return cmp.Compare(a.atMs, b.atMs) })
	if timer.Kind == hotshot.TimerView {
		n.t.Fatalf("view %s has timed out", timer.Slot)
	}
	n.nowMs, n.timers = timer.atMs, slices.DeleteFunc(n.timers, func(o hubTimer) bool { return o == timer })
	n.step(timer.node, "", hotshot.TimerFired{Timer: timer.Timer})
}

// step passes an event to a machine, and then the responses to all of its local requests.
func (n *hubNetwork) step(node *hubNode, from hotshot.Peer, event hotshot.Event) {
	effects, err := node.Step(hotshot.Input{NowMs: n.nowMs, From: from, Event: event})
	must(n.t, err)
	var responses []hotshot.Event
	for _, e := range effects {
		n.perform(node, e)
		if response := n.respond(node, e); response != nil {
			responses = append(responses, response)
		}
	}
	for _, response := range responses {
		n.step(node, "", response)
	}
}

// perform handles the effects that have no response.
func (n *hubNetwork) perform(node *hubNode, effect hotshot.Effect) {
	switch e := effect.(type) {
	case hotshot.Send:
		n.send(node.operator, e.To, e.Message)
	case hotshot.Relay:
		n.send(node.operator, e.To, e.Proposal)
	case hotshot.Broadcast: // Hubs do not broadcast.
		n.send(node.operator, registered, e.Message)
	case hotshot.ServeLeaves:
		n.voteAtLeaves(e)
	case hotshot.Persist:
		node.record = e.Record
	case hotshot.SetTimer:
		n.timers = slices.DeleteFunc(n.timers, func(o hubTimer) bool {
			return o.node == node && o.Kind == e.Timer.Kind
		})
		n.timers = append(n.timers, hubTimer{e.Timer, node, n.nowMs + e.AfterMs})
	case hotshot.Decide:
		for _, d := range e.Blocks {
			if d.Block.Height > n.tip.Block.Height {
				n.tip, n.chain.Blocks = d, append(n.chain.Blocks, d.Block)
			}
		}
	}
}

// respond returns the response to a request, or nil if it gets none.
func (n *hubNetwork) respond(node *hubNode, effect hotshot.Effect) hotshot.Event {
	switch e := effect.(type) {
	case hotshot.Sign:
		sig := n.keys[node.operator].Sign(n.chain.Domain.Digest(e.Statement))
		return hotshot.Signed{Statement: e.Statement, Sig: sig}
	case hotshot.BuildPayload:
		p := hotshot.Payload{Commitment: savoiardi.EmptyCommitment}
		if e.Slot.Epoch == hubEpoch {
			p = n.payload
		}
		p.Slot, p.Parent = e.Slot, e.Parent
		return p
	case hotshot.ObtainShares:
		return hotshot.SharesAvailable{Block: e.Hash}
	case hotshot.Certify:
		out, err := e.Answer(n.verifier)
		must(n.t, err)
		if out.QC != nil {
			n.certs[e.Vote.Block], n.parts[e.Vote.Block] = *out.QC.Value(), e.Parts
		}
		return out
	case hotshot.ReadTable:
		return hotshot.TableRead{Epoch: e.Epoch, L1: e.L1, Table: n.next.Commitment(), Size: n.next.N(),
			Dialable: n.dialable}
	case hotshot.OpenEpoch:
		return n.openEpoch(node, e)
	}
	return nil
}

// openEpoch lets a registered operator continue in epoch 1. After that epoch, the hubs continue from its state.
func (n *hubNetwork) openEpoch(node *hubNode, e hotshot.OpenEpoch) hotshot.Event {
	if e.Plan.Epoch < hubEpoch {
		n.addTable(n.chain.Tables[0], e.Plan, e.Seed)
		return hotshot.EpochOpened{Epoch: e.Plan.Epoch}
	}
	n.addTable(n.next, e.Plan, e.Seed)
	table, tip := n.chain.Committee, n.tip
	if table.Hubs() == nil {
		n.t.Fatalf("epoch %d has no hubs", e.Plan.Epoch)
	}
	n.startNodes(table, table.Hubs().All(), hotshot.DiskState{Record: node.record, Tip: &tip})
	return nil
}

// send encodes and verifies a message once, and queues it for those receivers that run a machine.
func (n *hubNetwork) send(from types.Address, to []types.OperatorIndex, m types.Message) {
	event, err := hotshot.Decode(n.verifier, types.EncodeMessage(m))
	must(n.t, err)
	for _, i := range to {
		if node := n.nodes[i]; node != nil && node.operator != from {
			n.messages = append(n.messages, hubMessage{node, hotshot.PeerOf(from), event})
		}
	}
}

func (n *hubNetwork) voteAtLeaves(e hotshot.ServeLeaves) {
	table, b := n.chain.Committee, e.Proposal.Block
	vote := types.Vote{Slot: b.Slot, Block: e.Hash, Justify: b.Words.Justify.Rank()}
	for _, i := range e.To {
		key := n.keys[table.Operator(i)]
		if key == nil || n.voted[i] == b.Slot {
			continue
		}
		n.voted[i] = b.Slot
		n.send(table.Operator(i), table.Hubs().Peers(i), &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: vote,
			Signer: i, Sig: key.Sign(n.chain.Domain.Digest(vote))}})
	}
}

package sim

import (
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// Links models the network of a large committee with hubs (docs/internals/hubs-performance.md). Each node has one queue
// for its uplink, one for its downlink and one for its processor. Packets are never lost, and there is no slow start.
// Payloads and batches are only sizes.
//
// It requires Config.Costs, Config.DelayMs hubs in every epoch, and stakes that do not change. The only faults are
// offline operators, forged aggregates and censoring hubs.
type Links struct {
	KB        uint64 // The speed of every node's link in each direction, in kB/s.
	BatchKB   uint64 // The part of KB that batches occupy at a hub.
	LoadKB    uint64 // The transactions that are submitted, in kB/s.
	NoteBytes int    // The size of the batch references that hubs receive with a proposal.
	EncodeNs  uint64 // The time in which a hub builds and encodes a payload.
	// FailedView takes the leader of that view offline when it is about to propose. The hubs in Config.Down fail no
	// view, because they are suspended from the start.
	FailedView types.View
	// Unsuspended makes the hubs in Config.Down lead, as they do at the start of an epoch.
	Unsuspended bool
	// Forgers claim the whole group in each aggregate of votes that they send, with an invalid signature.
	Forgers types.Bitmap
	// NewHubBlocks extends the run until that many blocks of the era after the first fallback era are final. It is a
	// violation if that era ends first.
	NewHubBlocks int
}

// LinkResult holds the measurements of a run with Links.
type LinkResult struct {
	// SpreadMs has the times in which the first global gossip message reached the nodes, in ascending order.
	SpreadMs []uint64

	Blocks      []BlockTimes // The finalized blocks, starting at height 1.
	Nodes       []NodeLoad   // The totals of each operator.
	Gossip      []NodeLoad   // The part of Nodes that is for sending, receiving and verifying gossip.
	OfflineHubs int
}

// BlockTimes holds the times of a block, in milliseconds since the start.
type BlockTimes struct {
	Epoch   types.Epoch
	Era     types.Era
	View    types.View
	Payload types.Hash
	BuiltMs uint64   // When the leader selected the transactions.
	FinalMs []uint64 // When each node finalized the block, in ascending order.
	Bytes   uint64   // The bytes that all nodes had sent by BuiltMs, excluding batches.
}

// NodeLoad is the work of one node, excluding batches.
type NodeLoad struct {
	Hub      bool
	Up, Down uint64 // Bytes on the wire.
	CPU      uint64 // Nanoseconds.
}

// Each packet carries up to packetBytes of a frame, and adds packetOverhead for IP, TCP, TLS and multiplexing.
const (
	packetBytes    = 1400
	packetOverhead = 100
)

// shareFrameBytes is what the frame of a proposal adds to the message, the note and the share.
const shareFrameBytes = 10

// linkModel is the state of a run with Links. Its methods for hooks do nothing if it is nil.
type linkModel struct {
	Links
	w       *Simulation
	code    *savoiardi.Params
	decoded map[string]*wireMessage // The messages that several replicas may send, by frame.
	numbers map[claimID]uint32      // The results of numberOf.
	built   map[types.Slot]BlockTimes
	sent    uint64
	gossip  gossipModel
}

// startLinks sets up the model, if the configuration has one.
func (si *Simulation) startLinks() error {
	cfg, e := &si.cfg, si.epochs[0]
	if cfg.Links == nil {
		return nil
	}
	if cfg.Costs == nil || cfg.DelayMs == 0 || cfg.Churn || e.table.Hubs() == nil || cfg.Links.BatchKB >= cfg.Links.KB {
		return errors.New("the link model needs costs, a fixed delay, fixed stakes, hubs, and KB above BatchKB")
	}
	code, err := savoiardi.NewParams(e.table.Weights())
	if err != nil {
		return fmt.Errorf("compute the sizes of shares: %w", err)
	}
	n := len(cfg.Operators.members)
	si.links = &linkModel{Links: *cfg.Links, w: si, code: code, decoded: map[string]*wireMessage{},
		numbers: map[claimID]uint32{}, built: map[types.Slot]BlockTimes{}}
	si.res.Links = &LinkResult{Nodes: make([]NodeLoad, n), Gossip: make([]NodeLoad, n)}
	for _, i := range e.table.Hubs().All() {
		si.res.Links.Nodes[e.operatorOf[i]].Hub = true
	}
	si.links.suspendOfflineHubs()
	return nil
}

// suspendOfflineHubs starts all replicas with the schedule that they would have after each offline hub failed a view.
func (l *linkModel) suspendOfflineHubs() {
	w, e := l.w, l.w.epochs[0]
	lead := committee.Leaders{ClockMs: startMs}
	for _, i := range e.table.Hubs().All() {
		if w.replicaOf(e.operatorOf[i]) == nil && !l.Unsuspended {
			s := committee.Suspension{Operator: e.table.Operator(i), SinceMs: startMs}
			lead.Suspended = append(lead.Suspended, s)
		}
	}
	hash := w.genesis.Hash()
	tip := &hotshot.Decided{Block: w.genesis, Hash: hash, Tree: types.EmptyTree().Append(hash),
		Agenda: hotshot.FirstAgenda(w.genesis, w.protocol).WithHubs(w.cfg.HubsFrom, e.table.Dialable())}
	tip.Agenda.Leaders, w.oracle.lead, w.res.Links.OfflineHubs = &lead, lead, len(lead.Suspended)
	for _, r := range w.replicas {
		r.disk.tip = tip
	}
}

// send uploads a message to each recipient in turn. Offline recipients cost nothing, because they are not connected.
func (l *linkModel) send(from *replica, m types.Message, members []types.OperatorIndex) {
	w, e := l.w, l.w.epochs[m.Epoch()]
	if votes, ok := m.(*types.GroupVotesMsg); ok && l.Forgers.Has(from.op) {
		m = forgedForWholeGroup(e.table.Hubs(), *votes)
	}
	msg := l.decode(from, m)
	for _, i := range members {
		to := w.replicaOf(e.operatorOf[i])
		if msg == nil || to == nil || to.away || !w.mayReach(from, to, m) {
			continue
		}
		size := msg.size
		if p, ok := m.(*types.ProposalMsg); ok && to.isHub {
			size += shareFrameBytes + l.NoteBytes
		} else if ok {
			size += shareFrameBytes + l.code.ShareLen(i, p.Block.Header.PayloadSize)
		}
		l.transmit(from, to, size, func() { l.process(from, to, msg, size) })
	}
}

func forgedForWholeGroup(h *committee.Hubs, votes types.GroupVotesMsg) *types.GroupVotesMsg {
	first, end := h.Members(h.GroupOf(votes.Signers.Max() - 1))
	votes.Signers = nil
	for i := first; i < end; i++ {
		votes.Signers = votes.Signers.With(i)
	}
	votes.Sig[40] += byte(1 + votes.From%255)
	return &votes
}

// transmit passes a frame through the sender's processor and uplink and the receiver's downlink, and then calls done.
func (l *linkModel) transmit(from, to *replica, size int, done func()) {
	w, bytes := l.w, l.upload(from, to, size)
	w.after((from.sending+999)/1000-w.nowMs+w.cfg.DelayMs+w.linkDelay(from, to), func() {
		to.receiving = max(to.receiving, w.nowMs*1000) + l.micros(to, bytes)
		l.after(to.receiving/1000-w.nowMs, done)
	})
}

// upload passes a frame through the sender's processor and uplink, and returns its size on the wire.
func (l *linkModel) upload(from, to *replica, size int) uint64 {
	w, bytes := l.w, wireBytes(size)
	w.res.Links.Nodes[from.op].Up += bytes
	w.res.Links.Nodes[to.op].Down += bytes
	w.res.Messages, l.sent = w.res.Messages+1, l.sent+bytes
	from.addWork(Voting, w.costs.costs.frame(size))
	from.sending = max(from.sending, from.busy/1000) + l.micros(from, bytes)
	return bytes
}

func wireBytes(size int) uint64 { return uint64(size + packetOverhead*(1+size/packetBytes)) }

// micros returns the time for which the bytes occupy one direction of a replica's link.
func (l *linkModel) micros(r *replica, bytes uint64) uint64 {
	if r.isHub {
		return bytes * 1000 / (l.KB - l.BatchKB)
	}
	return bytes * 1000 / l.KB
}

// process charges for a received message and delivers it.
func (l *linkModel) process(from, to *replica, msg *wireMessage, size int) {
	cost := l.w.costs.costs.frame(size) + l.checkCost(to, msg)
	l.after(to.addWork(Voting, cost), func() { to.receive(from, msg) })
}

// after is like Simulation.after, but saves the event if there is no delay.
func (l *linkModel) after(ms uint64, do func()) {
	if ms == 0 {
		do()
		return
	}
	l.w.after(ms, do)
}

// roundTrip returns the latency that the two links add to a request. Requests are rare, and use no bandwidth.
func (l *linkModel) roundTrip(a, b *replica) uint64 {
	if l == nil {
		return 0
	}
	return 2 * l.w.linkDelay(a, b)
}

// buildPayload responds with the load that has been submitted since the previous block was built. Transactions that
// arrived during an earlier era are not modeled.
func (l *linkModel) buildPayload(r *replica, e hotshot.BuildPayload) {
	if e.Slot == (types.Slot{View: l.FailedView}) {
		r.away = true
		r.crash()
		return
	}
	w, sinceMs, atMs := l.w, uint64(0), l.w.nowMs-startMs
	if len(e.Undecided) > 0 {
		sinceMs = l.built[e.Undecided[0].Block.Slot].BuiltMs
	}
	if sinceMs == 0 && atMs > w.cfg.TauMs || e.Slot.View == 1 && e.Slot.Era > 0 {
		sinceMs = atMs
	}
	l.built[e.Slot] = BlockTimes{BuiltMs: atMs, Bytes: l.sent}
	size := min(max(1, l.LoadKB*(atMs-sinceMs)), w.params.MaxPayload)
	r.addWork(Leading, l.EncodeNs)
	r.addWait(w.costs.costs.Record)
	r.answerAfter(0, hotshot.Payload{Slot: e.Slot, Parent: e.Parent, Size: size,
		Commitment: types.Keccak(fmt.Append(nil, e.Slot)),
		Namespaces: []types.Namespace{{ID: 1, End: uint32(size), Count: 1}}})
}

// obtainShare syncs a share to disk. A hub first computes it from the batches, and a leaf got it with the proposal.
// For a lane, every node fetches the whole payload.
func (l *linkModel) obtainShare(r *replica, e hotshot.ObtainShares) {
	if e.Block.Slot.Lane != 0 {
		l.fetchPayload(r, e.From, e.Block.Header.Payload, hotshot.SharesAvailable{Block: e.Hash})
		return
	}
	if r.isHub {
		r.addWork(Gathering, l.EncodeNs)
	}
	r.addWait(l.w.costs.costs.Record)
	r.answerAfter(0, hotshot.SharesAvailable{Block: e.Hash})
}

// newHubsGoal returns the height that Links.NewHubBlocks requires, or one beyond the chain if that is not known yet.
func (l *linkModel) newHubsGoal() types.Height {
	if l == nil || l.NewHubBlocks == 0 {
		return 0
	}
	if l.w.res.Era > 2 {
		l.w.violate("liveness: the new hubs were replaced before %d of their blocks were final", l.NewHubBlocks)
	}
	blocks := l.w.res.Links.Blocks
	before := len(blocks)
	for before > 0 && blocks[before-1].Era == 2 {
		before--
	}
	return types.Height(before + l.NewHubBlocks)
}

// noteFinal records that one more replica has finalized a block.
func (l *linkModel) noteFinal(d *hotshot.Decided) {
	if l == nil {
		return
	}
	res := l.w.res.Links
	if int(d.Block.Height) > len(res.Blocks) {
		times := l.built[d.Block.Slot]
		s := d.Block.Slot
		times.Epoch, times.Era, times.View, times.Payload = s.Epoch, s.Era, s.View, d.Block.Header.Payload
		res.Blocks = append(res.Blocks, times)
	}
	b := &res.Blocks[d.Block.Height-1]
	b.FinalMs = append(b.FinalMs, l.w.nowMs-startMs)
}

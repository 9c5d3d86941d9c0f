package simulation

import (
	"context"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/testutil/simnet"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
	"github.com/espresso-avs/espresso/operator/p2p"
)

const (
	signedFrameTag = 0x80                  // The first byte of a proposal that travels down the tree.
	frameOverhead  = 100                   // The bytes that TCP, TLS and the multiplexer add to a message.
	crowdPoll      = 10 * time.Millisecond // How often a waiting peer checks for batches.
)

// crowdPeer is one simulated operator of a crowd.
type crowdPeer struct {
	c       *crowd
	index   types.OperatorIndex
	address types.Address
	network *p2p.Network
	machine *hotshot.Machine
	timers  map[hotshot.TimerKind]*hotshot.Timer
	busy    [2]time.Time // Until then, the uplink sends consensus messages and pieces.

	pieces            map[types.Hash]int  // The pieces that have arrived, by the ID of their header.
	requested         map[types.Hash]bool // The headers that have arrived, by ID.
	stored, certified map[types.Hash]bool // By the digest of the batch.
}

// crowdPayload describes a payload that a simulated leader has built.
type crowdPayload struct {
	refs []batch.Ref
	txs  []types.Hash
}

// Sign, Self and Verify let the peer's network admit the real node without checking a signature.
func (p *crowdPeer) Sign(types.Statement) (types.Signature, error)             { return p.c.sig, nil }
func (p *crowdPeer) Self() (types.Epoch, types.Address, bool)                  { return 0, p.address, true }
func (*crowdPeer) Verify(types.Address, types.PeerAuth, types.Signature) error { return nil }

// receive handles a frame from the real node. It ignores those for soundness and full certificates.
func (p *crowdPeer) receive(_ context.Context, from types.Address, class p2p.Class, frame []byte) error {
	c, message := p.c, frame
	c.mu.Lock()
	defer c.mu.Unlock()
	if class == p2p.ClassPiece || class == p2p.ClassBatch {
		return p.receiveBatchMessage(frame)
	}
	var note []byte
	if class == p2p.ClassBulk {
		if frame[0] == signedFrameTag {
			r := types.NewReader(frame[1:])
			r.Var(len(frame))
			message = frame[len(frame)-r.Len():]
		}
		proposal, err := availability.DecodeProposal(message, len(message))
		c.w.must(err)
		message, note = proposal.Message, proposal.Note
	}
	event, err := hotshot.Decode(c.verifier, message)
	if e, ok := event.(hotshot.Received); ok {
		if m, ok := e.Message.Value().(*types.ProposalMsg); ok {
			c.noteProposal(m.Block, frame, note)
		}
	}
	if err == nil && p.machine != nil {
		p.step(hotshot.PeerOf(from), event)
	}
	return nil
}

// noteProposal retains the frame of a proposal from the real node, and the batch references of its own payloads.
func (c *crowd) noteProposal(b *types.Block, frame, encodedNote []byte) {
	if frame[0] == signedFrameTag {
		c.frames[b.Hash()] = frame
	}
	if b.Header.PayloadSize > 0 && c.payloads[b.Header.Payload] == nil {
		note, err := batch.DecodeNote(encodedNote)
		c.w.must(err)
		c.payloads[b.Header.Payload] = &crowdPayload{refs: note.Refs}
	}
}

// receiveBatchMessage handles the real node's request to sign a batch, or its certificate. A piece is forwarded to all
// other peers.
func (p *crowdPeer) receiveBatchMessage(frame []byte) error {
	m, err := twohop.Decode(frame)
	if err != nil {
		return err
	}
	if m.Kind == twohop.KindCertificate {
		cert, err := batch.DecodeCertificate(m.Certificate)
		if err == nil {
			p.certified[cert.Payload] = true
		}
		return err
	}
	id, c := m.Header.ID(), p.c
	c.batches[id], p.requested[id] = &m.Header, true
	if len(m.Piece.Body) == 0 {
		p.addPieces(id, 0)
		return nil
	}
	p.addPieces(id, 1)
	for j := 1; j < c.n && m.Header.Needed > 1; j++ {
		if to := c.peers[(int(p.index)+j)%c.n]; to != nil {
			c.after(p.transmit(to, len(m.Piece.Body)+len(id), true), func() { to.addPieces(id, 1) })
		}
	}
	return nil
}

// addPieces counts pieces, and signs for the batch once they are enough to restore it.
func (p *crowdPeer) addPieces(id types.Hash, count int) {
	p.pieces[id] += count
	if h := p.c.batches[id]; p.requested[id] && p.pieces[id] >= h.Needed && !p.stored[h.Digest] {
		p.stored[h.Digest] = true
		m := twohop.Message{Kind: twohop.KindSignature, ID: id, Signature: p.c.sig}
		p.network.Send(p.c.table.Operator(0), p2p.ClassBatch, m.Encode())
	}
}

// transmit occupies the uplink, and returns the time until a message has arrived. Pieces wait for all other messages.
func (p *crowdPeer) transmit(to *crowdPeer, size int, piece bool) time.Duration {
	took, now := time.Duration(float64(size+frameOverhead)*8000/p.c.w.setup.mbit), time.Now()
	queue := func(i int) time.Duration {
		p.busy[i] = now.Add(max(0, p.busy[i].Sub(now)) + took)
		return p.busy[i].Sub(now)
	}
	wait := queue(1)
	if !piece {
		wait = queue(0)
	}
	return wait + simnet.WideArea(int(p.index), int(to.index))
}

func (p *crowdPeer) step(from hotshot.Peer, event hotshot.Event) {
	effects, err := p.machine.Step(hotshot.Input{NowMs: uint64(time.Now().UnixMilli()), From: from, Event: event})
	p.c.w.must(err)
	for _, e := range effects {
		p.perform(e)
	}
}

func (p *crowdPeer) perform(effect hotshot.Effect) {
	c := p.c
	answer := func(e hotshot.Event) { c.after(0, func() { p.step("", e) }) }
	switch e := effect.(type) {
	case hotshot.Store:
		c.blocks[e.Hash] = e.Block
	case hotshot.Sign:
		answer(hotshot.Signed{Statement: e.Statement, Sig: c.sig})
	case hotshot.Send:
		p.send(e.To, e.Message)
	case hotshot.Relay:
		p.send(e.To, e.Proposal)
	case hotshot.Broadcast:
		p.send(slices.Collect(types.Bitmap(slices.Repeat([]byte{0xff}, c.n/8+1)).All())[:c.n], e.Message)
	case hotshot.SetTimer:
		p.timers[e.Timer.Kind] = &e.Timer
		c.after(time.Duration(e.AfterMs)*time.Millisecond, func() {
			if p.timers[e.Timer.Kind] == &e.Timer {
				p.step("", hotshot.TimerFired{Timer: e.Timer})
			}
		})
	case hotshot.Certify:
		result, err := e.Answer(c.verifier)
		c.w.must(err)
		answer(result)
	case hotshot.BuildPayload:
		c.after(0, func() { p.buildPayload(e) })
	case hotshot.ObtainShares:
		c.after(0, func() { p.awaitBatches(e) })
	case hotshot.FetchBlock:
		if b := c.blocks[e.Block]; b != nil {
			v, err := c.verifier.Block(b)
			c.w.must(err)
			fetched := hotshot.BlocksFetched{Blocks: []verify.Verified[*types.Block]{v}}
			c.after(100*time.Millisecond, func() { p.step("", fetched) }) // This is the mean round trip.
		}
	}
}

// send sends a message to the real node over the connection, and to other peers in memory.
func (p *crowdPeer) send(to []types.OperatorIndex, m types.Message) {
	c, frame, class := p.c, types.EncodeMessage(m), p2p.ClassConsensus
	event, err := hotshot.Decode(c.verifier, frame)
	c.w.must(err)
	if proposal, ok := m.(*types.ProposalMsg); ok {
		frame, class = p.proposalFrame(proposal.Block, frame), p2p.ClassBulk
	}
	for _, i := range to {
		if peer := c.peers[i]; i == 0 {
			p.network.Send(c.table.Operator(0), class, frame)
		} else if peer != nil && peer != p {
			c.after(p.transmit(peer, len(frame), false), func() { peer.step(hotshot.PeerOf(p.address), event) })
		}
	}
}

// proposalFrame returns the frame of a proposal, which its proposer signs when it first sends it.
func (p *crowdPeer) proposalFrame(b *types.Block, message []byte) []byte {
	hash := b.Hash()
	if p.c.frames[hash] == nil && b.Header.Proposer == p.index {
		var note batch.Note
		if built := p.c.payloads[b.Header.Payload]; built != nil {
			note.Refs = built.refs
		}
		body := availability.EncodeProposal(availability.ProposalWithShare{Message: message, Note: note.Encode()})
		sig, err := p.network.SignFrame(body)
		p.c.w.must(err)
		w := types.Writer{}
		w.U8(signedFrameTag)
		w.Var(sig)
		w.Raw(body)
		p.c.frames[hash] = w.Bytes()
	}
	return p.c.frames[hash]
}

// buildPayload proposes the pending certified batches. It takes their contents from the real node, but only once their
// certificates have reached this peer.
func (p *crowdPeer) buildPayload(r hotshot.BuildPayload) {
	c := p.c
	node := c.node
	if node == nil || p.machine.Rank() != r.Slot.Rank() {
		return // The state machine proposes an empty block if its view is still the current one.
	}
	var ancestors []types.Hash // The blocks with transactions that the real node still considers pending.
	for b := c.blocks[r.Parent]; b != nil && b.Height > node.Progress.IndexedHeight(); b = c.blocks[b.Parent] {
		if built := c.payloads[b.Header.Payload]; built != nil {
			ancestors = append(ancestors, b.Hash())
			if built.txs != nil { // The real node knows the transactions of its own blocks.
				node.Batches.NoteBlock(b.Hash(), batch.Tags(built.txs))
			}
		}
	}
	got, _, err := node.Batches.Propose(ancestors, operator.DefaultConfig().Payload.MaxBytes)
	c.w.must(err)
	out := hotshot.Payload{Slot: r.Slot, Parent: r.Parent, Commitment: c.w.start.Genesis.Header.Payload}
	if got != nil && !slices.ContainsFunc(got.Refs, func(ref batch.Ref) bool { return !p.certified[ref.Digest] }) {
		claim, err := c.encoder.Encode(got.Data, payload.HashTable(got.Table), c.encoder.Params().KeepNone())
		c.w.must(err)
		c.payloads[claim.Commitment] = &crowdPayload{got.Refs, got.Txs}
		out.Commitment, out.Size, out.Namespaces = claim.Commitment, claim.Size, got.Table
	} else if !r.Urgent {
		c.after(crowdPoll, func() { p.buildPayload(r) })
		return
	}
	p.step("", out)
}

// awaitBatches lets the peer vote once it has restored the batches of a proposal.
func (p *crowdPeer) awaitBatches(r hotshot.ObtainShares) {
	built := p.c.payloads[r.Block.Header.Payload]
	if built == nil || !slices.ContainsFunc(built.refs, func(ref batch.Ref) bool { return !p.stored[ref.Digest] }) {
		p.step("", hotshot.SharesAvailable{Block: r.Hash})
	} else if p.machine.Rank() == r.Block.Slot.Rank() {
		p.c.after(crowdPoll, func() { p.awaitBatches(r) })
	}
}

// serveBlock responds to the real node's request for a block, without its ancestors.
func (p *crowdPeer) serveBlock(_ context.Context, _ p2p.Caller, request []byte) ([]byte, error) {
	p.c.mu.Lock()
	defer p.c.mu.Unlock()
	b := p.c.blocks[types.NewReader(request[1:]).Hash()]
	if b == nil {
		return nil, p2p.ErrNotFound
	}
	w := types.Writer{}
	w.Var(types.EncodeBlock(b))
	return w.Bytes(), nil
}

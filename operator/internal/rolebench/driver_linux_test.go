package rolebench

import (
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/p2p"
)

const (
	// A view has one step for each batch. The votes arrive in waves, in every fourth step of its second half. That is
	// as often as a hub sends its aggregate.
	steps = batchesPerBlock
	waves = (steps/2 + 3) / 4
	// stepTimeout is how long the driver waits for the node.
	stepTimeout = time.Minute
)

// driver plays all operators except the node.
type driver struct {
	scenario
	*chain
	t        *testing.T
	random   *rand.Rand
	self     types.OperatorIndex // The node.
	hubs     *committee.Hubs
	holders  verify.Committee // The hubs, as a committee that certifies batches.
	leaves   []types.OperatorIndex
	gateways int // The number of peers that only carry gossip.
	data     *availability.Layer
	node     *process
	socket   string
	peers    map[types.OperatorIndex]*p2p.Network
	tasks    sync.WaitGroup

	tip     *types.Block
	cert    types.QC // The certificate of tip.
	tree    types.Tree
	batches uint64

	mu        sync.Mutex // Guards the fields below.
	seen      []sentByNode
	sent      map[types.Hash]sentBatch
	certified []*batch.Batch
}

// sentByNode is what the node has sent in one view.
type sentByNode struct {
	vote         types.Vote
	groupVotes   int          // The signers of its largest aggregate.
	hubs, leaves types.Bitmap // The receivers of its proposals.
	block        *types.Block // Its own proposal.
	note         []byte
}

// discard is an availability.Store for a Layer that only encodes payloads.
type discard struct{ availability.Store }

func (discard) PutPayload(types.Epoch, types.Hash, ...[]byte) error { return nil }

func newDriver(t *testing.T, s scenario) *driver {
	d := &driver{scenario: s, chain: newChain(t, s), t: t, random: rand.New(rand.NewPCG(s.Seed, 0)),
		peers: map[types.OperatorIndex]*p2p.Network{}, sent: map[types.Hash]sentBatch{},
		seen: make([]sentByNode, warmUp+s.Blocks+2)}
	t.Cleanup(d.tasks.Wait)
	d.hubs, d.tip = d.table.Hubs(), d.start.Genesis
	d.cert, d.tree = types.HandOverQC(0, d.tip.Hash()), types.EmptyTree().Append(d.tip.Hash())
	d.self = d.chooseNode()
	d.leaves = d.hubs.Leaves(d.self)
	d.holders, _ = batches.NewHolders(verify.FixedCommittees{d.table}).Committee(0)
	var err error
	d.data, err = availability.New(availability.Config{Cores: 1}, discard{}, nil)
	must(t, err)
	must(t, d.data.Open(0, d.table.Weights(), availability.Membership{}))
	return d
}

// chooseNode returns a random leaf, or the hub that leads the most measured views. That hub does not lead in the
// warm-up, in the view after it, after the last view, or twice in a row.
func (d *driver) chooseNode() (best types.OperatorIndex) {
	if d.Role == "leaf" {
		return slices.DeleteFunc(d.shuffled(0, types.OperatorIndex(d.Operators), 0), d.hubs.Has)[0]
	}
	led := map[types.OperatorIndex]int{}
	for v := types.View(1); v <= warmUp+d.Blocks+1; v++ {
		if led[d.leader(v)]++; v <= warmUp+1 || v > warmUp+d.Blocks || d.leader(v) == d.leader(v-1) {
			led[d.leader(v)] -= int(d.Blocks)
		}
	}
	return slices.MaxFunc(d.hubs.All(), func(a, b types.OperatorIndex) int { return led[a] - led[b] })
}

// shuffled returns the indexes from first to end in random order, with one exception.
func (d *driver) shuffled(first, end, except types.OperatorIndex) (list []types.OperatorIndex) {
	for _, k := range d.random.Perm(int(end - first)) {
		if i := first + types.OperatorIndex(k); i != except {
			list = append(list, i)
		}
	}
	return list
}

// poll waits until done returns true.
func (d *driver) poll(action string, done func() bool) {
	d.t.Helper()
	for began := time.Now(); !done(); time.Sleep(5 * time.Millisecond) {
		if d.t.Failed() || time.Since(began) > stepTimeout {
			d.t.Fatalf("the node did not %s after block %d, and leads one of the next two: %t", action, d.tip.Height,
				d.collects(d.tip.Slot.View+1))
		}
	}
}

// await waits until the node has sent something in a view, and returns all that it has sent.
func (d *driver) await(v types.View, action string, done func(sentByNode) bool) (seen sentByNode) {
	d.t.Helper()
	d.poll(action, func() bool {
		d.mu.Lock()
		defer d.mu.Unlock()
		seen = d.seen[v]
		return done(seen)
	})
	return seen
}

// playView runs one view, which takes at least the block time. It also sends the batches for the next view.
func (d *driver) playView(v types.View) {
	began := time.Now()
	b := d.propose(v)
	vote := types.Vote{Slot: b.Slot, Block: b.Hash(), Justify: b.Words.Justify.Rank()}
	votes := d.newBallot(vote)
	for step := range steps {
		if d.addBatch(); step == steps/2 && v > warmUp { // The first view may time out while the peers connect.
			d.await(v, "vote", func(s sentByNode) bool { return s.vote == vote })
			d.await(v, "serve its leaves", func(s sentByNode) bool { return s.leaves.Count() == len(d.leaves) })
		}
		if after := step - steps/2; after >= 0 && after%4 == 0 && d.hubs.Has(d.self) {
			votes.sendWave(after / 4)
		}
		time.Sleep(time.Until(began.Add(d.BlockTime * time.Duration(step+1) / steps)))
	}
	d.awaitBatches()
	d.awaitGroupVotes(v)
	// The signers differ in each view, so the node cannot reuse their aggregate key.
	signers := d.shuffled(0, types.OperatorIndex(d.Operators), d.self)[:d.Operators*7/10]
	sum := votes.sign(signers...)
	d.cert = types.QC{Slot: vote.Slot, Block: vote.Block, Justify: vote.Justify, Signers: sum.Signers, Sig: sum.Sig}
	d.tip, d.tree = b, d.tree.Append(vote.Block)
}

// awaitBatches waits until the node has signed all batches.
func (d *driver) awaitBatches() {
	d.await(0, "sign all batches", func(sentByNode) bool { return len(d.sent) == 0 })
}

// awaitGroupVotes waits for a hub's aggregate of its whole group. A leader may finish the view without that.
func (d *driver) awaitGroupVotes(v types.View) {
	if v > warmUp && d.hubs.Has(d.self) && !d.collects(v) {
		first, end := d.hubs.Members(d.hubs.Serves(d.self)[0])
		d.await(v, "add up its group's votes", func(s sentByNode) bool { return s.groupVotes == int(end-first) })
	}
}

// collects reports whether the node gets the hubs' votes of a view, because it leads that view or the next one.
func (d *driver) collects(v types.View) bool { return d.leader(v) == d.self || d.leader(v+1) == d.self }

// propose returns the block of a view. It sends that block to the node, unless the node leads the view.
func (d *driver) propose(v types.View) *types.Block {
	leader := d.leader(v)
	if leader == d.self {
		seen := d.await(v, "propose", func(s sentByNode) bool { return s.hubs.Count() == len(d.hubs.All())-1 })
		if seen.block.Parent != d.tip.Hash() {
			d.t.Fatalf("the node's block in view %d does not extend the last block", v)
		}
		d.dropProposed(seen.note)
		return seen.block
	}
	list, refs := d.takeCertified()
	data, namespaces, _, err := batch.Merge(refs, list, int(d.start.Params.MaxPayload))
	must(d.t, err)
	encoded, err := d.data.Disperse(d.t.Context(), 0, data, namespaces)
	must(d.t, err)
	encoded.Annotate(batch.Note{Refs: refs}.Encode(), true)
	m := &types.ProposalMsg{Block: d.newBlock(v, encoded)}
	m.Sig = d.aggregator(m.Statement())(leader).Sig
	message := types.EncodeMessage(m)
	if d.hubs.Has(d.self) {
		d.send(leader, p2p.ClassBulk, encoded.ProposalsForHubs(message)(d.self))
		return m.Block
	}
	for _, hub := range d.hubs.Peers(d.self) {
		d.send(hub, p2p.ClassBulk, encoded.ProposalForLeaf(message, d.self))
	}
	return m.Block
}

func (d *driver) newBlock(v types.View, encoded *availability.Dispersal) *types.Block {
	b := &types.Block{Cert: d.cert, Namespaces: encoded.Namespaces, Words: types.Words{
		Slot: types.Slot{View: v}, Height: d.tip.Height + 1, Parent: d.cert.Block, Justify: d.cert.Slot,
		Header: types.Header{
			Flags:       types.FlagPadded | types.FlagHubs,
			Payload:     encoded.Claim.Commitment,
			PayloadSize: encoded.Claim.Size,
			L1:          d.tip.Header.L1,
			TimestampMs: max(uint64(time.Now().UnixMilli()), d.tip.Header.TimestampMs),
			TreeRoot:    d.tree.Root(),
			Proposer:    d.leader(v),
		}}}
	if b.Height == 1 {
		schedule := hotshot.FirstAgenda(d.tip, d.start.Protocol).WithHubs(d.start.HubsFrom, d.table.Dialable())
		schedule.Leaders = &committee.Leaders{ClockMs: d.tip.Header.TimestampMs}
		b.SetHubNote(types.HubNote{Schedule: hotshot.ScheduleHash(hotshot.EncodeAgenda(schedule))})
	}
	return b
}

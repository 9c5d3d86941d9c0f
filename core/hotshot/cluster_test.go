package hotshot_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/beacon"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// cancelSig stands for the signatures of keys that sum to zero. An aggregate of only these never verifies.
var cancelSig = types.Signature{0xca}

// trustingCrypto accepts every signature except badSig, because the scripted tests check rules and not cryptography.
type trustingCrypto struct{}

func (trustingCrypto) Aggregate(sigs []types.Signature) (types.Signature, error) {
	for _, s := range sigs {
		if s == badSig {
			return badSig, nil
		}
	}
	if !slices.ContainsFunc(sigs, func(s types.Signature) bool { return s != cancelSig }) {
		return types.Signature{}, nil
	}
	return types.Signature{1}, nil
}

func (trustingCrypto) Verify(claims ...verify.Claim) error {
	for _, c := range claims {
		if c.Sig == badSig {
			return bls.ErrSignature
		}
	}
	return nil
}

var badSig = types.Signature{0xba, 0xd0}

// roundRobin is a committee whose leader of view v is v mod n, which keeps the scripted tests readable.
type roundRobin struct{ *committee.Committee }

func (r roundRobin) Leader(s types.Slot) types.OperatorIndex {
	if s.Lane != 0 {
		return types.OperatorIndex(s.Lane - 1)
	}
	return types.OperatorIndex(uint64(s.View) % uint64(r.N()))
}

// Redraw selects the next operator.
func (r roundRobin) Redraw(s types.Slot, draw uint64) types.OperatorIndex {
	return types.OperatorIndex((uint64(s.View) + draw) % uint64(r.N()))
}

// cluster is a set of machines whose messages are queued until the test delivers them.
type cluster struct {
	t          testing.TB
	cfg        hotshot.Config
	verifier   *verify.Verifier // knows the stake table of every epoch
	genesis    *types.Block
	protocol   types.Protocol // protocol of epochs 0 and 1
	members    []committee.Member
	membership func(types.Epoch) []types.OperatorIndex // the replicas in an epoch's committee, in table order
	nowMs      uint64
	nodes      []*replica
	deliveries []delivery
	log        strings.Builder
	blockNames map[types.Hash]string                                             // short names for transcripts
	newMachine func(hotshot.Config, hotshot.DiskState) (*hotshot.Machine, error) // hotshot.New, except for mutants
	silent     bool                                                              // disables the transcript
	// watched is the only node that appears in the transcript, or -1 for all nodes.
	watched int
	effects int
}

// replica is one machine with its simulated disk and its latest requests.
type replica struct {
	*hotshot.Machine
	index           types.OperatorIndex
	tables          *tableSet
	verifier        *verify.Verifier
	openEpochs      []hotshot.OpenEpoch
	tableReads      []hotshot.ReadTable
	deals           []types.Epoch
	dealingFetches  []hotshot.FetchDealing
	handOverFetches []hotshot.FetchHandOver
	beaconRequests  []hotshot.EvaluateBeacon
	opensByHand     bool                 // If opensByHand is set, the test responds to OpenEpoch itself.
	readsByHand     bool                 // If readsByHand is set, the test responds to ReadTable itself.
	noBeacons       bool                 // If noBeacons is set, EvaluateBeacon effects get no response.
	handOvers       []*types.HandOverMsg // stored proofs that an epoch has ended
	record          *hotshot.Record
	stored          map[types.Hash]*types.Block
	tip             *hotshot.Decided
	build           *hotshot.BuildPayload
	prepared        []hotshot.PreparePayload
	obtain          []hotshot.ObtainShares
	fetch           []hotshot.FetchBlock
	timers          map[hotshot.TimerKind]hotshot.Timer
	decided         []hotshot.Decided
	decides         []hotshot.Decide
	accused         []hotshot.Accuse
	reasons         []verify.Reason
	signed          []types.Statement
	outdated        []hotshot.UnsupportedProtocol
	hasTimedOut     []hotshot.GaveUpEra
	entered         []hotshot.EnteredView
	disconnected    bool
	sharesByHand    bool // If sharesByHand is set, the test sends SharesAvailable itself.
}

type delivery struct {
	from, to types.OperatorIndex
	msg      types.Message
}

// tableSet holds the stake tables that one node knows.
type tableSet struct {
	known map[types.Epoch]verify.Committee
}

func (s *tableSet) Committee(e types.Epoch) (verify.Committee, bool) {
	c, ok := s.known[e]
	return c, ok
}

func newCluster(t testing.TB, n int) *cluster {
	t.Helper()
	return newClusterOf(t, n, types.MaxEpochBlocks, nil)
}

// newClusterOf returns n machines with the given epoch length. members selects each epoch's committee, and nil selects
// all machines.
func newClusterOf(t testing.TB, n int, epochBlocks uint64, members func(types.Epoch) []types.OperatorIndex) *cluster {
	t.Helper()
	return newClusterWith(t, n, epochBlocks, members, types.ProtocolLatest)
}

// newClusterWith is like newClusterOf, and also sets the initial protocol.
func newClusterWith(t testing.TB, n int, epochBlocks uint64,
	members func(types.Epoch) []types.OperatorIndex, p types.Protocol) *cluster {
	t.Helper()
	h := &cluster{t: t, protocol: p, nowMs: 1_000_000, blockNames: map[types.Hash]string{}, membership: members,
		newMachine: hotshot.New, watched: -1}
	var all []types.OperatorIndex
	for i := range n {
		seed := types.Keccak([]byte{byte(i)})
		seed[0] = 0
		key, err := bls.SecretKeyFromBytes(seed[:])
		if err != nil {
			t.Fatal(err)
		}
		h.members = append(h.members, committee.Member{Operator: types.Address{byte(i + 1)}, Key: key.Public(),
			Weight: 1})
		all = append(all, types.OperatorIndex(i))
	}
	if members == nil {
		h.membership = func(types.Epoch) []types.OperatorIndex { return all }
	}
	h.genesis = types.Genesis(types.GenesisParams{L1: types.L1Ref{Number: 100, Hash: types.Hash{100}},
		TimestampMs: 1_000_000, EmptyPayload: types.Hash{5},
		Table: h.table(0).Commitment(), Seed: types.Hash{7}})
	h.blockNames[h.genesis.Hash()] = "genesis"
	params := types.DefaultParams()
	params.EpochBlocks, params.BeaconSteps = epochBlocks, 8
	h.cfg = hotshot.Config{Genesis: h.genesis, Crypto: trustingCrypto{}, Params: params, TauMs: 1000, L1DelayMs: 30_000,
		Protocol: h.protocol, ExchangeUpTo: -1} // No vote broadcasts, which core/sim tests.
	h.verifier = h.newVerifier(allTables{h})
	for i := range n {
		h.nodes = append(h.nodes, h.open(types.OperatorIndex(i),
			hotshot.DiskState{Record: hotshot.NewRecord(h.genesis.Hash())}, h.newTableSet()))
	}
	return h
}

// allTables knows the committee of every epoch.
type allTables struct{ h *cluster }

func (a allTables) Committee(epoch types.Epoch) (verify.Committee, bool) {
	return roundRobin{a.h.table(epoch).WithTerms(committee.Terms{Protocol: a.h.protocol})}, true
}

func (cl *cluster) newVerifier(c verify.Committees) *verify.Verifier {
	return verify.New(verify.Config{Genesis: cl.genesis.Hash(), Committees: c, Crypto: trustingCrypto{},
		Params: cl.cfg.Params})
}

func (cl *cluster) newTableSet() *tableSet {
	return &tableSet{map[types.Epoch]verify.Committee{0: roundRobin{cl.table(0).
		WithTerms(committee.Terms{Expires: 1 << 62, Protocol: cl.protocol})}}}
}

// table returns the stake table of an epoch, without a seed.
func (cl *cluster) table(e types.Epoch) *committee.Committee {
	cl.t.Helper()
	if e == 1 {
		return cl.table(0).WithEpoch(1, types.Hash{})
	}
	var rows []committee.Member
	for _, i := range cl.membership(e) {
		rows = append(rows, cl.members[i])
	}
	c, err := committee.New(e, types.Hash{}, rows)
	if err != nil {
		cl.t.Fatal(err)
	}
	return c
}

// replicasIn returns the members of an epoch's committee.
func (cl *cluster) replicasIn(e types.Epoch) []types.OperatorIndex {
	if e == 1 {
		e = 0
	}
	return cl.membership(e)
}

func (cl *cluster) open(i types.OperatorIndex, found hotshot.DiskState, tables *tableSet) *replica {
	cl.t.Helper()
	cfg := cl.cfg
	cfg.Operator, cfg.Committees = types.Address{byte(i + 1)}, tables
	m, err := cl.newMachine(cfg, found)
	if err != nil {
		cl.t.Fatal(err)
	}
	return &replica{Machine: m, index: i, tables: tables, verifier: cl.newVerifier(tables), record: found.Record,
		stored: map[types.Hash]*types.Block{},
		timers: map[hotshot.TimerKind]hotshot.Timer{}}
}

// restart replaces a machine with a new one that is created from the persisted state.
func (cl *cluster) restart(i types.OperatorIndex) *replica {
	cl.t.Helper()
	old := cl.nodes[i]
	found := hotshot.DiskState{Record: old.record, Tip: old.tip}
	for _, b := range old.stored {
		if old.tip == nil || b.Height > old.tip.Block.Height {
			found.Blocks = append(found.Blocks, b)
		}
	}
	cl.nodes[i] = cl.open(i, found, old.tables)
	cl.nodes[i].signed, cl.nodes[i].opensByHand, cl.nodes[i].readsByHand, cl.nodes[i].noBeacons = old.signed,
		old.opensByHand, old.readsByHand, old.noBeacons
	cl.nodes[i].handOvers, cl.nodes[i].stored, cl.nodes[i].tip, cl.nodes[i].decided = old.handOvers, old.stored,
		old.tip,
		old.decided
	return cl.nodes[i]
}

func (cl *cluster) start() {
	for i := range cl.nodes {
		cl.step(types.OperatorIndex(i), "", hotshot.Start{})
	}
}

// step passes one event to a machine and performs its effects. Local responses are delivered immediately.
func (cl *cluster) step(i types.OperatorIndex, from hotshot.Peer, e hotshot.Event) {
	cl.t.Helper()
	todo := []hotshot.Event{e}
	for len(todo) > 0 {
		effects, err := cl.nodes[i].Step(hotshot.Input{NowMs: cl.nowMs, From: from, Event: todo[0]})
		if err != nil {
			cl.t.Fatalf("node %d: %v", i, err)
		}
		todo = todo[1:]
		for _, e := range effects {
			cl.effects++
			if line := cl.show(e); line != "" && (cl.watched < 0 || cl.watched == int(i)) {
				fmt.Fprintf(&cl.log, "%d: %s\n", i, line)
			}
			todo = append(todo, cl.perform(cl.nodes[i], e)...)
		}
	}
}

// perform performs an effect and returns the resulting events.
func (cl *cluster) perform(r *replica, e hotshot.Effect) []hotshot.Event {
	switch e := e.(type) {
	case hotshot.Store:
		r.stored[e.Hash] = e.Block
	case hotshot.Persist:
		cl.persist(r, e)
	case hotshot.Sign:
		if err := r.record.Covers(e.Statement); err != nil {
			cl.t.Fatalf("node %d: %v", r.index, err)
		}
		r.signed = append(r.signed, e.Statement)
		return []hotshot.Event{hotshot.Signed{Statement: e.Statement, Sig: types.Signature{byte(r.index + 1)}}}
	case hotshot.Send:
		cl.send(r.index, e.To, e.Message)
	case hotshot.Relay:
		cl.send(r.index, e.To, e.Proposal)
	case hotshot.Broadcast:
		cl.broadcast(r.index, e.Message)
	case hotshot.SetTimer:
		r.timers[e.Timer.Kind] = e.Timer
	case hotshot.BuildPayload:
		r.build = &e
	case hotshot.ObtainShares:
		if !r.sharesByHand {
			return []hotshot.Event{hotshot.SharesAvailable{Block: e.Hash}}
		}
		r.obtain = append(r.obtain, e)
	case hotshot.Certify:
		answer, err := e.Answer(r.verifier)
		if err != nil {
			cl.t.Fatal(err)
		}
		return []hotshot.Event{answer}
	case hotshot.Decide:
		r.decided = append(r.decided, e.Blocks...)
		r.decides = append(r.decides, e)
		r.tip = &e.Blocks[len(e.Blocks)-1]
	case hotshot.ReadTable, hotshot.OpenEpoch, hotshot.EvaluateBeacon:
		return cl.performEpochEffect(r, e)
	default:
		r.note(e)
	}
	return nil
}

// performEpochEffect performs the effects that prepare the next epoch.
func (cl *cluster) performEpochEffect(r *replica, e hotshot.Effect) []hotshot.Event {
	switch e := e.(type) {
	case hotshot.ReadTable:
		r.tableReads = append(r.tableReads, e)
		if !r.readsByHand {
			return []hotshot.Event{hotshot.TableRead{Epoch: e.Epoch, L1: e.L1, Table: cl.table(e.Epoch).Commitment()}}
		}
	case hotshot.OpenEpoch:
		r.openEpochs = append(r.openEpochs, e)
		if want := cl.table(e.Plan.Epoch).Commitment(); e.Plan.Table != want {
			cl.t.Fatalf("node %d opens epoch %d with table %s, want %s", r.index, e.Plan.Epoch, e.Plan.Table, want)
		}
		if !r.opensByHand {
			return []hotshot.Event{cl.onOpenEpoch(r, e)}
		}
	case hotshot.EvaluateBeacon:
		r.beaconRequests = append(r.beaconRequests, e)
		if !r.noBeacons {
			return []hotshot.Event{cl.onEvaluateBeacon(e)}
		}
	}
	return nil
}

// note records an effect that a test may inspect later.
func (r *replica) note(e hotshot.Effect) {
	switch e := e.(type) {
	case hotshot.PreparePayload:
		r.prepared = append(r.prepared, e)
	case hotshot.FetchBlock:
		r.fetch = append(r.fetch, e)
	case hotshot.UnsupportedProtocol:
		r.outdated = append(r.outdated, e)
	case hotshot.DealCoin:
		r.deals = append(r.deals, e.Epoch)
	case hotshot.FetchDealing:
		r.dealingFetches = append(r.dealingFetches, e)
	case hotshot.FetchHandOver:
		r.handOverFetches = append(r.handOverFetches, e)
	case hotshot.Accuse:
		r.accused = append(r.accused, e)
	case hotshot.EnteredView:
		r.entered = append(r.entered, e)
	case hotshot.GaveUpEra:
		r.hasTimedOut = append(r.hasTimedOut, e)
	case hotshot.Reject:
		r.reasons = append(r.reasons, e.Reason)
	}
}

// persist stores a record after encoding and decoding it, as a disk would.
func (cl *cluster) persist(r *replica, e hotshot.Persist) {
	rec, err := hotshot.DecodeRecord(hotshot.EncodeRecord(e.Record))
	if err != nil {
		cl.t.Fatal(err)
	}
	r.record = rec
	if rec.HandOver != nil && !slices.ContainsFunc(r.handOvers, func(m *types.HandOverMsg) bool {
		return m.Into == rec.Epoch
	}) {
		r.handOvers = append(r.handOvers, rec.HandOver)
	}
}

// broadcast queues a message for the members of its epoch. A handover, which proves that the epoch has ended, also goes
// to the members of the next epoch.
func (cl *cluster) send(from types.OperatorIndex, to []types.OperatorIndex, message types.Message) {
	for _, i := range to {
		cl.deliveries = append(cl.deliveries, delivery{from, cl.replicasIn(message.Epoch())[i], message})
	}
}

func (cl *cluster) broadcast(from types.OperatorIndex, message types.Message) {
	to := cl.replicasIn(message.Epoch())
	if m, ok := message.(*types.HandOverMsg); ok {
		for _, i := range cl.replicasIn(m.Into) {
			if !slices.Contains(to, i) {
				to = append(slices.Clone(to), i)
			}
		}
	}
	for _, i := range to {
		if i != from {
			cl.deliveries = append(cl.deliveries, delivery{from, i, message})
		}
	}
}

// onOpenEpoch responds to OpenEpoch as the operator does.
func (cl *cluster) onOpenEpoch(r *replica, e hotshot.OpenEpoch) hotshot.Event {
	c := cl.table(e.Plan.Epoch).WithEpoch(e.Plan.Epoch, e.Seed)
	r.tables.known[e.Plan.Epoch] = roundRobin{c.WithTerms(committee.Terms{ReadAt: e.Plan.L1,
		Expires: e.Plan.L1.Number + 1000, CoinSeed: e.Plan.CoinSeed, Protocol: e.Plan.Protocol})}
	return hotshot.EpochOpened{Epoch: e.Plan.Epoch}
}

// onEvaluateBeacon responds to EvaluateBeacon as the operator does.
func (cl *cluster) onEvaluateBeacon(e hotshot.EvaluateBeacon) hotshot.Event {
	steps := beacon.Squarings(cl.cfg.Params.BeaconSteps)
	v, err := beacon.New(e.Input, steps)
	for err == nil && !v.Finished() {
		v = v.Advance(steps)
	}
	if err != nil {
		cl.t.Fatal(err)
	}
	out, err := v.Result()
	if err != nil {
		cl.t.Fatal(err)
	}
	return hotshot.BeaconEvaluated{Epoch: e.Epoch, Input: e.Input, Result: out.Encode()}
}

// receive verifies a message and gives it to a machine.
func (cl *cluster) receive(from, to types.OperatorIndex, m types.Message) {
	cl.t.Helper()
	e, err := hotshot.Decode(cl.nodes[to].verifier, types.EncodeMessage(m))
	if err != nil {
		cl.t.Fatalf("%d to %d: %v", from, to, err)
	}
	cl.step(to, hotshot.PeerOf(cl.members[from].Operator), e)
}

// deliver delivers the queued messages. Messages that this causes stay queued for the next call.
func (cl *cluster) deliver() int {
	waiting := cl.deliveries
	cl.deliveries = nil
	n := 0
	for _, l := range waiting {
		if !cl.nodes[l.from].disconnected && !cl.nodes[l.to].disconnected {
			n++
			cl.receive(l.from, l.to, l.msg)
		}
	}
	return n
}

func (cl *cluster) deliverAll() {
	for cl.deliver() > 0 {
	}
}

// answerBuild responds to a node's latest BuildPayload with a payload of the given size.
func (cl *cluster) answerBuild(i types.OperatorIndex, size uint64) {
	cl.t.Helper()
	b := cl.nodes[i].build
	if b == nil {
		cl.t.Fatalf("node %d builds nothing", i)
		return
	}
	p := hotshot.Payload{Slot: b.Slot, Parent: b.Parent, Commitment: cl.genesis.Header.Payload}
	if size > 0 {
		p.Size, p.Commitment = size, types.Keccak([]byte(fmt.Sprint(b.Slot, size)))
		p.Namespaces = []types.Namespace{{ID: 1, End: uint32(size), Count: 1}}
	}
	cl.step(i, "", p)
}

func (cl *cluster) fire(i types.OperatorIndex, k hotshot.TimerKind) {
	cl.t.Helper()
	t, ok := cl.nodes[i].timers[k]
	if !ok {
		cl.t.Fatalf("node %d has no timer %d", i, k)
	}
	cl.step(i, "", hotshot.TimerFired{Timer: t})
}

// runViews runs n views in which the leader proposes and all messages are delivered.
func (cl *cluster) runViews(n int, size uint64) {
	cl.t.Helper()
	cl.deliverAll()
	for range n {
		leader := cl.leader()
		if at := leader.Rank(); leader.build == nil || leader.build.Slot != (types.Slot{Epoch: at.Epoch, Era: at.Era,
			View: at.View}) {
			cl.t.Fatalf("the leader %d of %s builds nothing", leader.index, leader.Rank())
		}
		cl.answerBuild(leader.index, size)
		cl.deliverAll()
	}
}

// leader returns the leader of the highest view that any node has entered.
func (cl *cluster) leader() *replica {
	var top types.Rank
	for _, r := range cl.nodes {
		if !r.disconnected && top.Less(r.Rank()) {
			top = r.Rank()
		}
	}
	for _, r := range cl.nodes {
		if b := r.build; !r.disconnected && b != nil && b.Slot.Rank() == top && b.Slot.Lane == 0 && r.Rank() == top {
			return r
		}
	}
	members := cl.replicasIn(top.Epoch)
	return cl.nodes[members[uint64(top.View)%uint64(len(members))]]
}

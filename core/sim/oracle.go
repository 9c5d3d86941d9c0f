package sim

import (
	"fmt"
	"slices"
	"strings"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/finality"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// oracle observes the whole simulation and reports violated invariants.
type oracle struct {
	w            *Simulation
	chain        []types.Hash              // The first block that an honest replica finalized at each height.
	blocks       []*types.Block            // The blocks of chain, if the run has epochs.
	top          map[int]types.Height      // Finalized height of each honest replica.
	lastEra      []types.Rank              // The last era in which each operator signed.
	proven       map[types.Hash]types.Slot // Blocks whose finality proof has been checked.
	fallbackEras map[types.Rank]bool       // Fallback eras entered since the chain last grew.
	lastMs       uint64                    // Time at which the chain last grew.
	goal         types.Height              // Finalized height at GST.
	marked       bool
	l1BackMs     uint64       // Time at which the last outage of an Ethereum endpoint ends.
	received     statementLog // Statements that honest replicas received.
	signedLog    statementLog // Statements that honest operators signed.
	verdicts     map[types.Message]error
	fork         string // Description of the first fork, if there is one.
	tooManyTwins bool   // Twins hold more than one third of the stake.
	last         *types.Block
	overdue      map[types.Hash]bool // The payloads of the overdue batches in the chain.
	lead         committee.Leaders   // Suspended leaders after the last finalized block.
	hubs         hubOracle
	behind       int // The replica that was last found below the goal. It is checked first.
}

func newOracle(w *Simulation) oracle {
	o := oracle{w: w, chain: []types.Hash{w.genesis.Hash()}, top: map[int]types.Height{},
		proven: map[types.Hash]types.Slot{}, fallbackEras: map[types.Rank]bool{}, verdicts: map[types.Message]error{},
		lastMs: w.gstMs}
	o.last, o.hubs, o.overdue = w.genesis, newHubOracle(w), map[types.Hash]bool{}
	o.blocks = []*types.Block{w.genesis}
	o.lastEra = make([]types.Rank, len(w.cfg.Operators.members))
	o.received, o.signedLog = newStatementLog(w), newStatementLog(w)
	bad, err := w.epochs[0].com.Weight(types.NewBitmap(w.cfg.Twins...))
	o.tooManyTwins = err == nil && bad >= w.epochs[0].com.Blocking()
	return o
}

// deadline returns the time by which the next block must be decided. Before protocol 3, the chain may wait at the block
// that fixes a future stake table while Ethereum endpoints are offline.
func (o *oracle) deadline() uint64 {
	since := max(o.lastMs, o.w.gstMs)
	if o.w.protocol < types.ProtocolKeptTable {
		since = max(since, o.l1BackMs)
	}
	return since + o.w.cfg.GapTau*o.w.cfg.TauMs
}

// noteOutage records that an Ethereum endpoint is offline until the given time. The run does not end before then.
func (o *oracle) noteOutage(untilMs uint64) { o.l1BackMs = max(o.l1BackMs, untilMs) }

// noteOutageOver restarts the count of blocks that the run must finalize, because an outage of an Ethereum endpoint has
// ended.
func (o *oracle) noteOutageOver() { o.goal = o.highest() }

// onSigned checks an honest key's statement against everything that it has signed before, including before restarts.
func (o *oracle) onSigned(r *replica, s types.Statement) {
	o.signedLog.add(r.op, s)
	if why := o.signedLog.offenseOf(r.op); why != "" {
		o.w.violate("honest operator %d committed a slashable offense: %s", r.op, why)
	}
	at := eraOf(s)
	if at.Less(o.lastEra[r.op]) {
		o.w.violate("honest operator %d signed in era %d/%d after %d/%d", r.op, at.Epoch, at.Era, o.lastEra[r.op].Epoch,
			o.lastEra[r.op].Era)
	}
	o.lastEra[r.op] = at
	o.hubs.onSigned(r, s)
}

// eraOf returns the epoch and era of a statement. A key must never sign in an earlier era after a later one.
func eraOf(s types.Statement) types.Rank {
	switch s := s.(type) {
	case types.Vote:
		return types.Rank{Epoch: s.Slot.Epoch, Era: s.Slot.Era}
	case types.Proposal:
		return types.Rank{Epoch: s.Slot.Epoch, Era: s.Slot.Era}
	case types.Timeout:
		return types.Rank{Epoch: s.Epoch, Era: s.Era}
	case types.Coin:
		return types.Rank{Epoch: s.Epoch, Era: s.Era}
	case types.Election:
		return types.Rank{Epoch: s.Epoch, Era: s.Era}
	case types.Complaint:
		return types.Rank{Epoch: s.Epoch, Era: s.Era}
	case types.Toss:
		return types.Rank{Epoch: s.Epoch, Era: s.Era}
	}
	return types.Rank{}
}

func (o *oracle) onDecided(r *replica, e hotshot.Decide) {
	w := o.w
	for i := range e.Blocks {
		o.checkDecided(r, &e.Blocks[i])
		w.links.noteFinal(&e.Blocks[i])
	}
	r.reportCommitted(e)
	if !o.marked && w.cfg.ChaosMs == 0 {
		o.noteGST()
	}
	last := &e.Blocks[len(e.Blocks)-1]
	if seen := o.proven[last.Hash]; e.Child == nil || seen == e.Cert.Slot {
		return
	}
	o.proven[last.Hash] = e.Cert.Slot
	proof := types.Checkpoint{Child: e.Child.Words, Parent: last.Block.Words, Cert: e.Cert}
	if w.cfg.Final != nil {
		w.cfg.Final(&proof)
	}
	if err := verify.FinalityWith(w.scheme, w.domain, w.epochs[last.Block.Slot.Epoch].com, &proof); err != nil {
		w.violate("replica %s: invalid finality proof for height %d: %v", r.name, last.Block.Height, err)
	}
}

// checkDecided checks one finalized block. It must be at the replica's next height, or repeat a block that the replica
// finalized before a crash.
func (o *oracle) checkDecided(r *replica, d *hotshot.Decided) {
	w, h := o.w, d.Block.Height
	if h > o.top[r.id]+1 {
		w.violate("replica %s finalized height %d after %d", r.name, h, o.top[r.id])
	}
	o.top[r.id] = max(o.top[r.id], h)
	switch {
	case int(h) < len(o.chain):
		if first := o.chain[h]; first != d.Hash {
			o.onFork(fmt.Sprintf("agreement: replica %s finalized %s at height %d, but another replica finalized %s",
				r.name, d.Hash.Short(), h,
				first.Short()))
		}
	default:
		o.extendChain(d)
	}
	if at, ok := w.proposed[d.Hash]; ok && w.nowMs > w.gstMs &&
		w.epochs[d.Block.Slot.Epoch].operatorOf[d.Block.Header.Proposer] == r.op {
		w.res.LatencyMs = append(w.res.LatencyMs, w.nowMs-at)
		delete(w.proposed, d.Hash)
	}
}

// extendChain records the first finalization of a height, and validates the block.
func (o *oracle) extendChain(d *hotshot.Decided) {
	w, b := o.w, d.Block
	o.chain = append(o.chain, d.Hash)
	if w.cfg.EpochBlocks > 0 {
		o.blocks = append(o.blocks, b)
	}
	if w.cfg.Grown != nil {
		w.cfg.Grown(w.nowMs-startMs, d)
	}
	if w.nowMs > w.gstMs {
		w.res.GapMs = max(w.res.GapMs, w.nowMs-max(o.lastMs, w.gstMs))
	}
	o.lastMs = w.nowMs
	if b.Height == w.cfg.ChaosFrom && w.cfg.ChaosMs > 0 {
		w.beginChaos()
	}
	w.startOutages(b.Height)
	o.checkLeader(b)
	if len(o.fallbackEras) > 0 && w.nowMs > w.gstMs {
		w.res.Fallbacks = append(w.res.Fallbacks, len(o.fallbackEras))
	}
	if !w.res.Paid {
		w.res.PaidEras += len(o.fallbackEras)
	}
	clear(o.fallbackEras)
	if b.Header.L1.Number > w.epochs[b.Slot.Epoch].com.Expires() {
		w.res.Expired++
	}
	w.res.Paid = w.res.Paid || b.Header.PayloadSize > 0
	switch {
	case b.Closing():
		w.violate("a closing block was finalized at height %d", b.Height)
	case w.params.EpochOf(b.Height) != b.Slot.Epoch:
		w.violate("height %d was finalized in the wrong epoch %d", b.Height, b.Slot.Epoch)
	case b.Header.L1 != l1Ref(b.Header.L1.Number) || b.Header.L1.Number > l1Head(w.nowMs):
		w.violate("height %d refers to L1 block %d, which is not finalized", b.Height, b.Header.L1.Number)
	case b.Header.PayloadSize > 0 && b.Header.L1.Number > w.epochs[b.Slot.Epoch].com.Expires():
		w.violate("height %d has a payload after its stake table expired", b.Height)
	case b.Height == w.params.Root(b.Slot.Epoch):
		w.decidedRoot(b)
	case !b.Header.NextTable.IsZero():
		w.violate("height %d commits to a stake table, but is not an epoch root", b.Height)
	}
	if _, overdue := b.Overdue(); overdue {
		if w.cfg.UntilOverdue && len(o.overdue) == 0 {
			o.goal = b.Height - 1
		}
		o.overdue[b.Header.Payload] = true
	}
	o.hubs.check(b)
}

// checkProofs checks that a reader which starts at genesis gets a valid proof for every block that is due.
func (o *oracle) checkProofs() {
	w := o.w
	if len(o.blocks) == 1 || o.fork != "" || w.res.Violation != "" {
		return
	}
	audit := finality.Audit{Crypto: w.scheme, Domain: w.domain, Params: w.params, Committees: openedCommittees{w},
		Prove: w.cfg.Prove}
	if err := audit.Check(o.blocks); err != nil {
		w.violate("proofs: %v", err)
	}
}

// checkLeader checks that a finalized block has the right proposer, and that it only ends a leader's suspension if that
// is allowed.
func (o *oracle) checkLeader(b *types.Block) {
	com := o.w.epochs[b.Slot.Epoch].com
	l := o.lead.At(com, o.last.Slot, b.Slot)
	if want := l.Of(com, b.Slot); b.Header.Proposer != want {
		o.w.violate("height %d was proposed by committee member %d, but member %d leads slot %s", b.Height,
			b.Header.Proposer, want,
			b.Slot)
	}
	if v := b.Alive; v != nil && !l.MayReturn(com.Operator(v.Signer), v.Body.Slot.Rank()) {
		o.w.violate("height %d reinstates committee member %d, which is not eligible", b.Height, v.Signer)
	}
	o.lead, o.last = o.lead.Next(com, &o.last.Words, b.Slot).WithAbsent(com, o.last, b.Slot), b
}

// onEraEntered records the leaderless (fallback) eras between two commits.
func (o *oracle) onEraEntered(at types.Rank) {
	if !at.Era.Steady() {
		o.fallbackEras[types.Rank{Epoch: at.Epoch, Era: at.Era}] = true
	}
}

func (o *oracle) onFork(why string) {
	if o.fork != "" {
		return
	}
	o.fork = why
	if ms := o.w.cfg.AfterForkMs; ms > 0 {
		o.w.after(ms, func() { o.w.violate("%s", why) })
		return
	}
	o.w.violate("%s", why)
}

// onHalted reports a fork, because an honest replica only halts if it has found conflicting chains.
func (o *oracle) onHalted(r *replica, err error) {
	o.onFork(fmt.Sprintf("replica %s stopped: %v", r.name, err))
}

// onAccused checks that an accusation consists of two valid signatures by a dishonest operator. The machine reports
// votes without verifying them, so forged votes are discarded here, as a node would discard them.
func (o *oracle) onAccused(r *replica, a hotshot.Accuse) {
	w := o.w
	for _, m := range []types.Message{a.A, a.B} {
		if err := o.verifyOnce(m); err != nil {
			if _, vote := m.(*types.VoteMsg); !vote || w.cfg.Forge == nil {
				w.violate("replica %s made an accusation with an invalid message: %v", r.name, err)
			}
			return
		}
	}
	w.res.Accused++
	for i := range a.Signers.All() {
		if op := w.epochs[a.Epoch].operatorOf[i]; !slices.Contains(w.cfg.Twins, op) {
			w.violate("replica %s accuses the honest operator %d", r.name, op)
		}
	}
}

// onRelayed checks that a TC relayed by an honest replica has a quorum of distinct signers.
func (o *oracle) onRelayed(r *replica, t *types.TC) {
	var signers types.Bitmap
	for i := range t.Groups {
		for s := range t.Groups[i].Signers.All() {
			signers = signers.With(s)
		}
	}
	com := o.w.epochs[t.Epoch].com
	if weight, err := com.Weight(signers); err != nil || weight < com.Quorum() {
		o.w.violate("replica %s relays a timeout certificate for %s without a quorum: the signers' weight is %d",
			r.name, t.Rank(),
			weight)
	}
}

// verifyOnce verifies a message and caches the result.
func (o *oracle) verifyOnce(m types.Message) error {
	err, known := o.verdicts[m]
	if !known {
		_, err = o.w.verifier.Message(m)
		o.verdicts[m] = err
	}
	return err
}

// noteGST records the finalized height at GST.
func (o *oracle) noteGST() { o.goal, o.marked, o.lastMs = o.highest(), true, o.w.nowMs }

func (o *oracle) highest() types.Height { return types.Height(len(o.chain) - 1) }

// satisfied reports whether every honest member of the newest committee has finalized the given number of blocks beyond
// the height at GST. Leaves without a working hub are exempt.
func (o *oracle) satisfied(blocks int) bool {
	goal := max(o.goal+types.Height(blocks), o.w.links.newHubsGoal())
	if o.fork != "" || !o.marked || o.highest() < goal || o.w.cfg.UntilOverdue && len(o.overdue) == 0 ||
		o.w.nowMs < o.w.gstMs+o.w.cfg.PlayMs || o.w.nowMs <= o.l1BackMs {
		return false
	}
	now := o.w.epochs[o.w.res.Epoch]
	for range o.w.replicas {
		r := o.w.replicas[o.behind]
		if !r.twin && !r.away && now.isMember[r.op] && o.top[r.id] < goal && !o.w.isCutOff(now, r) {
			return false
		}
		o.behind = (o.behind + 1) % len(o.w.replicas)
	}
	return true
}

func (o *oracle) heights() string {
	var out []string
	for _, r := range o.w.replicas {
		state := "down"
		if r.machine != nil {
			state = r.machine.Rank().String()
		}
		out = append(out, fmt.Sprintf("%s: height %d view %s", r.name, o.top[r.id], state))
	}
	return strings.Join(out, ", ")
}

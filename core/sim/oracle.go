package sim

import (
	"fmt"
	"slices"
	"strings"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// oracle knows everything that happened and says when a law is broken.
type oracle struct {
	w            *Simulation
	chain        []types.Hash              // by height, the first decision of an honest replica
	top          map[int]types.Height      // of each honest replica
	lastEra      []types.Rank              // the last era that each operator signed in
	proven       map[types.Hash]types.Slot // decisions whose certificate was checked
	fallbackEras map[types.Rank]bool       // fallback eras that an honest replica entered since the chain grew
	lastMs       uint64                    // when the chain grew
	goal         types.Height              // at GST
	marked       bool
	l1BackMs     uint64       // when the last outage of a provider ends
	received     statementLog // what honest replicas received
	signedLog    statementLog // what honest operators signed
	judged       map[types.Message]error
	fork         bool
	broken       bool // more than f of the stake is twins
	last         *types.Words
	lead         committee.Leaders // after last
}

func newOracle(w *Simulation) oracle {
	o := oracle{w: w, chain: []types.Hash{w.genesis.Hash()}, top: map[int]types.Height{},
		proven: map[types.Hash]types.Slot{}, fallbackEras: map[types.Rank]bool{}, judged: map[types.Message]error{},
		lastMs: w.gstMs}
	o.last = &w.genesis.Words
	o.lastEra = make([]types.Rank, len(w.cfg.Operators.members))
	o.received, o.signedLog = newStatementLog(w), newStatementLog(w)
	bad, err := w.epochs[0].com.Weight(types.NewBitmap(w.cfg.Twins...))
	o.broken = err == nil && bad >= w.epochs[0].com.Blocking()
	return o
}

// deadline returns the time by which the next block must be decided. Before protocol 3, the chain may wait at an epoch
// root while providers are offline.
func (o *oracle) deadline() uint64 {
	since := max(o.lastMs, o.w.gstMs)
	if o.w.protocol < types.ProtocolKeptTable {
		since = max(since, o.l1BackMs)
	}
	return since + o.w.cfg.GapTau*o.w.cfg.TauMs
}

// noteOutage records that a provider is offline until the given time. The schedule does not end before then.
func (o *oracle) noteOutage(untilMs uint64) { o.l1BackMs = max(o.l1BackMs, untilMs) }

// noteOutageOver makes the blocks that the schedule must decide count from the end of an outage.
func (o *oracle) noteOutageOver() { o.goal = o.highest() }

// onSigned checks what an honest key signs against all that it signed before, in all its lives.
func (o *oracle) onSigned(r *replica, s types.Statement) {
	o.signedLog.add(r.op, s)
	if why := o.signedLog.offenceOf(r.op); why != "" {
		o.w.violate("honest operator %d framed itself: %s", r.op, why)
	}
	at := eraOf(s)
	if at.Less(o.lastEra[r.op]) {
		o.w.violate("honest operator %d signed in era %d/%d after %d/%d", r.op, at.Epoch, at.Era, o.lastEra[r.op].Epoch,
			o.lastEra[r.op].Era)
	}
	o.lastEra[r.op] = at
}

// eraOf is where a statement stands: after anything of a later era nothing of an earlier one is signed
// (docs/protocol.md section 4).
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
	case types.Toss:
		return types.Rank{Epoch: s.Epoch, Era: s.Era}
	}
	return types.Rank{}
}

func (o *oracle) onDecided(r *replica, e hotshot.Decide) {
	w := o.w
	for _, d := range e.Blocks {
		o.checkDecided(r, &d)
	}
	if !o.marked && w.cfg.ChaosMs == 0 {
		o.noteGST()
	}
	last := e.Blocks[len(e.Blocks)-1]
	if seen := o.proven[last.Hash]; e.Child == nil || seen == e.Cert.Slot {
		return
	}
	o.proven[last.Hash] = e.Cert.Slot
	proof := types.Checkpoint{Child: e.Child.Words, Parent: last.Block.Words, Cert: e.Cert}
	if w.cfg.Final != nil {
		w.cfg.Final(&proof)
	}
	if err := verify.FinalityWith(w.scheme, w.domain, w.epochs[last.Block.Slot.Epoch].com, &proof); err != nil {
		w.violate("replica %s: decision of height %d convinces no outsider: %v", r.name, last.Block.Height, err)
	}
}

// checkDecided is one decision: at the next height of the replica, or again what it decided before a crash.
func (o *oracle) checkDecided(r *replica, d *hotshot.Decided) {
	w, h := o.w, d.Block.Height
	if h > o.top[r.id]+1 {
		w.violate("replica %s decided height %d after %d", r.name, h, o.top[r.id])
	}
	o.top[r.id] = max(o.top[r.id], h)
	switch {
	case int(h) < len(o.chain):
		if first := o.chain[h]; first != d.Hash {
			o.onFork(fmt.Sprintf("agreement: replica %s decided %s at height %d, another %s", r.name, d.Hash.Short(), h,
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

// extendChain is a height's first decision, where everything about the block itself is checked.
func (o *oracle) extendChain(d *hotshot.Decided) {
	w, b := o.w, d.Block
	o.chain = append(o.chain, d.Hash)
	if w.cfg.Grown != nil {
		w.cfg.Grown(w.nowMs-startMs, d)
	}
	if w.nowMs > w.gstMs {
		w.res.GapMs = max(w.res.GapMs, w.nowMs-max(o.lastMs, w.gstMs))
	}
	o.lastMs = w.nowMs
	w.startOutages(b.Height)
	o.led(b)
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
		w.violate("a closing block was decided at height %d", b.Height)
	case w.params.EpochOf(b.Height) != b.Slot.Epoch:
		w.violate("height %d was decided in epoch %d", b.Height, b.Slot.Epoch)
	case b.Header.L1 != l1Ref(b.Header.L1.Number) || b.Header.L1.Number > l1Head(w.nowMs):
		w.violate("height %d names the L1 block %d, which nobody saw", b.Height, b.Header.L1.Number)
	case b.Header.PayloadSize > 0 && b.Header.L1.Number > w.epochs[b.Slot.Epoch].com.Expires():
		w.violate("height %d orders a payload after its table expired", b.Height)
	case b.Height == w.params.Root(b.Slot.Epoch):
		w.decidedRoot(b)
	case !b.Header.NextTable.IsZero():
		w.violate("height %d fixes a table and is no root", b.Height)
	}
}

// led: who the rule names led each decided block, and a header reinstated nobody that may not return.
func (o *oracle) led(b *types.Block) {
	com := o.w.epochs[b.Slot.Epoch].com
	l := o.lead.At(com, o.last.Slot, b.Slot)
	if want := l.Of(com, b.Slot); b.Header.Proposer != want {
		o.w.violate("height %d was led by operator %d of its table, and %d leads %s", b.Height, b.Header.Proposer, want,
			b.Slot)
	}
	if v := b.Alive; v != nil && !l.MayReturn(com.Operator(v.Signer), v.Body.Slot.Rank()) {
		o.w.violate("height %d reinstates operator %d of its table, which may not return", b.Height, v.Signer)
	}
	o.lead, o.last = o.lead.Next(com, o.last, b.Slot), &b.Words
}

// onEraEntered notes the fallback eras between two commits.
func (o *oracle) onEraEntered(at types.Rank) {
	if !at.Era.Steady() {
		o.fallbackEras[types.Rank{Epoch: at.Epoch, Era: at.Era}] = true
	}
}

func (o *oracle) onFork(why string) {
	o.fork = true
	o.w.violate("%s", why)
}

// onHalted: a replica found that its chain is not the only one.
func (o *oracle) onHalted(r *replica, err error) {
	o.onFork(fmt.Sprintf("replica %s stopped: %v", r.name, err))
}

// onAccused: what a machine hands over must be two true signatures of somebody who is not honest. Votes are handed over
// unchecked, so forged ones come to nothing where the shell judges them, here.
func (o *oracle) onAccused(r *replica, a hotshot.Accuse) {
	w := o.w
	for _, m := range []types.Message{a.A, a.B} {
		if err := o.judge(m); err != nil {
			if _, vote := m.(*types.VoteMsg); !vote || w.cfg.Forge == nil {
				w.violate("replica %s accuses with a message that does not verify: %v", r.name, err)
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

// onRelayed: what an honest replica passes on as the end of a view was signed by a quorum, each signer counted once.
func (o *oracle) onRelayed(r *replica, t *types.TC) {
	var signers types.Bitmap
	for i := range t.Groups {
		for s := range t.Groups[i].Signers.All() {
			signers = signers.With(s)
		}
	}
	com := o.w.epochs[t.Epoch].com
	if weight, err := com.Weight(signers); err != nil || weight < com.Quorum() {
		o.w.violate("replica %s relays a timeout certificate for %s by operators of weight %d", r.name, t.Rank(),
			weight)
	}
}

// judge verifies a message once for all who hand it over.
func (o *oracle) judge(m types.Message) error {
	err, known := o.judged[m]
	if !known {
		_, err = o.w.verifier.Message(m)
		o.judged[m] = err
	}
	return err
}

// noteGST notes the height at GST.
func (o *oracle) noteGST() { o.goal, o.marked, o.lastMs = o.highest(), true, o.w.nowMs }

func (o *oracle) highest() types.Height { return types.Height(len(o.chain) - 1) }

// satisfied: every honest replica of the newest committee decided so many blocks above the highest of GST.
func (o *oracle) satisfied(blocks int) bool {
	goal := o.goal + types.Height(blocks)
	if !o.marked || o.highest() < goal || o.w.nowMs < o.w.gstMs+o.w.cfg.PlayMs || o.w.nowMs <= o.l1BackMs {
		return false
	}
	now := o.w.epochs[o.w.res.Epoch]
	for _, r := range o.w.replicas {
		if !r.twin && !r.away && now.isMember[r.op] && o.top[r.id] < goal {
			return false
		}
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

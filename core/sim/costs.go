package sim

import (
	"cmp"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// Costs holds the processing times of a node, in nanoseconds on one core. If they are set, a busy replica responds
// later, and Result.Work reports the work per role. Network delays are added on top.
type Costs struct {
	Sign    uint64 // Creating a signature.
	Check   uint64 // Verifying a message's first signature or certificate (two pairings).
	More    uint64 // Verifying each further signature in the same batch.
	Key     uint64 // Adding a public key to an aggregate, or subtracting it.
	Point   uint64 // Adding a signature to an aggregate.
	Record  uint64 // Writing the safety record. This is waiting time, not CPU time.
	Message uint64 // Sending or receiving a frame: encryption, system calls and the machine's step.
	KB      uint64 // Additional cost per 1,000 bytes of a frame.
}

// Measured holds the costs on one core of a shared AMD EPYC. Each value is a benchmark's CPU time divided by its number
// of operations (go test -run '^$' -bench …).
//
//	Sign           'Sign$' ./core/bls
//	Check, More    Verify ./core/bls: 691 us with a prepared key, 1,234 us for two, and 150 us to prepare a key
//	Key, Point     Certificate ./core/committee and Aggregate ./core/bls
//	Message, KB    'FanOut/(200B|32768B)-9' ./operator/p2p, half for each end
//	Record         an estimate (Persist ./operator/vault takes 48 us on an Intel Xeon)
var Measured = Costs{
	Sign: 150_000, Check: 840_000, More: 690_000, Key: 1_500, Point: 970, Record: 100_000, Message: 19_000, KB: 2_900,
}

// Role is the part that an operator plays in producing a block.
type Role uint8

// The roles. Leaders and inner nodes also vote.
const (
	Voting    Role = iota // Receives and checks the proposal, and signs a vote.
	Gathering             // Forwards proposals and aggregates votes for a part of the tree (Rules R2 and R3).
	// Leading is the role that forms the previous block's QC and proposes. Without an aggregation tree, it also
	// receives the votes of its own view.
	Leading
	roles
)

// Work is the total work of all operators in one role.
type Work struct {
	Times             int // Number of times that an operator had the role.
	Sent, Received    int // Number of messages.
	BytesOut, BytesIn uint64
	CPU               uint64 // CPU time in nanoseconds.
}

// costMeter tracks the simulated cost of cryptography.
type costMeter struct {
	costs Costs
	spent uint64 // Total so far, in nanoseconds.
}

// meteredScheme wraps a signature scheme and records what real signatures would have cost.
type meteredScheme struct {
	scheme
	l *costMeter
}

// Aggregate implements verify.Crypto.
func (m meteredScheme) Aggregate(sigs []types.Signature) (types.Signature, error) {
	m.l.spent += uint64(len(sigs)) * m.l.costs.Point
	return m.scheme.Aggregate(sigs)
}

// Verify implements verify.Crypto.
func (m meteredScheme) Verify(claims ...verify.Claim) error {
	for i := range claims {
		m.l.spent += m.l.costs.keys(&claims[i])
		if i == 0 {
			m.l.spent += m.l.costs.Check
		} else {
			m.l.spent += m.l.costs.More
		}
	}
	return m.scheme.Verify(claims...)
}

// measure calls do and returns the simulated cost of the cryptography that it performs.
func (si *Simulation) measure(do func()) uint64 {
	if si.costs == nil {
		do()
		return 0
	}
	before := si.costs.spent
	do()
	return si.costs.spent - before
}

// receiver returns the verifier for a message's recipient. If costs are enabled, it is a new verifier, because nodes do
// not share their verification caches.
func (si *Simulation) receiver() *verify.Verifier {
	if si.costs == nil {
		return si.verifier
	}
	return verify.New(si.checks)
}

// addWork charges CPU time to a replica, and returns the number of milliseconds until the replica is idle.
func (r *replica) addWork(as Role, ns uint64) uint64 {
	if r.w.costs == nil {
		return 0
	}
	r.w.res.Work[as].CPU += ns
	if l := r.w.res.Links; l != nil {
		l.Nodes[r.op].CPU += ns
	}
	return r.addWait(ns)
}

// addWait is like addWork, but for time in which the replica is blocked without using its CPU.
func (r *replica) addWait(ns uint64) uint64 {
	now := r.w.nowMs * 1_000_000
	r.busy = max(r.busy, now) + ns
	return (r.busy - now) / 1_000_000
}

// treeFrom returns the smallest committee size that uses an aggregation tree.
func (si *Simulation) treeFrom() int { return cmp.Or(si.cfg.TreeFrom, committee.TreeFrom) }

// keys returns the time to add up the signers' keys, or to subtract the other keys from the committee's sum.
func (c *Costs) keys(claim *verify.Claim) uint64 {
	n := claim.Signers.Count()
	return uint64(min(n, claim.Committee.N()-n)) * c.Key
}

func (c *Costs) frame(size int) uint64 { return c.Message + c.KB*uint64(size)/1000 }

// chargeSend charges for sending a message, and returns the delay until it leaves.
func (r *replica) chargeSend(l *wireMessage) uint64 {
	if r.w.costs == nil {
		return 0
	}
	as := Voting
	switch m := l.msg.(type) {
	case *types.ProposalMsg:
		if as = Gathering; r.w.epochs[m.Epoch()].indexOf[r.op] == m.Block.Header.Proposer {
			as = Leading
		}
	case *types.VoteRequestMsg:
		as = Leading
	case *types.PartMsg:
		as = Gathering
		r.w.res.Work[as].Times++
	}
	work := &r.w.res.Work[as]
	work.Sent++
	work.BytesOut += uint64(l.size)
	return r.addWork(as, r.w.costs.costs.frame(l.size))
}

// chargeReceive charges for receiving a message, and returns the delay until it has been decoded and verified.
func (r *replica) chargeReceive(l *wireMessage) uint64 {
	if r.w.costs == nil {
		return 0
	}
	as := Voting
	switch m := l.msg.(type) {
	case *types.PartMsg:
		as = Leading
	case *types.VoteMsg:
		switch {
		case r.leads(m.Body.Slot):
			as = Leading
		case r.w.epochs[m.Body.Slot.Epoch].com.N() >= r.w.treeFrom():
			as = Gathering
		}
	}
	work := &r.w.res.Work[as]
	work.Received++
	work.BytesIn += uint64(l.size)
	return r.addWork(as, r.w.costs.costs.frame(l.size)+l.check)
}

// leads reports whether the replica leads the view of s or the next view.
func (r *replica) leads(s types.Slot) bool {
	e, next := r.w.epochs[s.Epoch], s
	next.View++
	return e.indexOf[r.op] == e.com.Leader(s) || e.indexOf[r.op] == e.com.Leader(next)
}

// chargeSignature charges for creating a signature.
func (r *replica) chargeSignature(s types.Statement) {
	if r.w.costs == nil {
		return
	}
	as := Voting
	if _, ok := s.(types.Proposal); ok {
		as = Leading
	}
	r.w.res.Work[as].Times++
	r.addWork(as, r.w.costs.costs.Sign)
}

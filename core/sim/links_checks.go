package sim

import (
	"slices"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// This file computes what each receiver pays to verify a message in a run with Links.

// tossNs is the time to verify one toss in a list, and also that to use it in the coin's value. It is half of the
// measured time for both, with 4,667 tosses.
const tossNs = 566_000

// copies tracks the receivers of a message that a node does not verify completely for a second time.
type copies struct {
	isAggregate bool         // Otherwise it is a proposal or a certificate.
	verifiedBy  types.Bitmap // The operators that have the aggregate in their caches.
}

// decode verifies a message once for all of its receivers, and returns nil if it is invalid. All replicas that send the
// same proposal, certificate or aggregate share the result. The cost of a proposal or certificate includes all of its
// certificates. Timeouts only pay for their own signatures, because their receivers have cached the certificate.
func (l *linkModel) decode(from *replica, m types.Message) *wireMessage {
	w, v := l.w, l.w.verifier
	w.frame = types.AppendMessage(w.frame[:0], m)
	if known := l.decoded[string(w.frame)]; known != nil {
		return known
	}
	msg, isShared := &wireMessage{msg: m, size: len(w.frame)}, false
	switch m := m.(type) {
	case *types.ProposalMsg, *types.QCMsg, *types.TCMsg, *types.CoinMsg, *types.HandOverMsg:
		v, msg.copies, isShared = verify.New(w.checks), &copies{}, true
	case *types.SumMsg:
		if isShared = m.Signers.Count() > 1; isShared {
			msg.copies = &copies{isAggregate: true}
		}
	case *types.TossesMsg:
		isShared = len(m.Tosses) > 1
	case *types.OverdueMsg:
		isShared = true
	}
	var err error
	if msg.check = w.measure(func() { msg.event, err = hotshot.Decode(v, w.frame) }); err != nil {
		w.violate("honest replica %s sent an invalid message: %v", from.name, err)
		return nil
	}
	if isShared {
		l.decoded[string(w.frame)] = msg
	}
	return msg
}

// checkCost returns the cost of verifying a message. A further copy of an aggregate is free, and that of a proposal or
// certificate costs one signature check.
func (l *linkModel) checkCost(to *replica, msg *wireMessage) uint64 {
	switch c, seen := msg.copies, &l.verified[to.op]; {
	case c == nil:
	case c.verifiedBy.Has(to.op):
		return 0
	case c.isAggregate:
		c.verifiedBy = c.verifiedBy.With(to.op)
	case slices.Contains(seen[:], c):
		return l.w.costs.costs.Check
	default:
		copy(seen[1:], seen[:])
		seen[0] = c
	}
	return msg.check
}

// tossCost returns the time to verify those tosses in a message that are new to the replica.
func (r *replica) tossCost(m types.Message) (ns uint64) {
	list, ok := m.(*types.TossesMsg)
	if !ok {
		return 0
	}
	for len(r.tosses) <= int(list.Body.Era/2) {
		r.tosses = append(r.tosses, nil)
	}
	known := &r.tosses[list.Body.Era/2]
	for i := range list.Signers.All() {
		if !known.Has(i) {
			*known, ns = known.With(i), ns+tossNs
		}
	}
	if ns > 0 {
		ns += r.w.costs.costs.Check - tossNs
	}
	return ns
}

// chargeElection charges for computing a dealt coin from the tosses of a third of the operators, before a replica signs
// the result.
func (l *linkModel) chargeElection(r *replica, s types.Statement) {
	if e, ok := s.(types.Election); ok && l != nil && l.w.epochs[e.Epoch].com.Dealt() != nil {
		ns := tossNs * uint64(len(l.verified)/3+1)
		l.w.res.Links.Gossip[r.op].CPU += ns
		r.addWork(Voting, ns)
	}
}

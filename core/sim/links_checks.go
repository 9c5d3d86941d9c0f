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

// cacheEntries is the size of one generation of the cache in package verify.
const cacheEntries = 4096

// signatureCheck is one of the signatures that a node with an empty cache verifies in a message.
type signatureCheck struct {
	keysNs uint64 // The time to add up the signers' keys.
	entry  uint32 // The number of the signature.
}

// nodeCache models the cache of one node's verifier. Its sets hold the numbers from signatureCheck, because real
// verifiers would have to hash every copy of a message.
type nodeCache struct {
	recent, older types.Bitmap
	count         int // The size of recent.
}

func (c *nodeCache) has(entry uint32) bool {
	return c.recent.Has(types.OperatorIndex(entry)) || c.older.Has(types.OperatorIndex(entry))
}

func (c *nodeCache) add(entry uint32) {
	if c.recent.Has(types.OperatorIndex(entry)) {
		return
	}
	if c.count == cacheEntries {
		c.older, c.recent, c.count = c.recent, c.older[:0], 0
	}
	c.recent, c.count = c.recent.With(types.OperatorIndex(entry)), c.count+1
}

// verify returns the time that this node needs for the signatures of a message, and caches them.
func (c *nodeCache) verify(costs *Costs, checks []signatureCheck) (ns uint64) {
	pairing := costs.Check
	for _, s := range checks {
		if !c.has(s.entry) {
			ns, pairing = ns+s.keysNs+pairing, costs.More
		}
	}
	for _, s := range checks {
		c.add(s.entry)
	}
	return ns
}

// claimID identifies a signature.
type claimID struct {
	digest  types.Hash
	signers string
	sig     types.Signature
}

func idOf(c *verify.Claim) claimID { return claimID{c.Digest, string(c.Signers), c.Sig} }

// numberOf returns the number of a valid signature, starting at 1.
func (l *linkModel) numberOf(id claimID) uint32 {
	if l.numbers[id] == 0 {
		l.numbers[id] = uint32(len(l.numbers) + 1)
	}
	return l.numbers[id]
}

// claimRecorder records the signatures that a verifier checks.
type claimRecorder struct {
	scheme
	valid  map[claimID]uint32
	claims []verify.Claim
}

// Verify implements verify.Crypto.
func (r *claimRecorder) Verify(claims ...verify.Claim) error {
	r.claims = append(r.claims, claims...)
	return r.scheme.Verify(slices.DeleteFunc(slices.Clone(claims), func(c verify.Claim) bool {
		return c.Signers.Count() > 1 && r.valid[idOf(&c)] != 0
	})...)
}

// decode verifies a message once for all of its receivers, and returns nil if it is invalid. All replicas that send the
// same proposal, certificate or aggregate share the result.
func (l *linkModel) decode(from *replica, m types.Message) *wireMessage {
	w := l.w
	w.frame = types.AppendMessage(w.frame[:0], m)
	if known := l.decoded[string(w.frame)]; known != nil {
		return known
	}
	msg := &wireMessage{msg: m, size: len(w.frame)}
	var err error
	switch m.(type) {
	case *types.VoteMsg, *types.GroupVotesMsg, *types.TossesMsg: // answerCertify and tossCost charge for these.
		msg.event, err = hotshot.Decode(w.verifier, w.frame)
	default:
		msg.event, msg.checks, err = l.listChecks(w.frame)
	}
	if err != nil {
		w.violate("honest replica %s sent an invalid message: %v", from.name, err)
		return nil
	}
	if received, ok := msg.event.(hotshot.Received); ok {
		msg.msg = received.Message.Value() // One copy is faster to read than two.
	}
	if hasSeveralSenders(m) {
		l.decoded[string(w.frame)] = msg
	}
	return msg
}

func hasSeveralSenders(m types.Message) bool {
	switch m := m.(type) {
	case *types.ProposalMsg, *types.QCMsg, *types.TCMsg, *types.CoinMsg, *types.HandOverMsg, *types.OverdueMsg,
		*types.LaneDoneMsg:
		return true
	case *types.SumMsg:
		return m.Signers.Count() > 1
	case *types.TossesMsg:
		return len(m.Tosses) > 1
	case *types.TimeoutPartMsg:
		return len(m.Part.Groups) > 1 || m.Part.Groups[0].Signers.Count() > 1
	}
	return false
}

// listChecks decodes a frame with a new verifier, and lists the signatures that it checks.
func (l *linkModel) listChecks(frame []byte) (hotshot.Event, []signatureCheck, error) {
	cfg, recorder := l.w.checks, &claimRecorder{scheme: l.w.scheme, valid: l.numbers}
	cfg.Crypto = recorder
	event, err := hotshot.Decode(verify.New(cfg), frame)
	if err != nil {
		return nil, nil, err
	}
	checks := make([]signatureCheck, len(recorder.claims))
	for i := range checks {
		c := &recorder.claims[i]
		checks[i] = signatureCheck{keysNs: l.w.costs.costs.keys(c), entry: l.numberOf(idOf(c))}
	}
	return event, checks, nil
}

// checkCost returns the time that a replica needs to verify a message.
func (l *linkModel) checkCost(to *replica, msg *wireMessage) uint64 {
	return to.cache.verify(&l.w.costs.costs, msg.checks)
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
		ns := tossNs * uint64(len(l.w.cfg.Operators.members)/3+1)
		r.gossip.CPU += ns
		r.addWait(ns)
	}
}

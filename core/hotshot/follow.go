package hotshot

import "github.com/espresso-avs/espresso/core/types"

// This file ends an era that an operator has timed out alone, so that the operator can vote again (Rule R7(e)).
//
// Operators do not simply sign an era timeout when they see one. A faulty operator could then show its timeout to a
// single honest one, which would be alone in turn. They first forward the timeout, which restricts nothing, and sign
// only after a quorum has forwarded it. That is Bracha's reliable broadcast: more than a third of the stake in that
// quorum is honest, so every honest operator forwards the timeout too, and then signs.

const (
	// minFollowTaus is the shortest time for which an era timeout must be known before this node forwards it, as a
	// multiple of the view timeout. In an ordinary change of era, the others have signed long before.
	minFollowTaus = 10
	// secondTimeFactor multiplies the limits of conditions (a) to (c) for an operator that may have been followed in
	// this epoch. It will not be followed again, so it lets the others time out the era first.
	secondTimeFactor = 2
)

// following is the state of Rule R7(e) for one epoch.
type following struct {
	followed  types.Bitmap // operators whose era timeout this node has forwarded in this epoch
	restarted bool         // this node started after the epoch's first era, and may have been followed before

	// The remaining fields belong to the current era.
	timeouts  map[types.OperatorIndex]*seenTimeout
	checkedMs uint64 // when the timeouts were last checked
}

// seenTimeout is what this node knows about one operator's era timeout.
type seenTimeout struct {
	sinceMs   uint64
	senders   types.Bitmap // the signer, and the operators that have forwarded the timeout
	weight    types.Weight // stake of senders
	forwarded int          // number of times that this node has forwarded it
}

// followWaitMs returns how long an era timeout must be known before this node forwards it. The wait grows with the
// committee, because so does the cost of a fallback era.
func (m *Machine) followWaitMs() uint64 {
	return uint64(max(minFollowTaus, m.committee.N()/2)) * m.cfg.TauMs
}

// limitFactor returns the factor for the limits of conditions (a) to (c).
func (m *Machine) limitFactor() int {
	if m.following.restarted || m.following.followed.Has(m.self) {
		return secondTimeFactor
	}
	return 1
}

// noteEraTimeout records that a peer has sent an operator's era timeout, and applies Rule R7(e) to it.
func (m *Machine) noteEraTimeout(from Peer, signer types.OperatorIndex) error {
	if !m.canSign || !m.rec.Era.Steady() {
		return nil
	}
	f := &m.following
	seen := f.timeouts[signer]
	if seen == nil {
		if f.timeouts == nil {
			f.timeouts, f.checkedMs = map[types.OperatorIndex]*seenTimeout{}, m.nowMs
		}
		seen = &seenTimeout{sinceMs: m.nowMs}
		f.timeouts[signer] = seen
		m.addSender(seen, signer)
	}
	if operator, known := from.Operator(); known {
		if i, member := m.committee.Index(operator); member {
			m.addSender(seen, i)
		}
	}
	// The signer does not count here, so an honest operator has waited. Otherwise faulty operators could make everyone
	// forward each timeout of an ordinary change of era, which costs n³ messages and uses up all turns.
	if seen.forwarded == 0 && seen.weight-m.weights[signer] >= m.committee.Blocking() {
		m.forwardEraTimeout(signer)
	}
	return m.followQuorum(seen)
}

func (m *Machine) addSender(seen *seenTimeout, i types.OperatorIndex) {
	if !seen.senders.Has(i) {
		seen.senders, seen.weight = seen.senders.With(i), seen.weight+m.weights[i]
	}
}

// forwardEraTimeout sends an operator's era timeout to all operators. It omits the unsigned attachments, because a
// faulty operator could choose some that the receivers cannot verify.
func (m *Machine) forwardEraTimeout(signer types.OperatorIndex) {
	f := &m.following
	f.timeouts[signer].forwarded++
	f.followed = f.followed.With(signer)
	m.addSender(f.timeouts[signer], m.self)
	t := m.eraTimeouts[signer]
	bare := &types.TimeoutMsg{Signed: t.Signed, Cert: t.Cert}
	if t.Cert.Slot.Lane != 0 {
		bare.Coin = t.Coin // A lane's certificate is only valid with its coin.
	}
	m.out.add(Broadcast{bare})
}

// followQuorum times out the era if a quorum has sent the given era timeout.
func (m *Machine) followQuorum(seen *seenTimeout) error {
	if seen.weight < m.committee.Quorum() {
		return nil
	}
	return m.timeOutEra(Followed)
}

// checkEraTimeouts resends this node's era timeout and forwards one of another operator, once per view timeout. The
// view timer cannot do that, because it does not expire while the others keep certifying blocks.
func (m *Machine) checkEraTimeouts() error {
	f := &m.following
	if f.timeouts == nil || !m.hasPassed(f.checkedMs, m.cfg.TauMs) {
		return nil
	}
	f.checkedMs = m.nowMs
	if m.rec.EraTimedOut && m.ownTimeout != nil && m.viewSinceMs+m.cfg.TauMs > m.nowMs {
		m.resendTimeout()
	}
	signer, found := m.nextToForward()
	if !found {
		return nil
	}
	m.forwardEraTimeout(signer)
	return m.followQuorum(f.timeouts[signer])
}

// nextToForward returns the signer of the era timeout that is due and has been forwarded least often. A node that
// has timed out the era itself starts no forwarding, so a partition does not use up the one turn of each signer.
func (m *Machine) nextToForward() (signer types.OperatorIndex, found bool) {
	f := &m.following
	for i := range signersOf(m.eraTimeouts).All() {
		seen := f.timeouts[i]
		if seen == nil || i == m.self {
			continue
		}
		wanted := seen.weight >= m.committee.Blocking() || !m.rec.EraTimedOut && !f.followed.Has(i)
		due := seen.forwarded > 0 || wanted && m.hasPassed(seen.sinceMs, m.followWaitMs())
		if due && (!found || seen.forwarded < f.timeouts[signer].forwarded) {
			signer, found = i, true
		}
	}
	return signer, found
}

// hasPassed reports whether a duration has passed since a time. It is also true if the clock was set back before it.
func (m *Machine) hasPassed(sinceMs, durationMs uint64) bool {
	return m.nowMs < sinceMs || m.nowMs >= sinceMs+durationMs
}

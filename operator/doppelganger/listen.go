package doppelganger

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault"
)

// Verdict says whether another instance has been seen signing with this node's key, or whether the node must keep
// listening.
type Verdict string

// These are the states of a Listener.
const (
	Listening Verdict = "listening" // It is too early to rule out another instance, so the node must not sign.
	Clear     Verdict = "clear"     // No other instance was detected.
	Alarm     Verdict = "alarm"     // Another instance signs with this key, so the node must stop.
)

// Sighting is proof that another instance holds this node's key: a statement that the key signed, but that this node's
// slashing protection database does not have.
type Sighting struct {
	Statement types.Statement
	From      types.Address // The peer that sent the message.
	Frame     []byte        // The encoded message.
}

// Error describes the foreign signature, and tells the operator what to do.
func (s *Sighting) Error() string {
	return fmt.Sprintf("doppelganger detected: another instance signs with this BLS key (%T %+v, in a message from "+
		"operator %s). Find and stop the other machine before restarting this node",
		s.Statement, s.Statement, s.From)
}

// maxTickMs is the most time that one call of Tick can add, so that a clock jump does not shorten the wait before
// signing.
const maxTickMs = 2000

// Listener tracks how much longer a starting node must watch for another instance with its key, and holds the first
// proof of such an instance. It is immutable, and its methods return an updated copy.
type Listener struct {
	leftMs uint64
	lastMs uint64
	ticked bool
	alarm  *Sighting
}

// Listen returns a listener that watches for another instance with this key during forMs milliseconds of connected
// time. That should be at least two view timeouts. Zero disables the wait.
func Listen(forMs uint64) Listener { return Listener{leftMs: forMs} }

// Tick advances the listener to the current time. Only connected time counts, because an isolated node cannot detect a
// doppelganger.
func (l Listener) Tick(nowMs uint64, connected bool) Listener {
	if l.ticked && connected && nowMs > l.lastMs {
		l.leftMs -= min(l.leftMs, nowMs-l.lastMs, maxTickMs)
	}
	l.lastMs, l.ticked = nowMs, true
	return l
}

// Observe checks a verified message for a signature by another instance with this key. The index function returns this
// node's index in an epoch's committee. The caller must read known from the signer after the message arrived, or the
// node's own latest signature could look foreign.
func (l Listener) Observe(m types.Message, frame []byte, from types.Address,
	index func(types.Epoch) (types.OperatorIndex, bool), known vault.Protection) Listener {
	return l.observe(provenStatements(m), frame, from, index, known)
}

func (l Listener) observe(list []provenStatement, frame []byte, from types.Address,
	index func(types.Epoch) (types.OperatorIndex, bool), known vault.Protection) Listener {
	if l.alarm != nil {
		return l
	}
	for _, s := range list {
		i, member := index(s.rank.Epoch)
		if member && s.signers.Has(i) && known.Foreign(s.statement) {
			l.alarm = &Sighting{s.statement, from, append([]byte(nil), frame...)}
			return l
		}
	}
	return l
}

// Verdict returns the listener's state. If that is Alarm, it also returns the first proof of another instance with this
// key. An alarm is permanent.
func (l Listener) Verdict() (Verdict, *Sighting) {
	switch {
	case l.alarm != nil:
		return Alarm, l.alarm
	case l.leftMs > 0:
		return Listening, nil
	}
	return Clear, nil
}

package simulation

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/operator/p2p"
)

// This file has the event in which all hubs refuse the transactions of a leaf.

// simCensoredLimit is the time from acceptance to delivery for a transaction that all hubs refuse.
const simCensoredLimit = 5 * time.Minute

// addCensorship chooses the last operator, if it is a leaf until the end. A censored seller cannot keep its promises,
// so the scenario must have no reservations.
func (g *simGenerator) addCensorship(r *rand.Rand) {
	leaf := g.operators - 1
	if g.closed > 0 && g.has("hubs-on") && !g.has("hubs-off") && slices.Contains(g.staying, leaf) &&
		!slices.Contains(g.Traffic, simReserved) && r.IntN(100) < 70 {
		g.add(simEvent{At: g.faultsEnd, Do: "censor", Nodes: []int{leaf}, Alone: true})
	}
}

// censor lasts until a transaction that the leaf has accepted in the meantime is delivered.
func (o *simOperator) censor(simEvent) {
	s := o.s
	o.censored.Store(true)
	o.censoredUntil = time.Now().Add(simRunLimit)
	for delivered := false; !delivered; s.sleep(time.Second) {
		if tx := s.newTx(simOrdinary, simNamespaces[simOrdinary], 1000); s.submitTo(o, tx) == nil {
			s.sleepUntil(func() bool { return s.pending[tx.Hash()] == nil }) // A restart also ends the wait.
			delivered = tx.delivered > 0
		}
	}
	o.censored.Store(false)
	o.censoredUntil = time.Now()
}

// deliveryLimit returns the time in which the transaction must be delivered if no other fault occurs.
func (tx *simTx) deliveryLimit() time.Duration {
	if tx.entry != nil && tx.entry.censoredUntil.After(tx.accepted) {
		return simCensoredLimit
	}
	return simDeliveryLimit
}

// simCensor registers a hub's handlers, and makes it refuse the transactions of censored leaves.
type simCensor struct {
	p2p.Registrar
	s *sim
}

func (c simCensor) Handle(p p2p.Protocol, serve p2p.Serve) {
	c.Registrar.Handle(p, func(ctx context.Context, from p2p.Caller, body []byte) ([]byte, error) {
		for i, o := range c.s.operators {
			if p.Name == "leaf-submit" && o.censored.Load() && c.s.members[i].Operator == from.Operator {
				return nil, p2p.ErrNotFound
			}
		}
		return serve(ctx, from, body)
	})
}

package gather

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/epochs"
)

// collection holds the signatures on one statement.
type collection struct {
	*Service
	table           *committee.Committee
	hubs            *committee.Hubs
	statement       types.Statement
	digest          types.Hash
	self            types.OperatorIndex
	isMember, isHub bool
	groups, all     level
}

// level holds what this node has collected for one scope.
type level struct {
	scope   scope                 // The scope of the requests that fill it.
	sources []types.OperatorIndex // The operators that receive those requests.
	turn    chan struct{}         // Holds a token while a caller uses the fields below.

	next   time.Time // When the next round may start.
	held   map[int]*entry
	closed types.Bitmap // Sources that have nothing to add, or that have sent an invalid signature.
	result []entry      // Never modified, only replaced.
}

func newCollection(s *Service, table *committee.Committee, statement types.Statement) *collection {
	c := &collection{Service: s, table: table, hubs: table.Hubs(), statement: statement,
		digest: s.cfg.Domain.Digest(statement)}
	c.self, c.isMember = table.Index(s.cfg.Self)
	if c.isHub = c.isMember && c.hubs.Has(c.self); c.isHub {
		c.groups, c.all = newLevel(scopeOwn, c.servedBy(c.self)), newLevel(scopeGroups, c.hubs.All())
	} else {
		c.all = newLevel(scopeAll, epochs.HubsIn(table, s.cfg.Self))
	}
	return c
}

func newLevel(s scope, sources []types.OperatorIndex) level {
	return level{scope: s, sources: sources, turn: make(chan struct{}, 1), held: map[int]*entry{}}
}

// servedBy returns the members of the groups that a hub serves, in ascending order.
func (c *collection) servedBy(hub types.OperatorIndex) (members []types.OperatorIndex) {
	for _, g := range c.hubs.Serves(hub) {
		for i, end := c.hubs.Members(g); i < end; i++ {
			members = append(members, i)
		}
	}
	return members
}

// entries returns the signatures of a scope. It first runs a round of requests if one is due.
func (c *collection) entries(ctx context.Context, wanted scope) ([]entry, error) {
	l := &c.all
	switch wanted {
	case scopeOwn:
		sig, err := c.cfg.Sign(c.statement)
		return []entry{{signers: []types.OperatorIndex{c.self}, sig: sig}}, err
	case scopeGroups:
		l = &c.groups
	case scopeAll:
	}
	select {
	case l.turn <- struct{}{}:
		defer func() { <-l.turn }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	if c.cfg.Now().Before(l.next) {
		return l.result, nil
	}
	// Other callers share the result, so this caller must not be able to cut the round short.
	c.round(context.WithoutCancel(ctx), l)
	result, err := c.resultOf(l)
	l.result, l.next = result, c.cfg.Now().Add(c.cfg.Every)
	return result, err
}

// round sends a request to each source, and merges the responses.
func (c *collection) round(ctx context.Context, l *level) {
	ctx, cancel := context.WithTimeout(ctx, time.Duration(l.scope+1)*hopTimeout)
	defer cancel()
	responses := make([][]entry, len(l.sources))
	var all sync.WaitGroup
	for k, source := range l.sources {
		if !l.closed.Has(source) {
			all.Go(func() { responses[k], _ = c.request(ctx, source, l.scope) }) // The next round retries.
		}
	}
	all.Wait()
	for k, source := range l.sources {
		if !c.merge(l, responses[k]) || l.scope == scopeOwn && !c.cfg.Separate && len(responses[k]) > 0 {
			l.closed = l.closed.With(source)
		}
	}
}

// request returns a source's signatures of a scope, without verifying them.
func (c *collection) request(ctx context.Context, source types.OperatorIndex, wanted scope) ([]entry, error) {
	if c.isMember && source == c.self {
		return c.entries(ctx, wanted)
	}
	count, allowed := c.table.N(), c.table.Has
	if wanted != scopeAll {
		signers := []types.OperatorIndex{source}
		if wanted == scopeGroups {
			signers = c.servedBy(source)
		}
		count, allowed = len(signers), types.NewBitmap(signers...).Has
	}
	p := c.Protocol()
	p.MaxResponse = maxBytes(count)
	raw, err := c.cfg.Requester.Request(ctx, c.table.Operator(source), p, append([]byte{byte(wanted)}, c.digest[:]...))
	if err != nil {
		return nil, err
	}
	return decode(raw, allowed)
}

// merge retains the entries that are better than the held ones. It returns false at the first entry that proves the
// source faulty.
func (c *collection) merge(l *level, list []entry) bool {
	for _, e := range list {
		first, last := e.signers[0], e.signers[len(e.signers)-1]
		slot, lastSlot := int(first), int(last)
		if !c.cfg.Separate && l.scope != scopeOwn {
			slot, lastSlot = c.hubs.GroupOf(first), c.hubs.GroupOf(last)
		}
		switch held := l.held[slot]; {
		case slot != lastSlot:
			return false
		case c.cfg.Separate:
			// An operator has only one valid signature, so honest hubs never conflict about an honest operator.
			if held == nil || held.sig != e.sig && !c.isValid(held) {
				l.held[slot] = &e
			}
		case held != nil && c.weight(&e) <= c.weight(held):
		case c.isValid(&e):
			l.held[slot] = &e
		default:
			return false
		}
	}
	return true
}

func (c *collection) weight(e *entry) (sum types.Weight) {
	for _, i := range e.signers {
		sum += c.table.Member(i).Weight
	}
	return sum
}

func (c *collection) isValid(e *entry) bool {
	e.verified = e.verified || c.cfg.Crypto.Verify(verify.Claim{Committee: c.table,
		Signers: types.NewBitmap(e.signers...), Digest: c.digest, Sig: e.sig}) == nil
	return e.verified
}

// resultOf returns the held entries in the order of their signers. Unless Config.Separate is set, it adds up those of
// each group.
func (c *collection) resultOf(l *level) ([]entry, error) {
	var list, sums []entry
	for _, slot := range slices.Sorted(maps.Keys(l.held)) {
		list = append(list, *l.held[slot])
	}
	if c.cfg.Separate {
		return list, nil
	}
	for len(list) > 0 {
		_, end := c.hubs.Members(c.hubs.GroupOf(list[0].signers[0]))
		n := 1
		for n < len(list) && list[n].signers[0] < end {
			n++
		}
		sum, err := c.add(list[:n])
		if err != nil {
			return nil, err
		}
		sums, list = append(sums, sum), list[n:]
	}
	return sums, nil
}

// add returns the sum of verified entries that have no signer in common.
func (c *collection) add(list []entry) (sum entry, err error) {
	var sigs []types.Signature
	for _, e := range list {
		sum.signers, sigs = append(sum.signers, e.signers...), append(sigs, e.sig)
	}
	sum.sig, err = c.cfg.Crypto.Aggregate(sigs)
	return sum, err
}

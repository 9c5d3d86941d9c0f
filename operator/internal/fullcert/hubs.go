package fullcert

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// maxHubResults is the number of certificates that a collector may send for one height in an epoch with hubs. Each of a
// group's hubs has priority for one of them.
const maxHubResults = committee.HubsPerGroup

// hubRound is the part of a round that only exists in an epoch with hubs (docs/internals/hubs.md, "Full certificates").
type hubRound struct {
	*committee.Hubs
	self     types.OperatorIndex
	isMember bool

	// A hub uses the following fields.
	groupVotes map[int][]types.Part           // The votes of each group that it serves, which may be unverified.
	replyAt    time.Time                      // When it may first reply to the collectors.
	has        map[types.Address]types.Bitmap // The signers that each collector has last reported.
	replied    map[types.Address]map[int]bool // The groups for which it has replied to that report.
	passAt     time.Time                      // When it may next send a certificate to its leaves.
	passed     []*types.QC                    // The certificates that it has sent to them.

	// A collector uses the following fields.
	offers    map[seat]types.Part // The unverified replies to its last report.
	published *types.QC           // Its last result.

	fromHubs map[types.Address][]*types.QC // A leaf's verified certificates from each of its hubs.
}

// seat is a hub in one of the groups that it serves.
type seat struct {
	group int
	hub   types.OperatorIndex
}

// openWithHubs sends this node's vote to the hubs of its group. A collector also reports to all hubs which votes its
// certificate already has.
func (c *Collector) openWithHubs(r *round) {
	now, vote := c.cfg.Now(), r.base.Vote()
	h := &hubRound{Hubs: r.table.Hubs(), groupVotes: map[int][]types.Part{}, has: map[types.Address]types.Bitmap{},
		replied: map[types.Address]map[int]bool{}, offers: map[seat]types.Part{},
		fromHubs: map[types.Address][]*types.QC{}, replyAt: now.Add(c.cfg.Wait), passAt: now.Add(3 * c.cfg.Wait)}
	h.self, h.isMember = r.table.Index(c.cfg.Self)
	r.hubs, r.due, r.collecting = h, now.Add(2*c.cfg.Wait), slices.Contains(r.collectors, c.cfg.Self)
	if sig, voted := c.ownVote(vote); voted && h.isMember {
		c.sendWithHubs(r, h.Of(h.GroupOf(h.self)),
			&types.VoteMsg{Signed: types.Signed[types.Vote]{Body: vote, Signer: h.self, Sig: sig}})
	}
	if r.collecting {
		c.sendWithHubs(r, h.All(),
			&types.PartMsg{Body: vote, From: h.self, Part: types.Part{Signers: r.base.Signers, Sig: r.base.Sig}})
	}
}

// sendWithHubs sends a message to operators, which may include this node.
func (c *Collector) sendWithHubs(r *round, to []types.OperatorIndex, m types.Message) {
	var others []types.Address
	for _, i := range to {
		if i == r.hubs.self {
			c.receiveWithHubs(r, c.cfg.Self, m)
		} else {
			others = append(others, r.table.Operator(i))
		}
	}
	c.cfg.Send(others, encodeFrame(m))
}

// receiveWithHubs handles a message. It ignores one that the roles of the sender and of this node do not allow.
func (c *Collector) receiveWithHubs(r *round, from types.Address, m types.Message) {
	h := r.hubs
	sender, isMember := r.table.Index(from)
	if !isMember || !h.isMember {
		return
	}
	fromCollector := h.Has(h.self) && slices.Contains(r.collectors, from)
	switch m := m.(type) {
	case *types.VoteMsg:
		if g := h.GroupOf(sender); sender == m.Signer && !r.heard.Has(sender) && slices.Contains(h.Of(g), h.self) {
			r.heard = r.heard.With(sender)
			h.groupVotes[g] = append(h.groupVotes[g], types.Part{Signers: types.NewBitmap(sender), Sig: m.Sig})
		}
	case *types.PartMsg:
		if fromCollector && h.replied[from] == nil {
			h.has[from], h.replied[from] = m.Signers, map[int]bool{}
		}
	case *types.GroupVotesMsg:
		if g, ok := h.GroupOfAll(m.Signers); ok && r.collecting && slices.Contains(h.Of(g), sender) {
			h.offers[seat{g, sender}] = m.Part
		}
	case *types.QCMsg:
		// A collector's certificates must grow, so that a hub never retains more than one for each collector.
		if fromCollector && r.counts[from] < maxHubResults && h.has[from].Within(m.QC.Signers) {
			h.has[from], h.replied[from] = m.QC.Signers, map[int]bool{}
			c.retainCertificate(r, from, &m.QC)
		} else if !h.Has(h.self) && slices.Contains(h.Of(h.GroupOf(h.self)), sender) {
			c.addFromHub(r, from, &m.QC)
		}
	}
}

// stepWithHubs sends the messages of a hub that are due.
func (c *Collector) stepWithHubs(r *round) {
	h, now := r.hubs, c.cfg.Now()
	if !h.isMember || !h.Has(h.self) || now.Before(h.replyAt) {
		return
	}
	for _, collector := range r.collectors {
		if h.replied[collector] != nil && r.counts[collector] < maxHubResults {
			c.reply(r, collector)
		}
	}
	sent := r.counts[c.cfg.Self]
	if r.collecting && !now.Before(r.due) && sent < maxHubResults && (sent == 0 || len(h.offers) > 0) {
		c.publishToHubs(r, sent)
	}
	if !now.Before(h.passAt) {
		c.passToLeaves(r)
	}
}

// reply sends a collector the verified sum of the votes that it lacks, once for each group and report.
func (c *Collector) reply(r *round, collector types.Address) {
	h, vote := r.hubs, r.base.Vote()
	to, _ := r.table.Index(collector)
	for g, votes := range h.groupVotes {
		if h.replied[collector][g] {
			continue
		}
		var lacking []types.Part
		for _, p := range votes {
			if !h.has[collector].Has(p.Signers.Max() - 1) {
				lacking = append(lacking, p)
			}
		}
		if len(lacking) == 0 {
			continue
		}
		sum, bad, _ := c.cfg.Verifier.Combine(vote, lacking) // It fails if the verifier no longer knows the epoch.
		// If some votes are invalid, the next step sends the others.
		for _, p := range bad {
			c.cfg.Forged(r.table.Operator(p.Signers.Max() - 1))
			h.groupVotes[g] = slices.DeleteFunc(h.groupVotes[g], func(o types.Part) bool {
				return o.Signers.Within(p.Signers)
			})
		}
		if sum != nil {
			h.replied[collector][g] = true
			c.sendWithHubs(r, []types.OperatorIndex{to}, &types.GroupVotesMsg{Body: vote, From: h.self, Part: *sum})
		}
	}
}

// publishToHubs adds the replies to this collector's last certificate, and sends the result to all hubs. sent is the
// number of earlier results.
func (c *Collector) publishToHubs(r *round, sent int) {
	h, q := r.hubs, cmp.Or(r.hubs.published, r.base)
	for {
		parts, seats := h.chooseOffers(q, sent)
		sum, bad, _ := c.cfg.Verifier.Certify(q.Vote(), parts) // It fails if the verifier no longer knows the epoch.
		before := len(h.offers)
		for _, s := range seats {
			if slices.ContainsFunc(bad, func(p types.Part) bool { return p.Signers.Intersects(h.offers[s].Signers) }) {
				c.cfg.Forged(r.table.Operator(s.hub))
				delete(h.offers, s)
			}
		}
		if sum != nil {
			q = sum.Value()
		}
		if len(h.offers) == before {
			break
		}
	}
	clear(h.offers)
	h.published, r.due = q, c.cfg.Now().Add(2*c.cfg.Wait<<sent)
	c.sendWithHubs(r, h.All(), &types.QCMsg{QC: *q})
}

// chooseOffers returns q and the replies that can be added to it, and the seats that sent those. The replies of one
// group overlap. Its hubs therefore take turns at being first, so that a faulty one cannot keep displacing the others.
func (h *hubRound) chooseOffers(q *types.QC, turn int) (parts []types.Part, seats []seat) {
	parts, signers := []types.Part{{Signers: q.Signers, Sig: q.Sig}}, q.Signers.Clone()
	for g := range h.Groups() {
		hubs := h.Of(g)
		for k := range hubs {
			s := seat{g, hubs[(turn+k)%len(hubs)]}
			if p, ok := h.offers[s]; ok && !p.Signers.Intersects(signers) {
				parts, seats, signers = append(parts, p), append(seats, s), signers.Or(p.Signers)
			}
		}
	}
	return parts, seats
}

// passToLeaves sends this hub's leaves one certificate that has a signer which the earlier ones lack. It sends only one
// per step, so that it does not delay proposals.
func (c *Collector) passToLeaves(r *round) {
	h := r.hubs
	for _, q := range r.best() {
		if !isCovered(q, h.passed) {
			h.passed = append(h.passed, q)
			c.sendWithHubs(r, h.Leaves(h.self), &types.QCMsg{QC: *q})
			return
		}
	}
}

// addFromHub retains a certificate from one of this leaf's hubs, within the limits that an honest hub stays below.
func (c *Collector) addFromHub(r *round, hub types.Address, q *types.QC) {
	h := r.hubs
	kept := slices.DeleteFunc(slices.Clone(h.fromHubs[hub]), func(o *types.QC) bool {
		return o.Signers.Within(q.Signers)
	})
	if r.counts[hub]++; r.counts[hub] > collectors*maxHubResults || len(kept) == collectors ||
		isCovered(q, h.allFromHubs()) || !c.isValid(hub, q) {
		return
	}
	h.fromHubs[hub], r.changed = append(kept, q), true
}

func (h *hubRound) allFromHubs() []*types.QC {
	return slices.Concat(slices.Collect(maps.Values(h.fromHubs))...)
}

package availability

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// This file recovers a payload that no hub provides. A leaf may have no socket, so its share can only be reached
// through one of its current hubs or gateways.

const (
	// groupTimeout is how long a node waits for the shares of a group, in addition to the time for their transfer.
	groupTimeout = 2 * time.Second
	// recoverers is the number of hubs that recover a payload at once. The others poll those.
	recoverers        = 3
	recovererPolls    = 12
	recovererInterval = 500 * time.Millisecond
	// maxRecoveries is the number of unfinished recoveries that stay in memory.
	maxRecoveries = 4
)

// awaitRecoverers fetches the payload from the hubs that its commitment selects. All new hubs need the same payloads,
// and each would otherwise query the leaves. It returns nil if this node is one of those hubs, or if they fail.
func (r hubRetrieval) awaitRecoverers(ctx context.Context, now types.Epoch) *retrievalResult {
	all, first := r.l.holders(now), int(r.key.Commitment[1])<<8|int(r.key.Commitment[2])
	var chosen []types.OperatorIndex
	for k := range min(recoverers, len(all)) {
		chosen = append(chosen, all[(first+k)%len(all)])
	}
	attempts := r.ask(r.l.pickSources(now, chosen, r.e.turn, recoverers), r.fetchWhole)
	if len(attempts) < recoverers {
		return nil
	}
	ctx, cancel := context.WithTimeout(ctx, 2*recovererPolls*recovererInterval+r.hedge())
	defer cancel()
	for k := range recovererPolls {
		if got := r.try(ctx, attempts[k%recoverers]); got != nil || clock.Sleep(ctx, recovererInterval) != nil {
			return got
		}
	}
	return nil
}

// groupRecovery collects the shares of one payload from concurrent responses.
type groupRecovery struct {
	r     hubRetrieval
	asked int // the number of sources that were used

	mu   sync.Mutex // guards seen, and the retrieval's recovery and evidence
	seen map[types.OperatorIndex]bool
}

// recoverFromGroups decodes the payload from the shares of the groups of epoch now. It asks one source of each group,
// and then the next one of each, until it has enough shards. A third of the stake is enough, so it starts with half of
// the groups. If the deadline of ctx passes, the next call continues the work.
func (r hubRetrieval) recoverFromGroups(ctx context.Context, now types.Epoch) (*retrievalResult, error) {
	hubs, g := r.l.hubs(now), r.l.takeRecovery(r)
	if hubs == nil || g == nil {
		return nil, fmt.Errorf("%w: cannot start the recovery in epoch %d", ErrUnavailable, now)
	}
	asking, enough := context.WithCancel(ctx)
	defer enough()
	var requests sync.WaitGroup
	atOnce, silence := hubs.Groups()/2, groupTimeout+r.hedge()
	if r.isBlob { // Surplus responses would halve the rate at which a node can read blobs.
		atOnce, silence = hubs.Groups()/8, silence+r.l.budget().SendTime(int(r.claim.Size))
	}
	slots, sources := make(chan struct{}, max(2, atOnce)), r.groupSources(hubs, r.isBlob || r.l.isHub(now))
	for k := 0; k < len(sources) && acquire(asking, slots) == nil && asking.Err() == nil; k++ {
		from := sources[g.asked%len(sources)]
		g.asked++
		requests.Go(func() {
			free := sync.OnceFunc(func() { <-slots })
			defer free()
			defer time.AfterFunc(silence, free).Stop() // A silent source must not delay the next one.
			if g.addAll(asking, r.fetchGroup(asking, now, from)) {
				enough()
			}
		})
	}
	requests.Wait()
	if g.r.recovery.Ready() {
		return g.r.decode(ctx)
	}
	if errors.Is(ctx.Err(), context.DeadlineExceeded) {
		r.l.keepRecovery(g)
	}
	return nil, fmt.Errorf("%w: %d shards are missing", ErrUnavailable, g.r.recovery.Missing())
}

// groupSource is an operator that is connected to members of a group.
type groupSource struct {
	group int
	index types.OperatorIndex
}

// groupSources returns the hubs and the gateways of all groups, in the order in which to ask them. A hub starts with
// the other hubs, because each reaches its whole group. A leaf ends with them if hubs have just failed it.
func (r hubRetrieval) groupSources(hubs *committee.Hubs, hubsFirst bool) (list []groupSource) {
	ofGroup, rounds, turn := make([][]types.OperatorIndex, hubs.Groups()), 0, r.e.turn+int(r.key.Commitment[0])
	for g := range ofGroup {
		seats := rotate(hubs.Of(g), turn)
		gateways := slices.DeleteFunc(rotate(hubs.Gateways(g), turn), hubs.Has)
		gateways = append(gateways, slices.DeleteFunc(rotate(hubs.Gateways(g), turn), func(i types.OperatorIndex) bool {
			return !hubs.Has(i) || slices.Contains(seats, i)
		})...)
		if ofGroup[g] = slices.Concat(gateways, seats); hubsFirst {
			ofGroup[g] = slices.Concat(seats, gateways)
		}
		rounds = max(rounds, len(ofGroup[g]))
	}
	for k := range rounds * len(ofGroup) {
		if g, round := (turn+k)%len(ofGroup), k/len(ofGroup); round < len(ofGroup[g]) {
			list = append(list, groupSource{g, ofGroup[g][round]})
		}
	}
	return list
}

// rotate returns a copy of a list that is not empty. The copy starts at position turn, and wraps around.
func rotate(list []types.OperatorIndex, turn int) []types.OperatorIndex {
	return slices.Concat(list[turn%len(list):], list[:turn%len(list)])
}

// takeRecovery returns the unfinished recovery of a payload, or a new one with the shares that r already has. It
// returns nil if the claim is invalid.
func (l *Layer) takeRecovery(r hubRetrieval) *groupRecovery {
	l.mu.Lock()
	defer l.mu.Unlock()
	if at := slices.IndexFunc(l.recoveries, r.isFor); at >= 0 {
		g := l.recoveries[at]
		l.recoveries = slices.Delete(l.recoveries, at, at+1)
		return g
	}
	if r.recovery == nil {
		var err error
		if r.recovery, err = savoiardi.NewRecovery(r.e.params, r.claim); err != nil {
			return nil
		}
	}
	g := &groupRecovery{r: r, seen: map[types.OperatorIndex]bool{}}
	for _, share := range r.evidence {
		of, _ := savoiardi.ShareOperator(share) // The share is verified.
		g.seen[of] = true
	}
	return g
}

// keepRecovery retains an unfinished recovery, because it can take longer than the timeout of an API request.
func (l *Layer) keepRecovery(g *groupRecovery) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.recoveries = append(slices.Delete(l.recoveries, 0, max(0, len(l.recoveries)-maxRecoveries+1)), g)
}

func (l *Layer) hasRecovery(r hubRetrieval) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.ContainsFunc(l.recoveries, r.isFor)
}

func (r hubRetrieval) isFor(g *groupRecovery) bool { return g.r.key == r.key && g.r.claim == r.claim }

// fetchGroup returns the unverified shares that a source has collected, or nil if the request fails.
func (r hubRetrieval) fetchGroup(ctx context.Context, now types.Epoch, from groupSource) []byte {
	q := hubRequest{request: request{kindGroup, r.key, types.OperatorIndex(from.group)}, Now: now, Size: r.claim.Size}
	if r.isBlob {
		q.Kind = kindBlobGroup
	}
	if e, err := r.l.epoch(now); err == nil && e.self.Member && e.self.Index == from.index {
		return r.l.collectGroup(ctx, q, func(int) bool { return true })
	}
	limit := min(MaxAnswer-1, r.e.params.N*(r.e.params.ShardSize(r.claim.Size)+maxShareOverhead))
	shares, _, _ := r.l.askHub(ctx, source{now, from.index}, q, limit) // The next round asks another source.
	return shares
}

// maxShareOverhead bounds what a share in a group's response needs in addition to its shards. Its Merkle proof has at
// most two hashes on each of 16 levels.
const maxShareOverhead = 2*16*len(types.Hash{}) + 64

// addAll adds the valid shares in a response, and reports whether they complete the recovery. An invalid one is not
// held against the source, which only forwards it.
func (g *groupRecovery) addAll(ctx context.Context, response []byte) (ready bool) {
	r := g.r
	for list := types.NewReader(response); list.Len() > 0 && list.Err() == nil && ctx.Err() == nil && !ready; {
		raw := list.Var(MaxAnswer)
		of, err := savoiardi.ShareOperator(raw)
		if err != nil || int(of) >= r.e.params.Operators() {
			return false
		}
		piece, err := r.l.verifyShare(ctx, r.e, r.claim, of, raw)
		if err != nil {
			continue
		}
		g.mu.Lock()
		if !g.seen[of] && !r.recovery.Ready() && r.recovery.Add(piece) == nil {
			g.seen[of], r.evidence = true, append(r.evidence, raw)
		}
		ready = r.recovery.Ready()
		g.mu.Unlock()
	}
	return ready
}

// connectedMembers returns the members of a payload's epoch that are in the requested group, and that are connected or
// are this node. That includes the operators that have left the committee and use the group's hubs. The epoch is nil if
// the request is invalid.
func (l *Layer) connectedMembers(q hubRequest) (_ *epoch, members []types.OperatorIndex) {
	e, err := l.reopen(q.Epoch)
	then, thenOpen := l.cfg.Topology.Table(q.Epoch)
	now, nowOpen := l.cfg.Topology.Table(q.Now)
	if err != nil || !thenOpen || !nowOpen || now.Hubs() == nil || int(q.Of) >= now.Hubs().Groups() ||
		q.Size > l.cfg.MaxPayload {
		return nil, nil
	}
	operators := l.cfg.Topology.Peers()
	if e.self.Member {
		operators = append(operators, then.Operator(e.self.Index))
	}
	for _, operator := range operators {
		if i, member := then.Index(operator); member && isInGroup(now, operator, int(q.Of)) {
			members = append(members, i)
		}
	}
	return e, members
}

// collectGroup requests their shares of a payload from the connected operators of a group. It returns the shares with
// length prefixes, and does not verify them, because this node may not have the block. It returns nil if allow rejects
// the cost in bytes.
func (l *Layer) collectGroup(ctx context.Context, q hubRequest, allow func(cost int) bool) []byte {
	e, members := l.connectedMembers(q)
	cost := 0
	for _, i := range members {
		cost += requestCost + e.params.ShareLen(i, q.Size)
	}
	if e == nil || !allow(cost) {
		return nil
	}
	var mu sync.Mutex // guards out
	var out types.Writer
	add := func(of types.OperatorIndex, share []byte, err error) {
		mu.Lock()
		defer mu.Unlock()
		if err == nil && isShareOf(share, of) && len(share) == e.params.ShareLen(of, q.Size) &&
			len(out.Bytes())+4+len(share) < MaxAnswer {
			out.Var(share)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, groupTimeout+l.budget().SendTime(int(q.Size)))
	defer cancel()
	var requests sync.WaitGroup
	for _, i := range members {
		requests.Go(func() {
			if e.self.Member && i == e.self.Index {
				share, err := l.ownShare(ctx, q.key, i)
				add(i, share, err)
				return
			}
			share, err := l.send(ctx, i, request{kindShare, q.key, i}, e.params.ShareLen(i, q.Size))
			add(i, share, err)
		})
	}
	requests.Wait()
	return out.Bytes()
}

// isInGroup reports whether an operator is a member of a group, or an outsider that uses the group's hubs.
func isInGroup(com *committee.Committee, operator types.Address, group int) bool {
	hubs := com.Hubs()
	if i, member := com.Index(operator); member {
		return hubs.GroupOf(i) == group
	}
	return slices.Equal(hubs.OfOutsider(operator), hubs.Of(group))
}

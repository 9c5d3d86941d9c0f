package availability

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// This file recovers a payload that no reachable hub has. A leaf may have no socket, so its share can only be reached
// through one of its current hubs.

// groupTimeout is how long a hub waits for the shares of a group, in addition to the time for their transfer.
const groupTimeout = 2 * time.Second

// recoverFromGroups decodes the payload from the shares of the groups of epoch now. It asks one hub of each group, and
// then the next one of each, until it has enough shards. A third of the stake is enough, so it starts with half of the
// groups.
func (r hubRetrieval) recoverFromGroups(ctx context.Context, now types.Epoch) (got *retrievalResult, err error) {
	hubs := r.l.hubs(now)
	if r.recovery, err = savoiardi.NewRecovery(r.e.params, r.claim); err != nil || hubs == nil {
		return nil, fmt.Errorf("%w: cannot start the recovery in epoch %d", ErrUnavailable, now)
	}
	asking, enough := context.WithCancel(ctx)
	defer enough()
	found := &foundShares{r: r, seen: map[types.OperatorIndex]bool{}, enough: enough}
	var requests errgroup.Group
	requests.SetLimit(max(2, hubs.Groups()/2))
	for k := 0; k < committee.HubsPerGroup*hubs.Groups() && asking.Err() == nil; k++ {
		group, round := (r.e.turn+k)%hubs.Groups(), k/hubs.Groups()
		if seats := hubs.Of(group); round < len(seats) {
			q := hubRequest{request: request{kindGroup, r.key, types.OperatorIndex(group)}, Now: now,
				Size: r.claim.Size}
			requests.Go(func() error {
				found.addAll(asking, r.fetchGroup(asking, source{now, seats[(r.e.turn+round)%len(seats)]}, q))
				return nil
			})
		}
	}
	_ = requests.Wait() // the goroutines return no errors
	if !r.recovery.Ready() {
		return nil, fmt.Errorf("%w: %d shards are missing", ErrUnavailable, r.recovery.Missing())
	}
	return r.decode(ctx)
}

// fetchGroup returns the unverified shares that a hub has collected, or nil if the request fails.
func (r hubRetrieval) fetchGroup(ctx context.Context, hub source, q hubRequest) []byte {
	if e, err := r.l.epoch(hub.epoch); err == nil && e.self.Member && e.self.Index == hub.index {
		return r.l.collectGroup(ctx, q)
	}
	limit := min(MaxAnswer-1, r.e.params.N*(r.e.params.ShardSize(r.claim.Size)+maxShareOverhead))
	shares, _, _ := r.l.askHub(ctx, hub, q, limit) // The next round asks another hub of the group.
	return shares
}

// maxShareOverhead bounds what a share in a group's response needs in addition to its shards. Its Merkle proof has at
// most two hashes on each of 16 levels.
const maxShareOverhead = 2*16*len(types.Hash{}) + 64

// foundShares adds the valid shares from concurrent responses to a recovery.
type foundShares struct {
	r      hubRetrieval
	enough func() // cancels the remaining requests

	mu   sync.Mutex // guards seen, and the retrieval's recovery and evidence
	seen map[types.OperatorIndex]bool
}

// addAll adds the valid shares in a response. An invalid one is not held against the hub, which only forwards it.
func (f *foundShares) addAll(ctx context.Context, response []byte) {
	for list := types.NewReader(response); list.Len() > 0 && list.Err() == nil && ctx.Err() == nil; {
		raw := list.Var(MaxAnswer)
		of, err := savoiardi.ShareOperator(raw)
		if err != nil || int(of) >= f.r.e.params.Operators() {
			return
		}
		piece, err := f.r.l.verifyShare(ctx, f.r.e, f.r.claim, of, raw)
		if err != nil {
			continue
		}
		f.mu.Lock()
		if !f.seen[of] && !f.r.recovery.Ready() && f.r.recovery.Add(piece) == nil {
			f.seen[of], f.r.evidence = true, append(f.r.evidence, raw)
		}
		if f.r.recovery.Ready() {
			f.enough()
		}
		f.mu.Unlock()
	}
}

// collectGroup requests their shares of a payload from the connected operators of a group. That includes the operators
// that have left the committee and use the group's hubs. It returns the shares with length prefixes, and does not
// verify them, because this hub may not have the block.
func (l *Layer) collectGroup(ctx context.Context, q hubRequest) []byte {
	e, err := l.reopen(q.Epoch)
	then, thenOpen := l.cfg.Topology.Table(q.Epoch)
	now, nowOpen := l.cfg.Topology.Table(q.Now)
	if err != nil || !thenOpen || !nowOpen || q.Size > l.cfg.MaxPayload {
		return nil
	}
	var mu sync.Mutex // guards out
	var out types.Writer
	add := func(of types.OperatorIndex, share []byte, err error) {
		mu.Lock()
		defer mu.Unlock()
		if err == nil && isShareOf(share, of) && len(out.Bytes())+4+len(share) < MaxAnswer {
			out.Var(share)
		}
	}
	ctx, cancel := context.WithTimeout(ctx, groupTimeout+l.budget().SendTime(int(q.Size)))
	defer cancel()
	var requests sync.WaitGroup
	for _, peer := range l.cfg.Topology.Peers() {
		if i, member := then.Index(peer); member && isInGroup(now, peer, int(q.Of)) {
			requests.Go(func() {
				share, err := l.send(ctx, i, request{kindShare, q.key, i}, e.params.ShareLen(i, q.Size))
				add(i, share, err)
			})
		}
	}
	if e.self.Member && isInGroup(now, then.Operator(e.self.Index), int(q.Of)) {
		share, err := l.ownShare(ctx, q.key, e.self.Index)
		add(e.self.Index, share, err)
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

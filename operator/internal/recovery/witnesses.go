package recovery

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/doppelganger"
	"github.com/espresso-avs/espresso/operator/epochs"
)

// A witness is a peer that receives this node's signatures in the node's epoch, and that has not left that epoch. The
// witnesses of a leaf are its hubs. Any member can be a witness of a hub, or of a node in a mesh. A node that follows
// the chain during its checks relies on witnesses instead of a quorum (docs/internals/hubs.md#starting-a-node).
//
// If the chain has stalled, all hubs may be offline, and replacing them may need this node's signatures. Its neighbors
// in gossip then count too. They receive those signatures, and the certificates with its earlier votes.

const (
	// maxAsked is the number of peers that are asked per round in an epoch with hubs.
	maxAsked = 16
	// witnessTimeout is how long a node waits for further witnesses after the first one. A dishonest hub therefore
	// cannot end the check by responding first.
	witnessTimeout = 2 * time.Second
	// stalledAfter is the age of the newest block at which the chain has stalled or the node is behind. It then
	// replaces witnessTimeout, so that the node has time to learn of a later epoch.
	stalledAfter = 10 * time.Second
	// responseTTL is how long a witness's response counts as listening for another instance.
	responseTTL = 3 * time.Second
)

// witnessLog records the responses of the witnesses of one term (see batch.Term).
type witnessLog struct {
	mu          sync.Mutex // Guards the fields below.
	epoch       types.Epoch
	responded   map[types.Address]bool
	first, last time.Time // The times of the first and the latest response.
	wasCurrent  bool      // Set if the node's newest block was recent at the latest response.
	height      types.Height
}

// restartAt discards the responses if they were recorded at another height.
func (w *witnessLog) restartAt(height types.Height) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if height != w.height {
		w.height, w.responded, w.first, w.last = height, nil, time.Time{}, time.Time{}
	}
}

// note records a response. The timeout restarts in a new epoch, unless the node was already up to date, because an
// epoch can be shorter than the timeout.
func (w *witnessLog) note(from types.Address, epoch types.Epoch, isCurrent bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if batch.Precedes(epoch, w.epoch) {
		return
	}
	if w.last = time.Now(); epoch != w.epoch || w.responded == nil {
		if w.epoch, w.responded = epoch, map[types.Address]bool{}; !w.wasCurrent {
			w.first = w.last
		}
	}
	w.responded[from], w.wasCurrent = true, isCurrent
}

// in returns the witnesses that have responded in an epoch, and whether the timeout for the others has passed.
func (w *witnessLog) in(epoch types.Epoch) (responded []types.Address, timedOut bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if epoch != w.epoch {
		return nil, false
	}
	waited := w.last.Sub(w.first)
	return slices.Collect(maps.Keys(w.responded)), waited >= stalledAfter || w.wasCurrent && waited >= witnessTimeout
}

func (w *witnessLog) hasRecentResponse() bool {
	w.mu.Lock()
	defer w.mu.Unlock()
	return time.Since(w.last) < responseTTL
}

// ask queries a peer about this node's key, and records the response if the peer is a witness. If the peer is in a
// later epoch, the state machine catches up. It would otherwise only learn of that epoch from a new block or from the
// response to its timeout, but it signs none yet.
func (s *Service) ask(ctx context.Context, to types.Address, question []byte) ([]byte, error) {
	table, open := s.cfg.Tables.Table(s.cfg.SigningEpoch()) // The proof is verified with at least this table.
	raw, err := s.queryKeyHistory(ctx, to, question)
	if err != nil || !open || !s.follows() {
		return raw, err
	}
	a, err := doppelganger.DecodeAnswer(raw)
	if err == nil && a.Signed != nil && a.Signed.Epoch > table.Epoch() {
		return raw, s.cfg.Deliver(ctx, hotshot.Behind{Epoch: a.Signed.Epoch})
	}
	if err == nil && isWitness(table, s.cfg.Self, to, a.Signed) {
		s.witnesses.note(to, termOf(table), s.isCurrent())
	}
	if _, member := table.Index(to); err == nil && member && s.isStalled(table) {
		s.neighbors.note(to, table.Epoch(), false)
	}
	return raw, err
}

// isCurrent reports whether this node's newest block is recent.
func (s *Service) isCurrent() bool {
	tip, err := s.cfg.Tip()
	return err == nil && s.cfg.Now().Sub(time.UnixMilli(int64(tip.Header.TimestampMs))) < stalledAfter
}

// isStalled reports whether the table has hubs, and the newest block is old. A node that is catching up is not stalled,
// so each new block discards the neighbors' responses.
func (s *Service) isStalled(table *committee.Committee) bool {
	tip, err := s.cfg.Tip()
	if err == nil {
		s.neighbors.restartAt(tip.Height)
	}
	return table.Hubs() != nil && !s.isCurrent()
}

func termOf(table *committee.Committee) types.Epoch {
	if hubs := table.Hubs(); hubs != nil {
		return batch.Term(table.Epoch(), hubs.Draw())
	}
	return table.Epoch()
}

// isWitness reports whether a peer is a witness in the table's term. signed is the peer's own latest rank, or nil.
func isWitness(table *committee.Committee, self, peer types.Address, signed *types.Rank) bool {
	i, member := table.Index(peer)
	return member && !isInLaterDraw(table, signed) && (signed == nil || signed.Epoch <= table.Epoch()) &&
		(epochs.RoleIn(table, self) != epochs.RoleLeaf || slices.Contains(epochs.HubsIn(table, self), i))
}

func isInLaterDraw(table *committee.Committee, signed *types.Rank) bool {
	h := table.Hubs()
	return h != nil && signed != nil && signed.Epoch == table.Epoch() && committee.DrawOf(signed.Era) > h.Draw()
}

// connectedTable returns the stake table of this node's epoch, if the node has the connections to take part in it.
func (s *Service) connectedTable() (*committee.Committee, bool) {
	table, open := s.cfg.Tables.Table(s.cfg.SigningEpoch())
	return table, open && epochs.ReachesQuorum(table, s.cfg.Self, s.cfg.Peers())
}

// hasWitness reports whether a witness is responding, or this node needs none.
func (s *Service) hasWitness() bool {
	table, connected := s.connectedTable()
	if table == nil {
		return false
	}
	_, stalled := s.neighbors.in(table.Epoch())
	return connected && (s.witnesses.hasRecentResponse() || epochs.IsQuorumAlone(table, s.cfg.Self)) ||
		stalled && s.neighbors.hasRecentResponse()
}

// confirms implements doppelganger.Check.Confirms.
func (s *Service) confirms(withoutClaim []types.Address) bool {
	table, connected := s.connectedTable()
	if table == nil {
		return false
	}
	if responded, timedOut := s.neighbors.in(table.Epoch()); timedOut &&
		areEnough(table, s.cfg.Self, responded, withoutClaim, true) {
		return true
	}
	responded, timedOut := s.witnesses.in(termOf(table))
	return connected && areEnough(table, s.cfg.Self, responded, withoutClaim, timedOut)
}

// areEnough reports whether the witnesses that have responded confirm the safety record. One of them must report no
// later signature. That gives dishonest hubs no power, because a leaf needs an honest one to vote anyway.
func areEnough(table *committee.Committee, self types.Address, responded, withoutClaim []types.Address,
	timedOut bool) bool {
	here, group := epochs.PresentMembers(table, responded), groupHubs(table, self)
	if !here.Intersects(epochs.PresentMembers(table, withoutClaim)) {
		return epochs.IsQuorumAlone(table, self)
	}
	weight, err := table.Weight(here.Or(epochs.PresentMembers(table, []types.Address{self})))
	return timedOut || err == nil && weight >= table.Quorum() ||
		len(group) > 0 && epochs.PresentMembers(table, group).Within(here)
}

// groupHubs returns the other hubs of an operator's group, which receive all of its votes and timeouts.
func groupHubs(table *committee.Committee, self types.Address) (operators []types.Address) {
	hubs := epochs.HubsIn(table, self)
	if i, member := table.Index(self); member && table.Hubs() != nil {
		hubs = table.Hubs().Of(table.Hubs().GroupOf(i))
	}
	for _, i := range hubs {
		if table.Operator(i) != self {
			operators = append(operators, table.Operator(i))
		}
	}
	return operators
}

// peersToAsk returns the connected operators. With hubs, it returns the hubs of this node's group and a few others.
func (s *Service) peersToAsk() []types.Address {
	peers := s.cfg.Peers()
	table, open := s.cfg.Tables.Table(s.cfg.SigningEpoch())
	if len(peers) <= maxAsked || !open || table.Hubs() == nil {
		return peers
	}
	peers = epochs.ShuffledPeers("", peers)
	for i, hub := range groupHubs(table, s.cfg.Self) {
		if at := slices.Index(peers, hub); at >= 0 {
			peers[i], peers[at] = peers[at], peers[i]
		}
	}
	return peers[:maxAsked]
}

// peersToCheck is like peersToAsk, but returns no peers while a node that follows the chain cannot take part in its
// epoch, and the chain does not need it. That can last for hours, and no response would end it.
func (s *Service) peersToCheck() []types.Address {
	if s.follows() {
		if table, connected := s.connectedTable(); !connected && (table == nil || !s.isStalled(table)) {
			return nil
		}
	}
	return s.peersToAsk()
}

// pollWitnesses keeps querying the peers after the check of the record, until the node may sign or ctx ends. The votes
// of another instance only reach the witnesses, unless a certificate includes them.
func (s *Service) pollWitnesses(ctx context.Context) {
	for _, event := range []<-chan struct{}{s.detector.Settled(), s.detector.Following()} {
		select {
		case <-ctx.Done():
			return
		case <-s.detector.Cleared():
			return
		case <-event:
		}
	}
	r := s.newRecovery(s.cfg.Tables)
	r.Every, r.Peers = recordCheckInterval, s.peersToCheck
	_ = r.Watch(ctx, func() bool { return !isClosed(s.detector.Cleared()) }) // It only fails if ctx ends.
}

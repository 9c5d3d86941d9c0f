package operator

import (
	"context"
	"errors"
	"fmt"
	"sort"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/health/incident"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// This file stops a node that learns of an offense by its own key (docs/adr/0028-stop-on-own-evidence.md).

// suspectPoll is the interval at which the node repeats a check that has to wait for the chain.
const suspectPoll = time.Second

// suspect is a verified offense by this node's key, and the position in consensus at which it was committed.
type suspect struct {
	incident.Offense
	rank types.Rank
}

// keyGuard holds the offenses by this node's key that have not been compared with the acknowledgement yet.
type keyGuard struct {
	files incident.Files
	wake  chan struct{} // Holds a token if latest has changed.

	// Only New, and then watchOwnEvidence, access these fields.
	seen   int                  // The number of the evidence store's updates that were read.
	future []*evidence.Evidence // Stored evidence whose stake table is not known yet.

	mu sync.Mutex // Guards latest.
	// latest is the offense with the highest rank, or nil. If it precedes the acknowledgement, all others do too.
	latest *suspect
}

func newKeyGuard(cfg *Config) *keyGuard {
	return &keyGuard{files: incident.Files(cfg.evidence()), wake: make(chan struct{}, 1)}
}

// checkStop returns an error if an offense has stopped the node, and the user has neither acknowledged it nor replaced
// the key. It runs before anything can use the signer.
func (n *Node) checkStop() error {
	o, err := n.guard.files.Unacknowledged()
	if err != nil {
		return health.Permanent(err)
	}
	if o != nil && o.Key == n.signer.Public().String() {
		return health.Permanent(o)
	}
	return nil
}

// checkStoredEvidence returns an error if the evidence store has a new offense by this node's key. It also lifts the
// stop of an earlier key, because the node's key is now known to be registered.
func (n *Node) checkStoredEvidence() error {
	stop, err := n.guard.files.Stop()
	if err == nil && stop.Offense != nil && stop.Offense.Key != n.signer.Public().String() {
		err = n.guard.files.UpdateStop(func(s *incident.Stop) { s.Offense = nil })
	}
	if err == nil {
		_, _, err = n.checkOwnEvidence()
	}
	return err
}

// watchOwnEvidence runs until ctx ends, or until it has stopped the node for a new offense by its key.
func (n *Node) watchOwnEvidence(ctx context.Context) error {
	for {
		more, waiting, err := n.checkOwnEvidence()
		if err != nil {
			return err
		}
		var retry <-chan time.Time
		if waiting {
			retry = time.After(suspectPoll)
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-more:
		case <-n.guard.wake:
		case <-retry:
		}
	}
}

// checkOwnEvidence reads the evidence store's updates, and returns an error if the node must stop. more is closed at
// the next update. waiting is true if some evidence cannot be judged until the node has followed the chain further.
func (n *Node) checkOwnEvidence() (more <-chan struct{}, waiting bool, err error) {
	g := n.guard
	updates, more := n.evidence.News(g.seen)
	g.seen += len(updates) // Evicted cases make this too low, so that some are read twice.
	list := g.future
	for _, c := range updates {
		if c.Operator != n.self {
			continue
		}
		if e, err := evidence.Decode(c.Evidence); err == nil {
			list = append(list, e)
		}
	}
	g.future = nil
	for _, e := range list {
		if e.Epoch() > n.tables.Newest().Epoch() {
			g.future = append(g.future, e)
		} else {
			n.noteEvidence(e)
		}
	}
	undecided, err := n.judgeSuspect()
	return more, undecided || len(g.future) > 0, err
}

// noteEvidence records evidence if it is valid, accuses this node's key, and is recent enough to be slashed.
func (n *Node) noteEvidence(e *evidence.Evidence) {
	table, ok := n.tables.TableOrStored(e.Epoch())
	if !ok || !table.Has(e.Operator) || !table.Member(e.Operator).Key.Equal(n.signer.Public()) {
		return
	}
	if n.isPastSlashing(table) || e.Verify(n.deps.Start.Domain, table) != nil {
		return
	}
	rank := e.Slot().Rank()
	if vote, ok := e.A.Statement.(types.Vote); ok && rank.View == types.ViewEra {
		rank = vote.Slot.Rank() // The timeout of a whole era does not show when it was signed.
	}
	n.noteSuspect(n.newSuspect(e.ID(n.self), e.Kind, e.Slot(), rank))
}

// isPastSlashing reports whether an epoch is over, and its slashable window has ended according to the newest block.
func (n *Node) isPastSlashing(table *committee.Committee) bool {
	start := &n.deps.Start
	tip, err := n.disk.BlockAt(n.disk.Tip().Height)
	return err == nil && table.Epoch()+1 < tip.Slot.Epoch &&
		max(table.ReadAt().Number, start.Genesis.Header.L1.Number)+start.Window < tip.Header.L1.Number
}

func (n *Node) newSuspect(id types.Hash, kind evidence.Kind, slot types.Slot, rank types.Rank) *suspect {
	return &suspect{rank: rank, Offense: incident.Offense{ID: id, Operator: n.self, Key: n.signer.Public().String(),
		Kind: kind.String(), Slot: slot.String()}}
}

// noteSuspect passes an offense to watchOwnEvidence, unless the acknowledgement names it.
func (n *Node) noteSuspect(s *suspect) {
	g := n.guard
	if a, err := g.files.Acknowledgement(); err == nil && a.Names(&s.Offense) { // judgeSuspect reports an error.
		return
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	if g.latest == nil || g.latest.rank.Less(s.rank) {
		g.latest = s
	}
	select {
	case g.wake <- struct{}{}:
	default:
	}
}

// judgeSuspect stops the node unless the acknowledgement covers the latest offense. undecided is true if the node does
// not have a block from after the acknowledgement yet.
func (n *Node) judgeSuspect() (undecided bool, err error) {
	g := n.guard
	g.mu.Lock()
	defer g.mu.Unlock()
	// The boundary is resolved even without an offense, while the node still has the blocks.
	var boundary *incident.Boundary
	a, err := g.files.Acknowledgement()
	if err == nil && !a.Time.IsZero() {
		if boundary, undecided = n.boundaryAt(a.Time); undecided {
			return true, nil
		}
	}
	s := g.latest
	// The view of the boundary may have begun long before the acknowledgement, if the chain had halted.
	if s == nil || err == nil && a.Names(&s.Offense) || boundary != nil && !boundary.Rank.Less(s.rank) {
		g.latest = nil
		return false, nil
	}
	n.deps.Log.Error().Stringer("evidence", s.ID).Str("kind", s.Kind).Str("slot", s.Slot).
		Msg("this node's key signed conflicting messages; stopping")
	if failed := g.files.UpdateStop(func(stop *incident.Stop) { stop.Offense = &s.Offense }); failed != nil {
		// The cause is not wrapped, because a full disk would otherwise make a supervisor restart the node.
		err = errors.Join(err, fmt.Errorf("the stop could not be stored, so do not restart the node: %s",
			failed.Error()))
	}
	return false, health.Permanent(errors.Join(&s.Offense, err))
}

// boundaryAt returns the boundary of an acknowledgement at time t, and stores it. undecided is true if the node has no
// later block yet. Otherwise, the boundary is nil if the node lacks the blocks around t, because it has pruned them or
// has started from a checkpoint. The caller must hold the guard's mutex.
func (n *Node) boundaryAt(t time.Time) (boundary *incident.Boundary, undecided bool) {
	files := n.guard.files
	if stop, err := files.Stop(); err == nil && stop.Boundary != nil && stop.Boundary.Time.Equal(t) {
		return stop.Boundary, false
	}
	first := firstStoredAfter(n.disk, t)
	if first == nil {
		return nil, true
	}
	if first.Height > 0 {
		if parent, err := n.disk.BlockAt(first.Height - 1); err != nil || isAfter(parent, t) {
			return nil, false
		}
	}
	boundary = &incident.Boundary{Time: t, Rank: first.Slot.Rank()}
	if err := files.UpdateStop(func(s *incident.Stop) { s.Boundary = boundary }); err != nil {
		n.deps.Log.Warn().Err(err).Msg("failed to store which offenses the acknowledgement covers")
	}
	return boundary, false
}

// firstStoredAfter returns a stored block that was proposed after t, and whose parent is either older or missing. It
// returns nil if the newest block is older.
func firstStoredAfter(disk *store.Store, t time.Time) (first *types.Block) {
	sort.Search(int(disk.Tip().Height)+1, func(h int) bool {
		b, err := disk.BlockAt(types.Height(h))
		after := err == nil && isAfter(b, t)
		if after {
			first = b
		}
		return after
	})
	return first
}

func isAfter(b *types.Block, t time.Time) bool { return int64(b.Header.TimestampMs) > t.UnixMilli() }

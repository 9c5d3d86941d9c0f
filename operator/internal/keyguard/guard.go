// Package keyguard stops a node that learns of an offense by its own key (docs/adr/0028-stop-on-own-evidence.md).
package keyguard

import (
	"context"
	"errors"
	"fmt"
	"sort"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/health/incident"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/store"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// suspectPoll is the interval at which the node repeats a check that has to wait for the chain.
const suspectPoll = time.Second

// suspect is a verified offense by this node's key, and the position in consensus at which it was committed.
type suspect struct {
	incident.Offense
	rank types.Rank
}

// Config holds what a Guard needs from the node.
type Config struct {
	Files     incident.Files
	Self      types.Address
	Key       *bls.PublicKey
	Domain    types.Domain
	GenesisL1 uint64 // The L1 block of the genesis block.
	Window    uint64 // The slashable window, in L1 blocks.
	Tables    *epochs.Tables
	Disk      *store.Store
	Evidence  *cases.Store
	Log       zerolog.Logger
}

// Guard holds the offenses by this node's key that have not been compared with the acknowledgement yet.
type Guard struct {
	cfg  Config
	wake chan struct{} // Holds a token if latest has changed.

	// Only CheckStored, and then Run, access these fields.
	seen   int                  // The number of the evidence store's updates that were read.
	future []*evidence.Evidence // Stored evidence whose stake table is not known yet.

	mu sync.Mutex // Guards latest.
	// latest is the offense with the highest rank, or nil. If it precedes the acknowledgement, all others do too.
	latest *suspect
}

// New returns a guard that has read no evidence yet.
func New(cfg Config) *Guard { return &Guard{cfg: cfg, wake: make(chan struct{}, 1)} }

// CheckStop returns an error if an offense has stopped the node, and the user has neither acknowledged it nor replaced
// the key. It runs before anything can use the signer.
func CheckStop(files incident.Files, key *bls.PublicKey) error {
	o, err := files.Unacknowledged()
	if err != nil {
		return health.Permanent(err)
	}
	if o != nil && o.Key == key.String() {
		return health.Permanent(o)
	}
	return nil
}

// CheckStored returns an error if the evidence store has a new offense by this node's key. It also lifts the
// stop of an earlier key, because the node's key is now known to be registered.
func (g *Guard) CheckStored() error {
	stop, err := g.cfg.Files.Stop()
	if err == nil && stop.Offense != nil && stop.Offense.Key != g.cfg.Key.String() {
		err = g.cfg.Files.UpdateStop(func(s *incident.Stop) { s.Offense = nil })
	}
	if err == nil {
		_, _, err = g.checkOwnEvidence()
	}
	return err
}

// Run runs until ctx ends, or until it has stopped the node for a new offense by its key.
func (g *Guard) Run(ctx context.Context) error {
	for {
		more, waiting, err := g.checkOwnEvidence()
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
		case <-g.wake:
		case <-retry:
		}
	}
}

// checkOwnEvidence reads the evidence store's updates, and returns an error if the node must stop. more is closed at
// the next update. waiting is true if some evidence cannot be judged until the node has followed the chain further.
func (g *Guard) checkOwnEvidence() (more <-chan struct{}, waiting bool, err error) {
	updates, more := g.cfg.Evidence.News(g.seen)
	g.seen += len(updates) // Evicted cases make this too low, so that some are read twice.
	list := g.future
	for _, c := range updates {
		if c.Operator != g.cfg.Self {
			continue
		}
		if e, err := evidence.Decode(c.Evidence); err == nil {
			list = append(list, e)
		}
	}
	g.future = nil
	for _, e := range list {
		if e.Epoch() > g.cfg.Tables.Newest().Epoch() {
			g.future = append(g.future, e)
		} else {
			g.NoteEvidence(e)
		}
	}
	undecided, err := g.judgeSuspect()
	return more, undecided || len(g.future) > 0, err
}

// NoteEvidence records evidence if it is valid, accuses this node's key, and is recent enough to be slashed.
func (g *Guard) NoteEvidence(e *evidence.Evidence) {
	table, ok := g.cfg.Tables.TableOrStored(e.Epoch())
	if !ok || !table.Has(e.Operator) || !table.Member(e.Operator).Key.Equal(g.cfg.Key) {
		return
	}
	if g.isPastSlashing(table) || e.Verify(g.cfg.Domain, table) != nil {
		return
	}
	rank := e.Slot().Rank()
	if vote, ok := e.A.Statement.(types.Vote); ok && rank.View == types.ViewEra {
		rank = vote.Slot.Rank() // The timeout of a whole era does not show when it was signed.
	}
	g.NoteOffense(e.ID(g.cfg.Self), e.Kind, e.Slot(), rank)
}

// NoteOffense records a verified offense by this node's key, which was committed at the given rank.
func (g *Guard) NoteOffense(id types.Hash, kind evidence.Kind, slot types.Slot, rank types.Rank) {
	g.noteSuspect(g.newSuspect(id, kind, slot, rank))
}

// isPastSlashing reports whether an epoch is over, and its slashable window has ended according to the newest block.
func (g *Guard) isPastSlashing(table *committee.Committee) bool {
	tip, err := g.cfg.Disk.BlockAt(g.cfg.Disk.Tip().Height)
	return err == nil && table.Epoch()+1 < tip.Slot.Epoch &&
		max(table.ReadAt().Number, g.cfg.GenesisL1)+g.cfg.Window < tip.Header.L1.Number
}

func (g *Guard) newSuspect(id types.Hash, kind evidence.Kind, slot types.Slot, rank types.Rank) *suspect {
	return &suspect{rank: rank, Offense: incident.Offense{ID: id, Operator: g.cfg.Self, Key: g.cfg.Key.String(),
		Kind: kind.String(), Slot: slot.String()}}
}

// noteSuspect passes an offense to Run, unless the acknowledgement names it.
func (g *Guard) noteSuspect(s *suspect) {
	if a, err := g.cfg.Files.Acknowledgement(); err == nil && a.Names(&s.Offense) { // judgeSuspect reports an error.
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
func (g *Guard) judgeSuspect() (undecided bool, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	// The boundary is resolved even without an offense, while the node still has the blocks.
	var boundary *incident.Boundary
	a, err := g.cfg.Files.Acknowledgement()
	if err == nil && !a.Time.IsZero() {
		if boundary, undecided = g.boundaryAt(a.Time); undecided {
			return true, nil
		}
	}
	s := g.latest
	// The view of the boundary may have begun long before the acknowledgement, if the chain had halted.
	if s == nil || err == nil && a.Names(&s.Offense) || boundary != nil && !boundary.Rank.Less(s.rank) {
		g.latest = nil
		return false, nil
	}
	g.cfg.Log.Error().Stringer("evidence", s.ID).Str("kind", s.Kind).Str("slot", s.Slot).
		Msg("this node's key signed conflicting messages; stopping")
	if failed := g.cfg.Files.UpdateStop(func(stop *incident.Stop) { stop.Offense = &s.Offense }); failed != nil {
		// The cause is not wrapped, because a full disk would otherwise make a supervisor restart the node.
		err = errors.Join(err, fmt.Errorf("the stop could not be stored, so do not restart the node: %s",
			failed.Error()))
	}
	return false, health.Permanent(errors.Join(&s.Offense, err))
}

// boundaryAt returns the boundary of an acknowledgement at time t, and stores it. undecided is true if the node has no
// later block yet. Otherwise, the boundary is nil if the node lacks the blocks around t, because it has pruned them or
// has started from a checkpoint. The caller must hold the guard's mutex.
func (g *Guard) boundaryAt(t time.Time) (boundary *incident.Boundary, undecided bool) {
	files := g.cfg.Files
	if stop, err := files.Stop(); err == nil && stop.Boundary != nil && stop.Boundary.Time.Equal(t) {
		return stop.Boundary, false
	}
	first := firstStoredAfter(g.cfg.Disk, t)
	if first == nil {
		return nil, true
	}
	if first.Height > 0 {
		if parent, err := g.cfg.Disk.BlockAt(first.Height - 1); err != nil || isAfter(parent, t) {
			return nil, false
		}
	}
	boundary = &incident.Boundary{Time: t, Rank: first.Slot.Rank()}
	if err := files.UpdateStop(func(s *incident.Stop) { s.Boundary = boundary }); err != nil {
		g.cfg.Log.Warn().Err(err).Msg("failed to store which offenses the acknowledgement covers")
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

package operator

import (
	"errors"
	"os"
	"path/filepath"
	"sync"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/doppelganger"
)

// recordingSigner reports every signed statement to the test.
type recordingSigner struct {
	Signer
	announce func(types.Statement)
}

func (r recordingSigner) Sign(s types.Statement) (types.Signature, error) {
	sig, err := r.Signer.Sign(s)
	if err == nil {
		r.announce(s)
	}
	return sig, err
}

// signingHistory holds all slashable statements, such as votes, that one key has signed across restarts.
type signingHistory struct {
	t      *testing.T
	mu     sync.Mutex // Guards signed.
	signed []types.Statement
}

func (h *signingHistory) add(s types.Statement) {
	switch s.(type) {
	case types.Vote, types.Proposal, types.Timeout, types.Coin, types.Toss:
	default:
		return
	}
	h.mu.Lock()
	defer h.mu.Unlock()
	for _, was := range h.signed {
		if was != s && (isOffense(was, s) || isOffense(s, was)) {
			h.t.Errorf("signed %T %+v, and before that %T %+v", s, s, was, was)
		}
	}
	h.signed = append(h.signed, s)
}

func (h *signingHistory) count() int {
	h.mu.Lock()
	defer h.mu.Unlock()
	return len(h.signed)
}

// isOffense reports whether two statements are slashable together: a double vote (E1), a double proposal (E2), or a
// vote and a timeout that under-reports the high QC (E3).
func isOffense(a, b types.Statement) bool {
	switch a := a.(type) {
	case types.Vote:
		if t, ok := b.(types.Timeout); ok {
			at := types.Rank{Epoch: t.Epoch, Era: t.Era, View: t.View}
			return a.Slot.Lane == 0 && a.Slot.Epoch == t.Epoch && !at.Less(a.Slot.Rank()) && t.High.Less(a.Justify)
		}
		b, ok := b.(types.Vote)
		return ok && a.Slot == b.Slot
	case types.Proposal:
		b, ok := b.(types.Proposal)
		return ok && a.Slot == b.Slot
	}
	return false
}

// runWithBackup starts four nodes, backs up operator 3, lets it continue to sign, and stops it. The restore function
// restores the backup.
func runWithBackup(t *testing.T, w *cluster) (p *signingHistory, restore func()) {
	t.Helper()
	p = &signingHistory{t: t}
	w.signed = func(i int, s types.Statement) {
		if i == 3 {
			p.add(s)
		}
	}
	w.runAll()
	w.await(3, 3)
	w.stop(3)
	backup := filepath.Join(t.TempDir(), "backup")
	if err := os.CopyFS(backup, os.DirFS(w.dirs[3])); err != nil {
		t.Fatal(err)
	}
	w.run(3)
	before := p.count()
	w.eventually("many more signatures", func() bool { return p.count() > before+60 })
	w.stop(3)
	return p, func() {
		t.Helper()
		if err := errors.Join(os.RemoveAll(w.dirs[3]), os.CopyFS(w.dirs[3], os.DirFS(backup))); err != nil {
			t.Fatal(err)
		}
	}
}

// The whole data directory is restored from a backup, both while the other nodes run and before they start.
func TestNodeSignsNothingSlashableAfterRestore(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	for name, alone := range map[string]bool{"beside the others": false, "before the others": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
				p, restore := runWithBackup(t, w)
				if alone {
					for i := range 3 {
						w.stop(i)
					}
				}
				restore()
				signed := p.count()
				w.run(3)
				if alone {
					for i := range 3 {
						w.run(i)
					}
				}
				signer := w.nodes[3].signer
				w.eventually("the old record is given up", func() bool {
					_, back := signer.Protection().Comeback()
					return back
				})
				tip := w.nodes[0].disk.Tip().Height
				w.await(0, tip+5)
				w.await(3, tip+5) // The node still follows the chain.
				if p.count() != signed {
					t.Errorf("%d signatures from an old record", p.count()-signed)
				}
			})
		})
	}
}

// All four nodes restart, and then two restart while another is offline. None may mistake its saved voting state for an
// outdated copy.
func TestNodesRestartTogetherWithoutRecovery(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
		w.runAll()
		w.await(0, 5)
		for i := range 4 {
			w.stop(i)
		}
		for i := range 4 {
			w.run(i)
		}
		tip := w.nodes[0].disk.Tip().Height
		w.await(0, tip+5)
		w.stop(1)
		w.stop(3)
		w.run(3)
		tip = w.nodes[0].disk.Tip().Height
		w.await(3, tip+5)
		for _, i := range []int{0, 2, 3} {
			if w.nodes[i].mustObserve() {
				t.Errorf("node %d observes", i)
			}
		}
	})
}

// A copy of a node that starts while the original still signs must be reported as a duplicate instance, not as a
// restored backup.
func TestNodeStopsIfDuplicateInstanceSigns(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
		_, restore := runWithBackup(t, w)
		w.run(3)
		w.await(3, w.nodes[0].disk.Tip().Height+1)
		real, stop, done := w.nodes[3], w.stops[3], w.done[3]
		home := w.dirs[3]
		w.dirs[3] = t.TempDir()
		restore()
		w.hosts[3] = w.addHost()
		w.run(3)
		var s *doppelganger.Sighting
		if err := <-w.done[3]; !errors.As(err, &s) {
			t.Errorf("the twin ended with %v", err)
		}
		w.nodes[3], w.stops[3], w.done[3], w.dirs[3] = real, stop, done, home
	})
}

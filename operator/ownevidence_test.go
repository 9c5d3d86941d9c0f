package operator

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/convictions"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/health/incident"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/consensus"
	"github.com/espresso-avs/espresso/operator/internal/keyguard"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// accused is the node whose key signs twice in these tests.
const accused = 3

// slowBlocks makes virtual time cheap.
func slowBlocks(c *Config) {
	c.Consensus.MinBlockInterval, c.P2P.Refresh = 900*time.Millisecond, time.Second
}

// doubleVote returns evidence of two votes by a key, as operator i. Different variants have the same ID.
func (cl *cluster) doubleVote(i int, key *bls.SecretKey, slot types.Slot, variant byte) *evidence.Evidence {
	cl.t.Helper()
	var votes [2]evidence.SignedStatement
	for k := range votes {
		v := types.Vote{Slot: slot, Block: types.Hash{variant, byte(k)}, Justify: types.Rank{Epoch: slot.Epoch}}
		votes[k] = evidence.SignedStatement{Statement: v, Signers: types.NewBitmap(types.OperatorIndex(i)),
			Sig: key.Sign(cl.start.Domain.Digest(v))}
	}
	e, err := evidence.New(cl.start.Domain, evidence.TwoVotes, types.OperatorIndex(i), votes[0], votes[1])
	if err != nil {
		cl.t.Fatal(err)
	}
	return e
}

func (cl *cluster) gossip(e *evidence.Evidence) {
	cl.t.Helper()
	if err := cl.nodes[0].network.Publish(cl.t.Context(), consensus.TopicEvidence, e.Encode()); err != nil {
		cl.t.Fatal(err)
	}
}

func (cl *cluster) currentSlot() types.Slot {
	r := cl.status(0).Rank
	return types.Slot{Epoch: r.Epoch, Era: r.Era, View: r.View}
}

func (cl *cluster) incident(i int) incident.Files { return incident.Of("", cl.dirs[i]) }

func (cl *cluster) acknowledge(i int) {
	cl.t.Helper()
	if _, err := cl.incident(i).Acknowledge(time.Now(), 0); err != nil {
		cl.t.Fatal(err)
	}
}

// awaitStop waits until a node has stopped for an offense, and checks that it does not start again.
func (cl *cluster) awaitStop(i int, id types.Hash) {
	cl.t.Helper()
	cl.eventually("the node stops", func() bool { return len(cl.done[i]) > 0 })
	cl.nodes[i] = nil
	for _, err := range []error{<-cl.done[i], cl.tryRun(i), cl.tryRun(i)} {
		cl.checkStopped(err, id)
	}
}

func (cl *cluster) checkStopped(err error, id types.Hash) {
	cl.t.Helper()
	var o *incident.Offense
	if !errors.As(err, &o) || o.ID != id || !health.IsPermanent(err) {
		cl.t.Fatalf("got %v, want a permanent stop for the evidence %s", err, id)
	}
}

// checkKeepsRunning waits until a node has decided a few more blocks than the chain has now.
func (cl *cluster) checkKeepsRunning(i int) {
	cl.t.Helper()
	want := cl.nodes[0].progress.IndexedHeight() + 5
	cl.eventually("more blocks", func() bool {
		return len(cl.done[i]) > 0 || cl.nodes[i].progress.IndexedHeight() >= want
	})
	if len(cl.done[i]) > 0 {
		cl.nodes[i] = nil
		cl.t.Fatalf("node %d stopped: %v", i, <-cl.done[i])
	}
}

func TestNodeStopsForEvidenceAgainstItsKeyUntilAcknowledged(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runCluster(t, 4, slowBlocks, func(t *testing.T, w *cluster) {
		var signed atomic.Int64
		w.signed = func(i int, _ types.Statement) {
			if i == accused {
				signed.Add(1)
			}
		}
		w.runAll()
		w.await(accused, 8)
		key, self := w.keys[accused], w.members[accused].Operator
		// Neither a forgery nor evidence against another operator stops the node.
		w.nodes[accused].guard.NoteEvidence(w.doubleVote(accused, w.keys[0], w.currentSlot(), 0))
		w.nodes[accused].guard.NoteEvidence(w.doubleVote(1, w.keys[1], w.currentSlot(), 0))
		w.checkKeepsRunning(accused)

		ahead := w.currentSlot()
		ahead.View += 1_000
		first := w.doubleVote(accused, key, ahead, 0)
		w.gossip(first)
		w.awaitStop(accused, first.ID(self))
		before := signed.Load()
		if w.checkStopped(w.tryRun(accused), first.ID(self)); signed.Load() != before {
			t.Error("the stopped node signed during a restart")
		}
		w.checkKeepsRunning(0)
		during := w.currentSlot() // The other instance also signs while this node is stopped.
		w.checkKeepsRunning(0)

		w.acknowledge(accused)
		w.run(accused)
		// This arrives before the node has a block from after the acknowledgement.
		w.nodes[accused].guard.NoteEvidence(w.doubleVote(accused, key, during, 0))
		w.checkKeepsRunning(accused)
		w.gossip(w.doubleVote(accused, key, ahead, 1))
		for view := range types.View(cases.MaxPerOffender + 1) {
			w.gossip(w.doubleVote(accused, key, types.Slot{View: view + 1}, 0))
		}
		w.checkKeepsRunning(accused)
		w.stop(accused)
		w.run(accused)
		w.checkKeepsRunning(accused)

		// The store has no capacity for this offense, and its slot precedes the acknowledged one.
		if stored := len(w.nodes[accused].evidence.Cases()); stored != cases.MaxPerOffender {
			t.Fatalf("the node has stored %d cases", stored)
		}
		second := w.doubleVote(accused, key, w.currentSlot(), 0)
		w.gossip(second)
		w.awaitStop(accused, second.ID(self))
	})
}

// storeEvidence adds evidence to the file of a node that is not running, as an earlier release would have.
func (cl *cluster) storeEvidence(i int, e *evidence.Evidence) types.Hash {
	cl.t.Helper()
	operator := cl.members[e.Operator].Operator
	stored, err := cases.Open(string(cl.incident(i)))
	if err == nil {
		_, err = stored.Add(e.ID(operator), operator, e.Encode())
		err = errors.Join(err, stored.Close())
	}
	if err != nil {
		cl.t.Fatal(err)
	}
	return e.ID(operator)
}

func TestNodeDoesNotStartWithStoredEvidenceAgainstItsCurrentKey(t *testing.T) {
	t.Parallel()
	runCluster(t, 1, nil, func(t *testing.T, w *cluster) {
		old := w.keys[0]
		w.storeEvidence(0, w.doubleVote(0, w.newKey(1), types.Slot{View: 1}, 0)) // The signatures are invalid.
		w.run(0)
		w.stop(0)
		id := w.storeEvidence(0, w.doubleVote(0, old, types.Slot{View: 2}, 0))
		w.checkStopped(w.tryRun(0), id)

		// A key that is not registered does not lift the stop.
		w.keys[0] = w.newKey(2)
		w.cfg = func(c *Config) { c.Key.Vault += "-new" }
		if err := w.tryRun(0); !errors.Is(err, ErrNotMember) {
			t.Fatal(err)
		}
		if o, err := w.incident(0).Unacknowledged(); err != nil || o == nil {
			t.Fatalf("the stop was lifted: %v", err)
		}
		w.members[0].Key = w.keys[0].Public()
		w.run(0)
		if o, err := w.incident(0).Unacknowledged(); err != nil || o != nil {
			t.Errorf("the stop applies to the new key: %v, %v", o, err)
		}
		w.stop(0)

		if err := os.WriteFile(string(w.incident(0))+".stop", []byte("{"), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := w.tryRun(0); !health.IsPermanent(err) {
			t.Errorf("with a damaged stop file: %v", err)
		}
	})
}

func (cl *cluster) newKey(seed byte) *bls.SecretKey {
	key, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{2, seed}))
	if err != nil {
		cl.t.Fatal(err)
	}
	return key
}

func TestNodeIgnoresEvidenceFromBeforeTheSlashableWindow(t *testing.T) {
	t.Parallel()
	runCluster(t, 1, nil, func(t *testing.T, w *cluster) {
		w.setGenesis(shortEpochs(), 1)
		w.l1 = newChangingL1(w, w.members)
		w.run(0)
		w.awaitEpoch(0, 3)
		w.stop(0)
		id := w.storeEvidence(0, w.doubleVote(0, w.keys[0], types.Slot{View: 2}, 0))
		window := w.start.Window
		w.start.Window = 1
		w.run(0)
		w.stop(0)
		w.start.Window = window
		w.checkStopped(w.tryRun(0), id)
	})
}

// A node that starts from a checkpoint lacks the blocks around its acknowledgement.
func TestOldAcknowledgementCoversNoLaterOffenseAfterACheckpoint(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	for name, stored := range map[string]bool{"with a stored boundary": true, "without one": false} {
		t.Run(name, func(t *testing.T) {
			runCluster(t, 4, nil, func(t *testing.T, w *cluster) {
				l1 := w.withCheckpoints(4)
				w.runAll()
				w.await(accused, 2)
				old := w.doubleVote(accused, w.keys[accused], types.Slot{View: 1}, 0)
				w.stop(accused)
				w.acknowledge(accused)
				if stored {
					w.run(accused)
					w.eventually("the boundary is stored", func() bool {
						stop, err := w.incident(accused).Stop()
						return err == nil && stop.Boundary != nil
					})
					w.stop(accused)
				}
				w.driveTo(0, w.nodes[0].progress.IndexedHeight()+3)
				later := w.doubleVote(accused, w.keys[accused], w.currentSlot(), 0)
				checkpoint := w.start.Params.First(later.Epoch()+2) + 1
				w.driveTo(0, checkpoint)
				l1.Post(t, w.nodes[0].disk, checkpoint)
				if err := os.RemoveAll(filepath.Join(w.dirs[accused], "store")); err != nil {
					t.Fatal(err)
				}
				w.run(accused)
				w.await(accused, checkpoint)
				n, self := w.nodes[accused], w.members[accused].Operator
				note := func(e *evidence.Evidence) {
					n.guard.NoteOffense(e.ID(self), e.Kind, e.Slot(), e.Slot().Rank())
				}
				if stored {
					note(old)
					w.checkKeepsRunning(accused)
				}
				note(later)
				w.awaitStop(accused, later.ID(self))
			})
		})
	}
}

// slashingL1 finalizes a block every second, and has the slashes of one operator.
type slashingL1 struct {
	operatortest.StaticL1
	began time.Time

	mu     sync.Mutex // Guards the fields below.
	key    types.Hash
	joined uint64
	list   []convictions.Conviction
}

func (l *slashingL1) head() uint64 { return 1 + uint64(time.Since(l.began)/time.Second) }

// slash adds a conviction to the next block.
func (l *slashingL1) slash(id byte, slot types.Slot) (block uint64) {
	l.mu.Lock()
	defer l.mu.Unlock()
	block = l.head() + 1
	l.list = append(l.list, convictions.Conviction{ID: types.Hash{id}, Kind: 1, Slot: slot, L1Block: block})
	return block
}

func (l *slashingL1) register(key *bls.SecretKey) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.key, l.joined = key.Public().Hash(), l.head()
}

func (l *slashingL1) convictionsOf(types.Address) keyguard.Convictions { return l }

func (l *slashingL1) Key(context.Context, types.L1Ref) (types.Hash, uint64, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.key, l.joined, nil
}

func (l *slashingL1) Between(_ context.Context, from, to uint64, _ types.L1Ref) (found []convictions.Conviction,
	_ error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for _, c := range l.list {
		if from <= c.L1Block && c.L1Block <= to {
			found = append(found, c)
		}
	}
	return found, nil
}

func (l *slashingL1) SlashedPart(ctx context.Context, _ types.Address, at types.L1Ref) (float64, error) {
	found, err := l.Between(ctx, 0, at.Number, at)
	return float64(len(found)) / 10, err
}

// run starts node 0, and passes it the finalized blocks until the test ends.
func (l *slashingL1) run(w *cluster) {
	w.run(0)
	metrics := w.nodes[0].operatorMetrics
	go func() {
		for range time.Tick(time.Second) {
			metrics.NoteFinalized(types.L1Ref{Number: l.head()})
		}
	}()
}

func TestNodeStopsForANewSlashOfItsKeyOnEthereum(t *testing.T) {
	t.Parallel()
	runCluster(t, 1, slowBlocks, func(t *testing.T, w *cluster) {
		l1 := &slashingL1{StaticL1: operatortest.StaticL1{Ref: w.start.Genesis.Header.L1}, began: time.Now()}
		awaitCleared := func(block uint64) {
			w.eventually("the slash is cleared", func() bool {
				stop, err := w.incident(0).Stop()
				return len(w.done[0]) > 0 || err == nil && stop.Cleared >= block
			})
			w.checkKeepsRunning(0)
		}
		w.l1 = l1
		l1.register(w.newKey(1))
		l1.run(w)
		otherKey := l1.slash(1, w.currentSlot())
		w.checkKeepsRunning(0)
		l1.register(w.keys[0])
		awaitCleared(otherKey)

		old := w.currentSlot()
		l1.slash(2, old)
		w.awaitStop(0, types.Hash{2})
		w.acknowledge(0)
		l1.run(w)
		w.checkKeepsRunning(0)
		awaitCleared(l1.slash(3, old))

		l1.slash(4, types.Slot{Epoch: 1_000_000, View: 1}) // No node could verify evidence for this epoch.
		w.awaitStop(0, types.Hash{4})
	})
}

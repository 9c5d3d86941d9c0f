package batches

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
)

// hubTable returns a table of n operators with hubs, which are drawn from the given operators, or from all.
func hubTable(t *testing.T, n int, dialable []types.OperatorIndex) *committee.Committee {
	t.Helper()
	members, random := make([]committee.Member, n), rand.NewChaCha8([32]byte{})
	for i := range members {
		key, err := bls.NewSecretKey(random)
		must(t, err)
		members[i] = committee.Member{Operator: types.Address{0xAA, byte(i), byte(i >> 8)}, Key: key.Public(),
			Weight: 1}
	}
	c, err := committee.New(0, types.Hash{7}, members)
	must(t, err)
	return withHubs(c, dialable)
}

func withHubs(c *committee.Committee, dialable []types.OperatorIndex) *committee.Committee {
	var set types.Bitmap
	for i := range types.OperatorIndex(c.N()) {
		if dialable == nil || slices.Contains(dialable, i) {
			set = set.With(i)
		}
	}
	return c.WithTerms(committee.Terms{Protocol: types.ProtocolLatest, Dialable: types.SetOf(set)})
}

// span returns the operators from first to last.
func span(first, last types.OperatorIndex) (list []types.OperatorIndex) {
	for i := first; i <= last; i++ {
		list = append(list, i)
	}
	return list
}

// newHubCluster returns 20 operators in epoch 0. hubs lists the hubs of the first epochs, or nil for a mesh.
func newHubCluster(t *testing.T, stakes []types.Weight,
	alter func(from, to types.OperatorIndex, m *twohop.Message) bool, hubs ...[]types.OperatorIndex) *cluster {
	t.Helper()
	w := &cluster{t: t, hubs: hubs, links: &slowLinks{alter: alter, uploaded: map[types.OperatorIndex]int{}}}
	w.start(0, append(stakes, equalStakes(20-len(stakes))...))
	return w
}

func TestHubsCertifyBatchWithMoreThanHalfOfThemWhateverTheirStake(t *testing.T) {
	for online, certified := range map[types.OperatorIndex]bool{4: false, 5: true} {
		synctest.Test(t, func(t *testing.T) {
			stakes := append(equalStakes(19), 1000)
			w := newHubCluster(t, stakes, func(_, to types.OperatorIndex, _ *twohop.Message) bool {
				if to < 12 {
					t.Errorf("leaf %d was sent a message", to)
				}
				return true
			}, span(12, 19))
			for _, r := range w.nodes[12+online:] {
				r.stop()
			}
			must(t, w.nodes[0].submit(tx(1, "at a leaf")))
			must(t, w.nodes[12].submit(tx(1, string(make([]byte, 60_000)))))
			time.Sleep(10 * time.Second)
			waiting, err := w.nodes[13].x.Waiting(10)
			if err != nil || len(waiting) > 1 || len(waiting) == 1 != certified {
				t.Errorf("with %d of 8 hubs, %d transactions are certified: %v", online, len(waiting), err)
			}
			for _, leaf := range w.nodes[:12] {
				if leaf.x.Bytes() > 0 {
					t.Errorf("leaf %d holds a batch", leaf.i)
				}
			}
		})
	}
}

func TestHubFetchesMissingBatchFromProposerAndLeafDoesNot(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newHubCluster(t, nil, func(_, to types.OperatorIndex, _ *twohop.Message) bool { return to != 19 },
			span(12, 19))
		must(t, w.nodes[14].submit(tx(1, "a")))
		w.nodes[15].certified(1)
		proposal, _, err := w.nodes[15].x.Propose(nil, 1000)
		must(t, err)
		w.faults(func(_ Kind, from, to types.OperatorIndex, response []byte) ([]byte, error) {
			if from != 19 || to != 15 {
				t.Errorf("operator %d sent a request to %d", from, to)
			}
			return response, nil
		})
		_, err = w.nodes[19].x.Resolve(t.Context(), 0, 15, proposal.Refs, 1000)
		must(t, err)
		if _, err := w.nodes[0].x.Resolve(t.Context(), 0, 15, proposal.Refs, 1000); !errors.Is(err, ErrEpoch) {
			t.Errorf("a leaf resolved references with the result %v", err)
		}
	})
}

// changeHubs certifies a transaction at operator 0, and then starts epoch 1, in which operators 0 to 15 are leaves.
func changeHubs(t *testing.T, before []types.OperatorIndex) *cluster {
	t.Helper()
	w := newHubCluster(t, nil, nil, before, span(16, 19))
	must(t, w.nodes[0].submit(tx(1, "a")))
	time.Sleep(time.Second)
	w.nodes[15].certified(1)
	for _, r := range w.nodes {
		must(t, r.x.EnterEpoch(1))
	}
	return w
}

// copies returns the number of operators whose mempool has a transaction.
func (cl *cluster) copies() (n int) {
	for _, r := range cl.nodes {
		r.mu.Lock()
		n += r.pool.Len()
		r.mu.Unlock()
	}
	return n
}

func TestChangeOfHubsReturnsTransactionsToAuthorAndThenToFewSigners(t *testing.T) {
	for _, before := range [][]types.OperatorIndex{span(0, 15), nil} {
		t.Run(fmt.Sprintf("%d hubs before", len(before)), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := changeHubs(t, before)
				if w.nodes[0].waitingInPool() != 1 || w.copies() != 1 || w.nodes[15].x.Bytes() > 0 {
					t.Fatalf("%d copies, want the author's alone and no batch", w.copies())
				}
				if time.Sleep(standInDelay + expireInterval); w.copies() != 2 {
					t.Errorf("%d copies after the first delay, want 2", w.copies())
				}
				if !slices.ContainsFunc(w.nodes, func(r *replica) bool { return r.x.Holds() }) {
					t.Error("the later signers do not report that they hold transactions")
				}
				if time.Sleep(time.Minute); w.copies() != 1+standIns {
					t.Errorf("%d copies in the end, want %d", w.copies(), 1+standIns)
				}
			})
		})
	}
}

// The hubs of a later epoch could not tell that the transactions are final.
func TestSignersReturnExpiredTransactionsWhenTheNextEpochBegins(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := changeHubs(t, span(0, 15))
		for _, r := range w.nodes {
			must(t, r.x.EnterEpoch(2))
		}
		if w.copies() != 1+standIns {
			t.Errorf("%d copies, want %d", w.copies(), 1+standIns)
		}
	})
}

// After a restart, only the author's batch has the transactions that it has accepted.
func TestChangeOfHubsReturnsRestoredBatchWithoutCertificate(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newHubCluster(t, nil, func(_, _ types.OperatorIndex, _ *twohop.Message) bool { return false },
			span(0, 3), span(16, 19))
		author := w.nodes[0]
		must(t, author.submit(tx(1, "a")))
		time.Sleep(linkDelay)
		for _, r := range w.nodes[:4] {
			r.stop()
		}
		author.start(0)
		if must(t, author.x.EnterEpoch(1)); author.waitingInPool() != 1 {
			t.Error("the transaction is lost")
		}
	})
}

func TestExpiredBatchSurvivesRestartsWhileItIsRecent(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := changeHubs(t, span(0, 15))
		restartAll := func() {
			time.Sleep(2 * rotateInterval) // A dropped batch can reappear until then.
			w.startEpoch = 1
			for _, r := range w.nodes {
				r.stop()
				r.start(1)
			}
		}
		for range 2 {
			if restartAll(); w.copies() != 1+standIns {
				t.Fatalf("%d copies after a restart, want %d", w.copies(), 1+standIns)
			}
		}
		w.recent.Store(1)
		if time.Sleep(2 * expireInterval); slices.ContainsFunc(w.nodes, (*replica).storesBatches) {
			t.Error("the batch stays on disk although it is no longer recent")
		}
	})
}

func (r *replica) storesBatches() bool {
	r.x.disk.mu.Lock()
	defer r.x.disk.mu.Unlock()
	return len(r.x.disk.positions) > 0
}

func TestSignerReturnsExpiredBatchWhoseCertificateItLacks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newHubCluster(t, nil, func(_, to types.OperatorIndex, _ *twohop.Message) bool { return to != 0 },
			span(0, 3), span(16, 19))
		must(t, w.nodes[0].submit(tx(1, "a")))
		time.Sleep(3 * linkDelay)
		w.nodes[0].stop()
		signer := w.nodes[1]
		if held, certified, _ := signer.x.Size(); held != 1 || certified != 0 {
			t.Fatalf("the signer has %d batches, and %d certificates", held, certified)
		}
		must(t, signer.x.EnterEpoch(1))
		if time.Sleep(standInDelay + expireInterval); signer.waitingInPool() != 1 {
			t.Error("the transaction is lost")
		}
	})
}

// A leaf cannot tell whether those transactions have been ordered since.
func TestLeafDropsRestoredBatchesOfEarlierHubs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newHubCluster(t, nil, nil, span(0, 3), span(16, 19))
		author := w.nodes[0]
		must(t, author.submit(tx(1, "a")))
		author.certified(1)
		author.stop()
		w.startEpoch = 1
		w.recent.Store(1)
		author.start(1)
		if time.Sleep(time.Minute); author.waitingInPool() > 0 || author.x.Bytes() > 0 {
			t.Error("the transaction was kept")
		}
	})
}

func TestHubRejectsBatchOfEarlierHubs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newHubCluster(t, nil, nil, span(0, 3), span(0, 3))
		must(t, w.nodes[1].x.EnterEpoch(1))
		late, err := makeBatch(batch.Author{}, 1, []payload.Transaction{tx(1, "a")})
		must(t, err)
		if _, err := w.nodes[1].x.Serve(t.Context(), Disperse, address(0), late.Encode()); !errors.Is(err, ErrEpoch) {
			t.Errorf("got %v, want ErrEpoch", err)
		}
		if err := w.nodes[1].x.admit(late.Digest(), late, late.Encode()); err == nil || w.nodes[1].x.Bytes() > 0 {
			t.Error("a batch that was checked before the change is pending")
		}
	})
}

func TestLeaderWithHubsOnlyProposesCertifiedBatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newHubCluster(t, nil, func(_, to types.OperatorIndex, _ *twohop.Message) bool { return to == 1 },
			span(0, 7))
		must(t, w.nodes[0].submit(tx(1, "a")))
		time.Sleep(2 * linkDelay)
		proposal, _, err := w.nodes[1].x.Propose(nil, 1000)
		if proposal != nil || err != nil || w.nodes[1].x.Bytes() == 0 {
			t.Errorf("the leader proposed the batch, or does not have it: %v", err)
		}
	})
}

// Three hubs share each piece of the retry round, so the nine that are online hold exactly the three needed ones.
func TestHubsCertifyBatchFromSharedRetryPieces(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const firstRound = 7
		w := newHubCluster(t, nil, func(_, _ types.OperatorIndex, m *twohop.Message) bool {
			return m.Kind != twohop.KindPiece || m.Piece.Index >= firstRound
		}, span(4, 19))
		for _, r := range w.nodes[13:] {
			r.stop()
		}
		must(t, w.nodes[4].submit(tx(1, string(make([]byte, 5000)))))
		w.nodes[12].certified(1)
		if m := w.nodes[4].x.metrics; count(t, m.retryRounds) != 1 || count(t, m.wholeRounds) != 0 {
			t.Error("the batch was not certified in the retry round")
		}
	})
}

// redrawnCluster returns a cluster with a certified transaction, its author, and the hubs of the second draw.
func redrawnCluster(t *testing.T) (w *cluster, author *replica, next []*replica) {
	t.Helper()
	w = newHubCluster(t, nil, nil, span(0, 19))
	hubs := committee.HubsOf(w.tables[0])
	for _, i := range hubs.InEra(1).All() {
		next = append(next, w.nodes[i])
	}
	author = w.nodes[hubs.All()[0]]
	must(t, author.submit(tx(1, "a")))
	author.certified(1)
	return w, author, next
}

// The old and the new hubs use the same indexes, and change over at different times.
func TestNewDrawSeparatesAndExpiresBatches(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, author, next := redrawnCluster(t)
		term := batch.Term(0, 1)
		must(t, next[0].x.EnterEpoch(term))
		must(t, next[0].submit(tx(1, "b")))
		time.Sleep(time.Second)
		for _, r := range w.nodes {
			must(t, errors.Join(r.x.EnterEpoch(term), r.x.EnterEpoch(0)))
		}
		if got := next[1].certified(1); got[0] != tx(1, "b").Hash() || author.waitingInPool() != 1 {
			t.Error("the new hubs have the wrong batch, or the old one has not returned to its author")
		}
		proposal, _, err := next[1].x.Propose(nil, 1000)
		must(t, err)
		_, err = next[2].x.Resolve(t.Context(), term, next[1].i, proposal.Refs, 1000)
		must(t, errors.Join(err, next[0].x.EnterEpoch(1)))
		if next[0].x.Bytes() > 0 || next[0].waitingInPool() != 1 {
			t.Error("the batch of the second draw has not expired with its epoch")
		}
	})
}

// The newest decided block of a restarted node can be from an earlier draw than its batch.
func TestRestartedHubCertifiesItsBatchOnceItEntersThatDraw(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		_, _, next := redrawnCluster(t)
		author, term := next[0], batch.Term(0, 1)
		must(t, author.x.EnterEpoch(term))
		for _, r := range next[1:] {
			r.stop()
		}
		must(t, author.submit(tx(1, "b")))
		time.Sleep(time.Second)
		author.stop()
		for _, r := range next {
			r.start(0)
		}
		time.Sleep(time.Second)
		for _, r := range next {
			must(t, r.x.EnterEpoch(term))
		}
		next[1].certified(1)
	})
}

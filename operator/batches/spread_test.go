package batches

import (
	"errors"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
	"github.com/espresso-avs/espresso/operator/p2p"
)

const linkDelay = 50 * time.Millisecond

// slowLinks delivers one-way messages after linkDelay. Tests that use it run in virtual time.
type slowLinks struct {
	uplink atomic.Int64 // In bytes per second, or 0 if it is unknown.
	// alter may change a message, and returns false to drop it. It may be nil.
	alter func(from, to types.OperatorIndex, m *twohop.Message) bool

	mu       sync.Mutex // guards uploaded
	uploaded map[types.OperatorIndex]int
	queued   atomic.Int64 // the upload queue of operator 0, in nanoseconds
}

// slowPeers implements Peers for one replica.
type slowPeers struct{ r *replica }

func (r *replica) peers() Peers {
	if r.w.links == nil {
		return nil
	}
	return slowPeers{r}
}

func (slowPeers) IsConnected(types.Address) bool { return true }
func (slowPeers) RoundTrip() time.Duration       { return 2 * linkDelay }
func (p slowPeers) Uplink() int                  { return int(p.r.w.links.uplink.Load()) }

func (p slowPeers) Queued() time.Duration {
	if p.r.i > 0 {
		return 0
	}
	return time.Duration(p.r.w.links.queued.Load())
}

func (p slowPeers) Send(to types.Address, _ p2p.Class, body []byte) bool {
	w, index := p.r.w, types.OperatorIndex(to[1])
	m, err := twohop.Decode(slices.Clone(body))
	if err != nil {
		w.t.Errorf("operator %d sent an invalid message: %v", p.r.i, err)
	}
	if w.links.alter != nil && !w.links.alter(p.r.i, index, &m) {
		return true
	}
	w.links.mu.Lock()
	w.links.uploaded[p.r.i] += len(body)
	w.links.mu.Unlock()
	time.AfterFunc(linkDelay, func() {
		w.mu.Lock()
		other := w.nodes[index].x
		w.mu.Unlock()
		if other == nil {
			return
		}
		if err := other.Receive(address(p.r.i), m.Encode()); err != nil {
			w.t.Errorf("operator %d rejected a message from %d: %v", index, p.r.i, err)
		}
	})
	return true
}

func newSlowCluster(t *testing.T, epoch types.Epoch, stakes []types.Weight,
	alter func(from, to types.OperatorIndex, m *twohop.Message) bool) *cluster {
	t.Helper()
	w := &cluster{t: t, links: &slowLinks{alter: alter, uploaded: map[types.OperatorIndex]int{}}}
	w.start(epoch, stakes)
	return w
}

func equalStakes(n int) []types.Weight { return slices.Repeat([]types.Weight{1}, n) }

// certifyLarge submits a transaction of 60 kB to operator 0, and returns the time until all operators know that it is
// certified.
func (cl *cluster) certifyLarge() time.Duration {
	cl.t.Helper()
	began := time.Now()
	must(cl.t, cl.nodes[0].submit(tx(1, strings.Repeat("large", 12_000))))
	for _, r := range cl.nodes {
		r.certified(1)
	}
	return time.Since(began)
}

func count(t *testing.T, c prometheus.Counter) int {
	t.Helper()
	registry := prometheus.NewRegistry()
	registry.MustRegister(c)
	families, err := registry.Gather()
	must(t, err)
	return int(families[0].GetMetric()[0].GetCounter().GetValue())
}

// rounds returns how many batches of operator 0 reached the first round, the retry round and the last round.
func (cl *cluster) rounds() [3]int {
	m := cl.nodes[0].x.metrics
	return [3]int{count(cl.t, m.firstRounds), count(cl.t, m.retryRounds), count(cl.t, m.wholeRounds)}
}

func TestThreeOperatorsUseLimitsOfSlowLinks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newSlowCluster(t, 1, equalStakes(3), nil)
		if w.certifyLarge(); !w.nodes[0].x.TwoHops() || w.rounds() != [3]int{0, 0, 1} {
			t.Errorf("rounds %v, want one whole batch within the window", w.rounds())
		}
	})
}

func TestTwoHopsShareUploadBetweenOperators(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newSlowCluster(t, 1, equalStakes(10), nil)
		w.faults(func(k Kind, _, _ types.OperatorIndex, response []byte) ([]byte, error) {
			t.Errorf("a request of kind %d was needed", k)
			return response, nil
		})
		if took := w.certifyLarge(); took > 5*linkDelay || w.rounds() != [3]int{1, 0, 0} {
			t.Errorf("certified after %v, rounds %v", took, w.rounds())
		}
		w.links.mu.Lock()
		defer w.links.mu.Unlock()
		for i, sent := range w.links.uploaded {
			if sent > 96_000 {
				t.Errorf("operator %d uploaded %d bytes for a batch of 60,000", i, sent)
			}
		}
	})
}

func TestTwoHopsCertifyDespiteFaultyForwarders(t *testing.T) {
	withhold := func(*twohop.Message) bool { return false }
	corrupt := func(m *twohop.Message) bool {
		m.Piece.Body[len(m.Piece.Body)-1] ^= 1
		return true
	}
	// The last six operators are most of the forwarders, but hold less than a third of the stake.
	unequal := []types.Weight{5, 30, 20, 15, 5, 5, 5, 5, 5, 4}
	for name, c := range map[string]struct {
		stakes []types.Weight
		faulty int
		fault  func(*twohop.Message) bool
		rounds [3]int
		within time.Duration
	}{
		"a third withholds":           {equalStakes(10), 3, withhold, [3]int{1, 0, 0}, 300 * time.Millisecond},
		"a third corrupts":            {equalStakes(10), 3, corrupt, [3]int{1, 0, 0}, 300 * time.Millisecond},
		"small operators withhold":    {unequal, 6, withhold, [3]int{1, 1, 0}, time.Second},
		"small operators corrupt":     {unequal, 6, corrupt, [3]int{1, 1, 0}, time.Second},
		"no operator forwards at all": {equalStakes(10), 10, withhold, [3]int{1, 1, 1}, 6 * time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				w := newSlowCluster(t, 1, c.stakes, func(from, _ types.OperatorIndex, m *twohop.Message) bool {
					if int(from) < len(c.stakes)-c.faulty {
						return true
					}
					return m.Kind == twohop.KindPiece && c.fault(m) // A faulty operator does not sign either.
				})
				if c.faulty == len(c.stakes) {
					w.links.alter = func(_, _ types.OperatorIndex, m *twohop.Message) bool {
						return m.Kind != twohop.KindPiece
					}
				}
				if took := w.certifyLarge(); took > c.within || w.rounds() != c.rounds {
					t.Errorf("certified after %v with rounds %v, want %v and %v", took, w.rounds(), c.within, c.rounds)
				}
			})
		})
	}
}

// An operator that gets no pieces, or no announcement, must still end up with the batch and its certificate.
func TestTwoHopsReachOperatorThatMissedMessages(t *testing.T) {
	for _, lost := range []twohop.Kind{twohop.KindRequest, twohop.KindPiece, twohop.KindCertificate} {
		synctest.Test(t, func(t *testing.T) {
			newSlowCluster(t, 1, equalStakes(7), func(_, to types.OperatorIndex, m *twohop.Message) bool {
				return to != 3 || m.Kind != lost
			}).certifyLarge()
		})
	}
}

func TestTwoHopsIgnoreCertificateOfUnknownBatch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newSlowCluster(t, 1, equalStakes(4), nil)
		cert := &types.AvailabilityCert{Epoch: 1, Payload: types.Hash{1}, Signers: types.NewBitmap(0, 1, 2, 3)}
		m := twohop.Message{Kind: twohop.KindCertificate, Certificate: batch.EncodeCertificate(cert)}
		if err := w.nodes[1].x.Receive(address(0), m.Encode()); err != nil || w.nodes[1].checks > 0 {
			t.Errorf("%d signatures were verified: %v", w.nodes[1].checks, err)
		}
	})
}

func TestTwoHopsWaitForNextEpoch(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newSlowCluster(t, 0, equalStakes(4), nil)
		must(t, w.nodes[0].x.EnterEpoch(1))
		time.AfterFunc(3*linkDelay, func() {
			for _, r := range w.nodes {
				if err := r.x.EnterEpoch(1); err != nil {
					t.Error(err)
				}
			}
		})
		if w.certifyLarge(); w.rounds() != [3]int{1, 0, 0} {
			t.Errorf("rounds %v", w.rounds())
		}
	})
}

func TestTwoHopsAreNotUsedBeforeProtocol3(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		links := &slowLinks{uploaded: map[types.OperatorIndex]int{}}
		links.alter = func(_, _ types.OperatorIndex, m *twohop.Message) bool {
			t.Errorf("a message of kind %d was sent", m.Kind)
			return false
		}
		newUpgradingCluster(t, types.ProtocolSuspension, links).certifyLarge()
	})
}

// pieceRequest returns a request for a small batch, whose header names the given digest instead if that is not zero.
func pieceRequest(t *testing.T, author batch.Author, digest types.Hash) *twohop.Message {
	t.Helper()
	b, err := makeBatch(author, 1, []payload.Transaction{tx(1, "small")})
	must(t, err)
	if digest.IsZero() {
		digest = b.Digest()
	}
	e, err := twohop.Encode(author, digest, b.Encode(), &twohop.Plan{Needed: 1, Total: 1})
	must(t, err)
	return &twohop.Message{Kind: twohop.KindRequest, Header: e.Header, Piece: e.Piece(0)}
}

func TestTwoHopsRejectInvalidRequests(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := &cluster{t: t, firstProtocol: types.ProtocolSuspension,
			links: &slowLinks{uploaded: map[types.OperatorIndex]int{}}}
		w.start(1, equalStakes(4))
		receiver, author := w.nodes[1], batch.Author{Epoch: 1}
		changed := pieceRequest(t, author, types.Hash{})
		changed.Piece.Body[0] ^= 1
		for name, body := range map[string][]byte{
			"not a message":       []byte("text"),
			"another author":      pieceRequest(t, batch.Author{Epoch: 1, Operator: 2}, types.Hash{}).Encode(),
			"an earlier protocol": pieceRequest(t, batch.Author{}, types.Hash{}).Encode(),
			"a changed piece":     changed.Encode(),
		} {
			if err := receiver.x.Receive(address(0), body); !errors.Is(err, ErrOffence) {
				t.Errorf("%s: %v", name, err)
			}
		}
		must(t, receiver.x.Receive(address(0), pieceRequest(t, author, types.Hash{1}).Encode()))
		synctest.Wait()
		receiver.mu.Lock()
		defer receiver.mu.Unlock()
		if receiver.signed > 0 || !slices.Equal(receiver.blamed, []types.OperatorIndex{0}) {
			t.Errorf("pieces with a wrong digest: signed %d, blamed %v", receiver.signed, receiver.blamed)
		}
	})
}

// In a large committee, the window limits a batch to less than Config.Bytes. Such a batch must still count as full.
func TestTwoHopsSendLargestBatchesWithoutInterval(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newSlowCluster(t, 1, equalStakes(7), nil)
		synctest.Wait()
		w.nodes[0].x.mu.Lock() // The node takes this lock before it reads the window.
		w.nodes[0].x.window = twohop.NewWindow(90_000)
		w.nodes[0].x.mu.Unlock()
		for _, letter := range []string{"a", "b", "c", "d"} {
			must(t, w.nodes[0].submit(tx(1, strings.Repeat(letter, 29_000))))
		}
		time.Sleep(twohop.Interval(7, 1) / 2)
		if sent := w.rounds()[0]; sent != 3 {
			t.Errorf("%d batches were sent within one interval, want 3", sent)
		}
	})
}

package simulation

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// authorFault is a way in which an operator sends its own batches wrongly. The favored operators are about a quarter of
// all, and differ for each batch.
type authorFault int

const (
	authorHonest        authorFault = iota
	authorDeliversToFew             // Only the favored operators get the first two rounds.
	authorDeliversLate              // The other operators get them 400 ms late.
	authorLagsSlightly              // They get them 120 ms late, which is mostly too little to be noticed.
	authorCertifiesLate             // Certificates are announced 2 s late.
	authorOmitsFew                  // A quarter of the operators get the request without its piece.
	authorFaults                    // The number of values.
)

const cheatInterval = 200 * time.Millisecond

// faultyAuthor applies the current fault to the messages that a node sends for its own batches.
type faultyAuthor struct {
	batches.Peers
	fault func() authorFault
}

func (f faultyAuthor) Send(to types.Address, class p2p.Class, body []byte) bool {
	fault := f.fault()
	if fault == authorHonest {
		return f.Peers.Send(to, class, body)
	}
	m, _ := twohop.Decode(body) // The node has just encoded it.
	request := m.Kind == twohop.KindRequest
	neglected := request && sha256.Sum256(append(m.Header.Digest[:], to[:]...))[0]%4 != 0
	var delay time.Duration
	switch {
	case neglected && fault == authorDeliversToFew:
		return true
	case neglected && fault == authorDeliversLate:
		delay = 400 * time.Millisecond
	case neglected && fault == authorLagsSlightly:
		delay = 120 * time.Millisecond
	case request && !neglected && fault == authorOmitsFew:
		m.Piece = twohop.Piece{}
		return f.Peers.Send(to, class, m.Encode())
	case m.Kind == twohop.KindCertificate && fault == authorCertifiesLate:
		delay = 2 * time.Second
	default:
		return f.Peers.Send(to, class, body)
	}
	time.AfterFunc(delay, func() { f.Peers.Send(to, class, body) })
	return true
}

func (w *wan) authorFault(i int) authorFault {
	if s := w.current.Load(); s.amongLast(i, s.cheating) {
		return authorFault(s.authorFault)
	}
	return authorHonest
}

// submitToCheaters gives the faulty authors transactions, whose latency is not measured.
func (w *wan) submitToCheaters(s *wanSettings) {
	if time.Since(w.load.cheated) < cheatInterval {
		return
	}
	w.load.cheated = time.Now()
	for i := s.operators - s.cheating; i < s.operators-s.down; i++ {
		if _, err := w.views[i].Submit(w.t.Context(), unmeasuredTransaction(s.cheatBytes)); err == nil {
			w.load.cheats++
		}
	}
}

func unmeasuredTransaction(size int) payload.Transaction {
	data := make([]byte, size)
	_, _ = rand.Read(data) // It never fails.
	return payload.Transaction{Namespace: 9, Data: data}
}

// With a mean one-way delay of 50 ms, a transaction is final after 9 delays under a light load, and after 11 at 1 MB/s.
func TestWideAreaLatencyMeetsTargets(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	runWAN(t, testsize.Choose("n=16", "n=7"), func(t *testing.T, w *wan) {
		for _, c := range []struct {
			load string
			want float64
		}{{"kB=10,tx=200", 0.45}, {"kB=1000", 0.55}}[:testsize.Choose(2, 1)] {
			w.play("for=2," + c.load)
			if r := w.play(testsize.Choose("for=10,", "for=3,") + c.load); r.Latency == 0 || r.Latency > c.want {
				t.Errorf("%s: the median latency is %.2f s, want at most %.2f s", c.load, r.Latency, c.want)
			}
		}
	})
}

// checkFaultyAuthors checks that a fault did not slow the chain. Without faults, it has 8 blocks per second.
func checkFaultyAuthors(t *testing.T, fault authorFault, r wanResult) {
	t.Helper()
	// With authorOmitsFew, the latency is close to the target in either direction, but the block rate shows the delay.
	if r.Latency == 0 || r.Latency > 0.62 || fault == authorOmitsFew && r.BlocksPerSecond < 7 {
		t.Errorf("the median latency is %.2f s with %.1f blocks/s, want at most 0.62 s and no lower rate", r.Latency,
			r.BlocksPerSecond)
	}
}

// Two of seven authors behave well at first. Their transactions must also be ordered exactly once, whether a leader
// proposes them early or they need all three rounds.
func TestWideAreaFaultyAuthorsDoNotSlowOthers(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	for fault := authorDeliversToFew; fault < authorFaults; fault++ {
		t.Run(fmt.Sprint("fault ", fault), func(t *testing.T) {
			runWAN(t, "n=7,entry=2,kB=4,tx=200,cheat=2", func(t *testing.T, w *wan) {
				w.play("for=2")
				accepted := w.load.accepted
				seconds := 8
				if fault == authorOmitsFew { // The omissions are random, so a short run's block rate varies too much.
					seconds = 24
				}
				checkFaultyAuthors(t, fault, w.play(fmt.Sprintf("for=%d,fault=%d", seconds, fault)))
				want := uint64((accepted+w.load.accepted)/w.setup.txBytes + w.load.cheats)
				if w.play("for=8,kB=0,cheat=0"); w.status(0).Transactions != want {
					t.Errorf("%d transactions were ordered, but %d were accepted", w.status(0).Transactions, want)
				}
			})
		})
	}
}

// sendToOne makes an operator create a large batch, and deliver it to one other operator without any forwarders.
func (w *wan) sendToOne(from, to int, seq uint64) {
	com := w.nodes[from].Tables.Newest()
	index, _ := com.Index(w.members[from].Operator)
	txs := []payload.Transaction{unmeasuredTransaction(400_000)}
	b, err := batch.MakeHashed(com.Protocol(), batch.Author{Operator: index}, seq, txs, payload.Hashes(txs))
	w.must(err)
	plan := &twohop.Plan{Needed: com.N() / 2, Total: com.N()}
	pieces, err := twohop.Encode(b.Author, b.Digest(), b.Encode(), plan)
	w.must(err)
	m := twohop.Message{Kind: twohop.KindRequest, Header: pieces.Header}
	w.nodes[from].Network.Send(w.members[to].Operator, p2p.ClassPiece, m.Encode())
	for i := range plan.Needed {
		m = twohop.Message{Kind: twohop.KindPiece, ID: pieces.Header.ID(), Piece: pieces.Piece(i)}
		w.nodes[from].Network.Send(w.members[to].Operator, p2p.ClassPiece, m.Encode())
	}
}

// Just under a third of the authors take turns to deliver large batches to the next leader alone. They abandon those
// batches, and each one starts only after the others have been noticed.
func TestWideAreaBatchesForLeaderAloneDoNotSlowOthers(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	n := int(testsize.Of(t, "WAN_OPERATORS", 16, 7))
	runWAN(t, fmt.Sprint("entry=2,kB=4,tx=200,n=", n), func(t *testing.T, w *wan) {
		w.play("for=2")
		faulty := (n - 1) / 3
		go func() {
			for seq := range 50 {
				from, rank := n-1-seq*faulty/50, w.status(0).Rank
				next := types.Slot{Epoch: rank.Epoch, Era: rank.Era, View: rank.View + 2}
				for to := range n - faulty {
					if w.nodes[0].Proposer.Leads(next, w.members[to].Operator) {
						w.sendToOne(from, to, uint64(seq))
					}
				}
				time.Sleep(cheatInterval)
			}
		}()
		r := w.play("for=10")
		if r.Latency == 0 || r.Latency > 0.62 || r.LongestGap > 1.5 || r.Counters["delayed views"] == 0 {
			t.Error("want a delayed view, but no view timeout, and a median latency of at most 0.62 s")
		}
	})
}

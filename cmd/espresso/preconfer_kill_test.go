package main

import (
	"context"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/rollup/preconf"
)

const (
	killRoundSeconds = 4
	// killsPerRollup spreads many kills over several rollups, because a preconfer signs nothing for about 15 seconds
	// after it has started.
	killsPerRollup = 8
)

// The test sends SIGKILL to the preconfer at random moments while users get receipts from another node, and restarts it
// at once. PRECONFER_KILLS is the number of kills.
func TestPreconferKeepsItsPromisesWhenKilled(t *testing.T) {
	skipUnlessPreconferTest(t)
	kills := int(testsize.Of(t, "PRECONFER_KILLS", 3, 3))
	rollups := min((kills+killsPerRollup-1)/killsPerRollup, 8)
	w := newSoldWorld(t, killRoundSeconds, rollups, false)
	sequencer, signed := w.delaySubmissions(), &signatureLog{soldWorld: w, seen: map[chainPlace]signedMessage{}}
	ctx, stop := context.WithCancel(t.Context())
	var observers, killers sync.WaitGroup
	observers.Go(func() { signed.watchSequencer(ctx) })
	for i, r := range w.rollups {
		observers.Go(func() { signed.watchPreconfer(ctx, r.api) })
		killers.Go(func() {
			t.Run(r.name("rollup"), func(t *testing.T) {
				world := *w
				world.t = t
				r := *r
				r.soldWorld = &world
				r.killRepeatedly(sequencer, (kills+i)/rollups, rand.New(rand.NewPCG(uint64(kills), uint64(i))))
			})
		})
	}
	killers.Wait()
	stop()
	observers.Wait()
	if t.Logf("checked %d signatures", len(signed.seen)); len(signed.seen) < kills {
		t.Error("too few preconfirmations were seen")
	}
}

// delaySubmissions returns the URL of a proxy for an operator. The proxy holds each submission for a moment, and drops
// it if the sender dies meanwhile. A kill therefore loses promises that only the other node can still submit.
func (w *soldWorld) delaySubmissions() string {
	target, err := url.Parse(w.operators[0])
	w.ok(err)
	proxy := httputil.NewSingleHostReverseProxy(target)
	proxy.ErrorHandler = func(w http.ResponseWriter, _ *http.Request, _ error) { w.WriteHeader(http.StatusBadGateway) }
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasPrefix(r.URL.Path, "/v0/submit/") {
			body, err := io.ReadAll(r.Body) // The server only notices a closed connection after the body.
			if err != nil || clock.Sleep(r.Context(), 150*time.Millisecond) != nil {
				return
			}
			r.Body = io.NopCloser(strings.NewReader(string(body)))
		}
		proxy.ServeHTTP(w, r)
	}))
	w.t.Cleanup(server.Close)
	return server.URL
}

func (r *soldRollup) killRepeatedly(sequencer string, kills int, random *rand.Rand) {
	preconfer := r.startNodes(sequencer)
	first := r.newUser(r.other)
	first.awaitPreconfirmation()
	users := []*soldUser{first, first.fundNewUser()}
	preconfirmed := 0
	for kill := range kills {
		ctx, stop := context.WithCancel(r.t.Context())
		var sending sync.WaitGroup
		for _, u := range users {
			sending.Go(func() {
				for clock.Sleep(ctx, 100*time.Millisecond) == nil {
					_, _ = u.execute(r.t.Context(), u.probe()) // It can time out while the rollup waits.
				}
			})
		}
		_ = clock.Sleep(ctx, time.Duration(random.Int64N(int64(killRoundSeconds*time.Second))))
		err := preconfer.Process.Kill()
		stop()
		if _ = preconfer.Wait(); err != nil || preconfer.ProcessState.Exited() {
			r.t.Errorf("the preconfer had stopped by itself: %v", preconfer.ProcessState)
		}
		preconfer = r.startPreconfer()
		sending.Wait()
		preconfirmed += users[0].checkReceipts() + users[1].checkReceipts()
		r.t.Logf("kill %d of %d: compared %d preconfirmed receipts so far", kill+1, kills, preconfirmed)
		first.awaitPreconfirmation()
	}
	first.checkReceipts()
	r.t.Logf("%.0f promises were pending at a kill", r.metric("espresso_preconfer_lost_ether")/(2*soldCoverEther))
}

// chainPlace identifies a preconfirmation in a signer's hash chains.
type chainPlace struct {
	signer types.Address
	round  uint64
	number uint32
}

type signedMessage struct {
	digest, parent types.Hash
	second         uint8
}

func (m signedMessage) follows(parent signedMessage) bool {
	return m.parent == parent.digest && m.second-parent.second <= 1
}

// signatureLog collects what preconfers have signed. It is safe for concurrent use.
type signatureLog struct {
	*soldWorld
	mu   sync.Mutex // guards seen
	seen map[chainPlace]signedMessage
}

// add fails the test unless the signer's messages in the round still fit into one hash chain.
func (l *signatureLog) add(p *market.Preconfirmation) error {
	m := signedMessage{p.Digest(l.market.Domain), p.Parent, p.Second}
	signer, err := market.Recover(m.digest, p.Signature)
	if err != nil {
		l.t.Errorf("number %d of round %d has an invalid signature: %v", p.Number, p.Round, err)
		return err
	}
	l.mu.Lock()
	defer l.mu.Unlock()
	at := chainPlace{signer, p.Round, p.Number}
	if earlier, found := l.seen[at]; found && earlier != m {
		l.t.Errorf("a preconfer signed two messages with number %d in round %d", p.Number, p.Round)
	}
	parent, hasParent := l.seen[chainPlace{signer, p.Round, p.Number - 1}]
	child, hasChild := l.seen[chainPlace{signer, p.Round, p.Number + 1}]
	if hasParent && !m.follows(parent) || hasChild && !child.follows(m) {
		l.t.Errorf("number %d of round %d is not in one chain with its neighbors", p.Number, p.Round)
	}
	l.seen[at] = m
	return nil
}

// watchPreconfer records the messages that a preconfer streams, because some never reach the sequencer.
func (l *signatureLog) watchPreconfer(ctx context.Context, api string) {
	c := preconf.NewClient(true)
	defer c.Close()
	for clock.Sleep(ctx, 200*time.Millisecond) == nil {
		// This fails while the preconfer is down or has no round.
		_ = c.Follow(ctx, "http://"+api, l.market.RoundAt(uint64(time.Now().Unix())), 0, l.add)
	}
}

func (l *signatureLog) watchSequencer(ctx context.Context) {
	nodes, err := client.New(l.operators)
	if err == nil {
		err = nodes.Watch(ctx, 1, l.market.Namespace, func(b *schema.StreamedNamespace) error {
			for _, tx := range b.Transactions {
				for _, p := range market.Preconfirmations(tx.Payload) {
					_ = l.add(p) // It has reported the error.
				}
			}
			return nil
		})
	}
	if ctx.Err() == nil {
		l.t.Errorf("read the marketplace's namespace: %v", err)
	}
}

package batches

import (
	"context"
	"crypto/rand"
	"sync"
	"testing"
	"time"

	"github.com/libp2p/go-libp2p/core/crypto"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/testutil/simnet"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// This file has the two kinds of links of TestHubsBenchmark.

const (
	benchMbit  = 50
	benchSpeed = benchMbit * 1e6 / 8
	// In every view, a hub sends leafFrame bytes to each leaf. The figures are those of 14,000 modeled operators.
	benchView = 450 * time.Millisecond
	leafFrame = 4000
)

// modeledLink replaces a hub's p2p.Network, whose connections to 255 others need too much memory. Like the pacer, it
// sends pieces only while no other frame waits. It charges every frame for its own packet headers.
type modeledLink struct {
	hubs []*benchHub
	self int
	wake chan struct{}

	mu     sync.Mutex        // Guards the fields below.
	queues [2][]modeledFrame // The urgent frames, and the pieces.
	pieces time.Duration     // The time that the queued pieces need.
	busy   time.Duration     // The time that all sent frames have needed.
}

type modeledFrame struct {
	to   int // It is negative for a leaf.
	body []byte
	cost time.Duration
}

func (*modeledLink) IsConnected(types.Address) bool { return true }
func (*modeledLink) RoundTrip() time.Duration       { return 100 * time.Millisecond }
func (*modeledLink) Uplink() int                    { return benchSpeed }

func (l *modeledLink) Queued() time.Duration {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.pieces
}

func (l *modeledLink) Send(to types.Address, class p2p.Class, body []byte) bool {
	i, _ := l.hubs[l.self].holders.Index(to)
	l.push(int(i), class, body)
	return true
}

func (l *modeledLink) push(to int, class p2p.Class, body []byte) {
	f := modeledFrame{to, body, time.Duration(float64(len(body)+len(body)/22+104) / benchSpeed * 1e9)}
	l.mu.Lock()
	defer l.mu.Unlock()
	if class == p2p.ClassPiece {
		f.cost = time.Duration(float64(f.cost) / capacity.Paced)
		l.queues[1], l.pieces = append(l.queues[1], f), l.pieces+f.cost
	} else {
		l.queues[0] = append(l.queues[0], f)
	}
	notify(l.wake)
}

func (l *modeledLink) pop() (modeledFrame, bool) {
	l.mu.Lock()
	defer l.mu.Unlock()
	for k, q := range l.queues {
		if len(q) > 0 {
			l.queues[k], l.pieces, l.busy = q[1:], l.pieces-time.Duration(k)*q[0].cost, l.busy+q[0].cost
			return q[0], true
		}
	}
	return modeledFrame{}, false
}

// run sends the queued frames until ctx ends.
func (l *modeledLink) run(ctx context.Context) {
	for ctx.Err() == nil {
		f, found := l.pop()
		if !found {
			select {
			case <-l.wake:
			case <-ctx.Done():
			}
			continue
		}
		if time.Sleep(f.cost); f.to >= 0 {
			time.AfterFunc(simnet.WideArea(l.self, f.to), func() {
				_ = l.hubs[f.to].x.Receive(l.hubs[l.self].self, f.body)
			})
		}
	}
}

// serveLeaves queues one frame for each leaf in every view, until ctx ends. Hub 0 stands for the leaders.
func (l *modeledLink) serveLeaves(ctx context.Context, leaves int) {
	frame := make([]byte, leafFrame)
	for wait := simnet.WideArea(0, l.self); clock.Sleep(ctx, wait) == nil; wait = benchView {
		for range leaves {
			l.push(-1, p2p.ClassBulk, frame)
		}
	}
}

// anyPeer admits every peer without a signature.
type anyPeer struct{ self types.Address }

func (anyPeer) Sign(types.Statement) (types.Signature, error)               { return types.Signature{}, nil }
func (p anyPeer) Self() (types.Epoch, types.Address, bool)                  { return 0, p.self, true }
func (anyPeer) Verify(types.Address, types.PeerAuth, types.Signature) error { return nil }

// newRealLink returns a hub's network on a simulated host.
func newRealLink(t *testing.T, h *benchHub, host *simnet.Host) *p2p.Network {
	t.Helper()
	host.SkipTLS()
	key, _, err := crypto.GenerateEd25519Key(rand.Reader)
	must(t, err)
	network, err := p2p.New(p2p.Config{Listen: []string{host.Addr().String() + ":9470"}, Identity: key, Domain: domain,
		Operator: h.self, Signer: anyPeer{h.self}, Members: anyPeer{h.self}, Simulation: host, Uplink: benchSpeed,
		Handler: func(_ context.Context, from types.Address, _ p2p.Class, body []byte) error {
			return h.x.Receive(from, body)
		}})
	must(t, err)
	return network
}

package availability

import (
	"context"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// slowPeer is a node whose uplink sends 20 kB per second, in order of the requests.
type slowPeer struct {
	layer   *Layer
	uplink  chan struct{}
	sent    atomic.Int64
	open    atomic.Int32 // The running requests for ranges.
	crowded atomic.Bool  // Set if there were ever more than rangesPerPeer.
	serve   behaviour    // If it is not nil, it replaces the responses to ranges.
}

func (p *slowPeer) send(ctx context.Context, serve behaviour, raw []byte) ([]byte, error) {
	response, err := serve(ctx, raw)
	if err != nil || len(response) < 500 {
		return response, err
	}
	if err := acquire(ctx, p.uplink); err != nil {
		return nil, err
	}
	defer func() { <-p.uplink }()
	p.sent.Add(int64(len(response)))
	return response, clock.Sleep(ctx, time.Duration(len(response))*time.Second/20_000)
}

// outsiderLinks connects one outsider to the only member, which is the first peer, and to the other outsiders.
type outsiderLinks struct {
	others   []*slowPeer
	position int
}

func (o outsiderLinks) Outsiders(types.Epoch) int       { return len(o.others) - 1 }
func (o outsiderLinks) OutsidersBefore(types.Epoch) int { return o.position }

func (o outsiderLinks) Fetch(ctx context.Context, _ types.Epoch, to types.OperatorIndex, raw []byte,
	_ int) ([]byte, error) {
	return o.others[to].send(ctx, o.others[to].layer.Serve, raw)
}

func (o outsiderLinks) FetchRange(ctx context.Context, _ types.Epoch, to types.OperatorIndex, raw []byte,
	_ int) ([]byte, error) {
	p := o.others[to]
	defer p.open.Add(-1)
	if p.open.Add(1) > rangesPerPeer {
		p.crowded.Store(true)
	}
	if p.serve != nil {
		return p.serve(ctx, raw)
	}
	return p.send(ctx, p.layer.ServeRange, raw)
}

// newOutsiders returns a committee's only member, followed by the outsiders, and blocks with 10 kB each.
func newOutsiders(t *testing.T, outsiders, count int) (peers []*slowPeer, blocks []*types.Block) {
	w := newCluster(t, 1)
	for i := range count {
		b, _, _ := w.propose(0, 10_000+i)
		blocks = append(blocks, b)
	}
	for range 1 + outsiders {
		peers = append(peers, &slowPeer{layer: w.layers[0], uplink: make(chan struct{}, 1)})
	}
	for i, p := range peers[1:] {
		var err error
		links := outsiderLinks{slices.Delete(slices.Clone(peers), i+1, i+2), i}
		if p.layer, err = New(Config{Cores: 1}, newMemory(), links); err == nil {
			err = p.layer.Open(testEpoch, w.weights, Membership{})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return peers, blocks
}

// follow has each outsider retrieve the blocks in order, of which one is decided per second. It returns the delay of
// the last one.
func follow(t *testing.T, outsiders []*slowPeer, blocks []*types.Block, ranges bool) time.Duration {
	var all sync.WaitGroup
	began := time.Now()
	for _, p := range outsiders {
		all.Go(func() {
			for i, b := range blocks {
				time.Sleep(time.Until(began.Add(time.Duration(i) * time.Second)))
				if ranges {
					p.layer.RetrieveRange(t.Context(), blocks[i:i+1], false)
				}
				if _, err := p.layer.Retrieve(t.Context(), b); err != nil {
					t.Errorf("block %d: %v", i, err)
				}
			}
		})
	}
	all.Wait()
	return time.Since(began) - time.Duration(len(blocks)-1)*time.Second
}

// The member can upload each payload twice. If all five outsiders asked it, they would end up 90 seconds behind.
func TestOutsidersDownloadFromEachOther(t *testing.T) {
	for _, ranges := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			peers, blocks := newOutsiders(t, 5, 60)
			if delay := follow(t, peers[1:], blocks, ranges); delay > 10*time.Second {
				t.Errorf("ranges %t: %v behind, and the member sent %d bytes", ranges, delay, peers[0].sent.Load())
			}
		})
	}
}

func TestOutsiderSurvivesAFaultyUpstream(t *testing.T) {
	empty := func(context.Context, []byte) ([]byte, error) { return []byte{0, 0, 0, 0}, nil }
	for name, fault := range map[string]behaviour{"hangs": hanging, "crashed": crashed, "has nothing": empty} {
		synctest.Test(t, func(t *testing.T) {
			peers, blocks := newOutsiders(t, 2, 60)
			peers[1].serve = fault
			peers[2].layer.noteCommitteeTime(2 * time.Second)
			if delay := follow(t, peers[2:], blocks, true); delay > 2*time.Second {
				t.Errorf("%s: the outsider is %v behind", name, delay)
			}
		})
	}
}

// A peer would reject the others as busy, and their payloads would be requested one by one, with hedging.
func TestRetrieveRangeLimitsItsRequestsToOnePeer(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		peers, blocks := newOutsiders(t, 1, 16)
		var all sync.WaitGroup
		for i := range blocks {
			all.Go(func() {
				if peers[1].layer.RetrieveRange(t.Context(), blocks[i:i+1], false)[0] == nil {
					t.Errorf("block %d is missing", i)
				}
			})
		}
		if all.Wait(); peers[0].crowded.Load() {
			t.Errorf("more than %d ranges were requested at once", rangesPerPeer)
		}
	})
}

func TestUpstreamsFormShallowTrees(t *testing.T) {
	const members, outsiders = 4, 14_000
	children, depth := make([]int, outsiders), make([]int, outsiders)
	for i := range outsiders {
		if parent, ok := upstreamOf(i, members); ok {
			children[parent]++
			if depth[i] = depth[parent] + 1; parent >= i || children[parent] > 2 || depth[i] > 32 {
				t.Fatalf("outsider %d is child %d of %d, at depth %d", i, children[parent], parent, depth[i])
			}
		}
	}
}

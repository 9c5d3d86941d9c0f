package p2p_test

import (
	"context"
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/simnet"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// overlayScenario describes hosts with 50 Mbit/s, of which the first ones are dialable. If grouped is 0, they form one
// group, as large as one of 14,000 operators. Otherwise they are a whole committee, and the global topic is measured.
type overlayScenario struct{ size, dialable, grouped, burst, seed int }

// overlayRun measures gossip among hosts that are connected as package epochs connects them. It omits the links to
// hubs, which are outside the mesh.
type overlayRun struct {
	*simulated
	overlayScenario
	random *rand.Rand
	topic  string

	mu      sync.Mutex              // Guards arrived.
	arrived map[int][]time.Duration // The delays of the deliveries, by the size of the message.
}

func TestGossipBenchmark(t *testing.T) {
	scenarios := strings.Fields(os.Getenv("GOSSIP"))
	if len(scenarios) == 0 {
		t.Skip("run `make bench-gossip`")
	}
	for _, text := range scenarios {
		var c overlayScenario
		if _, err := fmt.Sscanf(text, "hosts=%d,dialable=%d,grouped=%d,burst=%d,seed=%d", &c.size, &c.dialable,
			&c.grouped, &c.burst, &c.seed); err != nil || c.size > 255 || c.dialable < 2 || c.dialable > c.size {
			t.Fatalf("invalid scenario %q, want at most 255 hosts, of which at least 2 are dialable: %v", text, err)
		}
		t.Run(text, func(t *testing.T) {
			simulateWith(t, simnet.WideArea, func(_ *testing.T, s *simulated) {
				r := &overlayRun{simulated: s, overlayScenario: c, random: rand.New(rand.NewPCG(uint64(c.seed), 0))}
				r.connectOverlay()
				r.measureAll()
			})
		})
	}
}

// layout returns the groups of each host, and the gateways of each group.
func (r *overlayRun) layout() (groupsOf func(types.OperatorIndex) []int, gateways func(int) []types.OperatorIndex) {
	var dialable types.Bitmap
	for i := range types.OperatorIndex(r.dialable) {
		dialable = dialable.With(i)
	}
	if r.topic = p2p.GroupTopic(0); r.grouped == 0 {
		return func(types.OperatorIndex) []int { return []int{0} },
			func(int) []types.OperatorIndex { return slices.Collect(dialable.All()) }
	}
	r.topic = p2p.GlobalTopic
	c, err := committee.New(0, types.Hash{byte(r.seed)}, epochstest.Members(r.t, r.size))
	if err != nil {
		r.t.Fatal(err)
	}
	hubs := c.WithTerms(committee.Terms{Dialable: types.SetOf(dialable)}).Hubs()
	return hubs.GossipGroups, hubs.Gateways
}

func (r *overlayRun) connectOverlay() {
	groupsOf, gateways := r.layout()
	for range r.size {
		r.add(50, func(c *p2p.Config) { c.Uplink, c.Gossip = 50e6/8, r.newValidator() })
	}
	for own, node := range r.nodes {
		peers, topics := slices.Clone(r.peers), []string{p2p.GlobalTopic}
		for i := range peers {
			peers[i].Peering = p2p.PeeringAccept
		}
		for _, group := range groupsOf(types.OperatorIndex(own)) {
			topics = append(topics, p2p.GroupTopic(group))
			others := slices.DeleteFunc(slices.Clone(gateways(group)), func(i types.OperatorIndex) bool {
				return int(i) == own
			})
			r.random.Shuffle(len(others), func(i, j int) { others[i], others[j] = others[j], others[i] })
			// Gateways that are already dialed for another group come first.
			slices.SortStableFunc(others, func(a, b types.OperatorIndex) int {
				return int(peers[a].Peering) - int(peers[b].Peering)
			})
			for _, i := range others[:min(8, len(others))] {
				peers[i].Peering = p2p.PeeringDial
			}
		}
		r.setPeers(node, peers)
		node.SetGossipTopics(topics)
	}
	time.Sleep(20 * time.Second)
	links, topics := 0, 0
	for i, node := range r.nodes {
		links, topics = links+node.Connected(), topics+2+len(groupsOf(types.OperatorIndex(i)))
	}
	r.t.Logf("%.1f connections per host, mean mesh degree %.1f", float64(links)/float64(len(r.nodes)),
		r.total("espresso_p2p_gossip_mesh_links")/float64(topics))
}

// newValidator returns a validator that has one core, and takes 1 ms for each message.
func (r *overlayRun) newValidator() func(context.Context, types.Address, string, []byte) error {
	core := make(chan struct{}, 1)
	return func(_ context.Context, _ types.Address, _ string, body []byte) error {
		core <- struct{}{}
		time.Sleep(time.Millisecond)
		<-core
		r.mu.Lock()
		defer r.mu.Unlock()
		sent := time.Unix(0, int64(binary.BigEndian.Uint64(body)))
		r.arrived[len(body)] = append(r.arrived[len(body)], time.Since(sent))
		return nil
	}
}

func (r *overlayRun) total(metric string, labels ...string) (total float64) {
	for _, node := range r.nodes {
		total += node.sum(r.t, metric, labels...)
	}
	return total
}

func (r *overlayRun) wireBytes() (total int64) {
	for _, host := range r.hosts {
		total += host.Traffic().Received
	}
	return total
}

func (r *overlayRun) measureAll() {
	const small, large = 250, 4000
	before := r.wireBytes()
	time.Sleep(5 * time.Second)
	idle := float64(r.wireBytes()-before) / 5
	r.t.Logf("idle: %.0f bytes per second and host, including pings", idle/float64(len(r.nodes)))
	r.measure("alone", slices.Repeat([]int{small}, 20), 2*time.Second, idle)
	r.measure("alone", slices.Repeat([]int{large}, 20), 2*time.Second, idle)
	burst := slices.Repeat([]int{small}, r.burst)
	for i := 0; i < len(burst); i += 50 {
		burst[i] = large
	}
	r.measure("burst", burst, time.Duration(r.burst)*time.Second/600, idle) // 900 messages take 1.5 seconds.
}

// measure lets random hosts publish messages of the given sizes at equal intervals within a period.
func (r *overlayRun) measure(name string, sizes []int, period time.Duration, idleRate float64) {
	r.mu.Lock()
	r.arrived = map[int][]time.Duration{}
	r.mu.Unlock()
	copies := func() float64 { return r.total("espresso_p2p_frames_total", "in", "gossipsub") }
	began, bytesBefore, copiesBefore, expected := time.Now(), r.wireBytes(), copies(), map[int]int{}
	for _, size := range sizes {
		body := make([]byte, size)
		binary.BigEndian.PutUint64(body, uint64(time.Now().UnixNano()))
		r.nodes[r.random.IntN(len(r.nodes))].Gossip(r.topic, body)
		expected[size] += len(r.nodes) - 1
		time.Sleep(period / time.Duration(len(sizes)))
	}
	time.Sleep(6 * time.Second)
	bytes, received := float64(r.wireBytes()-bytesBefore)-idleRate*time.Since(began).Seconds(), copies()-copiesBefore
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, size := range slices.Compact(slices.Sorted(slices.Values(sizes))) {
		delays := slices.Sorted(slices.Values(r.arrived[size]))
		if len(delays) != expected[size] {
			r.t.Fatalf("%s, %d bytes: %d of %d deliveries", name, size, len(delays), expected[size])
		}
		r.t.Logf("%s, %d bytes: median %d ms, 95th percentile %d ms, maximum %d ms, none of %d lost", name, size,
			delays[len(delays)/2].Milliseconds(), delays[len(delays)*95/100].Milliseconds(),
			delays[len(delays)-1].Milliseconds(), len(delays))
	}
	r.t.Logf("    %.2f copies per host and message, %.0f bytes on the wire per copy",
		received/float64(len(sizes)*(len(r.nodes)-1)), bytes/received)
}

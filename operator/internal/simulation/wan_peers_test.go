package simulation

import (
	"context"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/testutil/simnet"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// One real node accepts transactions in a committee of WAN_OPERATORS, of which WAN_OFFLINE are offline. All others are
// simulated peers. docs/internals/performance.md describes the run with 1,000 operators.
func TestWideAreaNodeAmongSimulatedPeers(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	c := &crowd{n: int(testsize.Of(t, "WAN_OPERATORS", 30, 30)), offline: int(testsize.Of(t, "WAN_OFFLINE", 0, 0))}
	load := strconv.FormatUint(testsize.Of(t, "WAN_KB", 100, 100), 10)
	runWANWith(t, "n=1,entry=1,tree=1,kB="+load, c.join, func(t *testing.T, w *wan) {
		c.mu.Lock()
		c.node = w.nodes[0]
		c.mu.Unlock()
		w.play("for=4")
		accepted := w.load.accepted
		phase := "for=" + strconv.FormatUint(testsize.Of(t, "WAN_SECONDS", 4, 4), 10)
		if r := w.play(phase); r.Throughput < 50 || r.Latency > 5 || r.Rank.Era != 0 {
			t.Error("want at least 50 kB/s and a median latency of at most 5 s, without a fallback era")
		}
		// The phase may end during a failed view, so its throughput does not show whether transactions were lost.
		want, ended := uint64((accepted+w.load.accepted)/w.setup.txBytes), time.Now()
		for w.status(0).Transactions < want && time.Since(ended) < 20*time.Second {
			time.Sleep(wanStep)
		}
		got := w.status(0).Transactions
		t.Logf("of %d transactions, %d were accepted, and %d were final %v after the load ended", w.load.serial, want,
			got, time.Since(ended))
		if got != want {
			t.Error("want every accepted transaction to be ordered once")
		}
	})
}

// crowd is the rest of a committee whose operator 0 is a real node. Each peer runs the real consensus state machine,
// and has a real connection to the node. Among each other, the peers exchange messages in memory, with the delays and
// uplinks of the simulated links. They store nothing, and all use one constant signature.
type crowd struct {
	n, offline int
	w          *wan
	links      *simnet.Network
	table      *committee.Committee
	verifier   *verify.Verifier
	encoder    *savoiardi.Encoder
	sig        types.Signature

	mu       sync.Mutex         // Guards the fields below, and the state of the peers.
	node     *inspect.Node      // The real node, once the load starts.
	peers    []*crowdPeer       // By index. The entries of the real node and of offline operators are nil.
	events   map[int64][]func() // By the Unix millisecond at which they are due.
	blocks   map[types.Hash]*types.Block
	frames   map[types.Hash][]byte        // The proposers' signed frames, by block hash.
	payloads map[types.Hash]*crowdPayload // By commitment.
	batches  map[types.Hash]*twohop.Header
}

// join turns the node's committee into one of n operators, and starts the simulated peers.
func (c *crowd) join(w *wan, _ int, deps *operator.Dependencies) {
	c.w, c.peers, c.sig = w, make([]*crowdPeer, c.n), w.keys[0].Sign(types.Hash{1})
	c.events, c.blocks, c.frames = map[int64][]func(){}, map[types.Hash]*types.Block{}, map[types.Hash][]byte{}
	c.payloads, c.batches = map[types.Hash]*crowdPayload{}, map[types.Hash]*twohop.Header{}
	c.links = simnet.New(simnet.WideArea) // The node moves to these links. As their first host, it keeps its address.
	go c.links.Run(w.t.Context())
	w.hosts[0] = c.links.AddHost(w.setup.mbit)
	w.hosts[0].SkipTLS()
	inspect.HooksOf(deps).Network = w.hosts[0]
	for i := 1; i < c.n; i++ {
		c.addPeer(i)
	}
	w.setGenesis(w.start.Params, c.n)
	deps.Start, deps.Members, deps.Unasked = w.start, w.members, true
	deps.L1 = operatortest.StaticL1{Ref: w.start.Genesis.Header.L1}
	c.table = w.start.Tables[0]
	c.verifier = verify.New(verify.Config{Domain: w.start.Domain, Genesis: w.start.Genesis.Hash(),
		Committees: verify.FixedCommittees{c.table}, Crypto: withoutPairings{}, Params: w.start.Params})
	code, err := savoiardi.NewParams(c.table.Weights())
	w.must(err)
	c.encoder, err = savoiardi.NewEncoder(code)
	w.must(err)
	c.after(5*time.Second, c.startMachines) // The peers have connected to the node by then.
	go c.run(w.t.Context())
}

// addPeer adds operator i to the committee, and starts its network unless it is offline.
func (c *crowd) addPeer(i int) {
	w, self := c.w, types.Address{0xa0, byte(i >> 8), byte(i)}
	key, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{1, byte(i), byte(i >> 8)}))
	w.must(err)
	host := c.links.AddHost(w.setup.mbit)
	host.SkipTLS()
	w.members = append(w.members, committee.Member{Operator: self, Key: key.Public(), Weight: w.members[0].Weight})
	if i >= c.n-c.offline {
		w.start.Sockets = append(w.start.Sockets, "/ip4/"+host.Addr().String()+"/tcp/9470")
		return
	}
	identity, err := p2p.LoadIdentity(filepath.Join(os.Getenv(operatortest.DirVariable), "peers", strconv.Itoa(i)))
	w.must(err)
	p := &crowdPeer{c: c, index: types.OperatorIndex(i), address: self, timers: map[hotshot.TimerKind]*hotshot.Timer{},
		pieces: map[types.Hash]int{}, requested: map[types.Hash]bool{}, stored: map[types.Hash]bool{},
		certified: map[types.Hash]bool{}}
	p.network, err = p2p.New(p2p.Config{Listen: []string{host.Addr().String() + ":9470"}, Identity: identity,
		Domain: w.start.Domain, Operator: self, Signer: p, Members: p, Simulation: host, Handler: p.receive,
		Metrics: prometheus.NewRegistry()})
	w.must(err)
	p.network.Handle(p2p.Protocol{Name: "blocks", MaxRequest: 64, MaxResponse: 8 << 20, Timeout: 3 * time.Second,
		Concurrent: 16, PerPeer: 4, Rate: 50}, p.serveBlock)
	w.must(p.network.SetPeers([]p2p.Peer{{Operator: w.members[0].Operator, Socket: w.start.Sockets[0]}}))
	go func() { _ = p.network.Run(w.t.Context()) }() // It only ends with the test.
	c.peers[i], w.start.Sockets = p, append(w.start.Sockets, p.network.Socket())
}

func (c *crowd) startMachines() {
	start := &c.w.start
	for _, p := range c.peers {
		if p == nil {
			continue
		}
		var err error
		p.machine, err = hotshot.New(hotshot.Config{Operator: p.address, Genesis: start.Genesis, Params: start.Params,
			Protocol: start.Protocol, Committees: verify.FixedCommittees{c.table}, Crypto: withoutPairings{},
			TauMs: uint64(operator.DefaultConfig().Consensus.ViewTimeout.Milliseconds()), TreeFrom: c.w.setup.treeFrom},
			hotshot.DiskState{Record: hotshot.NewRecord(start.Genesis.Hash())})
		c.w.must(err)
		p.step("", hotshot.Start{})
		p.step("", hotshot.L1Finalized{L1: []types.L1Ref{start.Genesis.Header.L1}})
	}
}

// after schedules a function, which runs while mu is held. The caller must hold mu.
func (c *crowd) after(d time.Duration, do func()) {
	at := time.Now().UnixMilli() + max(1, d.Milliseconds())
	c.events[at] = append(c.events[at], do)
}

// run performs the scheduled functions until ctx ends.
func (c *crowd) run(ctx context.Context) {
	for next := time.Now().UnixMilli(); ctx.Err() == nil; time.Sleep(time.Millisecond) {
		c.mu.Lock()
		for ; next <= time.Now().UnixMilli(); next++ {
			for _, do := range c.events[next] {
				do()
			}
			delete(c.events, next)
		}
		c.mu.Unlock()
	}
}

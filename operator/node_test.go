package operator

import (
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/simnet"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault"
)

// cluster is a committee of running nodes. runCluster and newLoopbackCluster create one.
type cluster struct {
	t        testing.TB
	start    Start
	keys     []*bls.SecretKey
	dirs     []string
	nodes    []*Node
	stops    []context.CancelFunc
	done     []chan error
	cfg      func(*Config)
	quiet    bool
	empty    func(types.Slot) bool // See Dependencies.Empty.
	l1       finalizedChain        // If nil, a StaticL1 is used.
	escrow   builders.Escrow
	vouchers vouchers.Deposits
	treeFrom int // See Dependencies.TreeFrom.
	// signed, if set, is called for each statement that a node signs.
	signed  func(i int, s types.Statement)
	wrap    func(Signer) Signer // If set, it replaces the signer of each node that starts.
	members []committee.Member

	links *simnet.Network // Nil if the nodes use real sockets.
	hosts []*simnet.Host  // The simulated host of each node.
}

// newLoopbackCluster returns n nodes that have not started yet, and that use real sockets and real time. Only
// benchmarks and one test use it, because a busy machine changes its timing.
func newLoopbackCluster(t testing.TB, n int, cfg func(*Config)) *cluster {
	t.Helper()
	w := newCluster(t, n, cfg)
	for range n {
		socket, err := p2p.Loopback()
		if err != nil {
			t.Fatal(err)
		}
		w.start.Sockets = append(w.start.Sockets, socket)
	}
	return w
}

// newCluster creates the keys, the data directories and the genesis block of n nodes, which have no sockets yet.
func newCluster(t testing.TB, n int, cfg func(*Config)) *cluster {
	t.Helper()
	w := &cluster{t: t, cfg: cfg, nodes: make([]*Node, n), stops: make([]context.CancelFunc, n),
		done: make([]chan error, n)}
	var members []committee.Member
	for i := range n {
		key, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{1, byte(i)}))
		if err != nil {
			t.Fatal(err)
		}
		w.keys = append(w.keys, key)
		w.dirs = append(w.dirs, t.TempDir())
		members = append(members, committee.Member{Operator: types.Address{0xa0, byte(i)}, Key: key.Public(),
			Weight: 1000})
	}
	w.members = members
	// All clusters have the same keys. A different AVS keeps them apart if a node dials another cluster's port.
	w.start.Domain = types.Domain{ChainID: 31337, AVS: types.Address{0xe5}}
	w.start.Protocol = operatortest.NewestProtocol
	binary.BigEndian.PutUint64(w.start.Domain.AVS[1:], rand.Uint64())
	w.setGenesis(types.DefaultParams(), n)
	for i := range n {
		if err := vault.Init(filepath.Join(w.dirs[i], "vault"), w.keys[i], w.start.Domain); err != nil {
			t.Fatal(err)
		}
	}
	return w
}

// setGenesis puts the first n operators into the genesis stake table, which runs the protocol in cl.start.
func (cl *cluster) setGenesis(p types.Params, n int) {
	cl.t.Helper()
	cl.start.Params, cl.start.Window = p, operatortest.Window
	cl.start.Genesis, cl.start.Tables = operatortest.Genesis(cl.t, cl.start.Protocol, cl.members[:n])
}

func (cl *cluster) run(i int) {
	cl.t.Helper()
	if err := cl.tryRun(i); err != nil {
		cl.t.Fatal(err)
	}
}

// config returns the configuration of node i. TestHarnessesUseTheSampleConfiguration lists how it differs from the
// sample.
func (cl *cluster) config(i int) Config {
	cfg := newOperatorConfig()
	cfg.Name, cfg.DataDir = fmt.Sprint("node", i), cl.dirs[i]
	cfg.Key.Vault = filepath.Join(cl.dirs[i], "vault")
	cfg.P2P.Listen = []string{cl.start.Sockets[i]}
	cfg.API.Listen = "127.0.0.1:0"
	cfg.API.RatePerSec, cfg.API.Burst = 1e6, 1e6
	cfg.Storage.CacheMB = 4
	cfg.Consensus.L1Delay, cfg.Key.Doppelganger = 0, 0
	if cl.cfg != nil {
		cl.cfg(&cfg)
	}
	return cfg
}

// tryRun starts a node, or returns the error of New.
func (cl *cluster) tryRun(i int) error {
	cl.t.Helper()
	cfg := cl.config(i)
	log := zerolog.Nop()
	if !cl.quiet {
		log = zerolog.New(zerolog.NewTestWriter(cl.t)).Level(zerolog.WarnLevel)
	}
	key, err := vault.Open(cfg.Key.Vault, cl.keys[i], cl.start.Domain)
	if errors.Is(err, vault.ErrNoRecord) {
		key, err = vault.Observe(cfg.Key.Vault, cl.keys[i], cl.start.Domain)
	}
	if err != nil {
		cl.t.Fatal(err)
	}
	l1 := cl.l1
	if l1 == nil {
		l1 = operatortest.StaticL1{Ref: cl.start.Genesis.Header.L1}
	}
	signer := Signer(key)
	if cl.signed != nil {
		signer = recordingSigner{key, func(s types.Statement) { cl.signed(i, s) }}
	}
	if cl.wrap != nil {
		signer = cl.wrap(signer)
	}
	start := cl.start
	start.Tables = nil
	for _, c := range cl.start.Tables {
		start.Tables = append(start.Tables, operatortest.OwnTable(c))
	}
	deps := Dependencies{Start: start, L1: l1, Members: cl.members, Keeper: signer, Version: "test", Now: time.Now,
		Log: log, Empty: cl.empty, Escrow: cl.escrow, Vouchers: cl.vouchers, TreeFrom: cl.treeFrom}
	if cl.links != nil {
		cl.attach(cl.hosts[i], &cfg, &deps)
	}
	deps.simulation.PromisedPeriod = cfg.Storage.Retention
	node, err := Open(cl.t.Context(), cfg, deps)
	if err != nil {
		return errors.Join(err, key.Close())
	}
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan error, 1)
	cl.nodes[i], cl.stops[i], cl.done[i] = node, stop, done
	go func() { done <- errors.Join(node.Run(ctx), key.Close()) }()
	return nil
}

func (cl *cluster) stop(i int) {
	cl.t.Helper()
	if cl.nodes[i] == nil {
		return
	}
	cl.stops[i]()
	if err := <-cl.done[i]; err != nil {
		cl.t.Errorf("node %d: %v", i, err)
	}
	cl.nodes[i] = nil
}

func (cl *cluster) runAll() {
	for i := range cl.nodes {
		cl.run(i)
	}
	cl.t.Cleanup(cl.stopAll)
}

func (cl *cluster) stopAll() {
	for i := range cl.nodes {
		cl.stop(i)
	}
}

func (cl *cluster) await(i int, h types.Height) {
	cl.t.Helper()
	ctx, cancel := context.WithTimeout(cl.t.Context(), 2*time.Minute)
	defer cancel()
	if err := cl.nodes[i].progress.AwaitIndexed(ctx, h); err != nil {
		cl.t.Fatalf("node %d stands at height %d and should reach %d: %v", i, cl.nodes[i].progress.IndexedHeight(), h,
			err)
	}
}

func (cl *cluster) submit(i int, ns types.NamespaceID, data string) types.Hash {
	cl.t.Helper()
	tx := payload.Transaction{Namespace: ns, Data: []byte(data)}
	if err := cl.nodes[i].pool.Add(tx, tx.Hash()); err != nil {
		cl.t.Fatal(err)
	}
	return tx.Hash()
}

// awaitTransaction waits until node i has the transaction in its chain.
func (cl *cluster) awaitTransaction(i int, tx types.Hash) types.Height {
	cl.t.Helper()
	ctx, cancel := context.WithTimeout(cl.t.Context(), 2*time.Minute)
	defer cancel()
	for h := types.Height(1); ; h++ {
		if p, err := cl.nodes[i].disk.Transaction(tx); err == nil {
			return p.Height
		}
		if err := cl.nodes[i].progress.AwaitIndexed(ctx, h); err != nil {
			cl.t.Fatalf("transaction not decided: %v", err)
		}
	}
}

// This is the only test of whole nodes with real sockets, TLS and real time.
func TestNodesDecideTransactionOnce(t *testing.T) {
	w := newLoopbackCluster(t, 4, nil)
	w.runAll()
	var txs []types.Hash
	for k := range 40 {
		txs = append(txs, w.submit(k%4, types.NamespaceID(k%3), fmt.Sprintf("transaction %d", k)))
	}
	for _, tx := range txs {
		at := w.awaitTransaction(0, tx)
		for i := range 4 {
			if got := w.awaitTransaction(i, tx); got != at {
				t.Fatalf("node %d has the transaction at height %d, node 0 at %d", i, got, at)
			}
		}
	}
	counts := map[types.Hash]int{}
	tip := w.nodes[1].disk.Tip().Height
	w.await(1, tip)
	for h := types.Height(1); h <= tip; h++ {
		b, err := w.nodes[1].disk.BlockAt(h)
		if err != nil {
			t.Fatal(err)
		}
		data, err := w.nodes[1].data.Retrieve(t.Context(), b)
		if err != nil {
			t.Fatal(err)
		}
		for tx := range payload.All(data.Payload, b.Namespaces) {
			counts[tx.Hash()]++
		}
	}
	for _, tx := range txs {
		if counts[tx] != 1 {
			t.Fatalf("transaction %s decided %d times", tx, counts[tx])
		}
	}
	findByPayload(t, "http://"+w.nodes[2].API(), w.awaitTransaction(2, txs[0]))
	resp, err := http.Get("http://" + w.nodes[2].API() + "/v0/status")
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	var status map[string]any
	if err := json.NewDecoder(resp.Body).Decode(&status); err != nil {
		t.Fatal(err)
	}
	raw, _ := json.Marshal(status)
	if !strings.Contains(string(raw), "height") {
		t.Fatalf("status %s", raw)
	}
	t.Logf("height %d, status %s", tip, raw)
}

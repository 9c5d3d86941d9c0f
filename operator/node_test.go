package operator

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"path/filepath"
	"strings"
	"testing"
	"time"

	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault"
)

// staticL1 is an L1 on which nothing happens: block 1 is final for ever.
type staticL1 struct{ ref types.L1Ref }

func (s staticL1) Watch(ctx context.Context) <-chan types.L1Ref {
	out := make(chan types.L1Ref, 1)
	out <- s.ref
	go func() {
		<-ctx.Done()
		close(out)
	}()
	return out
}

func (s staticL1) Table(context.Context, types.L1Ref) ([]committee.Member, []string, error) {
	return nil, nil, fmt.Errorf("nothing is read here")
}

func (s staticL1) Header(context.Context, types.Hash) (*gethtypes.Header, error) {
	return nil, fmt.Errorf("there is no other block")
}

// cluster is a committee of running nodes on loopback.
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
	empty    func(types.Slot) bool // see Dependencies
	l1       finalizedChain        // nil: one on which nothing happens
	escrow   builders.Escrow
	treeFrom int // see Dependencies
	// signed hears what a node signs; nil: nobody listens
	signed  func(i int, s types.Statement)
	members []committee.Member
}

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
		socket, err := p2p.Loopback()
		if err != nil {
			t.Fatal(err)
		}
		w.start.Sockets = append(w.start.Sockets, socket)
	}
	w.members = members
	w.start.Domain = types.Domain{ChainID: 31337, AVS: types.Address{0xe5}}
	w.setGenesis(types.DefaultParams(), n)
	for i := range n {
		if err := vault.Init(filepath.Join(w.dirs[i], "vault"), w.keys[i], w.start.Domain); err != nil {
			t.Fatal(err)
		}
	}
	return w
}

// setGenesis makes the first n operators the genesis table.
func (w *cluster) setGenesis(p types.Params, n int) {
	w.t.Helper()
	w.start.Params, w.start.Window, w.start.Tables = p, 1<<40, nil
	for e := range types.Epoch(2) {
		c, err := committee.New(e, types.Hash{5}, w.members[:n])
		if err != nil {
			w.t.Fatal(err)
		}
		w.start.Tables = append(w.start.Tables, c)
	}
	w.start.Genesis = types.Genesis(types.GenesisParams{L1: types.L1Ref{Number: 1, Hash: types.Hash{1}}, TimestampMs: 1,
		Table: w.start.Tables[0].Commitment(),
		Seed:  types.Hash{5}, EmptyPayload: savoiardi.EmptyCommitment})
}

func (w *cluster) run(i int) {
	w.t.Helper()
	if err := w.tryRun(i); err != nil {
		w.t.Fatal(err)
	}
}

// tryRun starts a node, or returns the error of New.
func (w *cluster) tryRun(i int) error {
	w.t.Helper()
	cfg := DefaultConfig()
	cfg.Name, cfg.DataDir = fmt.Sprint("node", i), w.dirs[i]
	cfg.Key.Vault = filepath.Join(w.dirs[i], "vault")
	cfg.P2P.Listen = []string{w.start.Sockets[i]}
	cfg.API.Listen = "127.0.0.1:0"
	cfg.API.RatePerSec, cfg.API.Burst = 1e6, 1e6
	cfg.Storage.CacheMB = 4
	cfg.Consensus.L1Delay, cfg.Key.Doppelganger = 0, 0
	if w.cfg != nil {
		w.cfg(&cfg)
	}
	log := zerolog.Nop()
	if !w.quiet {
		log = zerolog.New(zerolog.NewTestWriter(w.t)).Level(zerolog.WarnLevel)
	}
	key, err := vault.Open(cfg.Key.Vault, w.keys[i], w.start.Domain)
	if errors.Is(err, vault.ErrNoRecord) {
		key, err = vault.Observe(cfg.Key.Vault, w.keys[i], w.start.Domain)
	}
	if err != nil {
		w.t.Fatal(err)
	}
	l1 := w.l1
	if l1 == nil {
		l1 = staticL1{w.start.Genesis.Header.L1}
	}
	signer := Signer(key)
	if w.signed != nil {
		signer = heard{key, func(s types.Statement) { w.signed(i, s) }}
	}
	start := w.start
	start.Tables = nil
	for _, c := range w.start.Tables {
		start.Tables = append(start.Tables, ownTable(c))
	}
	node, err := New(cfg, Dependencies{Start: start, L1: l1, Members: w.members, Keeper: signer, Version: "test",
		Now: time.Now, Log: log, Empty: w.empty, Escrow: w.escrow, TreeFrom: w.treeFrom})
	if err != nil {
		return errors.Join(err, key.Close())
	}
	ctx, stop := context.WithCancel(context.Background())
	done := make(chan error, 1)
	w.nodes[i], w.stops[i], w.done[i] = node, stop, done
	go func() { done <- errors.Join(node.Run(ctx), key.Close()) }()
	return nil
}

// ownTable is a table as another process has it. A shared one would let one node prepare the keys of a certificate's
// signers for all.
func ownTable(c *committee.Committee) *committee.Committee { return c.WithEpoch(c.Epoch(), c.Seed()) }

func (w *cluster) stop(i int) {
	w.t.Helper()
	if w.nodes[i] == nil {
		return
	}
	w.stops[i]()
	if err := <-w.done[i]; err != nil {
		w.t.Errorf("node %d: %v", i, err)
	}
	w.nodes[i] = nil
}

func (w *cluster) runAll() {
	for i := range w.nodes {
		w.run(i)
	}
	w.t.Cleanup(func() {
		for i := range w.nodes {
			w.stop(i)
		}
	})
}

func (w *cluster) await(i int, h types.Height) {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), 2*time.Minute)
	defer cancel()
	if err := w.nodes[i].progress.AwaitIndexed(ctx, h); err != nil {
		w.t.Fatalf("node %d stands at height %d and should reach %d: %v", i, w.nodes[i].progress.IndexedHeight(), h,
			err)
	}
}

func (w *cluster) submit(i int, ns types.NamespaceID, data string) types.Hash {
	w.t.Helper()
	tx := payload.Transaction{Namespace: ns, Data: []byte(data)}
	if err := w.nodes[i].pool.Add(tx, tx.Hash()); err != nil {
		w.t.Fatal(err)
	}
	return tx.Hash()
}

// awaitTransaction waits until a node has a transaction in its chain.
func (w *cluster) awaitTransaction(i int, tx types.Hash) types.Height {
	w.t.Helper()
	ctx, cancel := context.WithTimeout(w.t.Context(), 2*time.Minute)
	defer cancel()
	for h := types.Height(1); ; h++ {
		if p, err := w.nodes[i].disk.Transaction(tx); err == nil {
			return p.Height
		}
		if err := w.nodes[i].progress.AwaitIndexed(ctx, h); err != nil {
			w.t.Fatalf("transaction not decided: %v", err)
		}
	}
}

func TestFourNodesDecideATransactionOnce(t *testing.T) {
	w := newCluster(t, 4, nil)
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

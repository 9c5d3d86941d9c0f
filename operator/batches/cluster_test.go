package batches

import (
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

const (
	patience = 60 * time.Second
	backlog  = 200_000 // bytes of batches after which an author pauses
)

var domain = types.Domain{ChainID: 31337, AVS: types.Address{1}}

// cluster is a committee in epochs 0 to 2, its operators' exchanges, and a network in memory.
type cluster struct {
	t          *testing.T
	tables     verify.FixedCommittees
	nodes      []*replica
	batchBytes int // 0: the default
	gather     time.Duration

	mu    sync.Mutex // guards fault
	fault func(k Kind, from, to types.OperatorIndex, answer []byte) ([]byte, error)
}

// replica is one operator. mu guards all that a test changes.
type replica struct {
	w    *cluster
	i    types.OperatorIndex
	key  *bls.SecretKey
	dir  string
	x    *Exchange
	stop func()

	verify.BLS
	mu      sync.Mutex
	pool    *mempool.Pool
	filled  chan struct{}
	decided map[types.Hash]bool
	signed  int
	refuse  bool // to sign
	blamed  []types.OperatorIndex
	checks  int // products of pairings
}

func address(i types.OperatorIndex) types.Address { return types.Address{0xAA, byte(i)} }

func newCluster(t *testing.T, n int) *cluster {
	t.Helper()
	return newClusterWith(t, n, 0)
}

func newClusterWith(t *testing.T, n, batchBytes int) *cluster {
	t.Helper()
	w := &cluster{t: t, batchBytes: batchBytes}
	var members []committee.Member
	for i := range n {
		key, err := bls.NewSecretKey(rand.Reader)
		must(t, err)
		a := &replica{w: w, i: types.OperatorIndex(i), key: key, dir: filepath.Join(t.TempDir(), fmt.Sprint(i)),
			decided: map[types.Hash]bool{}}
		w.nodes = append(w.nodes, a)
		members = append(members, committee.Member{Operator: address(a.i), Key: key.Public(), Weight: 1})
	}
	first, err := committee.New(0, types.Hash{7}, members)
	must(t, err)
	for e := range types.Epoch(3) { // the rules change with the first hand-over
		w.tables = append(w.tables, first.WithEpoch(e, types.Hash{8}))
		first = first.WithTerms(committee.Terms{Protocol: types.ProtocolLatest})
	}
	for _, a := range w.nodes {
		a.start(0)
	}
	return w
}

// start makes a node's exchange out of its directory, with an empty pool, and runs it.
func (a *replica) start(e types.Epoch) {
	t := a.w.t
	t.Helper()
	a.pool, a.filled = mempool.New(mempool.DefaultLimits()), make(chan struct{}, 1)
	x, err := New(Config{Self: address(a.i), Domain: domain, Committees: a.w.tables, Crypto: a, Signer: a, Network: a,
		Pool: a, Filled: a.filled,
		Chain: a, Dir: a.dir, Blame: a.blame, Log: zerolog.Nop(), Payload: 1 << 16, Linger: time.Millisecond,
		Pause: time.Millisecond, Backlog: backlog, Bytes: a.w.batchBytes, Gather: a.w.gather}, len(a.w.nodes))
	must(t, err)
	must(t, x.EnterEpoch(e))
	a.w.mu.Lock()
	a.x = x
	a.w.mu.Unlock()
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- x.Run(ctx) }()
	a.stop = sync.OnceFunc(func() {
		cancel()
		if err := <-done; !errors.Is(err, context.Canceled) {
			t.Errorf("operator %d: %v", a.i, err)
		}
		a.w.mu.Lock()
		a.x = nil
		a.w.mu.Unlock()
	})
	t.Cleanup(func() { a.stop() })
}

// Ask implements Network: the other's Serve, with the faults of the day.
func (a *replica) Ask(ctx context.Context, k Kind, _ types.Epoch, to types.OperatorIndex,
	request []byte) ([]byte, error) {
	a.w.mu.Lock()
	other, hurt := a.w.nodes[to].x, a.w.fault
	a.w.mu.Unlock()
	if most, _ := k.Limits(); len(request) > most {
		a.w.t.Errorf("a request of %d bytes, the protocol allows %d", len(request), most)
	}
	if other == nil {
		return nil, errors.New("down")
	}
	answer, err := other.Serve(ctx, k, address(a.i), request)
	if errors.Is(err, ErrOffence) && hurt == nil {
		a.w.t.Errorf("operator %d takes %v from %d: %v", to, k, a.i, err)
	}
	if err == nil && hurt != nil {
		return hurt(k, a.i, to, answer)
	}
	return answer, err
}

// faults sets what the network does to answers; a request that it answers with an error may have arrived.
func (w *cluster) faults(f func(k Kind, from, to types.OperatorIndex, answer []byte) ([]byte, error)) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.fault = f
}

// Sign implements Signer.
func (a *replica) Sign(s types.Statement) (types.Signature, error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.refuse {
		return types.Signature{}, errors.New("the signer is away")
	}
	a.signed++
	return a.key.Sign(domain.Digest(s)), nil
}

// Verify implements verify.Crypto, and counts.
func (a *replica) Verify(claims ...verify.Claim) error {
	a.mu.Lock()
	a.checks++
	a.mu.Unlock()
	return a.BLS.Verify(claims...)
}

func (a *replica) blame(by batch.Author, _ error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.blamed = append(a.blamed, by.Operator)
}

// Lend implements Pool.
func (a *replica) Lend(limit, count int) ([]payload.Transaction, []types.Hash) {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.pool.Lend(limit, count, a.pool.Arrived())
}

// Fills implements Pool.
func (a *replica) Fills(limit, count int) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.pool.ReadySize() >= limit || a.pool.Ready() >= count
}

// MarkBatched implements Pool.
func (a *replica) MarkBatched(txs []types.Hash) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.pool.MarkBatched(txs)
}

// Reclaim implements Pool.
func (a *replica) Reclaim(txs []types.Hash) {
	a.mu.Lock()
	defer a.mu.Unlock()
	a.pool.Reclaim(txs)
	notify(a.filled)
}

// Restore implements Pool.
func (a *replica) Restore(tx payload.Transaction) { _ = a.submit(tx) }

// Decided implements Chain.
func (a *replica) Decided(txs []types.Hash) (out []types.Hash, _ error) {
	a.mu.Lock()
	defer a.mu.Unlock()
	for _, tx := range txs {
		if a.decided[tx] {
			out = append(out, tx)
		}
	}
	return out, nil
}

func (a *replica) submit(tx payload.Transaction) error {
	a.mu.Lock()
	defer a.mu.Unlock()
	_, err := a.pool.Add(tx)
	notify(a.filled)
	return err
}

// waitingInPool is how many transactions are in no batch.
func (a *replica) waitingInPool() int {
	a.mu.Lock()
	defer a.mu.Unlock()
	return a.pool.Ready()
}

// decide tells every running node that a block is final.
func (w *cluster) decide(block types.Hash, txs []types.Hash) {
	w.t.Helper()
	for _, a := range w.nodes {
		a.mu.Lock()
		for _, h := range txs {
			a.decided[h] = true
		}
		a.pool.Drop(txs)
		a.mu.Unlock()
		if a.x != nil {
			must(w.t, a.x.NoteDecided(block, txs))
		}
	}
}

// certified waits until so many transactions are certified at a node.
func (a *replica) certified(n int) []types.Hash {
	a.w.t.Helper()
	var got []types.Hash
	until(a.w.t, fmt.Sprintf("operator %d knows certificates for %d transactions", a.i, n), func() bool {
		var err error
		got, err = a.x.Waiting(1000)
		must(a.w.t, err)
		return len(got) == n
	})
	return got
}

// certificate is that of the one batch that waits at a node.
func (a *replica) certificate() *types.AvailabilityCert {
	a.x.mu.Lock()
	defer a.x.mu.Unlock()
	_, cert := a.x.pool.Get(a.x.pool.Digests()[0])
	return cert
}

func until(t *testing.T, what string, cond func() bool) {
	t.Helper()
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	tick := time.NewTicker(time.Millisecond)
	defer tick.Stop()
	for !cond() {
		select {
		case <-tick.C:
		case <-ctx.Done():
			t.Fatalf("never: %s", what)
		}
	}
}

func tx(ns types.NamespaceID, data string) payload.Transaction {
	return payload.Transaction{Namespace: ns, Data: []byte(data)}
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

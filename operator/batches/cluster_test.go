package batches

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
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
	backlog  = 200_000 // bytes of unordered batches at which an operator stops creating more
)

var domain = types.Domain{ChainID: 31337, AVS: types.Address{1}}

// cluster is a committee for epochs 0 to 2, with one Exchange per operator on a simulated network.
type cluster struct {
	t          *testing.T
	tables     verify.FixedCommittees
	nodes      []*replica
	batchBytes int // the maximum batch size, or 0 for the default
	gather     time.Duration
	links      *slowLinks // if it is set, batches are sent in two hops
	// firstProtocol is the protocol of epoch 0, or 0 for the latest one. The later epochs always run the latest one.
	firstProtocol types.Protocol
	hubs          [][]types.OperatorIndex // the hubs of the first epochs, or nil for an epoch without any
	startEpoch    types.Epoch             // Config.Epoch
	recent        atomic.Uint64           // the result of Config.Recent
	holders       *Holders

	mu    sync.Mutex // guards fault
	fault func(k Kind, from, to types.OperatorIndex, response []byte) ([]byte, error)
}

// replica is one operator. The mutex guards all fields that a test changes.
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
	refuse  bool // makes Sign fail
	blamed  []types.OperatorIndex
	checks  int // calls to Verify
}

func address(i types.OperatorIndex) types.Address { return types.Address{0xAA, byte(i)} }

func newCluster(t *testing.T, n int) *cluster {
	t.Helper()
	return newClusterWith(t, n, 0)
}

func newClusterWith(t *testing.T, n, batchBytes int) *cluster {
	t.Helper()
	w := &cluster{t: t, batchBytes: batchBytes}
	w.start(0, slices.Repeat([]types.Weight{1}, n))
	return w
}

// newUpgradingCluster returns four operators in epoch 0, which is the last epoch of an earlier protocol. If links is
// not nil, the operators use it.
func newUpgradingCluster(t *testing.T, from types.Protocol, links *slowLinks) *cluster {
	t.Helper()
	w := &cluster{t: t, firstProtocol: from, links: links}
	w.start(0, equalStakes(4))
	return w
}

// makeBatch returns a batch in the format of the latest protocol.
func makeBatch(author batch.Author, seq uint64, txs []payload.Transaction) (*batch.Batch, error) {
	return batch.MakeHashed(types.ProtocolLatest, author, seq, txs, payload.Hashes(txs))
}

// start creates one operator for each stake, and starts them in the given epoch.
func (cl *cluster) start(epoch types.Epoch, stakes []types.Weight) {
	t, w := cl.t, cl
	t.Helper()
	var members []committee.Member
	for i, stake := range stakes {
		key, err := bls.NewSecretKey(rand.Reader)
		must(t, err)
		a := &replica{w: w, i: types.OperatorIndex(i), key: key, dir: filepath.Join(t.TempDir(), fmt.Sprint(i)),
			decided: map[types.Hash]bool{}}
		w.nodes = append(w.nodes, a)
		members = append(members, committee.Member{Operator: address(a.i), Key: key.Public(), Weight: stake})
	}
	first, err := committee.New(0, types.Hash{7}, members)
	must(t, err)
	first = first.WithTerms(committee.Terms{Protocol: cmp.Or(w.firstProtocol, types.ProtocolLatest)})
	for e := range types.Epoch(3) {
		w.tables = append(w.tables, first.WithEpoch(e, types.Hash{8}))
		first = first.WithTerms(committee.Terms{Protocol: types.ProtocolLatest})
	}
	for e, hubs := range w.hubs {
		if hubs != nil {
			w.tables[e] = withHubs(w.tables[e].(*committee.Committee), hubs)
		}
	}
	w.holders = NewHolders(w.tables)
	for _, a := range w.nodes {
		a.start(epoch)
	}
}

// start creates and runs the node's Exchange on its existing directory, with an empty mempool.
func (r *replica) start(e types.Epoch) {
	t := r.w.t
	t.Helper()
	r.pool, r.filled = mempool.New(mempool.DefaultLimits()), make(chan struct{}, 1)
	x, err := New(Config{Self: address(r.i), Domain: domain, Committees: r.w.holders, Crypto: r, Signer: r, Network: r,
		Pool: r, Filled: r.filled, Peers: r.peers(), Epoch: r.w.startEpoch,
		Recent: func() types.Epoch { return types.Epoch(r.w.recent.Load()) },
		Chain:  r, Dir: r.dir, Blame: r.blame, Log: zerolog.Nop(), Payload: 1 << 16, Linger: time.Millisecond,
		Pause: time.Millisecond, Backlog: backlog, Bytes: r.w.batchBytes, Gather: r.w.gather}, len(r.w.nodes))
	must(t, err)
	must(t, x.EnterEpoch(e))
	r.w.mu.Lock()
	r.x = x
	r.w.mu.Unlock()
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan error, 1)
	go func() { done <- x.Run(ctx) }()
	r.stop = sync.OnceFunc(func() {
		cancel()
		if err := <-done; !errors.Is(err, context.Canceled) {
			t.Errorf("operator %d: %v", r.i, err)
		}
		r.w.mu.Lock()
		r.x = nil
		r.w.mu.Unlock()
	})
	t.Cleanup(func() { r.stop() })
}

// Ask implements Network by calling the peer's Serve, and applies the injected faults.
func (r *replica) Ask(ctx context.Context, k Kind, e types.Epoch, to types.OperatorIndex,
	request []byte) ([]byte, error) {
	if operator, ok := r.w.holders.Operator(e, to); ok {
		to = types.OperatorIndex(operator[1])
	}
	r.w.mu.Lock()
	other, hurt := r.w.nodes[to].x, r.w.fault
	r.w.mu.Unlock()
	if most, _ := k.Limits(); len(request) > most {
		r.w.t.Errorf("a request of %d bytes, the protocol allows %d", len(request), most)
	}
	if other == nil {
		return nil, errors.New("down")
	}
	response, err := other.Serve(ctx, k, address(r.i), request)
	if errors.Is(err, ErrOffence) && hurt == nil {
		r.w.t.Errorf("operator %d takes %v from %d: %v", to, k, r.i, err)
	}
	if err == nil && hurt != nil {
		return hurt(k, r.i, to, response)
	}
	return response, err
}

// faults installs a function that modifies responses. A request that it fails may still have been delivered.
func (cl *cluster) faults(f func(k Kind, from, to types.OperatorIndex, response []byte) ([]byte, error)) {
	cl.mu.Lock()
	defer cl.mu.Unlock()
	cl.fault = f
}

// Sign implements Signer.
func (r *replica) Sign(s types.Statement) (types.Signature, error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.refuse {
		return types.Signature{}, errors.New("the signer is away")
	}
	r.signed++
	return r.key.Sign(domain.Digest(s)), nil
}

// Verify implements verify.Crypto, and counts its calls.
func (r *replica) Verify(claims ...verify.Claim) error {
	r.mu.Lock()
	r.checks++
	r.mu.Unlock()
	return r.BLS.Verify(claims...)
}

func (r *replica) blame(by batch.Author, _ error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.blamed = append(r.blamed, by.Operator)
}

// Lend implements Pool.
func (r *replica) Lend(limit, count int) ([]payload.Transaction, []types.Hash) {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.pool.Lend(limit, count, r.pool.Arrived())
}

// Fills implements Pool.
func (r *replica) Fills(limit, count int) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.pool.ReadySize() >= limit || r.pool.Ready() >= count
}

// MarkBatched implements Pool.
func (r *replica) MarkBatched(txs []types.Hash) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.pool.MarkBatched(txs)
}

// Reclaim implements Pool.
func (r *replica) Reclaim(txs []types.Hash) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.pool.Reclaim(txs)
	notify(r.filled)
}

// Restore implements Pool.
func (r *replica) Restore(tx payload.Transaction) { _ = r.submit(tx) }

// Decided implements Chain.
func (r *replica) Decided(txs []types.Hash) (out []types.Hash, _ error) {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, tx := range txs {
		if r.decided[tx] {
			out = append(out, tx)
		}
	}
	return out, nil
}

func (r *replica) submit(tx payload.Transaction) error {
	r.mu.Lock()
	defer r.mu.Unlock()
	_, err := r.pool.Add(tx)
	notify(r.filled)
	return err
}

// waitingInPool returns the number of transactions that are not in a batch.
func (r *replica) waitingInPool() int {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.pool.Ready()
}

// decide notifies every running node that a block is final.
func (cl *cluster) decide(block types.Hash, txs []types.Hash) {
	cl.t.Helper()
	for _, a := range cl.nodes {
		a.mu.Lock()
		for _, h := range txs {
			a.decided[h] = true
		}
		a.pool.Drop(txs)
		a.mu.Unlock()
		if a.x != nil {
			must(cl.t, a.x.NoteDecided(block, txs))
		}
	}
}

// certified waits until the node has n certified transactions.
func (r *replica) certified(n int) []types.Hash {
	r.w.t.Helper()
	var got []types.Hash
	until(r.w.t, fmt.Sprintf("operator %d knows certificates for %d transactions", r.i, n), func() bool {
		var err error
		got, err = r.x.Waiting(1000)
		must(r.w.t, err)
		return len(got) == n
	})
	return got
}

// certificate returns the certificate of the node's only pending batch.
func (r *replica) certificate() *types.AvailabilityCert {
	r.x.mu.Lock()
	defer r.x.mu.Unlock()
	_, cert := r.x.pool.Get(r.x.pool.Digests()[0])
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

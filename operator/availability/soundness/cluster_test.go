package soundness

import (
	"bytes"
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/availability"
)

const testEpoch types.Epoch = 7

// memoryStore is an in-memory Store.
type memoryStore struct {
	mu     sync.Mutex
	wanted map[types.Availability]bool
	certs  map[types.Availability]*types.AvailabilityCert
	broken error
}

func newMemory() *memoryStore {
	return &memoryStore{wanted: map[types.Availability]bool{}, certs: map[types.Availability]*types.AvailabilityCert{}}
}

func (m *memoryStore) WantSoundness(a types.Availability) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.wanted[a] = true
	return m.broken
}

func (m *memoryStore) WantedSoundness(last types.Availability, limit int) ([]types.Availability, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	order := func(a, b types.Availability) int {
		if a.Epoch != b.Epoch {
			return int(a.Epoch) - int(b.Epoch)
		}
		return bytes.Compare(a.Payload[:], b.Payload[:])
	}
	var out []types.Availability
	for a := range m.wanted {
		if order(a, last) > 0 {
			out = append(out, a)
		}
	}
	slices.SortFunc(out, order)
	return out[:min(limit, len(out))], m.broken
}

func (m *memoryStore) PutSoundness(c *types.AvailabilityCert) error {
	m.mu.Lock()
	defer m.mu.Unlock()
	a := types.Availability{Epoch: c.Epoch, Payload: c.Payload}
	m.certs[a] = c
	delete(m.wanted, a)
	return m.broken
}

func (m *memoryStore) Soundness(e types.Epoch, p types.Hash) (*types.AvailabilityCert, error) {
	m.mu.Lock()
	defer m.mu.Unlock()
	return m.certs[types.Availability{Epoch: e, Payload: p}], m.broken
}

// keySigner signs with one key.
type keySigner struct {
	key    *bls.SecretKey
	domain types.Domain
}

func (k keySigner) Sign(s types.Statement) (types.Signature, error) {
	return k.key.Sign(k.domain.Digest(s)), nil
}

// report is one call of Config.Report.
type report struct {
	from   types.OperatorIndex
	reason availability.Reason
}

// behaviour replaces an operator's request handler. It is nil for an honest operator.
type behaviour func(ctx context.Context, raw []byte) ([]byte, error)

var errGone = errors.New("connection refused")

func crashed(context.Context, []byte) ([]byte, error) { return nil, errGone }

// cluster is a committee with one Collector per operator, on a simulated network.
type cluster struct {
	t      testing.TB
	domain types.Domain
	table  verify.FixedCommittees
	com    *committee.Committee
	keys   []*bls.SecretKey
	stores []*memoryStore
	nodes  []*Collector
	stops  []context.CancelFunc

	mu      sync.Mutex
	acts    map[types.OperatorIndex]behaviour
	sent    int
	asked   int
	reports map[report]bool
}

// link implements Network for one node.
type link struct {
	w    *cluster
	self types.OperatorIndex
}

func (l link) Send(to types.OperatorIndex, m *types.AvailabilityMsg) {
	l.w.mu.Lock()
	l.w.sent++
	act, node := l.w.acts[to], l.w.nodes[to]
	l.w.mu.Unlock()
	if act != nil {
		return
	}
	if err := node.Add(l.w.com.Member(l.self).Operator, m); err != nil {
		l.w.t.Errorf("operator %d refuses the signature of %d: %v", to, l.self, err)
	}
}

func (l link) Fetch(ctx context.Context, _ types.Epoch, to types.OperatorIndex, raw []byte, limit int) ([]byte, error) {
	l.w.mu.Lock()
	l.w.asked++
	act, node := l.w.acts[to], l.w.nodes[to]
	l.w.mu.Unlock()
	if act == nil {
		act = node.Serve
	}
	b, err := act(ctx, raw)
	if len(b) > limit {
		l.w.t.Errorf("answer of %d bytes above the limit %d", len(b), limit)
	}
	return b, err
}

func newCluster(t testing.TB, weights ...types.Weight) *cluster {
	t.Helper()
	return newClusterOf(t, types.ProtocolLatest, weights)
}

func newClusterOf(t testing.TB, p types.Protocol, weights []types.Weight) *cluster {
	t.Helper()
	w := &cluster{t: t, domain: types.Domain{ChainID: 1, AVS: types.Address{9}},
		acts: map[types.OperatorIndex]behaviour{}, reports: map[report]bool{}}
	var rows []committee.Member
	for i, weight := range weights {
		k, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{byte(i), 3}))
		if err != nil {
			t.Fatal(err)
		}
		w.keys = append(w.keys, k)
		rows = append(rows, committee.Member{Operator: types.Address{byte(i + 1)}, Key: k.Public(), Weight: weight})
		w.stores, w.nodes, w.stops = append(w.stores, newMemory()), append(w.nodes, nil), append(w.stops, nil)
	}
	var err error
	if w.com, err = committee.New(testEpoch, types.Hash{1}, rows); err != nil {
		t.Fatal(err)
	}
	w.com = w.com.WithTerms(committee.Terms{Protocol: p})
	w.table = verify.FixedCommittees{w.com, w.com.WithEpoch(testEpoch+1, types.Hash{1})}
	for i := range weights {
		w.make(i, Config{})
	}
	return w
}

// make creates a new Collector for operator i on its existing store. Call run to start it.
func (cl *cluster) make(i int, cfg Config) {
	cl.t.Helper()
	cfg.Self, cfg.Domain, cfg.Committees, cfg.Crypto = cl.com.Member(types.OperatorIndex(i)).Operator, cl.domain,
		cl.table,
		verify.BLS{}
	cfg.Signer, cfg.Store, cfg.Network = keySigner{cl.keys[i], cl.domain}, cl.stores[i], link{cl,
		types.OperatorIndex(i)}
	cfg.Report = func(_ types.Epoch, from types.OperatorIndex, r *availability.Refusal) {
		cl.mu.Lock()
		defer cl.mu.Unlock()
		cl.reports[report{from, r.Reason}] = true
	}
	c, err := New(cfg)
	if err != nil {
		cl.t.Fatal(err)
	}
	cl.mu.Lock()
	defer cl.mu.Unlock()
	cl.nodes[i] = c
}

func (cl *cluster) run(nodes ...int) {
	for _, i := range nodes {
		ctx, stop := context.WithCancel(cl.t.Context())
		cl.stops[i] = stop
		go func() {
			if err := cl.nodes[i].Run(ctx); !errors.Is(err, context.Canceled) {
				cl.t.Errorf("collector %d: %v", i, err)
			}
		}()
	}
}

// close stops all collectors, which must happen before a synctest bubble ends.
func (cl *cluster) close() {
	for _, stop := range cl.stops {
		if stop != nil {
			stop()
		}
	}
	synctest.Wait()
}

// advanceTime advances the clock of the synctest bubble.
func advanceTime(d time.Duration) {
	time.Sleep(d) // takes no real time
	synctest.Wait()
}

func (cl *cluster) own(a types.Availability, nodes ...int) {
	cl.t.Helper()
	for _, i := range nodes {
		if err := cl.nodes[i].MarkSound(a); err != nil {
			cl.t.Fatal(err)
		}
	}
}

// wantCertificate verifies a node's certificate without using this package.
func (cl *cluster) wantCertificate(i int, a types.Availability) {
	cl.t.Helper()
	cert, err := cl.nodes[i].Certificate(a.Epoch, a.Payload)
	if err != nil || cert == nil {
		cl.t.Errorf("operator %d has no certificate of %s: %v", i, a.Payload.Short(), err)
		return
	}
	weight, err := cl.com.Weight(cert.Signers)
	if err != nil || weight < cl.com.Blocking() || cert.Epoch != a.Epoch || cert.Payload != a.Payload {
		cl.t.Errorf("operator %d: weight %d, %v", i, weight, err)
	}
	if err := cl.com.VerifyAggregate(cert.Signers, cl.domain.Digest(a), cert.Sig); err != nil {
		cl.t.Errorf("operator %d: %v", i, err)
	}
}

func ones(n int) []types.Weight {
	out := make([]types.Weight, n)
	for i := range out {
		out[i] = 1
	}
	return out
}

func upTo(n int) (all []int) {
	for i := range n {
		all = append(all, i)
	}
	return all
}

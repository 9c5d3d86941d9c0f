package decryption

import (
	"context"
	"errors"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/encryptedtest"
	"github.com/espresso-avs/espresso/operator/availability"
)

const (
	testEpoch     = 2
	blockInterval = 20 * time.Millisecond
)

var (
	testParams = types.Params{EpochBlocks: types.MaxEpochBlocks}
	testScope  = encrypted.Scope{Separator: types.Hash{1}, Namespace: 42}
)

// network runs services on a shared chain in memory. Tests use it in virtual time.
type network struct {
	*encryptedtest.Committee
	t      testing.TB
	table  *committee.Committee
	change func(i int, cfg *Config) // Changes a service before it starts. It may be nil.
	// intercept returns the message that the receiver gets, or nil to drop it silently. It may be nil.
	intercept func(from, to int, message []byte) []byte

	mu       sync.Mutex // Guards the fields below.
	services []*Service
	stops    []func()
	blocks   map[types.Height]*availability.Data
	tip      types.Height
	grown    chan struct{}
	pool     []payload.Transaction
	sent     int // The number of messages between operators.
}

func newNetwork(t testing.TB, n int) *network {
	t.Helper()
	w := &network{t: t, services: make([]*Service, n), stops: make([]func(), n), grown: make(chan struct{}),
		blocks: map[types.Height]*availability.Data{}, tip: testParams.First(testEpoch),
		Committee: encryptedtest.New(t, testScope.Separator, testEpoch, slices.Repeat([]types.Weight{1}, n)...)}
	var members []committee.Member
	for i, k := range w.StakeKeys {
		members = append(members, committee.Member{Operator: types.Address{byte(i)}, Key: k.Public(), Weight: 1})
	}
	table, err := committee.New(testEpoch, types.Hash{}, members)
	if err != nil {
		t.Fatal(err)
	}
	w.table = table.WithTerms(committee.Terms{Coin: w.Coin, Protocol: types.ProtocolLatest})
	return w
}

func (w *network) newService(i int) *Service {
	cfg := Config{Self: types.Address{byte(i)}, Separator: testScope.Separator, Params: testParams, Chain: w,
		Network: link{w, i}, DecryptShare: w.StakeKeys[i].DecryptShare, Now: time.Now, Log: zerolog.Nop(),
		Committee: func(e types.Epoch) (*committee.Committee, bool) { return w.table, e == testEpoch },
		Submit: func(tx payload.Transaction) error {
			w.mu.Lock()
			defer w.mu.Unlock()
			w.pool = append(w.pool, tx)
			return nil
		}}
	if w.change != nil {
		w.change(i, &cfg)
	}
	return New(cfg)
}

// start starts the given operators, or all of them, with no state from earlier runs.
func (w *network) start(operators ...int) {
	for i := range w.services {
		if len(operators) > 0 && !slices.Contains(operators, i) {
			continue
		}
		s, done := w.newService(i), make(chan error, 1)
		ctx, cancel := context.WithCancel(w.t.Context())
		go func() { done <- s.Run(ctx) }()
		w.mu.Lock()
		w.services[i], w.stops[i] = s, sync.OnceFunc(func() { cancel(); <-done })
		w.mu.Unlock()
		w.t.Cleanup(w.stops[i])
	}
}

func (w *network) service(i int) *Service {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.services[i]
}

// Tip implements Chain.
func (w *network) Tip() types.Height {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.tip
}

func blockAt(h types.Height) *types.Block {
	return &types.Block{Words: types.Words{Height: h, Slot: types.Slot{Epoch: testEpoch},
		Header: types.Header{TimestampMs: uint64(h) * uint64(blockInterval.Milliseconds())}}}
}

// Read implements Chain.
func (w *network) Read(ctx context.Context, h types.Height) (*types.Block, *availability.Data, error) {
	for {
		w.mu.Lock()
		data, tip, grown := w.blocks[h], w.tip, w.grown
		w.mu.Unlock()
		if h <= tip {
			return blockAt(h), data, nil
		}
		select {
		case <-ctx.Done():
			return nil, nil, ctx.Err()
		case <-grown:
		}
	}
}

// decide adds a block with the pending key transactions and txs, and returns the transactions of the test namespace.
func (w *network) decide(sound bool, txs ...[]byte) (all [][]byte) {
	time.Sleep(blockInterval)
	w.mu.Lock()
	defer w.mu.Unlock()
	for _, tx := range txs {
		w.pool = append(w.pool, payload.Transaction{Namespace: testScope.Namespace, Data: tx})
	}
	raw, table, err := payload.Build(w.pool, 1<<24)
	if err != nil {
		w.t.Fatal(err)
	}
	for tx := range payload.All(raw, table) {
		all = append(all, tx.Data)
	}
	w.tip, w.pool = w.tip+1, nil
	w.blocks[w.tip] = &availability.Data{Payload: raw, Namespaces: table, Sound: sound}
	close(w.grown)
	w.grown = make(chan struct{})
	return all
}

// read decides blocks until a reader delivers the given transactions of the latest block. It returns the result and
// the number of further blocks.
func (w *network) read(scope encrypted.Scope, txs [][]byte) ([]encrypted.Transaction, int) {
	reader := encrypted.NewReader(scope)
	for blocks := 0; ; blocks++ {
		if done := reader.Next(w.Tip(), &w.Public, txs); len(done) > 0 {
			return done[0].Transactions, blocks
		}
		txs = w.decide(true)
	}
}

// idle decides blocks, and returns the number of transactions in them.
func (w *network) idle(blocks int) (txs int) {
	for range blocks {
		txs += len(w.decide(true))
	}
	return txs
}

func (w *network) messages() int {
	w.mu.Lock()
	defer w.mu.Unlock()
	return w.sent
}

// link implements Network for one operator.
type link struct {
	w    *network
	from int
}

func (l link) IsConnected(to types.Address) bool { return l.w.service(int(to[0])) != nil }

func (l link) SendShares(_ context.Context, to types.Address, message []byte) error {
	l.w.mu.Lock()
	l.w.sent++
	l.w.mu.Unlock()
	if l.w.intercept != nil {
		if message = l.w.intercept(l.from, int(to[0]), slices.Clone(message)); message == nil {
			return nil
		}
	}
	if s := l.w.service(int(to[0])); s != nil {
		return s.Receive(types.Address{byte(l.from)}, message)
	}
	return errors.New("not connected")
}

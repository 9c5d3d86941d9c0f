package fairorder

import (
	"bytes"
	"context"
	"encoding/binary"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
	"github.com/espresso-avs/espresso/operator/p2p"
)

const (
	testNamespace = 42
	blockInterval = 100 * time.Millisecond
)

// chain is a chain in memory with one operator. Like the sequencer, it never orders the same bytes twice.
type chain struct {
	t       *testing.T
	service *Service
	first   types.Height // the first block that the operator stores
	// leader changes the transactions of a block. It may be nil.
	leader    func(h types.Height, txs [][]byte) [][]byte
	missing   atomic.Uint64 // the last height whose payload the operator has not downloaded
	certified atomic.Bool   // whether the lists are in certified batches
	behind    atomic.Bool   // whether the network is far ahead of tip
	paused    atomic.Bool   // whether Await holds back the blocks
	congested atomic.Bool   // whether the blocks have no space for the pending transactions
	stuck     atomic.Bool   // whether the mempool keeps transactions that are final
	hubs      atomic.Bool   // whether the epoch has hubs

	mu       sync.Mutex // guards the fields below
	blocks   map[types.Height][][]byte
	tip      types.Height
	grown    chan struct{}
	pool     [][]byte
	seen     map[string]bool
	released []string
	lists    []submittedList
	cutOffs  int
}

type submittedList struct {
	*fair.List
	namespace types.NamespaceID
	lane      mempool.Lane
}

// newChain starts an operator that stores the blocks starting with first.
func newChain(t *testing.T, first types.Height) *chain {
	t.Helper()
	key, err := bls.NewSecretKey(bytes.NewReader(bytes.Repeat([]byte{1}, 256)))
	if err != nil {
		t.Fatal(err)
	}
	self := types.Address{1}
	table, err := committee.New(0, types.Hash{}, []committee.Member{{Operator: self, Key: key.Public(), Weight: 1}})
	if err != nil {
		t.Fatal(err)
	}
	table = table.WithTerms(committee.Terms{Protocol: types.ProtocolLatest})
	withHubs := table.WithTerms(committee.Terms{Protocol: table.Protocol(), Dialable: types.SetOf(types.NewBitmap(0))})
	c := &chain{t: t, first: first, tip: first - 1, grown: make(chan struct{}), seen: map[string]bool{},
		blocks: map[types.Height][][]byte{}}
	c.service = New(Config{Self: self, Crypto: verify.BLS{}, MaxBytes: 1 << 20, Height: c.tip, Chain: c,
		Epoch: func() types.Epoch { return 0 },
		Committee: func(types.Epoch) (verify.Committee, bool) {
			if c.hubs.Load() {
				return withHubs, true
			}
			return table, true
		},
		Sign: func(s types.Statement) (types.Signature, error) {
			return key.Sign(types.Digest(types.Hash{}, s)), nil
		},
		IsCertified: func(types.Hash) bool { return c.certified.Load() },
		IsPending:   c.isPending,
		Link:        capacity.HomeLink(0),
		Peers:       func() []types.Address { return nil }, Submit: c.submit, Release: c.release, Now: time.Now,
		Log: zerolog.Nop()})
	go func() { _ = c.service.Run(t.Context()) }()
	return c
}

func (c *chain) submit(tx payload.Transaction, lane mempool.Lane) error {
	c.mu.Lock()
	defer c.mu.Unlock()
	if l, err := fair.DecodeList(tx.Data); err == nil {
		c.lists = append(c.lists, submittedList{l, tx.Namespace, lane})
	} else {
		c.cutOffs++
	}
	if !c.seen[string(tx.Data)] {
		c.pool, c.seen[string(tx.Data)] = append(c.pool, tx.Data), true
	}
	return nil
}

func (c *chain) isPending(hash types.Hash) bool {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.stuck.Load() || slices.ContainsFunc(c.pool, func(data []byte) bool {
		return payload.Transaction{Namespace: testNamespace, Data: data}.Hash() == hash
	})
}

func (c *chain) release(_ *types.Block, _ types.NamespaceID, txs [][]byte) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, tx := range txs {
		c.released = append(c.released, string(tx))
	}
}

// Await implements Chain.
func (c *chain) Await(ctx context.Context, h types.Height) error {
	for {
		c.mu.Lock()
		tip, grown := c.tip, c.grown
		c.mu.Unlock()
		if h <= tip && !c.paused.Load() {
			return nil
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-grown:
		}
	}
}

// IsCurrent implements Chain.
func (c *chain) IsCurrent(types.Height) bool { return !c.behind.Load() }

// LastMissing implements Chain.
func (c *chain) LastMissing(h types.Height) types.Height {
	return min(h, types.Height(c.missing.Load()))
}

// Block implements Chain.
func (c *chain) Block(h types.Height) (b *types.Block, err error) {
	if h >= c.first {
		b = &types.Block{Words: types.Words{Height: h}}
		if !c.behind.Load() {
			b.Header.TimestampMs = uint64(time.Now().UnixMilli())
		}
		_, b.Namespaces, err = c.Payload(c.t.Context(), b)
	}
	return b, err
}

// Payload implements Chain.
func (c *chain) Payload(_ context.Context, b *types.Block) ([]byte, []types.Namespace, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	var txs []payload.Transaction
	for _, data := range c.blocks[b.Height] {
		txs = append(txs, payload.Transaction{Namespace: testNamespace, Data: data})
	}
	return payload.Build(txs, 1<<20)
}

// decide adds blocks with the pending transactions.
func (c *chain) decide(blocks int) {
	for range blocks {
		time.Sleep(blockInterval)
		c.mu.Lock()
		h, txs := c.tip+1, [][]byte(nil)
		if !c.congested.Load() {
			txs, c.pool = c.pool, nil
		}
		if c.leader != nil && len(txs) > 0 {
			txs = c.leader(h, txs)
		}
		for _, tx := range txs {
			c.seen[string(tx)] = true
		}
		c.blocks[h] = txs
		c.mu.Unlock()
		data, table, err := c.Payload(c.t.Context(), &types.Block{Words: types.Words{Height: h}})
		if err != nil {
			c.t.Fatal(err)
		}
		c.service.NotePayload(h, data, table)
		c.mu.Lock()
		close(c.grown)
		c.tip, c.grown = h, make(chan struct{})
		c.mu.Unlock()
	}
}

// isReleased submits a transaction, and reports whether it is released for decryption within the given blocks.
func (c *chain) isReleased(text string, blocks int) bool {
	c.t.Helper()
	if err := c.service.Submit(testNamespace, []byte(text), mempool.Lane{}); err != nil {
		c.t.Fatal(err)
	}
	c.decide(blocks)
	c.mu.Lock()
	defer c.mu.Unlock()
	return slices.Contains(c.released, text)
}

// A leader orders a list after so much junk that readers ignore it, and adds copies with the salts that it can guess.
func TestServiceResubmitsAnIgnoredListWithAnUnpredictableSalt(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChain(t, 1)
		c.leader = func(h types.Height, txs [][]byte) [][]byte {
			c.leader = nil
			l, err := fair.DecodeList(txs[0])
			if err != nil {
				t.Fatal(err)
			}
			txs = slices.Repeat([][]byte{(&fair.List{}).Encode(0)}, fair.MaxInvalid)
			return append(txs, l.Encode(0), l.Encode(uint64(h)), l.Encode(uint64(h)+1))
		}
		if !c.isReleased("ignored at first", saltBlocks-1) {
			t.Error("the list was not ordered again")
		}
	})
}

// A peer sends a list that was ordered so long ago that readers have forgotten its cut-off.
func TestServiceIsNotBlockedByAForgottenList(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChain(t, 1)
		request := binary.BigEndian.AppendUint64(nil, testNamespace)
		c.leader = func(_ types.Height, txs [][]byte) [][]byte {
			c.leader, request = nil, append(request, txs[0]...)
			return txs
		}
		if !c.isReleased("old", 100) {
			t.Fatal("the first list was not delivered")
		}
		// Junk keeps the namespace open. Otherwise the operator would read the old list's block again.
		_ = c.submit(payload.Transaction{Data: (&fair.List{}).Encode(0)}, mempool.Lane{})
		c.decide(fair.Memory - 50)
		if _, err := c.service.serveList(t.Context(), p2p.Caller{}, request); err != nil {
			t.Fatal(err)
		}
		if !c.isReleased("new", 2*saltBlocks) {
			t.Error("the old list prevents every cut-off")
		}
	})
}

func TestServiceReleasesNothingWithoutTheEarlierBlocks(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChain(t, 5000)
		if c.isReleased("after the checkpoint", 2*fair.Memory) {
			t.Error("released a transaction, although a block before the checkpoint could have made its list late")
		}
		if !c.isReleased("later", 20) {
			t.Error("released nothing, although all blocks that determine the order are stored")
		}
	})
}

func TestServiceDeliversButReleasesNothingUntilAGapIsFilled(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChain(t, 1)
		c.missing.Store(10)
		c.service.NoteSkipped(10)
		c.decide(10)
		if c.isReleased("after the gap", 30) {
			t.Error("released a transaction, although a block in the gap could have made its list late")
		}
		if synctest.Wait(); c.service.ownBytes != 0 {
			t.Error("the gap kept the transaction from being delivered")
		}
		c.missing.Store(0)
		c.decide(1)
		if synctest.Wait(); !slices.Contains(c.released, "after the gap") {
			t.Error("released nothing after the gap was filled")
		}
	})
}

func TestServiceResubmitsOnlyAtTheTip(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChain(t, 1)
		c.leader = func(types.Height, [][]byte) [][]byte { c.leader = nil; return nil }
		c.behind.Store(true)
		if c.isReleased("left out", 2*saltBlocks) {
			t.Error("an operator that is behind submitted a list again")
		}
		c.behind.Store(false)
		c.decide(30)
		if synctest.Wait(); !slices.Contains(c.released, "left out") {
			t.Error("the operator did not submit the list again after it had caught up")
		}
	})
}

// The indexer passes the block that delivers a list, and skips later ones before the service has read that block.
func TestServiceReadsTheBlocksBeforeAGap(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, lists := newChain(t, 1), 0
		c.leader = func(_ types.Height, txs [][]byte) [][]byte {
			if fair.IsList(txs[0]) {
				lists++
			} else if c.missing.Load() == 0 {
				c.paused.Store(true)
			}
			return txs
		}
		c.isReleased("once", 30)
		if !c.service.Holds() {
			t.Error("the service does not report a transaction whose delivery it has not read")
		}
		c.missing.Store(40)
		c.service.NoteSkipped(40)
		c.paused.Store(false)
		c.decide(60)
		if synctest.Wait(); lists != 1 || c.service.Holds() {
			t.Errorf("the transaction is in %d lists, want 1; still held: %t", lists, c.service.Holds())
		}
	})
}

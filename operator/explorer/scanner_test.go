package explorer_test

import (
	"context"
	"errors"
	"fmt"
	"math"
	"math/big"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/explorer"
	"github.com/espresso-avs/espresso/rollup/derive"
)

var wholeChain = explorer.Range{Before: math.MaxInt64}

func frozenClock() time.Time { return time.UnixMilli(0) }

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

var senderKey = must(crypto.HexToECDSA(strings.Repeat("11", 32)))

// transfer returns a signed Ethereum transaction, which is a legacy one if the nonce is odd.
func transfer(nonce uint64) (raw []byte, hash types.Hash) {
	var data gethtypes.TxData = &gethtypes.DynamicFeeTx{Nonce: nonce, To: &common.Address{7}, Value: big.NewInt(5)}
	if nonce%2 == 1 {
		data = &gethtypes.LegacyTx{Nonce: nonce, To: &common.Address{7}, Value: big.NewInt(5)}
	}
	tx := gethtypes.MustSignNewTx(senderKey, gethtypes.LatestSignerForChainID(big.NewInt(901)), data)
	return must(tx.MarshalBinary()), types.Hash(tx.Hash())
}

func nodeWith(t *testing.T, blocks ...[]payload.Transaction) *apitest.Node {
	t.Helper()
	c := apitest.NewChain(t, 1, 5, 5, 5, 5)
	for _, txs := range append(blocks, nil, nil) {
		c.Append(txs...)
	}
	return apitest.NewNode(c, mempool.DefaultLimits())
}

func inNamespace(id types.NamespaceID, data ...[]byte) (out []payload.Transaction) {
	for _, d := range data {
		out = append(out, payload.Transaction{Namespace: id, Data: d})
	}
	return out
}

// partialNode stores only namespace 901.
type partialNode struct{ *apitest.Node }

func (partialNode) KeptNamespaces() []types.NamespaceID { return []types.NamespaceID{901} }

func (partialNode) Payload(context.Context, types.Height) ([]byte, error) {
	return nil, errors.New("pruned")
}

func TestScannerFindsTransactionsInEveryRollupFormat(t *testing.T) {
	var raw [4][]byte
	var hashes [4]types.Hash
	for i := range raw {
		raw[i], hashes[i] = transfer(uint64(i))
	}
	plain := must((&derive.Batch{Salt: 9, Transactions: [][]byte{raw[1], []byte("junk"), raw[2]}}).Encode())
	signed := must((&derive.Batch{Transactions: [][]byte{raw[3]}}).Sign(901, senderKey))
	node := nodeWith(t, inNamespace(901, raw[0]), inNamespace(901, plain), inNamespace(901, signed),
		inNamespace(42, []byte{0}, []byte{1, 0xc0}))
	sender := types.Address(crypto.PubkeyToAddress(senderKey.PublicKey))
	for _, archive := range []explorer.Archive{node, partialNode{node}} {
		s := explorer.NewScanner(archive, frozenClock)
		for i, want := range []struct{ height, index uint64 }{{1, 0}, {2, 0}, {2, 2}, {3, 0}} {
			got := must(s.Find(t.Context(), wholeChain, hashes[i]))
			tx := got.Transaction
			if tx == nil || tx.Hash != hashes[i] || tx.Index != want.index || got.Container.Height != want.height ||
				*tx.From != sender || tx.ChainID != "901" || tx.Value != "5" || tx.Nonce != uint64(i) {
				t.Errorf("%T, transaction %d: got %+v in %+v", archive, i, tx, got.Container)
			}
		}
		if got := must(s.Find(t.Context(), wholeChain, types.Hash{1})); *got != (schema.RollupSearch{}) {
			t.Errorf("%T, unknown hash: got %+v", archive, got)
		}
	}
}

func TestScannerFindsPreconfirmedAndFairTransactionsAndCountsCiphertexts(t *testing.T) {
	var raw [4][]byte
	var hashes [4]types.Hash
	for i := range raw {
		raw[i], hashes[i] = transfer(uint64(i))
	}
	promise := func(tx []byte) []byte {
		return (&market.Preconfirmation{Data: market.EncodeBody(inNamespace(901, tx))}).Encode()
	}
	ciphertext := []byte("espresso/cipher\x01")
	list := fair.List{Groups: []fair.Group{{}},
		Transactions: [][]byte{ciphertext,
			must((&derive.Batch{Transactions: raw[2:3]}).Labeled(nil).Encode()), raw[3]}}
	s := explorer.NewScanner(nodeWith(t,
		inNamespace(5, slices.Concat(make([]byte, 8), promise(raw[0]), promise(raw[1]))),
		inNamespace(901, list.Encode(0), ciphertext)), frozenClock)
	for i, index := range []uint64{0, 1, 1, 2} {
		if tx := must(s.Find(t.Context(), wholeChain, hashes[i])).Transaction; tx == nil || tx.Index != index {
			t.Errorf("transaction %d: got %+v", i, tx)
		}
	}
	if got := must(s.Find(t.Context(), wholeChain, types.Hash{1})); got.Encrypted != 2 {
		t.Errorf("got %+v, want 2 ciphertexts that were not searched", got)
	}
}

func TestScannerDecodesLikeTheRollup(t *testing.T) {
	first, _ := transfer(0)
	second, _ := transfer(1)
	valid := must((&derive.Batch{Salt: 300, Transactions: [][]byte{first, {}, {5}, second}}).Encode())
	inputs := [][]byte{first, second, valid, append(slices.Clone(valid), 0), []byte("hello")}
	for i := range valid {
		changed := slices.Clone(valid)
		changed[i] ^= 0x41
		inputs = append(inputs, valid[:i], changed)
	}
	s := explorer.NewScanner(nil, frozenClock)
	for _, data := range inputs {
		got := must(s.Decode(t.Context(), func() ([]byte, error) { return data, nil }, 0)).Transactions
		if !slices.EqualFunc(got, derive.Decode(data), func(a schema.RollupTransaction, b *gethtypes.Transaction) bool {
			return a.Hash == types.Hash(b.Hash())
		}) {
			t.Errorf("%x: the rollup decodes other transactions than %+v", data, got)
		}
	}
	long := must((&derive.Batch{Transactions: slices.Repeat([][]byte{first}, 120)}).Encode())
	page := must(s.Decode(t.Context(), func() ([]byte, error) { return long, nil }, 50))
	if page.Entries != 120 || len(page.Transactions) != 50 || page.Transactions[0].Index != 50 {
		t.Errorf("second page: %d of %d entries", len(page.Transactions), page.Entries)
	}
}

func TestScannerPagesListEveryTransactionOnce(t *testing.T) {
	a, b, c, d, e := []byte("a"), []byte("b"), []byte("c"), []byte("d"), []byte("e")
	s := explorer.NewScanner(nodeWith(t, append(inNamespace(0, a), inNamespace(7, b, c)...), nil,
		append(inNamespace(0, d), inNamespace(7, e)...)), frozenClock)
	for want, start := range map[string]explorer.Range{
		"edcba": wholeChain, "da": {Before: 99, Filtered: true}, "ecb": {Before: 99, Filtered: true, Namespace: 7},
		"ed": {Before: 99, Lowest: 2}, "cba": {Before: 3},
	} {
		for limit := 1; limit <= 6; limit++ {
			got := ""
			for r, more := start, true; more; {
				page := must(s.List(t.Context(), r, limit))
				for _, tx := range page.Transactions {
					got += string(tx.Start)
				}
				if more = page.Next != ""; more {
					must(fmt.Sscanf(page.Next, "%d.%d", &r.Before, &r.Partial))
				}
			}
			if got != want {
				t.Errorf("%+v in pages of %d: got %q, want %q", start, limit, got, want)
			}
		}
	}
}

// junkChain has a payload of the same size in every block.
type junkChain struct {
	chain

	payload []byte
	err     error
}

func (c *junkChain) Block(ctx context.Context, h types.Height) (*types.Block, error) {
	b, err := c.chain.Block(ctx, h)
	b.Header.PayloadSize = uint64(len(c.payload))
	return b, err
}

func (c *junkChain) Payload(context.Context, types.Height) ([]byte, error) { return c.payload, c.err }

func TestScannerLimitsTheWorkOfOneRequest(t *testing.T) {
	for name, test := range map[string]struct {
		chain           *junkChain
		blocks, skipped uint64
	}{
		"empty blocks":     {&junkChain{}, 4096, 0},
		"large payloads":   {&junkChain{payload: make([]byte, 1<<20)}, 8, 0},
		"missing payloads": {&junkChain{payload: []byte{1}, err: errors.New("unavailable")}, 4096, 4096},
	} {
		test.chain.tip.Store(999_999)
		got := must(explorer.NewScanner(test.chain, frozenClock).Find(t.Context(), wholeChain, types.Hash{1}))
		if reads := uint64(test.chain.reads.Load()); reads != test.blocks || got.Skipped != test.skipped ||
			got.Next != fmt.Sprint(1_000_000-test.blocks) {
			t.Errorf("%s: read %d blocks and returned %+v", name, reads, got)
		}
	}
}

func TestScannerIdlesAfterSlowWork(t *testing.T) {
	now := frozenClock()
	c := &junkChain{}
	c.tip.Store(10)
	s := explorer.NewScanner(c, func() time.Time { return now })
	must(s.Decode(t.Context(), func() ([]byte, error) { now = now.Add(time.Hour); return nil, nil }, 0))
	now = now.Add(2 * time.Hour)
	ctx, cancel := context.WithTimeout(t.Context(), 20*time.Millisecond)
	defer cancel()
	if _, err := s.Find(ctx, wholeChain, types.Hash{}); err == nil || c.reads.Load() > 0 {
		t.Errorf("a scan started two hours after one hour of work: %v", err)
	}
	now = now.Add(time.Hour)
	if must(s.Find(t.Context(), wholeChain, types.Hash{})); c.reads.Load() != 10 {
		t.Errorf("read %d blocks after the idle time, want 10", c.reads.Load())
	}
}

func TestHistoryCountsBlocksAndSamplesTransactions(t *testing.T) {
	c := &chain{namespaces: []types.Namespace{{ID: 7, End: 10, Count: 3}}}
	c.tip.Store(71_399) // ten blocks per second, and none in the last minute
	e := explorer.New(explorer.Config{Chain: c, Now: func() time.Time { return time.UnixMilli(8_200_000) }})
	got := must(e.History(t.Context(), time.Hour))
	want := schema.HistoryInterval{Start: 4_600_000, Duration: 60_000, Blocks: 600, Transactions: 1800, Estimated: true}
	if len(got) != 60 || got[0] != want || got[58].Blocks != 600 || got[59].Blocks != 0 {
		t.Fatalf("got %+v", got)
	}
	reads := c.reads.Load()
	if must(e.History(t.Context(), time.Hour)); reads > 6000 || c.reads.Load() != reads {
		t.Errorf("read %d blocks for the first request and %d for the second", reads, c.reads.Load()-reads)
	}
}

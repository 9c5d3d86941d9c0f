package rollup

import (
	"bytes"
	"context"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"sync/atomic"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethdb/memorydb"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// Providers only keep the state of a finalized block for a few minutes, and the first sync of an old rollup reads logs
// for longer than that. Here, the state expires with the first request for logs.
func TestEthereumSyncsIfStateExpiresWhileItReadsLogs(t *testing.T) {
	w := newWorld(t)
	w.deposit()
	w.tick(true)
	last := w.head().Number.Uint64()
	w.Mine(t, 20)
	target, err := url.Parse(w.L1.HTTP())
	ok(t, err)
	var expired atomic.Bool
	proxy := httputil.NewSingleHostReverseProxy(target)
	provider := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		if bytes.Contains(body, []byte("eth_getLogs")) {
			expired.Store(true)
		}
		if expired.Load() { // turn every request for state into one that the node rejects
			body = bytes.ReplaceAll(body, []byte(`"eth_call"`), []byte(`"eth_gone"`))
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		proxy.ServeHTTP(out, r)
	}))
	t.Cleanup(provider.Close)

	e := w.ethereum(provider.URL)
	final, err := e.chain.Number(t.Context(), last)
	ok(t, err)
	ok(t, e.read(t.Context(), final))
	entries, err := e.Inbox(t.Context(), derive.Due{Last: last})
	if err != nil || len(entries) != 1 || e.Checkpoint() != w.seq.Tip() || !expired.Load() {
		t.Errorf("got %d entries and checkpoint %d: %v", len(entries), e.Checkpoint(), err)
	}
}

// countingProvider records the largest number of inbox entries that it returned at once.
type countingProvider struct {
	simProvider
	largest int
}

func (p *countingProvider) entries(ctx context.Context, contract common.Address, from uint64,
	to types.L1Ref) ([]registry.Entry, error) {
	found, err := p.simProvider.entries(ctx, contract, from, to)
	p.largest = max(p.largest, len(found))
	return found, err
}

// The first sync reads the whole history of the L1 inbox before any block consumes an entry. It must not hold all
// forced transactions at once, neither in an RPC response nor in a database record. After a restart, they must still be
// available.
func TestEthereumKeepsForcedTransactionsOnDisk(t *testing.T) {
	const count, size = 20, 100_000
	g, db := newTestGenesisV2(t), memorydb.New()
	l1 := &simL1{entries: map[common.Address][]registry.Entry{}}
	var want []common.Hash
	for i := range uint64(count) {
		data := make([]byte, size)
		_, _ = rand.NewChaCha8([32]byte{byte(i)}).Read(data)
		tx := gethtypes.NewTx(&gethtypes.LegacyTx{Data: data})
		raw, err := tx.MarshalBinary()
		ok(t, err)
		l1.head = 10_000 * (i + 1)
		l1.addEntry(g.Terms.Contract, registry.Entry{Transaction: raw})
		want = append(want, tx.Hash())
	}
	provider := &countingProvider{simProvider: simProvider{l1: l1}}
	start := func() *Ethereum {
		e, err := NewEthereum(nil, &deploy.Deployment{ChainID: g.Terms.L1Chain}, g, zerolog.Nop())
		ok(t, err)
		e.source = provider
		ok(t, e.attach(db))
		return e
	}
	ok(t, start().read(t.Context(), simL1Ref(l1.head)))
	if provider.largest != 1 {
		t.Errorf("one response had %d entries", provider.largest)
	}
	records := db.NewIterator(nil, nil)
	defer records.Release()
	for records.Next() {
		if len(records.Value()) > 2*size {
			t.Errorf("the record %q has %d bytes", records.Key(), len(records.Value()))
		}
	}
	entries, err := start().Inbox(t.Context(), derive.Due{Last: l1.head})
	if err != nil || len(entries) != count {
		t.Fatalf("got %d entries after a restart: %v", len(entries), err)
	}
	for i, e := range entries {
		if e.Transaction == nil || e.Transaction.Hash() != want[i] {
			t.Errorf("entry %d has the wrong transaction", i)
		}
	}
}

package rollup

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"math/big"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/params"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/blobchaintest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// exitBlocks is the number of L1 blocks until withdrawals can use an accepted state root. No test runs that long.
const exitBlocks = 1000

// addPartner replaces the test's rollup with two partner rollups that use the older bridge contract, Rollup.
func (w *world) addPartner() {
	var named []Partner
	for _, id := range []uint64{4242, 4243} {
		at, tx, _, err := bindings.DeployRollup(w.signer, w.L1.Client(), w.Deployment.EspressoAVS,
			w.Deployment.PermissionController, []common.Address{w.L1.Account(1).Address}, big.NewInt(exitBlocks),
			common.Address{})
		w.mine(tx, err)
		named = append(named, Partner{ChainID: id, Contract: at, Genesis: fmt.Sprint(id, ".json")})
	}
	var all []*Genesis
	for i, own := range named {
		g, err := NewGenesis(own.ChainID, Terms{Namespace: types.NamespaceID(own.ChainID), Contract: own.Contract,
			L1Chain: w.L1.ChainID(), Partners: []Partner{named[1-i]}}, derive.Cursor{L1: w.named}, 0,
			map[common.Address]*big.Int{w.L1.Account(2).Address: big.NewInt(params.Ether)})
		ok(w.t, err)
		all = append(all, g)
	}
	w.genesis, all[0].Partners = all[0], all[1:]
}

// useNewContract replaces the world's rollup with one that has the contract RollupBridge and version 2 of the rules.
func (w *world) useNewContract() {
	at, tx, _, err := bindings.DeployRollupBridge(w.signer, w.L1.Client(), w.Deployment.EspressoAVS,
		w.Deployment.PermissionController, bindings.RollupBridgeSettings{ChainId: 4242,
			Attesters: []common.Address{w.L1.Account(1).Address}, Guardian: w.signer.From, ExitDelay: exitBlocks,
			StallDelay: 2 * exitBlocks, ReplacementDelay: 2 * exitBlocks})
	w.mine(tx, err)
	w.genesis, err = BuildGenesis(GenesisParams{ChainID: 4242, StartL1Block: w.named, Timestamp: w.head().Time,
		Terms: Terms{Namespace: 4242, Contract: at, L1Chain: w.L1.ChainID(),
			Rules: derive.Rules{FeeRecipient: common.Address{0xfe}}},
		Balances: map[common.Address]*big.Int{w.L1.Account(2).Address: big.NewInt(params.Ether)}})
	ok(w.t, err)
}

// useBlobs is like useNewContract, for a rollup with version 3 of the rules whose transactions are all in blobs.
func (w *world) useBlobs() {
	w.useNewContract()
	terms := w.genesis.Terms
	terms.Namespace, terms.Version, terms.Blobs = blobchaintest.Namespace, derive.Version3, true
	g, err := BuildGenesis(GenesisParams{ChainID: 4242, StartL1Block: w.named, Timestamp: w.head().Time, Terms: terms,
		Balances: map[common.Address]*big.Int{w.L1.Account(2).Address: big.NewInt(params.Ether)}})
	ok(w.t, err)
	w.genesis, w.seq.Epochs = g, w.Start.Params
}

// attestRoot makes the only attester attest to a root, and waits until that is final.
func (w *world) attestRoot(g *Genesis, block uint64, root common.Hash) {
	contract, err := bindings.NewRollup(g.Terms.Contract, w.L1.Client())
	ok(w.t, err)
	attester := *w
	attester.signer, err = w.L1.Signer(1)
	ok(w.t, err)
	attester.mine(contract.Attest(attester.signer, attester.signer.From, block, root))
	for range w.L1.Finality() + 1 {
		w.tick(true)
	}
}

// prunedBelow returns the same test environment with an operator that has pruned the blocks below a height.
func (w *world) prunedBelow(height uint64) *world {
	route := regexp.MustCompile(`/(\d+)/namespace/`)
	pruned := *w
	pruned.server = httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		if match := route.FindStringSubmatch(r.URL.Path); match != nil {
			if h, err := strconv.ParseUint(match[1], 10, 64); err == nil && h < height {
				out.WriteHeader(http.StatusGone)
				_, _ = fmt.Fprintf(out, `{"error":"pruned","reason":%q}`, schema.ReasonPruned)
				return
			}
		}
		w.server.Config.Handler.ServeHTTP(out, r)
	}))
	w.t.Cleanup(pruned.server.Close)
	w.t.Cleanup(pruned.server.CloseClientConnections)
	return &pruned
}

func (w *world) syncSources() Sources {
	l1, err := chain.New(chain.Config{URLs: []string{w.L1.HTTP()}, ChainID: w.L1.ChainID()})
	ok(w.t, err)
	w.t.Cleanup(l1.Close)
	from := Sources{Log: zerolog.Nop()}
	from.Ethereum, err = NewEthereum(l1, w.Deployment, w.genesis, from.Log)
	ok(w.t, err)
	return from
}

func syncConfig(dir string, urls ...string) Config {
	return Config{DataDir: dir, Listen: "127.0.0.1:0", SyncFrom: urls}
}

// finalizeBlocks advances the world until a node has finalized a block.
func (w *world) finalizeBlocks(n running, block uint64) {
	for range block + w.L1.Finality() + 3 {
		w.tick(true)
	}
	avstest.Until(w.t, func() bool { return number(n.chain.BlockChain().CurrentFinalBlock()) >= block })
}

func TestSyncStateJoinsAfterOperatorsHavePruned(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	for name, setUp := range map[string]func(*world){
		"released contract, with a partner": (*world).addPartner,
		"new contract and rules":            (*world).useNewContract,
		"version 3, with blobs":             (*world).useBlobs,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newWorld(t)
			setUp(w)
			first := w.run(t.TempDir(), w.L1.HTTP())
			w.finalizeBlocks(first, 16)
			// Attest to block 16 of the rollup, and to the earlier block 14 of its partner.
			for i, s := range first.sides {
				block := uint64(16 - 2*i)
				w.attestRoot(s.genesis, block, s.chain.BlockChain().GetHeaderByNumber(block).Root)
			}
			dir := t.TempDir()
			w.interruptSync(dir, first)
			ok(t, SyncState(t.Context(), syncConfig(dir, first.url), w.genesis, w.syncSources()))
			// Once the sync is complete, another call must succeed without a working source.
			ok(t, SyncState(t.Context(), syncConfig(dir, w.server.URL), w.genesis, w.syncSources()))
			late := w.prunedBelow(4).run(dir, w.L1.HTTP())
			w.tick(true)
			w.expectSameChains(first, late)
			ok(t, late.checkAnchors(t.Context()))
			late.stop()

			w.attestRoot(w.genesis, 16, common.Hash{})
			reopened, err := Open(syncConfig(dir), w.genesis, w.syncSources())
			ok(t, err)
			if err := reopened.checkAnchors(t.Context()); !errors.Is(err, errL1Behind) {
				t.Errorf("with an endpoint whose latest block is an hour old: %v", err)
			}
			ok(t, w.L1.Skip(devl1.GenesisAge))
			if err := reopened.checkAnchors(t.Context()); !errors.Is(err, errAnchor) {
				t.Errorf("after the root was retracted: %v", err)
			}
			ok(t, reopened.close())
		})
	}
}

// expectSameChains waits until two nodes have the same blocks, and checks that the late one has the old receipts.
func (w *world) expectSameChains(first, late running) {
	t := w.t
	avstest.Until(t, func() bool {
		for i, s := range first.sides {
			if late.sides[i].chain.BlockChain().CurrentBlock().Hash() != s.chain.BlockChain().CurrentBlock().Hash() {
				return false
			}
		}
		return late.passed.Load() == uint64(w.seq.Tip())
	})
	node := ethclient.NewClient(late.chain.Server.Client())
	defer node.Close()
	old := first.chain.BlockChain().GetBlockByNumber(5).Transactions()[0]
	receipt, err := node.TransactionReceipt(t.Context(), old.Hash())
	if err != nil || receipt.BlockNumber.Int64() != 5 {
		t.Errorf("the receipt of an old transaction is %+v: %v", receipt, err)
	}
	if _, err := node.BalanceAt(t.Context(), common.Address{}, big.NewInt(5)); err == nil {
		t.Error("the late node has the state of an old block, so it did not start from the other node's state")
	}
}

func TestNodeReportsPrunedBlocksAndIsSyncing(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.tick(true)
	w.tick(true)
	n := w.prunedBelow(3).run(t.TempDir(), w.L1.HTTP())
	var status *Status
	avstest.Until(t, func() bool {
		var err error
		status, err = api{n.Node}.Status()
		return err == nil && len(status.Problems) > 0 && strings.Contains(status.Problems[0], "pruned")
	})
	for _, want := range []string{"not synced", "pruned", "archive", "sync_from"} {
		if !strings.Contains(status.Summary(), want) {
			t.Errorf("the status does not mention %q: %s", want, status.Summary())
		}
	}
	syncing := func(n running) *ethereum.SyncProgress {
		node := ethclient.NewClient(n.chain.Server.Client())
		defer node.Close()
		progress, err := node.SyncProgress(t.Context())
		ok(t, err)
		return progress
	}
	if progress := syncing(n); progress == nil || progress.HighestBlock <= progress.CurrentBlock {
		t.Errorf("eth_syncing returns %+v", progress)
	}
	withArchive := w.run(t.TempDir(), w.L1.HTTP())
	avstest.Until(t, func() bool { return syncing(withArchive) == nil })
}

func TestMonitorEstimatesBlocksBehind(t *testing.T) {
	now := time.Unix(10_000, 0)
	m := newMonitor(func() time.Time { return now })
	expect := func(height, headSeconds, want uint64) {
		t.Helper()
		if got := m.blocksBehind(height, headSeconds); got != want {
			t.Errorf("at height %d and time %d: %d blocks behind, want %d", height, headSeconds, got, want)
		}
	}
	expect(0, 10_000, 1) // no operator has responded yet
	m.tip.Store(1000)
	m.tipAt.Store(now.Unix())
	expect(1000, 5000, 0) // an old head is not a lag if the sequencer is idle
	expect(900, 9999, 0)  // a recent head is not a lag, even if the sequencer is far ahead
	expect(900, 9970, 30)
	expect(900, 5000, 100)
	now = now.Add(2 * tipTimeout)
	expect(1000, 10_000, 1)
	m.outage.Store(true)
	expect(1000, 10_000, 0)
}

// interruptSync starts a state sync, and cancels it when it first requests the node's own chain. The chains of the
// partner rollups have been downloaded by then.
func (w *world) interruptSync(dir string, source running) {
	t := w.t
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	own := source.chain.BlockChain().Genesis().Hash().Hex()
	target, err := url.Parse(source.url)
	ok(t, err)
	forward := httputil.NewSingleHostReverseProxy(target)
	proxy := httptest.NewServer(http.HandlerFunc(func(out http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil || strings.Contains(string(body), own) {
			cancel()
			return
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		forward.ServeHTTP(out, r)
	}))
	defer proxy.Close()
	err = SyncState(ctx, syncConfig(dir, proxy.URL), w.genesis, w.syncSources())
	if !errors.Is(err, context.Canceled) {
		t.Fatalf("the interrupted state sync returned %v", err)
	}
	_, err = Open(syncConfig(dir), w.genesis, Sources{})
	if err == nil || !strings.Contains(err.Error(), "unfinished") {
		t.Fatalf("opening an unfinished state sync: %v", err)
	}
}

func TestSyncStateIsNotSkippedWhileEthereumIsBehind(t *testing.T) {
	t.Parallel()
	w := newWorld(t)
	w.Mine(t, int(w.L1.Finality())+1) // these blocks are an hour old
	cfg, from := syncConfig(t.TempDir(), w.server.URL), w.syncSources()
	if err := SyncState(t.Context(), cfg, w.genesis, from); !errors.Is(err, errL1Behind) || health.IsPermanent(err) {
		t.Errorf("got %v", err)
	}
	ok(t, w.L1.Skip(devl1.GenesisAge))
	ok(t, SyncState(t.Context(), cfg, w.genesis, w.syncSources()))
}

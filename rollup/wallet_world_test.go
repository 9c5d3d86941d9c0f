package rollup

import (
	"context"
	"encoding/json"
	"math/big"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/rpc"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/client/tie"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
)

// walletWorld is a node with both JSON-RPC servers and a preconfer in an open round. Its sequencer is simulated, so the
// open block only becomes final when the test calls finalize.
type walletWorld struct {
	*soldSimulation
	node        *Node
	api         *walletAPI
	port, first *rpc.Client
}

// newWalletWorld applies the changes before the wallet port accepts connections.
func newWalletWorld(t *testing.T, changes ...func(*walletWorld)) *walletWorld {
	w := &walletWorld{soldSimulation: newSoldSimulation(t, 0, new(soldCounts))}
	for _, g := range w.rollups {
		g.Ethereum.GasLimit = 30_000_000
	}
	w.openNode()
	w.addNode(w.rollups[0])
	w.startPreconfer()
	// With a stopped clock, no sequencer block is too old, and requests do not read the simulation's time.
	stopped := func() time.Time { return time.Unix(simStartSecond, 0) }
	w.node.sold.now, w.preconfer.settings.Now, w.preconfer.settings.MaxLossGwei = stopped, stopped, 1e9
	w.node.seller.local = w.preconfer
	w.advanceUntil(func() bool {
		_, err := w.preconfer.openRound(w.node.sold)
		return err == nil && w.nowMs/1000%4 == 1
	})
	avstest.Until(t, w.node.chain.APIBackend.TxIndexDone)
	ok(t, w.api.barrier.syncPool())
	for _, change := range changes {
		change(w)
	}
	w.node.seller.server.Serve(w.node.seller.listener)
	w.port, w.first = w.dial("http"), w.api.final
	return w
}

func (w *walletWorld) openNode() {
	n := &simNode{sim: w.simulation, genesis: w.rollups[0], provider: &simProvider{l1: &w.l1}}
	l1, err := NewEthereum(nil, &deploy.Deployment{ChainID: simL1Chain}, n.genesis, zerolog.Nop())
	ok(w.t, err)
	l1.source = n.provider
	w.node, err = Open(Config{
		DataDir:          w.t.TempDir(),
		Listen:           "127.0.0.1:0",
		RPC:              RPCConfig{Timeout: 3 * time.Minute, CallTimeout: time.Minute, Subscriptions: 1000},
		Preconfirmations: PreconfirmationConfig{Listen: "127.0.0.1:0"},
	}, n.genesis, Sources{Ethereum: l1, Log: zerolog.Nop()})
	ok(w.t, err)
	w.t.Cleanup(func() { ok(w.t, w.node.close()) })
	n.deriver, w.api, w.node.sold.holders.source = w.node.deriver, w.node.seller.wallet, w.soldSimulation
	w.nodes = append(w.nodes, n)
}

func (w *walletWorld) dial(scheme string) *rpc.Client {
	c, err := rpc.DialContext(w.t.Context(), scheme+"://"+w.node.WalletAddress())
	ok(w.t, err)
	w.t.Cleanup(c.Close)
	return c
}

func (w *walletWorld) advanceUntil(done func() bool) {
	for ; !done(); w.quietBlock() {
		if w.sequencer.tip() > 1000 {
			w.t.Fatal("the simulation did not reach the expected state")
		}
	}
}

// finalize makes the open block final.
func (w *walletWorld) finalize() {
	_, open, err := w.node.sold.latest()
	ok(w.t, err)
	w.advanceUntil(func() bool { return w.api.barrier.head() >= number(open) })
}

// signTx sets the chain id, the gas limit and the fees of a transaction, and signs it.
func (w *walletWorld) signTx(from *simAccount, tx gethtypes.DynamicFeeTx) hexutil.Bytes {
	tx.ChainID, tx.Gas = w.rollups[0].Ethereum.Config.ChainID, 500_000
	tx.GasTipCap, tx.GasFeeCap = big.NewInt(7), big.NewInt(1e10)
	return w.encode(from, gethtypes.NewTx(&tx))
}

func (w *walletWorld) encode(from *simAccount, tx *gethtypes.Transaction) hexutil.Bytes {
	tx, err := gethtypes.SignTx(tx, gethtypes.LatestSignerForChainID(tx.ChainId()), from.key)
	ok(w.t, err)
	raw, err := tx.MarshalBinary()
	ok(w.t, err)
	return raw
}

// signTie returns a tie of the wallet, with the given nonce on the node's rollup.
func (w *walletWorld) signTie(nonce uint64) (raws []hexutil.Bytes) {
	var legs []tie.Leg
	for _, g := range w.rollups {
		legs = append(legs, tie.Leg{From: w.wallet.address, Tx: gethtypes.DynamicFeeTx{Gas: 60_000,
			To: &common.Address{0xed}, ChainID: g.Ethereum.Config.ChainID, GasTipCap: common.Big1,
			GasFeeCap: big.NewInt(1e10)}})
	}
	legs[0].Tx.Nonce = nonce
	txs, err := tie.Build(legs...)
	ok(w.t, err)
	for _, tx := range txs {
		raws = append(raws, w.encode(w.wallet, tx))
	}
	return raws
}

func (w *walletWorld) send(raw hexutil.Bytes) error {
	return w.port.CallContext(w.t.Context(), nil, "eth_sendRawTransaction", raw)
}

// preconfirm sends a transaction, and returns its preconfirmed receipt.
func (w *walletWorld) preconfirm(raw hexutil.Bytes) (receipt *gethtypes.Receipt) {
	w.t.Helper()
	ok(w.t, w.send(raw))
	ok(w.t, w.port.Call(&receipt, "eth_getTransactionReceipt", crypto.Keccak256Hash(raw)))
	if receipt == nil || receipt.BlockHash != (common.Hash{}) || receipt.Status != 1 {
		w.t.Fatalf("got the receipt %+v, want a successful preconfirmed one", receipt)
	}
	return receipt
}

// observedBarrier reports the calls that have to wait. It holds them until the test has stopped adding blocks.
type observedBarrier struct {
	*walletBarrier
	t       *testing.T
	blocked chan struct{}
	stopped chan struct{}
}

func (b *observedBarrier) install(w *walletWorld) {
	*b = observedBarrier{w.api.barrier, w.t, make(chan struct{}, 1), make(chan struct{})}
	w.node.seller.server.SetBarrier(b)
}

func (b *observedBarrier) Await(ctx context.Context, method string, params json.RawMessage) error {
	canceled, cancel := context.WithCancel(ctx)
	if cancel(); b.walletBarrier.Await(canceled, method, params) == nil {
		return nil
	}
	b.blocked <- struct{}{}
	err := b.walletBarrier.Await(ctx, method, params)
	if err == nil && b.head() < b.newest() {
		b.t.Errorf("%s continued before the shown block was final", method)
	}
	select {
	case <-b.stopped:
	case <-ctx.Done():
	}
	return err
}

// start runs a request in the background. It returns when the request has ended or is waiting at the barrier.
func (b *observedBarrier) start(request func()) (done chan struct{}, waits bool) {
	done = make(chan struct{})
	go func() {
		defer close(done)
		request()
	}()
	select {
	case <-done:
		return done, false
	case <-b.blocked:
		return done, true
	}
}

package rollup

import (
	"errors"
	"fmt"
	"math/big"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/params"
	"github.com/ethereum/go-ethereum/rpc"
	"github.com/holiman/uint256"

	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
)

// payee returns an account that has no ETH in the genesis.
func (w *walletWorld) payee() *simAccount { return w.newAccount(9) }

func (w *walletWorld) payment(from *simAccount, nonce uint64, ether int64) hexutil.Bytes {
	return w.signTx(from, gethtypes.DynamicFeeTx{Nonce: nonce, To: &w.payee().address,
		Value: new(big.Int).Mul(big.NewInt(ether), big.NewInt(params.Ether))})
}

// oversized returns a transaction that is too large for a preconfirmation.
func (w *walletWorld) oversized(from *simAccount, nonce uint64) hexutil.Bytes {
	return w.signTx(from, gethtypes.DynamicFeeTx{Nonce: nonce, To: &common.Address{0xee},
		Data: make([]byte, market.MaxBody)})
}

func (w *walletWorld) wantError(err error, text string) {
	w.t.Helper()
	if !strings.Contains(fmt.Sprint(err), text) {
		w.t.Errorf("got the error %v, want %q", err, text)
	}
}

func withoutWaiting(w *walletWorld) { w.api.barrier.timeout = 0 }

func TestWalletPortServesTheBlockOfAReceipt(t *testing.T) {
	var barrier observedBarrier
	w := newWalletWorld(t, barrier.install)
	receipt := w.preconfirm(w.payment(w.wallet, 0, 1))
	var balance hexutil.Uint64
	var block struct{ Transactions []common.Hash }
	var errs [2]error
	at, payee := (*hexutil.Big)(receipt.BlockNumber), w.payee().address
	first, _ := barrier.start(func() { errs[0] = w.port.Call(&balance, "eth_getBalance", payee, at) })
	second, _ := barrier.start(func() { errs[1] = w.port.Call(&block, "eth_getBlockByNumber", at, false) })
	w.finalize()
	close(barrier.stopped)
	_, _ = <-first, <-second
	ok(t, errors.Join(errs[:]...))
	if balance != params.Ether || block.Transactions[receipt.TransactionIndex] != receipt.TxHash {
		t.Errorf("got the balance %d and the block %v", balance, block)
	}
}

func TestWalletPortSimulatesAfterATransactionInTheSameBatch(t *testing.T) {
	var barrier observedBarrier
	w := newWalletWorld(t, barrier.install)
	deploy := w.signTx(w.wallet, gethtypes.DynamicFeeTx{Data: storingContract})
	transport := walletTransport{batch: fmt.Sprintf("eth_sendRawTransaction %q", deploy.String())}
	var result string
	done, _ := barrier.start(func() {
		result = fmt.Sprint(transport.send(w.port, fmt.Sprintf(`eth_simulateV1 {"blockStateCalls":[{"calls":`+
			`[{"to":%q}]}]}`, crypto.CreateAddress(w.wallet.address, 0).Hex())))
	})
	w.finalize()
	close(barrier.stopped)
	if <-done; !strings.Contains(result, "returnData:"+common.Hash{31: 42}.Hex()) {
		t.Errorf("the simulation did not call the new contract: %s", result)
	}
}

func TestWalletPortReturnsAnErrorInsteadOfAnOlderState(t *testing.T) {
	w := newWalletWorld(t, withoutWaiting)
	ok(t, w.port.Call(nil, "eth_getBlockByNumber", "latest", false))
	ok(t, w.port.Call(nil, "espresso_sendTiedTransactions", w.signTie(0)))
	batch := []rpc.BatchElem{
		{Method: "eth_getBlockByNumber", Args: []any{"latest", false}, Result: new(any)},
		{Method: "eth_getBlockByNumber", Args: []any{"safe", false}, Result: new(any)},
	}
	ok(t, w.port.BatchCall(batch))
	w.wantError(batch[0].Error, "is not final after")
	ok(t, batch[1].Error)
	_, err := walletTransport{batch: `eth_subscribe "newHeads"`}.send(w.dial("ws"), `eth_getLogs {}`)
	w.wantError(err, "is not final after")
}

func TestWalletPortEstimatesFeesForEthersWithoutWaiting(t *testing.T) {
	w := newWalletWorld(t, withoutWaiting)
	own := (*hexutil.Big)(w.preconfirm(w.payment(w.wallet, 0, 1)).BlockNumber)
	call := func(method string, args ...any) rpc.BatchElem {
		return rpc.BatchElem{Method: method, Args: args, Result: new(any)}
	}
	const block = "eth_getBlockByNumber"
	latest, price, tip := call(block, "latest", false), call("eth_gasPrice"), call("eth_maxPriorityFeePerGas")
	for name, c := range map[string]struct {
		batch []rpc.BatchElem
		waits bool
	}{
		"one estimate":        {[]rpc.BatchElem{latest, price, tip}, false},
		"two estimates":       {[]rpc.BatchElem{latest, price, tip, call("eth_chainId"), latest, price, tip}, false},
		"a further block":     {[]rpc.BatchElem{latest, latest, price, tip}, true},
		"only the gas price":  {[]rpc.BatchElem{latest, price}, true},
		"the receipt's block": {[]rpc.BatchElem{call(block, own, false), price, tip}, true},
		"with transactions":   {[]rpc.BatchElem{call(block, "latest", true), price, tip}, true},
		"another method":      {[]rpc.BatchElem{call("eth_getBlockReceipts", "latest"), latest, price, tip}, true},
	} {
		ok(t, w.port.BatchCall(c.batch))
		if err := c.batch[0].Error; (err != nil) != c.waits {
			t.Errorf("%s: got the error %v", name, err)
		} else if c.waits {
			w.wantError(err, "is not final after")
		}
	}
}

func TestWalletPortForgetsReceiptsAfterARollback(t *testing.T) {
	w := newWalletWorld(t, withoutWaiting)
	w.preconfirm(w.payment(w.wallet, 0, 1))
	target := w.api.barrier.head() - 1
	ok(t, w.node.own().SetHead(target))
	var got hexutil.Uint64
	ok(t, errors.Join(w.port.Call(&got, "eth_blockNumber"), w.port.Call(nil, "eth_getBlockByNumber", "latest", false)))
	if uint64(got) != target {
		t.Errorf("got block %d, want %d", got, target)
	}
}

func TestWalletPortRejectsSpendingAPreconfirmedBalanceAgain(t *testing.T) {
	w := newWalletWorld(t) // the wallet has 50 ETH
	w.preconfirm(w.payment(w.wallet, 0, 30))
	w.wantError(w.send(w.payment(w.wallet, 1, 30)), "insufficient funds")
	ok(t, w.send(w.payment(w.wallet, 2, 15)))
	w.wantError(w.send(w.payment(w.wallet, 3, 15)), "insufficient funds")
}

func TestWalletBarrierPromptsAnIdleSequencerOncePerBlock(t *testing.T) {
	b := &walletBarrier{s: &soldDeriver{d: new(deriver)}}
	for i, step := range []struct {
		height  uint64
		waiting int64
		want    bool
	}{{1, 0, false}, {1, 0, false}, {1, 1, true}, {1, 1, false}, {2, 1, false}, {3, 1, false}, {3, 1, true}} {
		b.s.d.passed.Store(step.height)
		if b.waiting.Store(step.waiting); b.shouldPrompt() != step.want {
			t.Errorf("step %d: want %v", i, step.want)
		}
	}
}

// sendWhileFinalizing sends a transaction that the pool can only accept after the open block.
func (w *walletWorld) sendWhileFinalizing(raw hexutil.Bytes) {
	result := make(chan error, 1)
	go func() { result <- w.send(raw) }()
	avstest.Until(w.t, func() bool { return w.api.barrier.waiting.Load() > 0 || len(result) > 0 })
	w.finalize()
	if ok(w.t, <-result); !w.node.chain.TxPool().Has(crypto.Keccak256Hash(raw)) {
		w.t.Error("the pool does not have the transaction")
	}
}

func TestWalletPortSubmitsPubliclyFromAPreconfirmedBalance(t *testing.T) {
	w := newWalletWorld(t)
	w.preconfirm(w.payment(w.wallet, 0, 1))
	w.sendWhileFinalizing(w.oversized(w.payee(), 0))
}

func TestWalletPortSubmitsPubliclyFromADelegatedAccount(t *testing.T) {
	w := newWalletWorld(t)
	auth, err := gethtypes.SignSetCode(w.wallet.key, gethtypes.SetCodeAuthorization{Address: common.Address{0xde},
		Nonce: 1})
	ok(t, err)
	w.preconfirm(w.encode(w.wallet, gethtypes.NewTx(&gethtypes.SetCodeTx{Gas: 100_000, GasFeeCap: uint256.NewInt(1e10),
		ChainID: uint256.NewInt(w.rollups[0].chainID()), AuthList: []gethtypes.SetCodeAuthorization{auth}})))
	w.finalize()
	ok(t, w.api.barrier.syncPool())
	w.preconfirm(w.payment(w.wallet, 2, 1))
	w.sendWhileFinalizing(w.oversized(w.wallet, 3))
}

func TestWalletAndFirstPortRejectHalfOfATie(t *testing.T) {
	w := newWalletWorld(t)
	half := w.signTie(0)[0]
	for _, port := range []*rpc.Client{w.first, w.port} {
		w.wantError(port.Call(nil, "eth_sendRawTransaction", half), "tied to others")
		w.wantError(port.Call(nil, "eth_sendRawTransactionSync", half, 1), "tied to others")
	}
	if pooled := w.api.pooled(w.wallet.address, 0); len(pooled) > 0 {
		t.Errorf("%d transactions block the account", len(pooled))
	}
}

func TestWalletPortPreconfirmsNoncesThatArriveOutOfOrder(t *testing.T) {
	w := newWalletWorld(t)
	var forwarding sync.WaitGroup
	forwarding.Go(func() { w.api.forwardBacklog(t.Context()) })
	t.Cleanup(forwarding.Wait)
	for _, nonce := range []uint64{2, 1, 0, 3} {
		ok(t, w.send(w.payment(w.wallet, nonce, 1)))
	}
	last := crypto.Keccak256Hash(w.payment(w.wallet, 3, 1))
	avstest.Until(t, func() bool { return w.node.sold.show(0, last) != nil })
	w.preconfirm(w.payment(w.wallet, 4, 1))
}

func TestWalletBacklogWaitsForAGapButNotAfterARejection(t *testing.T) {
	w := newWalletWorld(t)
	second := w.payment(w.wallet, 1, 1)
	ok(t, errors.Join(w.send(second), w.send(w.payment(w.wallet, 2, 30))))
	accounts := w.api.backlog.take()
	accounts[w.wallet.address] = accounts[w.wallet.address].Add(time.Hour)
	w.api.forwardNext(t.Context(), accounts)
	// Another node closes the gap, and leaves too little ETH for the third transaction.
	_, err := w.try([]payload.Transaction{{Namespace: w.rollups[0].Terms.Namespace, Data: w.payment(w.wallet, 0, 30)}})
	ok(t, err)
	for range 2 {
		w.api.forwardNext(t.Context(), w.api.backlog.take())
	}
	if left := w.api.backlog.take(); w.node.sold.show(0, crypto.Keccak256Hash(second)) == nil || len(left) > 0 {
		t.Errorf("the second transaction was not preconfirmed, or the backlog is not empty: %v", left)
	}
}

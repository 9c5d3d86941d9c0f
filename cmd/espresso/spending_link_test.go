package main

import (
	"bytes"
	"crypto/ecdsa"
	"encoding/json"
	"fmt"
	"io"
	"math/big"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/avs/devl1"
)

// faultyLink is the JSON-RPC proxy through which commands reach a chain. When it misbehaves, it suggests a tip of 1
// wei until it has seen a transaction, and it interrupts the command whenever the pool accepts a new one.
type faultyLink struct {
	url, target string
	direct      *ethclient.Client
	miner       *devl1.L1 // nil if the chain produces blocks by itself
	ignoresTips bool      // the chain includes a transaction with any tip

	mu          sync.Mutex // guards the fields below
	faulty      bool
	expected    int // number of transactions that the command should send
	interrupt   func()
	interrupted bool
	accepted    []*types.Transaction // transactions that the pool has accepted since startCounting
	firstNonce  uint64               // the account's nonce when startCounting was called
	lastMined   time.Time
}

func newFaultyLink(t *testing.T, target string, miner *devl1.L1) *faultyLink {
	direct, err := ethclient.Dial(target)
	if err != nil {
		t.Fatal(err)
	}
	l := &faultyLink{target: target, direct: direct, miner: miner}
	server := httptest.NewServer(l)
	t.Cleanup(server.Close)
	t.Cleanup(direct.Close)
	l.url = server.URL
	return l
}

func (l *faultyLink) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	var call struct {
		ID     json.RawMessage
		Method string
		Params []json.RawMessage
	}
	_ = json.Unmarshal(body, &call) // a batch is passed on unchanged
	w.Header().Set("Content-Type", "application/json")
	if call.Method == "eth_maxPriorityFeePerGas" && l.suggestsLowTip() {
		fmt.Fprintf(w, `{"jsonrpc":"2.0","id":%s,"result":"0x1"}`, call.ID)
		return
	}
	if call.Method == "eth_blockNumber" ||
		call.Method == "eth_getBlockByNumber" && string(call.Params[0]) == `"latest"` {
		l.mineIfDue()
	}
	response, err := http.Post(l.target, "application/json", bytes.NewReader(body))
	if err != nil {
		http.Error(w, err.Error(), http.StatusBadGateway)
		return
	}
	defer response.Body.Close()
	answer, _ := io.ReadAll(response.Body)
	if call.Method == "eth_sendRawTransaction" && !bytes.Contains(answer, []byte(`"error"`)) {
		var raw hexutil.Bytes
		if tx := new(types.Transaction); json.Unmarshal(call.Params[0], &raw) == nil && tx.UnmarshalBinary(raw) == nil {
			l.accept(tx)
		}
	}
	w.Write(answer)
}

func (l *faultyLink) suggestsLowTip() bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.faulty && len(l.accepted) == 0
}

// mineIfDue lets blocks pass while a command polls the head: quickly while a transaction is stuck, and otherwise
// slowly. No blocks pass between commands, so a slow machine does not make the test miss the contracts' deadlines.
func (l *faultyLink) mineIfDue() {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.miner != nil && (l.faulty && len(l.accepted) == 1 || time.Since(l.lastMined) > 250*time.Millisecond) {
		_ = l.miner.Mine(1) // a chain that has stopped fails the request that follows
		l.lastMined = time.Now()
	}
}

// accept records a transaction, and interrupts the command before it receives the response. A long
// sequence is interrupted only at its first few transactions and at its last one.
func (l *faultyLink) accept(tx *types.Transaction) {
	const maxInterruptions = 5
	l.mu.Lock()
	defer l.mu.Unlock()
	if slices.ContainsFunc(l.accepted, func(o *types.Transaction) bool { return o.Hash() == tx.Hash() }) {
		return
	}
	l.accepted = append(l.accepted, tx)
	if l.faulty && (len(l.accepted) <= maxInterruptions || tx.Nonce()+1 == l.firstNonce+uint64(max(l.expected, 1))) {
		l.interrupted = true
		l.interrupt()
	}
}

func (l *faultyLink) set(change func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	change()
}

func (l *faultyLink) misbehave(expected int) { l.set(func() { l.faulty, l.expected = true, expected }) }
func (l *faultyLink) behave()                { l.set(func() { l.faulty = false }) }
func (l *faultyLink) onInterrupt(f func())   { l.set(func() { l.interrupt, l.interrupted = f, false }) }

func (l *faultyLink) transactions() (all []*types.Transaction) {
	l.set(func() { all = slices.Clone(l.accepted) })
	return all
}

func (l *faultyLink) nonce(w *spendingWorld, account common.Address) uint64 {
	nonce, err := l.direct.NonceAt(w.t.Context(), account, nil)
	w.check(err)
	return nonce
}

// awaitLast waits until the newest transaction is mined, unless the proxy gave it a tip that is too low to be mined.
func (l *faultyLink) awaitLast(w *spendingWorld) {
	if all := l.transactions(); len(all) > 1 || len(all) == 1 && l.ignoresTips {
		w.until("the transaction is mined", func() bool { return l.nonce(w, w.address()) > all[len(all)-1].Nonce() })
	}
}

// executed returns the account's transactions since startCounting. All must have succeeded, none may be pending, and
// the one with the low tip must have been replaced.
func (l *faultyLink) executed(w *spendingWorld) (mined []*types.Transaction) {
	for i, tx := range l.transactions() {
		receipt, err := l.direct.TransactionReceipt(w.t.Context(), tx.Hash())
		if i == 0 && (tx.GasTipCap().Cmp(common.Big1) != 0 || err == nil && !l.ignoresTips) {
			w.t.Errorf("the first transaction was not stuck: it has a tip of %v", tx.GasTipCap())
		}
		if err != nil {
			continue // a later transaction with the same nonce replaced this one
		}
		if mined = append(mined, tx); receipt.Status != types.ReceiptStatusSuccessful {
			w.t.Errorf("transaction %s reverted", tx.Hash())
		}
	}
	pending, err := l.direct.PendingNonceAt(w.t.Context(), w.address())
	if w.check(err); pending != l.firstNonce+uint64(len(mined)) {
		w.t.Errorf("the account used %d nonces for %d mined transactions", pending-l.firstNonce, len(mined))
	}
	return mined
}

// drain moves all ETH out of the account that pays. The function that it returns moves the ETH back.
func (l *faultyLink) drain(w *spendingWorld) (refill func()) {
	parked, err := crypto.GenerateKey()
	w.check(err)
	l.moveAll(w, w.key, crypto.PubkeyToAddress(parked.PublicKey))
	return func() { l.moveAll(w, parked, w.address()) }
}

func (l *faultyLink) moveAll(w *spendingWorld, key *ecdsa.PrivateKey, to common.Address) {
	ctx, from := w.t.Context(), crypto.PubkeyToAddress(key.PublicKey)
	id, err := l.direct.ChainID(ctx)
	w.check(err)
	balance, err := l.direct.BalanceAt(ctx, from, nil)
	w.check(err)
	price := big.NewInt(5 * params.GWei)
	tx := types.MustSignNewTx(key, types.LatestSignerForChainID(id), &types.LegacyTx{
		Nonce:    l.nonce(w, from),
		GasPrice: price,
		Gas:      params.TxGas,
		To:       &to,
		Value:    balance.Sub(balance, new(big.Int).Mul(price, new(big.Int).SetUint64(params.TxGas))),
	})
	// The pool learns of a new balance a moment after the chain.
	w.until("the pool accepts the transfer", func() bool { return l.direct.SendTransaction(ctx, tx) == nil })
	w.until("the transfer is mined", func() bool { return l.nonce(w, from) > tx.Nonce() })
}

func (w *spendingWorld) links() []*faultyLink {
	return slices.DeleteFunc([]*faultyLink{w.l1Link, w.rollupLink}, func(l *faultyLink) bool { return l == nil })
}

// startCounting turns off the faults of the RPC proxies, and forgets the transactions that they have seen.
func (w *spendingWorld) startCounting() {
	for _, l := range w.links() {
		nonce := l.nonce(w, w.address())
		l.set(func() { l.faulty, l.accepted, l.firstNonce = false, nil, nonce })
	}
}

// sent returns how many transactions the chains' mempools have accepted since startCounting.
func (w *spendingWorld) sent() (n int) {
	for _, l := range w.links() {
		n += len(l.transactions())
	}
	return n
}

// wasInterrupted reports whether a faulty RPC proxy interrupted the last run of a command.
func (w *spendingWorld) wasInterrupted() (interrupted bool) {
	for _, l := range w.links() {
		l.set(func() { interrupted = interrupted || l.interrupted })
	}
	return interrupted
}

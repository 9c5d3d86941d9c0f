package rollup

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/client/tie"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/rollup/preconf"
)

// walletAPI replaces the methods of the namespace eth that a wallet uses around a transaction. The tags latest and
// pending refer to the open block, so a client that has seen a receipt reads a state that is at least as new.
// walletBarrier gives the same guarantee for the other methods.
type walletAPI struct {
	s       *soldNode
	final   *rpc.Client // the node's first server, which only knows final blocks
	limits  RPCConfig
	signer  gethtypes.Signer
	barrier *walletBarrier
	backlog *backlog
}

func (s *soldNode) openWalletServer(endpoint *RPCConfig) error {
	n := s.node
	anyHost, err := allowsAnyHost(s.cfg.Listen)
	if err != nil {
		return fmt.Errorf("preconfirmations.listen: %w", err)
	}
	server, limits, err := n.chain.NewServer(clientVersion, anyHost, endpoint)
	if err != nil {
		return err
	}
	s.server, s.wallet = server, &walletAPI{
		s:       s,
		final:   n.chain.Server.Client(),
		limits:  limits,
		signer:  gethtypes.LatestSigner(s.d.own().Config()),
		barrier: &walletBarrier{s: s.soldDeriver, pool: n.chain.TxPool(), timeout: limits.Timeout / 3},
		backlog: newBacklog(),
	}
	server.SetBarrier(s.wallet.barrier)
	return errors.Join(server.Offer("eth", syncingAPI{n}), server.Offer("eth", s.wallet),
		server.Offer("espresso", api{n}), server.Offer("espresso", promiseAPI{s}))
}

// decodeUntied decodes a transaction that can be sent by itself.
func decodeUntied(raw []byte) (*gethtypes.Transaction, error) {
	tx := new(gethtypes.Transaction)
	if err := tx.UnmarshalBinary(raw); err != nil {
		return nil, err
	}
	if _, tied := tie.Of(tx); tied {
		return nil, errors.New("the transaction is tied to others; send them together with " +
			"espresso_sendTiedTransactions, on the port for preconfirmations")
	}
	return tx, nil
}

// SendRawTransaction is eth_sendRawTransaction. It returns when the transaction is preconfirmed. If that fails for any
// reason, it submits the transaction publicly, so a preconfer cannot censor it.
func (w *walletAPI) SendRawTransaction(ctx context.Context, raw hexutil.Bytes) (hash common.Hash, err error) {
	tx, err := decodeUntied(raw)
	if err = cmp.Or(err, w.s.node.admit()); err != nil {
		return hash, err
	}
	isShown := func() bool { return w.barrier.show(ctx, 0, tx.Hash()) != nil }
	if isShown() {
		return tx.Hash(), nil
	}
	if len(raw) <= market.MaxBody {
		tx = cmp.Or(w.s.decoder.Decode(raw), tx) // so that the deriver does not check the signature again
	}
	from, err := gethtypes.Sender(w.signer, tx)
	if err != nil {
		return hash, fmt.Errorf("invalid sender: %w", err)
	}
	path := "preconfirmed"
	if w.preconfirm(ctx, tx) != nil {
		path, err = "public", w.submitPublicly(ctx, from, tx, raw)
	}
	if isShown() { // the preconfirmation can also have arrived after the timeout
		path, err = "preconfirmed", nil
	}
	if err != nil {
		return hash, err
	}
	w.s.sent.WithLabelValues(path).Inc()
	if len(w.pooled(from, tx.Nonce())) > 0 {
		w.backlog.add(from)
	}
	return tx.Hash(), nil
}

var errOnlyPublic = errors.New("the transaction cannot be preconfirmed")

// preconfirm forwards a transaction to the preconfer, and waits until the node has executed it.
func (w *walletAPI) preconfirm(ctx context.Context, tx *gethtypes.Transaction) error {
	raw, err := tx.MarshalBinary()
	txs := []payload.Transaction{{Namespace: w.s.node.genesis.Terms.Namespace, Data: raw}}
	// The pool's rules on replay protection and on the total fee protect the user, so they apply here too.
	if err != nil || !tx.Protected() || !w.isAffordable(tx) || len(market.EncodeBody(txs)) > market.MaxBody {
		return errOnlyPublic
	}
	return w.s.forward(ctx, txs, func() bool { return w.s.hasExecuted(0, tx.Hash()) })
}

func (w *walletAPI) isAffordable(tx *gethtypes.Transaction) bool {
	price, _ := tx.GasFeeCap().Float64()
	limit := w.s.node.chain.APIBackend.RPCTxFeeCap()
	return limit == 0 || price*float64(tx.Gas())/1e18 <= limit
}

// hasExecuted reports whether one of the chains has a preconfirmed or a final receipt for a transaction.
func (s *soldDeriver) hasExecuted(side int, hash common.Hash) bool {
	if s.show(side, hash) != nil {
		return true
	}
	_, tx := s.d.chains[side].GetCanonicalTransaction(hash)
	return tx != nil
}

// syncTimeout is how long eth_sendRawTransactionSync waits for a receipt by default.
const syncTimeout = 20 * time.Second

// SendRawTransactionSync is eth_sendRawTransactionSync (EIP-7966).
func (w *walletAPI) SendRawTransactionSync(ctx context.Context, raw hexutil.Bytes,
	timeoutMs *flexibleUint) (receipt any, err error) {
	hash, err := w.SendRawTransaction(ctx, raw)
	if err != nil {
		return nil, err
	}
	timeout := syncTimeout
	if timeoutMs != nil && *timeoutMs > 0 {
		timeout = time.Duration(min(uint64(*timeoutMs), uint64(w.limits.Timeout.Milliseconds()))) * time.Millisecond
	}
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	if w.s.await(limited, func() bool {
		if w.s.hasExecuted(0, hash) {
			receipt, err = w.GetTransactionReceipt(ctx, hash)
		}
		return receipt != nil || err != nil
	}) != nil {
		return nil, &rpcError{code: 4, data: hash, text: fmt.Sprintf("the transaction was added to the transaction "+
			"pool, but was not processed in %s", timeout)}
	}
	return receipt, err
}

// promiseAPI adds methods for preconfirmations to the namespace espresso.
type promiseAPI struct{ s *soldNode }

// SendTiedTransactions is espresso_sendTiedTransactions. It returns the hashes when all transactions are preconfirmed.
func (a promiseAPI) SendTiedTransactions(ctx context.Context, raws []hexutil.Bytes) ([]common.Hash, error) {
	chains := a.s.d.chains
	if len(raws) < 2 || len(raws) > len(chains) {
		return nil, fmt.Errorf("a tie has at least two transactions, and at most one for each of the %d partner "+
			"rollups", len(chains))
	}
	var txs []payload.Transaction
	var hashes []common.Hash
	var side int
	for i, raw := range raws {
		tx := new(gethtypes.Transaction)
		if err := tx.UnmarshalBinary(raw); err != nil {
			return nil, fmt.Errorf("transaction %d: %w", i+1, err)
		}
		side = slices.IndexFunc(chains, func(c derivedChain) bool { return c.Config().ChainID.Cmp(tx.ChainId()) == 0 })
		if _, tied := tie.Of(tx); side < 0 || !tied {
			return nil, fmt.Errorf("transaction %d is not tied, or is not for this rollup or a partner", i+1)
		}
		txs = append(txs, payload.Transaction{Namespace: chains[side].genesis.Terms.Namespace, Data: raw})
		hashes = append(hashes, tx.Hash())
	}
	if size := len(market.EncodeBody(txs)); size > market.MaxBody {
		return nil, fmt.Errorf("the transactions have %d bytes, and the limit for a tie is %d", size, market.MaxBody)
	}
	if err := a.s.node.admit(); err != nil {
		return nil, err
	}
	last := hashes[len(hashes)-1]
	executed := func() bool { return a.s.hasExecuted(side, last) }
	defer a.s.wallet.barrier.show(ctx, side, last)
	if executed() {
		return hashes, nil
	}
	if err := a.s.forward(ctx, txs, executed); err != nil {
		return nil, fmt.Errorf("the tied transactions were not preconfirmed: %w", err)
	}
	return hashes, nil
}

// GetPreconfirmation is espresso_getPreconfirmation. It returns the signed promise for a transaction, or null.
func (a promiseAPI) GetPreconfirmation(hash common.Hash) (*preconf.Response, error) {
	raw, err := a.s.promiseOf(hash)
	if raw == nil {
		return nil, err
	}
	return &preconf.Response{Preconfirmation: raw}, nil
}

// rpcError is a JSON-RPC error with a code and data.
type rpcError struct {
	code int
	text string
	data any
}

func (e *rpcError) Error() string { return e.text }

// ErrorCode implements rpc.Error.
func (e *rpcError) ErrorCode() int { return e.code }

// ErrorData implements rpc.DataError.
func (e *rpcError) ErrorData() any { return e.data }

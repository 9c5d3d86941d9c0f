package evmnode

import (
	"context"
	"errors"

	"github.com/ethereum/go-ethereum/common/math"
	"github.com/ethereum/go-ethereum/rpc"
)

var errPrivatePool = errors.New("pending transactions are private on this chain")

// hidePool keeps clients from reading pending transactions. A client that knows a transaction's hash can still look it
// up, because wallets do that, and because the hash of a signed transaction cannot be guessed.
func (n *Node) hidePool() error {
	// No transaction pays this tip, so the pending block stays empty, and the pending state equals the latest.
	return errors.Join(n.Miner().SetGasTip(math.MaxBig256), n.Server.Offer("txpool", privateTxPool{}),
		n.Server.Offer("eth", privateEth{}))
}

// privateTxPool replaces the methods of the txpool namespace that return transactions.
type privateTxPool struct{}

// Content rejects txpool_content.
func (privateTxPool) Content() error { return errPrivatePool }

// ContentFrom rejects txpool_contentFrom.
func (privateTxPool) ContentFrom(*any) error { return errPrivatePool }

// Inspect rejects txpool_inspect.
func (privateTxPool) Inspect() error { return errPrivatePool }

// privateEth replaces the methods of the eth namespace that reveal pending transactions or their hashes.
type privateEth struct{}

// NewPendingTransactionFilter rejects eth_newPendingTransactionFilter.
func (privateEth) NewPendingTransactionFilter(*any) error { return errPrivatePool }

// NewPendingTransactions rejects eth_subscribe("newPendingTransactions").
func (privateEth) NewPendingTransactions(context.Context, *any) (*rpc.Subscription, error) {
	return nil, errPrivatePool
}

// Resend rejects eth_resend, whose error would confirm a guess of a pending transaction.
func (privateEth) Resend(_, _, _ *any) error { return errPrivatePool }

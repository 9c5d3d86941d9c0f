package rollup

import (
	"context"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core"
	"github.com/ethereum/go-ethereum/core/state"
	"github.com/ethereum/go-ethereum/core/txpool"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
)

// submitPublicly adds a transaction to the pool if it is valid in the open block. The pool only knows final blocks, so
// submitPublicly waits for the open block if the pool cannot accept the transaction without it.
func (w *walletAPI) submitPublicly(ctx context.Context, from common.Address, tx *gethtypes.Transaction,
	raw hexutil.Bytes) error {
	db, open, err := w.validate(tx)
	if err != nil {
		return err
	}
	// From an account with delegated code (EIP-7702), the pool only accepts what it considers the next nonce.
	if db.GetCodeSize(from) == 0 || w.s.node.chain.TxPool().Nonce(from) >= db.GetNonce(from) {
		err := w.final.CallContext(ctx, nil, "eth_sendRawTransaction", raw)
		if err == nil || !strings.Contains(err.Error(), core.ErrInsufficientFunds.Error()) {
			return err
		}
	}
	if err := w.barrier.awaitBlock(ctx, number(open)); err != nil {
		return fmt.Errorf("the transaction was not submitted, because it depends on block %d, which is not final yet; "+
			"send it again", number(open))
	}
	if err := w.barrier.syncPool(); err != nil {
		return err
	}
	if _, _, err := w.validate(tx); err != nil {
		return err
	}
	return w.final.CallContext(ctx, nil, "eth_sendRawTransaction", raw)
}

// validate applies the pool's rules for nonces and balances to the open block. It returns that block and its state.
func (w *walletAPI) validate(tx *gethtypes.Transaction) (*state.StateDB, *gethtypes.Header, error) {
	db, open, err := w.s.latest()
	if err != nil {
		return nil, nil, err
	}
	return db, open, txpool.ValidateTransactionWithState(tx, w.signer, &txpool.ValidationOptionsWithState{
		State:        db,
		ExistingCost: func(common.Address, uint64) *big.Int { return nil }, // the sum omits a replaced transaction
		ExistingExpenditure: func(from common.Address) *big.Int {
			sum := new(big.Int)
			for _, earlier := range w.pooled(from, db.GetNonce(from)) {
				if earlier.Nonce() < tx.Nonce() {
					sum.Add(sum, earlier.Cost())
				}
			}
			return sum
		},
	})
}

// pooled returns an account's transactions in the pool, from the given nonce on, in nonce order.
func (w *walletAPI) pooled(account common.Address, nonce uint64) []*gethtypes.Transaction {
	pending, queued := w.s.node.chain.TxPool().ContentFrom(account)
	return slices.DeleteFunc(slices.Concat(pending, queued),
		func(tx *gethtypes.Transaction) bool { return tx.Nonce() < nonce })
}

// isReplaced reports whether the pool still holds a transaction whose nonce another one has used in the open block.
func (w *walletAPI) isReplaced(hash common.Hash) bool {
	tx := w.s.node.chain.TxPool().Get(hash)
	if tx == nil {
		return false
	}
	from, senderErr := gethtypes.Sender(w.signer, tx)
	db, _, err := w.s.latest()
	return senderErr == nil && err == nil && tx.Nonce() < db.GetNonce(from) && !w.s.hasExecuted(0, hash)
}

package rollup

import (
	"context"
	"fmt"
	"math/big"
	"strings"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
)

// NewTransfer returns an unsigned transaction that moves ETH on a rollup. It has the account's next nonce, and a fee
// cap that still suffices after a few full blocks.
func NewTransfer(ctx context.Context, chain *ethclient.Client, from, to common.Address,
	amount *big.Int) (*gethtypes.Transaction, error) {
	nonce, err := chain.PendingNonceAt(ctx, from)
	if err != nil {
		return nil, fmt.Errorf("read the nonce of %s: %w", from, err)
	}
	return newTransfer(ctx, chain, nonce, from, to, amount)
}

// NewForcedTransfer is like NewTransfer, for a transaction that is sent through the inbox on Ethereum. Its nonce
// ignores pending transactions, because those may be the ones that the sequencer censors.
func NewForcedTransfer(ctx context.Context, chain *ethclient.Client, from, to common.Address,
	amount *big.Int) (*gethtypes.Transaction, error) {
	nonce, err := chain.NonceAt(ctx, from, nil)
	if err != nil {
		return nil, fmt.Errorf("read the nonce of %s: %w", from, err)
	}
	return newTransfer(ctx, chain, nonce, from, to, amount)
}

func newTransfer(ctx context.Context, chain *ethclient.Client, nonce uint64, from, to common.Address,
	amount *big.Int) (*gethtypes.Transaction, error) {
	id, err := chain.ChainID(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the rollup's chain id: %w", err)
	}
	gas, err := chain.EstimateGas(ctx, ethereum.CallMsg{From: from, To: &to, Value: amount})
	if err != nil {
		return nil, fmt.Errorf("%s cannot send %s wei to %s: %w", from, amount, to, err)
	}
	tip, err := chain.SuggestGasTipCap(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the suggested tip: %w", err)
	}
	head, err := chain.HeaderByNumber(ctx, nil)
	if err != nil {
		return nil, fmt.Errorf("read the base fee: %w", err)
	}
	feeCap := new(big.Int).Add(tip, new(big.Int).Lsh(head.BaseFee, 1))
	return gethtypes.NewTx(&gethtypes.DynamicFeeTx{
		ChainID:   id,
		Nonce:     nonce,
		GasTipCap: tip,
		GasFeeCap: feeCap,
		Gas:       gas,
		To:        &to,
		Value:     amount,
	}), nil
}

// SendTransfer prepares, signs and sends a transfer. It retries a few times if the nonce is too low, because a node
// that has just started may not have processed the account's latest transactions yet.
func SendTransfer(ctx context.Context, chain *ethclient.Client, from, to common.Address, amount *big.Int,
	sign func(*gethtypes.Transaction) (*gethtypes.Transaction, error)) (*gethtypes.Transaction, error) {
	const tries = 10
	for n := 1; ; n++ {
		tx, err := NewTransfer(ctx, chain, from, to, amount)
		if err != nil {
			return nil, err
		}
		if tx, err = sign(tx); err != nil {
			return nil, err
		}
		err = chain.SendTransaction(ctx, tx)
		switch {
		case err == nil:
			return tx, nil
		case n == tries || !strings.Contains(err.Error(), core.ErrNonceTooLow.Error()):
			return nil, fmt.Errorf("send: %w", err)
		}
	}
}

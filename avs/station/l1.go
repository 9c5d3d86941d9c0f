package station

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/failover"
)

// Endpoint is what the programs read of one Ethereum node; *ethclient.Client has it.
type Endpoint interface {
	bind.ContractCaller
	bind.BlockHashContractCaller
	HeaderByNumber(ctx context.Context, number *big.Int) (*types.Header, error)
	NonceAt(ctx context.Context, account common.Address, number *big.Int) (uint64, error)
	PendingNonceAt(ctx context.Context, account common.Address) (uint64, error)
	TransactionReceipt(ctx context.Context, tx common.Hash) (*types.Receipt, error)
	FilterLogs(ctx context.Context, q ethereum.FilterQuery) ([]types.Log, error)
}

// L1 reads from one of several endpoints: the one that answered last, and when that fails, the others in turn. What is
// read here decides only when to pay: what must be believed is checked by the contracts.
//
// Deprecated: use ethclient.NewClient with the RPC of an ethrpc.Pool.
type L1 struct {
	group *failover.Group[Endpoint]
}

// NewL1 asks nobody anything. Patience is how long one endpoint may take; 0 is 3 s.
//
// Deprecated: use ethrpc.NewPool.
func NewL1(patience time.Duration, ends ...Endpoint) (*L1, error) {
	if len(ends) == 0 {
		return nil, errors.New("no Ethereum endpoint was given")
	}
	if patience == 0 {
		patience = 3 * time.Second
	}
	members := make([]*failover.Member[Endpoint], len(ends))
	for i, e := range ends {
		members[i] = &failover.Member[Endpoint]{Name: fmt.Sprint("endpoint ", i+1), Endpoint: e}
	}
	return &L1{group: failover.New(failover.Options{Timeout: patience}, members...)}, nil
}

// firstAnswer tries the endpoints until one responds. A revert counts as a response.
func firstAnswer[T any](ctx context.Context, l *L1, ask func(context.Context, Endpoint) (T, error)) (T, error) {
	var reverted error
	v, err := failover.First(ctx, l.group, func(ctx context.Context, e Endpoint) (T, error) {
		v, err := ask(ctx, e)
		if poster.Reverts(err) {
			reverted, err = err, nil
		}
		return v, err
	})
	if reverted != nil {
		return v, reverted
	}
	return v, err
}

// CodeAt implements bind.ContractCaller.
func (l *L1) CodeAt(ctx context.Context, a common.Address, n *big.Int) ([]byte, error) {
	return firstAnswer(ctx, l, func(ctx context.Context, e Endpoint) ([]byte, error) { return e.CodeAt(ctx, a, n) })
}

// CallContract implements bind.ContractCaller.
func (l *L1) CallContract(ctx context.Context, call ethereum.CallMsg, n *big.Int) ([]byte, error) {
	return firstAnswer(ctx, l, func(ctx context.Context, e Endpoint) ([]byte, error) {
		return e.CallContract(ctx, call, n)
	})
}

// CodeAtHash implements bind.BlockHashContractCaller.
func (l *L1) CodeAtHash(ctx context.Context, a common.Address, h common.Hash) ([]byte, error) {
	return firstAnswer(ctx, l, func(ctx context.Context, e Endpoint) ([]byte, error) { return e.CodeAtHash(ctx, a, h) })
}

// CallContractAtHash implements bind.BlockHashContractCaller.
func (l *L1) CallContractAtHash(ctx context.Context, call ethereum.CallMsg, h common.Hash) ([]byte, error) {
	return firstAnswer(ctx, l, func(ctx context.Context, e Endpoint) ([]byte, error) {
		return e.CallContractAtHash(ctx, call, h)
	})
}

// HeaderByNumber fails over.
func (l *L1) HeaderByNumber(ctx context.Context, n *big.Int) (*types.Header, error) {
	return firstAnswer(ctx, l, func(ctx context.Context, e Endpoint) (*types.Header, error) {
		return e.HeaderByNumber(ctx, n)
	})
}

// NonceAt fails over.
func (l *L1) NonceAt(ctx context.Context, a common.Address, n *big.Int) (uint64, error) {
	return firstAnswer(ctx, l, func(ctx context.Context, e Endpoint) (uint64, error) { return e.NonceAt(ctx, a, n) })
}

// PendingNonceAt fails over.
func (l *L1) PendingNonceAt(ctx context.Context, a common.Address) (uint64, error) {
	return firstAnswer(ctx, l, func(ctx context.Context, e Endpoint) (uint64, error) {
		return e.PendingNonceAt(ctx, a)
	})
}

// TransactionReceipt asks all in turn: one that lags does not know a receipt that another one has.
func (l *L1) TransactionReceipt(ctx context.Context, tx common.Hash) (*types.Receipt, error) {
	return firstAnswer(ctx, l, func(ctx context.Context, e Endpoint) (*types.Receipt, error) {
		return e.TransactionReceipt(ctx, tx)
	})
}

// FilterLogs fails over.
func (l *L1) FilterLogs(ctx context.Context, q ethereum.FilterQuery) ([]types.Log, error) {
	return firstAnswer(ctx, l, func(ctx context.Context, e Endpoint) ([]types.Log, error) {
		return e.FilterLogs(ctx, q)
	})
}

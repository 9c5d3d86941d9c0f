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

// Endpoint is the part of an Ethereum client that the aggregator and the slasher read from. *ethclient.Client
// implements it.
type Endpoint interface {
	bind.ContractCaller
	bind.BlockHashContractCaller
	HeaderByNumber(ctx context.Context, number *big.Int) (*types.Header, error)
	NonceAt(ctx context.Context, account common.Address, number *big.Int) (uint64, error)
	PendingNonceAt(ctx context.Context, account common.Address) (uint64, error)
	TransactionReceipt(ctx context.Context, tx common.Hash) (*types.Receipt, error)
	FilterLogs(ctx context.Context, q ethereum.FilterQuery) ([]types.Log, error)
}

// L1 fails over between several endpoints, starting with the one that last responded. It trusts the first response.
// That is safe for deciding when to send a transaction, because the contracts verify everything else.
//
// Deprecated: use ethclient.NewClient with the RPC of an ethrpc.Pool.
type L1 struct {
	group *failover.Group[Endpoint]
}

// NewL1 returns an L1 without contacting the endpoints. timeout applies to each endpoint, and defaults to 3 seconds.
//
// Deprecated: use ethrpc.NewPool.
func NewL1(timeout time.Duration, ends ...Endpoint) (*L1, error) {
	if len(ends) == 0 {
		return nil, errors.New("no Ethereum endpoint was given")
	}
	if timeout == 0 {
		timeout = 3 * time.Second
	}
	members := make([]*failover.Member[Endpoint], len(ends))
	for i, e := range ends {
		members[i] = &failover.Member[Endpoint]{Name: fmt.Sprint("endpoint ", i+1), Endpoint: e}
	}
	return &L1{group: failover.New(failover.Options{Timeout: timeout}, members...)}, nil
}

// firstResponse tries the endpoints until one responds. A revert counts as a response.
func firstResponse[T any](ctx context.Context, l *L1, request func(context.Context, Endpoint) (T, error)) (T, error) {
	var reverted error
	v, err := failover.First(ctx, l.group, func(ctx context.Context, e Endpoint) (T, error) {
		v, err := request(ctx, e)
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
	return firstResponse(ctx, l, func(ctx context.Context, e Endpoint) ([]byte, error) { return e.CodeAt(ctx, a, n) })
}

// CallContract implements bind.ContractCaller.
func (l *L1) CallContract(ctx context.Context, call ethereum.CallMsg, n *big.Int) ([]byte, error) {
	return firstResponse(ctx, l, func(ctx context.Context, e Endpoint) ([]byte, error) {
		return e.CallContract(ctx, call, n)
	})
}

// CodeAtHash implements bind.BlockHashContractCaller.
func (l *L1) CodeAtHash(ctx context.Context, a common.Address, h common.Hash) ([]byte, error) {
	return firstResponse(ctx, l, func(ctx context.Context, e Endpoint) ([]byte, error) {
		return e.CodeAtHash(ctx, a,
			h)
	})
}

// CallContractAtHash implements bind.BlockHashContractCaller.
func (l *L1) CallContractAtHash(ctx context.Context, call ethereum.CallMsg, h common.Hash) ([]byte, error) {
	return firstResponse(ctx, l, func(ctx context.Context, e Endpoint) ([]byte, error) {
		return e.CallContractAtHash(ctx, call, h)
	})
}

// HeaderByNumber returns a header from the first endpoint that responds.
func (l *L1) HeaderByNumber(ctx context.Context, n *big.Int) (*types.Header, error) {
	return firstResponse(ctx, l, func(ctx context.Context, e Endpoint) (*types.Header, error) {
		return e.HeaderByNumber(ctx, n)
	})
}

// NonceAt returns an account's nonce from the first endpoint that responds.
func (l *L1) NonceAt(ctx context.Context, a common.Address, n *big.Int) (uint64, error) {
	return firstResponse(ctx, l, func(ctx context.Context, e Endpoint) (uint64, error) { return e.NonceAt(ctx, a, n) })
}

// PendingNonceAt returns an account's pending nonce from the first endpoint that responds.
func (l *L1) PendingNonceAt(ctx context.Context, a common.Address) (uint64, error) {
	return firstResponse(ctx, l, func(ctx context.Context, e Endpoint) (uint64, error) {
		return e.PendingNonceAt(ctx, a)
	})
}

// TransactionReceipt tries each endpoint in turn, because one that lags may not have the receipt yet.
func (l *L1) TransactionReceipt(ctx context.Context, tx common.Hash) (*types.Receipt, error) {
	return firstResponse(ctx, l, func(ctx context.Context, e Endpoint) (*types.Receipt, error) {
		return e.TransactionReceipt(ctx, tx)
	})
}

// FilterLogs returns logs from the first endpoint that responds.
func (l *L1) FilterLogs(ctx context.Context, q ethereum.FilterQuery) ([]types.Log, error) {
	return firstResponse(ctx, l, func(ctx context.Context, e Endpoint) ([]types.Log, error) {
		return e.FilterLogs(ctx, q)
	})
}

package evmnode

import (
	"context"
	"errors"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/rpc"
)

// sendAPI is the part of go-ethereum's API that adds signed transactions to the pool.
type sendAPI interface {
	SendRawTransaction(ctx context.Context, raw hexutil.Bytes) (common.Hash, error)
	SendRawTransactionSync(ctx context.Context, raw hexutil.Bytes, timeoutMs *uint64) (map[string]any, error)
}

// checkedSend applies Settings.CheckTransaction before go-ethereum's own rules.
type checkedSend struct {
	geth  sendAPI
	check func(raw []byte) error
}

// offerCheckedSend replaces the methods of sendAPI. It returns an error if none of the services has them.
func (s *Server) offerCheckedSend(apis []rpc.API, check func(raw []byte) error) error {
	for _, api := range apis {
		if geth, ok := api.Service.(sendAPI); ok {
			return s.Offer("eth", checkedSend{geth, check})
		}
	}
	return errors.New("go-ethereum's methods for sending transactions have changed")
}

// SendRawTransaction is eth_sendRawTransaction.
func (c checkedSend) SendRawTransaction(ctx context.Context, raw hexutil.Bytes) (common.Hash, error) {
	if err := c.check(raw); err != nil {
		return common.Hash{}, err
	}
	return c.geth.SendRawTransaction(ctx, raw)
}

// SendRawTransactionSync is eth_sendRawTransactionSync.
func (c checkedSend) SendRawTransactionSync(ctx context.Context, raw hexutil.Bytes,
	timeoutMs *uint64) (map[string]any, error) {
	if err := c.check(raw); err != nil {
		return nil, err
	}
	return c.geth.SendRawTransactionSync(ctx, raw, timeoutMs)
}

package chaintest

import (
	"bytes"
	"context"
	"errors"
	"math/big"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/ethclient"
)

// CappedClient is a client whose provider does not allow enough gas for EigenLayer's getMembers, as is common for a
// large operator set.
type CappedClient struct{ *ethclient.Client }

// CallContract implements bind.ContractCaller.
func (c CappedClient) CallContract(ctx context.Context, call ethereum.CallMsg, block *big.Int) ([]byte, error) {
	if bytes.HasPrefix(call.Data, crypto.Keccak256([]byte("getMembers((address,uint32))"))[:4]) {
		return nil, errors.New("out of gas")
	}
	return c.Client.CallContract(ctx, call, block)
}

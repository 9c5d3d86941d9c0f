package remote

import (
	"context"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
)

// ErrForeignBlockNumber means that contracts on the second chain see the block numbers of another chain, as on
// Arbitrum. An aggregator could then not find the block in which the light client was last updated.
var ErrForeignBlockNumber = errors.New("this chain is not supported, because block.number in its contracts is not " +
	"the number that its RPC reports")

// returnBlockNumber is creation code that returns block.number: NUMBER, PUSH0, MSTORE, PUSH1 32, PUSH0, RETURN.
var returnBlockNumber = []byte{0x43, 0x5f, 0x52, 0x60, 0x20, 0x5f, 0xf3}

// CheckChain returns ErrForeignBlockNumber unless the chain's contracts and its RPC agree on the block number.
func CheckChain(ctx context.Context, chain deploy.Backend) error {
	number, err := chain.BlockNumber(ctx)
	if err != nil {
		return fmt.Errorf("read the second chain's block number: %w", err)
	}
	head := new(big.Int).SetUint64(number)
	result, err := chain.CallContract(ctx, ethereum.CallMsg{Data: returnBlockNumber}, head)
	if err != nil {
		return fmt.Errorf("read block.number on the second chain: %w", err)
	}
	if len(result) != common.HashLength {
		return fmt.Errorf("read block.number on the second chain: the call returned %d bytes", len(result))
	}
	// A node may execute a call as part of the block that follows the requested one.
	if seen := new(big.Int).SetBytes(result); new(big.Int).Sub(seen, head).CmpAbs(common.Big1) > 0 {
		return fmt.Errorf("%w: it is %v in block %v", ErrForeignBlockNumber, seen, head)
	}
	return nil
}

package remote

import (
	"context"
	"errors"
	"math/big"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
)

// offsetChain is like Arbitrum, whose RPC reports far higher block numbers than its contracts see.
type offsetChain struct {
	deploy.Backend
	offset uint64
}

func (c offsetChain) BlockNumber(ctx context.Context) (uint64, error) {
	number, err := c.Backend.BlockNumber(ctx)
	return number + c.offset, err
}

func (c offsetChain) CallContract(ctx context.Context, call ethereum.CallMsg, block *big.Int) ([]byte, error) {
	return c.Backend.CallContract(ctx, call, new(big.Int).SetUint64(block.Uint64()-c.offset))
}

func TestDeployRejectsAChainWithForeignBlockNumbers(t *testing.T) {
	l1 := devl1test.Start(t, devl1.Config{BlockTime: -1})
	if err := errors.Join(l1.Mine(5), CheckChain(t.Context(), l1.Client())); err != nil {
		t.Fatal(err)
	}
	trusted, chain, from := &Trusted{Window: 1000}, offsetChain{l1.Client(), 1e6}, l1.Account(0).Address
	_, err := trusted.Deploy(t.Context(), chain, from, from, time.Hour)
	_, strictErr := trusted.DeployStrict(t.Context(), chain, from, from, time.Hour)
	if !errors.Is(err, ErrForeignBlockNumber) || !errors.Is(strictErr, ErrForeignBlockNumber) {
		t.Errorf("got %v and %v, want ErrForeignBlockNumber", err, strictErr)
	}
}

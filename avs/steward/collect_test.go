package steward_test

import (
	"context"
	"errors"
	"math/big"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyManager"
	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/steward"
)

// core is a fake StrategyManager with two slashes. Before version 1.13, EigenLayer releases slashed stake without a
// delay, and has no getter for that delay.
type core struct {
	deploy.Backend // No other method is called.
	old            bool
}

func (c core) BlockNumber(context.Context) (uint64, error) { return 100, nil }

func (c core) CallContract(_ context.Context, call ethereum.CallMsg, _ *big.Int) ([]byte, error) {
	contract, err := StrategyManager.StrategyManagerMetaData.GetAbi()
	if err != nil {
		return nil, err
	}
	method, err := contract.MethodById(call.Data)
	if err != nil {
		return nil, err
	}
	switch {
	case method.Name == "getPendingSlashIds":
		return method.Outputs.Pack([]*big.Int{big.NewInt(1), big.NewInt(2)})
	case method.Name == "getSlashResolutionBlock" && !c.old:
		in, err := method.Inputs.Unpack(call.Data[4:])
		if err != nil {
			return nil, err
		}
		id, _ := in[1].(*big.Int)
		return method.Outputs.Pack(uint32(90 * id.Uint64()))
	}
	return nil, errors.New("execution reverted")
}

func TestCollectSupportsOldAndNewEigenLayer(t *testing.T) {
	for name, c := range map[string]struct {
		old            bool
		steps, waiting int
		until          uint64
	}{
		"EigenLayer 1.12": {true, 2, 0, 0},
		"EigenLayer 1.13": {false, 1, 1, 181},
	} {
		d := &deploy.Deployment{EspressoAVS: common.Address{1}}
		steps, waiting, until, err := steward.Collect(t.Context(), core{old: c.old}, d)
		if err != nil || len(steps) != c.steps || waiting != c.waiting || until != c.until {
			t.Errorf("%s: %d steps, %d wait until %d, %v", name, len(steps), waiting, until, err)
		}
	}
}

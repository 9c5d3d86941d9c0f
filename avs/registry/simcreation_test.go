package registry_test

import (
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/core/vm"
	"github.com/ethereum/go-ethereum/core/vm/runtime"
	"github.com/holiman/uint256"
)

// create runs creation code in a real EVM, in which the simulated contracts are precompiles.
func (s *simRPC) create(b *simBlock, code []byte, bad *fault) (any, error) {
	cfg := new(runtime.Config)
	if _, _, err := runtime.Execute(nil, nil, cfg); err != nil { // This fills in the defaults and an empty state.
		return nil, err
	}
	contracts := vm.PrecompiledContracts{}
	for _, address := range []common.Address{s.d.AllocationManager, s.d.KeyRegistrar, s.d.EspressoAVS} {
		contracts[address] = simContract(func(input []byte) (any, error) { return s.call(b, address, input, bad) })
	}
	evm := runtime.NewEnv(cfg)
	evm.SetPrecompiles(contracts)
	output, _, _, err := evm.Create(common.Address{}, code, vm.NewGasBudget(10_000_000, 0), new(uint256.Int))
	return hexutil.Bytes(output), err
}

type simContract func(input []byte) (any, error)

func (simContract) Name() string              { return "simulated" }
func (simContract) RequiredGas([]byte) uint64 { return 0 }

func (c simContract) Run(input []byte) ([]byte, error) {
	result, err := c(input)
	data, _ := result.(hexutil.Bytes)
	return data, err
}

package restaking

import (
	"context"
	"errors"
	"io"
	"math/big"

	"github.com/Layr-Labs/eigensdk-go/chainio/clients/elcontracts"
	allocationmanager "github.com/Layr-Labs/eigensdk-go/contracts/bindings/AllocationManager"
	permissioncontroller "github.com/Layr-Labs/eigensdk-go/contracts/bindings/PermissionController"
	rewardscoordinator "github.com/Layr-Labs/eigensdk-go/contracts/bindings/RewardsCoordinator"
	"github.com/Layr-Labs/eigensdk-go/logging"
	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
)

// reader returns eigensdk-go's reader for allocations, permissions and rewards.
func (a *Account) reader() (*elcontracts.ChainReader, error) {
	d, chain := a.Deployment, pinned{a.Chain, a.At.BlockNumber}
	rewards, err1 := rewardscoordinator.NewContractRewardsCoordinator(d.RewardsCoordinator, chain)
	allocations, err2 := allocationmanager.NewContractAllocationManager(d.AllocationManager, chain)
	permissions, err3 := permissioncontroller.NewContractPermissionController(d.PermissionController, chain)
	if err := errors.Join(err1, err2, err3); err != nil {
		return nil, err
	}
	silent := logging.NewJsonSLogger(io.Discard, nil)
	return elcontracts.NewChainReader(nil, nil, nil, rewards, allocations, permissions, silent, nil), nil
}

// pinned executes every call at one block. The SDK's reader would use the latest block, which behind a load balancer
// can be older than the transaction that was just sent.
type pinned struct {
	bind.ContractBackend
	block *big.Int
}

func (p pinned) CallContract(ctx context.Context, call ethereum.CallMsg, _ *big.Int) ([]byte, error) {
	return p.ContractBackend.CallContract(ctx, call, p.block)
}

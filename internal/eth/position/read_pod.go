package position

import (
	"context"
	"math/big"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPod"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPodManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/eth/gaslimit"
)

// Balances reads the ETH of accounts. *ethclient.Client implements it.
type Balances interface {
	BalanceAt(ctx context.Context, account common.Address, block *big.Int) (*big.Int, error)
}

// Details adds the EigenPod and the recent slashes to a position. Plans do not need them.
func (r *Reader) Details(p *Position, balances Balances) error {
	if err := r.readPod(p, balances); err != nil {
		return err
	}
	p.Gloas = get(r, "the latest block", func(opts *bind.CallOpts) (bool, error) {
		head, err := r.chain.HeaderByNumber(opts.Context, opts.BlockNumber)
		return err == nil && gaslimit.IsAmsterdam(head), err // Both forks begin at the same time.
	})
	r.readSlashes(p)
	return r.err
}

func (r *Reader) readPod(p *Position, balances Balances) error {
	if r.deployment.EigenPodManager == (common.Address{}) {
		return nil
	}
	manager, err := EigenPodManager.NewEigenPodManagerCaller(r.deployment.EigenPodManager, r.chain)
	if err != nil {
		return err
	}
	address := get1(r, "EigenPodManager.ownerToPod", manager.OwnerToPod, r.operator)
	if address == (common.Address{}) {
		return r.err
	}
	pod, err := EigenPod.NewEigenPodCaller(address, r.chain)
	if err != nil {
		return err
	}
	gwei := get(r, "EigenPod.withdrawableRestakedExecutionLayerGwei", pod.WithdrawableRestakedExecutionLayerGwei)
	p.Pod = &Pod{
		Address:    address,
		Validators: orZero(get(r, "EigenPod.activeValidatorCount", pod.ActiveValidatorCount)).Uint64(),
		Balance: Amount{get(r, "the pod's ether", func(opts *bind.CallOpts) (*big.Int, error) {
			return balances.BalanceAt(opts.Context, address, opts.BlockNumber)
		})},
		Payable:        Amount{scale(big.NewInt(1e9), gwei, 1)},
		OpenCheckpoint: get(r, "EigenPod.currentCheckpointTimestamp", pod.CurrentCheckpointTimestamp) != 0,
	}
	return r.err
}

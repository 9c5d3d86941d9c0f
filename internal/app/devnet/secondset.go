package devnet

import (
	"context"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/IStrategy"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

// mintForSecondSet gives the account in keys/operator.json tokens that it can stake in the AVS's second operator set
// (set 1). It does nothing if the token has a supply already, which includes devnets of earlier releases, where both
// sets have the same token.
func (d *Network) mintForSecondSet(ctx context.Context) error {
	if len(d.deployment.Redistributing) == 0 {
		return nil
	}
	opts := &bind.CallOpts{Context: ctx}
	strategy, err := IStrategy.NewIStrategyCaller(d.deployment.Redistributing[0], d.l1.Client())
	if err != nil {
		return err
	}
	address, err := strategy.UnderlyingToken(opts)
	if err != nil {
		return err
	}
	token, err := bindings.NewDevToken(address, d.l1.Client())
	if err != nil {
		return err
	}
	if supply, err := token.TotalSupply(opts); err != nil || supply.Sign() > 0 {
		return err
	}
	signer, err := d.l1.Signer(accountDeployer)
	if err != nil {
		return err
	}
	signer.Context = ctx
	if _, err := token.Mint(signer, d.l1.Account(accountSpare).Address, stakeOf(0)); err != nil {
		return err
	}
	return waitUntil(ctx, d.waitTimeout(), func() (bool, error) {
		supply, err := token.TotalSupply(opts)
		return err == nil && supply.Sign() > 0, err
	})
}

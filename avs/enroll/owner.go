package enroll

import (
	"context"
	"fmt"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/core/bls"
)

// OwnerOf returns the operator that registered a key with the AVS, even if it has since left. It returns the zero
// address if the key is not registered.
func OwnerOf(ctx context.Context, c bind.ContractCaller, d *deploy.Deployment,
	key *bls.PublicKey) (common.Address, error) {
	registrar, err := KeyRegistrar.NewKeyRegistrarCaller(d.KeyRegistrar, c)
	if err != nil {
		return common.Address{}, err
	}
	owner, _, err := registrar.GetOperatorFromSigningKey(&bind.CallOpts{Context: ctx},
		KeyRegistrar.OperatorSet{Avs: d.EspressoAVS}, keyData(key))
	if err != nil {
		return common.Address{}, fmt.Errorf("look up the key's operator: %w", err)
	}
	return owner, nil
}

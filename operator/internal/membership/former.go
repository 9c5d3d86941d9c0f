package membership

import (
	"context"
	"fmt"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
)

// FormerSource is an L1 that remembers the keys of operators that have left.
type FormerSource interface {
	// FormerOwner returns the operator that last joined with a key, if the finalized stake table no longer has that
	// operator. Otherwise it returns the zero address.
	FormerOwner(ctx context.Context, key *bls.PublicKey) (types.Address, error)
}

// FormerOwner implements the method of FormerSource for a deployment.
func FormerOwner(ctx context.Context, c *chain.Chain, d *deployment.Deployment,
	key *bls.PublicKey) (types.Address, error) {
	at, err := c.Finalized(ctx)
	if err != nil {
		return types.Address{}, err
	}
	owner, err := joinedWith(ctx, c.At(at), d, key)
	if err != nil || owner == (types.Address{}) {
		return types.Address{}, err
	}
	table, err := registry.ReadTable(ctx, c, d, at)
	if err != nil || keyOf(owner, table.Members) != nil {
		return types.Address{}, err
	}
	return owner, nil
}

// joinedWith returns the operator that last joined with a key, or the zero address. Both contracts keep their entries
// after an operator has left.
func joinedWith(ctx context.Context, v chain.View, d *deployment.Deployment,
	key *bls.PublicKey) (types.Address, error) {
	registrar, err := KeyRegistrar.NewKeyRegistrarCaller(d.KeyRegistrar, v)
	if err != nil {
		return types.Address{}, err
	}
	avs, err := bindings.NewEspressoAVSCaller(d.EspressoAVS, v)
	if err != nil {
		return types.Address{}, err
	}
	options, g1, g2 := &bind.CallOpts{Context: ctx}, key.G1(), key.G2()
	owner, _, err := registrar.GetOperatorFromSigningKey(options, KeyRegistrar.OperatorSet{Avs: d.EspressoAVS},
		slices.Concat(g1[:], g2[:]))
	if err != nil {
		return types.Address{}, fmt.Errorf("look up the key's operator: %w", err)
	}
	joined, err := avs.CurrentKey(options, owner)
	if err != nil {
		return types.Address{}, fmt.Errorf("read the key of operator %s: %w", owner, err)
	}
	if types.Hash(joined) != key.Hash() { // The operator has not joined yet, or has joined again with a different key.
		return types.Address{}, nil
	}
	return types.Address(owner), nil
}

package daemon

import (
	"context"
	"errors"
	"fmt"
	"io/fs"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

var errMayHaveSigned = errors.New("no slashing protection database was created, because the key may have signed: it " +
	"has been registered, and the chain has started. Start the node without this step (in Helm, set " +
	"keys.initVault=false). It then votes after it has recovered, which needs a running chain " +
	"(docs/operators/containers.md)")

// InitVault creates the slashing protection database for the key of an operator's configuration. It returns false if
// the key already has one.
//
// An empty database allows any signature, and an empty directory looks the same whether the key is new or its database
// was lost. InitVault therefore returns an error unless Ethereum shows that the key cannot have signed.
func InitVault(ctx context.Context, cfg operator.Config) (created bool, err error) {
	if cfg.Signer.Set() {
		return false, errors.New("this node uses a remote signer, which has the slashing protection database")
	}
	d, err := deploy.Load(cfg.Deployment)
	if err != nil {
		return false, err
	}
	password, err := keystore.ReadPasswordFile(cfg.Key.PasswordFile)
	if err != nil {
		return false, err
	}
	key, err := keystore.LoadBLS(cfg.Key.Keystore, password)
	if err != nil {
		return false, err
	}
	if _, err := vault.Inspect(cfg.Key.Vault); !errors.Is(err, fs.ErrNotExist) {
		return false, vault.Check(cfg.Key.Vault, key.Public(), d.Domain())
	}
	l1, err := chain.New(chain.Config{URLs: cfg.L1RPC, ChainID: d.ChainID, Log: zerolog.Nop()})
	if err != nil {
		return false, err
	}
	defer l1.Close()
	if err := checkNeverSigned(ctx, l1, d, key.Public()); err != nil {
		return false, err
	}
	if err := vault.Init(cfg.Key.Vault, key, d.Domain()); err != nil {
		return false, err
	}
	return true, nil
}

// checkNeverSigned returns nil if the key has never been registered, or if the chain has not started. KeyRegistrar
// remembers a key even after its operator has left.
//
// It reads the latest block, because an endpoint that is behind would report a key as new. A reorg cannot hide a
// signature, because a key only signs after Ethereum has finalized both its registration and the start.
func checkNeverSigned(ctx context.Context, l1 *chain.Chain, d *deploy.Deployment, key *bls.PublicKey) error {
	head, err := currentHead(ctx, l1)
	if err != nil {
		return fmt.Errorf("check on Ethereum that the key is new: %w", err)
	}
	// A light client that has replaced the first one could look as if it had not started.
	err = l1.Each(ctx, func(ctx context.Context, client *ethclient.Client) error { return d.Verify(ctx, client) })
	if err != nil {
		return err
	}
	registrar, err := KeyRegistrar.NewKeyRegistrarCaller(d.KeyRegistrar, l1.At(head))
	if err != nil {
		return err
	}
	point := key.G1()
	registered, err := registrar.IsKeyGloballyRegistered(&bind.CallOpts{Context: ctx}, types.Keccak(point[:]))
	if err != nil {
		return fmt.Errorf("read whether the key has been registered: %w", err)
	}
	if !registered {
		return nil
	}
	switch _, err := registry.LightClient(ctx, l1, d, head); {
	case errors.Is(err, registry.ErrNotStarted):
		return nil
	case err != nil:
		return err
	}
	return errMayHaveSigned
}

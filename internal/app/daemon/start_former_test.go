package daemon

import (
	"context"
	"path/filepath"
	"testing"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/vault"
)

// flakyLookup is an L1 on which the first lookups of a former operator fail.
type flakyLookup struct {
	operator.Ethereum
	failures int
}

func (l *flakyLookup) FormerOwner(ctx context.Context, key *bls.PublicKey) (types.Address, error) {
	if l.failures--; l.failures >= 0 {
		return types.Address{}, chain.ErrUnavailable
	}
	return l.Ethereum.FormerOwner(ctx, key)
}

// deregister removes an account's operator from the finalized stake table, and returns its key.
func (f startFixture) deregister(t *testing.T, account int) *bls.SecretKey {
	manager, err := AllocationManager.NewAllocationManagerTransactor(f.Deployment.AllocationManager, f.L1.Client())
	f.must(t, err)
	sender, err := f.L1.Signer(account)
	f.must(t, err)
	tx, err := manager.DeregisterFromOperatorSets(sender, AllocationManager.IAllocationManagerTypesDeregisterParams{
		Operator: sender.From, Avs: f.Deployment.EspressoAVS, OperatorSetIds: []uint32{0}})
	f.must(t, err)
	f.Mine(t, 1)
	devl1test.Mined(t, f.L1, tx)
	f.Mine(t, int(f.L1.Finality())+1)
	return f.Keys[types.Address(sender.From)]
}

// The genesis comes from a network without the second operator, as if that operator had joined later.
func TestAwaitNodeRepeatsTheLookupOfAFormerOperator(t *testing.T) {
	testsize.Slow(t)
	f := startFixture{avstest.New(t, avstest.Options{Operators: 2}), t.TempDir()}
	key := f.deregister(t, 2)
	start, err := operator.FromRegistry(avstest.New(t, avstest.Options{Operators: 1}).Start)
	f.must(t, err)
	cfg := operator.DefaultConfig()
	cfg.DataDir, cfg.P2P.Listen, cfg.API.Listen = f.dir, []string{"127.0.0.1:0"}, "127.0.0.1:0"
	cfg.Key.Vault = filepath.Join(f.dir, "vault")
	f.must(t, vault.Init(cfg.Key.Vault, key, start.Domain))
	signer, err := vault.Open(cfg.Key.Vault, key, start.Domain)
	f.must(t, err)
	defer signer.Close()

	ctx, log := withoutWaiting(t)
	eth := operator.NewEthereum(f.dial(t, f.L1.HTTP()), f.Deployment)
	deps := operator.Dependencies{Start: start, L1: &flakyLookup{eth, 2}, Keeper: signer, Now: time.Now, Log: log}
	node, err := AwaitNode(ctx, cfg, deps, eth)
	f.must(t, err)
	ended, cancel := context.WithCancel(ctx)
	cancel()
	_ = node.Run(ended) // This closes the node, which may notice first that its genesis is from another network.
}

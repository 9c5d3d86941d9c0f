package devnet

import (
	"context"
	"fmt"
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPodManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// sampleMinimum is the minimum_stake of config-files/deploy.yaml, in gwei.
const sampleMinimum = 32e9

// A strategy computes its share price as if it held 1,000 more wei of tokens and of shares. A gift of 100 wei to the
// empty strategy therefore sets the price to 1.1 tokens, and deposits do not change it.
const (
	virtualShares = 1000
	strategyGift  = 100
)

// tokenStake is the part of the last genesis operator's stake that is in operator set 1, in wei of shares.
var tokenStake = new(big.Int).Mul(big.NewInt(20), big.NewInt(1e18))

// validateSampleSets calls check for each scenario that cannot run on the sample's sets.
func (c *Config) validateSampleSets(check func(ok bool, text string)) {
	check(!c.SampleSets || c.UpgradeFrom == "",
		"sample-sets: cannot be combined with --upgrade-from, because the older release deploys the contracts")
	check(!c.SampleSets || !c.Churn || !c.Amsterdam, "sample-sets: cannot be combined with both --churn and "+
		"--amsterdam, because the operator that joins cannot prove its validator after the Gloas fork")
}

// hasSampleSets reports whether operator set 0 only has native ETH. It reads the deployment, because a resumed devnet
// keeps its sets without the flag.
func (d *Network) hasSampleSets() bool {
	return slices.Equal(d.deployment.Strategies, []common.Address{deploy.NativeETH})
}

// deploySampleSets deploys EigenLayer and an AVS with the operator sets of config-files/deploy.yaml. A test token takes
// the place of the liquid staking token. The contracts have the same addresses as on any other devnet.
func (d *Network) deploySampleSets(ctx context.Context, signer *bind.TransactOpts,
	chosen deploy.DevConfig) (*deploy.Deployment, error) {
	eth := d.l1.Client()
	signer.Context = ctx
	core, err := deploy.CoreWith(ctx, eth, signer, chosen.Delays)
	if err != nil {
		return nil, err
	}
	address, tx, token, err := bindings.DeployDevToken(signer, eth, "Devnet Liquid Stake", "LST")
	if err := d.mineNow(tx, err); err != nil {
		return nil, fmt.Errorf("deploy the token: %w", err)
	}
	strategy, err := deploy.Strategy(ctx, eth, signer, core.StrategyFactory, address)
	if err != nil {
		return nil, err
	}
	parameters := deploy.ChainParameters(chosen.Params)
	made, err := deploy.AVS(ctx, eth, signer, deploy.AVSConfig{
		Core:              core,
		Strategies:        []common.Address{deploy.NativeETH},
		Redistributing:    []common.Address{strategy},
		MinimumStake:      sampleMinimum,
		Parameters:        &parameters,
		StrictCheckpoints: chosen.StrictCheckpoints,
	})
	if err != nil {
		return nil, err
	}
	made.Token = address
	if err := d.mineNow(token.Mint(signer, strategy, big.NewInt(strategyGift))); err != nil {
		return nil, fmt.Errorf("set the token's share price: %w", err)
	}
	if err := d.mineNow(token.Mint(signer, d.l1.Account(accountSpare).Address, stakeOf(0))); err != nil {
		return nil, fmt.Errorf("mint the tokens of keys/operator.json: %w", err)
	}
	if err := d.enablePodProofs(signer, core.EigenPodManager); err != nil {
		return nil, fmt.Errorf("enable EigenPod proofs: %w", err)
	}
	return made, nil
}

// enablePodProofs sets the timestamp of the Pectra fork, without which EigenPods reject every proof.
func (d *Network) enablePodProofs(owner *bind.TransactOpts, manager common.Address) error {
	pods, err := EigenPodManager.NewEigenPodManagerTransactor(manager, d.l1.Client())
	if err != nil {
		return err
	}
	if err := d.mineNow(pods.SetProofTimestampSetter(owner, owner.From)); err != nil {
		return err
	}
	return d.mineNow(pods.SetPectraForkTimestamp(owner, 1))
}

// mineNow takes the result of a contract binding, and waits until its transaction is mined. It only works during the
// setup, while L1 mines pending transactions immediately.
func (d *Network) mineNow(_ *gethtypes.Transaction, err error) error {
	if err != nil {
		return err
	}
	return d.l1.Mine(0)
}

// secondSetStake returns the part of an operator's initial stake that is in operator set 1. Its total is the same as on
// any other devnet, because the scenarios depend on the weights.
func (d *Network) secondSetStake(index int) *big.Int {
	if d.hasSampleSets() && index == d.cfg.Operators-1 {
		return tokenStake
	}
	return new(big.Int)
}

// joinSecondSet mints and deposits the tokens for a number of shares, and registers an operator of set 0 for set 1 too.
// It does nothing if the operator is a member of set 1, or if shares is zero.
func (d *Network) joinSecondSet(ctx context.Context, index int, shares *big.Int) error {
	if shares.Sign() == 0 {
		return nil
	}
	manager, err := AllocationManager.NewAllocationManagerCaller(d.deployment.AllocationManager, d.l1.Client())
	if err != nil {
		return err
	}
	wallet, s := enroll.FromKey(d.account(accountOperators+index)), d.operators[index]
	if member, err := manager.IsMemberOfOperatorSet(&bind.CallOpts{Context: ctx}, wallet.Address,
		AllocationManager.OperatorSet{Avs: d.deployment.EspressoAVS, Id: 1}); err != nil || member {
		return err
	}
	tokens := new(big.Int).Mul(shares, big.NewInt(virtualShares+strategyGift))
	if err := d.mintTo(ctx, index, tokens.Div(tokens, big.NewInt(virtualShares))); err != nil {
		return err
	}
	o, err := enroll.New(d.l1.Client(), enroll.Config{Deployment: d.deployment, Wallet: wallet, BLS: s.key,
		Socket: s.socket, Set: 1, Deposit: tokens, Magnitude: enroll.FullMagnitude})
	if err != nil {
		return err
	}
	if _, err := o.Run(ctx, true); err != nil {
		return fmt.Errorf("register %s for operator set 1: %w", s.name, err)
	}
	d.events.emit("second_set", map[string]any{"operator": wallet.Address, "tokens_wei": tokens.String(),
		"shares_wei": shares.String()}, "%s joined operator set 1 with %s LST, which is %s shares", s.name,
		enroll.FormatUnits(tokens, 18), enroll.FormatUnits(shares, 18))
	return nil
}

package main

import (
	"fmt"
	"math/big"
	"path/filepath"
	"slices"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/IStrategy"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/deployment"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/deployconfig"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// This is the main job, and the only devnet of the default tier. Operators register with the sample's sets, order
// transactions and post checkpoints. A key that signs two votes for one slot loses exactly 10% in both sets, and the
// same evidence is rejected the second time. The only warnings are about that offense.
func TestDevnetOrdersPostsAndSlashesOnTheSampleSets(t *testing.T) {
	d := startDevnetProcess(t, t.TempDir(), "--sample-sets --double-sign --load 5 --epoch-blocks 64")
	d.await("refused_again")
	chain := openDevnetChain(d.runningDevnet)
	chain.checkLightClient()
	chain.checkSets()
	slashed := d.last(t, "slashed")
	if len(d.values("restaked", "pod")) != 4 || slashed["operator"] != d.last(t, "second_set")["operator"] {
		t.Errorf("want four EigenPods, and a slash of the token's holder: %v", d.all)
	}
	for _, strategy := range []common.Address{deploy.NativeETH, chain.Redistributing[0]} {
		left, err := chain.manager.GetMaxMagnitude(chain.opts, common.HexToAddress(slashed["operator"].(string)),
			strategy)
		if err != nil || left != 9e17 || slashed["part"] != 0.1 {
			t.Errorf("strategy %s has a magnitude of %d after %v, want 90%%: %v", strategy, left, slashed, err)
		}
	}
	d.checkWarnings(offenseWarnings...)
	d.finish()
	if proven := d.last(t, "proven"); proven["transactions"] == 0.0 || proven["checkpoints"] == 0.0 {
		t.Errorf("want transactions and checkpoints: %v", proven)
	}
}

var offenseWarnings = []string{
	"found slashable evidence: operator signed conflicting messages",
	"found new evidence to slash an operator",
}

// The sample's sets are stored in the directory, so the second run needs no flag. It must not register the slashed
// operator again, and it prints no warning at all.
func TestDevnetWithProcessesSlashesAndResumesWithoutWarnings(t *testing.T) {
	testsize.Slow(t)
	dir, flags := t.TempDir(), "--processes --signers --epoch-blocks 64"
	first := startDevnetProcess(t, dir, flags+" --sample-sets --double-sign")
	first.await("refused_again")
	first.checkWarnings(offenseWarnings...)
	first.finish()

	second := startDevnetProcess(t, dir, flags)
	second.checkWarnings()
	openDevnetChain(second.runningDevnet).checkSets()
	for _, event := range []string{"deployed", "restaked", "registered", "second_set"} {
		if second.has(event) {
			t.Errorf("the resumed devnet repeated the step %v", second.last(t, event))
		}
	}
}

// devnetChain compares the contracts of a running devnet with config-files/deploy.yaml.
type devnetChain struct {
	*deploy.Deployment
	devnet  *runningDevnet
	t       *testing.T
	eth     *ethclient.Client
	opts    *bind.CallOpts
	manager *AllocationManager.AllocationManagerCaller
	sample  deploy.AVSConfig
}

func openDevnetChain(d *runningDevnet) *devnetChain {
	c := &devnetChain{devnet: d, t: d.t, opts: &bind.CallOpts{Context: d.t.Context()}}
	var err error
	c.Deployment, err = deploy.Load(filepath.Join(d.dir, "deployment.json"))
	c.check(err)
	c.eth, err = ethclient.Dial(d.rpc())
	c.check(err)
	c.t.Cleanup(c.eth.Close)
	c.manager, err = AllocationManager.NewAllocationManagerCaller(c.AllocationManager, c.eth)
	c.check(err)
	sample, err := deployconfig.Load(filepath.Join("..", "..", "config-files", "deploy.yaml"))
	c.check(err)
	sample.Proposer, sample.Steward = common.Address{1}, common.Address{2} // The user must fill these in.
	c.sample, err = sample.AVS(c.Deployment)
	c.check(err)
	return c
}

func (c *devnetChain) check(err error) {
	if c.t.Helper(); err != nil {
		c.t.Fatal(err)
	}
}

// checkLightClient checks the kind of light client, and that the chain runs the protocol with which it starts.
func (c *devnetChain) checkLightClient() {
	strict, err := deployment.IsStrict(c.opts, c.eth, c.LightClient)
	c.check(err)
	node, err := client.New([]string{c.devnet.api()})
	c.check(err)
	status, err := node.Status(c.t.Context())
	c.check(err)
	if strict != c.sample.StrictCheckpoints || status.Upgrade.Protocol != types.ProtocolElected {
		c.t.Errorf("strict checkpoints are %t on the devnet and %t in the sample, and it runs protocol %d of %d",
			strict, c.sample.StrictCheckpoints, status.Upgrade.Protocol, types.ProtocolElected)
	}
}

// checkSets checks the kind and the weight of each set's strategies, the minimum stake and the token's share price.
func (c *devnetChain) checkSets() {
	avs, err := bindings.NewEspressoAVSCaller(c.EspressoAVS, c.eth)
	c.check(err)
	describe := func(set int, strategy common.Address, weight *big.Int) string {
		return fmt.Sprintf("set %d, native %t, weight %v", set, strategy == deploy.NativeETH, weight)
	}
	var got, want []string
	weights := [][]*big.Int{c.sample.Multipliers, c.sample.RedistributingMultipliers}
	for set, strategies := range [][]common.Address{c.sample.Strategies, c.sample.Redistributing} {
		for i, strategy := range strategies {
			want = append(want, describe(set, strategy, weights[set][i]))
		}
		deployed, err := c.manager.GetStrategiesInOperatorSet(c.opts,
			AllocationManager.OperatorSet{Avs: c.EspressoAVS, Id: uint32(set)})
		c.check(err)
		for _, strategy := range deployed {
			weight, err := avs.Multiplier(c.opts, strategy)
			c.check(err)
			got = append(got, describe(set, strategy, weight))
		}
	}
	minimum, err := avs.MinimumStake(c.opts)
	if c.check(err); !slices.Equal(got, want) || minimum != c.sample.MinimumStake {
		c.t.Errorf("the devnet has %q and a minimum of %d, the sample %q and %d", got, minimum, want,
			c.sample.MinimumStake)
	}
	token, err := IStrategy.NewIStrategyCaller(c.Redistributing[0], c.eth)
	c.check(err)
	if price, err := token.SharesToUnderlyingView(c.opts, big.NewInt(1e18)); err != nil || price.Int64() != 11e17 {
		c.t.Errorf("a share costs %v wei of the token, want 1.1 tokens: %v", price, err)
	}
}

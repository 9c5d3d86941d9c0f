package avstest_test

import (
	"math/big"
	"os"
	"slices"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/IStrategy"
	"github.com/ethereum/go-ethereum/common"
	"gopkg.in/yaml.v3"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
)

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// sample holds the keys of a sample deployment that the fixtures follow.
type sample struct {
	Strategies, Redistributing []struct {
		Strategy common.Address
		Weight   string
	}
	Share  string
	Strict bool `yaml:"strict_checkpoints"`
	Chain  struct {
		MinWeight  types.Weight `yaml:"min_weight"`
		MaxPayload uint64       `yaml:"max_payload"`
		DADraws    uint32       `yaml:"da_draws"`
		DAPercent  uint32       `yaml:"da_percent"`
	}
}

func loadSample(t *testing.T, name string) (s sample) {
	t.Helper()
	if err := yaml.Unmarshal(must(os.ReadFile("../../../config-files/"+name)), &s); err != nil {
		t.Fatal(err)
	}
	return s
}

// isFraction reports whether a decimal number equals a fraction of 1e18.
func isFraction(decimal string, of1e18 *big.Int) bool {
	r, ok := new(big.Rat).SetString(decimal)
	return ok && r.Cmp(new(big.Rat).SetFrac(of1e18, big.NewInt(1e18))) == 0
}

// If this test or the next one fails, change the defaults in package chaintest, which deploys all fixtures.
func TestDefaultsHaveTheRulesOfTheSamples(t *testing.T) {
	f := avstest.New(t, avstest.Options{Operators: 1})
	if f.Start.Protocol != types.ProtocolElected {
		t.Errorf("the chain starts with protocol %d, want %d", f.Start.Protocol, types.ProtocolElected)
	}
	strict := must(must(bindings.NewLightClientCaller(f.Deployment.LightClient, f.L1.Client())).STRICT(nil))
	share := must(must(bindings.NewEquivocationSlasherCaller(f.Deployment.Slasher, f.L1.Client())).SHARE(nil))
	for _, name := range []string{"deploy.yaml", "deploy-private.yaml"} {
		s := loadSample(t, name)
		if strict != s.Strict || !isFraction(s.Share, share) {
			t.Errorf("%s has strict checkpoints %t and a share of %s, but the fixture has %t and %v", name, s.Strict,
				s.Share, strict, share)
		}
		if p, c := f.Start.Params, s.Chain; p.MinWeight != c.MinWeight || p.MaxPayload != c.MaxPayload ||
			p.DADraws != c.DADraws || p.DAPercent != c.DAPercent {
			t.Errorf("%s has the parameters %+v, but the fixture has %+v", name, c, p)
		}
	}
	if s := loadSample(t, "deploy-private.yaml"); len(s.Strategies)+len(s.Redistributing) > 0 {
		t.Error("deploy-private.yaml lists strategies, which no test compares with the fixtures")
	}
}

func TestDefaultsHaveTheOperatorSetsOfTheSample(t *testing.T) {
	f, s := avstest.New(t, avstest.Options{Operators: 1}), loadSample(t, "deploy.yaml")
	d, l1 := f.Deployment, f.L1.Client()
	manager := must(AllocationManager.NewAllocationManagerCaller(d.AllocationManager, l1))
	avs := must(bindings.NewEspressoAVSCaller(d.EspressoAVS, l1))
	var sets [2][]common.Address
	for id := range sets {
		set := AllocationManager.OperatorSet{Avs: d.EspressoAVS, Id: uint32(id)}
		sets[id] = must(manager.GetStrategiesInOperatorSet(nil, set))
		if got := must(manager.IsRedistributingOperatorSet(nil, set)); got != (id == 1) {
			t.Errorf("operator set %d redistributes: %t", id, got)
		}
	}
	// Only the fixture has a token at the end of set 0, in which tests can stake cheaply.
	if len(sets[0]) != len(s.Strategies)+1 || sets[0][len(s.Strategies)] != f.Strategy ||
		len(sets[1]) != len(s.Redistributing) {
		t.Fatalf("the fixture has the sets %v, but the sample has %v and %v", sets, s.Strategies, s.Redistributing)
	}
	got := slices.Concat(sets[0][:len(s.Strategies)], sets[1])
	for i, want := range slices.Concat(s.Strategies, s.Redistributing) {
		weight := must(avs.Multiplier(nil, got[i]))
		if (got[i] == deploy.NativeETH) != (want.Strategy == deploy.NativeETH) || !isFraction(want.Weight, weight) {
			t.Errorf("the fixture has strategy %s with the weight %v in the place of %v", got[i], weight, want)
		}
	}
	for _, liquid := range sets[1] {
		strategy, one := must(IStrategy.NewIStrategyCaller(liquid, l1)), big.NewInt(1e18)
		if must(strategy.SharesToUnderlyingView(nil, one)).Cmp(one) == 0 {
			t.Errorf("a share of strategy %s is worth exactly one token", liquid)
		}
		if must(strategy.UnderlyingToken(nil)) == d.Token {
			t.Errorf("strategy %s has the token of operator set 0", liquid)
		}
	}
	for _, listed := range s.Redistributing {
		if slices.Contains(s.Strategies, listed) {
			t.Errorf("the sample has strategy %s in both sets, unlike the fixture", listed.Strategy)
		}
	}
}

func TestFixturesAreIndependentCopies(t *testing.T) {
	first := avstest.New(t, avstest.Options{Operators: 1})
	head := must(first.L1.Client().BlockNumber(t.Context()))
	first.Mine(t, 5)
	first.Deployment.Strategies[0] = common.Address{}
	second := avstest.New(t, avstest.Options{Operators: 1})
	if second.Start.Block.Hash() != first.Start.Block.Hash() {
		t.Error("the contracts were deployed again")
	}
	if got := must(second.L1.Client().BlockNumber(t.Context())); got != head ||
		second.Deployment.Strategies[0] != deploy.NativeETH {
		t.Errorf("the second fixture has %d blocks instead of %d, and the strategies %v", got, head,
			second.Deployment.Strategies)
	}
}

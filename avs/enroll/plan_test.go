package enroll

import (
	"bytes"
	"errors"
	"math/big"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/core/bls"
	core "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/position"
)

func ether(n int64) *big.Int { return new(big.Int).Mul(big.NewInt(n), big.NewInt(1e18)) }

func planKeyPair(t *testing.T, seed byte) *bls.SecretKey {
	t.Helper()
	key, err := bls.SecretKeyFromBytes(bytes.Repeat([]byte{seed}, 32))
	if err != nil {
		t.Fatal(err)
	}
	return key
}

// completeState returns a fully registered member and the matching configuration.
func completeState(t *testing.T) (*chainState, Config) {
	key := planKeyPair(t, 1)
	at := func(b byte) common.Address { return common.Address{19: b} }
	c := Config{
		Deployment: &deploy.Deployment{EspressoAVS: at(1), Strategies: []common.Address{at(2)}},
		Wallet:     Wallet{Address: at(3)}, BLS: key,
		Socket: "here", Strategy: at(2), Deposit: ether(32), Magnitude: FullMagnitude,
	}
	strategy := &position.Strategy{
		Address: at(2), Token: at(4), Unit: position.Ether, Sets: []uint32{0}, MaxMagnitude: FullMagnitude,
		Wallet: amount(0), Own: amount(32), Delegated: amount(0), Shares: ether(32), Allowance: ether(0),
		Multiplier: ether(1), Price: position.PriceShares,
		Allocations: []position.Allocation{{AVS: at(1), Magnitude: FullMagnitude}},
	}
	return &chainState{keyUsed: true, Position: &position.Position{
		Registration: position.Registration{
			Block: 1000, Operator: at(3), AVS: at(1), IsOperator: true, DelegatedTo: at(3),
			Delay: position.Delay{Set: true}, KeyHash: registrarHash(key.Public()), CurrentKey: key.Public().Hash(),
			Socket: "here", JoinedBlock: 900, WeightGwei: 32e9, MinimumGwei: 32e9, Capacity: 10,
			DeallocationDelay: 100, ConfigurationDelay: 50,
		},
		Sets:       [2]position.Set{{Member: true, Slashable: true, Members: 4}, {ID: 1}},
		Strategies: []*position.Strategy{strategy},
	}}, c
}

func amount(n int64) position.Amount { return position.Amount{Int: ether(n)} }

func stakeOf(v *chainState) *position.Strategy { return v.Strategies[0] }

// allocate replaces the allocation, and the magnitude that is free.
func allocate(v *chainState, magnitude uint64, pending int64, effectBlock, free uint64) {
	stakeOf(v).Free = free
	stakeOf(v).Allocations = []position.Allocation{
		{AVS: v.AVS, Magnitude: magnitude, Pending: pending, EffectBlock: effectBlock}}
}

// leaveSet changes the state to that of an operator that never joined.
func leaveSet(v *chainState) {
	v.Sets[0].Member, v.Sets[0].Slashable, v.CurrentKey, v.Socket, v.JoinedBlock = false, false, core.Hash{}, "", 0
}

func planned(v *chainState, c Config) ([]Step, error) {
	b := new(stepBuilder)
	plan(b, v, c, position.Joining{})
	return b.steps, b.err
}

// plans lists test cases. Each changes the state or the configuration of a fully registered operator, and gives the
// steps that must then be planned.
var plans = map[string]struct {
	edit func(*chainState, *Config)
	want string
}{
	"nothing":                      {func(*chainState, *Config) {}, ""},
	"a smaller deposit is no step": {func(_ *chainState, c *Config) { c.Deposit = ether(1) }, ""},
	"rounding of shares is no deposit": {func(v *chainState, _ *Config) {
		stakeOf(v).Own.Sub(ether(32), big.NewInt(999))
	}, ""},
	"slashed members do not allocate what is gone": {func(v *chainState, _ *Config) {
		stakeOf(v).MaxMagnitude = 9e17
		allocate(v, 9e17, 0, 0, 0)
	}, ""},
	"delegated stake needs no deposit": {func(v *chainState, c *Config) {
		leaveSet(v)
		c.Deposit, stakeOf(v).Own = new(big.Int), amount(0)
	}, "join"},
	"allowance left from before": {func(v *chainState, c *Config) {
		c.Deposit, stakeOf(v).Wallet, stakeOf(v).Allowance = ether(40), amount(8), ether(8)
	}, "deposit"},
	"allocation under way, not a member": {func(v *chainState, _ *Config) {
		leaveSet(v)
		allocate(v, 0, 1e18, 1010, 0)
	}, "wait(10) join"},
	"allocation under way, already a member": {func(v *chainState, _ *Config) {
		allocate(v, 0, 1e18, 1010, 0)
	}, ""},
	"deallocation under way": {func(v *chainState, _ *Config) {
		allocate(v, FullMagnitude, -5e17, 1040, 0)
	}, "wait(40) allocate"},
	"other sets have half": {func(v *chainState, _ *Config) {
		leaveSet(v)
		allocate(v, 0, 0, 0, 5e17)
		v.MinimumGwei = 16e9
	}, "allocate join"},
	"old operator without delay": {func(v *chainState, c *Config) {
		leaveSet(v)
		allocate(v, 0, 0, 0, FullMagnitude)
		v.Delay.Set, c.AllocationDelay = false, 7
	}, "set_allocation_delay wait(51) allocate wait(7) join"},
	"old operator whose delay is pending": {func(v *chainState, _ *Config) {
		leaveSet(v)
		allocate(v, 0, 0, 0, FullMagnitude)
		v.Delay = position.Delay{NextFrom: 1020}
	}, "wait(20) allocate join"},
	"came back too early": {func(v *chainState, _ *Config) {
		leaveSet(v)
		v.Sets[0] = position.Set{Slashable: true, SlashableUntil: 1060}
	}, "wait(61) join"},
	"new socket": {func(_ *chainState, c *Config) { c.Socket = "there" }, "update_socket"},
	"back, and nobody knows when it left": {func(v *chainState, _ *Config) {
		leaveSet(v)
		v.Sets[0].Slashable = true
	}, "wait(50) join"},
	"another key, soon after leaving": {func(v *chainState, c *Config) {
		leaveSet(v)
		v.Sets[0] = position.Set{Slashable: true, SlashableUntil: 1060}
		v.KeyHash, v.keyUsed, c.ReplaceKey = core.Hash{9}, false, true
	}, "wait(61) remove_key register_key join"},
	"a new socket puts no more at risk": {func(v *chainState, c *Config) {
		allocate(v, 9e17, 0, 0, 1e17)
		c.Socket, c.Magnitude, v.MinimumGwei = "there", 0, 16e9
	}, "update_socket"},
	"a smaller share":      {func(v *chainState, c *Config) { c.Magnitude, v.MinimumGwei = 5e17, 16e9 }, "deallocate"},
	"another description":  {func(_ *chainState, c *Config) { c.MetadataURI = "https://me" }, "update_metadata"},
	"the same description": {func(v *chainState, c *Config) { v.metadataURI, c.MetadataURI = "me", "me" }, ""},
	"another allocation delay": {func(_ *chainState, c *Config) { c.AllocationDelay, c.ChangeDelay = 7, true },
		"set_allocation_delay"},
	"another allocation delay under way": {func(v *chainState, c *Config) {
		c.AllocationDelay, c.ChangeDelay, v.Delay.Next, v.Delay.NextFrom = 7, true, 7, 1020
	}, ""},
	"the key that is there is not replaced": {func(_ *chainState, c *Config) { c.ReplaceKey = true }, ""},
}

func TestPlanReturnsMissingSteps(t *testing.T) {
	for name, c := range plans {
		t.Run(name, func(t *testing.T) {
			v, cfg := completeState(t)
			c.edit(v, &cfg)
			steps, err := planned(v, cfg)
			if err != nil {
				t.Fatal(err)
			}
			var got []string
			for _, s := range steps {
				word := string(s.Kind)
				if s.Kind == Wait {
					word += "(" + FormatUnits(new(big.Int).SetUint64(s.Blocks), 0) + ")"
				} else if s.Kind != RegisterKey && (len(s.Data) < 4 || s.Gas == 0) {
					t.Errorf("%s has no calldata or gas", s.Kind)
				}
				if s.Text == "" {
					t.Errorf("%s says nothing", s.Kind)
				}
				got = append(got, word)
			}
			if strings.Join(got, " ") != c.want {
				t.Fatalf("planned %q, want %q", strings.Join(got, " "), c.want)
			}
		})
	}
}

// The run has deposited the second token, and has also allocated the first one to reach the minimum.
func TestPlanKeepsTheStrategyOfItsDeposit(t *testing.T) {
	v, c := completeState(t)
	second := *stakeOf(v)
	second.Address, stakeOf(v).Own, c.Strategy = common.Address{9}, amount(5), common.Address{}
	v.Strategies = append(v.Strategies, &second)
	b := new(stepBuilder)
	if plan(b, v, c, position.Joining{Into: &second}); b.err != nil || len(b.steps) > 0 {
		t.Errorf("planned %v, %v", b.steps, b.err)
	}
}

func TestPlanRejectsImpossibleConfigurations(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(*chainState, *Config)
		want string
	}{
		"somebody's staker": {func(v *chainState, _ *Config) {
			leaveSet(v)
			v.IsOperator, v.DelegatedTo = false, common.Address{1}
		}, "cannot become one"},
		"rotated key": {func(v *chainState, _ *Config) { v.CurrentKey = core.Hash{1} },
			"joined with a BLS key other"},
		"another key, not replaced": {func(v *chainState, _ *Config) {
			leaveSet(v)
			v.KeyHash, v.keyUsed = core.Hash{9}, false
		}, "--replace-key"},
		"a member's other key": {func(v *chainState, c *Config) {
			v.KeyHash, v.keyUsed, c.ReplaceKey = core.Hash{9}, false, true
		}, "leave the set first"},
		"replaced by a key that was used": {func(v *chainState, c *Config) {
			leaveSet(v)
			v.KeyHash, c.ReplaceKey = core.Hash{9}, true
		}, "only once"},
		"all slashed": {func(v *chainState, _ *Config) {
			leaveSet(v)
			stakeOf(v).MaxMagnitude, stakeOf(v).Allocations = 0, nil
		}, "no stake in strategy"},
		"slashed below the minimum": {func(v *chainState, _ *Config) {
			leaveSet(v)
			allocate(v, 9e17, 0, 0, 0)
			stakeOf(v).MaxMagnitude, stakeOf(v).Shares = 9e17, new(big.Int).Mul(big.NewInt(288), big.NewInt(1e17))
		}, "a weight of 28.8 ETH"},
		"native stake is not deposited": {func(v *chainState, c *Config) {
			stakeOf(v).Address, c.Strategy = deploy.NativeETH, deploy.NativeETH
		}, "EigenPod"},
		"strategy outside the set":   {func(v *chainState, _ *Config) { stakeOf(v).Sets = nil }, "does not count"},
		"a member below the minimum": {func(v *chainState, _ *Config) { v.MinimumGwei = 33e9 }, "requires 33 ETH"},
		"dust weighs nothing": {func(v *chainState, _ *Config) {
			leaveSet(v)
			stakeOf(v).Shares, v.MinimumGwei = big.NewInt(1e8), 0
		}, "a weight of 0 ETH"},
	} {
		t.Run(name, func(t *testing.T) {
			v, cfg := completeState(t)
			c.edit(v, &cfg)
			if _, err := planned(v, cfg); !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), c.want) {
				t.Fatalf("got %v, want %q", err, c.want)
			}
		})
	}
}

// If the node has pruned the event of a pending allocation delay, setting the delay again would restart the wait.
func TestPlanFailsIfPendingDelayIsUnknown(t *testing.T) {
	v, cfg := completeState(t)
	v.Delay.Set, v.Delay.Err = false, errors.New("pruned history unavailable")
	if steps, err := planned(v, cfg); err == nil || !strings.Contains(err.Error(), "use an RPC that has them") {
		t.Fatalf("%v, %v", steps, err)
	}
}

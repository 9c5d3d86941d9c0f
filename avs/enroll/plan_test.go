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
	return &chainState{
		head: 1000, operator: at(3), ether: ether(1), isOperator: true, delegatedTo: at(3), delaySet: true,
		strategy: at(2), token: at(4),
		balance: ether(0), allowance: ether(0), deposited: ether(32), newShares: ether(0), shares: ether(32),
		allocated: FullMagnitude, pending: new(big.Int),
		maximum: FullMagnitude, keyHash: registrarHash(key.Public()), keyUsed: true, member: true, slashable: true,
		socket:     "here",
		currentKey: key.Public().Hash(), joined: 900, weight: 32e9, othersWei: new(big.Int), multiplier: ether(1),
		minimum: 32e9, members: 4, capacity: 10,
		deallocationDelay: 100, configuration: 50,
	}, c
}

// leaveSet changes the state to that of an operator that never joined.
func leaveSet(v *chainState) {
	v.member, v.slashable, v.currentKey, v.socket, v.joined = false, false, core.Hash{}, "", 0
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
		v.deposited = new(big.Int).Sub(v.deposited, big.NewInt(999))
	}, ""},
	"slashed members do not allocate what is gone": {func(v *chainState, _ *Config) {
		v.maximum, v.allocated = 9e17, 9e17
	}, ""},
	"delegated stake needs no deposit": {func(v *chainState, c *Config) {
		leaveSet(v)
		c.Deposit, v.deposited = new(big.Int), new(big.Int)
	}, "join"},
	"allowance left from before": {func(v *chainState, c *Config) {
		c.Deposit, v.balance, v.allowance = ether(40), ether(8), ether(8)
	}, "deposit"},
	"allocation under way, not a member": {func(v *chainState, _ *Config) {
		leaveSet(v)
		v.allocated, v.pending, v.effectBlock = 0, new(big.Int).SetUint64(FullMagnitude), 1010
	}, "wait(10) join"},
	"allocation under way, already a member": {func(v *chainState, _ *Config) {
		v.allocated, v.pending, v.effectBlock = 0, new(big.Int).SetUint64(FullMagnitude), 1010
	}, ""},
	"deallocation under way": {func(v *chainState, _ *Config) {
		v.pending, v.effectBlock, v.allocatable = new(big.Int).Neg(big.NewInt(5e17)), 1040, 5e17
	}, "wait(40) allocate"},
	"other sets have half": {func(v *chainState, _ *Config) {
		leaveSet(v)
		v.allocated, v.allocatable, v.minimum = 0, 5e17, 16e9
	}, "allocate join"},
	"old operator without delay": {func(v *chainState, c *Config) {
		leaveSet(v)
		v.delaySet, v.allocated, v.allocatable, c.AllocationDelay = false, 0, FullMagnitude, 7
	}, "set_allocation_delay wait(51) allocate wait(7) join"},
	"old operator whose delay is pending": {func(v *chainState, _ *Config) {
		leaveSet(v)
		v.delaySet, v.delayFrom, v.allocated, v.allocatable = false, 1020, 0, FullMagnitude
	}, "wait(20) allocate join"},
	"came back too early": {func(v *chainState, _ *Config) { leaveSet(v); v.slashable, v.rejoinBlock = true, 1061 },
		"wait(61) join"},
	"new socket": {func(_ *chainState, c *Config) { c.Socket = "there" }, "update_socket"},
	"back, and nobody knows when it left": {func(v *chainState, _ *Config) {
		leaveSet(v)
		v.slashable = true
	}, "wait(50) join"},
	"another key, soon after leaving": {func(v *chainState, c *Config) {
		leaveSet(v)
		v.slashable, v.rejoinBlock, v.keyHash, v.keyUsed, c.ReplaceKey = true, 1061, core.Hash{9}, false, true
	}, "wait(61) remove_key register_key join"},
	"a new socket puts no more at risk": {func(v *chainState, c *Config) {
		c.Socket, c.Magnitude, v.allocated, v.allocatable = "there", 0, 9e17, 1e17
	}, "update_socket"},
	"a smaller share":      {func(v *chainState, c *Config) { c.Magnitude, v.minimum = 5e17, 16e9 }, "deallocate"},
	"another description":  {func(_ *chainState, c *Config) { c.MetadataURI = "https://me" }, "update_metadata"},
	"the same description": {func(v *chainState, c *Config) { v.metadataURI, c.MetadataURI = "me", "me" }, ""},
	"another allocation delay": {func(_ *chainState, c *Config) { c.AllocationDelay, c.ChangeDelay = 7, true },
		"set_allocation_delay"},
	"another allocation delay under way": {func(v *chainState, c *Config) {
		c.AllocationDelay, c.ChangeDelay, v.nextDelay, v.delayFrom = 7, true, 7, 1020
	}, ""},
	"the key that is there is not replaced": {func(_ *chainState, c *Config) { c.ReplaceKey = true }, ""},
}

func TestPlanReturnsMissingSteps(t *testing.T) {
	for name, c := range plans {
		t.Run(name, func(t *testing.T) {
			v, cfg := completeState(t)
			c.edit(v, &cfg)
			steps, err := plan(v, cfg)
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

func TestPlanRejectsImpossibleConfigurations(t *testing.T) {
	for name, c := range map[string]struct {
		edit func(*chainState, *Config)
		want string
	}{
		"somebody's staker": {func(v *chainState, _ *Config) {
			leaveSet(v)
			v.isOperator, v.delegatedTo = false, common.Address{1}
		}, "cannot become one"},
		"rotated key": {func(v *chainState, _ *Config) { v.currentKey = core.Hash{1} },
			"joined with a BLS key other"},
		"another key, not replaced": {func(v *chainState, _ *Config) {
			leaveSet(v)
			v.keyHash, v.keyUsed = core.Hash{9}, false
		}, "--replace-key"},
		"a member's other key": {func(v *chainState, c *Config) {
			v.keyHash, v.keyUsed, c.ReplaceKey = core.Hash{9}, false, true
		}, "leave the set first"},
		"replaced by a key that was used": {func(v *chainState, c *Config) {
			leaveSet(v)
			v.keyHash, c.ReplaceKey = core.Hash{9}, true
		}, "only once"},
		"all slashed": {func(v *chainState, _ *Config) {
			leaveSet(v)
			v.allocated, v.maximum, v.allocatable = 0, 0, 0
		}, "no stake in strategy"},
		"slashed below the minimum": {func(v *chainState, _ *Config) {
			leaveSet(v)
			v.allocated, v.maximum, v.shares = 9e17, 9e17, new(big.Int).Div(new(big.Int).Mul(ether(32), big.NewInt(9)),
				big.NewInt(10))
		}, "a weight of 28800000000 gwei"},
		"native stake is not deposited": {func(v *chainState, c *Config) {
			v.strategy, c.Strategy = beaconStrategy, beaconStrategy
		}, "EigenPod"},
		"strategy outside the set": {func(v *chainState, _ *Config) { v.multiplier = nil }, "does not count"},
		"dust weighs nothing": {func(v *chainState, _ *Config) {
			leaveSet(v)
			v.shares, v.minimum = big.NewInt(1e8), 0
		}, "a weight of 0 gwei"},
	} {
		t.Run(name, func(t *testing.T) {
			v, cfg := completeState(t)
			c.edit(v, &cfg)
			if _, err := plan(v, cfg); !errors.Is(err, ErrRefused) || !strings.Contains(err.Error(), c.want) {
				t.Fatalf("got %v, want %q", err, c.want)
			}
		})
	}
}

// Like EspressoAVS, the prediction of an operator's weight must sum all strategies and round down once.
func TestPredictedWeightSumsBeforeRounding(t *testing.T) {
	v, cfg := completeState(t)
	leaveSet(v)
	v.shares, v.othersWei = big.NewInt(15e8), new(big.Int).Mul(big.NewInt(5e8), big.NewInt(1e18)) // 1.5 and 0.5 gwei
	if got := predictWeight(v, cfg); got != 2 {
		t.Fatalf("predicted %d gwei, want 2", got)
	}
}

// If the node has pruned the event of a pending allocation delay, setting the delay again would restart the wait.
func TestPlanFailsIfPendingDelayIsUnknown(t *testing.T) {
	v, cfg := completeState(t)
	v.delaySet, v.delayErr = false, errors.New("pruned history unavailable")
	if steps, err := plan(v, cfg); err == nil || !strings.Contains(err.Error(), "use an RPC that has them") {
		t.Fatalf("%v, %v", steps, err)
	}
}

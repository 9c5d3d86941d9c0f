package nextsteps

import (
	"fmt"
	"math/big"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/internal/eth/position"
)

// The life cycle test in cmd/espresso follows the steps on a real chain. These tests cover the states that its short
// delays and its fork cannot reach.

func tokens(n int64) position.Amount {
	return position.Amount{Int: new(big.Int).Mul(big.NewInt(n), big.NewInt(1e18))}
}

// member returns a member with mainnet's delays that has allocated all of its own stake in one strategy.
func member(strategy common.Address, own int64) *position.Position {
	return &position.Position{
		Registration: position.Registration{
			Block: 100, IsOperator: true, Delay: position.Delay{Set: true}, JoinedBlock: 1, MinimumGwei: 32e9,
			DeallocationDelay: 100_800, WithdrawalDelay: 100_800,
		},
		Sets: [2]position.Set{{Member: true, Slashable: true}},
		Strategies: []*position.Strategy{{
			Address: strategy, Unit: position.Ether, Sets: []uint32{0}, MaxMagnitude: position.Full,
			Wallet: tokens(0), Own: tokens(own), Delegated: tokens(0), Shares: tokens(own).Int,
			Multiplier: big.NewInt(1e18), Price: position.PriceShares,
			Allocations: []position.Allocation{{Magnitude: position.Full}},
		}},
	}
}

func TestListPrefersTheRouteThatPreventsAnEjection(t *testing.T) {
	p := member(common.Address{1}, 60)
	p.EjectionAfter, p.EjectionForStake = 7_300, true
	p.Strategies[0].Allocations[0].Pending, p.Strategies[0].Allocations[0].EffectBlock = -5e17, 100_000
	steps := List(p, Options{})
	if last := steps[len(steps)-1]; last.From != 0 || last.By != 7_300 ||
		!strings.Contains(fmt.Sprint(steps), "--deposit 64 ") {
		t.Errorf("got %q, want a deposit before the deadline", steps)
	}

	p = member(deploy.NativeETH, 30)
	p.EjectionAfter, p.EjectionForStake = 7_300, true
	if steps := List(p, Options{}); !strings.Contains(fmt.Sprint(steps), "no step is fast enough") {
		t.Errorf("got %q, want a warning that a validator takes too long", steps)
	}
}

func TestListDoesNotLockETHUnderGloas(t *testing.T) {
	p := member(deploy.NativeETH, 32)
	p.Gloas, p.Pod = true, &position.Pod{Validators: 1, Balance: tokens(0), Payable: tokens(0)}
	text := fmt.Sprint(List(p, Options{Goal: Withdraw}))
	if !strings.Contains(text, "Gloas") || strings.Contains(text, "operator pod") ||
		strings.Contains(text, "--withdraw") {
		t.Error(text)
	}
}

func TestListSuggestsNoDepositIntoARetiredStrategy(t *testing.T) {
	retired, other := common.Address{1}, member(common.Address{2}, 0).Strategies[0]
	p := member(retired, 60)
	p.Strategies[0].RetiredIn, p.Strategies[0].Wallet = []uint32{0}, tokens(100)
	other.Allocations, other.Free = nil, position.Full
	p.Strategies = append(p.Strategies, other)
	text := fmt.Sprint(List(p, Options{}))
	if strings.Contains(text, retired.Hex()) || !strings.Contains(text, other.Address.Hex()+" --deposit 32") {
		t.Error(text)
	}
}

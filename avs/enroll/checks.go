package enroll

import (
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common"

	core "github.com/espresso-avs/espresso/core/types"
)

// ErrRefused means that a plan cannot succeed. The wrapping error explains what to change.
var ErrRefused = errors.New("refused")

func refused(text string, a ...any) error {
	return fmt.Errorf("%w: %s", ErrRefused, fmt.Sprintf(text, a...))
}

// checkRegistration returns an error if a registration would fail, so that nothing is sent.
func checkRegistration(v *chainState, c Config) error {
	checks := []func(*chainState, Config) error{checkAccount, checkKey, checkStake, checkMembership}
	if c.Set == 1 {
		checks = []func(*chainState, Config) error{checkInSetZero, checkStake, checkAllocatable}
	}
	for _, check := range checks {
		if err := check(v, c); err != nil {
			return err
		}
	}
	return nil
}

func checkAccount(v *chainState, c Config) error {
	if c.Wallet.Address != v.operator && !v.isOperator {
		return refused("only %s itself can become an operator; another account cannot register it", v.operator)
	}
	if !v.isOperator && v.delegatedTo != (common.Address{}) && v.delegatedTo != v.operator {
		return refused(
			"%s is delegated to operator %s and so cannot become one: undelegate first, or use another account",
			v.operator, v.delegatedTo)
	}
	return nil
}

// checkInSetZero returns an error unless the operator is in operator set 0. Joining set 1 requires that, because set 1
// uses the BLS key of set 0.
func checkInSetZero(v *chainState, _ Config) error {
	if !v.inOtherSet {
		return refused("%s is not a member of operator set 0, which set 1 requires: register for set 0 first",
			v.operator)
	}
	return nil
}

func checkKey(v *chainState, c Config) error {
	key := c.BLS.Public()
	ours := registrarHash(key)
	switch {
	case v.keyHash != ours && v.keyUsed && (v.keyHash == (core.Hash{}) || c.ReplaceKey):
		return refused(
			"the BLS key %s was registered before (by any operator, for any AVS), and EigenLayer accepts a key only "+
				"once: generate a new one with `espresso keys new`", key)
	case replacesKey(v, c) && v.member:
		return refused("%s is a member with another BLS key: leave the set first, and replace the key when you "+
			"register again",
			v.operator)
	case v.keyHash != (core.Hash{}) && v.keyHash != ours && !c.ReplaceKey:
		return refused(
			"%s has another BLS key registered for operator set 0: use that key's keystore, or replace the key "+
				"permanently by leaving the set and registering with --replace-key", v.operator)
	case v.member && v.currentKey != key.Hash():
		return refused("%s joined with a BLS key other than %s: use that key's keystore", v.operator, key)
	}
	return nil
}

// replacesKey reports whether the operator has a different BLS key that must be deregistered before the configured one
// is registered.
func replacesKey(v *chainState, c Config) bool {
	return c.ReplaceKey && v.keyHash != (core.Hash{}) && v.keyHash != registrarHash(c.BLS.Public())
}

func checkStake(v *chainState, c Config) error {
	if v.multiplier == nil {
		return refused("strategy %s does not count in operator set %d: use one of %v", v.strategy, c.Set,
			c.strategies())
	}
	if v.strategy == beaconStrategy && c.Deposit.Sign() > 0 {
		return refused("native ETH is staked through an EigenPod, not deposited: leave the deposit out")
	}
	missing := missingDeposit(v.deposited, c.Deposit)
	if missing.Sign() > 0 && c.Wallet.Address != v.operator {
		return refused("only %s itself can deposit its stake: leave the deposit out", v.operator)
	}
	if v.balance.Cmp(missing) < 0 {
		return refused("%s holds %s (token %s), but %s must still be deposited: send tokens to it, or deposit less",
			v.operator, v.unit.Format(v.balance), v.token, v.unit.Format(missing))
	}
	return nil
}

func checkMembership(v *chainState, c Config) error {
	if v.member {
		return nil
	}
	if v.members >= uint64(v.capacity) {
		return refused(
			"operator set 0 is full with %d of %d operators: wait until one leaves or the owner raises the capacity",
			v.members, v.capacity)
	}
	if err := checkAllocatable(v, c); err != nil {
		return err
	}
	if weight := predictWeight(v, c); weight < max(v.minimum, 1) {
		return refused(
			"the stake would have a weight of %d gwei, but the AVS requires %d: deposit more, get more stake "+
				"delegated, or allocate a larger fraction", weight, max(v.minimum, 1))
	}
	return nil
}

func checkAllocatable(v *chainState, c Config) error {
	if !v.member && reachableMagnitude(v, c.Magnitude) == 0 {
		return refused(
			"no stake in strategy %s is left to allocate: it was slashed or is allocated to other sets", v.strategy)
	}
	return nil
}

// predictWeight returns the weight in gwei that EspressoAVS.weights will report after the planned deposit and
// allocation.
func predictWeight(v *chainState, c Config) uint64 {
	return weightAt(v, max(plannedMagnitude(v), reachableMagnitude(v, c.Magnitude)))
}

// weightAt returns the voting weight in gwei that the operator would have if it allocated the given magnitude.
func weightAt(v *chainState, magnitude uint64) uint64 {
	h := holding{multiplier: v.multiplier, maximum: v.maximum}
	sum := h.value(new(big.Int).Add(v.shares, v.newShares), magnitude)
	return toGwei(sum.Add(sum, v.othersWei))
}

// ejectionWarning returns a warning if the operator falls below the minimum when its weight in set 1 is reduced to the
// given number of gwei. For set 0, checkMinimumStake rejects such a change.
func ejectionWarning(v *chainState, c Config, remaining uint64) string {
	if c.Set != 1 || !v.inOtherSet || remaining >= v.minimum || v.setZeroWeight >= v.minimum-remaining {
		return ""
	}
	return fmt.Sprintf("; WARNING: the remaining weight of %d gwei is below the minimum of %d, so anyone can start "+
		"the operator's ejection", v.setZeroWeight+remaining, v.minimum)
}

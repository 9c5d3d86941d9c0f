package enroll

import (
	"cmp"
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common"

	core "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/position"
)

// ErrRefused means that a plan cannot succeed. The wrapping error explains what to change.
var ErrRefused = errors.New("refused")

func refused(text string, a ...any) error {
	return fmt.Errorf("%w: %s", ErrRefused, fmt.Sprintf(text, a...))
}

// statusAdvice ends an error about too little stake.
const statusAdvice = "`espresso operator status --goal vote` lists the steps"

func errNoStrategy(c Config) error { return refused("operator set %d has no strategy", c.Set) }

// checkRegistration returns an error if a registration would fail, so that nothing is sent.
func checkRegistration(v *chainState, c Config, j position.Joining) error {
	if err := cmp.Or(checkAccount(v, c), checkKey(v, c)); err != nil {
		return err
	}
	if len(v.InScope(c.scope())) == 0 {
		return errNoStrategy(c)
	}
	for _, change := range j.Changes {
		if err := checkAllocatable(v, change); err != nil {
			return err
		}
	}
	if j.Into != nil {
		if err := checkDeposit(v, c, j.Into, j.Deposit); err != nil {
			return err
		}
	}
	if set := v.Sets[0]; !set.Member && set.Members >= uint64(v.Capacity) {
		return refused("operator set 0 is full with %d of %d operators: wait until one leaves or the owner raises the "+
			"capacity", set.Members, v.Capacity)
	}
	if j.Weight() < v.Required() {
		advice := statusAdvice
		if j.Weight() == 0 {
			advice = v.Accepted() + "; " + advice
		}
		return refused("the stake would have a weight of %s, but the AVS requires %s%s; %s",
			position.FormatWeight(j.Weight()), position.FormatWeight(v.Required()), explainWeight(j), advice)
	}
	return nil
}

// explainWeight names the reasons why a weight may be lower than the user expects.
func explainWeight(j position.Joining) (text string) {
	for _, c := range j.Changes {
		s := c.Strategy
		if c.Capped {
			text += fmt.Sprintf("; other operator sets hold %s of the stake in %s",
				position.Percent(s.MaxMagnitude-c.Target, s.MaxMagnitude), s.Place())
		}
		if !s.Native() && s.Shares.Sign() > 0 {
			text += fmt.Sprintf("; all %s weigh %s", s.Unit.Format(s.Total()),
				position.FormatWeight(s.Weight(s.MaxMagnitude)))
		}
	}
	return text
}

func checkAccount(v *chainState, c Config) error {
	if c.Wallet.Address != v.Operator && !v.IsOperator {
		return refused("only %s itself can become an operator; another account cannot register it", v.Operator)
	}
	if !v.IsOperator && v.DelegatedTo != (common.Address{}) && v.DelegatedTo != v.Operator {
		return refused(
			"%s is delegated to operator %s and so cannot become one: undelegate first, or use another account",
			v.Operator, v.DelegatedTo)
	}
	return nil
}

func checkKey(v *chainState, c Config) error {
	switch {
	case v.Sets[0].Member && (c.BLS == nil || c.Set == 1):
		return nil
	case c.BLS == nil || c.Socket == "" && !v.Sets[0].Member:
		return refused("%s must join operator set 0, which needs the BLS key and a socket", v.Operator)
	}
	key := c.BLS.Public()
	ours := registrarHash(key)
	switch {
	case v.KeyHash != ours && v.keyUsed && (v.KeyHash == (core.Hash{}) || c.ReplaceKey):
		return refused(
			"the BLS key %s was registered before (by any operator, for any AVS), and EigenLayer accepts a key only "+
				"once: generate a new one with `espresso keys new`", key)
	case replacesKey(v, c) && v.Sets[0].Member:
		return refused("%s is a member with another BLS key: leave the set first, and replace the key when you "+
			"register again",
			v.Operator)
	case v.KeyHash != (core.Hash{}) && v.KeyHash != ours && !c.ReplaceKey:
		return refused(
			"%s has another BLS key registered for operator set 0: use that key's keystore, or replace the key "+
				"permanently by leaving the set and registering with --replace-key", v.Operator)
	case v.Sets[0].Member && v.CurrentKey != key.Hash():
		return refused("%s joined with a BLS key other than %s: use that key's keystore", v.Operator, key)
	}
	return nil
}

// replacesKey reports whether the operator has a different BLS key that must be deregistered before the configured one
// is registered.
func replacesKey(v *chainState, c Config) bool {
	return c.ReplaceKey && v.KeyHash != (core.Hash{}) && v.KeyHash != registrarHash(c.BLS.Public())
}

// checkAllocatable returns an error if a change cannot give the operator any stake in its set.
func checkAllocatable(v *chainState, c position.Change) error {
	if !c.Counts() {
		return refused("strategy %s does not count in operator set %d; %s", c.Strategy.Address, c.Set, v.Accepted())
	}
	if c.Retired() {
		return refused("strategy %s is retired in operator set %d, so its stake has no weight; %s", c.Strategy.Address,
			c.Set, v.Accepted())
	}
	if c.Reachable() == 0 {
		return errNothingFree(c.Strategy)
	}
	return nil
}

func errNothingFree(s *position.Strategy) error {
	return refused("no stake in %s is left to allocate: it was slashed or is allocated to other operator sets, which "+
		"`espresso operator allocations` lists", s.Place())
}

// checkDeposit returns an error unless the wallet can deposit the missing tokens into a strategy.
func checkDeposit(v *chainState, c Config, s *position.Strategy, missing *big.Int) error {
	switch unit := Unit(s.Unit); {
	case s.Native():
		return refused("native ETH is staked through an EigenPod, not deposited; %s", v.Accepted())
	case missing.Sign() == 0:
		return nil
	case s.MaxMagnitude == 0:
		return refused("EigenLayer accepts no deposit into %s, because all of this operator's stake there was slashed",
			s.Place())
	case c.Wallet.Address != v.Operator:
		return refused("only %s itself can deposit its stake: leave the deposit out", v.Operator)
	case s.Wallet.Cmp(missing) < 0:
		return refused("%s holds %s (token %s), but %s must still be deposited: send tokens to it, or deposit less; %s",
			v.Operator, unit.Format(s.Wallet.Int), s.Token, unit.Format(missing), v.Accepted())
	}
	return nil
}

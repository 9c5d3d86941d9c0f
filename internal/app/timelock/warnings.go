package timelock

import (
	"context"
	"fmt"
	"math/big"
	"slices"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyBase"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/eth/position"
)

// Warnings describes the side effects of an operation's changes to strategies. It decodes the calls, so it also covers
// operations that an earlier release or another tool has proposed. A check that fails becomes a warning too.
func (t *Timelock) Warnings(ctx context.Context, op *Operation) (warnings []string) {
	if op.State == Done {
		return nil
	}
	add := func(strategy common.Address, list []string, err error) {
		if warnings = append(warnings, list...); err != nil {
			warnings = append(warnings, fmt.Sprintf("failed to check the change of strategy %s: %v", strategy, err))
		}
	}
	opts := &bind.CallOpts{Context: ctx}
	for _, call := range op.Calls {
		if call.To != t.deployment.EspressoAVS {
			continue
		}
		switch method, args := unpack(bindings.EspressoAVSMetaData, call); method {
		case "setMultiplier":
			strategy, _ := args[0].(common.Address)
			weight, _ := args[1].(*big.Int)
			list, err := t.priceWarnings(opts, strategy, weight)
			add(strategy, list, err)
		case "addStrategies": // A strategy has one weight for both sets, and keeps it after its removal.
			strategies, _ := args[1].([]common.Address)
			weights, _ := args[2].([]*big.Int)
			for i := range min(len(strategies), len(weights)) {
				list, err := t.priceWarnings(opts, strategies[i], weights[i])
				add(strategies[i], list, err)
			}
		case "removeStrategies":
			set, _ := args[0].(uint32)
			strategies, _ := args[1].([]common.Address)
			for _, strategy := range strategies {
				list, err := t.removalWarnings(opts, op, set, strategy)
				add(strategy, list, err)
			}
		}
	}
	return warnings
}

// priceWarnings describes what a change of a strategy's weight means for the treasury.
func (t *Timelock) priceWarnings(opts *bind.CallOpts, strategy common.Address, weight *big.Int) ([]string, error) {
	current, err := t.avs.Multiplier(opts, strategy)
	if err != nil || current.Sign() == 0 || weight.Sign() == 0 || current.Cmp(weight) == 0 {
		return nil, err
	}
	warnings := []string{fmt.Sprintf("the weight of strategy %s changes from %s to %s ETH in both operator sets. The "+
		"weight is also the price of a share, at which the slasher values slashed stake and the treasury pays "+
		"bounties in tokens. To take away only its voting weight, use --retire-strategy", strategy,
		position.FormatUnits(current, 18), position.FormatUnits(weight, 18))}
	if weight.Cmp(current) > 0 || strategy == deploy.NativeETH {
		return warnings, nil
	}
	treasuries, err := t.treasuries(opts)
	if err != nil {
		return warnings, err
	}
	for _, treasury := range treasuries {
		held, shares, err := t.holdings(opts, treasury, strategy)
		if err != nil {
			return warnings, fmt.Errorf("read the tokens of the treasury %s: %w", treasury, err)
		}
		price := func(weight *big.Int) string {
			wei := new(big.Int).Mul(shares, weight)
			return position.Ether.Format(wei.Div(wei, big.NewInt(1e18)))
		}
		if shares.Sign() > 0 {
			warnings = append(warnings, fmt.Sprintf("THE TREASURY'S TOKENS ARE AT RISK: the treasury %s holds %s. "+
				"After this operation, a bounty of %s buys all of them, instead of %s. Unless that is their market "+
				"value, do not propose the operation, or cancel it (docs/admin/timelock.md)", treasury, held,
				price(weight), price(current)))
		}
	}
	return warnings, nil
}

// treasuries returns the current treasury, and the first one if that differs, because operator set 1 pays it forever.
func (t *Timelock) treasuries(opts *bind.CallOpts) ([]common.Address, error) {
	manager, err := AllocationManager.NewAllocationManagerCaller(t.deployment.AllocationManager, t.client)
	if err != nil {
		return nil, err
	}
	first, err := manager.GetRedistributionRecipient(opts,
		AllocationManager.OperatorSet{Avs: t.deployment.EspressoAVS, Id: 1})
	if err != nil {
		return nil, fmt.Errorf("read the recipient of operator set 1: %w", err)
	}
	return slices.Compact([]common.Address{t.deployment.Treasury, first}), nil
}

// holdings returns an account's balance of a strategy's token, as text and in shares of that strategy.
func (t *Timelock) holdings(opts *bind.CallOpts, account, strategy common.Address) (string, *big.Int, error) {
	contract, err := StrategyBase.NewStrategyBaseCaller(strategy, t.client)
	if err != nil {
		return "", nil, err
	}
	address, err := contract.UnderlyingToken(opts)
	if err != nil {
		return "", nil, err
	}
	token, err := bindings.NewDevTokenCaller(address, t.client) // Only the ERC-20 methods are used.
	if err != nil {
		return "", nil, err
	}
	balance, err := token.BalanceOf(opts, account)
	if err != nil {
		return "", nil, err
	}
	shares, err := contract.UnderlyingToSharesView(opts, balance)
	return position.UnitOf(opts, token, address).Format(balance), shares, err
}

// removalWarnings returns a warning unless the strategy will have been retired for a slashable window by the time at
// which op can be executed.
func (t *Timelock) removalWarnings(opts *bind.CallOpts, op *Operation, set uint32,
	strategy common.Address) ([]string, error) {
	const effect = "Its stake stops being slashable at once, although existing stake tables still count it."
	retired, err := position.IsRetired(opts, t.avs, set, strategy)
	if err != nil {
		return nil, err
	}
	if !retired {
		return []string{fmt.Sprintf("strategy %s is not retired in operator set %d. %s Execute --retire-strategy "+
			"first, and propose the removal afterward (docs/admin/timelock.md)", strategy, set, effect)}, nil
	}
	since, err := t.avs.RetiredAt(opts, set, strategy)
	if err != nil {
		return nil, err
	}
	blocks, window, err := deploy.SlashableWindow(opts.Context, t.client, t.deployment.CoreAddresses)
	if err != nil {
		return nil, err
	}
	head, err := t.client.HeaderByNumber(opts.Context, nil)
	if err != nil {
		return nil, err
	}
	wait := op.ReadyAt.Sub(time.Unix(int64(head.Time), 0))
	if op.State == NotProposed {
		if wait, err = t.Delay(opts.Context); err != nil {
			return nil, err
		}
	}
	safe, now := since+blocks, head.Number.Uint64()
	if now >= safe || wait >= window/time.Duration(blocks)*time.Duration(safe-now) {
		return nil, nil
	}
	return []string{fmt.Sprintf("the removal of strategy %s can be executed before L1 block %d, when it will have "+
		"been retired for a slashable window. %s Cancel the removal, and propose it again", strategy, safe,
		effect)}, nil
}

package steward

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

func step(name string, to common.Address, meta *bind.MetaData, method string, args ...any) (deploy.Step, error) {
	parsed, err := meta.GetAbi()
	if err != nil {
		return deploy.Step{}, err
	}
	data, err := parsed.Pack(method, args...)
	if err != nil {
		return deploy.Step{}, fmt.Errorf("encode %s: %w", method, err)
	}
	return deploy.Step{Name: name, To: &to, Data: data}, nil
}

// Release plans the announcement of a release that operators should run by the deadline, which is in Unix seconds.
// digest is the hash of the release's files.
func Release(d *deploy.Deployment, version string, digest types.Hash, deadline uint64,
	uri string) ([]deploy.Step, error) {
	if version == "" || digest.IsZero() {
		return nil, errors.New("a release requires a version and a digest")
	}
	s, err := step("announce release "+version, d.EspressoAVS, bindings.EspressoAVSMetaData, "announceRelease",
		version, digest, deadline, uri)
	return []deploy.Step{s}, err
}

// Eject plans to start an operator's removal from the operator set, or to complete it if the operator's time to contest
// it has passed. It returns no steps while it can still be contested.
func Eject(ctx context.Context, backend deploy.Backend, d *deploy.Deployment, operator common.Address,
	reason string) ([]deploy.Step, error) {
	avs, err := bindings.NewEspressoAVSCaller(d.EspressoAVS, backend)
	if err != nil {
		return nil, err
	}
	opts := &bind.CallOpts{Context: ctx}
	ejection, err := avs.EjectionOf(opts, operator)
	if err != nil {
		return nil, fmt.Errorf("read EspressoAVS.ejectionOf: %w", err)
	}
	head, err := backend.BlockNumber(ctx)
	if err != nil {
		return nil, fmt.Errorf("read the latest block number: %w", err)
	}
	var s deploy.Step
	switch {
	case ejection.ExecutableAt == 0:
		s, err = step("start the ejection of "+operator.Hex(), d.EspressoAVS, bindings.EspressoAVSMetaData,
			"startEjection", operator, reason)
	case head >= ejection.ExecutableAt:
		s, err = step("complete the ejection of "+operator.Hex(), d.EspressoAVS,
			bindings.EspressoAVSMetaData, "completeEjection", operator)
	default:
		return nil, nil
	}
	return []deploy.Step{s}, err
}

// Collect plans the transfer of stake that was slashed in operator set 1 to the treasury, which pays those who report
// offenses. Anyone can send the steps. EigenLayer holds slashed stake for a delay. waiting is the number of slashes
// that are still held, and until is the block at which the next one is released.
func Collect(ctx context.Context, backend deploy.Backend,
	d *deploy.Deployment) (steps []deploy.Step, waiting int, until uint64, err error) {
	manager, err := StrategyManager.NewStrategyManagerCaller(d.StrategyManager, backend)
	if err != nil {
		return nil, 0, 0, err
	}
	opts, set := &bind.CallOpts{Context: ctx}, StrategyManager.OperatorSet{Avs: d.EspressoAVS, Id: 1}
	ids, err := manager.GetPendingSlashIds(opts, set)
	if err != nil {
		return nil, 0, 0, fmt.Errorf("read StrategyManager.getPendingSlashIds: %w", err)
	}
	head, err := backend.BlockNumber(ctx)
	if err != nil {
		return nil, 0, 0, fmt.Errorf("read the latest block number: %w", err)
	}
	for _, id := range ids {
		free, err := manager.GetSlashResolutionBlock(opts, set, id)
		if err != nil && !isMissingFunction(err) {
			return nil, 0, 0, fmt.Errorf("read StrategyManager.getSlashResolutionBlock: %w", err)
		}
		if next := uint64(free) + 1; head+1 < next {
			if waiting++; until == 0 || next < until {
				until = next
			}
			continue
		}
		s, err := step(fmt.Sprintf("transfer the stake of slash %v to the treasury", id), d.StrategyManager,
			StrategyManager.StrategyManagerMetaData,
			"clearBurnOrRedistributableShares", set, id)
		if err != nil {
			return nil, 0, 0, err
		}
		steps = append(steps, s)
	}
	return steps, waiting, until, nil
}

// isMissingFunction reports whether a call reverted without data, which means that the contract lacks the function.
// EigenLayer before 1.13 has no delay for slashed stake.
func isMissingFunction(err error) bool {
	data, ok := revert.Data(err)
	return len(data) == 0 && (ok || strings.Contains(err.Error(), "execution reverted"))
}

// allow returns the steps that let EspressoAVS take the sum from the AVS admin. An existing allowance counts. It is
// reset first, because some tokens only allow a change from zero.
func allow(ctx context.Context, backend deploy.Backend, avs *bindings.EspressoAVSCaller, to, token common.Address,
	sum *big.Int) (steps []deploy.Step, err error) {
	opts := &bind.CallOpts{Context: ctx}
	steward, err := avs.Steward(opts)
	if err != nil {
		return nil, fmt.Errorf("read EspressoAVS.steward: %w", err)
	}
	// The DevToken binding works for any token, because only its ERC-20 methods are used.
	erc20, err := bindings.NewDevTokenCaller(token, backend)
	if err != nil {
		return nil, err
	}
	have, err := erc20.Allowance(opts, steward, to)
	if err != nil {
		return nil, fmt.Errorf("read the allowance of token %s: %w", token, err)
	}
	if have.Cmp(sum) >= 0 {
		return nil, nil
	}
	amounts := []*big.Int{sum}
	if have.Sign() != 0 {
		amounts = []*big.Int{new(big.Int), sum}
	}
	for _, amount := range amounts {
		s, err := step(fmt.Sprintf("approve EspressoAVS to spend %v units of the token", amount), token,
			bindings.DevTokenMetaData, "approve", to, amount)
		if err != nil {
			return nil, err
		}
		steps = append(steps, s)
	}
	return steps, nil
}

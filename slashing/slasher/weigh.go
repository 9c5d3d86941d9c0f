package slasher

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
)

// slashesByWeight reports whether the contract weighs the offenders of a fork. Those of version 0.4.0 and earlier need
// proofs of finality instead.
func (s *Slasher) slashesByWeight(ctx context.Context) (bool, error) {
	if known := s.byWeight.Load(); known != nil {
		return *known, nil
	}
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
	defer cancel()
	_, err := s.contract.call.Contradicted(&bind.CallOpts{Context: ctx}, types.Hash{}, types.Hash{})
	if err != nil && !strings.Contains(strings.ToLower(err.Error()), "revert") {
		return false, fmt.Errorf("check the version of the slasher contract: %w", err)
	}
	supported := err == nil
	s.byWeight.Store(&supported)
	return supported, nil
}

// requireWeights returns errOutdated if the slasher contract is of version 0.4.0 or earlier.
func (s *Slasher) requireWeights(ctx context.Context) error {
	if byWeight, err := s.slashesByWeight(ctx); err != nil || byWeight {
		return err
	}
	return errOutdated
}

// escalationStep returns the next transaction that turns a proven case into a fork, as of an L1 block. The case's
// offenders are weighed until the contract has counted a third. The other cases against the same certificate add their
// own offenders, and the escalation reverts until they have.
func (s *Slasher) escalationStep(ctx context.Context, t *jointCase, at *big.Int) (*caseStep, error) {
	if byWeight, err := s.slashesByWeight(ctx); err != nil {
		return nil, err
	} else if !byWeight {
		data, parts, err := s.fit(ctx, t.finalityCall)
		return &caseStep{name: "proof of the fork", data: data, operators: t.guilty.Count(), parts: parts}, err
	}
	rows, err := s.unweighed(ctx, t, at)
	if err != nil {
		return nil, err
	}
	if len(rows) == 0 {
		data, err := t.abi.Pack("escalate", t.proof)
		return &caseStep{name: "proof of the fork", data: data, operators: 1}, err
	}
	call := calldata.Weigh(t.proof, t.vote, t.table.Committee, rows)
	data, err := t.abi.Pack("weigh", call.Case, call.Vote, call.Table, call.Rows, call.Proof)
	return &caseStep{name: "weight of the offenders", data: data, operators: 1 + len(rows)/weighedPerBudget}, err
}

// weighedPerBudget is the number of rows for which `weigh` costs at most as much gas as one slash.
const weighedPerBudget = 16

// unweighed returns the next offenders that the contract has to count, and none once it has counted a third.
func (s *Slasher) unweighed(ctx context.Context, t *jointCase, at *big.Int) (rows []types.OperatorIndex, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
	defer cancel()
	opts := &bind.CallOpts{Context: ctx, BlockNumber: at}
	third, thirdErr := s.contract.call.Contradicted(opts, t.proof.Table, t.vote)
	counted, countedErr := s.contract.call.Weighed(opts, t.proof.Table, t.vote)
	if err := errors.Join(thirdErr, countedErr); err != nil {
		return nil, fmt.Errorf("read the weight against the certificate: %w", err)
	}
	for i := range t.guilty.All() {
		if !third && len(rows) < calldata.MaxWeighed && counted[i/256].Bit(int(i%256)) == 0 {
			rows = append(rows, i)
		}
	}
	return rows, nil
}

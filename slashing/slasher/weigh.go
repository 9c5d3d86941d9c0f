package slasher

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// An offense is a fork if more than one third of the weight has contradicted its quorum certificate. That can take
// several pieces of evidence, which may arrive at different times. Each of them is then stored a second time as a fork,
// because its ordinary case may already have ended.

// slashesByWeight reports whether the contract has that rule. Those of version 0.4.0 and earlier need proofs of
// finality instead.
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

// storedJoint is a case of several operators with its decoded evidence.
type storedJoint struct {
	cases.Case
	*evidence.Joint
}

// storedJoints returns the cases of several operators in an epoch.
func (s *Slasher) storedJoints(epoch types.Epoch) (out []storedJoint) {
	for _, c := range s.d.Docket.Cases() {
		if c.Epoch != epoch || !evidence.IsJoint(c.Evidence) {
			continue
		}
		if j, err := evidence.DecodeJoint(c.Evidence); err == nil {
			out = append(out, storedJoint{c, j})
		}
	}
	return out
}

// addForks stores the forks that verified evidence forms, alone or with stored evidence against the same certificate.
func (s *Slasher) addForks(ctx context.Context, j *evidence.Joint) error {
	tables, err := s.tables.standing(ctx, j.Epoch())
	if err != nil {
		return err
	}
	stored := s.storedJoints(j.Epoch())
	for _, table := range tables {
		if s.tables.verifyWith(ctx, j, table) != nil {
			continue
		}
		related := []*evidence.Joint{j}
		for _, other := range stored {
			if sharesVote(j, other.Joint) && s.tables.verifyWith(ctx, other.Ordinary(), table) == nil {
				related = append(related, other.Joint)
			}
		}
		if err := s.storeForks(table, evidence.Forks(s.d.Domain, table, related)); err != nil {
			return err
		}
	}
	return nil
}

func sharesVote(a, b *evidence.Joint) bool {
	return slices.ContainsFunc([]types.Statement{a.A.Statement, a.B.Statement}, func(s types.Statement) bool {
		_, isVote := s.(types.Vote)
		return isVote && (s == b.A.Statement || s == b.B.Statement)
	})
}

// storeForks stores a result of evidence.Forks, unless stored forks already accuse all of its offenders. The two
// branches of a fork can contradict each other in every view, and one view is enough.
func (s *Slasher) storeForks(table *committee.Committee, forks []*evidence.Joint) error {
	var accused types.Bitmap
	for _, c := range s.storedJoints(table.Epoch()) {
		if c.ForkTable == table.Commitment() {
			accused = accused.Or(c.Guilty())
		}
	}
	if !slices.ContainsFunc(forks, func(j *evidence.Joint) bool { return !j.Guilty().Within(accused) }) {
		return nil
	}
	for _, j := range forks {
		if _, err := s.storeJoint(j); err != nil {
			return err
		}
	}
	return nil
}

// followForks lets an ordinary case wait for the forks that accuse all of its offenders, because a fork takes
// everything. It closes the case with their result, and returns false if there are no such forks.
func (s *Slasher) followForks(ctx context.Context, c cases.Case, t *jointCase) (bool, error) {
	if byWeight, err := s.slashesByWeight(ctx); err != nil || !byWeight || t.fork {
		return false, err
	}
	var accused types.Bitmap
	var last cases.Case
	open := false
	for _, fork := range s.storedJoints(c.Epoch) {
		if fork.ForkTable == t.table.Commitment() && fork.State != cases.Refused && fork.Guilty().Intersects(t.guilty) {
			accused, last, open = accused.Or(fork.Guilty()), fork.Case, open || !fork.State.Ended()
		}
	}
	if covered := t.guilty.Within(accused); !covered || open {
		return covered, nil
	}
	return true, s.mark(c.ID, cases.Mark{State: cases.Final, Tx: last.Tx, Block: last.Block,
		Detail: fmt.Sprintf("the accused are slashed for a fork in case %s", last.ID.Short())}, nil)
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

package slasher

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// auditPassed is TableAuditor.Verdict.Passed.
const auditPassed = 1

// forkState is what the contracts have recorded about a contradicted certificate and its stake table. Unless third is
// true, all other fields are zero.
type forkState struct {
	third     bool // More than one third of the weight has been counted against the certificate.
	escalated bool // A case against it was escalated while the table was only admitted, so all of them can be.
	stands    bool // The table's weights count for its epoch.
	trusted   bool // The table has passed its audit, or is the light client's latest snapshot.
	segments  int  // The number of segments if the table has passed its audit, and otherwise 0.
	auditor   common.Address
}

// readForkState reads the state of a certificate at the newest L1 block.
func (s *Slasher) readForkState(ctx context.Context, key contradictedVote, epoch types.Epoch) (*forkState, error) {
	ctx, cancel := context.WithTimeout(ctx, 10*s.set.Timeout)
	defer cancel()
	opts, state := &bind.CallOpts{Context: ctx}, &forkState{}
	var err error
	if state.third, err = s.contract.call.Contradicted(opts, key.table, key.vote); err == nil && state.third {
		// A table can cease to stand directly after an escalation, so the record of that must be read last.
		if err = s.readTableState(opts, state, key.table, epoch); err == nil {
			state.escalated, err = s.isEscalated(opts, key)
		}
	}
	if err != nil {
		return nil, fmt.Errorf("read the state of a proven case: %w", err)
	}
	return state, nil
}

func (s *Slasher) readTableState(opts *bind.CallOpts, state *forkState, table types.Hash,
	epoch types.Epoch) (err error) {
	if state.auditor, err = s.contract.call.AUDITOR(opts); err != nil {
		return err
	}
	auditor, err := bindings.NewTableAuditorCaller(state.auditor, s.d.L1)
	if err != nil {
		return err
	}
	stands, standsErr := auditor.Stands(opts, uint64(epoch), table)
	trusted, trustedErr := auditor.Trusted(opts, table)
	verdict, verdictErr := auditor.Verdict(opts, table)
	state.stands, state.trusted = stands, trusted
	if err := errors.Join(standsErr, trustedErr, verdictErr); err != nil || verdict != auditPassed {
		return err
	}
	for ; ; state.segments++ {
		if more, err := auditor.Audited(opts, table, big.NewInt(int64(state.segments))); err != nil || !more {
			return err
		}
	}
}

// isEscalated reads the record of an escalation. It returns false for a contract that keeps no such records.
func (s *Slasher) isEscalated(opts *bind.CallOpts, key contradictedVote) (bool, error) {
	address, err := s.contract.call.CASEVERIFIER(opts)
	if err != nil {
		return false, err
	}
	verifier, err := bindings.NewCaseVerifierCaller(address, s.d.L1)
	if err != nil {
		return false, err
	}
	escalated, err := verifier.Forked(opts, s.d.Contracts.Slasher, key.table, key.vote)
	if err != nil && strings.Contains(strings.ToLower(err.Error()), "revert") {
		return false, nil
	}
	return escalated, err
}

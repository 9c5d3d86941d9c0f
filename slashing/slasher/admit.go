package slasher

import (
	"context"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/certparts"
)

// lacksTable reports whether a step reverts because the contract has not received the case's table. A new light client
// can also take that table away between the proof and the escalation.
func (s *Slasher) lacksTable(ctx context.Context, t *jointCase, why error, at *big.Int) (bool, error) {
	if name := contractError(why); name != "TableNotFinal" {
		return name == "UnknownTable" || name == "WrongTable" && t.table.root != nil, nil
	}
	a, err := s.openAuditor(ctx)
	if err != nil {
		return false, err
	}
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
	defer cancel()
	final, err := a.call.TableOf(&bind.CallOpts{Context: ctx, BlockNumber: at}, t.proof.Slot.Epoch)
	if err != nil {
		return false, fmt.Errorf("read the stake table commitment of epoch %d: %w", t.proof.Slot.Epoch, err)
	}
	return types.Hash(final).IsZero(), nil
}

// admissionStep returns the next transaction that makes a certified table usable as evidence, as of an L1 block. It
// begins with the earlier tables on which that one depends.
func (s *Slasher) admissionStep(ctx context.Context, a *tableAuditor, table *namedTable,
	at *big.Int) (*caseStep, error) {
	if err := s.requireWeights(ctx); err != nil {
		return nil, err
	}
	for {
		missing, err := s.missingTable(ctx, a, at, table.signers, table.kept)
		switch {
		case err != nil:
			return nil, err
		case missing == nil:
			return s.admitTable(ctx, a, table, at)
		case missing.root == nil:
			return s.recoveryStep(ctx, a, missing.Epoch())
		}
		table = missing
	}
}

// missingTable returns the first of the tables that the auditor lacks, or nil. It skips nil tables.
func (s *Slasher) missingTable(ctx context.Context, a *tableAuditor, at *big.Int,
	tables ...*namedTable) (*namedTable, error) {
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
	defer cancel()
	opts := &bind.CallOpts{Context: ctx, BlockNumber: at}
	for _, table := range tables {
		if table == nil {
			continue
		}
		if stands, err := a.call.Stands(opts, uint64(table.Epoch()), table.Commitment()); err != nil {
			return nil, fmt.Errorf("check the stake table of epoch %d: %w", table.Epoch(), err)
		} else if stands {
			continue
		}
		if final, err := a.call.TableOf(opts, uint64(table.Epoch())); err != nil {
			return nil, fmt.Errorf("read the stake table commitment of epoch %d: %w", table.Epoch(), err)
		} else if !types.Hash(final).IsZero() {
			return nil, fmt.Errorf("%w: the evidence depends on a stake table of epoch %d that differs from the light "+
				"client's", errBlocked, table.Epoch())
		}
		return table, nil
	}
	return nil, nil
}

// admitTable returns the call of the same name, with the parts of its certificate that are still missing.
func (s *Slasher) admitTable(ctx context.Context, a *tableAuditor, table *namedTable, at *big.Int) (*caseStep, error) {
	call, err := calldata.AdmitTable(s.d.Domain, table.signers.Committee, table.root, table.qc, table.Commitment())
	if err != nil {
		return nil, err
	}
	root := table.root.Hash()
	key := types.Keccak(root[:], call.Table[:], s.d.Contracts.LightClient[:])
	var step *caseStep
	encode := func() ([]byte, error) {
		name := fmt.Sprintf("admission of the stake table of epoch %d", table.Epoch())
		if step, err = a.step(name, key, "admitTable", call.Root, call.Certificate, call.Table); err != nil {
			return nil, err
		}
		return step.data, nil
	}
	_, parts, err := s.fit(ctx, func() (*certifiedCall, error) {
		return (&certifiedCall{encode: encode}).add(table.signers.Committee, &call.Certificate), nil
	})
	if err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
	defer cancel()
	step.operators = 1 + len(call.Certificate.NonSigners)/auditRowsPerBudget
	step.parts, err = certparts.Missing(ctx, s.d.L1, parts, at)
	return step, err
}

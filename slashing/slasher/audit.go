package slasher

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"strings"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// auditRowsPerBudget is the number of rows whose audit costs about as much gas as one slash.
const auditRowsPerBudget = 100

// errNoAuditor means that the slasher contract is of version 0.3.0 or earlier.
var errNoAuditor = errors.New("the slasher contract has no auditor")

// tableAuditor is the contract that audits stake tables, and recovers those of skipped epochs. It stores its progress,
// so a slasher continues where an earlier run or another slasher stopped.
type tableAuditor struct {
	address common.Address
	call    *bindings.TableAuditorCaller
	passes  map[types.Hash]bool // The tables whose audit has succeeded in a simulation.
}

// openAuditor returns the auditor of the slasher contract, or errNoAuditor.
func (s *Slasher) openAuditor(ctx context.Context) (*tableAuditor, error) {
	if s.auditor != nil {
		return s.auditor, nil
	}
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
	defer cancel()
	address, err := s.contract.call.AUDITOR(&bind.CallOpts{Context: ctx})
	if err != nil && strings.Contains(strings.ToLower(err.Error()), "revert") {
		return nil, errNoAuditor
	}
	if err != nil {
		return nil, fmt.Errorf("read the address of the table auditor: %w", err)
	}
	call, err := bindings.NewTableAuditorCaller(address, s.d.L1)
	if err != nil {
		return nil, fmt.Errorf("bind the table auditor: %w", err)
	}
	s.auditor = &tableAuditor{address, call, map[types.Hash]bool{}}
	return s.auditor, nil
}

// step returns a transaction to the auditor. All cases that need the same key share it.
func (a *tableAuditor) step(name string, key types.Hash, method string, args ...any) (*caseStep, error) {
	contract, err := bindings.TableAuditorMetaData.GetAbi()
	if err != nil {
		return nil, fmt.Errorf("read the table auditor's ABI: %w", err)
	}
	data, err := contract.Pack(method, args...)
	if err != nil {
		return nil, fmt.Errorf("encode %s: %w", method, err)
	}
	return &caseStep{name: name, data: data, auditorJob: jobID(name, types.Keccak(a.address[:], key[:]))}, nil
}

// auditSteps returns the transactions that a table's audit still needs as of an L1 block.
func (s *Slasher) auditSteps(ctx context.Context, a *tableAuditor, table *committee.Committee,
	at *big.Int) (steps []*caseStep, err error) {
	ctx, cancel := context.WithTimeout(ctx, 10*s.set.Timeout)
	defer cancel()
	opts, commitment := &bind.CallOpts{Context: ctx, BlockNumber: at}, table.Commitment()
	if trusted, err := a.call.Trusted(opts, commitment); err != nil {
		return nil, fmt.Errorf("check whether the stake table is audited: %w", err)
	} else if trusted {
		return nil, nil
	}
	for _, part := range calldata.Audit(table) {
		if done, err := a.call.Audited(opts, commitment, big.NewInt(int64(part.Segment))); err != nil {
			return nil, fmt.Errorf("check whether the stake table is audited: %w", err)
		} else if done {
			continue
		}
		step, err := a.step(fmt.Sprintf("audit of segment %d of the stake table", part.Segment), commitment, "audit",
			part.Table, part.Rows, part.Proof)
		if err != nil {
			return nil, err
		}
		step.operators = 1 + len(part.Rows)/auditRowsPerBudget
		steps = append(steps, step)
	}
	return steps, s.simulateAudit(ctx, a, table, steps)
}

// simulateAudit simulates all steps of an audit, so that no gas is spent on a table whose last segment fails. The sums
// need no check, because the table's commitment was computed from its rows.
func (s *Slasher) simulateAudit(ctx context.Context, a *tableAuditor, table *committee.Committee,
	steps []*caseStep) error {
	if a.passes[table.Commitment()] {
		return nil
	}
	for _, step := range steps {
		_, err := s.d.L1.CallContract(ctx, ethereum.CallMsg{To: &a.address, Data: step.data}, nil)
		if err = revert.Explain(err); contractError(err) == "KeyNotProven" {
			return fmt.Errorf("%w: the stake table of epoch %d fails its audit, so only an offender's own signatures "+
				"can be slashed: %w", errBlocked, table.Epoch(), err)
		} else if err != nil {
			return fmt.Errorf("simulate the %s: %w", step.name, err)
		}
	}
	a.passes[table.Commitment()] = true
	return nil
}

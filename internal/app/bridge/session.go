package bridge

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/internal/app/txplan"
	"github.com/espresso-avs/espresso/rollup"
)

// Session runs one command. If its accounts have no Sender, it only simulates the command's first transaction.
type Session struct {
	// Bridge and OnRollup are not needed to replace attesters.
	Bridge   *rollup.Bridge
	OnRollup txplan.Account
	// Contract and OnL1 are not needed for Move, which sends ETH to another rollup without using Ethereum.
	Contract *Contract
	OnL1     txplan.Account
	// Signer signs the rollup transaction that ForceTransfer submits through Ethereum.
	Signer poster.Signer
	// Note receives progress messages and warnings.
	Note func(message string)

	Result Result
	plan   txplan.Report // The command's last transaction, which in a dry run is also its first.
}

// Report returns what the command has simulated or sent.
func (s *Session) Report() txplan.Report {
	r := s.plan
	r.From, r.JSON = s.Result.From, &s.Result
	if r.Chain == nil {
		r.Chain = s.OnL1.Chain
	}
	if s.Result.Sent {
		for _, step := range s.Result.Steps {
			r.Summary += fmt.Sprintf("%-36s block %-9d %8.1f s\n", step.What, step.Block, float64(step.Ms)/1000)
		}
	}
	return r
}

// Result describes what a command has done. To, Value and Gas describe its last transaction.
type Result struct {
	Sent  bool           `json:"sent"`
	From  common.Address `json:"from"`
	To    common.Address `json:"to"` // the contract that is called
	Value *hexutil.Big   `json:"value"`
	Gas   uint64         `json:"gas"` // an estimate, unless the transaction was sent
	ID    *hexutil.Big   `json:"id,omitempty"`
	Steps []Step         `json:"steps"`
	// Data is the calldata of a change of attesters, for an account such as a multisig that this program cannot use.
	Data hexutil.Bytes `json:"data,omitempty"`
	// Status is the contract's state after a change of attesters, or before it in a dry run.
	Status *Status `json:"status,omitempty"`
}

// Step is something that a command waited for.
type Step struct {
	What  string       `json:"what"`
	Block uint64       `json:"block"`
	Tx    *common.Hash `json:"tx,omitempty"`
	Ms    int64        `json:"took_ms"`
}

// transaction is one contract call of a command.
type transaction struct {
	// what describes the call. It is also part of the JSON output and of the on-disk transaction journal, so it must
	// not change.
	what string
	// name identifies the call in the transaction journal, from which an interrupted command resumes. It defaults to
	// the field what.
	name   string
	value  *big.Int
	encode txplan.Encoder
	// gasLimit is optional. It computes the gas limit from the estimate.
	gasLimit func(estimate uint64) uint64
	// showData adds the calldata to the result.
	showData bool
}

// send simulates a call. Unless this is a dry run, it then sends the call and waits for its block. The receipt is nil
// in a dry run.
//
// If the account sends another transaction between the simulation and this one, send simulates again. That is normal
// for an attester, whose service keeps running while it votes.
func (s *Session) send(ctx context.Context, on txplan.Account, t transaction) (receipt *gethtypes.Receipt, err error) {
	const attempts = 10
	for range attempts {
		if receipt, err = s.sendOnce(ctx, on, t); !errors.Is(err, poster.ErrNonceUsed) {
			break
		}
	}
	return receipt, err
}

func (s *Session) sendOnce(ctx context.Context, on txplan.Account,
	t transaction) (receipt *gethtypes.Receipt, err error) {
	if t.name == "" {
		t.name = t.what
	}
	call, err := on.Plan(ctx, t.name, func(opts *bind.TransactOpts) (*gethtypes.Transaction, error) {
		opts.Value = t.value
		return t.encode(opts)
	})
	if err != nil {
		return nil, fmt.Errorf("%s: %w", t.what, err)
	}
	call.Text = t.what
	s.plan.Chain, s.plan.Steps = on.Chain, []txplan.Step{call.Step()}
	r := &s.Result
	r.From, r.To, r.Value, r.Gas, r.Sent = on.Address, call.To, call.Value, call.Gas, on.Sender != nil
	if t.showData {
		r.Data = call.Data
	}
	if r.Steps == nil {
		r.Steps = []Step{}
	}
	if !r.Sent {
		return nil, nil //nolint:nilnil // a dry run has no receipt
	}
	if t.gasLimit != nil {
		call.GasLimit = t.gasLimit(call.Gas)
	}
	err = s.wait(t.what, func() (uint64, error) {
		if receipt, err = on.Send(ctx, call, nil); err != nil {
			return 0, err
		}
		return receipt.BlockNumber.Uint64(), nil
	})
	if err == nil {
		r.Steps[len(r.Steps)-1].Tx, r.Gas = &receipt.TxHash, receipt.GasUsed
	}
	return receipt, err
}

// wait reports a step, runs it, and records its duration.
func (s *Session) wait(what string, step func() (block uint64, err error)) error {
	s.Note(what + " …")
	began := time.Now()
	block, err := step()
	if err != nil {
		return fmt.Errorf("%s: %w", what, err)
	}
	s.Result.Steps = append(s.Result.Steps, Step{What: what, Block: block, Ms: time.Since(began).Milliseconds()})
	return nil
}

// newSlotGas is the most that a new storage slot costs under any supported fork.
const newSlotGas = 130_000

// withNewSlots returns a gas limit for a vote that may become the deciding one after it was estimated. The contract
// then also stores the result, in at most the given number of new slots.
func withNewSlots(slots int) func(estimate uint64) uint64 {
	return func(estimate uint64) uint64 { return estimate + estimate/4 + uint64(slots)*newSlotGas }
}

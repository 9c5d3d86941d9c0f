package trade

import (
	"context"
	"math/big"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

// Action is something that an account can do in the marketplace. All amounts are in wei.
type Action interface {
	// plan adds the action's transactions and summary to a plan.
	plan(context.Context, *Session, *Plan) error
}

// reporter is an Action that completes the summary after its plan has been sent.
type reporter interface {
	report(context.Context, *Session, *Plan) error
}

var (
	_ reporter = Settle{}
	_ reporter = FormGroup{}
)

// Run plans an action and simulates it. If the account has a Sender, it also sends the transactions.
func (s *Session) Run(ctx context.Context, on txplan.Account, action Action) (*Plan, error) {
	s.on = on
	plan, err := txplan.Run(ctx, on, "plan", func() (*Plan, error) {
		if err := s.readHead(ctx); err != nil {
			return nil, err
		}
		plan := &Plan{Steps: []Step{}}
		return plan, revert.Explain(action.plan(ctx, s, plan))
	}, (*Plan).calls)
	if err != nil || on.Sender == nil {
		return plan, err
	}
	plan.Sent = true
	for i, call := range plan.calls() {
		plan.Steps[i].Tx, plan.Steps[i].Block = &call.Receipt.TxHash, call.Receipt.BlockNumber.Uint64()
	}
	if r, ok := action.(reporter); ok {
		return plan, r.report(ctx, s, plan)
	}
	return plan, nil
}

// Plan is what a marketplace command does. It is also the command's JSON output.
type Plan struct {
	Sent    bool   `json:"sent"`
	Summary string `json:"summary"`
	// The following fields are set by the commands that determine them.
	Group  uint32 `json:"group,omitempty"`
	Period uint32 `json:"period,omitempty"`
	Round  uint64 `json:"round,omitempty"`

	Steps []Step `json:"steps"`
}

// Step is one transaction of a plan. Tx and Block are set once it has been sent.
type Step struct {
	txplan.Call
	Tx    *common.Hash `json:"tx,omitempty"`
	Block uint64       `json:"block,omitempty"`
}

func (p *Plan) calls() []*txplan.Call {
	calls := make([]*txplan.Call, len(p.Steps))
	for i := range p.Steps {
		calls[i] = &p.Steps[i].Call
	}
	return calls
}

// add appends a call. It takes the results of a method of marketplace.Contract, and returns the error.
func (p *Plan) add(name string) func(poster.Call, error) error {
	return func(call poster.Call, err error) error {
		if err != nil {
			return err
		}
		value := new(big.Int)
		if call.Value != nil {
			value = call.Value
		}
		p.Steps = append(p.Steps,
			Step{Call: txplan.Call{Name: name, To: *call.To, Value: (*hexutil.Big)(value), Data: call.Data}})
		return nil
	}
}

// addDependent is like add, for a call that only succeeds after all earlier calls of the plan.
func (p *Plan) addDependent(name string) func(poster.Call, error) error {
	return func(call poster.Call, err error) error {
		if err = p.add(name)(call, err); err == nil {
			p.Steps[len(p.Steps)-1].Dependent = len(p.Steps) > 1
		}
		return err
	}
}

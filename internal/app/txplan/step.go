package txplan

import (
	"cmp"
	"math/big"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/pod"
)

// Step is a transaction or a waiting period, in the form in which every plan is printed and exported.
type Step struct {
	Kind      string // A name for programs. It defaults to the last word of the command.
	Text      string
	To        *common.Address // It is nil if the transaction creates a contract.
	Value     *big.Int        // In wei. It may be nil.
	Data      []byte
	Gas       uint64 // A typical value or 0, unless Simulated is set.
	Simulated bool
	Wait      *Wait // If it is set, the step is not a transaction.
}

// Wait is a waiting period between two transactions.
type Wait struct {
	Blocks  uint64
	Until   uint64 // The block at which it ends, or 0 if it begins with a transaction that has not been sent.
	Seconds uint64 // The estimated duration, or 0 if that is unknown.
}

// Step converts the call.
func (c Call) Step() Step {
	return Step{
		Text:      cmp.Or(c.Text, c.Name),
		To:        &c.To,
		Value:     c.Value.ToInt(),
		Data:      c.Data,
		Gas:       c.Gas,
		Simulated: !c.Dependent,
	}
}

// OperatorSteps converts the plan of an operator or a delegator.
func OperatorSteps(plan []enroll.Step) []Step {
	steps := make([]Step, len(plan))
	for i, s := range plan {
		steps[i] = Step{Kind: string(s.Kind), Text: s.Text, To: &s.To, Data: s.Data, Gas: s.Gas, Simulated: s.Simulated}
		if s.Kind == enroll.Wait {
			steps[i].Wait = &Wait{Blocks: s.Blocks, Until: s.Until, Seconds: s.Seconds}
		}
	}
	return steps
}

// PodSteps converts the plan of an EigenPod.
func PodSteps(plan []pod.Step) []Step {
	steps := make([]Step, len(plan))
	for i, s := range plan {
		steps[i] = Step{Kind: string(s.Kind), Text: s.Text, To: &s.To, Data: s.Data, Gas: s.Gas, Simulated: s.Simulated}
		steps[i].Value = s.Value.Int()
	}
	return steps
}

// DeploySteps converts the plan of a deployment, the timelock or the AVS admin.
func DeploySteps(plan []deploy.Step) []Step {
	steps := make([]Step, len(plan))
	for i, s := range plan {
		steps[i] = Step{Text: s.Name, To: s.To, Data: s.Data, Gas: s.Gas, Simulated: s.Simulated}
	}
	return steps
}

package pod

import (
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/espresso-avs/espresso/avs/enroll"
)

// Kind identifies the type of a step.
type Kind string

// The kinds of steps in native restaking.
const (
	Create          Kind = "create_pod"
	Stake           Kind = "stake"
	Verify          Kind = "verify_validators"
	StartCheckpoint Kind = "start_checkpoint"
	ProveBalances   Kind = "prove_balances"
	ReportSlash     Kind = "report_slash"
	Exit            Kind = "exit"
	Queue           Kind = "queue_withdrawal"
	Complete        Kind = "complete_withdrawal"
	Submitter       Kind = "set_submitter"
	Compound        Kind = "switch_to_compounding"
	Consolidate     Kind = "consolidate"
)

// Step is one transaction. A multisig can send To, Data and Value itself.
type Step struct {
	Kind      Kind           `json:"step"`
	Text      string         `json:"text"`
	To        common.Address `json:"to"`
	Data      hexutil.Bytes  `json:"data"`
	Value     *Wei           `json:"value_wei,omitempty"`
	Gas       uint64         `json:"gas,omitempty"`
	Simulated bool           `json:"simulated,omitempty"` // Whether it succeeded in simulation after the previous step.
	// The remaining fields are set once the step is done.
	Tx      *common.Hash `json:"tx,omitempty"`
	Block   uint64       `json:"block,omitempty"`
	GasUsed uint64       `json:"gas_used,omitempty"`
}

// Result is the outcome of an operation that affects validators on the beacon chain.
type Result struct {
	Steps      []Step     // The steps that were sent, or that a dry run would send.
	Validators []Standing // why a validator was skipped, or which effect the beacon chain shows for it
	Confirmed  bool       // steps were sent, and the beacon chain shows the effect of all of them
}

// Wei is an amount of wei. It is encoded as a JSON string, because many JSON parsers would round a large number.
type Wei big.Int

// MarshalText encodes the amount in decimal.
func (w *Wei) MarshalText() ([]byte, error) { return (*big.Int)(w).MarshalText() }

// UnmarshalText parses the output of MarshalText.
func (w *Wei) UnmarshalText(text []byte) error { return (*big.Int)(w).UnmarshalText(text) }

// Int returns the amount as a big.Int, or zero if w is nil.
func (w *Wei) Int() *big.Int {
	if w == nil {
		return new(big.Int)
	}
	return (*big.Int)(w)
}

// Event reports progress. The step is done if its Tx is set, and is about to be sent otherwise.
type Event struct{ Step Step }

// builder collects steps and the first error of packing their calldata.
type builder struct {
	steps []Step
	err   error
}

func (b *builder) call(kind Kind, to common.Address, meta *bind.MetaData, value *big.Int, method string, args []any,
	text string, a ...any) {
	if b.err != nil {
		return
	}
	parsed, err := meta.GetAbi()
	if err == nil {
		var data []byte
		data, err = parsed.Pack(method, args...)
		b.steps = append(b.steps, Step{Kind: kind, Text: fmt.Sprintf(text, a...), To: to, Data: data,
			Value: (*Wei)(value)})
	}
	if err != nil {
		b.err = fmt.Errorf("encode %s: %w", method, err)
	}
}

// countValidators formats a count, as in "1 validator" or "2 validators".
func countValidators(n int) string {
	if n == 1 {
		return "1 validator"
	}
	return fmt.Sprintf("%d validators", n)
}

// ether formats an amount of gwei in ETH.
func ether(gwei uint64) string { return enroll.FormatUnits(new(big.Int).SetUint64(gwei), 9) }

package enroll

import (
	"fmt"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
)

// Kind identifies what a step of an operator's plan does, such as depositing or joining.
type Kind string

// The kinds of steps, in the order of an operator's lifecycle.
const (
	BecomeOperator Kind = "become_operator"
	UpdateMetadata Kind = "update_metadata"
	SetDelay       Kind = "set_allocation_delay"
	Approve        Kind = "approve"
	Deposit        Kind = "deposit"
	Allocate       Kind = "allocate"
	Deallocate     Kind = "deallocate"
	RemoveKey      Kind = "remove_key"
	RegisterKey    Kind = "register_key"
	Join           Kind = "join"
	UpdateSocket   Kind = "update_socket"
	Leave          Kind = "leave"
	Contest        Kind = "contest_ejection"
	Wait           Kind = "wait" // Waits for a block, and sends nothing.

	queueWithdrawal Kind = "queue_withdrawal"
)

// Step is one part of a plan, which is either a transaction or a wait for a later block. To and Data can also be sent
// from a multisig.
type Step struct {
	Kind Kind           `json:"step"`
	Text string         `json:"text"`
	To   common.Address `json:"to"`
	Data hexutil.Bytes  `json:"data,omitempty"`
	// Gas is the required gas limit. It comes from a simulation if Simulated is true, and is a typical value otherwise.
	Gas       uint64 `json:"gas,omitempty"`
	Simulated bool   `json:"simulated,omitempty"`
	// Until is the block that a step of kind Wait waits for, and Blocks is the number of blocks until then. If the wait
	// follows a transaction that has not been sent yet, only Blocks is set.
	Until  uint64 `json:"until_block,omitempty"`
	Blocks uint64 `json:"blocks,omitempty"`
	// Seconds is the approximate duration of a Wait at the recent block time, or 0 if that is unknown.
	Seconds uint64 `json:"seconds,omitempty"`
	// The remaining fields are set once the step is done.
	Tx      *common.Hash `json:"tx,omitempty"`
	Block   uint64       `json:"block,omitempty"`
	GasUsed uint64       `json:"gas_used,omitempty"`
}

// usualGas is the typical gas of each step, measured on EigenLayer core v1.13.0 with a simple ERC-20 strategy and
// rounded up.
var usualGas = map[Kind]uint64{
	BecomeOperator: 130_000, UpdateMetadata: 60_000, SetDelay: 90_000, Approve: 50_000,
	Deposit: 260_000, Allocate: 300_000,
	Deallocate: 300_000,
	RemoveKey:  60_000, RegisterKey: 450_000, Join: 420_000, UpdateSocket: 60_000, Leave: 110_000, Contest: 90_000,
	queueWithdrawal: 600_000,
}

// State is the progress of a step.
type State string

// The stages of a step that an Event can report.
const (
	Sending State = "sending"
	Waiting State = "waiting"
	Done    State = "done"
)

// Event reports the progress of one step of a plan.
type Event struct {
	State     State
	Step      Step
	Remaining uint64 // The number of blocks left, if State is Waiting.
	// Left is the approximate time until the remaining blocks are mined, or 0 if it is unknown.
	Left time.Duration
}

// stepBuilder collects the steps of a plan, or the reason why there is no plan.
type stepBuilder struct {
	steps   []Step
	notes   []string // They describe the stake that the plan leaves out.
	warning string   // It is set if the plan's default allocation needs a confirmation.
	err     error
}

func (b *stepBuilder) call(kind Kind, to common.Address, meta *bind.MetaData, method string, args []any, text string,
	a ...any) {
	if b.err != nil {
		return
	}
	parsed, err := meta.GetAbi()
	if err == nil {
		var data []byte
		data, err = parsed.Pack(method, args...)
		b.steps = append(b.steps, Step{Kind: kind, Text: fmt.Sprintf(text, a...), To: to, Data: data,
			Gas: usualGas[kind]})
	}
	if err != nil {
		b.err = fmt.Errorf("encode %s: %w", method, err)
	}
}

// waitFor adds a wait until a known block, unless head has already reached it.
func (b *stepBuilder) waitFor(head, until uint64, text string, a ...any) {
	if until > head {
		b.steps = append(b.steps, Step{Kind: Wait, Text: fmt.Sprintf(text, a...), Until: until, Blocks: until - head})
	}
}

// waitAfter adds a wait that starts when the previous step is mined.
func (b *stepBuilder) waitAfter(blocks uint64, text string, a ...any) {
	if blocks > 0 {
		b.steps = append(b.steps, Step{Kind: Wait, Text: fmt.Sprintf(text, a...), Blocks: blocks})
	}
}

package poster

import (
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
)

// What one transaction may carry. A caller with more to do sends several.
const (
	// MaxData bounds calldata: Ethereum's pools refuse transactions above 128 KiB.
	MaxData = 120 << 10
	// MaxGas is the most execution gas that one transaction may use (EIP-7825). Use it to split work into
	// transactions. It is not the cap on the gas limit, which depends on the fork and is read from the chain.
	MaxGas = 1 << 24
	// maxBudgetFactor bounds the budget of one job.
	maxBudgetFactor = 1000
)

// Job is one call to a contract, paid once.
type Job struct {
	// ID is the caller's name for the deed; submitting it again changes nothing.
	ID common.Hash `json:"id"`
	// Lane, when not empty, makes the job skippable: a later job of the same lane supersedes it until it is mined.
	Lane string         `json:"lane,omitempty"`
	To   common.Address `json:"to"`
	Data hexutil.Bytes  `json:"data"`
	// Deeds is how many things the call does at once (operators slashed, checkpoints brought): its budget is so many
	// times that of one. Zero is one.
	Deeds uint64 `json:"deeds,omitempty"`
	// Private hides the transaction from the public pool while the relay has time to bring it in (Config.Relay,
	// Config.PublicAfter).
	Private bool `json:"private,omitempty"`
	// Value is the amount of wei to send with the call. It does not count against the budget for fees.
	Value *hexutil.Big `json:"value,omitempty"`
	// Create makes the job create a contract from Data. To is ignored.
	Create bool `json:"create,omitempty"`
}

// recipient returns the transaction's To field, which is nil for a contract creation.
func (j *Job) recipient() *common.Address {
	if j.Create {
		return nil
	}
	to := j.To
	return &to
}

// cost returns the balance that a pool requires before it accepts the job at this gas limit and fee cap.
func (j *Job) cost(gas uint64, feeCap *big.Int) *big.Int {
	cost := new(big.Int).Mul(new(big.Int).SetUint64(gas), feeCap)
	if j.Value != nil {
		cost.Add(cost, j.Value.ToInt())
	}
	return cost
}

func (j *Job) check() error {
	if j.ID == (common.Hash{}) || j.To == (common.Address{}) && !j.Create {
		return errors.New("a job needs an id and a contract")
	}
	if len(j.Data) > MaxData || len(j.Lane) > 64 {
		return fmt.Errorf("job of %d bytes with lane %q, limits %d and 64", len(j.Data), j.Lane, MaxData)
	}
	if j.Deeds > maxBudgetFactor {
		return fmt.Errorf("job of %d deeds, limit %d", j.Deeds, maxBudgetFactor)
	}
	return nil
}

// State is how far a job came.
type State string

// The states of a job. The last four are final.
const (
	Queued     State = "queued"     // waiting for a nonce, or for fees to fall under the budget
	Sent       State = "sent"       // in the hands of the network
	Mined      State = "mined"      // in a block, waiting for confirmations
	Confirmed  State = "confirmed"  // succeeded, N blocks deep
	Reverted   State = "reverted"   // failed on chain, N blocks deep: paid, without effect
	Refused    State = "refused"    // would revert: not sent, nothing paid
	Superseded State = "superseded" // a later job of the lane took its place
)

// Final reports whether nothing more happens to the job.
func (s State) Final() bool {
	switch s {
	case Confirmed, Reverted, Refused, Superseded:
		return true
	case Queued, Sent, Mined:
		return false
	default:
		return false
	}
}

// Outcome is what is known of a job.
type Outcome struct {
	ID       common.Hash    `json:"id"`
	State    State          `json:"state"`
	Tx       common.Hash    `json:"tx"`
	Block    uint64         `json:"block,omitempty"`
	GasUsed  uint64         `json:"gas_used,omitempty"`
	GasPrice *hexutil.Big   `json:"gas_price,omitempty"` // wei, really paid
	Reason   string         `json:"reason,omitempty"`
	Revert   hexutil.Bytes  `json:"revert,omitempty"` // the contract's error data, when State is Refused
	To       common.Address `json:"to"`
}

// Cost is what the transaction cost, in wei.
func (o *Outcome) Cost() *big.Int {
	if o.GasPrice == nil {
		return new(big.Int)
	}
	return new(big.Int).Mul(o.GasPrice.ToInt(), new(big.Int).SetUint64(o.GasUsed))
}

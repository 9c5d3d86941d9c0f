package poster

import (
	"errors"
	"fmt"
	"math/big"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
)

// Limits of one transaction. A caller with more work must split it into several transactions.
const (
	// MaxData is the maximum calldata size, because Ethereum's pools reject transactions above 128 KiB.
	MaxData = 120 << 10
	// MaxGas is the most execution gas that one transaction may use (EIP-7825). Use it to split work into
	// transactions. It is not the cap on the gas limit, which depends on the fork and is read from the chain.
	MaxGas = 1 << 24
	// maxBudgetFactor is the maximum value of Job.Deeds, which multiplies a job's fee budget.
	maxBudgetFactor = 1000
)

// Job is a contract call that a Poster executes at most once.
type Job struct {
	// ID identifies the job. Submitting the same ID again has no effect, unless the earlier job failed or was
	// superseded.
	ID common.Hash `json:"id"`
	// Lane is an optional replacement key. Until the job is mined, a later job with the same Lane supersedes it.
	Lane string         `json:"lane,omitempty"`
	To   common.Address `json:"to"`
	Data hexutil.Bytes  `json:"data"`
	// Deeds multiplies the job's fee budget. Set it to the number of operations in the call, such as operators slashed
	// or checkpoints posted. Zero counts as one.
	Deeds uint64 `json:"deeds,omitempty"`
	// Divisible marks a call that performs as many of its Deeds as its gas allows. An estimate then only covers the
	// first one, so it is multiplied. The journal does not store it, so a restart can make one call do less.
	Divisible bool `json:"-"`
	// Private sends the transaction only to Config.Relay for the first Config.PublicAfter blocks, which hides it from
	// the public pool.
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
		return errors.New("a job requires an ID and a contract address")
	}
	if len(j.Data) > MaxData || len(j.Lane) > 64 {
		return fmt.Errorf("job too large: it has %d bytes and the lane %q, but the limits are %d bytes of data and "+
			"64 bytes for the lane", len(j.Data), j.Lane, MaxData)
	}
	if j.Deeds > maxBudgetFactor {
		return fmt.Errorf("the job's budget multiplier of %d exceeds the limit of %d", j.Deeds, maxBudgetFactor)
	}
	return nil
}

// State is the stage of a job's lifecycle.
type State string

// The states of a job. The last four are final.
const (
	Queued     State = "queued"     // Waiting for a nonce, or for fees to fall within the budget.
	Sent       State = "sent"       // Signed and broadcast, but not mined yet.
	Mined      State = "mined"      // Included in a block, and waiting for confirmations.
	Confirmed  State = "confirmed"  // Succeeded, and has the required confirmations.
	Reverted   State = "reverted"   // Reverted on chain, and has the required confirmations. The gas was paid.
	Refused    State = "refused"    // Reverted in simulation, so it was not sent and cost nothing.
	Superseded State = "superseded" // Replaced by a later job with the same replacement key (Job.Lane).
)

// Final reports whether a job in this state has ended.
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

// Outcome is the current state of a job, with the details of its transaction.
type Outcome struct {
	ID       common.Hash    `json:"id"`
	State    State          `json:"state"`
	Tx       common.Hash    `json:"tx"`
	Block    uint64         `json:"block,omitempty"`
	GasUsed  uint64         `json:"gas_used,omitempty"`
	GasPrice *hexutil.Big   `json:"gas_price,omitempty"` // Effective gas price, in wei.
	Reason   string         `json:"reason,omitempty"`
	Revert   hexutil.Bytes  `json:"revert,omitempty"` // The contract's revert data, if State is Refused.
	To       common.Address `json:"to"`
}

// Cost returns the fee that was paid for the transaction, in wei.
func (o *Outcome) Cost() *big.Int {
	if o.GasPrice == nil {
		return new(big.Int)
	}
	return new(big.Int).Mul(o.GasPrice.ToInt(), new(big.Int).SetUint64(o.GasUsed))
}

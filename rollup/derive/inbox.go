package derive

import (
	"context"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
)

// Entry is an entry of the inbox on Ethereum: a deposit, or a forced transaction that the sequencer cannot censor.
type Entry struct {
	Number      uint64
	L1          uint64 // the L1 block that contains it
	Seconds     uint64 // that block's time
	To          common.Address
	AmountGwei  uint64                 // zero if the entry has no deposit
	Transaction *gethtypes.Transaction // nil if the entry has no transaction, or if its bytes are invalid
}

// Due selects the inbox entries for a rollup block. An entry is due if its L1 block is after After, and either the
// number of that block is at most Last or its time is at most Seconds.
type Due struct{ After, Last, Seconds uint64 }

// Has reports whether the rollup block must include an inbox entry.
func (d Due) Has(e *Entry) bool { return e.L1 > d.After && (e.L1 <= d.Last || e.Seconds <= d.Seconds) }

// Inbox returns the L1 deposits and forced transactions that Due selects, in order. It must wait or fail until all
// their L1 blocks are finalized.
type Inbox func(context.Context, Due) ([]Entry, error)

// NoInbox is the Inbox of a rollup without a contract on Ethereum.
func NoInbox(context.Context, Due) ([]Entry, error) { return nil, nil }

// deposit returns the EIP-4895 withdrawal with which a rollup block credits the deposited ETH. Its index is the entry's
// number in the inbox.
func (e *Entry) deposit() *gethtypes.Withdrawal {
	return &gethtypes.Withdrawal{Index: e.Number, Address: e.To, Amount: e.AmountGwei}
}

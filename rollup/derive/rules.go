package derive

import "github.com/ethereum/go-ethereum/common"

// Version2 selects the second version of the derivation rules. A lower Rules.Version selects the first.
const Version2 = 2

// Rules are the derivation parameters of a rollup. Its genesis sets them, and they never change.
type Rules struct {
	// Deadline is the age in seconds at which an inbox entry is included, even if the sequencer refers to an older L1
	// block. Zero disables the deadline.
	Deadline uint64 `json:"deadline"`
	// Silence is the number of L1 blocks without a checkpoint after which a sequencer outage begins. Zero disables
	// outages.
	Silence uint64 `json:"silence"`
	// Submitters are the accounts that may submit batches to the namespace. If it is empty, anyone may. The inbox is
	// always open to everyone.
	Submitters []common.Address `json:"submitters,omitempty"`

	// Version is Version2, or zero for version 1. Only the genesis format of version 2 has this field and the next.
	Version uint64 `json:"-"`
	// FeeRecipient receives the priority fees and the base fee in version 2.
	FeeRecipient common.Address `json:"-"`
}

// Limits that are part of the rules. All nodes of a rollup must use the same values.
const (
	// RetryWindow is the number of blocks that try a sequenced transaction.
	RetryWindow = 8
	// MaxDeposits is the number of deposits in a version 1 block.
	MaxDeposits = 8_192
	// MaxSignatures is the number of transactions and signed batches that version 2 reads from one second of the
	// sequencer. It is also the number of inbox entries in a version 2 block.
	MaxSignatures = 4_096
	// MaxGroupBytes is the amount of data that version 2 reads from one second of the sequencer.
	MaxGroupBytes = 4 << 20

	// minTransactionBytes is the size of a signature alone.
	minTransactionBytes = 64
	// backlogFactor is how much more than one full group a block may take, so that a backlog shrinks.
	backlogFactor = 2
	// maxGroups is the number of new groups that a block may take.
	maxGroups = 1_024
)

// Patience is the number of blocks that try a sequenced transaction.
//
// Deprecated: Use RetryWindow.
const Patience = RetryWindow

package derive

import "github.com/ethereum/go-ethereum/common"

// These are the versions of the derivation rules. A lower Rules.Version selects the first. Version 3 only changes how
// sequenced transactions are selected, so it shares the Cursor and everything else with version 2. Version 4 only
// changes which blobs count.
const (
	Version2 = 2
	Version3 = 3
	Version4 = 4
)

// Rules are the derivation parameters of a rollup. Its genesis sets them, and they never change.
type Rules struct {
	// Deadline is the age in seconds at which a deposit or forced transaction on L1 is included, even if the sequencer
	// still refers to an older L1 block. Zero disables the deadline.
	Deadline uint64 `json:"deadline"`
	// Silence is the number of L1 blocks without a sequencer checkpoint after which the rollup assumes a sequencer
	// outage, and builds blocks from its L1 inbox alone. Zero disables outages.
	Silence uint64 `json:"silence"`
	// Submitters are the accounts that may submit batches to the namespace. If it is empty, anyone may. The inbox is
	// always open to everyone.
	Submitters []common.Address `json:"submitters,omitempty"`

	// Version is Version2 to Version4, or zero for version 1, whose genesis format lacks this and all later fields.
	Version uint64 `json:"-"`
	// FeeRecipient receives the priority fees and the base fee in version 2.
	FeeRecipient common.Address `json:"-"`
	// Encrypted gives the rollup an encrypted mempool, and FairOrder gives it fair ordering. Both need version 2, and
	// are experimental. The caller of a Pipeline applies them with a client.ProtectedReader.
	Encrypted bool `json:"-"`
	FairOrder bool `json:"-"`
	// Blobs makes the transactions in the namespace's blobs count. It needs at least version 3. See BlobLimit.
	Blobs bool `json:"-"`
	// Sale is set if the rollup sells the right to order its transactions. Its blocks must then be built with Open.
	Sale *Sale `json:"-"`
}

// Limits that are part of the rules. All nodes of a rollup must use the same values.
const (
	// RetryWindow is the number of consecutive rollup blocks that try to execute a sequenced transaction.
	RetryWindow = 8
	// MaxDeposits is the maximum number of deposits in a block under version 1 of the rules.
	MaxDeposits = 8_192
	// MaxSignatures is the maximum number of transactions and signed batches that version 2 of the rules reads from one
	// second of sequencer blocks. It also limits the L1 inbox entries in a version 2 block.
	MaxSignatures = 4_096
	// MaxGroupBytes is the maximum amount of data that version 2 of the rules reads from one second of sequencer
	// blocks.
	MaxGroupBytes = 4 << 20

	// MinBatchBytes is the size of the smallest labeled batch. Each can make a node check one invalid signature.
	MinBatchBytes = 4 << 10
	// MaxUnlabeled replaces MaxSignatures in version 3, where it only applies to data that is not a labeled batch.
	MaxUnlabeled = 64

	// maxUnlabeledBytes replaces MaxGroupBytes for that data.
	maxUnlabeledBytes = 1 << 20
	// In version 3, the retry of a group ends after maxRetryWaiting transactions that cannot be executed yet, or after
	// maxRetryRejected rejected batches. Otherwise, junk would cost a node RetryWindow times as much.
	maxRetryWaiting  = 512
	maxRetryRejected = 4
	// minTransactionBytes is the size of a signature alone. Shorter data cannot be a transaction, and is ignored.
	minTransactionBytes = 64
	// backlogFactor lets a rollup block take this many times the data and signatures that one second of sequencer
	// blocks may contain, so that a rollup that is behind can catch up.
	backlogFactor = 2
	// maxGroups is the maximum number of groups (each about one second of sequencer blocks) that a rollup block may
	// take, not counting those that it retries.
	maxGroups = 1_024
)

// Patience is the number of blocks that try a sequenced transaction.
//
// Deprecated: Use RetryWindow.
const Patience = RetryWindow

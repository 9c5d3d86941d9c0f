package schema

import "github.com/espresso-avs/espresso/core/types"

// NamespaceName is the display name that a node's configuration gives to a namespace.
type NamespaceName struct {
	ID   uint64 `json:"id"`
	Name string `json:"name"`
}

// TransactionPage is one page of the list of all transactions, newest first. It can be short or empty before the end
// of the list, because a node limits the work per request.
type TransactionPage struct {
	Transactions []ListedTransaction `json:"transactions"`
	Next         string              `json:"next"`    // the before parameter for the next page; empty at the end
	Skipped      uint64              `json:"skipped"` // blocks whose payload the node could not read
}

// ListedTransaction is a sequencer transaction in a TransactionPage.
type ListedTransaction struct {
	TransactionSummary
	Format  string `json:"format"`  // One of the Format constants, such as FormatBatch.
	Entries uint64 `json:"entries"` // The number of entries in the batch (see RollupBatch).
}

// The formats of a sequencer transaction, as the EVM rollup reads it.
const (
	FormatOther       = "other"        // not in any of the EVM rollup's formats
	FormatEthereum    = "ethereum"     // a single Ethereum transaction
	FormatBatch       = "batch"        // a list of Ethereum transactions
	FormatSignedBatch = "signed_batch" // a batch with a submitter's signature

	FormatPreconfirmation = "preconfirmation" // preconfirmations in the marketplace's namespace
	FormatList            = "list"            // a list for fair ordering
)

// RollupBatch is a sequencer transaction, decoded in the formats of the EVM rollup.
type RollupBatch struct {
	Format string `json:"format"`
	// Entries is the number of entries in the whole batch, including invalid ones.
	Entries      uint64              `json:"entries"`
	Transactions []RollupTransaction `json:"transactions"` // the valid ones among the requested entries
}

// RollupTransaction is an Ethereum transaction inside a sequencer transaction. The rollup may not have executed it.
type RollupTransaction struct {
	Hash     types.Hash     `json:"hash"`  // the Ethereum hash
	Index    uint64         `json:"index"` // The transaction's position in the batch.
	ChainID  string         `json:"chain_id"`
	From     *types.Address `json:"from"` // nil if the signature is invalid
	To       *types.Address `json:"to"`   // nil if the transaction creates a contract
	Nonce    uint64         `json:"nonce"`
	Value    string         `json:"value"` // in wei
	Gas      uint64         `json:"gas"`
	DataSize uint64         `json:"data_size"`
}

// RollupSearch is the result of one request in a paged search for a rollup transaction by its Ethereum hash. The search
// goes from new blocks to old ones.
type RollupSearch struct {
	Transaction *RollupTransaction  `json:"transaction"`         // nil if this step did not find it
	Container   *TransactionSummary `json:"container"`           // the sequencer transaction that contains it
	Next        string              `json:"next"`                // the next before parameter; empty at the end
	Skipped     uint64              `json:"skipped"`             // blocks whose payload the node could not read
	Encrypted   uint64              `json:"encrypted,omitempty"` // ciphertexts, whose contents are not searched
}

// HistoryInterval is the chain's activity in one interval of a chart.
type HistoryInterval struct {
	Start        uint64 `json:"start_millis"`
	Duration     uint64 `json:"duration_millis"`
	Blocks       uint64 `json:"blocks"`
	Transactions uint64 `json:"num_transactions"`
	Size         uint64 `json:"size"`
	Estimated    bool   `json:"estimated"` // Transactions and Size are extrapolated from a sample of the blocks
}

package schema

// FoundHeaders is one page of header search results.
type FoundHeaders struct {
	Headers []Header `json:"headers"`
	Next    string   `json:"next"` // the `after` parameter for the next page, or empty at the end
}

// FoundTransactions is one page of transaction search results, in chain order.
type FoundTransactions struct {
	Transactions []TransactionSummary `json:"transactions"`
	Next         string               `json:"next"` // the `after` parameter for the next page, or empty at the end
}

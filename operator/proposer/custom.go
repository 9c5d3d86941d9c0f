package proposer

import (
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
)

// NewPayload returns a payload with the given transactions, of at most limit bytes. It is for a Composer that selects
// transactions itself, such as a dishonest leader in a test.
func NewPayload(txs []payload.Transaction, limit int) (*Payload, error) {
	data, table, hashes, err := payload.BuildHashed(txs, payload.Hashes(txs), limit)
	if err != nil {
		return nil, fmt.Errorf("build payload: %w", err)
	}
	return &Payload{data: data, table: table, txs: hashes}, nil
}

// Transactions returns the transactions of the payload, in order.
func (p *Payload) Transactions() []payload.Transaction {
	return slices.Collect(payload.All(p.data, p.table))
}

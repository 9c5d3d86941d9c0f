package builders

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
)

// rejectDuties rejects users' transactions that only operators may produce, as an operator's own API does. Forged ones
// would cost every reader of their namespace pairings.
func rejectDuties(txs ...payload.Transaction) error {
	for _, tx := range txs {
		if encrypted.IsKeys(tx.Data) || fair.IsTagged(tx.Data) || blob.IsReference(tx.Data) {
			return fmt.Errorf("%w: a transaction starts with %q, which is reserved for operators", market.ErrBundle,
				tx.Data[:16])
		}
	}
	return nil
}

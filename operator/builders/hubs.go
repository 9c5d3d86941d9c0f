package builders

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/market"
)

// errHubs means that the chain has hubs. A builder's stake tables do not list them, so it cannot authenticate leaders.
// It wraps market.ErrBundle, so that a submitter gets a permanent error.
var errHubs = fmt.Errorf("%w: builders do not work in a network with hubs; submit the transactions to an operator",
	market.ErrBundle)

// rejectWithHubs returns errHubs if the last finalized block belongs to an epoch with hubs.
func (b *Builder) rejectWithHubs() error {
	b.mu.Lock()
	defer b.mu.Unlock()
	if b.withHubs {
		return errHubs
	}
	return nil
}

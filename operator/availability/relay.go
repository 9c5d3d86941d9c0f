package availability

import (
	"context"

	"github.com/espresso-avs/espresso/core/types"
)

// Relay is a fast, untrusted source of payloads that is tried before the operators (docs/internals/tiramisu.md,
// "Cocoa"). Its data is re-encoded and compared with the commitment, so a dishonest relay can only cause delays.
// Implementations must be safe for concurrent use.
//
// A document is an encoded payload with its namespace table: version u8 ‖ rows u32 ‖ (id u64 ‖ end u32 ‖ count u32) ‖
// payload. Operators use the same format to send each other whole payloads.
type Relay interface {
	// Get returns the payload and namespace table for a commitment, in an encoding of at most limit bytes. The error
	// wraps ErrUnavailable if the relay does not have it.
	Get(ctx context.Context, commitment types.Hash, limit int) ([]byte, error)
	// Put uploads a payload with its namespace table. The relay erasure-codes it for the epoch's committee and sends
	// each operator its share.
	Put(ctx context.Context, epoch types.Epoch, commitment types.Hash, document []byte) error
}

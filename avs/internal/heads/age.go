package heads

import (
	"fmt"
	"time"

	"github.com/ethereum/go-ethereum/core/types"
)

// MaxAge is how old an endpoint's newest block may be before the endpoint counts as stale. That is ten Ethereum slots.
const MaxAge = 2 * time.Minute

// Newest tracks the age of an endpoint's newest block. The zero value has not seen a block.
type Newest struct {
	number uint64
	made   time.Time
}

// Saw records the newest block. If its timestamp is missing or in the future, as on development chains, its age counts
// from when it was first seen.
func (n *Newest) Saw(head *types.Header) {
	if head.Number.Uint64() == n.number && !n.made.IsZero() {
		return
	}
	n.number, n.made = head.Number.Uint64(), time.Now()
	if stamp := time.Unix(int64(head.Time), 0); head.Time != 0 && stamp.Before(n.made) {
		n.made = stamp
	}
}

// Stale returns an error if the last block that was seen is older than MaxAge by now.
func (n *Newest) Stale() error {
	if age := time.Since(n.made); !n.made.IsZero() && age >= MaxAge {
		return fmt.Errorf("no Ethereum endpoint has a recent block: block %d is %s old; check that the endpoints are "+
			"in sync, and that this machine's clock is right", n.number, age.Truncate(time.Second))
	}
	return nil
}

package ethrpc

import (
	"time"

	"github.com/ethereum/go-ethereum/core/types"
)

// Slot is the length of an Ethereum slot. A longer gap between blocks is treated as a stall, and is not used to predict
// the next block.
const Slot = 12 * time.Second

// Blocks predicts when the chain's next block will arrive, so that callers do not poll before then. The zero value has
// not seen any block. It is not safe for concurrent use.
type Blocks struct {
	number    uint64
	timestamp time.Time // The timestamp of the latest block.
	seen      time.Time // The local time at which that block was first seen.
	interval  time.Duration
}

// Saw records the latest block header, which was observed at the local time now.
func (b *Blocks) Saw(head *types.Header, now time.Time) {
	number, timestamp := head.Number.Uint64(), time.Unix(int64(head.Time), 0)
	switch {
	case number == b.number:
		return
	case b.number == 0 || number < b.number:
		b.interval = 0
	default:
		if interval := timestamp.Sub(b.timestamp) / time.Duration(number-b.number); interval <= Slot {
			b.interval = interval
		}
	}
	b.number, b.timestamp, b.seen = number, timestamp, now
}

// Next returns the earliest time at which the next block is expected. If the chain's clock is ahead of the local one,
// the result is at most one block interval after the latest block was seen.
func (b *Blocks) Next() time.Time { return b.After(1) }

// After returns the earliest time at which n more blocks are expected.
func (b *Blocks) After(n int) time.Time {
	wait := b.interval * time.Duration(n)
	next := b.timestamp.Add(wait)
	if late := b.seen.Add(wait); late.Before(next) {
		return late
	}
	return next
}

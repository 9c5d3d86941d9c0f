package ethrpc

import (
	"time"

	"github.com/ethereum/go-ethereum/core/types"
)

// Slot is the time between two blocks of Ethereum. What takes longer is a pause, which says nothing of the next block.
const Slot = 12 * time.Second

// Blocks tells when a chain can have its next block: until then there is nothing new to ask for. The zero value knows
// of none yet. It is for one goroutine.
type Blocks struct {
	number uint64
	made   time.Time // by the chain's clock
	seen   time.Time // by ours
	pace   time.Duration
}

// Saw notes the newest block.
func (b *Blocks) Saw(head *types.Header, now time.Time) {
	number, made := head.Number.Uint64(), time.Unix(int64(head.Time), 0)
	switch {
	case number == b.number:
		return
	case b.number == 0 || number < b.number:
		b.pace = 0
	default:
		if pace := made.Sub(b.made) / time.Duration(number-b.number); pace <= Slot {
			b.pace = pace
		}
	}
	b.number, b.made, b.seen = number, made, now
}

// Next is when the next block can be there. A chain whose clock runs ahead of ours is late by a block at most.
func (b *Blocks) Next() time.Time { return b.After(1) }

// After is when so many more can be there.
func (b *Blocks) After(n int) time.Time {
	wait := b.pace * time.Duration(n)
	next := b.made.Add(wait)
	if late := b.seen.Add(wait); late.Before(next) {
		return late
	}
	return next
}

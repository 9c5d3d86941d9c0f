package ethrpc_test

import (
	"math/big"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/ethrpc"
)

func TestBlocksPredictsTheNextBlock(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	var b ethrpc.Blocks
	saw := func(number, timestamp int64) time.Duration {
		b.Saw(&types.Header{Number: big.NewInt(number), Time: uint64(now.Unix() + timestamp)}, now)
		return b.Next().Sub(now)
	}
	if wait := saw(10, -14); wait > 0 {
		t.Errorf("the first look says nothing of the pace, and waits %v", wait)
	}
	if wait := saw(11, -2); wait != 10*time.Second {
		t.Errorf("mainnet's next block is 10 s away, not %v", wait)
	}
	if wait := saw(31, 20*12-2); wait != 12*time.Second {
		t.Errorf("a chain that is ahead of the clock is waited for %v", wait)
	}
	if wait := saw(131, -3600); wait > 0 {
		t.Errorf("a chain of the past is waited for %v", wait)
	}
}

// A long gap between two blocks must not count as the block interval. Otherwise, the services that poll Ethereum would
// sleep for as long as the chain had been stalled.
func TestBlocksIgnoresStallsWhenEstimatingTheInterval(t *testing.T) {
	now := time.Unix(1_800_000_000, 0)
	var b ethrpc.Blocks
	for i, c := range []struct{ after, wait time.Duration }{
		{0, 0}, {time.Hour, 0}, {time.Second, time.Second}, {time.Hour, time.Second},
		{ethrpc.Slot, ethrpc.Slot}, {2 * ethrpc.Slot, ethrpc.Slot},
	} {
		now = now.Add(c.after)
		b.Saw(&types.Header{Number: big.NewInt(int64(1 + i)), Time: uint64(now.Unix())}, now)
		if wait := b.Next().Sub(now); wait != c.wait {
			t.Errorf("block %d came after %v, and the next is awaited for %v, want %v", 1+i, c.after, wait, c.wait)
		}
	}
}

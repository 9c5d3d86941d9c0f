// Package operatortest holds the fakes and helpers that the tests of package operator share with the simulations.
package operatortest

import (
	"context"
	"encoding/binary"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// StaticL1 is an L1 whose finalized block is always block 1.
type StaticL1 struct{ Ref types.L1Ref }

// Watch returns the only block.
func (s StaticL1) Watch(ctx context.Context) <-chan types.L1Ref {
	out := make(chan types.L1Ref, 1)
	out <- s.Ref
	go func() {
		<-ctx.Done()
		close(out)
	}()
	return out
}

// Table always fails.
func (s StaticL1) Table(context.Context, types.L1Ref) ([]committee.Member, []string, error) {
	return nil, nil, fmt.Errorf("nothing is read here")
}

// Header always fails.
func (s StaticL1) Header(context.Context, types.Hash) (*gethtypes.Header, error) {
	return nil, fmt.Errorf("there is no other block")
}

// ChangingL1 is an L1 that finalizes ten blocks per second, and whose operator set can change.
type ChangingL1 struct {
	StartedAt time.Time
	Every     time.Duration
	sockets   map[types.Address]string
	Drifts    bool // If set, the first operator's stake changes at each block, so every epoch has a different table.

	mu        sync.Mutex                    // Guards operators.
	operators map[uint64][]committee.Member // The operator sets, keyed by their first block.
}

// NewChangingL1 returns an L1 that starts with the given members. It knows the socket of each operator in all.
func NewChangingL1(all []committee.Member, sockets []string, members []committee.Member) *ChangingL1 {
	m := &ChangingL1{StartedAt: time.Now(), Every: 100 * time.Millisecond, sockets: map[types.Address]string{},
		operators: map[uint64][]committee.Member{0: members}}
	for i, o := range all {
		m.sockets[o.Operator] = sockets[i]
	}
	return m
}

// Ref returns block n.
func (c *ChangingL1) Ref(n uint64) types.L1Ref {
	h := types.Hash{1}
	if n > 1 {
		binary.BigEndian.PutUint64(h[1:], n)
	}
	return types.L1Ref{Number: n, Hash: h}
}

// Head returns the number of the finalized block.
func (c *ChangingL1) Head() uint64 { return 1 + uint64(time.Since(c.StartedAt)/c.Every) }

// SetOperators changes the operator set, starting with the next block.
func (c *ChangingL1) SetOperators(members ...committee.Member) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.operators[c.Head()+1] = members
}

// Watch implements the L1 of a node.
func (c *ChangingL1) Watch(ctx context.Context) <-chan types.L1Ref {
	out := make(chan types.L1Ref)
	go func() {
		defer close(out)
		for {
			select {
			case <-ctx.Done():
				return
			case out <- c.Ref(c.Head()):
			}
			if clock.Sleep(ctx, c.Every) != nil {
				return
			}
		}
	}()
	return out
}

// Header implements the L1 of a node. It only fills in the parent hash.
func (c *ChangingL1) Header(_ context.Context, hash types.Hash) (*gethtypes.Header, error) {
	n := binary.BigEndian.Uint64(hash[1:9])
	if n < 2 {
		return nil, fmt.Errorf("no block before %d", n)
	}
	return &gethtypes.Header{ParentHash: common.Hash(c.Ref(n - 1).Hash)}, nil
}

// Table implements the L1 of a node.
func (c *ChangingL1) Table(_ context.Context, at types.L1Ref) ([]committee.Member, []string, error) {
	if c.Ref(at.Number) != at {
		return nil, nil, fmt.Errorf("there is no such block")
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	var best uint64
	for n := range c.operators {
		if n <= at.Number {
			best = max(best, n)
		}
	}
	members := slices.Clone(c.operators[best])
	if c.Drifts {
		members[0].Weight += types.Weight(at.Number % 97)
	}
	sockets := make([]string, len(members))
	for i, o := range members {
		sockets[i] = c.sockets[o.Operator]
	}
	return members, sockets, nil
}

package client

import (
	"context"
	"fmt"
	"net/http"
	"sync"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// Chain derives the stake table of every epoch from a trusted genesis table. A block near the end of epoch e (the epoch
// root), which is verified with the table of epoch e, commits to the table of epoch e+2. The entries of that table can
// therefore come from any node, and a verifier needs L1 only for the genesis table. Chain is safe for concurrent use.
type Chain struct {
	domain types.Domain
	params types.Params

	mu    sync.Mutex // guards known
	known map[types.Epoch]*committee.Committee
}

// NewChain returns a Chain that trusts the genesis table, which is used for epochs 0 and 1.
func NewChain(domain types.Domain, params types.Params, genesis *committee.Committee) *Chain {
	return &Chain{domain: domain, params: params, known: map[types.Epoch]*committee.Committee{
		0: genesis.WithEpoch(0, genesis.Seed()), 1: genesis.WithEpoch(1, genesis.Seed())}}
}

// Table returns the stake table of epoch e. The error wraps ErrTable if that table has not been verified yet.
func (c *Chain) Table(e types.Epoch) (*committee.Committee, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if found := c.known[e]; found != nil {
		return found, nil
	}
	return nil, fmt.Errorf("%w: the table of epoch %d has not been fetched yet", ErrTable, e)
}

// nextUnknown returns the first epoch whose stake table is not known.
func (c *Chain) nextUnknown() types.Epoch {
	c.mu.Lock()
	defer c.mu.Unlock()
	return types.Epoch(len(c.known))
}

// Reach fetches and verifies the stake tables of all epochs up to and including to. If a node is unreachable or its
// proof is invalid, Reach tries the next node.
func (c *Chain) Reach(ctx context.Context, nodes *Client, to types.Epoch) error {
	return nodes.tryNodes(ctx, func(base string) error { return c.reachVia(ctx, nodes, base, to) })
}

// Reached calls Reach and then returns the stake table of epoch e.
func (c *Chain) Reached(ctx context.Context, nodes *Client, e types.Epoch) (*committee.Committee, error) {
	if err := c.Reach(ctx, nodes, e); err != nil {
		return nil, err
	}
	return c.Table(e)
}

func (c *Chain) reachVia(ctx context.Context, nodes *Client, base string, to types.Epoch) error {
	for next := c.nextUnknown(); next <= to; next++ {
		table, err := c.proveTable(ctx, nodes, base, next)
		if err != nil {
			return fmt.Errorf("%s: stake table of epoch %d: %w", base, next, err)
		}
		c.mu.Lock()
		c.known[next] = table
		c.mu.Unlock()
	}
	return nil
}

// fetchTables fetches the stake tables that are needed to verify f: those for the epochs of the proven block and of the
// certificate that finalizes it. It does nothing if the verifier has fixed tables.
func (v *Verifier) fetchTables(ctx context.Context, nodes *Client, base string, f *schema.Finality) error {
	if v.chain == nil {
		return nil
	}
	block := f.Header.Words()
	to := block.Slot.Epoch
	if c, err := f.Checkpoint.Decode(); err == nil {
		to = max(to, c.Parent.Slot.Epoch)
	}
	// Bound the epoch, so that a forged proof cannot make the client fetch an arbitrary number of tables.
	if limit := v.chain.params.EpochOf(block.Height) + 1; to > limit {
		return unproven("height %d is in epoch %d, but the proof refers to epoch %d", block.Height, limit-1, to)
	}
	return v.chain.reachVia(ctx, nodes, base, to)
}

// proveTable fetches the stake table of epoch next, and verifies it against the block that commits to it, which is the
// root block of epoch next-2.
func (c *Chain) proveTable(ctx context.Context, nodes *Client, base string,
	next types.Epoch) (*committee.Committee, error) {
	at := c.params.Root(next - 2)
	var proof schema.Finality
	if err := nodes.do(ctx, http.MethodGet, base, fmt.Sprintf("/v0/checkpoint/%d", at), nil, &proof); err != nil {
		return nil, err
	}
	root, err := NewVerifier(c.domain, c.Table).Finality(&proof)
	if err != nil {
		return nil, err
	}
	if root.Height != at || root.Slot.Epoch != next-2 {
		return nil, unproven("got the block at height %d of epoch %d, want the epoch root at height %d", root.Height,
			root.Slot.Epoch,
			at)
	}
	if root.Header.NextTable.IsZero() { // L1 had too little stake, so the previous table stays in use
		kept, err := c.Table(next - 1)
		if err != nil {
			return nil, err
		}
		return kept.WithEpoch(next, kept.Seed()), nil
	}
	var rows schema.StakeTable
	if err := nodes.do(ctx, http.MethodGet, base, fmt.Sprintf("/v0/node/stake-table/%d", next), nil,
		&rows); err != nil {
		return nil, err
	}
	table, err := rows.Committee()
	if err != nil {
		return nil, unproven("stake table: %w", err)
	}
	if table.Commitment() != root.Header.NextTable {
		return nil, unproven("stake table has commitment %s, but the epoch root commits to %s", table.Commitment(),
			root.Header.NextTable)
	}
	return table.WithEpoch(next, table.Seed()), nil
}

// Add adds a stake table that the caller verified earlier, for example one loaded from its own disk. Tables must be
// added in epoch order. Add does nothing unless e is the first unknown epoch.
func (c *Chain) Add(e types.Epoch, table *committee.Committee) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e == types.Epoch(len(c.known)) {
		c.known[e] = table.WithEpoch(e, table.Seed())
	}
}

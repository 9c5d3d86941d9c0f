package client

import (
	"context"
	"fmt"
	"math"
	"net/http"
	"sync"

	"github.com/ethereum/go-ethereum/common/lru"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// A Chain caches at least the stake tables of the largest range that Client.Blocks fetches, and spareTables more for
// concurrent callers.
const (
	maxRangeBlocks = 500
	spareTables    = 32
)

// maxCachedRows limits the operators in all cached stake tables together, unless the Chain needs more tables for a
// range of blocks. That is 37 tables of 14,000 operators, or 5,000 tables of 100.
const maxCachedRows = 1 << 19

// Chain provides the verified stake table of every epoch, starting from a trusted genesis table (NewChain) or from a
// checkpoint on Ethereum (NewChainAt). A block near the end of epoch e (the epoch root), which is verified with the
// table of epoch e, commits to the table of epoch e+2. The entries of that table can therefore come from any node.
// Chain validates each operator's key only once. It is safe for concurrent use.
type Chain struct {
	domain types.Domain
	params types.Params
	anchor *anchorState // nil if the chain starts from the genesis table

	mu          sync.Mutex // guards the fields below
	commitments map[types.Epoch]types.Hash
	tables      lru.BasicLRU[types.Epoch, *committee.Committee]
	next        types.Epoch // the first epoch whose table has to be derived from an epoch root
}

// NewChain returns a Chain that trusts the genesis table, which is used for epochs 0 and 1. It keeps tables with
// about 500,000 operators in total, and then evicts the least recently used ones. Prefer NewChainAt, which is faster,
// and does not trust keys whose stake was withdrawn long ago.
func NewChain(domain types.Domain, params types.Params, genesis *committee.Committee) *Chain {
	c := &Chain{domain: domain, params: params, commitments: map[types.Epoch]types.Hash{}, next: 2,
		tables: lru.NewBasicLRU[types.Epoch, *committee.Committee](math.MaxInt)}
	c.put(0, genesis)
	c.put(1, genesis)
	return c
}

func newTableCache(p types.Params) lru.BasicLRU[types.Epoch, *committee.Committee] {
	return lru.NewBasicLRU[types.Epoch, *committee.Committee](neededTables(p))
}

func neededTables(p types.Params) int {
	return spareTables + int(maxRangeBlocks/max(p.EpochBlocks, types.MinEpochBlocks))
}

// put records a verified table. The caller must hold c.mu.
func (c *Chain) put(e types.Epoch, table *committee.Committee) {
	c.commitments[e] = table.Commitment()
	c.tables.Add(e, table.WithEpoch(e, table.Seed()))
	for c.tables.Len() > max(neededTables(c.params), maxCachedRows/table.N()) {
		c.tables.RemoveOldest()
	}
	if e == c.next {
		c.next++
	}
}

// Table returns the stake table of epoch e. The error wraps ErrTable if that table has not been verified yet, or is no
// longer cached. Reached fetches it in both cases.
func (c *Chain) Table(e types.Epoch) (*committee.Committee, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if found, ok := c.tables.Get(e); ok {
		return found, nil
	}
	return nil, fmt.Errorf("%w: the table of epoch %d has not been fetched yet", ErrTable, e)
}

// Add adds a stake table that the caller verified earlier, for example one loaded from its own disk. Tables must be
// added in epoch order. Add does nothing unless e is the first unknown epoch.
func (c *Chain) Add(e types.Epoch, table *committee.Committee) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if e == c.next {
		c.put(e, table)
	}
}

// Resume continues from the stake tables of two consecutive epochs that the caller verified earlier, so that the tables
// before them are not needed. From then on, the Chain keeps only the most recently used tables in memory.
func (c *Chain) Resume(before, last *committee.Committee) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.tables = newTableCache(c.params)
	c.put(before.Epoch(), before)
	c.put(last.Epoch(), last)
	if c.next = last.Epoch() + 1; c.anchor != nil {
		c.next = max(c.next, c.anchor.firstUnknown)
	}
}

// Reach fetches and verifies the stake table of epoch to, and the earlier ones that are needed to prove it. If a node
// is unreachable or its proof is invalid, Reach tries the next node.
func (c *Chain) Reach(ctx context.Context, nodes *Client, to types.Epoch) error {
	return nodes.tryNodes(ctx, func(ctx context.Context, base nodeURL) error {
		return c.reach(ctx, source{nodes, base}, to)
	})
}

// Reached calls Reach and then returns the stake table of epoch e.
func (c *Chain) Reached(ctx context.Context, nodes *Client, e types.Epoch) (*committee.Committee, error) {
	if err := c.Reach(ctx, nodes, e); err != nil {
		return nil, err
	}
	return c.Table(e)
}

// source is the one node from which a proof is being fetched.
type source struct {
	nodes *Client
	base  nodeURL
}

func (s source) get(ctx context.Context, out any, path string, args ...any) error {
	return retryRateLimited(ctx, func() error {
		return s.nodes.do(ctx, http.MethodGet, s.base, fmt.Sprintf(path, args...), nil, out)
	})
}

// reach makes the stake table of epoch e available to Table.
func (c *Chain) reach(ctx context.Context, from source, e types.Epoch) error {
	for {
		c.mu.Lock()
		next := c.next
		c.mu.Unlock()
		if next > e {
			break
		}
		if err := c.deriveTable(ctx, from, next); err != nil {
			return fmt.Errorf("%s: stake table of epoch %d: %w", from.base, next, err)
		}
	}
	if err := c.loadTable(ctx, from, e); err != nil {
		return fmt.Errorf("%s: stake table of epoch %d: %w", from.base, e, err)
	}
	return nil
}

// loadTable fetches the stake table of an epoch before c.next, unless it is cached.
func (c *Chain) loadTable(ctx context.Context, from source, e types.Epoch) error {
	_, err := c.Table(e)
	if err == nil {
		return nil
	}
	c.mu.Lock()
	commitment, known := c.commitments[e]
	c.mu.Unlock()
	if !known && c.anchor != nil && e < c.anchor.firstUnknown {
		commitment, err = c.oldCommitment(ctx, from, e)
		known = err == nil
	}
	if !known {
		return err
	}
	return c.fetchTable(ctx, from, e, commitment)
}

// deriveTable fetches the stake table of epoch e, and verifies it against the block that commits to it, which is the
// root block of epoch e-2.
func (c *Chain) deriveTable(ctx context.Context, from source, e types.Epoch) error {
	at := c.params.Root(e - 2)
	var proof schema.Finality
	if err := from.get(ctx, &proof, "/v0/checkpoint/%d", at); err != nil {
		return err
	}
	if claimed := proof.Header.Words(); claimed.Height != at || claimed.Slot.Epoch != e-2 {
		return unproven("got the block at height %d of epoch %d, want the epoch root at height %d", claimed.Height,
			claimed.Slot.Epoch, at)
	}
	v := NewFollower(c)
	if err := v.fetchTables(ctx, from.nodes, from.base, &proof); err != nil {
		return err
	}
	root, err := v.Finality(&proof)
	if err != nil {
		return err
	}
	if !root.Header.NextTable.IsZero() {
		return c.fetchTable(ctx, from, e, root.Header.NextTable)
	}
	// L1 had too little stake, so the previous table stays in use.
	if err := c.loadTable(ctx, from, e-1); err != nil {
		return err
	}
	kept, err := c.Table(e - 1)
	if err != nil {
		return err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.put(e, kept)
	return nil
}

// fetchTable fetches the entries of an epoch's stake table, and checks them against a verified commitment.
func (c *Chain) fetchTable(ctx context.Context, from source, e types.Epoch, commitment types.Hash) error {
	var rows schema.StakeTable
	if err := from.get(ctx, &rows, "/v0/node/stake-table/%d", e); err != nil {
		return err
	}
	table, err := rows.Committee()
	if err != nil {
		return unproven("stake table: %w", err)
	}
	if table.Commitment() != commitment {
		return unproven("stake table has commitment %s, but the chain commits to %s", table.Commitment(), commitment)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.put(e, table)
	return nil
}

// fetchTables fetches what is needed to verify f. These are the stake tables for the epochs of the proven block and of
// the certificate that finalizes it, and for an old block the proof that it is an ancestor of the trusted checkpoint.
// It does nothing if the verifier has fixed tables.
func (v *Verifier) fetchTables(ctx context.Context, nodes *Client, base nodeURL, f *schema.Finality) error {
	if v.chain == nil {
		return nil
	}
	p, err := f.Decode()
	if err == nil { // Bound the epoch, so that a forged proof cannot make the client fetch any number of tables.
		err = p.CheckEpochs(v.chain.params)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", base, unproven("%w", err))
	}
	from := source{nodes, base}
	if len(p.Path) > 0 {
		err = v.chain.proveAncestor(ctx, from, &p.Block)
	}
	if err == nil {
		err = v.chain.proveAncestor(ctx, from, &p.Checkpoint.Parent)
	}
	if err != nil {
		return fmt.Errorf("%s: %w", base, err)
	}
	if err := v.chain.reach(ctx, from, p.Block.Slot.Epoch); err != nil {
		return err
	}
	return v.chain.reach(ctx, from, p.Checkpoint.Child.Slot.Epoch)
}

// fetchRangeTables fetches the stake tables for the heights [from, until). It does nothing if the verifier has fixed
// tables.
func (v *Verifier) fetchRangeTables(ctx context.Context, node source, from, until types.Height) error {
	if v.chain == nil {
		return nil
	}
	for e := v.chain.params.EpochOf(from); e <= v.chain.params.EpochOf(until-1); e++ {
		if err := v.chain.reach(ctx, node, e); err != nil {
			return err
		}
	}
	return nil
}

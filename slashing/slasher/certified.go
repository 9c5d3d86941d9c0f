package slasher

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/failover"
)

// The light client can lack the table of a forked epoch, because it is behind or because offenders have stopped it.
// The tables of later epochs then come from epoch roots with their own quorum certificates. Several roots of one epoch
// can be certified, so each operator's chain is followed separately.

// maxCertified is the number of certified tables that are cached.
const maxCertified = 1024

// namedTable is a stake table with its origin. If root is nil, it is the final table of its epoch on Ethereum.
type namedTable struct {
	*committee.Committee
	root    *types.Words // The certified root that names the table.
	qc      *types.QC    // The root's certificate.
	signers *namedTable  // The table of the root's own epoch.
	kept    *namedTable  // The table of the epoch before, if the root names none.
}

// chainEpoch is an epoch in the chain of one operator.
type chainEpoch struct {
	from  Source
	epoch types.Epoch
	// unknown is the result of firstUnknown. If the light client advances, a chain through a root that has lost no
	// longer counts.
	unknown types.Epoch
}

// cache is a map that is safe for concurrent use, and is emptied when it is full.
type cache[K comparable, V any] struct {
	limit   int
	mu      sync.Mutex // Guards entries.
	entries map[K]V
}

func (c *cache[K, V]) get(key K) (V, bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	value, ok := c.entries[key]
	return value, ok
}

func (c *cache[K, V]) put(key K, value V) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.entries == nil || len(c.entries) >= c.limit {
		c.entries = map[K]V{}
	}
	c.entries[key] = value
}

// firstCertified returns a table that passes check, out of those that the operators' chains name for an epoch.
func (t *StakeTables) firstCertified(ctx context.Context, epoch types.Epoch,
	check func(*committee.Committee) error) (*namedTable, error) {
	unknown, err := t.firstUnknown(ctx)
	if err != nil {
		return nil, err
	}
	return failover.First(ctx, t.chains, func(ctx context.Context, from Source) (*namedTable, error) {
		table, err := t.certified(ctx, from, epoch, unknown)
		if err != nil {
			return nil, err
		}
		return table, check(table.Committee)
	})
}

// standing returns the tables whose weights count for an epoch. That is the final table if Ethereum has one, and
// otherwise every table that an operator's chain names.
func (t *StakeTables) standing(ctx context.Context, epoch types.Epoch) (tables []*namedTable, err error) {
	final, notFinal := t.final(ctx, epoch)
	if notFinal == nil {
		return []*namedTable{final}, nil
	}
	unknown, err := t.firstUnknown(ctx)
	if err != nil {
		return nil, err
	}
	for _, got := range failover.Poll(ctx, t.chains, func(ctx context.Context, from Source) (*namedTable, error) {
		return t.certified(ctx, from, epoch, unknown)
	}) {
		if got.Err == nil && !slices.ContainsFunc(tables, func(c *namedTable) bool {
			return c.Commitment() == got.Value.Commitment()
		}) {
			tables = append(tables, got.Value)
		}
	}
	if len(tables) == 0 {
		return nil, notFinal
	}
	return tables, nil
}

// along returns the final tables, and those of one operator's chain for the epochs that have none on Ethereum. It looks
// up each epoch once, because a node can serve any number of certificates for an invented one.
func (t *StakeTables) along(ctx context.Context, from Source) tableFunc {
	lookups := map[types.Epoch]func() (*committee.Committee, error){}
	return func(epoch types.Epoch) (*committee.Committee, error) {
		if lookups[epoch] == nil {
			lookups[epoch] = sync.OnceValues(func() (*committee.Committee, error) {
				return t.inChain(ctx, from, epoch)
			})
		}
		return lookups[epoch]()
	}
}

func (t *StakeTables) inChain(ctx context.Context, from Source, epoch types.Epoch) (*committee.Committee, error) {
	table, notFinal := t.Committee(ctx, epoch)
	if notFinal == nil {
		return table, nil
	}
	unknown, err := t.firstUnknown(ctx)
	if err != nil {
		return nil, err
	}
	named, err := t.certified(ctx, from, epoch, unknown)
	if err != nil {
		return nil, errors.Join(notFinal, err)
	}
	return named.Committee, nil
}

// firstUnknown returns the first epoch that the light client has not reached.
func (t *StakeTables) firstUnknown(ctx context.Context) (types.Epoch, error) {
	due, err := t.light.NextRoot(&bind.CallOpts{Context: ctx})
	if err != nil {
		return 0, fmt.Errorf("read the light client's next epoch root: %w", err)
	}
	if t.params.Load() == nil {
		chain, err := t.light.Parameters(&bind.CallOpts{Context: ctx})
		if err != nil {
			return 0, fmt.Errorf("read the chain's parameters: %w", err)
		}
		t.params.Store(&types.Params{EpochBlocks: chain.EpochBlocks})
	}
	return types.Epoch(due.Epoch) + 2, nil
}

// certified returns the table that an operator's chain names for an epoch. It works upward from the epoch unknown,
// which is the result of firstUnknown, so an invented epoch costs no more than the end of the real chain.
func (t *StakeTables) certified(ctx context.Context, from Source, epoch, unknown types.Epoch) (*namedTable, error) {
	if epoch <= 1 {
		return nil, fmt.Errorf("no epoch root names the stake table of epoch %d", epoch)
	}
	if table, ok := t.named.get(chainEpoch{from, epoch, unknown}); ok {
		return table, nil
	}
	e := epoch
	if e > unknown {
		e = unknown + (e-unknown)%2
	}
	signers, err := t.final(ctx, e-2)
	for ; err == nil && e <= epoch; e += 2 {
		table, ok := t.named.get(chainEpoch{from, e, unknown})
		if !ok {
			if table, err = t.followRoot(ctx, from, signers, unknown); err != nil {
				return nil, fmt.Errorf("follow the epoch roots to epoch %d: %w", e, err)
			}
			t.named.put(chainEpoch{from, e, unknown}, table)
		}
		signers = table
	}
	return signers, err
}

func (t *StakeTables) final(ctx context.Context, epoch types.Epoch) (*namedTable, error) {
	table, err := t.Committee(ctx, epoch)
	if err != nil {
		return nil, err
	}
	return &namedTable{Committee: table}, nil
}

// followRoot verifies the root of an epoch with that epoch's table, and returns the table of two epochs later.
func (t *StakeTables) followRoot(ctx context.Context, from Source, signers *namedTable,
	unknown types.Epoch) (*namedTable, error) {
	epoch, height := signers.Epoch(), t.params.Load().Root(signers.Epoch())
	root, err := from.Block(ctx, height)
	if err != nil {
		return nil, err
	}
	child, err := from.Block(ctx, height+1)
	if err != nil {
		return nil, err
	}
	out := &namedTable{root: &root.Words, qc: &child.Cert, signers: signers}
	if root.Height != height || root.Slot.Epoch != epoch || !t.certifies(out) {
		return nil, fmt.Errorf("block %d is not a certified root of epoch %d", height, epoch)
	}
	if named := root.Header.NextTable; !named.IsZero() {
		out.Committee, err = t.withCommitment(ctx, epoch+2, named)
		return out, err
	}
	if epoch+1 < unknown {
		out.kept, err = t.final(ctx, epoch+1)
	} else {
		out.kept, err = t.certified(ctx, from, epoch+1, unknown)
	}
	if err != nil {
		return nil, err
	}
	out.Committee = out.kept.WithEpoch(epoch+2, types.Hash{})
	return out, nil
}

// certifies reports whether a quorum has voted for the root of a table.
func (t *StakeTables) certifies(n *namedTable) bool {
	vote := types.Vote{Slot: n.root.Slot, Block: n.root.Hash(), Justify: n.root.Justify.Rank()}
	w, err := n.signers.Weight(n.qc.Signers)
	return err == nil && w >= n.signers.Quorum() && n.qc.Vote() == vote && verify.BLS{}.Verify(
		verify.Claim{Committee: n.signers.Committee, Signers: n.qc.Signers, Digest: t.domain.Digest(vote),
			Sig: n.qc.Sig}) == nil
}

// withCommitment returns the table of an epoch from any operator that serves one with this commitment.
func (t *StakeTables) withCommitment(ctx context.Context, epoch types.Epoch,
	commitment types.Hash) (*committee.Committee, error) {
	table, ok := t.fetched.get(commitment)
	if !ok {
		var err error
		if table, err = failover.First(ctx, t.sources, servedWith(epoch, commitment)); err != nil {
			return nil, fmt.Errorf("no operator serves the stake table that the root names: %w", err)
		}
		t.fetched.put(commitment, table)
	}
	return table.WithEpoch(epoch, types.Hash{}), nil
}

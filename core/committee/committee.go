package committee

import (
	"errors"
	"fmt"
	"math"
	"sync"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
)

// ErrTable is wrapped by every error for an invalid stake table.
var ErrTable = errors.New("invalid stake table")

// ErrSigners means that a bitmap contains an operator that is not in the committee.
var ErrSigners = errors.New("signers outside the committee")

// Member is one entry of the stake table.
type Member struct {
	Operator types.Address
	Key      *bls.PublicKey
	Weight   types.Weight // gwei
}

// Committee is an epoch's stake table. Create it with New.
type Committee struct {
	epoch      types.Epoch
	seed       types.Hash
	terms      Terms
	members    []Member
	cumulative []types.Weight // Total weight of members 0 to i, used to sample leaders.
	total      types.Weight
	key        bls.AggregateKey
	tree       [][]types.Hash
	byOperator map[types.Address]types.OperatorIndex
	byKey      map[types.Hash]types.OperatorIndex

	mu            sync.Mutex // Guards sets and singles.
	sets, singles *keyCache

	drawHubs sync.Once
	hubs     *Hubs
}

// New builds a stake table in which each member's index is its position in members. It returns ErrTable if the table is
// empty, has more than types.MaxOperators members, contains a zero weight or a duplicate operator or key, or if the
// total weight overflows.
func New(epoch types.Epoch, seed types.Hash, members []Member) (*Committee, error) {
	if len(members) == 0 || len(members) > types.MaxOperators {
		return nil, fmt.Errorf("%w: %d operators, want 1 to %d", ErrTable, len(members), types.MaxOperators)
	}
	c := &Committee{
		epoch: epoch, seed: seed, members: append([]Member(nil), members...), key: bls.AggregateKeys(),
		byOperator: make(map[types.Address]types.OperatorIndex, len(members)),
		byKey:      make(map[types.Hash]types.OperatorIndex, len(members)),
		sets:       newKeyCache(maxSets), singles: newKeyCache(maxSingles), terms: Terms{Expires: math.MaxUint64},
	}
	for i := range c.members {
		if err := c.add(types.OperatorIndex(i), &c.members[i]); err != nil {
			return nil, err
		}
	}
	c.tree = merkle(c.members)
	return c, nil
}

func (c *Committee) add(i types.OperatorIndex, m *Member) error {
	if m.Key == nil || m.Weight == 0 {
		return fmt.Errorf("%w: operator %s has no key or no weight", ErrTable, m.Operator)
	}
	// 3 * total must not overflow, and L1 stores weights in 64 bits.
	if m.Weight > math.MaxUint64/4-c.total {
		return fmt.Errorf("%w: the total weight overflows at operator %s", ErrTable, m.Operator)
	}
	if _, twice := c.byOperator[m.Operator]; twice {
		return fmt.Errorf("%w: duplicate operator %s", ErrTable, m.Operator)
	}
	if _, twice := c.byKey[m.Key.Hash()]; twice {
		return fmt.Errorf("%w: operator %s has a duplicate key", ErrTable, m.Operator)
	}
	c.byOperator[m.Operator], c.byKey[m.Key.Hash()] = i, i
	c.total += m.Weight
	c.cumulative = append(c.cumulative, c.total)
	c.key.Add(m.Key)
	return nil
}

// WithEpoch returns the same members and Terms for a different epoch and seed. For example, epochs 0 and 1 share the
// genesis table.
func (c *Committee) WithEpoch(epoch types.Epoch, seed types.Hash) *Committee {
	return &Committee{epoch: epoch, seed: seed, terms: c.terms, members: c.members, cumulative: c.cumulative,
		total: c.total, key: c.key, tree: c.tree,
		byOperator: c.byOperator, byKey: c.byKey, sets: newKeyCache(maxSets), singles: newKeyCache(maxSingles)}
}

// Epoch returns the epoch that the table applies to.
func (c *Committee) Epoch() types.Epoch { return c.epoch }

// Seed returns the seed from which leaders are sampled.
func (c *Committee) Seed() types.Hash { return c.seed }

// N returns the number of operators.
func (c *Committee) N() int { return len(c.members) }

// Total returns W, the sum of all weights.
func (c *Committee) Total() types.Weight { return c.total }

// Quorum returns floor(2W/3)+1. Any two sets with this weight overlap in more than one third of the stake.
func (c *Committee) Quorum() types.Weight { return 2*c.total/3 + 1 }

// Blocking returns floor(W/3)+1. Any set with this weight contains an honest operator.
func (c *Committee) Blocking() types.Weight { return c.total/3 + 1 }

// Member returns the entry of operator i, which must be less than N.
func (c *Committee) Member(i types.OperatorIndex) Member { return c.members[i] }

// Members returns a copy of all entries.
func (c *Committee) Members() []Member { return append([]Member(nil), c.members...) }

// Weights returns a copy of all weights, in index order.
func (c *Committee) Weights() []types.Weight {
	w := make([]types.Weight, len(c.members))
	for i := range c.members {
		w[i] = c.members[i].Weight
	}
	return w
}

// Has reports whether the index is in the table.
func (c *Committee) Has(i types.OperatorIndex) bool { return int(i) < len(c.members) }

// Operator returns the Ethereum address of operator i, which must be less than N.
func (c *Committee) Operator(i types.OperatorIndex) types.Address { return c.members[i].Operator }

// Index finds an operator by its Ethereum address.
func (c *Committee) Index(operator types.Address) (types.OperatorIndex, bool) {
	i, ok := c.byOperator[operator]
	return i, ok
}

// IndexOfKey finds an operator by the hash of its key, bls.PublicKey.Hash.
func (c *Committee) IndexOfKey(key types.Hash) (types.OperatorIndex, bool) {
	i, ok := c.byKey[key]
	return i, ok
}

// Weight returns the total stake of the signers. It returns ErrSigners if a signer is not in the committee.
func (c *Committee) Weight(signers types.Bitmap) (types.Weight, error) {
	if int(signers.Max()) > len(c.members) {
		return 0, fmt.Errorf("%w: index %d of %d", ErrSigners, signers.Max()-1, len(c.members))
	}
	var sum types.Weight
	for i := range signers.All() {
		sum += c.members[i].Weight
	}
	return sum, nil
}

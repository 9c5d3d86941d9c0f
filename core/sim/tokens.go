package sim

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"
	"sync"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// errToken is the error for an invalid simulated signature (token).
var errToken = errors.New("token does not verify")

// scheme is a signature scheme that holds the keys of all simulated operators.
type scheme interface {
	verify.Crypto
	sign(op types.OperatorIndex, digest types.Hash) types.Signature
	toss(op types.OperatorIndex, digest types.Hash) types.Signature // Creates a share of a common coin.
}

// tokens is a cheap replacement for BLS. A token is four words derived from the signer and the digest, and tokens are
// aggregated by adding the words. They are forgeable, but no simulated party forges them.
type tokens struct{ w *Simulation }

func (tokens) sign(op types.OperatorIndex, digest types.Hash) (s types.Signature) {
	t := token(op, digest)
	t.write(&s)
	return s
}

type words [4]uint64

func token(op types.OperatorIndex, digest types.Hash) (t words) {
	x := (uint64(op) + 1) * 0x9e3779b97f4a7c15
	for i := range t {
		x ^= binary.BigEndian.Uint64(digest[8*i:])
		x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
		x = (x ^ x>>27) * 0x94d049bb133111eb
		x ^= x >> 31
		t[i] = x
	}
	return t
}

func (w *words) write(s *types.Signature) {
	for i, v := range w {
		binary.BigEndian.PutUint64(s[32+8*i:], v)
	}
}

func (w *words) read(s *types.Signature) {
	for i := range w {
		w[i] = binary.BigEndian.Uint64(s[32+8*i:])
	}
}

// Aggregate implements verify.Crypto.
func (tokens) Aggregate(sigs []types.Signature) (out types.Signature, err error) {
	var sum, t words
	for i := range sigs {
		t.read(&sigs[i])
		for k := range sum {
			sum[k] += t[k]
		}
	}
	sum.write(&out)
	return out, nil
}

// Verify implements verify.Crypto.
func (to tokens) Verify(claims ...verify.Claim) error {
	for i := range claims {
		c := &claims[i]
		e := to.w.epochs[c.Committee.Epoch()]
		var sum, got words
		n := 0
		for index := range c.Signers.All() {
			t := token(e.operatorOf[index], c.Digest)
			for k := range sum {
				sum[k] += t[k]
			}
			n++
		}
		if got.read(&c.Sig); got != sum || n == 0 {
			return errToken
		}
	}
	return nil
}

// realKeys is a scheme that uses real BLS signatures.
type realKeys struct {
	verify.BLS
	keys []*bls.SecretKey
}

func (r realKeys) sign(op types.OperatorIndex, digest types.Hash) types.Signature {
	return r.keys[op].Sign(digest)
}

// Operators is a set of operators with their keys and initial stake. It is slow to create, so simulations share it. It
// is safe for concurrent use.
type Operators struct {
	keys    []*bls.SecretKey
	members []committee.Member
	weights []types.Weight
	index   map[types.Address]types.OperatorIndex

	mu     sync.Mutex
	tables map[string]*committee.Committee // Cache of stake tables by weights, guarded by mu.
}

// NewOperators creates operators with the given weights and deterministic keys. Operators with weight 0 may join later.
func NewOperators(weights ...types.Weight) (*Operators, error) {
	keys, members := make([]*bls.SecretKey, len(weights)), make([]committee.Member, len(weights))
	for i, w := range weights {
		seed := sha256.Sum256([]byte(fmt.Sprintf("espresso/sim/key/%d", i)))
		seed[0] = 0 // Clearing the top byte keeps the secret key below the group order.
		key, err := bls.SecretKeyFromBytes(seed[:])
		if err != nil {
			return nil, fmt.Errorf("generate key %d: %w", i, err)
		}
		keys[i], members[i] = key, committee.Member{Key: key.Public(), Weight: w}
		binary.BigEndian.PutUint32(members[i].Operator[:], uint32(i)+1)
	}
	return OperatorsFrom(members, keys)
}

// OperatorsFrom creates an operator set from existing members and their secret keys.
func OperatorsFrom(members []committee.Member, keys []*bls.SecretKey) (*Operators, error) {
	c := &Operators{keys: keys, members: members, index: map[types.Address]types.OperatorIndex{},
		tables: map[string]*committee.Committee{}}
	for i := range members {
		c.weights = append(c.weights, members[i].Weight)
		c.index[members[i].Operator] = types.OperatorIndex(i)
	}
	if _, err := c.tableOf(c.weights); err != nil {
		return nil, err
	}
	return c, nil
}

// tableOf returns the stake table for the given weights, without an epoch or seed.
func (o *Operators) tableOf(weights []types.Weight) (*committee.Committee, error) {
	key := fmt.Sprint(weights)
	o.mu.Lock()
	defer o.mu.Unlock()
	if t := o.tables[key]; t != nil {
		return t, nil
	}
	var members []committee.Member
	for i, w := range weights {
		if w > 0 {
			m := o.members[i]
			m.Weight = w
			members = append(members, m)
		}
	}
	table, err := committee.New(0, types.Hash{}, members)
	if err != nil {
		return nil, fmt.Errorf("build stake table: %w", err)
	}
	o.tables[key] = table
	return table, nil
}

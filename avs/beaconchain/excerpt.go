package beaconchain

import (
	"encoding/binary"
	"fmt"
)

// View provides validators of one beacon state, with their proofs. A State has all validators, and an Excerpt has only
// some.
type View interface {
	Validator(i int) Indexed
	ProveValidators(h Header, indices ...int) ([]ValidatorProof, error)
	ProveBalances(h Header, indices ...int) (BalancesProof, []BalanceProof, error)
}

// Excerpt is the part of a beacon state that a multiproof covers. It takes a few kilobytes instead of the whole state.
type Excerpt struct {
	tree partialTree
	keys map[int]Pubkey
}

// newExcerpt returns an Excerpt after checking that the keys match the proven validators.
func newExcerpt(tree partialTree, keys map[int]Pubkey) (*Excerpt, error) {
	for i, key := range keys {
		if tree[leafAt(i, 0)] != PubkeyHash(key) {
			return nil, fmt.Errorf("%w: validator %d has a different key", errMultiproof, i)
		}
	}
	return &Excerpt{tree, keys}, nil
}

// Root returns the state's hash tree root.
func (e *Excerpt) Root() Root { return e.tree[1] }

// Validator returns the validator with index i, which must be in the excerpt.
func (e *Excerpt) Validator(i int) Indexed {
	number := func(field int) uint64 {
		leaf := e.tree[leafAt(i, field)]
		return binary.LittleEndian.Uint64(leaf[:])
	}
	balances := e.tree[balanceAt(i)]
	return Indexed{Index: i, Balance: binary.LittleEndian.Uint64(balances[i%4*8:]), Validator: Validator{
		Pubkey: e.keys[i], Credentials: e.tree[leafAt(i, 1)], EffectiveBalance: number(2), Slashed: number(3) != 0,
		Eligible: number(4), Active: number(5), Exit: number(6), Withdrawable: number(7)}}
}

// ProveValidators returns Merkle proofs of the fields of validators in the excerpt, like State.ProveValidators.
func (e *Excerpt) ProveValidators(h Header, indices ...int) ([]ValidatorProof, error) {
	if e.Root() != h.State {
		return nil, errOtherBlock
	}
	out := make([]ValidatorProof, len(indices))
	for k, i := range indices {
		v := e.Validator(i)
		out[k] = ValidatorProof{Index: uint64(i), Pubkey: v.Pubkey, Fields: v.fields(),
			Proof: flatten(e.tree.branch(validatorAt(i), 1))}
	}
	return out, nil
}

// ProveBalances returns Merkle proofs of the balances of validators in the excerpt, like State.ProveBalances.
func (e *Excerpt) ProveBalances(h Header, indices ...int) (BalancesProof, []BalanceProof, error) {
	if e.Root() != h.State {
		return BalancesProof{}, nil, errOtherBlock
	}
	all := fieldAt(balancesField)
	out := make([]BalanceProof, len(indices))
	for k, i := range indices {
		out[k] = BalanceProof{PubkeyHash: e.tree[leafAt(i, 0)], Leaf: e.tree[balanceAt(i)],
			Proof: flatten(e.tree.branch(balanceAt(i), all))}
	}
	return BalancesProof{Root: e.tree[all], Proof: append(flatten(e.tree.branch(all, 1)), ProveState(h).Proof...)},
		out, nil
}

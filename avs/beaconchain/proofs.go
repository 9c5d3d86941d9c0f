package beaconchain

import "errors"

// Depths of the beacon chain's Merkle trees whose proofs EigenPods verify.
const (
	validatorDepth = 40
	balanceDepth   = 38 // Each leaf holds four balances.
)

var errOtherBlock = errors.New("the beacon node returned data for a different block: use a different node")

// StateProof proves that a state root belongs to a beacon block.
type StateProof struct {
	Root  Root
	Proof []byte
}

// ValidatorProof proves a validator's fields against a state root.
type ValidatorProof struct {
	Index  uint64
	Pubkey Pubkey
	Fields [8]Root
	Proof  []byte
}

// ProveState returns the state root proof that verifyWithdrawalCredentials takes.
func ProveState(h Header) StateProof {
	_, up := merkleize(h.leaves(), headerDepth, stateInHeader)
	return StateProof{Root: h.State, Proof: flatten(up[0])}
}

// ProveValidators returns proofs of the validators' fields, which include the key, the withdrawal credentials and the
// slashed flag. h must be the state's block. It returns an error if EigenPods do not support the state's fork.
func (s *State) ProveValidators(h Header, indices ...int) ([]ValidatorProof, error) {
	if err := CheckFork(s.fork); err != nil {
		return nil, err
	}
	root, toRoot := merkleize(s.fields, stateDepth, validatorsField)
	if root != h.State {
		return nil, errOtherBlock
	}
	registry := s.parts[validatorsField]
	leaves, err := validatorSchema.leaves(registry)
	if err != nil {
		return nil, err
	}
	_, branches := merkleize(leaves, validatorDepth, indices...)
	out := make([]ValidatorProof, len(indices))
	for k, i := range indices {
		v := decodeValidator(registry[i*validatorSize:])
		branch := append(append(branches[k], lengthRoot(len(leaves))), toRoot[0]...)
		out[k] = ValidatorProof{Index: uint64(i), Pubkey: v.Pubkey, Fields: v.fields(), Proof: flatten(branch)}
	}
	return out, nil
}

// BalancesProof proves that the root of the balances list belongs to a beacon block.
type BalancesProof struct {
	Root  Root
	Proof []byte
}

// BalanceProof proves one validator's balance against the root of the balances list.
type BalanceProof struct {
	PubkeyHash Root
	Leaf       Root // Contains the balances of four validators.
	Proof      []byte
}

// ProveBalances returns proofs of the validators' balances. h must be the state's block. It returns an error if
// EigenPods do not support the state's fork.
func (s *State) ProveBalances(h Header, indices ...int) (BalancesProof, []BalanceProof, error) {
	if err := CheckFork(s.fork); err != nil {
		return BalancesProof{}, nil, err
	}
	root, toRoot := merkleize(s.fields, stateDepth, balancesField)
	if root != h.State {
		return BalancesProof{}, nil, errOtherBlock
	}
	leaves, at := chunks(s.parts[balancesField]), make([]int, len(indices))
	for k, i := range indices {
		at[k] = i / 4
	}
	_, branches := merkleize(leaves, balanceDepth, at...)
	out := make([]BalanceProof, len(indices))
	for k, i := range indices {
		out[k] = BalanceProof{PubkeyHash: PubkeyHash(s.Validator(i).Pubkey), Leaf: leaves[i/4],
			Proof: flatten(append(branches[k], lengthRoot(len(s.parts[balancesField])/8)))}
	}
	return BalancesProof{Root: s.fields[balancesField], Proof: append(flatten(toRoot[0]), ProveState(h).Proof...)},
		out, nil
}

package beaconchain

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"slices"
	"sync"
)

// Header is a BeaconBlockHeader.
type Header struct {
	Slot     uint64
	Proposer uint64
	Parent   Root
	State    Root
	Body     Root
}

const (
	headerDepth   = 3
	stateInHeader = 3
)

func (h Header) leaves() []Root {
	return []Root{uintRoot(h.Slot), uintRoot(h.Proposer), h.Parent, h.State, h.Body}
}

// Root returns the beacon block root, which the execution layer stores (EIP-4788).
func (h Header) Root() Root {
	r, _ := merkleize(h.leaves(), headerDepth)
	return r
}

// State is an encoded BeaconState with the roots of its fields.
type State struct {
	fork   string
	parts  [][]byte
	fields []Root
}

// ParseState parses and hashes the SSZ response to GET /eth/v2/debug/beacon/states/{id}. fork is the response's
// Eth-Consensus-Version header. Hashing a mainnet state takes a few seconds.
func ParseState(fork string, raw []byte) (*State, error) {
	if err := checkReadable(fork); err != nil {
		return nil, err
	}
	parts, err := split(forks[fork], raw)
	if err != nil {
		return nil, fmt.Errorf("the beacon state is damaged: %w", err)
	}
	fields, err := rootsOf(forks[fork], parts)
	if err != nil {
		return nil, fmt.Errorf("the beacon state is damaged: %w", err)
	}
	return &State{fork, parts, fields}, nil
}

// Encode returns the state's SSZ encoding.
func (s *State) Encode() []byte { return join(forks[s.fork], s.parts) }

// Fork returns the name of the state's fork in the beacon node API.
func (s *State) Fork() string { return s.fork }

// Slot returns the state's Ethereum slot.
func (s *State) Slot() uint64 { return binary.LittleEndian.Uint64(s.parts[slotField]) }

// Root returns the state's hash tree root.
func (s *State) Root() Root {
	r, _ := s.proveField(slotField)
	return r
}

// progressive reports whether the state and its validator registry are progressive Merkle trees.
func (s *State) progressive() bool { return s.fork == "gloas" }

// proveField returns the state's root and the Merkle branch of a field.
func (s *State) proveField(field int) (Root, []Root) {
	if s.progressive() {
		return merkleizeFields(s.fields, field)
	}
	root, branches := merkleize(s.fields, stateDepth, field)
	return root, branches[0]
}

// Indexed is a validator with its index and its balance in gwei.
type Indexed struct {
	Validator
	Index   int
	Balance uint64
}

// Validator returns the validator with index i.
func (s *State) Validator(i int) Indexed {
	return Indexed{Validator: decodeValidator(s.parts[validatorsField][i*validatorSize:]), Index: i,
		Balance: binary.LittleEndian.Uint64(s.parts[balancesField][8*i:])}
}

// Withdrawing returns the validators whose withdrawal credentials point to an address.
func (s *State) Withdrawing(to [20]byte) (out []Indexed) {
	registry := s.parts[validatorsField]
	for i := range min(len(registry)/validatorSize, len(s.parts[balancesField])/8) {
		if WithdrawsTo(Root(registry[i*validatorSize+48:]), to) {
			out = append(out, s.Validator(i))
		}
	}
	return out
}

// Pending is a deposit in the beacon chain's queue.
type Pending struct {
	Pubkey Pubkey
	Gwei   uint64
	Ahead  int // The number of deposits before it in the queue.
}

// PendingFor returns the queued deposits whose withdrawal credentials point to an address.
func (s *State) PendingFor(address [20]byte) (out []Pending) {
	raw, size := s.parts[pendingDepositsField], pendingDeposit.size
	for i := range len(raw) / size {
		if entry := raw[i*size:]; WithdrawsTo(Root(entry[48:]), address) {
			out = append(out, Pending{Pubkey: Pubkey(entry), Gwei: binary.LittleEndian.Uint64(entry[80:]), Ahead: i})
		}
	}
	return out
}

// WithPendingDeposits returns a copy of the state with the given deposit queue. It is meant for development chains.
func (s *State) WithPendingDeposits(deposits []Deposit) (*State, error) {
	out := &State{fork: s.fork, parts: slices.Clone(s.parts), fields: slices.Clone(s.fields)}
	var raw []byte
	for i := range deposits {
		raw = append(append(raw, deposits[i].message()...), deposits[i].Signature[:]...)
		raw = binary.LittleEndian.AppendUint64(raw, 0) // the slot of the request
	}
	root, err := forks[s.fork][pendingDepositsField].root(raw)
	if err != nil {
		return nil, err
	}
	out.parts[pendingDepositsField], out.fields[pendingDepositsField] = raw, root
	return out, nil
}

// The templates for new states.
var (
	emptyFulu  = sync.OnceValue(func() *State { return emptyState("fulu", payloadHeaderField, payloadHeader) })
	emptyGloas = sync.OnceValue(func() *State { return emptyState("gloas", payloadBidField, payloadBid) })
)

// emptyState returns a state without content. The given field is a container with an offset, so it cannot be all zeros.
func emptyState(fork string, field int, nested []schema) *State {
	parts := emptyOf(forks[fork])
	parts[field] = join(nested, emptyOf(nested))
	fields, _ := rootsOf(forks[fork], parts) // This cannot fail, which a test of ParseState confirms.
	return &State{fork, parts, fields}
}

// NewState returns a Fulu state that only has a slot, validators and balances. It is meant for development chains.
func NewState(slot uint64, validators []Validator, balances []uint64) (*State, error) {
	return newState(emptyFulu(), slot, validators, balances)
}

// NewGloasState is like NewState, but returns a Gloas state.
func NewGloasState(slot uint64, validators []Validator, balances []uint64) (*State, error) {
	return newState(emptyGloas(), slot, validators, balances)
}

func newState(empty *State, slot uint64, validators []Validator, balances []uint64) (*State, error) {
	out := &State{fork: empty.fork, parts: slices.Clone(empty.parts), fields: slices.Clone(empty.fields)}
	var registry, gwei []byte
	for k := range validators {
		registry = validators[k].encode(registry)
		gwei = binary.LittleEndian.AppendUint64(gwei, balances[k])
	}
	n := len(validators)
	for field, part := range map[int][]byte{
		slotField: binary.LittleEndian.AppendUint64(nil, slot), validatorsField: registry, balancesField: gwei,
		participationField: make([]byte, n), participationField + 1: make([]byte, n),
		inactivityField: make([]byte, 8*n),
	} {
		if bytes.Equal(part, out.parts[field]) {
			continue
		}
		var err error
		if out.fields[field], err = forks[out.fork][field].root(part); err != nil {
			return nil, err
		}
		out.parts[field] = part
	}
	return out, nil
}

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

// Root is what the execution layer knows the block by (EIP-4788).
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

// ParseState reads what a beacon node answers with octets to GET /eth/v2/debug/beacon/states/{id}; fork is the answer's
// Eth-Consensus-Version. Hashing a state of mainnet takes some seconds.
func ParseState(fork string, raw []byte) (*State, error) {
	if err := CheckFork(fork); err != nil {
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

// Encode is ParseState backwards.
func (s *State) Encode() []byte { return join(forks[s.fork], s.parts) }

// Fork is what beacon nodes call the state's rules.
func (s *State) Fork() string { return s.fork }

// Slot of the state.
func (s *State) Slot() uint64 { return binary.LittleEndian.Uint64(s.parts[slotField]) }

// Root is the state's hash tree root.
func (s *State) Root() Root {
	r, _ := merkleize(s.fields, stateDepth)
	return r
}

// Indexed is a validator with its number and what it owns, in gwei.
type Indexed struct {
	Validator
	Index   int
	Balance uint64
}

// Validator number i of the registry.
func (s *State) Validator(i int) Indexed {
	return Indexed{Validator: decodeValidator(s.parts[validatorsField][i*validatorSize:]), Index: i,
		Balance: binary.LittleEndian.Uint64(s.parts[balancesField][8*i:])}
}

// Withdrawing are the validators whose ether goes to an address.
func (s *State) Withdrawing(to [20]byte) (out []Indexed) {
	registry := s.parts[validatorsField]
	for i := range min(len(registry)/validatorSize, len(s.parts[balancesField])/8) {
		if WithdrawsTo(Root(registry[i*validatorSize+48:]), to) {
			out = append(out, s.Validator(i))
		}
	}
	return out
}

// Pending is a deposit that waits to become a validator, or more of one.
type Pending struct {
	Pubkey Pubkey
	Gwei   uint64
	Ahead  int // deposits before it
}

// PendingFor are the waiting deposits whose ether will go to an address.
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

// emptyState is what new states differ from little. Its payload header has one variable field, so zeros would not do.
var emptyState = sync.OnceValue(func() *State {
	parts := emptyOf(fulu)
	parts[payloadHeaderField] = join(payloadHeader, emptyOf(payloadHeader))
	fields, _ := rootsOf(fulu, parts) // nothing in it can be wrong; ParseState's test shows it
	return &State{"fulu", parts, fields}
})

// NewState is a state of Fulu with nothing but these: what a development chain shows.
func NewState(slot uint64, validators []Validator, balances []uint64) (*State, error) {
	empty := emptyState()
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
		if out.fields[field], err = fulu[field].root(part); err != nil {
			return nil, err
		}
		out.parts[field] = part
	}
	return out, nil
}

package beaconchain

import (
	"encoding/binary"
	"fmt"
	"slices"
)

// The list of upcoming proposers (EIP-7917), which states have since Fulu. It covers the state's epoch and the next.
const (
	lookaheadField = 37
	epochSlots     = 32
	lookaheadSlots = 2 * epochSlots
	lookaheadDepth = 4 // Each leaf holds four validator indices.
)

// ProposerProof proves who proposes in an upcoming Ethereum slot, and that validator's withdrawal credentials, against
// a beacon block root. The Lookahead contract verifies it.
type ProposerProof struct {
	Header          [3]Root // The block's proposer, its parent, and the subtree that contains its body.
	Proposers       Root    // The leaf of the proposer list, which holds four validator indices.
	ProposersPath   []Root
	Credentials     Root
	CredentialsPath []Root
	Progressive     bool // Whether the paths lead through the progressive trees of Gloas.
}

// LookaheadEnd returns the first slot whose proposer the state does not name.
func (s *State) LookaheadEnd() uint64 { return s.Slot() - s.Slot()%epochSlots + lookaheadSlots }

// Proposer returns the validator that proposes in a slot after the state's slot and before LookaheadEnd.
func (s *State) Proposer(slot uint64) (Indexed, error) {
	if len(s.parts) <= lookaheadField || slot <= s.Slot() || slot >= s.LookaheadEnd() {
		return Indexed{}, fmt.Errorf("the %s beacon state of slot %d does not name the proposer of slot %d", s.fork,
			s.Slot(), slot)
	}
	index := binary.LittleEndian.Uint64(s.parts[lookaheadField][8*s.placeOf(slot):])
	if index >= uint64(min(len(s.parts[validatorsField])/validatorSize, len(s.parts[balancesField])/8)) {
		return Indexed{}, fmt.Errorf("the beacon state lacks validator %d, which proposes in slot %d", index, slot)
	}
	return s.Validator(int(index)), nil
}

func (s *State) placeOf(slot uint64) int { return int(slot + lookaheadSlots - s.LookaheadEnd()) }

// ProveProposer returns the proof for the validator that Proposer returns. h must be the state's block.
func (s *State) ProveProposer(h Header, slot uint64) (*ProposerProof, error) {
	proposer, err := s.Proposer(slot)
	if err != nil {
		return nil, err
	}
	root, inState := s.proveField(lookaheadField)
	if root != h.State {
		return nil, errOtherBlock
	}
	toState, err := s.validatorBranch(proposer.Index)
	if err != nil {
		return nil, err
	}
	const fieldsDepth, credentialsField = 3, 1
	list, leaf := chunks(s.parts[lookaheadField]), s.placeOf(slot)/4
	_, inList := merkleize(list, lookaheadDepth, leaf)
	fields := proposer.fields()
	_, inValidator := merkleize(fields[:], fieldsDepth, credentialsField)
	_, inHeader := merkleize(h.leaves(), headerDepth, stateInHeader)
	return &ProposerProof{
		Header:          [3]Root{uintRoot(h.Proposer), h.Parent, inHeader[0][headerDepth-1]},
		Proposers:       list[leaf],
		ProposersPath:   slices.Concat(inList[0], inState),
		Credentials:     proposer.Credentials,
		CredentialsPath: slices.Concat(inValidator[0], toState),
		Progressive:     s.progressive(),
	}, nil
}

// validatorBranch returns the Merkle branch from a validator to the state's root.
func (s *State) validatorBranch(index int) (branch []Root, err error) {
	leaves, err := validatorSchema.leaves(s.parts[validatorsField])
	if err != nil {
		return nil, err
	}
	if s.progressive() {
		_, branch = merkleizeProgressive(leaves, 0, index)
	} else {
		_, branches := merkleize(leaves, validatorDepth, index)
		branch = branches[0]
	}
	_, inState := s.proveField(validatorsField)
	return slices.Concat(branch, []Root{lengthRoot(len(leaves))}, inState), nil
}

// WithProposersInTurn returns a copy of the state in which validator s mod n proposes in slot s, where n is the
// number of validators. It is meant for development chains.
func (s *State) WithProposersInTurn() (*State, error) {
	if len(s.parts) <= lookaheadField {
		return nil, fmt.Errorf("a %s beacon state has no list of proposers", s.fork)
	}
	n := uint64(max(len(s.parts[validatorsField])/validatorSize, 1))
	var list []byte
	for slot := s.LookaheadEnd() - lookaheadSlots; slot < s.LookaheadEnd(); slot++ {
		list = binary.LittleEndian.AppendUint64(list, slot%n)
	}
	out := &State{fork: s.fork, parts: slices.Clone(s.parts), fields: slices.Clone(s.fields)}
	out.parts[lookaheadField] = list
	out.fields[lookaheadField], _ = merkleize(chunks(list), lookaheadDepth)
	return out, nil
}

package calldata

import (
	"encoding/binary"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
)

// These are the kinds of offense, as EquivocationSlasher numbers them.
const (
	KindTwoVotes     uint8 = 1
	KindTwoProposals uint8 = 2
	KindLyingTimeout uint8 = 3
	KindFork         uint8 = 4
)

// VotesCall holds the arguments of EquivocationSlasher.proveVotes.
type VotesCall struct {
	Operator common.Address
	Slot     bindings.Slot
	A, B     bindings.OffencesVoteBody
	Proof    bindings.EquivocationSlasherProof
}

// TwoVotes prepares EquivocationSlasher.proveVotes from an operator's two votes for one slot, in either order.
func TwoVotes(d types.Domain, operator types.Address, key *bls.PublicKey, a, b types.Vote, sigA,
	sigB types.Signature) VotesCall {
	digestA, digestB := d.Digest(a), d.Digest(b)
	if digestA.Compare(digestB) > 0 {
		a, b, digestA, digestB, sigA, sigB = b, a, digestB, digestA, sigB, sigA
	}
	return VotesCall{common.Address(operator), Slot(a.Slot), VoteBody(a), VoteBody(b), signatures(key, digestA, digestB,
		sigA, sigB)}
}

// ProposalsCall holds the arguments of EquivocationSlasher.proveProposals.
type ProposalsCall struct {
	Operator common.Address
	Slot     bindings.Slot
	A, B     [32]byte
	Proof    bindings.EquivocationSlasherProof
}

// TwoProposals prepares EquivocationSlasher.proveProposals from an operator's two proposals for one slot, in either
// order.
func TwoProposals(d types.Domain, operator types.Address, key *bls.PublicKey, a, b types.Proposal, sigA,
	sigB types.Signature) ProposalsCall {
	digestA, digestB := d.Digest(a), d.Digest(b)
	if digestA.Compare(digestB) > 0 {
		a, b, digestA, digestB, sigA, sigB = b, a, digestB, digestA, sigB, sigA
	}
	return ProposalsCall{common.Address(operator), Slot(a.Slot), a.Block, b.Block, signatures(key, digestA, digestB,
		sigA, sigB)}
}

// LieCall holds the arguments of EquivocationSlasher.proveLie.
type LieCall struct {
	Operator common.Address
	Slot     bindings.Slot
	Vote     bindings.OffencesVoteBody
	Timeout  bindings.OffencesTimeoutBody
	Proof    bindings.EquivocationSlasherProof
}

// Lie prepares EquivocationSlasher.proveLie from an operator's vote and timeout. The offense (E3) is that the highest
// quorum certificate that the timeout reports ranks below the one that the voted block extends.
func Lie(d types.Domain, operator types.Address, key *bls.PublicKey, v types.Vote, t types.Timeout, sigV,
	sigT types.Signature) LieCall {
	return LieCall{common.Address(operator), Slot(v.Slot), VoteBody(v), TimeoutBody(t), signatures(key, d.Digest(v),
		d.Digest(t), sigV, sigT)}
}

// VoteBody converts the fields of a vote other than its slot to their contract type.
func VoteBody(v types.Vote) bindings.OffencesVoteBody {
	return bindings.OffencesVoteBody{BlockHash: v.Block, Justify: Rank(v.Justify)}
}

// TimeoutBody converts a timeout to its contract type.
func TimeoutBody(t types.Timeout) bindings.OffencesTimeoutBody {
	return bindings.OffencesTimeoutBody{Epoch: uint64(t.Epoch), Era: uint64(t.Era), View: uint64(t.View),
		High: Rank(t.High)}
}

func signatures(key *bls.PublicKey, digestA, digestB types.Hash, sigA,
	sigB types.Signature) bindings.EquivocationSlasherProof {
	return bindings.EquivocationSlasherProof{
		Key: Key(key), SigA: G1(sigA), SigB: G1(sigB), RootsA: Hint(digestA), RootsB: Hint(digestB),
	}
}

// EvidenceID returns the ID of an offense, which is keccak256(abi.encode(kind, operator, slot)). For a timeout that
// understates its signer's highest quorum certificate, pass the timeout's slot. For a fork, pass a slot in which only
// the epoch is set.
func EvidenceID(kind uint8, operator types.Address, slot types.Slot) types.Hash {
	var words [6 * 32]byte
	words[31] = kind
	copy(words[32+12:64], operator[:])
	for i, v := range []uint64{uint64(slot.Epoch), uint64(slot.Era), uint64(slot.View), uint64(slot.Lane)} {
		binary.BigEndian.PutUint64(words[32*(i+3)-8:], v)
	}
	return types.Keccak(words[:])
}

// PotID returns the ID of the reporter's reward for an offense of several operators. All such offenses of the same kind
// and slot share one reward, and so do all forks in an epoch.
func PotID(kind uint8, slot types.Slot) types.Hash {
	if kind == KindFork {
		slot = types.Slot{Epoch: slot.Epoch}
	}
	return EvidenceID(kind, types.Address{}, slot)
}

// SignaturesHash returns the keccak256 hash of two signatures, for use in a Commitment. They must be in the order of
// the evidence: by ascending digest for two votes or two proposals, and with the vote first for a vote and a timeout.
func SignaturesHash(a, b bindings.G1Point) types.Hash {
	var words [4 * 32]byte
	a.X.FillBytes(words[:32])
	a.Y.FillBytes(words[32:64])
	b.X.FillBytes(words[64:96])
	b.Y.FillBytes(words[96:])
	return types.Keccak(words[:])
}

// Commitment returns the argument of EquivocationSlasher.commit, with which a reporter reserves the reward before it
// reveals evidence. It is keccak256(abi.encode(chain ID, slasher, EvidenceID or PotID, signatures, reporter, salt)).
// The salt must be secret and random, because it hides what is being reported.
func Commitment(chainID uint64, slasher common.Address, id, signatures types.Hash, reporter common.Address,
	salt types.Hash) types.Hash {
	var words [6 * 32]byte
	binary.BigEndian.PutUint64(words[24:32], chainID)
	copy(words[32+12:64], slasher[:])
	copy(words[64:96], id[:])
	copy(words[96:128], signatures[:])
	copy(words[128+12:160], reporter[:])
	copy(words[160:], salt[:])
	return types.Keccak(words[:])
}

// Election returns the additional argument that the contract takes for a timeout that names elected lanes. The path
// proves one of those lanes, and is only needed for the second block of a lane.
func Election(t types.Timeout, path []types.Hash) bindings.OffencesElection {
	return bindings.OffencesElection{Root: t.Elected, Path: hashes(path)}
}

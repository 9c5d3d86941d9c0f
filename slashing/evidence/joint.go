package evidence

import (
	"encoding/binary"
	"fmt"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// Joint is multi-operator evidence. It accuses every operator that signed both of two conflicting certificates. Those
// are a quorum certificate, and either different votes of any weight for the same slot (E1), or a group of a timeout
// certificate that under-reports it (E3). The contract verifies the evidence once and then slashes the operators in
// batches.
//
// If more than one third of the weight has contradicted the quorum certificate, in this evidence or together with
// other evidence, the offense is a fork and costs the entire allocation (see Forks). Two certificates at the same
// height but for different slots are not an offense, because an honest view change can produce them.
type Joint struct {
	A, B SignedStatement // Votes in ascending order of digest, or a QC and then the timeouts that contradict it.
	// Branches makes the offense a fork for the contracts of version 0.4.0 and earlier, by two different final blocks
	// at the same height.
	Branches *[2]Branch
	// ElectionPath is as in Evidence.
	ElectionPath []types.Hash
	// ForkTable makes the offense a fork. It is the commitment to the stake table in which the offenders were weighed.
	// Verify does not check their weight, because other evidence can be part of it. It is zero if Branches is set.
	ForkTable types.Hash
}

// NewJoint returns evidence with the two certificates in canonical order. It does not verify them.
func NewJoint(d types.Domain, a, b SignedStatement) *Joint {
	_, voteA := a.Statement.(types.Vote)
	_, voteB := b.Statement.(types.Vote)
	swap := voteB && !voteA
	if voteA && voteB {
		swap = d.Digest(a.Statement).Compare(d.Digest(b.Statement)) > 0
	}
	if swap {
		a, b = b, a
	}
	return &Joint{A: a, B: b}
}

// Joint returns the evidence against all operators that signed both statements. It does not verify it.
func (e *Evidence) Joint() *Joint { return &Joint{A: e.A, B: e.B, ElectionPath: e.ElectionPath} }

// WithBranches returns a copy of j that proves a fork with two final blocks at the same height.
func (j *Joint) WithBranches(a, b Branch) *Joint {
	if a.Block.Compare(b.Block) > 0 {
		a, b = b, a
	}
	return &Joint{A: j.A, B: j.B, Branches: &[2]Branch{a, b}, ElectionPath: j.ElectionPath}
}

// Offence returns the offense that the two certificates prove on their own, ignoring any proof of a fork. It is
// TwoVotes or LyingTimeout.
func (j *Joint) Offence() Kind {
	if _, timeout := j.B.Statement.(types.Timeout); timeout {
		return LyingTimeout
	}
	return TwoVotes
}

// Kind returns the offense for which the operators are slashed, which is Fork if ForkTable or Branches is set.
func (j *Joint) Kind() Kind {
	if j.Branches != nil || !j.ForkTable.IsZero() {
		return Fork
	}
	return j.Offence()
}

// Epoch returns the epoch of the offense, whose stake table is needed to verify it.
func (j *Joint) Epoch() types.Epoch { return j.slot().Epoch }

// Slot returns the consensus position that identifies the offense. For a fork only the epoch is set, because the
// contract treats all forks in an epoch as one offense.
func (j *Joint) Slot() types.Slot {
	if j.Kind() == Fork {
		return types.Slot{Epoch: j.Epoch()}
	}
	return j.slot()
}

func (j *Joint) slot() types.Slot {
	if t, ok := j.B.Statement.(types.Timeout); ok {
		return types.Slot{Epoch: t.Epoch, Era: t.Era, View: t.View}
	}
	return slotOf(j.B.Statement)
}

// Guilty returns the operators that both certificates list as signers. Only Verify checks that they really signed.
func (j *Joint) Guilty() types.Bitmap { return j.A.Signers.And(j.B.Signers) }

// ID returns the case ID. It covers the kind, the slot, both statements, the accused operators and ForkTable,
// but not the signatures.
func (j *Joint) ID(d types.Domain) types.Hash {
	a, b, s := d.Digest(j.A.Statement), d.Digest(j.B.Statement), j.Slot()
	place := binary.BigEndian.AppendUint64([]byte{byte(j.Kind())}, uint64(s.Epoch))
	place = binary.BigEndian.AppendUint64(place, uint64(s.Era))
	place = binary.BigEndian.AppendUint64(place, uint64(s.View))
	if !j.ForkTable.IsZero() {
		place = append(place, j.ForkTable[:]...)
	}
	return types.Keccak([]byte("espresso/evidence/joint/v1"), place, a[:], b[:], j.Guilty())
}

// Pot returns the ID under which the contract accumulates the reporter's reward for all offenses of this kind at this
// consensus position.
func (j *Joint) Pot() types.Hash { return idOf(j.Kind(), types.Address{}, j.Slot()) }

// Conflict returns nil if the two statements constitute an offense. It does not verify the signatures.
func (j *Joint) Conflict(d types.Domain) error {
	a, voteA := j.A.Statement.(types.Vote)
	if !voteA {
		return reject(Malformed, "the first certificate is a %T", j.A.Statement)
	}
	if j.Guilty().Count() == 0 {
		return reject(NoCommonSigner, "no operator signed both certificates")
	}
	switch b := j.B.Statement.(type) {
	case types.Timeout:
		if err := checkUnderReport(a, b, j.ElectionPath); err != nil {
			return err
		}
	case types.Vote:
		digestA, digestB := d.Digest(a), d.Digest(b)
		switch {
		case digestA == digestB:
			return reject(NoOffence, "both certificates are for the same statement")
		case a.Slot != b.Slot:
			return reject(OtherSlot, "slots %s and %s", a.Slot, b.Slot)
		case digestA.Compare(digestB) > 0:
			return reject(NotCanonical, "digests %s and %s are in descending order", digestA.Short(), digestB.Short())
		}
	default:
		return reject(Malformed, "the second certificate is a %T", b)
	}
	return j.checkBranches()
}

// checkBranches verifies that the two finality proofs are for different blocks at the same height. It does not verify
// their signatures.
func (j *Joint) checkBranches() error {
	if j.Branches == nil {
		return nil
	}
	a, b := &j.Branches[0], &j.Branches[1]
	switch {
	case a.Parent.Closing() || b.Parent.Closing():
		return reject(NoOffence, "a closing block is not part of the chain")
	case a.Height != b.Height:
		return reject(NoOffence, "heights %d and %d", a.Height, b.Height)
	case a.Block == b.Block:
		return reject(NoOffence, "both branches are the same block")
	case a.Block.Compare(b.Block) > 0:
		return reject(NotCanonical, "the branches are in descending order")
	}
	for i := range j.Branches {
		if own := j.Branches[i].Child.Slot.Epoch; own != j.Epoch() && own != j.Epoch()+1 {
			return reject(OtherEpoch, "certificates of epoch %d, a branch of epoch %d", j.Epoch(), own)
		}
		if err := j.Branches[i].checkLinks(); err != nil {
			return err
		}
	}
	return nil
}

// Verify returns nil if the evidence proves the offense for every operator in Guilty. Errors are of type *verify.Error.
func (j *Joint) Verify(d types.Domain, tables func(types.Epoch) (*committee.Committee, error)) error {
	if err := j.Conflict(d); err != nil {
		return err
	}
	c, err := tables(j.Epoch())
	if err != nil {
		return &verify.Error{Reason: OtherEpoch, Detail: err}
	}
	if !j.ForkTable.IsZero() && j.ForkTable != c.Commitment() {
		return reject(OtherEpoch, "the fork is in stake table %s, not in %s", j.ForkTable.Short(),
			c.Commitment().Short())
	}
	// Only one certificate for a vote must be a quorum. The other side can be as small as one operator's signature.
	quorum, other := j.A, j.B
	if w, err := c.Weight(j.A.Signers); err == nil && w < c.Quorum() && j.Offence() == TwoVotes {
		quorum, other = other, quorum
	}
	if err := checkWeight(d, c, quorum, c.Quorum()); err != nil {
		return err
	}
	if err := checkWeight(d, c, other, 1); err != nil || j.Branches == nil {
		return err
	}
	for i := range j.Branches {
		table, err := tables(j.Branches[i].Child.Slot.Epoch)
		if err != nil {
			return &verify.Error{Reason: OtherEpoch, Detail: err}
		}
		if err := j.Branches[i].verify(d, table); err != nil {
			return fmt.Errorf("branch %d: %w", i, err)
		}
	}
	return nil
}

// checkWeight checks a certificate's weight and signature.
func checkWeight(d types.Domain, c *committee.Committee, t SignedStatement, least types.Weight) error {
	w, err := c.Weight(t.Signers)
	if err != nil {
		return &verify.Error{Reason: UnknownSigner, Detail: err}
	}
	if w < least {
		return reject(NoQuorum, "weight %d, want %d", w, least)
	}
	return check(c, t, d.Digest(t.Statement))
}

// MaxJointBytes is the maximum size of an encoded Joint. It fits the certificates of the largest committee and two
// finality proofs with Merkle paths, which take 20 KiB, and two endorsements with the most groups.
const MaxJointBytes = 1152 << 10

// The byte after the certificates states what makes the offense a fork. Releases up to 0.4.0 cannot read forkByWeight.
const (
	noFork         = 0
	forkByFinality = 1
	forkByWeight   = 2
)

// Encode returns the canonical encoding. Its second byte is always the number of Fork, which distinguishes it from
// single-operator evidence.
func (j *Joint) Encode() []byte {
	w := types.Writer{}
	writeVersion(&w, j.NamesLanes())
	w.U8(uint8(Fork))
	w.U8(uint8(j.Offence()))
	writeStatement(&w, &j.A)
	writeStatement(&w, &j.B)
	if j.NamesLanes() {
		writeElected(&w, &j.B)
		writePath(&w, j.ElectionPath)
	}
	switch {
	case !j.ForkTable.IsZero():
		w.U8(forkByWeight)
		w.Raw(j.ForkTable[:])
	case j.Branches == nil:
		w.U8(noFork)
	default:
		w.U8(forkByFinality)
		for i := range j.Branches {
			j.Branches[i].encode(&w)
			if e := j.Branches[i].Endorsement; j.NamesLanes() && w.Option(e != nil) {
				w.Raw(e.encode())
			}
		}
	}
	return w.Bytes()
}

// DecodeJoint parses the output of Joint.Encode, and rejects any other input. It does not verify the evidence. Errors
// are of type *verify.Error.
func DecodeJoint(b []byte) (*Joint, error) {
	if len(b) > MaxJointBytes {
		return nil, reject(Malformed, "%d bytes, limit %d", len(b), MaxJointBytes)
	}
	r := types.NewReader(b)
	namesLanes := readVersion(r)
	if k := Kind(r.U8()); k != Fork {
		return nil, reject(Malformed, "kind %d is not multi-operator evidence", k)
	}
	kind := Kind(r.U8())
	if kind == TwoProposals {
		r.Fail("proposals have no certificates")
	}
	j := &Joint{A: readStatement(r, kind, false), B: readStatement(r, kind, true)}
	if namesLanes {
		readElected(r, &j.B)
		j.ElectionPath = readPath(r)
	}
	switch fork := r.U8(); fork {
	case noFork:
	case forkByWeight:
		if j.ForkTable = r.Hash(); j.ForkTable.IsZero() {
			r.Fail("a fork without a stake table")
		}
	case forkByFinality:
		j.Branches = new([2]Branch)
		for i := range j.Branches {
			j.Branches[i] = readBranch(r)
			if namesLanes && r.Option() {
				j.Branches[i].Endorsement = readEndorsement(r)
			}
		}
	default:
		r.Fail("fork of type %d", fork)
	}
	if err := finish(r, namesLanes == j.NamesLanes()); err != nil {
		return nil, err
	}
	return j, nil
}

// IsJoint reports whether b encodes multi-operator evidence.
func IsJoint(b []byte) bool { return len(b) > 1 && Kind(b[1]) == Fork }

package evidence

import (
	"errors"
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// MaxStatements is the number of signed votes, proposals and timeouts that a Transcript can hold. Proving a fork only
// takes a few dozen.
const MaxStatements = 1 << 16

// ErrTranscriptFull means that a transcript already has MaxStatements statements.
var ErrTranscriptFull = errors.New("transcript is full")

// Transcript collects the statements that operators have signed, from any number of nodes. After a fork, the
// certificates in the two branches are enough to identify the offenders (see docs/internals/protocol.md). A transcript
// only stores statements with valid signatures, so a forged message cannot displace a real one. It is not safe for
// concurrent use.
type Transcript struct {
	domain   types.Domain
	tables   func(types.Epoch) (*committee.Committee, error)
	seen     map[types.Hash]bool
	bySlot   map[signingSlot][]SignedStatement // Votes and proposals.
	timeouts map[types.Epoch][]SignedStatement
	qcs      map[types.Epoch][]types.QC
	finals   map[types.Epoch][]Branch // A commit of a lane is stored even if the lane is not known to be elected.
	joints   map[types.Epoch][]*Joint
	tcs      map[types.Hash]*types.TC          // The certificates that name elected lanes, by the hash of their groups.
	lanes    map[types.Hash]types.ElectedLanes // The lanes of those certificates, by their root.
}

// signingSlot is a kind of statement (vote or proposal) and a consensus position, for which a key may sign only one
// digest.
type signingSlot struct {
	kind Kind // TwoVotes or TwoProposals
	slot types.Slot
}

// NewTranscript returns an empty transcript that verifies signatures with the given stake tables.
func NewTranscript(d types.Domain, tables func(types.Epoch) (*committee.Committee, error)) *Transcript {
	return &Transcript{
		domain: d, tables: tables, seen: map[types.Hash]bool{}, bySlot: map[signingSlot][]SignedStatement{},
		timeouts: map[types.Epoch][]SignedStatement{},
		qcs:      map[types.Epoch][]types.QC{}, finals: map[types.Epoch][]Branch{},
		tcs: map[types.Hash]*types.TC{}, lanes: map[types.Hash]types.ElectedLanes{},
		joints: map[types.Epoch][]*Joint{},
	}
}

// Add adds every signed statement in a message, including those of embedded certificates. It skips statements that do
// not verify, and returns their errors.
func (t *Transcript) Add(m types.Message) error {
	var errs []error
	switch m := m.(type) {
	case *types.VoteMsg, *types.QCMsg, *types.TCMsg:
	case *types.TimeoutMsg:
		errs = append(errs, t.qc(&m.Cert), t.tc(m.LastTC), t.handOver(m.HandOver))
	case *types.ProposalMsg:
		errs = append(errs, t.AddBlock(m.Block), t.handOver(m.HandOver))
	case *types.HandOverMsg:
		return t.handOver(&m.HandOver)
	case *types.LaneDoneMsg:
		return t.qc(&m.Cert)
	case *types.CoinMsg:
		return t.qc(m.Best)
	default:
		return reject(Malformed, "a message of type %T cannot be evidence", m)
	}
	switch m := m.(type) {
	case *types.QCMsg:
		errs = append(errs, t.qc(&m.QC))
	case *types.TCMsg:
		errs = append(errs, t.tc(&m.TC))
	default:
		own, err := signedStatements(m)
		errs = append(errs, err)
		for _, signed := range own {
			errs = append(errs, t.addStatement(signed))
		}
	}
	return errors.Join(errs...)
}

// AddBlock adds the certificates in a block. A block does not contain the proposer's signature.
func (t *Transcript) AddBlock(b *types.Block) error {
	return errors.Join(t.qc(&b.Cert), t.tc(b.TC))
}

// AddJoint adds evidence that was found elsewhere, so that Joints can escalate it to a fork. Joints verifies it.
func (t *Transcript) AddJoint(j *Joint) { t.joints[j.Epoch()] = append(t.joints[j.Epoch()], j) }

// AddCheckpoint adds the proof that the checkpoint's parent is final.
func (t *Transcript) AddCheckpoint(c *types.Checkpoint) error {
	return t.AddFinal(c.Parent.Slot.Epoch, DirectBranch(*c))
}

// AddFinal adds the proof that a block in an epoch is final. If two different blocks at one height are added, Joints
// reports that epoch's offenses as a fork. The commit of a lane only counts once a timeout certificate in the
// transcript names that lane.
func (t *Transcript) AddFinal(epoch types.Epoch, b Branch) error {
	table, err := t.tables(b.Child.Slot.Epoch)
	if err != nil {
		return &verify.Error{Reason: OtherEpoch, Detail: err}
	}
	if err := errors.Join(b.verifyCommit(t.domain, table), b.checkLinks()); err != nil {
		return err
	}
	known := slices.ContainsFunc(t.finals[epoch], func(o Branch) bool {
		return o.Block == b.Block && (o.Cert.Slot.Lane == 0 || o.Cert.Slot == b.Cert.Slot)
	})
	if !known && !b.Parent.Closing() && len(t.finals[epoch]) < MaxStatements {
		t.finals[epoch] = append(t.finals[epoch], b)
	}
	return t.qc(&b.Cert)
}

func (t *Transcript) handOver(h *types.HandOver) error {
	if h == nil {
		return nil
	}
	return errors.Join(t.qc(&h.First), t.qc(&h.Second))
}

func (t *Transcript) qc(q *types.QC) error {
	// The placeholder QC that starts an epoch has no signers, because a pair of other QCs proves it.
	if q == nil || q.Signers.Count() == 0 {
		return nil
	}
	fresh, err := t.verifyStatement(certificate(q)[0])
	if fresh {
		t.qcs[q.Slot.Epoch] = append(t.qcs[q.Slot.Epoch], *q)
	}
	return err
}

func (t *Transcript) tc(c *types.TC) error {
	if c == nil {
		return nil
	}
	var errs []error
	signed := Endorsement{Groups: groups(c)}
	for _, g := range signed.Groups {
		errs = append(errs, t.addStatement(g))
	}
	err := errors.Join(errs...)
	if err == nil && len(c.Lanes) > 0 && c.Lanes.Root() == c.Elected && len(t.tcs) < MaxStatements {
		t.tcs[types.Keccak(signed.encode())], t.lanes[c.Elected] = c, c.Lanes
	}
	return errors.Join(err, t.qc(&c.Highest))
}

func (t *Transcript) addStatement(signed SignedStatement) error {
	_, err := t.verifyStatement(signed)
	return err
}

// verifyStatement verifies and stores a signed statement, and reports whether it is new.
func (t *Transcript) verifyStatement(signed SignedStatement) (bool, error) {
	digest := t.domain.Digest(signed.Statement)
	key := types.Keccak(digest[:], signed.Sig[:], signed.Signers)
	if t.seen[key] {
		return false, nil
	}
	if len(t.seen) >= MaxStatements {
		return false, ErrTranscriptFull
	}
	table, err := t.tables(epochOf(signed.Statement))
	if err != nil {
		return false, &verify.Error{Reason: OtherEpoch, Detail: err}
	}
	if err := check(table, signed, digest); err != nil {
		return false, err
	}
	t.seen[key] = true
	switch s := signed.Statement.(type) {
	case types.Vote:
		t.storeStatement(signingSlot{TwoVotes, s.Slot}, signed)
	case types.Proposal:
		t.storeStatement(signingSlot{TwoProposals, s.Slot}, signed)
	case types.Timeout:
		t.timeouts[s.Epoch] = append(t.timeouts[s.Epoch], signed)
	default:
		return false, reject(Malformed, "a %T cannot be evidence", s)
	}
	return true, nil
}

func (t *Transcript) storeStatement(p signingSlot, signed SignedStatement) {
	t.bySlot[p] = append(t.bySlot[p], signed)
}

func epochOf(s types.Statement) types.Epoch {
	if timeout, ok := s.(types.Timeout); ok {
		return timeout.Epoch
	}
	return slotOf(s).Epoch
}

package evidence

import (
	"bytes"
	"cmp"
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// The second block of a lane only matters if the common coin elects that lane. The contract cannot verify a coin, so
// evidence uses the lanes that later timeouts name as elected (Rule R14 in docs/internals/protocol.md).

const (
	maxElectionPath = 20  // Covers a million fallback eras in one epoch.
	maxGroups       = 256 // The limit of a timeout certificate.
)

// Endorsement proves that a quorum has named a lane as elected.
type Endorsement struct {
	Groups []SignedStatement // The groups of one timeout certificate.
	Path   []types.Hash      // Proves the lane (see types.Timeout.Names).
}

// electionPath returns the path that evidence needs if it consists of the statements a and b. It is empty unless a is a
// vote for the second block of a lane, and b is a timeout of a later era that lanes covers.
func electionPath(a, b types.Statement, lanes types.ElectedLanes) []types.Hash {
	v, _ := a.(types.Vote)
	t, _ := b.(types.Timeout)
	lanes, _ = lanes.Before(t.Era)
	if !needsCoin(v) || lanes.Of(v.Slot.Era) != v.Slot.Lane {
		return nil
	}
	return lanes.Path(v.Slot.Era)
}

// electedBy returns the root of the lanes that a statement names as elected, or zero.
func electedBy(s types.Statement) types.Hash {
	t, _ := s.(types.Timeout)
	return t.Elected
}

// NamesLanes reports whether the evidence has a timeout that names elected lanes. The programs and contracts of version
// 0.3.0 and earlier reject such evidence.
func (e *Evidence) NamesLanes() bool { return !electedBy(e.B.Statement).IsZero() }

// NamesLanes is like Evidence.NamesLanes.
func (j *Joint) NamesLanes() bool { return !electedBy(j.B.Statement).IsZero() || j.HasFallbackCommit() }

// HasFallbackCommit reports whether the evidence is a fork in which an elected lane has committed one of the blocks.
func (j *Joint) HasFallbackCommit() bool {
	return j.Branches != nil && (j.Branches[0].Endorsement != nil || j.Branches[1].Endorsement != nil)
}

// verify returns nil if a quorum has signed timeouts for one view that name the lane of a slot as elected.
func (e *Endorsement) verify(d types.Domain, c *committee.Committee, lane types.Slot) error {
	if e == nil || len(e.Groups) == 0 {
		return reject(NeedsCoin, "no timeout certificate names the lane of %s", lane)
	}
	first, _ := e.Groups[0].Statement.(types.Timeout)
	if first.Epoch != lane.Epoch || !first.Names(lane.Era, lane.Lane, e.Path) {
		return reject(NeedsCoin, "the timeout certificate does not name the lane of %s", lane)
	}
	var signers types.Bitmap
	for _, g := range e.Groups {
		t, _ := g.Statement.(types.Timeout)
		if t.High = first.High; t != first || signers.Intersects(g.Signers) {
			return reject(Malformed, "the groups do not form one timeout certificate")
		}
		if err := checkWeight(d, c, g, 1); err != nil {
			return err
		}
		for i := range g.Signers.All() {
			signers = signers.With(i)
		}
	}
	if w, err := c.Weight(signers); err != nil || w < c.Quorum() {
		return reject(NoQuorum, "the timeout certificate has weight %d, want %d", w, c.Quorum())
	}
	return nil
}

// verifyCommit verifies a branch's checkpoint. In a fallback era, it does not check that the lane was elected.
func (b *Branch) verifyCommit(d types.Domain, c *committee.Committee) error {
	first := b.Parent.Slot
	if first.Lane == 0 {
		return verify.Finality(d, c, &b.Checkpoint)
	}
	second := first
	second.View = 2
	if first.View != 1 || b.Child.Slot != second || b.Child.Justify != first || b.Child.Parent != b.Parent.Hash() ||
		b.Cert.Vote() != (types.Vote{Slot: second, Block: b.Child.Hash(), Justify: first.Rank()}) {
		return reject(NoOffence, "the certificate is not for the second block of the lane of %s", first)
	}
	return checkWeight(d, c, SignedStatement{b.Cert.Vote(), b.Cert.Signers, b.Cert.Sig}, c.Quorum())
}

// verify returns nil if the branch's checkpoint is final.
func (b *Branch) verify(d types.Domain, c *committee.Committee) error {
	if err := b.verifyCommit(d, c); err != nil || b.Child.Slot.Lane == 0 && b.Endorsement == nil {
		return err
	}
	return b.Endorsement.verify(d, c, b.Child.Slot)
}

// endorse returns the cheapest proof that the lane of a slot was elected, or nil if the transcript has none.
func (t *Transcript) endorse(lane types.Slot) *Endorsement {
	table, err := t.tables(lane.Epoch)
	if err != nil {
		return nil
	}
	var found []*Endorsement
	for _, c := range t.tcs {
		if c.Epoch == lane.Epoch && c.Lanes.Of(lane.Era) == lane.Lane {
			found = append(found, &Endorsement{groups(c), c.Lanes.Path(lane.Era)})
		}
	}
	slices.SortFunc(found, func(a, b *Endorsement) int {
		return cmp.Or(len(a.Groups)-len(b.Groups), bytes.Compare(a.encode(), b.encode()))
	})
	for _, e := range found {
		if e.verify(t.domain, table, lane) == nil {
			return e
		}
	}
	return nil
}

func (e *Endorsement) encode() []byte {
	w := types.Writer{}
	w.U32(uint32(len(e.Groups)))
	for i := range e.Groups {
		writeStatement(&w, &e.Groups[i])
		writeElected(&w, &e.Groups[i])
	}
	writePath(&w, e.Path)
	return w.Bytes()
}

func readEndorsement(r *types.Reader) *Endorsement {
	e := &Endorsement{}
	for range r.Count(maxGroups, len(types.Signature{})) {
		g := readStatement(r, LyingTimeout, true)
		readElected(r, &g)
		e.Groups = append(e.Groups, g)
	}
	e.Path = readPath(r)
	return e
}

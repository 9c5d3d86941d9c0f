package evidence_test

import (
	"bytes"
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// timeouts builds a timeout certificate in which each signer reports the given high QC.
func timeouts(t testing.TB, keys []*bls.SecretKey, view types.View, highest types.QC,
	highs map[types.OperatorIndex]types.View) types.TC {
	t.Helper()
	tc := types.TC{Epoch: epoch, View: view, Highest: highest}
	for high := types.View(0); high < view; high++ {
		g := types.TCGroup{High: types.Rank{Epoch: epoch, View: high}}
		var sigs []types.Signature
		for i := range types.OperatorIndex(len(keys)) {
			if h, signs := highs[i]; signs && h == high {
				g.Signers = g.Signers.With(i)
				sigs = append(sigs, keys[i].Sign(domain.Digest(tc.Timeout(&g))))
			}
		}
		if len(sigs) == 0 {
			continue
		}
		var err error
		if g.Sig, err = bls.Aggregate(sigs); err != nil {
			t.Fatal(err)
		}
		tc.Groups = append(tc.Groups, g)
	}
	return tc
}

// final returns the checkpoint that finalizes parent, with a certificate of child from the given signers.
func final(t testing.TB, keys []*bls.SecretKey, parent, child types.Words,
	signers ...types.OperatorIndex) types.Checkpoint {
	t.Helper()
	v := types.Vote{Slot: child.Slot, Block: child.Hash(), Justify: parent.Slot.Rank()}
	return types.Checkpoint{Parent: parent, Child: child, Cert: certificate(t, keys, v, signers...).QC}
}

// branch is the second side of a fork. It has a conflicting block and the proof that the block is final.
type branch struct {
	block *types.Block
	final evidence.Branch
	cases int // The number of pieces of multi-operator evidence that the fork yields.
}

// certified returns a block that carries a certificate from operators 1 to 3 for its parent. That parent extends the
// block of view 6.
func certified(t testing.TB, keys []*bls.SecretKey, b, parent types.Words) *types.Block {
	return &types.Block{Words: b, Cert: certificate(t, keys, types.Vote{Slot: parent.Slot, Block: parent.Hash(),
		Justify: types.Rank{Epoch: epoch, View: 6}}, 1, 2, 3).QC}
}

// siblingBranch returns the second side of a fork, which has a certificate for view 7 just like the first side.
func siblingBranch(t testing.TB, keys []*bls.SecretKey) branch {
	sibling := types.Words{Slot: slot(7), Height: 5, Justify: slot(6), Header: types.Header{TimestampMs: 1}}
	nephew := types.Words{Slot: slot(8), Height: 6, Parent: sibling.Hash(), Justify: slot(7)}
	return branch{certified(t, keys, nephew, sibling),
		evidence.DirectBranch(final(t, keys, sibling, nephew, 1, 2, 3)), 1}
}

// timeoutBranch returns a branch that continues from view 4, with a timeout certificate in which operators 2 and 3
// under-report their high QC.
func timeoutBranch(t testing.TB, keys []*bls.SecretKey) branch {
	old := certificate(t, keys, vote(4, 4), 0, 1, 2, 3)
	lying := timeouts(t, keys, 9, old.QC, map[types.OperatorIndex]types.View{1: 4, 2: 4, 3: 3})
	other := types.Words{Slot: slot(10), Height: 5, Parent: types.Hash{4}, Justify: slot(4)}
	grand := types.Words{Slot: slot(11), Height: 6, Parent: other.Hash(), Justify: slot(10)}
	return branch{&types.Block{Words: other, Cert: old.QC, TC: &lying},
		evidence.DirectBranch(final(t, keys, other, grand, 1, 2, 3)), 2}
}

// lateBranch returns a branch whose conflicting block is only finalized through a later block.
func lateBranch(t testing.TB, keys []*bls.SecretKey) branch {
	cousin := types.Words{Slot: slot(8), Height: 5, Justify: slot(6)}
	leaves := []types.Hash{{1}, {2}, {3}, {4}, {5}, cousin.Hash()}
	tree := types.EmptyTree()
	for _, l := range leaves {
		tree = tree.Append(l)
	}
	late := types.Words{Slot: slot(10), Height: 6, Parent: cousin.Hash(), Justify: slot(8),
		Header: types.Header{TreeRoot: tree.Root()}}
	later := types.Words{Slot: slot(11), Height: 7, Parent: late.Hash(), Justify: slot(10)}
	return branch{certified(t, keys, late, cousin), evidence.Branch{Checkpoint: final(t, keys, late, later, 1, 2, 3),
		Height: 5, Block: cousin.Hash(), Path: types.TreeProof(leaves, 5)}, 1}
}

// Operators 2 and 3 of four fork the chain in both possible ways. The blocks of the two branches must incriminate
// exactly those two.
func TestJointsIdentifiesMoreThanAThirdAfterFork(t *testing.T) {
	c, keys := table(t, 4)
	parent := types.Words{Slot: slot(7), Height: 5, Justify: slot(6)}
	child := types.Words{Slot: slot(8), Height: 6, Parent: parent.Hash(), Justify: slot(7)}
	one := final(t, keys, parent, child, 0, 2, 3)
	for name, other := range map[string]branch{
		"a block final through a later one": lateBranch(t, keys),
		"two certificates of one slot":      siblingBranch(t, keys),
		"a certificate and a TC":            timeoutBranch(t, keys),
	} {
		t.Run(name, func(t *testing.T) {
			x := evidence.NewTranscript(domain, tables(c))
			if err := errors.Join(x.AddCheckpoint(&one), x.AddBlock(other.block)); err != nil {
				t.Fatal(err)
			}
			small, err := x.Joints(epoch)
			if err != nil || other.block.TC != nil && (len(small) == 0 || small[0].Kind() != evidence.LyingTimeout) {
				t.Fatalf("%d cases without the second branch, %v", len(small), err)
			}
			if err := x.AddFinal(epoch, other.final); err != nil {
				t.Fatal(err)
			}
			forks, err := x.Joints(epoch)
			if err != nil || len(forks) != other.cases {
				t.Fatalf("%d forks, %v", len(forks), err)
			}
			guilty := guiltyOf(t, c, forks)
			if w, err := c.Weight(guilty); err != nil || w < c.Blocking() || guilty.Count() != 2 || !guilty.Has(2) ||
				!guilty.Has(3) {
				t.Errorf("guilty: %v with weight %d, blocking %d (%v)", guilty, w, c.Blocking(), err)
			}
		})
	}
}

// guiltyOf returns the operators that the forks incriminate. Each fork must verify on its own, also after an encoding
// round trip.
func guiltyOf(t *testing.T, c *committee.Committee, forks []*evidence.Joint) (guilty types.Bitmap) {
	t.Helper()
	for _, f := range forks {
		if err := f.Verify(domain, tables(c)); err != nil || f.Kind() != evidence.Fork ||
			f.Slot() != (types.Slot{Epoch: epoch}) {
			t.Fatalf("%s at %s: %v", f.Kind(), f.Slot(), err)
		}
		for i := range f.Guilty().All() {
			guilty = guilty.With(i)
		}
		again, err := evidence.DecodeJoint(f.Encode())
		if err != nil || again.Verify(domain, tables(c)) != nil || again.ID(domain) != f.ID(domain) ||
			!bytes.Equal(again.Encode(), f.Encode()) {
			t.Errorf("does not survive the wire: %v", err)
		}
	}
	return guilty
}

func TestJointVerifyRejectsInvalidEvidence(t *testing.T) {
	c, keys := table(t, 4)
	at := func(v types.View, block byte, justify types.View, signers ...types.OperatorIndex) evidence.SignedStatement {
		q := certificate(t, keys, types.Vote{Slot: slot(v), Block: types.Hash{block}, Justify: types.Rank{Epoch: epoch,
			View: justify}}, signers...).QC
		return evidence.SignedStatement{Statement: q.Vote(), Signers: q.Signers, Sig: q.Sig}
	}
	group := func(view, high types.View) evidence.SignedStatement {
		tc := timeouts(t, keys, view, types.QC{}, map[types.OperatorIndex]types.View{2: high, 3: high})
		return evidence.SignedStatement{Statement: tc.Timeout(&tc.Groups[0]), Signers: tc.Groups[0].Signers,
			Sig: tc.Groups[0].Sig}
	}
	one, other := at(8, 1, 7, 0, 1, 2), at(8, 2, 7, 1, 2, 3)
	forged, stranger := other, other
	forged.Sig = one.Sig
	stranger.Signers = types.NewBitmap(1, 2, 7)
	good := evidence.NewJoint(domain, one, other)
	parent := types.Words{Slot: slot(7), Height: 5, Justify: slot(6)}
	child := types.Words{Slot: slot(8), Height: 6, Parent: parent.Hash(), Justify: slot(7)}
	proven := final(t, keys, parent, child, 0, 2, 3)
	elsewhere := evidence.DirectBranch(proven)
	elsewhere.Block = types.Hash{9} // No certificate covers this block.
	higher, closing, unsigned := proven, proven, proven
	higher.Parent.Height++
	closing.Parent.Header.Flags = types.FlagClosing
	unsigned.Parent.Header.TimestampMs++
	beside := func(c types.Checkpoint) *evidence.Joint {
		return good.WithBranches(evidence.DirectBranch(proven), evidence.DirectBranch(c))
	}
	for name, j := range map[string]*evidence.Joint{
		"certificates of different slots, as at one height after a view change": evidence.NewJoint(domain, one,
			at(9, 2, 6, 1, 2, 3)),
		"the same certificate twice":                  evidence.NewJoint(domain, one, one),
		"the same vote by other signers":              evidence.NewJoint(domain, one, at(8, 1, 7, 1, 2, 3)),
		"no quorum on either side":                    evidence.NewJoint(domain, at(8, 1, 7, 1, 2), at(8, 2, 7, 2, 3)),
		"a group that knew":                           evidence.NewJoint(domain, one, group(9, 7)),
		"a group of an earlier view":                  evidence.NewJoint(domain, one, group(7, 3)),
		"two groups":                                  {A: group(9, 3), B: group(9, 4)},
		"nobody signed both":                          evidence.NewJoint(domain, at(8, 1, 7, 0), at(8, 2, 7, 1, 2, 3)),
		"a certificate that its signers did not sign": evidence.NewJoint(domain, one, forged),
		"a signer outside the table":                  evidence.NewJoint(domain, one, stranger),
		"swapped":                                     {A: good.B, B: good.A},
		"one branch twice":                            beside(proven),
		"branches of two heights":                     beside(higher),
		"a branch that proves another block":          good.WithBranches(evidence.DirectBranch(proven), elsewhere),
		"a closing branch":                            beside(closing),
		"a branch that is not final":                  beside(unsigned),
	} {
		if err := j.Verify(domain, tables(c)); err == nil {
			t.Errorf("%s convicts", name)
		}
	}
	for name, j := range map[string]*evidence.Joint{"two certificates": good,
		"a certificate and a vote":  evidence.NewJoint(domain, one, at(8, 2, 7, 2)),
		"a vote and a certificate":  evidence.NewJoint(domain, at(8, 1, 7, 2), other),
		"a certificate and a group": evidence.NewJoint(domain, group(9, 3), at(8, 1, 7, 0, 2, 3))} {
		if err := j.Verify(domain, tables(c)); err != nil {
			t.Errorf("%s, which must convict: %v", name, err)
		}
	}
}

func FuzzDecodeJoint(f *testing.F) {
	_, keys := table(f, 4)
	signed := func(q types.QC) evidence.SignedStatement {
		return evidence.SignedStatement{Statement: q.Vote(), Signers: q.Signers, Sig: q.Sig}
	}
	j := evidence.NewJoint(domain, signed(certificate(f, keys, vote(8, 1), 0, 1, 2).QC),
		signed(certificate(f, keys, vote(8, 2), 1, 2, 3).QC))
	f.Add(j.Encode())
	f.Add(j.WithBranches(evidence.DirectBranch(types.Checkpoint{Parent: types.Words{Height: 3}}),
		evidence.Branch{Height: 3, Path: []types.Hash{{1}}}).Encode())
	f.Fuzz(func(t *testing.T, b []byte) {
		p, err := evidence.DecodeJoint(b)
		if err != nil {
			return
		}
		if !bytes.Equal(p.Encode(), b) || !evidence.IsJoint(b) {
			t.Fatal("two encodings of one case")
		}
		p.Guilty()
		_ = p.Conflict(domain)
	})
}

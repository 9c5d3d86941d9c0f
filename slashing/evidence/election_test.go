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

var elected = types.ElectedLanes{4, 2}

// commitAt returns the commit of a block at height 9 by the given signers.
func commitAt(t *testing.T, keys []*bls.SecretKey, at types.Slot, signers ...types.OperatorIndex) *types.Checkpoint {
	t.Helper()
	parent := types.Words{Slot: at, Height: 9}
	child := types.Words{Slot: at, Height: 10, Parent: parent.Hash(), Justify: at}
	child.Slot.View++
	c := final(t, keys, parent, child, signers...)
	return &c
}

// hidingTC returns the timeouts with which the signers leave era 3, each in its own group and with a QC of era 0.
func hidingTC(keys []*bls.SecretKey, signers ...types.OperatorIndex) *types.TCMsg {
	tc := types.TC{Epoch: epoch, Era: 4, Elected: elected.Root(), Lanes: elected}
	for _, i := range signers {
		g := types.TCGroup{High: types.Rank{Epoch: epoch, View: types.View(i)}, Signers: types.NewBitmap(i)}
		g.Sig = keys[i].Sign(domain.Digest(tc.Timeout(&g)))
		tc.Groups = append(tc.Groups, g)
	}
	return &types.TCMsg{TC: tc}
}

func TestVoteForSecondBlockOnlyCountsInNamedLane(t *testing.T) {
	c, keys := table(t, 4)
	second := func(lane types.Lane) types.Vote {
		return commitAt(t, keys, types.Slot{Epoch: epoch, Era: 3, View: 1, Lane: lane}, 1).Cert.Vote()
	}
	found, err := evidence.FromMessages(domain, hidingTC(keys, 1), voteMsg(keys[1], 1, second(2)))
	if err != nil {
		t.Fatal(err)
	}
	e, err := evidence.Decode(found[0].Encode())
	if err != nil || e.Verify(domain, c) != nil || !e.Provable() {
		t.Fatalf("decoded %+v: %v", e, err)
	}
	e.A = sign(keys[1], 1, second(4)) // This lane won a different era.
	wantReason(t, e.Verify(domain, c), evidence.NeedsCoin)
}

func TestEvidenceWithoutLanesHasOnlyTheReleasedEncoding(t *testing.T) {
	_, keys := table(t, 4)
	found, err := evidence.FromMessages(domain, voteMsg(keys[1], 1, vote(7, 1)), timeoutMsg(keys[1], 1, 8, 2))
	if err != nil {
		t.Fatal(err)
	}
	raw := found[0].Encode()
	if raw[0] != 1 {
		t.Errorf("version %d", raw[0])
	}
	raw[0] = 2
	_, err = evidence.Decode(append(raw, make([]byte, 32+4)...))
	wantReason(t, err, evidence.Malformed)
}

func TestJointsProveForkOnlyOfLaneThatAQuorumNames(t *testing.T) {
	c, keys := table(t, 4)
	tables := func(types.Epoch) (*committee.Committee, error) { return c, nil }
	joints := func(lane types.Lane, timedOut ...types.OperatorIndex) []*evidence.Joint {
		merged := evidence.NewTranscript(domain, tables)
		added := errors.Join(merged.Add(hidingTC(keys, timedOut...)),
			merged.AddCheckpoint(commitAt(t, keys, types.Slot{Epoch: epoch, Era: 3, View: 1, Lane: lane}, 0, 1, 2)),
			merged.AddCheckpoint(commitAt(t, keys, types.Slot{Epoch: epoch, Era: 4, View: 1}, 1, 2, 3)))
		out, err := merged.Joints(epoch)
		if err := errors.Join(added, err); err != nil {
			t.Fatal(err)
		}
		return out
	}
	if lost := joints(3, 1, 2, 3); len(lost) != 0 {
		t.Errorf("%d cases for a lane that lost", len(lost))
	}
	if few := joints(2, 1, 2); len(few) != 2 || few[0].Kind() != evidence.LyingTimeout {
		t.Errorf("without a quorum of timeouts: %+v", few)
	}
	forks := joints(2, 1, 2, 3)
	if len(forks) != 2 {
		t.Fatalf("%d cases, want one for each group that hides the block", len(forks))
	}
	j, err := evidence.DecodeJoint(forks[0].Encode())
	if err != nil || !j.HasFallbackCommit() || j.Verify(domain, tables) != nil ||
		!bytes.Equal(j.Encode(), forks[0].Encode()) {
		t.Fatalf("decoded %+v: %v", j, err)
	}
	lane := &j.Branches[0]
	if lane.Endorsement == nil {
		lane = &j.Branches[1]
	}
	groups := lane.Endorsement.Groups
	groups[2].Sig = groups[1].Sig
	wantReason(t, j.Verify(domain, tables), evidence.BadSignature)
	groups[2] = groups[1]
	wantReason(t, j.Verify(domain, tables), evidence.Malformed)
	lane.Endorsement = nil
	wantReason(t, j.Verify(domain, tables), evidence.NeedsCoin)
}

package evidence_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

func TestEvidenceOfTheLargestCommitteeFitsItsLimits(t *testing.T) {
	signers := types.NewBitmap(types.MaxOperators - 1)
	a := evidence.SignedStatement{Statement: types.Vote{Block: types.Hash{1}}, Signers: signers}
	b := evidence.SignedStatement{Statement: types.Timeout{Elected: types.Hash{2}}, Signers: signers}
	path := make([]types.Hash, 20)
	single := evidence.Evidence{Kind: evidence.LyingTimeout, A: a, B: b, ElectionPath: path}
	if n := len(single.Encode()); n > evidence.MaxBytes {
		t.Errorf("evidence against one operator has %d bytes, limit %d", n, evidence.MaxBytes)
	}
	branch := evidence.Branch{Checkpoint: types.Checkpoint{Cert: types.QC{Signers: signers}},
		Path: make([]types.Hash, 64)}
	branch.Endorsement = &evidence.Endorsement{Groups: slices.Repeat([]evidence.SignedStatement{b}, 256), Path: path}
	fork := evidence.Joint{A: a, B: b, Branches: &[2]evidence.Branch{branch, branch}, ElectionPath: path}
	if n := len(fork.Encode()); n > evidence.MaxJointBytes {
		t.Errorf("evidence of a fork has %d bytes, limit %d", n, evidence.MaxJointBytes)
	}
}

package branches_test

import (
	"bytes"
	"crypto/rand"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
)

func checked[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

// fullCheckpoint returns a checkpoint whose blocks have a different value in every field, and its stake table.
func fullCheckpoint(absent ...types.OperatorIndex) (*types.Checkpoint, *committee.Committee) {
	parent := types.Words{Slot: types.Slot{Epoch: 1, Era: 2, View: 3, Lane: 4}, Height: 5, Parent: types.Hash{6},
		Justify: types.Slot{Epoch: 7, Era: 8, View: 9, Lane: 10},
		Header: types.Header{Flags: 11, Payload: types.Hash{12}, PayloadSize: 13, DACert: types.Hash{14},
			L1: types.L1Ref{Number: 15, Hash: types.Hash{16}}, TimestampMs: 17, TreeRoot: types.Hash{18}, Proposer: 19,
			FeeAccount: types.Address{20}, FeeGwei: 21, NextTable: types.Hash{22}, CoinSeed: types.Hash{23},
			BeaconInput: types.Hash{24}, BeaconOutput: types.Hash{25}, BeaconProof: types.Hash{26}}}
	c := &types.Checkpoint{Parent: parent, Child: parent}
	c.Child.Parent = parent.Hash()
	c.Cert = types.QC{Slot: parent.Slot, Block: c.Child.Hash(), Justify: c.Child.Justify.Rank(),
		Sig: types.Signature{1, 63: 2}}
	var members []committee.Member
	for i := range types.OperatorIndex(300) {
		key := checked(bls.NewSecretKey(rand.Reader))
		members = append(members, committee.Member{Operator: types.Address{1, byte(i >> 8), byte(i)}, Key: key.Public(),
			Weight: 1})
		if !slices.Contains(absent, i) {
			c.Cert.Signers = c.Cert.Signers.With(i)
		}
	}
	return c, checked(committee.New(1, types.Hash{}, members))
}

func TestPostedRecoversCheckpointFromEveryKindOfCall(t *testing.T) {
	light, fund := checked(bindings.LightClientMetaData.GetAbi()), checked(bindings.CheckpointFundMetaData.GetAbi())
	for _, absent := range [][]types.OperatorIndex{nil, {0, 9, 255, 256, 299}} {
		want, table := fullCheckpoint(absent...)
		call := checked(calldata.Checkpoint(types.Domain{}, table, want))
		recorded, decoy := call, call
		recorded.Certificate, _ = calldata.Split(table, call.Certificate)
		decoy.Certificate.Sigma = calldata.G1([64]byte{})
		single := checked(light.Pack("checkpoint", call.Child, call.Parent, call.Certificate))
		extend := checked(light.Pack("extend", []bindings.LightClientCommit{recorded.Commit()}, call.Parent,
			[][][32]byte{{}}))
		batch := checked(light.Pack("checkpoints", []bindings.LightClientCommit{decoy.Commit(), call.Commit()}))
		for name, input := range map[string][]byte{
			"checkpoint":                  single,
			"batch with a decoy":          batch,
			"recorded non-signers":        extend,
			"through the checkpoint fund": checked(fund.Pack("post", extend)),
			"at an odd offset":            slices.Concat([]byte{1, 2, 3}, single, []byte{4}),
		} {
			if !slices.ContainsFunc(branches.Posted(input, want.Parent.Hash()), func(got *types.Checkpoint) bool {
				return bytes.Equal(types.EncodeCheckpoint(got), types.EncodeCheckpoint(want))
			}) {
				t.Errorf("%s, %d non-signers: the checkpoint was not found", name, len(absent))
			}
		}
		if got := branches.Posted(single[:len(single)/4], want.Parent.Hash()); len(got) > 0 {
			t.Errorf("a truncated call has %d checkpoints", len(got))
		}
	}
}

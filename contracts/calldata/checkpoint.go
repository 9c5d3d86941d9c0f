package calldata

import (
	"math/big"

	"fmt"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// CheckpointCall holds the arguments of LightClient.checkpoint.
type CheckpointCall struct {
	Child, Parent bindings.BlockWords
	Certificate   bindings.QuorumCertificate
}

// Checkpoint prepares LightClient.checkpoint, which proves a block final on L1. The table must be that of the epoch of
// c.Child. It returns an error if the certificate names a signer that is not in the table.
func Checkpoint(d types.Domain, table *committee.Committee, c *types.Checkpoint) (CheckpointCall, error) {
	cert, err := Certificate(table, c.Cert.Signers, c.Cert.Sig, d.Digest(c.Cert.Vote()))
	if err != nil {
		return CheckpointCall{}, fmt.Errorf("certificate of block %s: %w", c.Cert.Block.Short(), err)
	}
	return CheckpointCall{Child: Words(&c.Child), Parent: Words(&c.Parent), Certificate: cert}, nil
}

// Commit returns an entry for LightClient.checkpoints. The roots are the earlier blocks that fix a future stake table
// (epoch roots) and have not been posted to L1 yet, oldest first.
func (c CheckpointCall) Commit(roots ...bindings.LightClientAncestor) bindings.LightClientCommit {
	if roots == nil {
		roots = []bindings.LightClientAncestor{}
	}
	return bindings.LightClientCommit{Child: c.Child, Parent: c.Parent, Certificate: c.Certificate, Roots: roots}
}

// RootByTree proves that a block that fixes a future stake table (an epoch root) is an ancestor of a final block. The
// path is a types.TreeProof in the Merkle tree of all blocks before the final block.
func RootByTree(root *types.Words, path []types.Hash) bindings.LightClientAncestor {
	return bindings.LightClientAncestor{Words: Words(root), Path: hashes(path), Between: []bindings.BlockWords{}}
}

// Below returns the proof for LightClient.verifyBlock that a block is final. The anchor is the final block at index
// entry of the light client's history. The path proves a block in the Merkle tree of all blocks before the anchor, and
// is empty for the anchor itself.
func Below(entry uint64, anchor *types.Words, path []types.Hash) bindings.ILightClientBlockProof {
	return bindings.ILightClientBlockProof{Entry: new(big.Int).SetUint64(entry), Anchor: Words(anchor),
		Path: hashes(path)}
}

// RootByHeaders proves that a block that fixes a future stake table (an epoch root) is an ancestor of a final block,
// using the blocks between them, highest first. There are none if the final block is the root's child.
func RootByHeaders(root *types.Words, between ...*types.Words) bindings.LightClientAncestor {
	a := bindings.LightClientAncestor{Words: Words(root), Path: [][32]byte{}, Between: []bindings.BlockWords{}}
	for _, w := range between {
		a.Between = append(a.Between, Words(w))
	}
	return a
}

// ResumeCall holds the arguments of LightClient.resume.
type ResumeCall struct {
	Resumption  bindings.LightClientResumption
	Certificate bindings.QuorumCertificate
}

// Resume prepares LightClient.resume, which restarts the light client after its stake tables have expired. The snapshot
// is the stake table that the contract has recorded from the current stake, in the contract's order, and signers refers
// to its rows. It returns an error if a signer is not in that table.
func Resume(d types.Domain, snapshot *committee.Committee, r types.Resume, signers types.Bitmap,
	sig types.Signature) (ResumeCall, error) {
	cert, err := Certificate(snapshot, signers, sig, d.Digest(r))
	if err != nil {
		return ResumeCall{}, fmt.Errorf("invalid signers of the resume statement: %w", err)
	}
	return ResumeCall{Certificate: cert, Resumption: bindings.LightClientResumption{
		Epoch: uint64(r.Epoch), Height: uint64(r.Height), BlockHash: r.Block, TreeRoot: r.TreeRoot, Table: r.Table,
		NextTable: r.NextTable,
		L1Number:  r.L1.Number, L1Hash: r.L1.Hash,
	}}, nil
}

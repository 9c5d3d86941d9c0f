package beacon

import "github.com/espresso-avs/espresso/core/types"

// Domain separation tags, one for each use of the hash function. They include the name of the group, because a
// different group would be a different VDF.
var (
	tagElement   = types.Keccak([]byte("espresso/beacon/rsa-2048/element/v1"))
	tagChallenge = types.Keccak([]byte("espresso/beacon/rsa-2048/challenge/v1"))
	tagOutput    = types.Keccak([]byte("espresso/beacon/rsa-2048/output/v1"))
	tagProof     = types.Keccak([]byte("espresso/beacon/rsa-2048/proof/v1"))
	tagSeed      = types.Keccak([]byte("espresso/beacon/seed/v1"))
)

// Input returns the value of Header.BeaconInput in the block after the epoch root (the block that fixes a future stake
// table). It is the keccak256 hash of that block's encoded justify QC.
func Input(qc *types.QC) types.Hash { return types.Keccak(types.EncodeQC(qc)) }

// OutputHash returns the value of Header.BeaconOutput, keccak256(tag ‖ output). The preimage is nine ABI words.
func (r Result) OutputHash() types.Hash { return types.Keccak(tagOutput[:], r.Output[:]) }

// ProofHash returns the value of Header.BeaconProof, keccak256(tag ‖ proof). The preimage is nine ABI words.
func (r Result) ProofHash() types.Hash { return types.Keccak(tagProof[:], r.Proof[:]) }

// Seed returns an epoch's leader seed, keccak256(abi.encode(tag, output hash, epoch)). It only needs
// Header.BeaconOutput, so a contract or a light client can compute it without the output itself.
func Seed(epoch types.Epoch, outputHash types.Hash) types.Hash {
	return types.Keccak(tagSeed[:], outputHash[:], word(uint64(epoch)))
}

// FallbackSeed returns the leader seed of an epoch whose VDF output was not included in time. It is
// keccak256(abi.encode(previous epoch's seed, epoch)).
func FallbackSeed(epoch types.Epoch, before types.Hash) types.Hash {
	return types.Keccak(before[:], word(uint64(epoch)))
}

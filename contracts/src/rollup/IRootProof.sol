// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

/// @notice A verifier of validity proofs for the Rollup contract. It can read all inputs of the rollup on L1: the
/// inbox's running hash from the calling contract, sequencer blocks from the LightClient, and their contents through
/// the Namespaces library.
interface IRootProof {
    /// @notice Returns whether the proof shows that the rollup block with this number has this state root.
    function holds(uint64 number, bytes32 stateRoot, bytes calldata proof) external view returns (bool);
}

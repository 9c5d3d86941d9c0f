// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {ILightClient} from "../interfaces/ILightClient.sol";
import {Quorum} from "../lib/Quorum.sol";
import {BlockWords} from "../lib/Words.sol";
import {Namespaces} from "../rollup/Namespaces.sol";

/// @title RemoteNamespaceReader
/// @notice Has the interface of NamespaceReader, on a chain other than Ethereum. NamespaceReader does not work there,
/// because it derives the domain of the signatures from its own chain's ID.
contract RemoteNamespaceReader {
    ILightClient public immutable LIGHT_CLIENT;
    bytes32 public immutable DOMAIN;

    constructor(ILightClient lightClient, bytes32 domain) {
        (LIGHT_CLIENT, DOMAIN) = (lightClient, domain);
    }

    /// @notice Returns the transactions of a namespace in a final block, each after its length as four big-endian
    /// bytes. It reverts if a proof is invalid.
    function read(
        BlockWords calldata words,
        ILightClient.BlockProof calldata below,
        Quorum.Certificate calldata sound,
        Namespaces.Opening calldata opening,
        uint64 namespace
    ) external view returns (bytes memory) {
        return Namespaces.verify(LIGHT_CLIENT, DOMAIN, words, below, sound, opening, namespace);
    }

    /// @notice Reverts unless the proofs show that a final block contains nothing for the namespace.
    function requireAbsent(
        BlockWords calldata words,
        ILightClient.BlockProof calldata below,
        Namespaces.Absence calldata absence,
        uint64 namespace
    ) external view {
        Namespaces.verifyAbsent(LIGHT_CLIENT, words, below, absence, namespace);
    }
}

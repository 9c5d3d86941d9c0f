// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {CertificateVerifier} from "../CertificateVerifier.sol";
import {ILightClient} from "../interfaces/ILightClient.sol";
import {Quorum} from "../lib/Quorum.sol";
import {BlockWords, Words} from "../lib/Words.sol";

/// @dev Light clients of release 0.2.0 and earlier do not have this view.
interface IVerifierSource {
    // solhint-disable-next-line func-name-mixedcase
    function VERIFIER() external view returns (CertificateVerifier);
}

/// @title Namespaces
/// @notice Proves to a contract on L1 what a sequencer block contains for a rollup. It checks that the block is final,
/// that its payload is a codeword, and that the namespace's bytes are complete and match the payload commitment
/// (docs/internals/tiramisu.md).
library Namespaces {
    using Words for BlockWords;

    error NotFinal(bytes32 blockHash);
    error NotUnderCommitment(bytes32 payload);
    error WrongRow(uint64 namespace);
    error WrongLength();
    error TableExpired(uint64 epoch, uint64 expires);
    error NamespacePresent(uint64 namespace);

    bytes32 private constant AVAILABILITY_TYPE = keccak256("Availability(uint64 epoch,bytes32 payload)");
    uint256 private constant CHUNK = 1024;
    uint256 private constant ROW = 16;

    /// @dev Proves a namespace's bytes against a payload commitment.
    struct Opening {
        uint8 code; // With k and n, the parameters of the erasure code.
        uint32 k;
        uint32 n;
        bytes table; // The complete namespace table, in rows of (id u64, end u32, transactions u32).
        uint256 row;
        bytes covered; // The namespace's bytes, extended to whole chunks at both ends.
        bytes32[] path;
    }

    /// @dev Proves the complete namespace table against a payload commitment. It is ignored for an empty payload.
    struct Absence {
        uint8 code;
        uint32 k;
        uint32 n;
        bytes table;
        bytes32 shardRoot;
    }

    /// @notice Returns the transactions of a namespace in a final block, as `open` does. It reverts if a proof is
    /// invalid, or if the stake table of the block's epoch has expired, because its operators may no longer have
    /// anything at stake.
    /// @param domain Statements.separator(block.chainid, EspressoAVS).
    /// @param sound A certificate by more than one third of the stake that the payload is a codeword. If its
    /// non-signers do not fit into the transaction, record them in the light client's CertificateVerifier first.
    function verify(
        ILightClient light,
        bytes32 domain,
        BlockWords calldata words,
        ILightClient.BlockProof calldata below,
        Quorum.Certificate calldata sound,
        Opening calldata o,
        uint64 namespace
    ) internal view returns (bytes calldata) {
        requireFinal(light, words, below);
        (,, uint64 expires) = light.epochAge(words.slot.epoch);
        require(block.number <= expires, TableExpired(words.slot.epoch, expires));
        bytes32 statement = keccak256(abi.encode(AVAILABILITY_TYPE, words.slot.epoch, words.payload));
        requireSigned(light, words.slot.epoch, sound, keccak256(abi.encodePacked(hex"1901", domain, statement)));
        return open(o, words.payload, words.payloadSize, namespace);
    }

    /// @notice Reverts unless the proofs show that a final block contains nothing for the namespace. This needs no
    /// certificate, because a payload that is not a codeword also counts as empty.
    function verifyAbsent(
        ILightClient light,
        BlockWords calldata words,
        ILightClient.BlockProof calldata below,
        Absence calldata a,
        uint64 namespace
    ) internal view {
        requireFinal(light, words, below);
        if (words.payloadSize == 0) return;
        bytes32 commitment = commit(a.code, a.k, a.n, words.payloadSize, a.table, a.shardRoot);
        require(commitment == words.payload, NotUnderCommitment(words.payload));
        for (uint256 offset = 0; offset < a.table.length; offset += ROW) {
            require(uint64(bytes8(a.table[offset:offset + 8])) != namespace, NamespacePresent(namespace));
        }
    }

    /// @notice Returns the transactions that nodes read from a namespace, each after its length as four big-endian
    /// bytes. It reverts unless the namespace's bytes match the payload commitment.
    function open(Opening calldata o, bytes32 payload, uint64 size, uint64 namespace)
        internal
        view
        returns (bytes calldata)
    {
        (uint256 start, uint256 end) = range(o, namespace);
        uint256 shard = ((uint256(size) + o.k - 1) / o.k + 63) / 64 * 64;
        bytes32 commitment = commit(o.code, o.k, o.n, size, o.table, shards(o, shard, start, end));
        require(commitment == payload, NotUnderCommitment(payload));
        uint256 offset = start % shard % CHUNK;
        uint256 count = uint32(bytes4(o.table[ROW * o.row + 12:ROW * (o.row + 1)]));
        return counted(o.covered[offset:offset + end - start], count);
    }

    /// @dev Returns the first `count` transactions, and stops at one that is incomplete. A leader can append other
    /// bytes, which nodes ignore (Transactions in core/tiramisu/payload).
    function counted(bytes calldata data, uint256 count) private pure returns (bytes calldata) {
        uint256 end = 0;
        for (; count != 0 && end + 4 <= data.length; --count) {
            uint256 next = end + 4 + uint32(bytes4(data[end:end + 4]));
            if (next > data.length) break;
            end = next;
        }
        return data[:end];
    }

    /// @dev Reverts unless more than one third of the epoch's stake has signed the digest.
    function requireSigned(ILightClient light, uint64 epoch, Quorum.Certificate calldata c, bytes32 digest)
        private
        view
    {
        (bytes32 table, uint256 minimum) = (light.tableOf(epoch), c.table.total / 3 + 1);
        if (Quorum.isRecorded(c)) IVerifierSource(address(light)).VERIFIER().verify(c, table, minimum, digest);
        else Quorum.verify(c, table, minimum, digest);
    }

    function requireFinal(ILightClient light, BlockWords calldata words, ILightClient.BlockProof calldata below)
        private
        view
    {
        bytes32 h = words.hash();
        require(!words.closing() && light.verifyBlock(words.height, h, below), NotFinal(h));
    }

    /// @dev Computes a payload commitment.
    function commit(uint8 code, uint32 k, uint32 n, uint64 size, bytes calldata table, bytes32 shardRoot)
        private
        pure
        returns (bytes32)
    {
        bytes32 tableHash = sha256(abi.encodePacked(uint8(3), table));
        return sha256(abi.encodePacked(uint8(2), uint8(1), code, k, n, size, tableHash, shardRoot));
    }

    /// @dev Returns the namespace's byte range in the payload. It starts where the previous row ends.
    function range(Opening calldata o, uint64 namespace) private pure returns (uint256 start, uint256 end) {
        bytes calldata row = o.table[ROW * o.row:ROW * (o.row + 1)];
        require(uint64(bytes8(row[:8])) == namespace, WrongRow(namespace));
        if (o.row != 0) start = uint32(bytes4(o.table[ROW * o.row - 8:ROW * o.row - 4]));
        end = uint32(bytes4(row[8:12]));
        require(start < end, WrongRow(namespace));
    }

    /// @dev Computes the root of the shard tree from the chunks that cover the range.
    function shards(Opening calldata o, uint256 shard, uint256 start, uint256 end) private view returns (bytes32 root) {
        (uint256 first, uint256 last, uint256 chunks) = (start / shard, (end - 1) / shard, (shard + CHUNK - 1) / CHUNK);
        bytes32[] memory roots = new bytes32[](last - first + 1);
        (uint256 done, uint256 used, uint256 low) = (0, 0, start % shard / CHUNK);
        for (uint256 s = first; s <= last; ++s) {
            uint256 high = s == last ? (end - 1) % shard / CHUNK + 1 : chunks;
            bytes32[] memory nodes = new bytes32[](high - low);
            for (uint256 c = low; c < high; ++c) {
                uint256 length = shard - CHUNK * c < CHUNK ? shard - CHUNK * c : CHUNK;
                nodes[c - low] = leaf(o.covered, done, length);
                done += length;
            }
            (roots[s - first], used) = join(nodes, low, chunks, o.path, used);
            low = 0;
        }
        (root, used) = join(roots, first, o.n, o.path, used);
        require(used == o.path.length && done >= o.covered.length, WrongLength());
    }

    /// @dev Returns sha256(0x00 || chunk). A chunk is padded with zeros after the end of the payload.
    function leaf(bytes calldata data, uint256 from, uint256 length) private view returns (bytes32 out) {
        uint256 have = from >= data.length ? 0 : data.length - from;
        if (have > length) have = length;
        assembly ("memory-safe") {
            let p := mload(0x40)
            mstore8(p, 0)
            calldatacopy(add(p, 1), add(data.offset, from), have)
            calldatacopy(add(add(p, 1), have), calldatasize(), sub(length, have))
            if iszero(staticcall(gas(), 2, p, add(length, 1), 0, 32)) { revert(0, 0) }
            out := mload(0)
        }
    }

    /// @dev Computes the root over n leaves. `nodes` holds the leaves starting at index `low`, and is overwritten. The
    /// path supplies all other hashes.
    function join(bytes32[] memory nodes, uint256 low, uint256 n, bytes32[] calldata path, uint256 used)
        private
        view
        returns (bytes32, uint256)
    {
        uint256 count = nodes.length;
        for (; n > 1; n = (n + 1) / 2) {
            (uint256 out, uint256 i) = (0, 0);
            if (low & 1 == 1) {
                nodes[0] = node(path[used++], nodes[0]);
                (out, i) = (1, 1);
            }
            for (; i + 1 < count; i += 2) {
                nodes[out++] = node(nodes[i], nodes[i + 1]);
            }
            if (i < count) nodes[out++] = low + i + 1 < n ? node(nodes[i], path[used++]) : nodes[i];
            (count, low) = (out, low / 2);
        }
        return (nodes[0], used);
    }

    function node(bytes32 left, bytes32 right) private view returns (bytes32 out) {
        assembly ("memory-safe") {
            let p := mload(0x40)
            mstore8(p, 1)
            mstore(add(p, 1), left)
            mstore(add(p, 33), right)
            if iszero(staticcall(gas(), 2, p, 65, 0, 32)) { revert(0, 0) }
            out := mload(0)
        }
    }
}

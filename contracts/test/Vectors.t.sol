// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Check} from "./Vm.sol";
import {G1Point, G2Point} from "../src/interfaces/EigenLayer.sol";
import {BN254} from "../src/lib/BN254.sol";
import {BlockTree} from "../src/lib/BlockTree.sol";
import {StakeTable} from "../src/lib/StakeTable.sol";
import {Statements} from "../src/lib/Statements.sol";
import {BlockWords, Rank, Slot, Words} from "../src/lib/Words.sol";

/// @notice Checks the contracts' libraries against the test vectors that core/types generates in Go.
contract VectorsTest is Check {
    using StakeTable for StakeTable.Frontier;

    struct VoteWords {
        Slot slot;
        bytes32 blockHash;
        Rank justify;
    }

    struct ProposalWords {
        Slot slot;
        bytes32 blockHash;
    }

    struct TimeoutWords {
        uint64 epoch;
        uint64 era;
        uint64 view_;
        Rank high;
    }

    string private json;
    bytes32 private domain;
    StakeTable.Frontier private frontier;

    function setUp() public {
        json = vm.readFile("testdata/vectors.json");
        domain = Statements.separator(uint256(word(".domain.chain_id")), vm.parseJsonAddress(json, ".domain.avs"));
    }

    function testDomain() public view {
        eq(domain, word(".domain.separator"), "domain separator");
    }

    function testStatements() public view {
        uint256 rebuilt = 0;
        for (uint256 i = 0; vm.keyExistsJson(json, entry("statements", i, "kind")); ++i) {
            bytes32 kind = keccak256(bytes(vm.parseJsonString(json, entry("statements", i, "kind"))));
            bytes memory fields = abi.encodePacked(words(entry("statements", i, "words")));
            bytes32 got;
            if (kind == keccak256("vote")) got = this.vote(abi.decode(fields, (VoteWords)));
            else if (kind == keccak256("proposal")) got = this.proposal(abi.decode(fields, (ProposalWords)));
            else if (kind == keccak256("timeout")) got = this.timeout(abi.decode(fields, (TimeoutWords)));
            else if (kind == keccak256("resume")) got = Statements.resume(domain, abi.decode(fields, (bytes32[8])));
            else continue; // No contract verifies the other kinds.
            eq(got, word(entry("statements", i, "digest")), "digest");
            ++rebuilt;
        }
        eq(rebuilt, 7, "statements rebuilt");
    }

    function vote(VoteWords calldata v) external view returns (bytes32) {
        return Statements.vote(domain, Statements.hash(v.slot), v.blockHash, Statements.hash(v.justify));
    }

    function proposal(ProposalWords calldata p) external view returns (bytes32) {
        return Statements.proposal(domain, Statements.hash(p.slot), p.blockHash);
    }

    function timeout(TimeoutWords calldata t) external view returns (bytes32) {
        return Statements.timeout(domain, t.epoch, t.era, t.view_, Statements.hash(t.high));
    }

    function testBlocks() public view {
        uint256 i = 0;
        for (; vm.keyExistsJson(json, entry("blocks", i, "hash")); ++i) {
            BlockWords memory w = abi.decode(abi.encodePacked(words(entry("blocks", i, "words"))), (BlockWords));
            bytes32 want = word(entry("blocks", i, "hash"));
            eq(Words.hashMemory(w), want, "block hash");
            eq(this.blockHash(w), want, "block hash from calldata");
            eq(this.closing(w) ? 1 : 0, w.flags, "closing");
        }
        eq(i, 2, "blocks");
    }

    function blockHash(BlockWords calldata w) external pure returns (bytes32) {
        return Words.hash(w);
    }

    function closing(BlockWords calldata w) external pure returns (bool) {
        return Words.closing(w);
    }

    function testGenesis() public view {
        eq(Words.EMPTY_PAYLOAD, word(".genesis.empty_payload"), "empty payload");
        eq(
            Words.genesis(
                uint64(uint256(word(".genesis.l1_number"))),
                word(".genesis.l1_hash"),
                uint64(uint256(word(".genesis.timestamp_ms"))),
                word(".genesis.table")
            ),
            word(".genesis.hash"),
            "genesis"
        );
    }

    function testTables() public {
        uint256 i = 0;
        for (; vm.keyExistsJson(json, entry("tables", i, "root")); ++i) {
            StakeTable.Table memory t = readTable(i);
            eq(t.root, word(entry("tables", i, "root")), "table root");
            eq(t.total, uint256(word(entry("tables", i, "total"))), "table total");
            eq(t.key.X, uint256(word(entry("tables", i, "key_x"))), "key x");
            eq(t.key.Y, uint256(word(entry("tables", i, "key_y"))), "key y");
            eq(StakeTable.commitment(t), word(entry("tables", i, "commitment")), "commitment");
            eq(this.commitmentOf(t), word(entry("tables", i, "commitment")), "commitment from calldata");
        }
        eq(i, 7, "tables");
    }

    function commitmentOf(StakeTable.Table calldata t) external pure returns (bytes32) {
        return StakeTable.commitmentOf(t);
    }

    /// @dev Appends the rows of a table one by one, as the light client's snapshot does.
    function readTable(uint256 i) private returns (StakeTable.Table memory t) {
        (bytes32[] memory rows, G1Point memory key, uint64 total) = leaves(i);
        frontier.count = 0;
        for (uint256 k = 0; k < rows.length; ++k) {
            frontier.append(rows[k]);
        }
        return StakeTable.Table({root: frontier.root(), n: uint32(rows.length), total: total, key: key});
    }

    function leaves(uint256 i) private view returns (bytes32[] memory rows, G1Point memory key, uint64 total) {
        address[] memory operators = vm.parseJsonAddressArray(json, entry("tables", i, "operators"));
        bytes32[] memory weights = words(entry("tables", i, "weights"));
        bytes32[] memory x = words(entry("tables", i, "keys_x"));
        bytes32[] memory y = words(entry("tables", i, "keys_y"));
        rows = new bytes32[](operators.length);
        for (uint256 k = 0; k < operators.length; ++k) {
            uint64 weight = uint64(uint256(weights[k]));
            G1Point memory g1 = G1Point(uint256(x[k]), uint256(y[k]));
            rows[k] = StakeTable.leaf(uint32(k), operators[k], weight, g1);
            key = BN254.add(key, g1);
            total += weight;
        }
    }

    function testMultiproofs() public {
        (bytes32[] memory rows,,) = leaves(6);
        bytes32 root = word(entry("tables", 6, "root"));
        uint256 i = 0;
        for (; vm.keyExistsJson(json, entry("multiproofs", i, "indexes")); ++i) {
            uint256[] memory indexes = numbers(words(entry("multiproofs", i, "indexes")));
            bytes32[] memory proof = words(entry("multiproofs", i, "proof"));
            bytes32[] memory chosen = new bytes32[](indexes.length);
            for (uint256 k = 0; k < indexes.length; ++k) {
                chosen[k] = rows[indexes[k]];
            }
            eq(this.rootOf(indexes, chosen, 4, proof), root, "multiproof");
            chosen[0] = bytes32(uint256(1));
            yes(this.rootOf(indexes, chosen, 4, proof) != root, "a false row leads to the root");
            vm.expectRevert(StakeTable.InvalidMultiproof.selector);
            this.rootOf(indexes, chosen, 4, longer(proof));
        }
        eq(i, 6, "multiproofs");
    }

    function longer(bytes32[] memory list) private pure returns (bytes32[] memory out) {
        out = new bytes32[](list.length + 1);
        for (uint256 i = 0; i < list.length; ++i) {
            out[i] = list[i];
        }
    }

    function rootOf(uint256[] memory indexes, bytes32[] memory hashes, uint256 levels, bytes32[] calldata proof)
        external
        pure
        returns (bytes32)
    {
        return StakeTable.rootOf(indexes, hashes, levels, proof);
    }

    function testBlockTree() public view {
        uint256 i = 0;
        for (; vm.keyExistsJson(json, entry("tree", i, "root")); ++i) {
            bytes32 root = word(entry("tree", i, "root"));
            uint256 size = uint256(word(entry("tree", i, "size")));
            uint256 index = uint256(word(entry("tree", i, "index")));
            bytes32 leaf = word(entry("tree", i, "leaf"));
            bytes32[] memory path = words(entry("tree", i, "path"));
            yes(this.inTree(root, size, index, leaf, path), "leaf is in the tree");
            yes(!this.inTree(root, size, index, ~leaf, path), "another leaf is in the tree");
            yes(!this.inTree(root, size, index + 1, leaf, path), "leaf is at another index");
            yes(!this.inTree(root, size, index, leaf, longer(path)), "longer path");
            yes(!this.inTree(root, index, index, leaf, path), "index outside of the tree");
        }
        eq(i, 15, "tree proofs");
    }

    function inTree(bytes32 root, uint256 size, uint256 index, bytes32 leaf, bytes32[] calldata path)
        external
        pure
        returns (bool)
    {
        return BlockTree.verify(root, size, index, leaf, path);
    }

    function testHashToCurve() public view {
        uint256 i = 0;
        uint256[] memory none = new uint256[](0);
        for (; vm.keyExistsJson(json, entry("hash_to_curve", i, "digest")); ++i) {
            G1Point memory p = this.hashToG1(word(entry("hash_to_curve", i, "digest")), none);
            eq(p.X, uint256(word(entry("hash_to_curve", i, "x"))), "x");
            eq(p.Y, uint256(word(entry("hash_to_curve", i, "y"))), "y");
        }
        eq(i, 17, "points");
    }

    function hashToG1(bytes32 digest, uint256[] calldata hint) external view returns (G1Point memory) {
        return BN254.hashToG1(digest, hint);
    }

    function testSignatures() public view {
        uint256 i = 0;
        for (; vm.keyExistsJson(json, entry("signatures", i, "digest")); ++i) {
            bytes32 digest = word(entry("signatures", i, "digest"));
            uint256[] memory sigma = numbers(words(entry("signatures", i, "sigma")));
            uint256[] memory g1 = numbers(words(entry("signatures", i, "g1")));
            uint256[] memory g2 = numbers(words(entry("signatures", i, "g2")));
            G2Point memory key = G2Point([g2[0], g2[1]], [g2[2], g2[3]]);
            G1Point memory own = G1Point(g1[0], g1[1]);
            // The public key is the secret times the generator. The signature is the secret times the hashed digest.
            eq(BN254.mul(G1Point(1, 2), uint256(word(entry("signatures", i, "secret")))).X, own.X, "public key");
            yes(this.verify(digest, G1Point(sigma[0], sigma[1]), own, key), "signature");
            yes(!this.verify(~digest, G1Point(sigma[0], sigma[1]), own, key), "signature of another digest");
            yes(!this.verify(digest, G1Point(sigma[0], BN254.P - sigma[1]), own, key), "negated signature");
            yes(
                !this.verify(digest, G1Point(sigma[0], sigma[1]), BN254.negate(own), key),
                "G1 that does not belong to G2"
            );
        }
        eq(i, 3, "signatures");
    }

    function verify(bytes32 digest, G1Point calldata sigma, G1Point calldata g1, G2Point calldata g2)
        external
        view
        returns (bool)
    {
        G1Point memory point = this.hashToG1(digest, new uint256[](0));
        return BN254.verifyClaimed(digest, point, sigma, g1, g2);
    }

    function word(string memory key) private view returns (bytes32) {
        return vm.parseJsonBytes32(json, key);
    }

    function words(string memory key) private view returns (bytes32[] memory) {
        return vm.parseJsonBytes32Array(json, key);
    }
}

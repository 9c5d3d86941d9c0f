// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Model} from "./Model.sol";
import {LightClient} from "../../src/LightClient.sol";
import {BN254} from "../../src/lib/BN254.sol";
import {Epochs} from "../../src/lib/Epochs.sol";
import {Quorum} from "../../src/lib/Quorum.sol";
import {StakeTable} from "../../src/lib/StakeTable.sol";
import {Statements} from "../../src/lib/Statements.sol";
import {BlockWords, Slot, Words} from "../../src/lib/Words.sol";
import {LightClient as Arguments} from "../../src/light/Arguments.sol";
import {Trees} from "../coalition/Trees.sol";

/// @notice Checks C1 to C3 and C11. It posts valid and invalid checkpoints from random subsets of the committee across
/// epochs, takes snapshots, and submits a Resume when all stake tables have expired.
abstract contract Posting is Model {
    uint64 internal constant EPOCH_BLOCKS = 16;

    uint64 public height;
    bytes32 public finalHash;
    uint64 internal due; // The epoch whose root must be posted next.
    uint256 public checkpoints;
    uint256 public openings;
    uint256 public resumptions;

    Book[] internal books;
    mapping(uint64 epoch => uint256) internal bookOf;
    mapping(uint64 height => bytes32) private finalAt;

    constructor() {
        books.push(genesisBook());
    }

    /// @dev Posts a random checkpoint. The contract must accept it if and only if the protocol rules do.
    function checkpoint(uint256 seed) external {
        uint64 root = Epochs.rootOf(due, EPOCH_BLOCKS);
        uint64 h = seed % 4 == 3 ? root : height + uint64(seed % 4);
        Book memory b = books[bookOf[Epochs.epochOf(h, EPOCH_BLOCKS)]];
        (BlockWords memory child, BlockWords memory parent) = pair(Epochs.epochOf(h, EPOCH_BLOCKS), h, seed / 1024);
        Book memory next = bookNow();
        bool names = h == root && seed / 4 % 2 == 0 && next.n != 0;
        if (names) {
            (parent.nextTable, parent.l1Number, parent.l1Hash) =
            (StakeTable.commitment(tableOf(next)), last(), blockhash(last()));
        }
        link(child, parent);
        uint256 signers = seed / 8 % 2 == 0 ? 2 ** b.n - 1 : seed / 16 % 2 ** b.n;
        bool sound = spoil(child, parent, seed / 2 ** 24 % 10);
        Quorum.Certificate memory c = certificate(b, signers, commitDigest(child));
        sound = forge(c, seed / 2 ** 28 % 10) && inParts(c, seed / 2 ** 32 % 6) && sound;
        (,, uint64 expires) = light.epochAge(parent.slot.epoch);
        bool want = sound && isQuorum(b, signers) && h > height && h <= root && block.number <= expires;
        bool got = true;
        try light.checkpoint(child, parent, c) {}
        catch {
            got = false;
        }
        law(got == want, "C2, C3: the contract and the rules disagree about a checkpoint");
        if (!got) return;
        ++checkpoints;
        accept(h, Words.hashMemory(parent));
        if (h == root) learn(names, next);
    }

    /// @dev Posts a random opening from any era and lane, usually with the root that is due. Only the next epoch's
    /// table and its expiry may count.
    function opening(uint256 seed) external {
        uint64 epoch = Epochs.epochOf(height + 1, EPOCH_BLOCKS) + (seed % 8 == 7 ? 1 : 0);
        uint256 flaw = seed / 8 % 16;
        Arguments.Commit[] memory list = new Arguments.Commit[](1);
        Arguments.Commit memory k = list[0];
        (k.parent.slot, k.parent.height) = (Slot(epoch, 1, 2, 3), (epoch + 1) * EPOCH_BLOCKS - (flaw == 1 ? 1 : 0));
        Book memory next = bookNow();
        bool names = seed / 128 % 2 == 0 && next.n != 0;
        if (epoch >= due && flaw != 2) addRoot(k, names ? StakeTable.commitment(tableOf(next)) : bytes32(0));
        if (flaw == 3) k.parent.flags = Words.CLOSING;
        linkOpening(k.child, k.parent, seed / 256);
        if (flaw == 4) k.child.justify.view_ = 1;
        if (flaw == 5) k.child.parent = 0;
        Book memory b = books[bookOf[flaw == 6 ? epoch : epoch + 1]];
        uint256 signers = seed / 2 ** 16 % 2 == 0 ? 2 ** b.n - 1 : seed / 2 ** 17 % 2 ** b.n;
        k.certificate = certificate(b, signers, commitDigest(k.child));
        bool want = inParts(k.certificate, seed / 2 ** 32 % 6) && isQuorum(b, signers) && isLive(b, epoch + 1)
            && (flaw == 0 || flaw > 5 || (flaw == 2 && epoch < due));
        (bool got,) = address(light).call(abi.encodeCall(light.checkpoints, (list)));
        law(got == want, "C2, C3: the contract and the rules disagree about an opening");
        if (!got) return;
        ++openings;
        accept(k.parent.height, Words.hashMemory(k.parent));
        if (epoch == due) learn(names, next);
    }

    /// @dev Returns whether the light client knows this table for an epoch, and it has not expired.
    function isLive(Book memory b, uint64 epoch) private view returns (bool) {
        (,, uint64 expires) = light.epochAge(epoch);
        return epoch <= due + 1 && block.number <= expires
            && StakeTable.commitment(tableOf(b)) == StakeTable.commitment(tableOf(books[bookOf[epoch]]));
    }

    /// @dev Makes the root that is due an ancestor of a checkpoint's parent.
    function addRoot(Arguments.Commit memory k, bytes32 table) private view {
        k.roots = new Arguments.Ancestor[](1);
        BlockWords memory root = k.roots[0].words;
        (root.height, root.nextTable) = (Epochs.rootOf(due, EPOCH_BLOCKS), table);
        (root.l1Number, root.l1Hash) = (last(), blockhash(last()));
        bytes32[] memory blocks = new bytes32[](k.parent.height);
        blocks[root.height] = Words.hashMemory(root);
        (k.parent.treeRoot, k.roots[0].path) = (Trees.root(blocks, 0, blocks.length), Trees.path(blocks, root.height));
    }

    function learn(bool names, Book memory next) private {
        if (names) books.push(next);
        bookOf[due + 2] = names ? books.length - 1 : bookOf[due + 1];
        ++due;
    }

    function accept(uint64 h, bytes32 hash) private {
        law(h > height && finalAt[h] == 0, "C1: two blocks of one height, or a lower one");
        (height, finalHash, finalAt[h]) = (h, hash, hash);
    }

    function last() private view returns (uint64) {
        return uint64(block.number - 1);
    }

    /// @dev For some values of `flaw`, corrupts the blocks so that they commit nothing. Returns whether they are valid.
    function spoil(BlockWords memory child, BlockWords memory parent, uint256 flaw) private pure returns (bool sound) {
        if (flaw == 1) ++child.slot.view_;
        else if (flaw == 2) child.parent = bytes32(uint256(child.parent) ^ 1);
        else if (flaw == 3) (parent.flags, child.parent) = (Words.CLOSING, 0);
        else return true;
        if (flaw == 3) child.parent = Words.hashMemory(parent);
    }

    /// @dev For some values of `flaw`, corrupts the certificate. Returns whether it is still valid.
    function forge(Quorum.Certificate memory c, uint256 flaw) private pure returns (bool sound) {
        if (flaw == 1) c.sigma = BN254.negate(c.sigma);
        else if (flaw == 2) ++c.table.total;
        else if (flaw == 3 && c.nonSigners.length != 0) hide(c);
        else return true;
    }

    /// @dev For some values of `how`, records the non-signers and replaces them with their bitmap, which may then leave
    /// out one of them. Returns whether the certificate is as valid as before.
    function inParts(Quorum.Certificate memory c, uint256 how) internal returns (bool sound) {
        if (how < 3 || c.nonSigners.length == 0) return true;
        light.VERIFIER().record(c.table, c.nonSigners, c.proof);
        uint256 bitmap = 0;
        for (uint256 i = 0; i < c.nonSigners.length; ++i) {
            bitmap |= 1 << (uint256(c.nonSigners[i].member) >> 224);
        }
        (c.nonSigners, c.proof) = (new StakeTable.Row[](0), new bytes32[](1));
        c.proof[0] = bytes32(how == 5 ? bitmap & (bitmap - 1) : bitmap);
        return how != 5;
    }

    /// @dev Removes the last non-signer from the certificate.
    function hide(Quorum.Certificate memory c) private pure {
        StakeTable.Row[] memory list = c.nonSigners;
        assembly ("memory-safe") {
            mstore(list, sub(mload(list), 1))
        }
    }

    // ---- Snapshots and recovery ----

    /// @dev C11: a snapshot always matches its members' current weights. Some of the members then sign a Resume, which
    /// must succeed if and only if they are a quorum and all stake tables have expired.
    function recover(uint256 seed) external {
        Book memory b = bookNow();
        if (b.n == 0) return;
        light.snapshot(present());
        (,, StakeTable.Table memory t) = light.sealedSnapshot();
        law(
            StakeTable.commitment(t) == StakeTable.commitment(tableOf(b)),
            "C11: the snapshot is not the sum of its members"
        );

        LightClient.Resumption memory r;
        r.height = height + 1 + uint64(seed % 40);
        (r.epoch, r.blockHash, r.treeRoot) =
        (Epochs.epochOf(r.height, EPOCH_BLOCKS), keccak256(abi.encode(seed)), bytes32(seed));
        (r.table, r.nextTable, r.l1Number, r.l1Hash) =
        (StakeTable.commitment(t), StakeTable.commitment(t), last(), blockhash(last()));
        uint256 signers = seed / 64 % 4 != 0 ? 2 ** b.n - 1 : seed / 256 % 2 ** b.n;
        Quorum.Certificate memory c = certificate(b, signers, Statements.resume(domain, words(r)));
        bool want = inParts(c, seed / 2 ** 32 % 6) && mayResume(r) && isQuorum(b, signers);
        bool got = true;
        try light.resume(r, c) {}
        catch {
            got = false;
        }
        law(got == want, "C3: the contract and the rules disagree about a Resume");
        if (!got) return;
        ++resumptions;
        accept(r.height, r.blockHash);
        books.push(b);
        (due, bookOf[r.epoch], bookOf[r.epoch + 1]) =
        (r.epoch > due ? r.epoch : due, books.length - 1, books.length - 1);
    }

    /// @dev Returns whether all stake tables have expired, and the Resume changes none of them.
    function mayResume(LightClient.Resumption memory r) private view returns (bool) {
        for (uint64 e = Epochs.epochOf(height, EPOCH_BLOCKS); e <= due + 1; ++e) {
            (,, uint64 expires) = light.epochAge(e);
            if (block.number <= expires) return false;
            if ((e == r.epoch || e == r.epoch + 1) && light.tableOf(e) != r.table) return false;
        }
        return true;
    }

    function words(LightClient.Resumption memory r) private pure returns (bytes32[8] memory) {
        return abi.decode(abi.encode(r), (bytes32[8]));
    }

    function present() private view returns (address[] memory out) {
        uint256 n = 0;
        out = new address[](N);
        for (uint256 i = 0; i < N; ++i) {
            if (seats[i][0].taken) out[n++] = members[i];
        }
        assembly ("memory-safe") {
            mstore(out, n)
        }
    }
}

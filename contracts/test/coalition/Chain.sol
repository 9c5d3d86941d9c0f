// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Stakes} from "./Stakes.sol";
import {Trees} from "./Trees.sol";
import {LightClient} from "../../src/LightClient.sol";
import {Epochs} from "../../src/lib/Epochs.sol";
import {Quorum} from "../../src/lib/Quorum.sol";
import {StakeTable} from "../../src/lib/StakeTable.sol";
import {Statements} from "../../src/lib/Statements.sol";
import {BlockWords, Slot, Words} from "../../src/lib/Words.sol";
import {LightClient as Arguments} from "../../src/light/Arguments.sol";

/// @notice Drives a strict light client. All operators sign correct checkpoints and Resumes, and the coalition alone
/// signs arbitrary ones. The handler does not predict which calls succeed, so it repeats none of the contracts' rules.
abstract contract Chain is Stakes {
    uint64 internal constant EPOCH_BLOCKS = 16;

    /// @dev A stake table, with the facts about it that the contracts do not know.
    struct Reading {
        Book book;
        bool isTrue; // Whether it is EigenLayer's table at `l1Block`.
        uint64 l1Block;
        uint256[N] lost; // The value of `lost` at that block.
    }

    /// @dev A block that is offered to the light client.
    struct Offer {
        bool malicious;
        bool rewrites; // Whether `blocks` differs from the chain that is already final.
        bytes32[] blocks; // The hashes of all earlier blocks.
        BlockWords words;
        uint256 reading; // The table that it names, as an index of `readings`.
    }

    Reading[] internal readings;
    mapping(uint64 epoch => uint256) internal readingOf;
    bytes32[] private finalBlocks;
    BlockWords private latest;
    uint64 private views;
    uint256 public checkpoints;
    uint256 public resumes;

    /// @dev Replaces all contracts with those of the current build, which may be mutants.
    constructor() {
        LightClient old = switchLightClient("StrictLightClient");
        appointSlasher();
        latest.treeRoot = keccak256("");
        finalBlocks.push(Words.hashMemory(latest));
        Reading memory r = readings[read(0, false)];
        bytes32 table = StakeTable.commitment(tableOf(r.book));
        light.takeOverAt(old, LightClient.Anchor(0, finalBlocks[0], table, r.l1Block, table, r.l1Block, 0), 1);
    }

    /// @dev Returns a slot in which no operator has signed, and whose next view is also unused.
    function freshSlot(uint64 epoch) internal returns (Slot memory) {
        return Slot(epoch, 0, views += 2, 0);
    }

    /// @dev Returns the rows for which the coalition can produce a certificate.
    function controlled(Book memory b) internal view returns (uint256 signers) {
        for (uint256 row = 0; row < b.n; ++row) {
            if (b.forgery != Forgery.None || (coalition >> b.who[row]) & 1 == 1) signers |= 1 << row;
        }
    }

    /// @dev Reads EigenLayer's table, possibly falsifies it, and returns its index in `readings`.
    function read(uint256 seed, bool malicious) private returns (uint256) {
        Reading memory r = Reading(bookNow(), false, uint64(vm.getBlockNumber()), lost);
        r.book.rotated = rotated;
        uint256 lie = malicious ? draw(seed, "lie", 6) : 0;
        if (lie == 0) r.isTrue = true;
        else if (lie < 3) r.book.forgery = Forgery(lie);
        else if (lie == 3) r.book.weight[draw(seed, "row", N)] = 1e15;
        else if (lie == 4) r.book.n = (r.book.n + 1) / 2;
        else r.l1Block -= uint64(draw(seed, "age", 250));
        readings.push(r);
        vm.roll(vm.getBlockNumber() + 1);
        return readings.length - 1;
    }

    function offer(uint256 seed, uint64 height) private returns (Offer memory o) {
        form(seed);
        o.malicious = draw(seed, "malicious", 2) == 0;
        o.rewrites = o.malicious && draw(seed, "rewrites", 3) == 0;
        o.blocks = new bytes32[](height);
        for (uint256 i = 0; i < height; ++i) {
            o.blocks[i] = i < finalBlocks.length ? finalBlocks[i] : bytes32(i);
        }
        if (o.rewrites) o.blocks[draw(seed, "height", finalBlocks.length)] = keccak256("another block");
        o.reading = read(seed, o.malicious);
        Reading memory r = readings[o.reading];
        o.words.slot = freshSlot(Epochs.epochOf(height, EPOCH_BLOCKS));
        (o.words.height, o.words.treeRoot) = (height, Trees.root(o.blocks, 0, height));
        (o.words.l1Number, o.words.l1Hash) = (r.l1Block, blockhash(r.l1Block));
        if (r.book.n != 0) o.words.nextTable = StakeTable.commitment(tableOf(r.book));
    }

    function certify(Offer memory o, Book memory b, bytes32 digest) private view returns (Quorum.Certificate memory) {
        return certificate(b, o.malicious ? controlled(b) : 2 ** b.n - 1, digest);
    }

    /// @dev Sends an offer to the light client, and returns whether it was accepted.
    function submit(Offer memory o, bytes memory data) private returns (bool ok) {
        (ok,) = address(light).call(data);
        if (!ok) return false;
        yes(!o.rewrites, "C17: two different blocks are final at one height");
        (finalBlocks, latest) = (o.blocks, o.words);
        finalBlocks.push(Words.hashMemory(o.words));
    }

    /// @dev Posts the next block or the next epoch root, with or without a consistency proof.
    function checkpoint(uint256 seed) external {
        (uint64 due, uint64 root) = light.nextRoot();
        Offer memory o = offer(seed, draw(seed, "root", 4) != 0 ? root : latest.height + 1);
        Arguments.Commit[] memory list = new Arguments.Commit[](1);
        list[0].parent = o.words;
        link(list[0].child, o.words);
        list[0].certificate = certify(o, readings[readingOf[o.words.slot.epoch]].book, commitDigest(list[0].child));
        bytes32[][] memory paths = new bytes32[][](1);
        paths[0] = Trees.path(o.blocks, latest.height);
        BlockWords memory previous = latest;
        bytes memory data = abi.encodeCall(light.extend, (list, previous, paths));
        if (o.rewrites && draw(seed, "bare", 3) == 0) data = abi.encodeCall(light.checkpoints, (list));
        if (!submit(o, data)) return;
        ++checkpoints;
        if (o.words.height == root) readingOf[due + 2] = o.words.nextTable != 0 ? o.reading : readingOf[due + 1];
    }

    /// @dev Tries a Resume in the current epoch or a later one, sometimes after all tables have expired.
    function resume(uint256 seed) external {
        if (draw(seed, "late", 3) == 0) vm.roll(vm.getBlockNumber() + WINDOW / 2);
        Book memory signers = bookNow();
        if (signers.n == 0) return;
        signers.rotated = rotated;
        snapshot();
        uint64 epoch = light.currentEpoch() + uint64(draw(seed, "epochs", 5));
        uint64 height = (epoch * EPOCH_BLOCKS > latest.height ? epoch * EPOCH_BLOCKS : latest.height) + 1;
        // A Resume at or after the root of its epoch would need that root as an ancestor, which `checkpoint` omits.
        if (height >= Epochs.rootOf(epoch, EPOCH_BLOCKS)) return;
        Offer memory o = offer(seed, height);
        if (!submit(o, resumption(o, signers, o.rewrites && draw(seed, "bare", 3) == 0))) return;
        ++resumes;
        (readingOf[epoch], readingOf[epoch + 1]) = (o.reading, o.reading);
    }

    function resumption(Offer memory o, Book memory signers, bool bare) private view returns (bytes memory) {
        (BlockWords memory w, BlockWords memory previous) = (o.words, latest);
        LightClient.Resumption memory r;
        (r.epoch, r.height, r.blockHash, r.treeRoot) = (w.slot.epoch, w.height, Words.hashMemory(w), w.treeRoot);
        (r.table, r.nextTable, r.l1Number, r.l1Hash) = (w.nextTable, w.nextTable, w.l1Number, w.l1Hash);
        Quorum.Certificate memory c =
            certify(o, signers, Statements.resume(domain, abi.decode(abi.encode(r), (bytes32[8]))));
        if (bare) return abi.encodeCall(light.resume, (r, c));
        return abi.encodeCall(light.resumeFrom, (r, c, previous, w, Trees.path(o.blocks, previous.height)));
    }

    function snapshot() private {
        address[] memory one = new address[](1);
        for (uint256 i = 0; i < N; ++i) {
            one[0] = members[i];
            if (core.isMemberOfOperatorSet(members[i], setOf(0))) light.snapshot(one);
        }
    }

    /// @dev Sometimes replaces the slasher or the light client.
    function replace(uint256 seed) external {
        uint256 which = draw(seed, "which", 8);
        if (which == 0) appointSlasher();
        if (which != 1) return;
        LightClient old = switchLightClient("StrictLightClient");
        light.takeOver(old, 1);
    }
}

// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Owner} from "./Owner.sol";
import {Trees} from "./Trees.sol";
import {LightClient} from "../../src/LightClient.sol";
import {Epochs} from "../../src/lib/Epochs.sol";
import {Quorum} from "../../src/lib/Quorum.sol";
import {StakeTable} from "../../src/lib/StakeTable.sol";
import {Statements} from "../../src/lib/Statements.sol";
import {BlockWords, Slot, Words} from "../../src/lib/Words.sol";
import {LightClient as Arguments} from "../../src/light/Arguments.sol";

/// @notice Drives a chain and its strict light client. All operators sign correct roots, checkpoints and Resumes, and
/// the coalition alone signs arbitrary ones. The chain can be any number of epochs ahead of the light client. The
/// handler does not predict which calls succeed, so it repeats none of the contracts' rules.
abstract contract Chain is Owner {
    uint64 internal constant EPOCH_BLOCKS = 16;

    /// @dev A stake table, with the facts about it that the contracts do not know.
    struct Reading {
        Book book;
        bool isTrue; // Whether it is EigenLayer's table at `l1Block`.
        uint64 l1Block;
        uint256[2] value; // The weight of one share of each strategy at that block.
        uint256[2][N] lost; // The value of `lost` at that block.
    }

    /// @dev A block that is offered to the light client.
    struct Offer {
        bool malicious;
        bool rewrites; // Whether `blocks` differs from the chain that is already final.
        bytes32[] blocks; // The hashes of all earlier blocks.
        BlockWords words;
        uint256 reading; // The table that it names, as an index of `readings`.
    }

    uint256[2][N] internal lost; // The shares that EigenLayer has taken from the stakers of each member.
    Reading[] internal readings;
    mapping(uint64 epoch => uint256) internal readingOf;
    // Whether a quorum has made the light client final on another branch than the one with the epoch's first table.
    mapping(uint64 epoch => bool) internal overruled;
    mapping(uint64 epoch => uint256 reading) private unposted; // What a root without a checkpoint has read, or zero.
    uint64 private tip; // The epoch whose root the chain certifies next.
    bytes32[] private finalBlocks;
    BlockWords private latest;
    uint64 private views = uint64(N); // A timeout can report any of the first N views.

    /// @dev Replaces all contracts with those of the current build, which may be mutants.
    constructor() {
        LightClient old = switchLightClient("StrictLightClient");
        appointSlasher();
        latest.treeRoot = keccak256("");
        finalBlocks.push(Words.hashMemory(latest));
        Reading memory r = readings[read(0, false)];
        bytes32 table = commitmentOf(r.book);
        light.takeOverAt(old, LightClient.Anchor(0, finalBlocks[0], table, r.l1Block, table, r.l1Block, 0), 1);
    }

    /// @notice Posts the first two roots, so that a run starts in epochs whose tables have come from roots.
    function start() external {
        for (uint64 epoch = 0; epoch < 2; ++epoch) {
            yes(post(offer(0, Epochs.rootOf(epoch, EPOCH_BLOCKS), false), false), "a root was rejected");
        }
    }

    /// @dev Returns a slot in which no operator has signed, and whose next view is also unused.
    function freshSlot(uint64 epoch) internal returns (Slot memory) {
        return Slot(epoch, 0, views += 2, 0);
    }

    /// @dev Returns an epoch that has a table, from the light client's current epoch to the chain's latest one. The
    /// chain may first advance to a new one.
    function someEpoch(uint256 seed) internal returns (uint64) {
        (uint64 due,) = light.nextRoot();
        uint256 which = draw(seed, "which epoch", 5);
        if (which == 0) skipCheckpoint(seed);
        if (which < 4) return (which < 2 ? tip : due) + 1;
        return tip + 1 - uint64(draw(seed, "epoch", tip + 2 - light.currentEpoch()));
    }

    /// @dev Returns the rows for which the keys of these members can produce a certificate.
    function rowsOf(Book memory b, uint256 who) internal pure returns (uint256 signers) {
        for (uint256 row = 0; row < b.n; ++row) {
            if (b.forgery != Forgery.None || has(who, b.who[row])) signers |= 1 << row;
        }
    }

    function commitmentOf(Book memory b) internal view returns (bytes32) {
        return b.n == 0 ? bytes32(0) : StakeTable.commitment(tableOf(b));
    }

    // ---- Tables ----

    /// @dev Reads EigenLayer's table, possibly falsifies it, and returns its index in `readings`.
    function read(uint256 seed, bool malicious) private returns (uint256) {
        Reading memory r = Reading(bookNow(), true, uint64(vm.getBlockNumber()), [valueOf(0), valueOf(1)], lost);
        r.book.rotated = rotated;
        uint256 lie = malicious ? draw(seed, "lie", 6) : 0;
        r.isTrue = lie == 0;
        if (lie == 1) r.l1Block -= uint64(draw(seed, "age", 250));
        if (lie > 1) falsify(r.book, seed, EVERYONE);
        readings.push(r);
        pass(1);
        return readings.length - 1;
    }

    /// @dev Forges a table's keys, drops rows, or inflates the weights of some of the `favored` members.
    function falsify(Book memory b, uint256 seed, uint256 favored) internal pure {
        uint256 how = draw(seed, "falsehood", 6);
        if (how == 0) b.n = (b.n + 1) / 2;
        else if (how < 3) b.forgery = Forgery(how);
        if (how < 3) return;
        if (draw(seed, "all favored", 2) == 0) favored &= draw(seed, "favored", 2 ** N);
        for (uint256 row = 0; row < b.n; ++row) {
            if (has(favored, b.who[row])) b.weight[row] = 1e15;
        }
    }

    /// @dev Lets an epoch pass without a checkpoint, as one with only fallback commits does.
    function skipCheckpoint(uint256 seed) public {
        unposted[tip] = read(seed, false);
        endEpoch(unposted[tip]);
    }

    function endEpoch(uint256 reading) private {
        readingOf[tip + 2] = readings[reading].book.n != 0 ? reading : readingOf[tip + 1];
        ++tip;
    }

    /// @dev Submits the certified roots that lead to an epoch's table, if the light client lacks them.
    function submitRoots(uint64 epoch) internal {
        for (uint64 e = 0; e + 2 <= epoch; ++e) {
            if (unposted[e] == 0 || light.tableOf(e + 2) != 0) continue;
            submitRoot(e, EVERYONE, commitmentOf(readings[unposted[e]].book));
        }
    }

    /// @dev Makes some members vote for a root that names a table or zero, and shows it to the slasher's auditor only.
    /// Returns whether they are a quorum.
    function submitRoot(uint64 epoch, uint256 voters, bytes32 table) internal returns (bool) {
        Book memory b = readings[readingOf[epoch]].book;
        BlockWords memory root;
        (root.slot, root.height, root.nextTable) = (freshSlot(epoch), Epochs.rootOf(epoch, EPOCH_BLOCKS), table);
        if (table == 0) table = commitmentOf(readings[readingOf[epoch + 1]].book);
        Quorum.Certificate memory c = certificate(b, rowsOf(b, voters), commitDigest(root));
        try slasher.AUDITOR().admitTable(root, c, table) {} catch {}
        return isQuorum(b, rowsOf(b, voters));
    }

    /// @dev Discards the tables from an epoch on that only the chain had, because a quorum has replaced their branch.
    function overrule(uint64 from) private {
        for (uint64 e = from; e <= tip + 1; ++e) {
            (overruled[e], unposted[e - 2]) = (true, 0);
        }
    }

    // ---- Checkpoints ----

    function offer(uint256 seed, uint64 height, bool malicious) private returns (Offer memory o) {
        o.malicious = malicious;
        o.rewrites = malicious && draw(seed, "rewrites", 3) == 0;
        o.blocks = new bytes32[](height);
        for (uint256 i = 0; i < height; ++i) {
            o.blocks[i] = i < finalBlocks.length ? finalBlocks[i] : bytes32(i);
        }
        if (o.rewrites) o.blocks[draw(seed, "height", finalBlocks.length)] = keccak256("another block");
        uint64 epoch = Epochs.epochOf(height, EPOCH_BLOCKS);
        bool certified = !malicious && height == Epochs.rootOf(epoch, EPOCH_BLOCKS) && epoch < tip;
        o.reading = certified ? unposted[epoch] : read(seed, malicious);
        Reading memory r = readings[o.reading];
        (o.words.slot, o.words.timestampMs) = (freshSlot(epoch), uint64(vm.getBlockTimestamp() * 1000));
        (o.words.height, o.words.treeRoot) = (height, Trees.root(o.blocks, 0, height));
        (o.words.l1Number, o.words.l1Hash, o.words.nextTable) = (r.l1Block, blockhash(r.l1Block), commitmentOf(r.book));
    }

    function certify(Offer memory o, Book memory b, bytes32 digest) private view returns (Quorum.Certificate memory) {
        return certificate(b, rowsOf(b, o.malicious ? coalition : EVERYONE), digest);
    }

    /// @dev Sends an offer to the light client, and returns whether it was accepted.
    function submit(Offer memory o, bytes memory data) private returns (bool ok) {
        (ok,) = address(light).call(data);
        if (!ok) return false;
        holds(!o.rewrites, "C17: two different blocks are final at one height");
        (finalBlocks, latest) = (o.blocks, o.words);
        finalBlocks.push(Words.hashMemory(o.words));
    }

    /// @dev Posts the next block or the next epoch root, with or without a consistency proof.
    function checkpoint(uint256 seed) external {
        form(seed);
        (, uint64 root) = light.nextRoot();
        Offer memory o =
            offer(seed, draw(seed, "root", 4) != 0 ? root : latest.height + 1, draw(seed, "malicious", 2) == 0);
        if (post(o, o.rewrites && draw(seed, "bare", 3) == 0)) emit Reached("checkpoint");
    }

    function post(Offer memory o, bool bare) private returns (bool) {
        (uint64 due, uint64 root) = light.nextRoot();
        Arguments.Commit[] memory list = new Arguments.Commit[](1);
        list[0].parent = o.words;
        link(list[0].child, o.words);
        list[0].certificate = certify(o, readings[readingOf[o.words.slot.epoch]].book, commitDigest(list[0].child));
        bytes32[][] memory paths = new bytes32[][](1);
        paths[0] = Trees.path(o.blocks, latest.height);
        BlockWords memory previous = latest;
        bytes memory data = abi.encodeCall(light.extend, (list, previous, paths));
        if (bare) data = abi.encodeCall(light.checkpoints, (list));
        if (!submit(o, data)) return false;
        if (o.words.height == root) noteRoot(o, due);
        return true;
    }

    /// @dev Posts the next root and the rest of its epoch with a certificate of the next epoch.
    function opening(uint256 seed) external {
        form(seed);
        (uint64 due, uint64 root) = light.nextRoot();
        Offer memory o = offer(seed, root, draw(seed, "malicious", 2) == 0);
        bytes32[] memory blocks = new bytes32[]((due + 1) * EPOCH_BLOCKS);
        for (uint256 i = 0; i < root; ++i) {
            blocks[i] = o.blocks[i];
        }
        blocks[root] = Words.hashMemory(o.words);
        Arguments.Commit[] memory list = new Arguments.Commit[](1);
        Arguments.Commit memory k = list[0];
        k.roots = new Arguments.Ancestor[](1);
        (k.roots[0].words, k.roots[0].path) = (o.words, Trees.path(blocks, root));
        (k.parent.slot, k.parent.height) = (Slot(due, 1, 2, 1), uint64(blocks.length));
        k.parent.treeRoot = Trees.root(blocks, 0, blocks.length);
        (o.words, o.blocks) = (k.parent, blocks);
        linkOpening(k.child, k.parent, seed);
        k.certificate = certify(o, readings[readingOf[due + 1]].book, commitDigest(k.child));
        bytes32[][] memory paths = new bytes32[][](1);
        paths[0] = Trees.path(blocks, latest.height);
        BlockWords memory previous = latest;
        if (!submit(o, abi.encodeCall(light.extend, (list, previous, paths)))) return;
        noteRoot(o, due);
        emit Reached("opening");
    }

    function noteRoot(Offer memory o, uint64 due) private {
        if (o.malicious) {
            overrule(due + 2);
            tip = due;
        }
        if (tip == due) endEpoch(o.reading);
    }

    /// @dev Lets an attacker post the next old block just before each attempt of an aggregator, which retries in the
    /// next L1 block. One of the three old blocks can be an epoch root.
    function race(uint256 seed) external {
        uint256 producedAt = vm.getBlockTimestamp() - 301 - draw(seed, "age", 3600);
        for (uint256 attempt = 0; attempt < 3; ++attempt) {
            vm.warp(vm.getBlockTimestamp() + 12);
            Offer memory old = offer(seed, latest.height + 1, false);
            old.words.timestampMs = uint64(1000 * (producedAt + attempt));
            if (post(old, false)) continue;
            Offer memory recent = offer(seed, latest.height + 1, false);
            (, uint64 root) = light.nextRoot();
            (,, uint64 expires) = light.epochAge(recent.words.slot.epoch);
            if (recent.words.height == root || vm.getBlockNumber() > expires) return;
            holds(post(recent, false), "C21: a recent block was rejected");
            emit Reached("race");
            return;
        }
        holds(false, "C21: old blocks held the light client back");
    }

    // ---- Resumes and replacements ----

    /// @dev Tries a Resume in the current epoch or a later one, sometimes after all tables have expired.
    function resume(uint256 seed) external {
        form(seed);
        if (draw(seed, "late", 3) == 0) pass(WINDOW / 2);
        Book memory signers = bookNow();
        if (signers.n == 0) return;
        signers.rotated = rotated;
        snapshot();
        uint64 epoch = light.currentEpoch() + uint64(draw(seed, "epochs", 5));
        uint64 height = (epoch * EPOCH_BLOCKS > latest.height ? epoch * EPOCH_BLOCKS : latest.height) + 1;
        // A Resume at or after the root of its epoch would need that root as an ancestor, which `checkpoint` omits.
        if (height >= Epochs.rootOf(epoch, EPOCH_BLOCKS)) return;
        Offer memory o = offer(seed, height, draw(seed, "malicious", 2) == 0);
        uint256[2] memory named = [o.reading, o.reading];
        for (uint64 k = 0; k < 2 && !o.malicious && epoch + k <= tip + 1; ++k) {
            named[k] = readingOf[epoch + k];
        }
        (uint64 due,) = light.nextRoot();
        if (!submit(o, resumption(o, named, signers, o.rewrites && draw(seed, "bare", 3) == 0))) return;
        emit Reached("resume");
        if (o.malicious) overrule(epoch > due + 2 ? epoch : due + 2);
        if (o.malicious || epoch > tip) (tip,) = light.nextRoot();
        (readingOf[epoch], readingOf[epoch + 1]) = (named[0], named[1]);
    }

    function resumption(Offer memory o, uint256[2] memory named, Book memory signers, bool bare)
        private
        view
        returns (bytes memory)
    {
        (BlockWords memory w, BlockWords memory previous) = (o.words, latest);
        LightClient.Resumption memory r;
        (r.epoch, r.height, r.blockHash, r.treeRoot) = (w.slot.epoch, w.height, Words.hashMemory(w), w.treeRoot);
        (r.table, r.nextTable) = (commitmentOf(readings[named[0]].book), commitmentOf(readings[named[1]].book));
        (r.l1Number, r.l1Hash) = (w.l1Number, w.l1Hash);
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

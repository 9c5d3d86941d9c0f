// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {CertificateVerifier} from "../CertificateVerifier.sol";
import {G1Point} from "../interfaces/EigenLayer.sol";
import {ILightClient} from "../interfaces/ILightClient.sol";
import {Epochs} from "../lib/Epochs.sol";
import {Finality} from "../lib/Finality.sol";
import {Quorum} from "../lib/Quorum.sol";
import {Statements} from "../lib/Statements.sol";
import {BlockWords, Words} from "../lib/Words.sol";
import {LightClient as Arguments} from "./Arguments.sol";

/// @title Checkpoints
/// @notice The core of a light client: it verifies checkpoints, learns stake tables from epoch roots, and retains the
/// latest final blocks. The inheriting contract decides where the chain begins and when a stake table expires.
abstract contract Checkpoints is ILightClient, Arguments {
    using Words for BlockWords;

    error NotStarted();
    error UnknownEpoch(uint64 epoch);
    error TableExpired(uint64 epoch, uint64 expires);
    error NotNewer(uint64 height, uint64 finalizedHeight);
    error HeightOutsideEpoch(uint64 height, uint64 epoch);
    error RootSkipped(uint64 epoch, uint64 rootHeight);
    error NotTheRoot(uint64 height, uint64 rootHeight);
    error NotAnAncestor(uint64 height);
    error NothingToPost();
    error InvalidParameters();
    error ConsistencyProofRequired();
    error WrongPreviousBlock(uint64 finalizedHeight);
    error OldBlockTooSoon(uint256 allowedAt);

    /// @notice Emitted when a block becomes final on L1. `entry` is its index in the history.
    event Checkpoint(uint64 indexed height, bytes32 indexed blockHash, uint256 entry);
    /// @notice Emitted when an epoch's stake table becomes known: at the start, through the epoch root of two epochs
    /// earlier, or through a Resume.
    event EpochKnown(uint64 indexed epoch, bytes32 table, uint64 l1Block, uint64 expires);

    struct Epoch {
        bytes32 table; // The commitment to the stake table, or zero if it is unknown.
        uint64 l1Block; // The L1 block at which the stake was read.
        uint64 expires; // The last L1 block in which the table is valid.
    }

    /// @notice The number of final block hashes that the ring buffer retains. All entries are filled at the start, so
    /// that no checkpoint pays for a new storage slot.
    uint256 public constant HISTORY = 64;

    /// @dev The age in seconds above which a block is old. It is also the delay after an old checkpoint.
    uint256 private constant MAX_AGE = 300;

    /// @notice Shows that a checkpoint may be an opening (see `checkpoint`). Earlier light clients lack this function.
    bool public constant OPENINGS = true;

    bytes32 public immutable DOMAIN;

    /// @notice The contract that records the non-signers of certificates that are too large for one transaction.
    CertificateVerifier public immutable VERIFIER;

    // The fields of ChainParameters, which parameters() returns.
    uint64 private immutable EPOCH_BLOCKS;
    uint64 private immutable ROOT_LAG;
    uint64 private immutable BEACON_STEPS;
    uint64 internal immutable MIN_WEIGHT;
    uint64 private immutable MAX_PAYLOAD;
    uint32 private immutable DA_DRAWS;
    uint32 private immutable DA_PERCENT;

    /// @dev The light client's current position, packed into one storage slot.
    struct Head {
        uint64 height; // The height of the latest final block.
        uint64 due; // The epoch whose root must be posted next.
        uint64 expires; // The expiry of the stake table that proved it, copied here to save a storage read.
        uint48 l1Block; // The L1 block of the latest checkpoint, or zero before the start.
        uint16 entry; // The index of the latest final block in the history.
    }

    Head internal head;
    bytes32[HISTORY] internal history;
    mapping(uint64 epoch => Epoch) internal epochs;
    uint64 private oldBlockAllowedAt; // The Unix time from which a strict light client accepts any old block again.
    uint64 private oldStep; // The number of blocks by which the last old checkpoint advanced.

    constructor(bytes32 domain, ChainParameters memory p) {
        // These are the same bounds as for Params in core/types.
        require(
            p.epochBlocks >= 16 && p.epochBlocks <= 16_384 && p.rootLag != 0 && p.rootLag <= 1 << 32,
            InvalidParameters()
        );
        require(
            p.beaconSteps != 0 && p.beaconSteps <= 1 << 40 && p.minWeight != 0 && p.minWeight <= 1 << 62,
            InvalidParameters()
        );
        require(p.maxPayload != 0 && p.maxPayload <= 1 << 30, InvalidParameters());
        require(p.daDraws != 0 && p.daDraws <= 1024 && p.daPercent > 50 && p.daPercent <= 100, InvalidParameters());
        DOMAIN = domain;
        VERIFIER = new CertificateVerifier();
        (EPOCH_BLOCKS, ROOT_LAG, BEACON_STEPS) = (p.epochBlocks, p.rootLag, p.beaconSteps);
        (MIN_WEIGHT, MAX_PAYLOAD, DA_DRAWS, DA_PERCENT) = (p.minWeight, p.maxPayload, p.daDraws, p.daPercent);
    }

    // ---- Checkpoints ----

    /// @notice Returns whether every checkpoint must prove that it extends the previous one. If so, only `extend` posts
    /// checkpoints. If not, a quorum can make the contract report two different blocks as final at one height.
    function STRICT() public pure virtual returns (bool) {
        // solhint-disable-previous-line func-name-mixedcase
        return false;
    }

    /// @notice Is like `checkpoints`, and also verifies that each checkpoint extends the one before it. In a
    /// strict light client, a call whose last block is over 5 minutes old must post an epoch root, come at least 5
    /// minutes after the last such call, or advance at least twice as far as that one did.
    /// @param previous The latest final block.
    /// @param paths For each checkpoint, the Merkle path of the final block before it, in the tree of its `parent`.
    function extend(Commit[] calldata list, BlockWords calldata previous, bytes32[][] calldata paths) external {
        require(list.length != 0, NothingToPost());
        require(paths.length == list.length, ConsistencyProofRequired());
        checkLatest(previous);
        (uint64 due, uint64 from) = (head.due, head.height);
        for (uint256 i = 0; i < list.length; ++i) {
            Commit calldata c = list[i];
            advance(c.child, c.parent, c.certificate, c.roots);
            Finality.checkExtends(c.parent, previous, paths[i]);
            previous = c.parent;
        }
        if (STRICT() && head.due == due && previous.timestampMs / 1000 + MAX_AGE < block.timestamp) {
            spaceOldBlocks(previous.height - from);
        }
    }

    /// @dev Every checkpoint invalidates the consistency proofs of the pending ones, so a series of old blocks could
    /// keep all recent ones out. The delay is in seconds, because a second chain has a different block time. A longer
    /// step needs no delay, because small steps could otherwise hold back a halted chain, whose blocks are all old.
    function spaceOldBlocks(uint64 step) private {
        require(block.timestamp >= oldBlockAllowedAt || step / 2 >= oldStep, OldBlockTooSoon(oldBlockAllowedAt));
        (oldBlockAllowedAt, oldStep) = (uint64(block.timestamp + MAX_AGE), step);
    }

    /// @dev Reverts unless this is the latest final block.
    function checkLatest(BlockWords calldata previous) internal view {
        require(previous.hash() == history[head.entry], WrongPreviousBlock(head.height));
    }

    /// @notice Finalizes `parent`. The certificate must show that a quorum of the child's epoch voted for `child`. That
    /// block either follows `parent` in the next view of the same steady era, or opens the next epoch (Rule R15). It
    /// reverts if this would skip an epoch root. Use `checkpoints` in that case.
    function checkpoint(BlockWords calldata child, BlockWords calldata parent, Quorum.Certificate calldata certificate)
        external
    {
        require(!STRICT(), ConsistencyProofRequired());
        Ancestor[] calldata none;
        // The optimizer copies `advance` for constant arguments, which would exceed the limit on the code size. It
        // cannot tell that `zero` is a constant.
        assembly ("memory-safe") {
            let zero := iszero(calldatasize())
            none.offset := zero
            none.length := zero
            child := add(child, zero)
            parent := add(parent, zero)
        }
        advance(child, parent, certificate, none);
    }

    /// @notice Posts several checkpoints in ascending order, each with the epoch roots before it that have not been
    /// posted yet. If the child of an epoch root skipped a view, this finalizes the root through a later block.
    function checkpoints(Commit[] calldata list) external {
        require(!STRICT(), ConsistencyProofRequired());
        require(list.length != 0, NothingToPost());
        for (uint256 i = 0; i < list.length; ++i) {
            Commit calldata c = list[i];
            advance(c.child, c.parent, c.certificate, c.roots);
        }
    }

    function advance(
        BlockWords calldata child,
        BlockWords calldata parent,
        Quorum.Certificate calldata certificate,
        Ancestor[] calldata roots
    ) private {
        bytes32 parentHash = parent.hash();
        (uint64 height, uint64 epoch) = (parent.height, child.slot.epoch); // The child's committee signs.
        if (epoch == parent.slot.epoch) {
            Finality.checkCommit(child, parent, parentHash);
        } else {
            require(epochOf(child.height) == epoch, Finality.EpochMismatch());
            Finality.checkOpening(child, parent, parentHash);
        }
        Head memory h = head;
        require(height > h.height, NotNewer(height, h.height));
        require(epochOf(height) == parent.slot.epoch, HeightOutsideEpoch(height, parent.slot.epoch));
        bytes32 table = epochs[epoch].table;
        require(table != 0, UnknownEpoch(epoch));
        if (epochOf(h.height) != epoch) h.expires = epochs[epoch].expires;
        require(clock() <= h.expires, TableExpired(epoch, h.expires));
        bytes32 digest =
            Statements.vote(DOMAIN, Statements.hash(child.slot), child.hash(), Statements.rankOf(child.justify));
        verifyQuorum(certificate, table, digest);

        h.due = learn(parent, h.due, roots);
        h.height = height;
        append(h, parentHash);
        emit Checkpoint(height, parentHash, h.entry);
    }

    /// @dev Reverts unless a quorum of the stake table with this commitment has signed the digest.
    function verifyQuorum(Quorum.Certificate calldata c, bytes32 table, bytes32 digest) internal view {
        Quorum.checkTable(c, table);
        // Most checkpoints have no non-signers, so the lengths of `nonSigners` and `proof` are read without bounds
        // checks. A malformed certificate that appears to have none must still be signed by the whole table.
        uint256 lengths;
        assembly ("memory-safe") {
            let listed := calldataload(add(c, calldataload(add(c, 0xa0))))
            lengths := or(listed, calldataload(add(c, calldataload(add(c, 0xc0)))))
        }
        uint256 missing = 0;
        G1Point memory absent;
        if (lengths != 0) {
            (missing, absent) = Quorum.isRecorded(c) ? VERIFIER.sumOf(table, c.table.n, c.proof) : Quorum.nonSigners(c);
        }
        Quorum.verifySigners(c, missing, absent, Quorum.threshold(c.table.total), digest);
    }

    /// @dev Makes a block the first final block of this contract. The tables of its epoch and the next must be known.
    function begin(uint64 height, bytes32 blockHash) internal {
        for (uint256 i = 0; i < HISTORY; ++i) {
            history[i] = blockHash;
        }
        uint64 epoch = epochOf(height);
        head =
            Head({height: height, due: epoch, expires: epochs[epoch].expires, l1Block: uint48(block.number), entry: 0});
    }

    /// @dev Records a block of height `h.height` as the latest final block.
    function append(Head memory h, bytes32 blockHash) internal {
        h.l1Block = uint48(block.number);
        unchecked {
            h.entry = uint16((h.entry + 1) % HISTORY);
        }
        history[h.entry] = blockHash;
        head = h;
    }

    // ---- Epochs ----

    /// @dev Stores the stake tables named by the epoch roots up to and including the newly finalized block `top`. It
    /// reverts if a root is missing, and returns the epoch whose root is due next.
    function learn(BlockWords calldata top, uint64 due, Ancestor[] calldata roots) private returns (uint64) {
        for (uint256 i = 0; i < roots.length; ++i) {
            BlockWords calldata words = roots[i].words;
            require(words.height == rootOf(due) && words.height < top.height, NotTheRoot(words.height, rootOf(due)));
            bytes32 hash = words.hash();
            bool below = roots[i].path.length == 0
                ? Finality.descends(top, roots[i].between, hash)
                : Finality.inTree(top, words.height, hash, roots[i].path);
            require(below, NotAnAncestor(words.height));
            learnFrom(words, due++);
        }
        uint64 next = rootOf(due);
        if (top.height == next) learnFrom(top, due++);
        else require(top.height < next, RootSkipped(due, next));
        return due;
    }

    /// @dev Stores the stake table of epoch e+2 from the root of epoch e. A root names no table if the minimum weight
    /// was not reached. In that case, the table of epoch e+1 is reused and keeps its expiry.
    function learnFrom(BlockWords calldata root, uint64 epoch) private {
        if (root.nextTable == 0) {
            Epoch memory kept = epochs[epoch + 1];
            setEpoch(epoch + 2, kept.table, kept.l1Block, kept.expires);
            return;
        }
        setEpoch(epoch + 2, root.nextTable, root.l1Number, expiryOf(root, epoch));
    }

    function setEpoch(uint64 epoch, bytes32 table, uint64 l1Block, uint64 expires) internal {
        epochs[epoch] = Epoch({table: table, l1Block: l1Block, expires: expires});
        emit EpochKnown(epoch, table, l1Block, expires);
    }

    /// @dev Returns the current time, in the unit in which stake tables expire.
    function clock() internal view virtual returns (uint64);

    /// @dev Returns the expiry of the stake table that the root of `epoch` names. It may revert to reject the root.
    function expiryOf(BlockWords calldata root, uint64 epoch) internal virtual returns (uint64);

    function epochOf(uint64 height) internal view returns (uint64) {
        return Epochs.epochOf(height, EPOCH_BLOCKS);
    }

    function rootOf(uint64 epoch) internal view returns (uint64) {
        return Epochs.rootOf(epoch, EPOCH_BLOCKS);
    }

    // ---- Views ----

    /// @inheritdoc ILightClient
    function finalized() external view returns (uint64 height, bytes32 blockHash, uint64 epoch, uint64 l1Block) {
        Head memory h = head;
        require(h.l1Block != 0, NotStarted());
        return (h.height, history[h.entry], epochOf(h.height), h.l1Block);
    }

    /// @inheritdoc ILightClient
    function verifyBlock(uint64 height, bytes32 blockHash, BlockProof calldata proof) external view returns (bool) {
        bytes32 anchor = proof.anchor.hash();
        if (proof.entry >= HISTORY || history[proof.entry] != anchor) return false;
        if (height == proof.anchor.height && blockHash == anchor) return true;
        return Finality.inTree(proof.anchor, height, blockHash, proof.path);
    }

    /// @inheritdoc ILightClient
    function isLagging(uint256 l1Blocks) external view returns (bool) {
        require(head.l1Block != 0, NotStarted());
        return block.number - head.l1Block > l1Blocks;
    }

    /// @inheritdoc ILightClient
    function currentEpoch() external view returns (uint64) {
        return epochOf(head.height);
    }

    /// @inheritdoc ILightClient
    function epochAge(uint64 epoch) public view virtual returns (bool known, uint64 l1Block, uint64 expires) {
        Epoch storage e = epochs[epoch];
        if (e.table != 0) return (true, e.l1Block, e.expires);
        return (false, 0, head.l1Block == 0 || epoch > head.due + 1 ? type(uint64).max : 0);
    }

    /// @inheritdoc ILightClient
    function parameters() public view returns (ChainParameters memory) {
        return ChainParameters({
            epochBlocks: EPOCH_BLOCKS,
            rootLag: ROOT_LAG,
            beaconSteps: BEACON_STEPS,
            minWeight: MIN_WEIGHT,
            maxPayload: MAX_PAYLOAD,
            daDraws: DA_DRAWS,
            daPercent: DA_PERCENT
        });
    }

    /// @notice Returns the epoch whose root must be posted next, and the root's height. No later block can be finalized
    /// on L1 without that root.
    function nextRoot() external view returns (uint64 epoch, uint64 height) {
        return (head.due, rootOf(head.due));
    }

    /// @inheritdoc ILightClient
    function tableOf(uint64 epoch) public view virtual returns (bytes32) {
        return epochs[epoch].table;
    }

    /// @notice Returns the block hash at an index of the history. The Checkpoint and Resumed events give the index.
    function historyEntry(uint256 entry) external view returns (bytes32) {
        return history[entry];
    }
}

// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Ownable} from "@openzeppelin/contracts/access/Ownable.sol";
import {
    IAllocationManager,
    IDelegationManager,
    IKeyRegistrar,
    OperatorSet,
    G1Point,
    G2Point
} from "./interfaces/EigenLayer.sol";
import {IEspressoAVS} from "./interfaces/IEspressoAVS.sol";
import {ILightClient} from "./interfaces/ILightClient.sol";
import {BN254} from "./lib/BN254.sol";
import {Epochs} from "./lib/Epochs.sol";
import {Finality} from "./lib/Finality.sol";
import {L1History} from "./lib/L1History.sol";
import {Quorum} from "./lib/Quorum.sol";
import {StakeTable} from "./lib/StakeTable.sol";
import {Statements} from "./lib/Statements.sol";
import {BlockWords, Words} from "./lib/Words.sol";

/// @title LightClient
/// @notice Records on L1 which sequencer blocks are final. Anyone can post a checkpoint, which is accepted if a quorum
/// of the epoch's stake table has signed it.
/// @dev The contract is not upgradeable. The owner's only power is to start it once, from a snapshot of the operator
/// set that anyone can reconstruct from the events. Invalid input reverts with a custom error.
contract LightClient is ILightClient, Ownable {
    using StakeTable for StakeTable.Frontier;
    using Words for BlockWords;

    error NoOperators();
    error AlreadyMarked(address operator);
    error NotMember(address operator);
    error TooManyMembers();
    error KeyMissing(address operator);
    error SnapshotNotSealed(uint256 counted, uint256 members);
    error SnapshotExpired(uint256 openedAt);
    error AlreadyStarted();
    error NotStarted();
    error StakeTooLow(uint64 total, uint64 wanted);
    error UnknownEpoch(uint64 epoch);
    error TableExpired(uint64 epoch, uint64 expires);
    error NotNewer(uint64 height, uint64 finalizedHeight);
    error HeightOutsideEpoch(uint64 height, uint64 epoch);
    error RootSkipped(uint64 epoch, uint64 rootHeight);
    error NotTheRoot(uint64 height, uint64 rootHeight);
    error NotAnAncestor(uint64 height);
    error NothingToPost();
    error InvalidParameters();
    error NotExpired(uint64 epoch, uint64 expires);

    /// @notice Emitted for each row of a snapshot. The events of a sealed snapshot make up its stake table.
    event MemberRead(
        uint256 indexed snapshotId,
        uint32 indexed index,
        address indexed operator,
        G1Point g1,
        G2Point g2,
        uint64 weight
    );
    event SnapshotOpened(uint256 indexed snapshotId);
    event SnapshotSealed(uint256 indexed snapshotId, StakeTable.Table table);
    event Started(
        bytes32 indexed genesis,
        uint256 indexed snapshotId,
        bytes32 table,
        bytes32 seed,
        uint64 l1Number,
        bytes32 l1Hash,
        uint64 timestampMs
    );
    /// @notice Emitted when a block becomes final on L1. `entry` is its index in the history.
    event Checkpoint(uint64 indexed height, bytes32 indexed blockHash, uint256 entry);
    /// @notice Emitted when an epoch's stake table becomes known: at the start, through the epoch root of two epochs
    /// earlier, or through a Resume.
    event EpochKnown(uint64 indexed epoch, bytes32 table, uint64 l1Block, uint64 expires);
    /// @notice Emitted when a quorum of a snapshot has restarted the light client at a block.
    event Resumed(
        uint64 indexed epoch, uint64 indexed height, bytes32 indexed blockHash, uint256 snapshotId, uint256 entry
    );

    /// @dev An epoch root with the proof that it is an ancestor of a final block. The proof is a path in the final
    /// block's block tree or, if `path` is empty, the chain of blocks between the two.
    struct Ancestor {
        BlockWords words;
        bytes32[] path; // The Merkle path, starting at the leaf.
        BlockWords[] between; // The blocks strictly between the two, highest first.
    }

    /// @dev One checkpoint in a batch. It finalizes `parent`. `roots` lists the epoch roots before `parent` that have
    /// not been posted yet, oldest first.
    struct Commit {
        BlockWords child;
        BlockWords parent;
        Quorum.Certificate certificate;
        Ancestor[] roots;
    }

    /// @dev The fields of a Resume statement, in the order of its EIP-712 type (docs/protocol.md, section 2).
    struct Resumption {
        uint64 epoch;
        uint64 height;
        bytes32 blockHash;
        bytes32 treeRoot;
        bytes32 table;
        bytes32 nextTable;
        uint64 l1Number;
        bytes32 l1Hash;
    }

    struct Epoch {
        bytes32 table; // The commitment to the stake table, or zero if it is unknown.
        uint64 l1Block; // The L1 block at which the stake was read.
        uint64 expires; // The last L1 block in which the table is valid.
    }

    struct Snapshot {
        uint64 openedAt; // The L1 block in which the snapshot was opened, or zero if none is open.
        uint64 total;
        uint32 marked; // The number of members processed so far, including those without weight.
        uint32 members; // The size of the operator set when the snapshot was opened.
        uint64 joins; // With `leaves`, the result of EspressoAVS.memberships when the snapshot was opened.
        uint64 leaves;
        G1Point key; // The sum of the G1 keys of all rows so far.
        StakeTable.Frontier rows;
    }

    /// @notice The number of final block hashes that the ring buffer retains. `start` fills all entries, so that no
    /// checkpoint pays for a new storage slot.
    uint256 public constant HISTORY = 64;

    /// @notice A snapshot must be sealed and used within this number of L1 blocks.
    uint256 public constant SNAPSHOT_BLOCKS = 256;

    /// @notice The consensus protocol version of epochs 0 and 1 (core/types/protocol.go). Block headers determine the
    /// version of later epochs.
    uint16 public constant PROTOCOL = 3;

    address public immutable AVS;
    IAllocationManager public immutable ALLOCATION_MANAGER;
    IDelegationManager public immutable DELEGATION_MANAGER;
    IKeyRegistrar public immutable KEY_REGISTRAR;
    bytes32 public immutable DOMAIN;

    // The fields of ChainParameters, which parameters() returns.
    uint64 private immutable EPOCH_BLOCKS;
    uint64 private immutable ROOT_LAG;
    uint64 private immutable BEACON_STEPS;
    uint64 private immutable MIN_WEIGHT;
    uint64 private immutable MAX_PAYLOAD;
    uint32 private immutable DA_DRAWS;
    uint32 private immutable DA_PERCENT;

    /// @dev The light client's current position, packed into one storage slot.
    struct Head {
        uint64 height; // The height of the latest final block.
        uint64 due; // The epoch whose root must be posted next.
        uint64 expires; // The expiry of that block's stake table, copied here to save a storage read.
        uint48 l1Block; // The L1 block of the latest checkpoint, or zero before the start.
        uint16 entry; // The index of the latest final block in the history.
    }

    Head private head;
    bytes32[HISTORY] private history;
    mapping(uint64 epoch => Epoch) private epochs;

    uint256 private snapshotId;
    Snapshot private open;
    mapping(address operator => uint256) private markedIn;
    StakeTable.Table private candidate; // The most recently sealed snapshot.
    uint256 private candidateId;
    uint64 private candidateBlock; // The L1 block in which that snapshot was opened.
    uint64 private minimumTotal; // The minimum total weight of a snapshot for a start or a Resume.

    constructor(
        address avs,
        IAllocationManager allocationManager,
        IDelegationManager delegationManager,
        IKeyRegistrar keyRegistrar,
        ChainParameters memory p,
        address owner
    ) Ownable(owner) {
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
        AVS = avs;
        ALLOCATION_MANAGER = allocationManager;
        DELEGATION_MANAGER = delegationManager;
        KEY_REGISTRAR = keyRegistrar;
        DOMAIN = Statements.separator(block.chainid, avs);
        (EPOCH_BLOCKS, ROOT_LAG, BEACON_STEPS) = (p.epochBlocks, p.rootLag, p.beaconSteps);
        (MIN_WEIGHT, MAX_PAYLOAD, DA_DRAWS, DA_PERCENT) = (p.minWeight, p.maxPayload, p.daDraws, p.daPercent);
    }

    // ---- Snapshot of operator set 0 ----

    /// @notice Adds a batch of members of operator set 0 to the snapshot, with their current key and slashable stake.
    /// The first batch opens the snapshot, and it is sealed once every member has been processed. Members without
    /// weight are counted, but get no row in the stake table. Anyone can call it.
    /// @dev Every operator that was a member at the opening or has joined since must be processed. This includes
    /// operators that have left in the meantime, whose stake remains slashable for longer than a table is valid.
    /// Operators that were already processed are skipped. An attacker therefore cannot stall a snapshot by leaving or
    /// by front-running a batch with one of its members, and cannot seal a snapshot that omits a member.
    function snapshot(address[] calldata operators) external {
        require(operators.length != 0, NoOperators());
        OperatorSet memory set = OperatorSet(AVS, 0);
        (uint64 joins, uint64 leaves) = IEspressoAVS(AVS).memberships();
        if (open.openedAt == 0 || block.number > open.openedAt + SNAPSHOT_BLOCKS) openSnapshot(set, joins, leaves);
        uint64[] memory stake = IEspressoAVS(AVS).weights(operators);
        (G1Point memory key, uint64 total) = (open.key, open.total);
        uint32 marked = 0;
        for (uint256 i = 0; i < operators.length; ++i) {
            if (markedIn[operators[i]] == snapshotId) continue;
            mark(set, operators[i]);
            ++marked;
            if (stake[i] == 0) continue;
            key = BN254.add(key, read(set, operators[i], stake[i]));
            total += stake[i];
        }
        require(marked != 0, AlreadyMarked(operators[0]));
        (open.key, open.total) = (key, total);
        open.marked += marked;
        if (open.marked == open.members + (joins - open.joins)) seal();
    }

    function openSnapshot(OperatorSet memory set, uint64 joins, uint64 leaves) private {
        ++snapshotId;
        // The old peaks need not be cleared, because peaks beyond the row count are never read.
        (open.openedAt, open.total, open.marked, open.rows.count) = (uint64(block.number), 0, 0, 0);
        (open.members, open.joins, open.leaves) = (uint32(ALLOCATION_MANAGER.getMemberCount(set)), joins, leaves);
        open.key = G1Point(0, 0);
        emit SnapshotOpened(snapshotId);
    }

    function mark(OperatorSet memory set, address operator) private {
        require(
            ALLOCATION_MANAGER.isMemberOfOperatorSet(operator, set)
                || IEspressoAVS(AVS).leaving(operator) > open.leaves,
            NotMember(operator)
        );
        markedIn[operator] = snapshotId;
    }

    function read(OperatorSet memory set, address operator, uint64 weight) private returns (G1Point memory) {
        (G1Point memory g1, G2Point memory g2) = KEY_REGISTRAR.getBN254Key(set, operator);
        require(g1.X != 0 || g1.Y != 0, KeyMissing(operator));
        uint32 index = open.rows.count;
        require(index < StakeTable.MAX_MEMBERS, TooManyMembers());
        open.rows.append(StakeTable.leaf(index, operator, weight, g1));
        emit MemberRead(snapshotId, index, operator, g1, g2, weight);
        return g1;
    }

    function seal() private {
        uint32 n = open.rows.count;
        require(n != 0, StakeTooLow(0, 1));
        candidate = StakeTable.Table({root: open.rows.root(), n: n, total: open.total, key: open.key});
        (candidateId, candidateBlock, open.openedAt) = (snapshotId, open.openedAt, 0);
        emit SnapshotSealed(snapshotId, candidate);
    }

    // ---- Start ----

    /// @notice Starts the light client. The sealed snapshot becomes the stake table of epochs 0 and 1, and the genesis
    /// block is created and finalized. Only the owner can call it, and only once.
    /// @param minTotal The minimum total weight of the snapshot, in gwei.
    function start(uint64 minTotal) external onlyOwner {
        require(history[0] == 0, AlreadyStarted());
        StakeTable.Table memory table = candidate;
        require(table.n != 0, SnapshotNotSealed(open.marked, ALLOCATION_MANAGER.getMemberCount(OperatorSet(AVS, 0))));
        require(block.number <= candidateBlock + SNAPSHOT_BLOCKS, SnapshotExpired(candidateBlock));
        if (minTotal < MIN_WEIGHT) minTotal = MIN_WEIGHT;
        require(table.total >= minTotal, StakeTooLow(table.total, minTotal));
        minimumTotal = minTotal;
        bytes32 commitment = StakeTable.commitment(table);
        know(0, commitment, candidateBlock);
        know(1, commitment, candidateBlock);
        bytes32 genesis = blockZero(commitment);
        for (uint256 i = 0; i < HISTORY; ++i) {
            history[i] = genesis;
        }
        head = Head({height: 0, due: 0, expires: epochs[0].expires, l1Block: uint48(block.number), entry: 0});
    }

    function blockZero(bytes32 table) private returns (bytes32 genesis) {
        uint64 number = uint64(block.number - 1);
        bytes32 l1Hash = blockhash(number);
        uint64 timestampMs = uint64(block.timestamp * 1000);
        genesis = Words.genesis(number, l1Hash, timestampMs, table);
        emit Started(genesis, candidateId, table, keccak256(abi.encode(l1Hash, table)), number, l1Hash, timestampMs);
    }

    // ---- Checkpoints ----

    /// @notice Finalizes `parent`. The certificate must show that a quorum of the epoch's stake table voted for
    /// `child`, which is justified by `parent` and follows it in the next view of the same steady era (the
    /// one-certificate form of Rule R6). It reverts if this would skip an epoch root. Use `checkpoints` in that case.
    function checkpoint(BlockWords calldata child, BlockWords calldata parent, Quorum.Certificate calldata certificate)
        external
    {
        Ancestor[] calldata none;
        assembly ("memory-safe") {
            none.offset := 0
            none.length := 0
        }
        advance(child, parent, certificate, none);
    }

    /// @notice Posts several checkpoints in ascending order, each with the epoch roots before it that have not been
    /// posted yet. If the child of an epoch root skipped a view, this finalizes the root through a later block.
    function checkpoints(Commit[] calldata list) external {
        require(list.length != 0, NothingToPost());
        for (uint256 i = 0; i < list.length; ++i) {
            advance(list[i].child, list[i].parent, list[i].certificate, list[i].roots);
        }
    }

    function advance(
        BlockWords calldata child,
        BlockWords calldata parent,
        Quorum.Certificate calldata certificate,
        Ancestor[] calldata roots
    ) private {
        bytes32 parentHash = parent.hash();
        Finality.checkCommit(child, parent, parentHash);
        (uint64 height, uint64 epoch) = (parent.height, parent.slot.epoch);
        Head memory h = head;
        require(height > h.height, NotNewer(height, h.height));
        require(epochOf(height) == epoch, HeightOutsideEpoch(height, epoch));
        bytes32 table = epochs[epoch].table;
        require(table != 0, UnknownEpoch(epoch));
        if (epochOf(h.height) != epoch) h.expires = epochs[epoch].expires;
        require(block.number <= h.expires, TableExpired(epoch, h.expires));
        // The vote's justify is the parent's rank, because checkCommit has verified that the child carries it.
        bytes32 digest =
            Statements.vote(DOMAIN, Statements.hash(child.slot), child.hash(), Statements.rankOf(parent.slot));
        Quorum.verify(certificate, table, Quorum.threshold(certificate.table.total), digest);

        h.due = learn(parent, h.due, roots);
        h.height = height;
        append(h, parentHash);
        emit Checkpoint(height, parentHash, h.entry);
    }

    /// @dev Records a block of height `h.height` as the latest final block.
    function append(Head memory h, bytes32 blockHash) private {
        h.l1Block = uint48(block.number);
        h.entry = uint16((h.entry + 1) % HISTORY);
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
            epochs[epoch + 2] = kept;
            emit EpochKnown(epoch + 2, kept.table, kept.l1Block, kept.expires);
            return;
        }
        L1History.check(root.l1Number, root.l1Hash);
        know(epoch + 2, root.nextTable, root.l1Number);
    }

    function know(uint64 epoch, bytes32 table, uint64 l1Block) private {
        uint64 expires = l1Block + uint64(window() / 2);
        epochs[epoch] = Epoch({table: table, l1Block: l1Block, expires: expires});
        emit EpochKnown(epoch, table, l1Block, expires);
    }

    /// @inheritdoc ILightClient
    function window() public view returns (uint256) {
        uint256 deallocation = ALLOCATION_MANAGER.DEALLOCATION_DELAY();
        uint256 withdrawal = DELEGATION_MANAGER.minWithdrawalDelayBlocks();
        return deallocation < withdrawal ? deallocation : withdrawal;
    }

    function epochOf(uint64 height) private view returns (uint64) {
        return Epochs.epochOf(height, EPOCH_BLOCKS);
    }

    function rootOf(uint64 epoch) private view returns (uint64) {
        return Epochs.rootOf(epoch, EPOCH_BLOCKS);
    }

    // ---- Recovery ----

    /// @notice Restarts the light client after all stake tables have expired. A quorum of the sealed snapshot must sign
    /// the block to continue from, and the stake tables of its epoch and the next. Those tables must have been read at
    /// an L1 block whose hash is still available on L1. Anyone can call it.
    function resume(Resumption calldata r, Quorum.Certificate calldata certificate) external {
        Head memory h = head;
        require(h.l1Block != 0, NotStarted());
        uint64 newest = h.due + 1;
        require(block.number > epochs[newest].expires, NotExpired(newest, epochs[newest].expires));
        require(
            r.height > h.height || (r.height == h.height && r.blockHash == history[h.entry]),
            NotNewer(r.height, h.height)
        );
        require(epochOf(r.height) == r.epoch, HeightOutsideEpoch(r.height, r.epoch));
        require(r.table != 0 && r.nextTable != 0 && r.blockHash != 0, UnknownEpoch(r.epoch));
        L1History.recent(r.l1Number, r.l1Hash);
        verifyResumption(r, certificate);

        know(r.epoch, r.table, r.l1Number);
        know(r.epoch + 1, r.nextTable, r.l1Number);
        (h.height, h.due, h.expires) = (r.height, r.epoch, epochs[r.epoch].expires);
        append(h, r.blockHash);
        emit Resumed(r.epoch, r.height, r.blockHash, candidateId, h.entry);
    }

    function verifyResumption(Resumption calldata r, Quorum.Certificate calldata certificate) private view {
        StakeTable.Table memory table = candidate;
        require(block.number <= candidateBlock + SNAPSHOT_BLOCKS, SnapshotExpired(candidateBlock));
        require(table.total >= minimumTotal, StakeTooLow(table.total, minimumTotal));
        bytes32[8] calldata words;
        assembly ("memory-safe") {
            words := r
        }
        Quorum.verify(
            certificate, StakeTable.commitment(table), Quorum.threshold(table.total), Statements.resume(DOMAIN, words)
        );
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
    function epochAge(uint64 epoch) external view returns (bool known, uint64 l1Block, uint64 expires) {
        Epoch storage e = epochs[epoch];
        if (e.table != 0) return (true, e.l1Block, e.expires);
        return (false, 0, head.l1Block == 0 || epoch > head.due + 1 ? type(uint64).max : 0);
    }

    /// @inheritdoc ILightClient
    function parameters() external view returns (ChainParameters memory) {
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
    function tableOf(uint64 epoch) external view returns (bytes32) {
        return epochs[epoch].table;
    }

    /// @notice Returns the most recently sealed snapshot: its ID, the L1 block in which it was opened, and its table.
    function sealedSnapshot() external view returns (uint256 id, uint64 l1Block, StakeTable.Table memory table) {
        return (candidateId, candidateBlock, candidate);
    }

    /// @notice Returns the block hash at an index of the history. The Checkpoint and Resumed events give the index.
    function historyEntry(uint256 entry) external view returns (bytes32) {
        return history[entry];
    }

    /// @notice Returns the latest snapshot's ID, the L1 block in which it was opened, and the number of members
    /// processed so far. `openedAt` is zero if no snapshot is open.
    function openSnapshotState() external view returns (uint256 id, uint64 openedAt, uint32 marked) {
        return (snapshotId, open.openedAt, open.marked);
    }
}

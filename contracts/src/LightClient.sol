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
import {Finality} from "./lib/Finality.sol";
import {L1History} from "./lib/L1History.sol";
import {Quorum} from "./lib/Quorum.sol";
import {StakeTable} from "./lib/StakeTable.sol";
import {Statements} from "./lib/Statements.sol";
import {BlockWords, Words} from "./lib/Words.sol";
import {Checkpoints} from "./light/Checkpoints.sol";

/// @title LightClient
/// @notice Records on L1 which sequencer blocks are final. Anyone can post a checkpoint, which is accepted if a quorum
/// of the epoch's stake table has signed it.
/// @dev The contract is not upgradeable. The owner's only power is to start it once. It either starts a new chain from
/// a snapshot of the operator set that anyone can reconstruct from the events, or takes over a running chain from
/// another light client. Invalid input reverts with a custom error.
contract LightClient is Checkpoints, Ownable {
    using StakeTable for StakeTable.Frontier;

    error NoOperators();
    error AlreadyMarked(address operator);
    error NotMember(address operator);
    error TooManyMembers();
    error KeyMissing(address operator);
    error SnapshotNotSealed(uint256 counted, uint256 members);
    error SnapshotExpired(uint256 openedAt);
    error AlreadyStarted();
    error StakeTooLow(uint64 total, uint64 wanted);
    error NotExpired(uint64 epoch, uint64 expires);
    error WrongPredecessor(address predecessor);
    error InvalidAnchor();
    error TableChanged(uint64 epoch);
    error OlderL1Block(uint64 number, uint64 previous);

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
    /// @notice Emitted when a quorum of a snapshot has restarted the light client at a block.
    event Resumed(
        uint64 indexed epoch, uint64 indexed height, bytes32 indexed blockHash, uint256 snapshotId, uint256 entry
    );
    /// @notice Emitted when this contract takes over a running chain at a block. `entry` is its index in the history.
    event TookOver(address indexed predecessor, uint64 indexed height, bytes32 indexed blockHash, uint256 entry);

    /// @dev The fields of a Resume statement, in the order of its EIP-712 type (docs/internals/protocol.md, section 2).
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

    /// @dev The final block at which `takeOverAt` starts, with the stake tables of its epoch and the next.
    struct Anchor {
        uint64 height;
        bytes32 blockHash;
        bytes32 table;
        uint64 tableL1Block; // The L1 block at which the stake of `table` was read.
        bytes32 nextTable;
        uint64 nextTableL1Block;
        uint64 trustedEpochs; // The predecessor's stake tables are used for the epochs below this one.
    }

    /// @dev Describes the takeover. All fields are zero if this contract started the chain.
    struct Succession {
        LightClient predecessor;
        uint64 trustedEpochs; // The stake tables of the epochs below this one are read from the predecessor.
        uint16 protocol; // The protocol version with which the chain started.
        uint64 height;
        uint64 l1Block;
    }

    /// @dev A Resume or a takeover, which skips the epochs below `epoch` whose stake tables are unknown.
    struct Skip {
        uint64 epoch;
        uint64 l1Block;
    }

    /// @dev Identifies the latest sealed snapshot with a given stake table.
    struct Seal {
        uint64 id;
        uint64 openedAt;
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

    /// @notice A snapshot must be sealed and used within this number of L1 blocks.
    uint256 public constant SNAPSHOT_BLOCKS = 256;

    address public immutable AVS;
    IAllocationManager public immutable ALLOCATION_MANAGER;
    IDelegationManager public immutable DELEGATION_MANAGER;
    IKeyRegistrar public immutable KEY_REGISTRAR;

    uint256 private snapshotId;
    Snapshot private open;
    mapping(address operator => uint256) private markedIn;
    StakeTable.Table private candidate; // The most recently sealed snapshot.
    uint256 private candidateId;
    uint64 private candidateBlock; // The L1 block in which that snapshot was opened.
    uint64 private minimumTotal; // The minimum total weight of a snapshot for a start or a Resume.
    mapping(bytes32 table => Seal) private seals;
    Succession private succession;
    Skip[] private skips; // Oldest first.

    constructor(
        address avs,
        IAllocationManager allocationManager,
        IDelegationManager delegationManager,
        IKeyRegistrar keyRegistrar,
        ChainParameters memory p,
        address owner
    ) Checkpoints(Statements.separator(block.chainid, avs), p) Ownable(owner) {
        AVS = avs;
        ALLOCATION_MANAGER = allocationManager;
        DELEGATION_MANAGER = delegationManager;
        KEY_REGISTRAR = keyRegistrar;
    }

    // ---- Snapshot of operator set 0 ----

    /// @notice Adds a batch of members of operator set 0 to the snapshot, with their current key and slashable stake.
    /// The first batch opens the snapshot, and it is sealed once every member has been processed. Members without
    /// weight are counted, but get no row in the stake table. Anyone can call it.
    /// @dev Every operator that was a member at the opening or has joined since must be processed. This includes
    /// operators that have left in the meantime, which have no weight.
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
        seals[StakeTable.commitment(candidate)] = Seal(uint64(snapshotId), open.openedAt);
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
        // The first epoch root may name the genesis block's L1 block, so these tables must not be newer than that.
        uint64 readAt = candidateBlock < block.number ? candidateBlock : candidateBlock - 1;
        know(0, commitment, readAt);
        know(1, commitment, readAt);
        begin(0, blockZero(commitment));
    }

    function blockZero(bytes32 table) private returns (bytes32 genesis) {
        uint64 number = uint64(block.number - 1);
        bytes32 l1Hash = blockhash(number);
        uint64 timestampMs = uint64(block.timestamp * 1000);
        genesis = Words.genesis(number, l1Hash, timestampMs, table);
        emit Started(genesis, candidateId, table, keccak256(abi.encode(l1Hash, table)), number, l1Hash, timestampMs);
    }

    // ---- Takeover ----

    /// @notice Takes over a running chain at the predecessor's latest final block. It copies the history and the
    /// current stake tables, so checkpoints and block proofs for the predecessor are also valid here. It does not count
    /// as a checkpoint for `isLagging`. Only the owner can call it, once and instead of `start`.
    /// @dev This trusts the predecessor's state at the time of the call. Use `takeOverAt` if that state may be wrong.
    /// @param minTotal The minimum total weight of a snapshot for a Resume, in gwei.
    function takeOver(LightClient from, uint64 minTotal) external onlyOwner {
        (uint64 height, bytes32 blockHash, uint64 epoch, uint64 l1Block) = from.finalized();
        succeed(from, height, epoch, minTotal);
        (uint64 due,) = from.nextRoot();
        for (uint64 e = epoch; e <= due + 1; ++e) {
            (, uint64 readAt, uint64 expires) = from.epochAge(e);
            setEpoch(e, from.tableOf(e), readAt, expires);
        }
        // The predecessor does not expose the index of its latest entry. Two entries are equal before the history is
        // full or after a Resume at the same block, so the search takes the last entry of a run.
        uint256 entry = 0;
        for (uint256 i = 0; i < HISTORY; ++i) {
            history[i] = from.historyEntry(i);
        }
        for (uint256 i = 0; i < HISTORY; ++i) {
            if (history[i] == blockHash && history[(i + 1) % HISTORY] != blockHash) entry = i;
        }
        require(history[entry] == blockHash, WrongPredecessor(address(from)));
        head = Head(height, due, epochs[epoch].expires, uint48(l1Block), uint16(entry));
        emit TookOver(address(from), height, blockHash, entry);
    }

    /// @notice Takes over a running chain at a block that the owner names, ignoring the predecessor's later state. If
    /// the anchor's stake tables have expired, `resume` continues from there. Only the owner can call it, once and
    /// instead of `start`.
    /// @param minTotal The minimum total weight of a snapshot for a Resume, in gwei.
    function takeOverAt(LightClient from, Anchor calldata anchor, uint64 minTotal) external onlyOwner {
        succeed(from, anchor.height, anchor.trustedEpochs, minTotal);
        uint64 epoch = epochOf(anchor.height);
        require(
            anchor.blockHash != 0 && anchor.table != 0 && anchor.nextTable != 0 && anchor.trustedEpochs <= epoch
                && anchor.tableL1Block < block.number && anchor.nextTableL1Block < block.number,
            InvalidAnchor()
        );
        know(epoch, anchor.table, anchor.tableL1Block);
        know(epoch + 1, anchor.nextTable, anchor.nextTableL1Block);
        begin(anchor.height, anchor.blockHash);
        emit TookOver(address(from), anchor.height, anchor.blockHash, 0);
        emit Checkpoint(anchor.height, anchor.blockHash, 0);
    }

    /// @dev Records the predecessor. It reverts unless that is a started light client of the same chain.
    function succeed(LightClient from, uint64 height, uint64 trustedEpochs, uint64 minTotal) private {
        require(history[0] == 0, AlreadyStarted());
        require(
            from.DOMAIN() == DOMAIN && from.historyEntry(0) != 0
                && keccak256(abi.encode(from.parameters())) == keccak256(abi.encode(parameters())),
            WrongPredecessor(address(from))
        );
        uint16 protocol = 1; // The light client of version 0.1.0 has no PROTOCOL function.
        try from.PROTOCOL() returns (uint16 known) {
            protocol = known;
        } catch {} // solhint-disable-line no-empty-blocks
        succession = Succession(from, trustedEpochs, protocol, height, uint64(block.number));
        skipTo(epochOf(height));
        minimumTotal = minTotal < MIN_WEIGHT ? MIN_WEIGHT : minTotal;
    }

    // ---- Epochs ----

    function skipTo(uint64 epoch) private {
        skips.push(Skip(epoch, uint64(block.number)));
    }

    /// @dev Reverts if an L1 block is older than that of an epoch's stake table. The deadline for evidence counts from
    /// a table's L1 block, so a quorum could otherwise pardon the offenses of an epoch by naming an old one.
    function checkNotOlder(uint64 l1Block, uint64 epoch) private view {
        require(l1Block >= epochs[epoch].l1Block, OlderL1Block(l1Block, epochs[epoch].l1Block));
    }

    /// @dev Stores an epoch's stake table. A known table never changes, because evidence is verified against it.
    function know(uint64 epoch, bytes32 table, uint64 l1Block) private {
        require(epochs[epoch].table == 0 || epochs[epoch].table == table, TableChanged(epoch));
        setEpoch(epoch, table, l1Block, l1Block + uint64(window() / 2));
    }

    function clock() internal view override returns (uint64) {
        return uint64(block.number);
    }

    function expiryOf(BlockWords calldata root, uint64 epoch) internal view override returns (uint64) {
        L1History.check(root.l1Number, root.l1Hash);
        checkNotOlder(root.l1Number, epoch + 1);
        return root.l1Number + uint64(window() / 2);
    }

    /// @inheritdoc ILightClient
    function window() public view returns (uint256) {
        uint256 deallocation = ALLOCATION_MANAGER.DEALLOCATION_DELAY();
        uint256 withdrawal = DELEGATION_MANAGER.minWithdrawalDelayBlocks();
        return deallocation < withdrawal ? deallocation : withdrawal;
    }

    // ---- Recovery ----

    /// @notice Restarts the light client after all stake tables have expired. A quorum of a sealed snapshot must sign
    /// the block to continue from, and the stake tables of its epoch and the next. Those tables must have been read at
    /// an L1 block whose hash is still available on L1. Anyone can call it.
    function resume(Resumption calldata r, Quorum.Certificate calldata certificate) external {
        require(!STRICT(), ConsistencyProofRequired());
        restart(r, certificate);
    }

    /// @notice Is like `resume`, and also verifies that the block is the latest final block or extends it.
    /// @param previous The latest final block.
    /// @param resumed The block that `r` names.
    /// @param path The Merkle path of `previous` in the block tree of `resumed`.
    function resumeFrom(
        Resumption calldata r,
        Quorum.Certificate calldata certificate,
        BlockWords calldata previous,
        BlockWords calldata resumed,
        bytes32[] calldata path
    ) external {
        checkLatest(previous);
        restart(r, certificate);
        require(
            Words.hash(resumed) == r.blockHash && resumed.height == r.height,
            Finality.NotAnExtension(r.height, previous.height)
        );
        if (Words.hash(previous) != r.blockHash) Finality.checkExtends(resumed, previous, path);
    }

    function restart(Resumption calldata r, Quorum.Certificate calldata certificate) private {
        Head memory h = head;
        require(h.l1Block != 0, NotStarted());
        for (uint64 e = h.due + 2; e > epochOf(h.height);) {
            --e;
            require(block.number > epochs[e].expires, NotExpired(e, epochs[e].expires));
            checkNotOlder(r.l1Number, e);
        }
        require(
            r.height > h.height || (r.height == h.height && r.blockHash == history[h.entry]),
            NotNewer(r.height, h.height)
        );
        require(epochOf(r.height) == r.epoch, HeightOutsideEpoch(r.height, r.epoch));
        require(r.table != 0 && r.nextTable != 0 && r.blockHash != 0, UnknownEpoch(r.epoch));
        L1History.recent(r.l1Number, r.l1Hash);
        uint256 id = verifyResumption(r, certificate);

        know(r.epoch, r.table, r.l1Number);
        know(r.epoch + 1, r.nextTable, r.l1Number);
        if (r.epoch > h.due + 2) skipTo(r.epoch);
        // A root that was already posted is not due again, because it could then name a different table.
        if (r.epoch > h.due) h.due = r.epoch;
        (h.height, h.expires) = (r.height, epochs[r.epoch].expires);
        append(h, r.blockHash);
        emit Resumed(r.epoch, r.height, r.blockHash, id, h.entry);
    }

    /// @dev Verifies the certificate and returns the ID of its snapshot. Every sealed snapshot counts until it expires,
    /// so sealing another one cannot invalidate a Resume that is being signed or submitted in parts.
    function verifyResumption(Resumption calldata r, Quorum.Certificate calldata certificate)
        private
        view
        returns (uint256)
    {
        require(block.number <= candidateBlock + SNAPSHOT_BLOCKS, SnapshotExpired(candidateBlock));
        bytes32 table = StakeTable.commitmentOf(certificate.table);
        Seal memory used = seals[table];
        require(used.openedAt != 0, Quorum.WrongTable(table));
        require(block.number <= used.openedAt + SNAPSHOT_BLOCKS, SnapshotExpired(used.openedAt));
        require(certificate.table.total >= minimumTotal, StakeTooLow(certificate.table.total, minimumTotal));
        bytes32[8] calldata words;
        assembly ("memory-safe") {
            words := r
        }
        verifyQuorum(certificate, table, Statements.resume(DOMAIN, words));
        return used.id;
    }

    // ---- Views ----

    /// @notice Returns the light client from which this one took over, the height at which it did so, and the L1 block
    /// of the takeover. All are zero if there was no takeover.
    function predecessor() external view returns (address lightClient, uint64 height, uint64 l1Block) {
        return (address(succession.predecessor), succession.height, succession.l1Block);
    }

    /// @notice Returns the consensus protocol version of epochs 0 and 1. Block headers determine the version of later
    /// epochs.
    function PROTOCOL() external view returns (uint16) {
        // solhint-disable-previous-line func-name-mixedcase
        return succession.protocol == 0 ? firstProtocol() : succession.protocol;
    }

    /// @dev Returns the protocol version with which this contract starts a chain (core/types/protocol.go). The nodes
    /// of release 0.3.0 support it.
    function firstProtocol() internal pure virtual returns (uint16) {
        return 3;
    }

    /// @inheritdoc ILightClient
    function tableOf(uint64 epoch) public view override returns (bytes32) {
        bytes32 table = super.tableOf(epoch);
        return table == 0 && epoch < succession.trustedEpochs ? succession.predecessor.tableOf(epoch) : table;
    }

    /// @inheritdoc ILightClient
    function epochAge(uint64 epoch) public view override returns (bool known, uint64 l1Block, uint64 expires) {
        (known, l1Block, expires) = super.epochAge(epoch);
        if (known || expires != 0) return (known, l1Block, expires);
        if (epoch < succession.trustedEpochs) {
            (known, l1Block, expires) = succession.predecessor.epochAge(epoch);
            if (known || l1Block != 0) return (known, l1Block, expires);
        }
        for (uint256 i = skips.length; i != 0 && epoch < skips[i - 1].epoch; --i) {
            l1Block = skips[i - 1].l1Block;
        }
        return (false, l1Block, 0);
    }

    /// @notice Returns the most recently sealed snapshot: its ID, the L1 block in which it was opened, and its table.
    function sealedSnapshot() external view returns (uint256 id, uint64 l1Block, StakeTable.Table memory table) {
        return (candidateId, candidateBlock, candidate);
    }

    /// @notice Returns the latest snapshot's ID, the L1 block in which it was opened, and the number of members
    /// processed so far. `openedAt` is zero if no snapshot is open.
    function openSnapshotState() external view returns (uint256 id, uint64 openedAt, uint32 marked) {
        return (snapshotId, open.openedAt, open.marked);
    }
}

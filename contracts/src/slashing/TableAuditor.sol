// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {CertificateVerifier} from "../CertificateVerifier.sol";
import {G1Point, IKeyRegistrar} from "../interfaces/EigenLayer.sol";
import {IEspressoAVS} from "../interfaces/IEspressoAVS.sol";
import {ILightClient} from "../interfaces/ILightClient.sol";
import {BN254} from "../lib/BN254.sol";
import {Epochs} from "../lib/Epochs.sol";
import {Quorum} from "../lib/Quorum.sol";
import {StakeTable} from "../lib/StakeTable.sol";
import {Statements} from "../lib/Statements.sol";
import {BlockWords, Words} from "../lib/Words.sol";

/// @dev The view of LightClient that returns the latest stake table that it has built from EigenLayer's state.
interface ISnapshots {
    function sealedSnapshot() external view returns (uint256 id, uint64 l1Block, StakeTable.Table memory table);
}

/// @dev The view of the slasher that returns its certificate verifier.
interface ICertificateJudge {
    // solhint-disable-next-line func-name-mixedcase
    function VERIFIER() external view returns (CertificateVerifier);
}

/// @title TableAuditor
/// @notice Supplies the slasher with the stake table of an epoch, and decides whether that table's certificates can
/// convict their signers. It has no owner, and anyone can call every function.
/// @dev A quorum can certify any table. A table passes the audit if every key has a proof of possession, and the rows
/// add up to its aggregate key and total weight. The key of a certificate is then a sum of keys that cannot cancel one
/// another, so a valid signature implies that every honest key in it has signed. The sums alone are not enough, because
/// an invented row could hold the negation of an honest key.
contract TableAuditor {
    error NotASegment();
    error KeyNotProven(uint32 index);
    error NotAFinalRoot(uint64 height);
    error NotARoot(uint64 height);
    error TableNotNamed(bytes32 table);
    error UnknownTable(uint64 epoch);

    /// @notice Emitted when the last segment of a table has been audited.
    event Audited(bytes32 indexed table, bool passed);
    /// @notice Emitted with the rows of each audited segment, because slashing an offender needs them. No node may have
    /// the table, and a contract can hide the rows from the transaction's input.
    event SegmentAudited(bytes32 indexed table, StakeTable.Row[] rows);
    event TableRecovered(uint64 indexed epoch, bytes32 table);
    event TableAdmitted(uint64 indexed epoch, bytes32 table);

    enum Verdict {
        Incomplete,
        Passed,
        WrongSums
    }

    /// @dev The sums over the segments that have been audited so far.
    struct Progress {
        G1Point key;
        uint128 weight;
        uint16 segments; // Bit i is set for segment i.
        Verdict verdict;
    }

    /// @notice The number of rows in each segment of a table except the last one.
    uint256 public constant SEGMENT = 1024;

    IEspressoAVS private immutable AVS;
    ICertificateJudge private immutable SLASHER = ICertificateJudge(msg.sender);

    mapping(bytes32 table => Progress) private audits;
    // A table is only used with the light client that proved it, because that one may be replaced for being wrong.
    mapping(ILightClient light => mapping(uint64 epoch => bytes32 table)) private recovered;
    // Several roots of one epoch can be certified, and they can name different tables.
    mapping(ILightClient light => mapping(uint64 epoch => mapping(bytes32 table => bool))) private admitted;

    constructor(IEspressoAVS avs) {
        AVS = avs;
    }

    // ---- Audit ----

    /// @notice Audits one segment of a table, given all of its rows and their multiproof. Segments can come in any
    /// order, and repeating one has no effect, so no caller can make the audit of a true table fail.
    function audit(StakeTable.Table calldata table, StakeTable.Row[] calldata rows, bytes32[] calldata proof) external {
        StakeTable.checkRows(table, rows, proof);
        uint256 segment = segmentOf(table.n, rows);
        bytes32 commitment = StakeTable.commitmentOf(table);
        if (audited(commitment, segment)) return;
        Progress memory p = audits[commitment];
        // The global registry never forgets a key, so an offender cannot prevent the audit by replacing its key.
        IKeyRegistrar registrar = AVS.KEY_REGISTRAR();
        for (uint256 i = 0; i < rows.length; ++i) {
            StakeTable.Row calldata row = rows[i];
            bool proven = registrar.isKeyGloballyRegistered(keccak256(abi.encode(row.key)));
            require(proven, KeyNotProven(uint32(StakeTable.indexOf(row))));
            BN254.accumulate(p.key, row.key);
            p.weight += uint128(StakeTable.weightOf(row));
        }
        p.segments |= uint16(1 << segment);
        if (p.segments == (1 << ((table.n + SEGMENT - 1) / SEGMENT)) - 1) {
            bool passed = p.key.X == table.key.X && p.key.Y == table.key.Y && p.weight == table.total;
            p.verdict = passed ? Verdict.Passed : Verdict.WrongSums;
            emit Audited(commitment, passed);
        }
        audits[commitment] = p;
        emit SegmentAudited(commitment, rows);
    }

    /// @dev Returns the segment that consists of these rows, which must be in strictly ascending order.
    function segmentOf(uint256 n, StakeTable.Row[] calldata rows) private pure returns (uint256) {
        uint256 first = StakeTable.indexOf(rows[0]);
        uint256 end = first + SEGMENT < n ? first + SEGMENT : n;
        require(
            n <= StakeTable.MAX_MEMBERS && first % SEGMENT == 0 && rows.length == end - first
                && StakeTable.indexOf(rows[rows.length - 1]) == end - 1,
            NotASegment()
        );
        return first / SEGMENT;
    }

    /// @notice Returns whether a segment of the table with this commitment has been audited.
    function audited(bytes32 table, uint256 segment) public view returns (bool) {
        return (audits[table].segments >> segment) & 1 == 1;
    }

    /// @notice Returns the result of a table's audit. It stays incomplete while a key has no proof of possession.
    function verdict(bytes32 table) external view returns (Verdict) {
        return audits[table].verdict;
    }

    /// @notice Returns whether the certificates of a table can convict. The light client's latest snapshot needs no
    /// audit, because the light client has added up its rows from EigenLayer's registry.
    function trusted(bytes32 table) external view returns (bool) {
        if (audits[table].verdict == Verdict.Passed) return true;
        (,, StakeTable.Table memory built) = ISnapshots(address(lightClient())).sealedSnapshot();
        return built.n != 0 && StakeTable.commitment(built) == table;
    }

    // ---- Tables by epoch ----

    /// @notice Returns the commitment to an epoch's stake table, or zero if the network's current light client does not
    /// have it and it has not been recovered.
    function tableOf(uint64 epoch) public view returns (bytes32 table) {
        ILightClient light = lightClient();
        table = light.tableOf(epoch);
        if (table == 0) table = recovered[light][epoch];
    }

    /// @notice Returns `wanted` if it has been admitted for the epoch, and `tableOf(epoch)` otherwise.
    function tableFor(uint64 epoch, bytes32 wanted) external view returns (bytes32) {
        return admitted[lightClient()][epoch][wanted] ? wanted : tableOf(epoch);
    }

    /// @notice Returns whether a table's weights count for an epoch. Those of the final table do. Until one is known,
    /// so do those of every admitted table.
    function stands(uint64 epoch, bytes32 table) public view returns (bool) {
        bytes32 known = tableOf(epoch);
        return known != 0 ? table == known : admitted[lightClient()][epoch][table];
    }

    /// @notice Admits the stake table that an epoch root names, as evidence for the epoch after the next one. The root
    /// only needs its own quorum certificate, because honest operators check the table before they vote.
    /// @dev The certificate's table may have expired. A chain with an expired table continues to a new one, and a fork
    /// of that table must not be free.
    /// @param table The root's table. If the root names none, it is the table of the next epoch.
    function admitTable(BlockWords calldata root, Quorum.Certificate calldata certificate, bytes32 table) external {
        (ILightClient light, uint64 epoch) = (lightClient(), root.slot.epoch);
        require(root.height == Epochs.rootOf(epoch, light.parameters().epochBlocks), NotARoot(root.height));
        require(root.nextTable != 0 ? table == root.nextTable : stands(epoch + 1, table), TableNotNamed(table));
        bytes32 signers = StakeTable.commitmentOf(certificate.table);
        require(stands(epoch, signers), UnknownTable(epoch));
        bytes32 vote = Statements.vote(
            Statements.separator(block.chainid, address(AVS)),
            Statements.hash(root.slot),
            Words.hash(root),
            Statements.rankOf(root.justify)
        );
        SLASHER.VERIFIER().verify(certificate, signers, Quorum.threshold(certificate.table.total), vote);
        admitted[light][epoch + 2][table] = true;
        emit TableAdmitted(epoch + 2, table);
    }

    /// @notice Recovers the stake table of an epoch that the light client skipped, from the root of two epochs earlier
    /// and the proof that this root is final. If the root names no table, the table of the epoch before must be known.
    /// The call has no effect if the table is already known.
    function recoverTable(BlockWords calldata root, ILightClient.BlockProof calldata proof) external {
        ILightClient light = lightClient();
        require(
            root.height == Epochs.rootOf(root.slot.epoch, light.parameters().epochBlocks)
                && light.verifyBlock(root.height, Words.hash(root), proof),
            NotAFinalRoot(root.height)
        );
        uint64 epoch = root.slot.epoch + 2;
        if (tableOf(epoch) != 0) return;
        bytes32 table = root.nextTable != 0 ? root.nextTable : tableOf(epoch - 1);
        require(table != 0, UnknownTable(epoch - 1));
        recovered[light][epoch] = table;
        emit TableRecovered(epoch, table);
    }

    function lightClient() private view returns (ILightClient) {
        return AVS.LIGHT_CLIENT();
    }
}

// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {CertificateVerifier} from "../CertificateVerifier.sol";
import {G2Point} from "../interfaces/EigenLayer.sol";
import {IEspressoAVS} from "../interfaces/IEspressoAVS.sol";
import {Quorum} from "../lib/Quorum.sol";
import {Reward} from "../lib/Reward.sol";
import {StakeTable} from "../lib/StakeTable.sol";
import {BlockWords, Rank, Slot} from "../lib/Words.sol";
import {Bounties} from "./Bounties.sol";
import {CaseVerifier} from "./CaseVerifier.sol";
import {Contradictions} from "./Contradictions.sol";
import {FinalityErrors} from "./FinalityErrors.sol";
import {Offences} from "./Offences.sol";
import {Records} from "./Records.sol";
import {TableAuditor} from "./TableAuditor.sol";

/// @title Cases
/// @notice Slashes all operators that signed both of two conflicting certificates. The certificates are verified once
/// and the hash of the resulting case is stored. Once the stake table has passed its audit, the offenders are slashed
/// in batches.
/// @dev A case can be escalated to a fork, which costs the entire allocation, if more than one third of the weight has
/// contradicted its quorum certificate. A fork is a separate kind of offense with its own per-epoch cap, so an operator
/// cannot avoid the penalty by first reporting a lesser offense of its own.
abstract contract Cases is Records, Bounties, Contradictions, FinalityErrors {
    error AlreadyProven(bytes32 caseId);
    error NotProven(bytes32 caseId);
    error TableNotAudited(bytes32 table);
    error TooManyOperators(uint256 count);
    error NotGuilty(uint32 index);
    error OtherVote(bytes32 vote);
    /// @dev The verifiers revert with these errors. They are declared here so that callers can decode them.
    error QuorumMissing(uint256 signed, uint256 quorum);
    error InvalidSignature();
    error UnknownTable(uint64 epoch);
    error NobodyGuilty();
    error ThirdNotProven();
    error TableNotFinal(bytes32 table);

    /// @notice Emitted when an operator is slashed, with the digests of the two messages that it signed.
    event Convicted(
        bytes32 indexed evidenceId,
        address indexed operator,
        address indexed reporter,
        uint8 kind,
        Slot slot,
        bytes32 digestA,
        bytes32 digestB
    );

    /// @notice Emitted when a case has been verified and can be passed to `execute`.
    event CaseProven(bytes32 indexed caseId, uint8 indexed kind, uint64 indexed epoch, address reporter, Case verdict);

    /// @dev A verified offense by several operators, with everything that `execute` needs. Only its hash is stored.
    struct Case {
        uint8 kind;
        Slot slot; // The votes' slot for E1, the timeout's slot for E3, or (epoch, 0, 0, 0) for a fork.
        bytes32 digestA;
        bytes32 digestB;
        bytes32 table; // The commitment to the epoch's stake table.
        bytes32 signatures; // The keccak256 hash of both certificates' signatures.
        uint256[] guilty; // A bitmap of the offenders. Row i of the table is bit i % 256 of word i / 256.
    }

    /// @dev Deprecated. Final, Endorsement and Group are the ignored arguments of `proveFork` and `proveFallbackFork`.
    struct Final {
        BlockWords child;
        BlockWords parent;
        Quorum.Certificate certificate;
        uint64 height;
        bytes32 blockHash;
        bytes32[] path;
    }

    struct Endorsement {
        uint64 era;
        uint64 view_;
        Offences.Election election;
        Group[] groups;
    }

    struct Group {
        Rank high;
        uint64 weight;
        Quorum.Certificate certificate;
    }

    /// @notice The maximum number of operators in one call of `execute`.
    uint256 public constant CHUNK = 25;

    /// @dev The gas that must remain before `execute` starts on another operator: a fixed amount plus an amount per
    /// strategy. This guards against a caller that makes a slash fail by supplying too little gas.
    uint256 private constant OPERATOR_GAS = 500_000;
    uint256 private constant STRATEGY_GAS = 300_000;

    /// @notice The contract that verifies certificates, and records the non-signers of large ones. It is the light
    /// client's, unless the light client is too old to have one.
    CertificateVerifier public immutable VERIFIER;

    /// @notice The contract that audits stake tables, and supplies those that the light client lacks.
    TableAuditor public immutable AUDITOR;

    address private immutable OWN_CASE_VERIFIER;

    /// @notice Whether the case with this hash has been verified.
    mapping(bytes32 caseId => bool) public proven;

    constructor() {
        // solhint-disable-next-line avoid-low-level-calls
        (bool ok, bytes memory out) = address(LIGHT_CLIENT).staticcall(abi.encodeWithSignature("VERIFIER()"));
        VERIFIER = ok && out.length == 32 ? abi.decode(out, (CertificateVerifier)) : new CertificateVerifier();
        AUDITOR = new TableAuditor(IEspressoAVS(AVS));
        OWN_CASE_VERIFIER = createCaseVerifier();
    }

    function createCaseVerifier() internal virtual returns (address) {
        return address(new CaseVerifier());
    }

    /// @notice Returns the contract that verifies the evidence of cases.
    function CASE_VERIFIER() public view virtual returns (address) {
        // solhint-disable-previous-line func-name-mixedcase
        return OWN_CASE_VERIFIER;
    }

    // ---- Proof ----

    // CaseVerifier reads the arguments of these functions. Listing them keeps the compiler from reporting them as
    // unused.

    /// @notice Proves an E1 case from a quorum certificate for `a`, and the votes of any group for `b` in the same
    /// slot.
    function proveCertificates(
        Slot calldata slot,
        Offences.VoteBody calldata a,
        Offences.VoteBody calldata b,
        Quorum.Certificate calldata certificateA,
        Quorum.Certificate calldata certificateB
    ) external {
        (a, b);
        proveOffense(slot.epoch, certificateA, certificateB);
    }

    /// @notice Proves an E3 case from a quorum certificate, and one signer group of a timeout certificate that
    /// under-reports the high QC. The group does not need to be a quorum.
    function proveLyingCertificates(
        Slot calldata slot,
        Offences.VoteBody calldata vote,
        Offences.TimeoutBody calldata timeout,
        Quorum.Certificate calldata certificate,
        Quorum.Certificate calldata group
    ) external {
        (vote, timeout);
        proveOffense(slot.epoch, certificate, group);
    }

    /// @notice Is like `proveLyingCertificates`, for a timeout that names the elected lanes of earlier fallback eras.
    function proveLyingCertificatesAfterFallback(
        Slot calldata slot,
        Offences.VoteBody calldata vote,
        Offences.TimeoutBody calldata timeout,
        Offences.Election calldata election,
        Quorum.Certificate calldata certificate,
        Quorum.Certificate calldata group
    ) external {
        (vote, timeout, election);
        proveOffense(slot.epoch, certificate, group);
    }

    /// @dev Proves a case. If the weights of its two certificates already show an overlap of more than one third, as
    /// those of two quorums always do, the case needs no call of `weigh`.
    function proveOffense(uint64 epoch, Quorum.Certificate calldata a, Quorum.Certificate calldata b) private {
        checkAge(epoch);
        Case memory c = prove();
        if (3 * (absentWeight(a, c.table) + absentWeight(b, c.table)) >= 2 * uint256(a.table.total)) return;
        setContradicted(c.table, c.digestA);
        if (c.kind == Offences.TWO_VOTES) setContradicted(c.table, c.digestB);
    }

    /// @dev Returns the weight of a verified certificate's non-signers.
    function absentWeight(Quorum.Certificate calldata c, bytes32 table) private view returns (uint256 weight) {
        if (Quorum.isRecorded(c)) (weight,) = VERIFIER.sumOf(table, c.table.n, c.proof);
        for (uint256 i = 0; i < c.nonSigners.length; ++i) {
            weight += StakeTable.weightOf(c.nonSigners[i]);
        }
    }

    // ---- Forks ----

    /// @notice Counts offenders of a proven case against one of its votes, given their rows in the stake table. The
    /// offenders of all cases against that vote add up, in any number of calls and in any order.
    /// @param vote The digest of the vote in the case's quorum certificate.
    function weigh(
        Case calldata c,
        bytes32 vote,
        StakeTable.Table calldata table,
        StakeTable.Row[] calldata rows,
        bytes32[] calldata proof
    ) external {
        requireProven(c);
        require(vote == c.digestA || (vote == c.digestB && c.kind == Offences.TWO_VOTES), OtherVote(vote));
        checkRows(c, table, rows, proof);
        count(c.table, vote, table.total, rows);
    }

    /// @notice Escalates a proven case to a fork. It reverts unless more than one third of the weight has contradicted
    /// the case's vote. CaseVerifier.escalate has the conditions for the stake table.
    /// @dev A case that was proven in time can be escalated and executed as a fork after the deadline. Otherwise, a
    /// third could prove its own offense in the last block, have another operator slashed for the fork, and escape.
    function escalate(Case calldata c) external {
        proveEscalation(c);
    }

    /// @notice Deprecated. It is the same as `escalate`, and ignores the proofs of finality.
    function proveFork(Case calldata c, Final calldata a, Final calldata b) external {
        (a, b);
        proveEscalation(c);
    }

    /// @notice Deprecated. It is the same as `escalate`, and ignores the proofs of finality.
    function proveFallbackFork(
        Case calldata c,
        Final calldata a,
        Final calldata b,
        Endorsement calldata endorsementA,
        Endorsement calldata endorsementB
    ) external {
        (a, b, endorsementA, endorsementB);
        proveEscalation(c);
    }

    function proveEscalation(Case calldata c) private {
        requireProven(c);
        prove();
        CaseVerifier(CASE_VERIFIER()).noteFork(c.slot.epoch, c.table, c.digestA, c.digestB);
    }

    /// @dev Forwards the current call to CaseVerifier, and stores the case that it returns.
    function prove() private nonReentrant returns (Case memory c) {
        // solhint-disable-next-line avoid-low-level-calls
        (bool ok, bytes memory out) = CASE_VERIFIER().staticcall(msg.data);
        if (!ok) {
            assembly ("memory-safe") {
                revert(add(out, 0x20), mload(out))
            }
        }
        c = abi.decode(out, (Case));
        bytes32 id = keccak256(abi.encode(c));
        require(!proven[id], AlreadyProven(id));
        proven[id] = true;
        emit CaseProven(id, c.kind, c.slot.epoch, msg.sender, c);
    }

    // ---- Execution ----

    /// @notice Slashes up to CHUNK offenders of a proven case, given their rows in the stake table and their G2 keys.
    /// Operators that were already slashed or cannot be slashed now are skipped, and nothing is recorded for them. It
    /// reverts if no operator was slashed. If the slash reverts in one operator set, a later call can retry that set.
    /// No set is slashed twice. The stake table must have passed its audit in AUDITOR.
    function execute(
        Case calldata c,
        StakeTable.Table calldata table,
        StakeTable.Row[] calldata rows,
        bytes32[] calldata proof,
        G2Point[] calldata keys
    ) external nonReentrant {
        requireConvicting(c);
        if (c.kind != Offences.FORK) checkAge(c.slot.epoch);
        require(rows.length <= CHUNK && rows.length == keys.length, TooManyOperators(rows.length));
        checkRows(c, table, rows, proof);
        checkPredecessorReplaced();
        uint256 floor = gasFloor();
        uint256 reward = 0;
        bool taken = false;
        for (uint256 i = 0; i < rows.length; ++i) {
            if (gasleft() < floor) break;
            (bool some, uint256 more) = executeOne(c, rows[i], keys[i]);
            if (some) (taken, reward) = (true, reward + more);
        }
        require(taken, NothingSlashed(address(0)));
        fill(potOf(c), reward);
    }

    function executeOne(Case calldata c, StakeTable.Row calldata row, G2Point calldata g2)
        private
        returns (bool taken, uint256 reward)
    {
        (address operator, uint64 epoch) = (StakeTable.operatorOf(row), c.slot.epoch);
        (bytes32 id, bytes32 mark) = (idOf(c.kind, operator, c.slot), punished(operator, epoch, c.kind));
        uint256 sets = mark == 0 ? type(uint256).max : mark == id ? remaining(id) : 0;
        if (sets == 0 || !isKeyOf(operator, epoch, row, g2)) return (false, 0);
        Sentence memory s =
            slash(id, operator, slashableSets(operator, sets), c.kind == Offences.FORK ? 1e18 : SHARE, true);
        if (!s.taken) return (false, 0);
        if (mark != 0 || s.refused != 0) setRemaining(id, s.refused);
        if (mark == 0) {
            marks[operator][epoch][c.kind] = id;
            emit Convicted(id, operator, msg.sender, c.kind, c.slot, c.digestA, c.digestB);
        }
        return (true, Reward.due(s.value, s.own));
    }

    function checkRows(
        Case calldata c,
        StakeTable.Table calldata table,
        StakeTable.Row[] calldata rows,
        bytes32[] calldata proof
    ) private pure {
        bytes32 given = StakeTable.commitmentOf(table);
        require(given == c.table, Quorum.WrongTable(given));
        StakeTable.checkRows(table, rows, proof);
        for (uint256 i = 0; i < rows.length; ++i) {
            uint256 index = StakeTable.indexOf(rows[i]);
            require(Offences.has(c.guilty, index), NotGuilty(uint32(index)));
        }
    }

    // ---- Reward claims ----

    /// @notice Claims the reward for an executed case. `c` can be any proven case of the same kind and slot, or of the
    /// same epoch for a fork.
    function claimCase(Case calldata c, address reporter, bytes32 salt) external nonReentrant {
        requireConvicting(c);
        award(potOf(c), c.signatures, reporter, salt);
    }

    // ---- Helpers ----

    function requireProven(Case calldata c) private view {
        bytes32 id = keccak256(abi.encode(c));
        require(proven[id], NotProven(id));
    }

    /// @dev Reverts unless the case is proven in a stake table whose certificates cannot be forged.
    function requireConvicting(Case calldata c) private view {
        requireProven(c);
        require(AUDITOR.trusted(c.table), TableNotAudited(c.table));
    }

    function gasFloor() private view returns (uint256) {
        return OPERATOR_GAS + STRATEGY_GAS * strategyCount();
    }

    /// @dev Returns the ID of a case's reward pot. All cases of the same kind and slot share one pot.
    function potOf(Case calldata c) private pure returns (bytes32) {
        return idOf(c.kind, address(0), c.slot);
    }

    function idOf(uint8 kind, address operator, Slot memory slot) internal pure returns (bytes32) {
        return keccak256(abi.encode(kind, operator, slot));
    }
}

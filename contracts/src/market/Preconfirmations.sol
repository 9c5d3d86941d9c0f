// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";
import {CertificateVerifier} from "../CertificateVerifier.sol";
import {ILightClientSource} from "../CheckpointFund.sol";
import {ILightClient} from "../interfaces/ILightClient.sol";
import {Finality} from "../lib/Finality.sol";
import {Quorum} from "../lib/Quorum.sol";
import {StakeTable} from "../lib/StakeTable.sol";
import {Statements} from "../lib/Statements.sol";
import {BlockWords, Words} from "../lib/Words.sol";
import {Namespaces} from "../rollup/Namespaces.sol";
import {Bonds} from "./Bonds.sol";
import {NamespacePart} from "./NamespacePart.sol";

/// @title Preconfirmations
/// @notice The part of the Marketplace that punishes broken preconfirmations. A preconfer's preconfirmations of one
/// round form a hash chain, which rollups execute as far as it is included in the sequencer's chain in time. A
/// preconfirmation is therefore broken in only two ways: another one contradicts it, or it or one of its predecessors
/// was not included in time.
/// @dev The contract does not check that the signer was announced for the round. An announcement is final before its
/// round begins, so a user can check it before relying on a preconfirmation.
abstract contract Preconfirmations is Bonds {
    using Words for BlockWords;

    error DifferentChains();
    error NoContradiction();
    error NothingPromised();
    error ChallengeTooLate(uint256 until);
    error RoundNotCheckpointed();
    error StakeTooLow(uint256 minimum);
    error AlreadyChallenged();
    error NotChallenged();
    error ChallengeRuns(uint256 until);
    error MalformedPreconfirmation();
    error NotInTime();
    error NotBroken();
    error AlreadyPaid();

    /// @dev VERIFIER reverts with these errors. They are declared here so that callers can decode them.
    error SegmentNotRecorded(uint256 segment);
    error QuorumMissing(uint256 signed, uint256 quorum);
    error InvalidSignature();

    event Contradicted(address indexed preconfer, uint64 indexed round, address reporter, uint256 penalty);
    event Challenged(address indexed preconfer, uint64 indexed round, uint32 number, address challenger, uint64 until);
    event Answered(address indexed preconfer, uint64 indexed round, uint32 number);
    event Broken(address indexed preconfer, uint64 indexed round, uint32 from);
    event Compensated(
        address indexed preconfer, uint64 indexed round, uint32 number, address indexed payee, uint256 amount
    );

    struct Preconfirmation {
        uint64 round;
        uint8 second; // The second within the round. It equals the parent's, or is one greater.
        uint32 number;
        bytes32 parent; // The digest of the previous preconfirmation, or zero for number 0.
        address payee;
        uint64 coverGwei;
        bytes32 body; // The keccak256 hash of the encoded transactions.
    }

    struct Signed {
        Preconfirmation p;
        bytes signature;
    }

    /// @dev Proves that every block that could answer a challenge is final on L1.
    struct RoundEnd {
        BlockWords words; // A block at least GRACE seconds after the round, and LAG blocks before the last checkpoint.
        ILightClient.BlockProof below;
        StakeTable.Table table; // The stake table of that block's epoch.
    }

    /// @dev Proves that a preconfirmation was included in time.
    struct Delivery {
        BlockWords words;
        ILightClient.BlockProof below;
        Quorum.Certificate sound;
        Namespaces.Opening opening; // Covers only the preconfirmation's bytes.
        uint32 from; // The offset of the preconfirmation in the payload.
        uint32 length;
        BlockWords earlier; // If `words` is past the grace period: a block within it, at most LAG blocks earlier.
        bytes32[] earlierPath; // The path of `earlier` in the block tree of `words`.
    }

    struct Fault {
        bool broken;
        bool contradicted;
        uint32 from; // The number of the first broken preconfirmation.
    }

    struct Challenge {
        address challenger; // Zero after the challenge has ended.
        uint96 stake;
        uint64 until;
        ILightClient lightClient; // The light client that was in use when the time to answer started.
    }

    /// @notice A preconfirmation is in time until LAG blocks after the sequencer's timestamp is GRACE seconds past its
    /// second. Blocks are counted too, because one leader can advance the timestamp, and because the chain can halt.
    uint256 public constant GRACE = 2;
    uint256 public constant LAG = 32;

    /// @notice The maximum size of a preconfirmation's transactions, in bytes.
    uint256 public constant MAX_BODY = 32_768;

    /// @dev A challenger stakes the gas of an expensive answer, whose certificate grows with the number of operators.
    uint256 private constant ANSWER_GAS = 4_000_000;
    uint256 private constant ANSWER_GAS_PER_OPERATOR = 5000;

    uint256 internal constant HEAD = 190; // The size of an encoded preconfirmation without its body.
    bytes16 internal constant TAG = "espresso/stream\x01";
    bytes32 private constant PRECONFIRMATION_TYPE = keccak256(
        "Preconfirmation(uint64 round,uint8 second,uint32 number,bytes32 parent,address payee,"
        "uint64 coverGwei,bytes32 body)"
    );

    /// @notice The AVS, which names the current light client.
    address public immutable AVS;

    /// @notice Verifies the certificates in answers. Record the non-signers of a large certificate there first.
    CertificateVerifier public immutable VERIFIER;

    /// @notice The EIP-712 domain separator of announcements and preconfirmations, which names this contract.
    bytes32 public immutable DOMAIN;

    /// @notice The sequencer namespace that contains announcements and preconfirmations.
    uint64 public immutable NAMESPACE;

    /// @notice Round r begins together with Ethereum slot r, at the timestamp GENESIS + r * ROUND.
    uint64 public immutable GENESIS;
    uint8 public immutable ROUND;

    /// @notice The number of seconds in which a round can be challenged, and in which a challenge can be answered.
    uint64 public immutable DISPUTE;

    mapping(address preconfer => mapping(uint64 round => Fault)) public faults;
    mapping(address preconfer => mapping(uint64 round => mapping(uint32 number => Challenge))) public challenges;
    mapping(address preconfer => mapping(bytes32 digest => bool)) public paid;

    /// @dev The notice period leaves time to challenge, to answer, to answer again after the light client was replaced,
    /// and to claim the covers.
    constructor(address avs, uint64 namespace, uint64 genesis, uint8 round, uint64 dispute) Bonds(4 * dispute) {
        (AVS, VERIFIER, DOMAIN) = (avs, new CertificateVerifier(), Statements.separator(block.chainid, address(this)));
        (NAMESPACE, GENESIS, ROUND, DISPUTE) = (namespace, genesis, round, dispute);
    }

    /// @notice Reports two preconfirmations that cannot be in one chain, which breaks the round starting at `b`. The
    /// first report for a round takes half of the bond. The caller receives 1% of the bond, and the other 49% are
    /// burned.
    function contradict(Signed calldata a, Signed calldata b) external {
        (address preconfer, bytes32 first) = signerOf(a);
        (address other, bytes32 second) = signerOf(b);
        require(preconfer == other && a.p.round == b.p.round, DifferentChains());
        bool follows = b.p.parent == first && b.p.second >= a.p.second && b.p.second - a.p.second <= 1;
        require(
            a.p.number == b.p.number ? first != second : b.p.number == uint256(a.p.number) + 1 && !follows,
            NoContradiction()
        );
        Fault storage f = breakFrom(preconfer, b.p.round, b.p.number);
        if (f.contradicted) return;
        f.contradicted = true;
        uint256 amount = bonds[preconfer].amount;
        seize(preconfer, amount / 2, msg.sender, amount / 100);
        emit Contradicted(preconfer, b.p.round, msg.sender, amount / 2);
    }

    /// @notice Claims that the preconfirmation `number` was not included in time. `promised` is that preconfirmation or
    /// a later one of its round, and must have a cover. The caller deposits at least `answerGas` times the base fee.
    function challenge(Signed calldata promised, uint32 number, RoundEnd calldata over) external payable {
        uint64 round = promised.p.round;
        require(promised.p.coverGwei != 0 && number <= promised.p.number, NothingPromised());
        uint256 end = startOf(round) + ROUND;
        require(block.timestamp <= end + DISPUTE, ChallengeTooLate(end + DISPUTE));
        ILightClient light = lightClient();
        (uint64 height,,,) = light.finalized();
        require(
            over.words.timestampMs / 1000 >= end + GRACE && over.words.height + LAG <= height
                && light.verifyBlock(over.words.height, over.words.hash(), over.below)
                && light.tableOf(over.words.slot.epoch) == StakeTable.commitmentOf(over.table),
            RoundNotCheckpointed()
        );
        uint256 minimum = answerGas(over.table.n) * block.basefee;
        require(msg.value >= minimum, StakeTooLow(minimum));
        (address preconfer,) = signerOf(promised);
        Challenge storage c = challenges[preconfer][round][number];
        require(c.until == 0, AlreadyChallenged());
        (c.challenger, c.stake) = (msg.sender, uint96(msg.value));
        startChallenge(c, light, preconfer, round, number);
    }

    /// @notice Proves that a challenged preconfirmation was included in time. Anyone can call it, and receives the
    /// challenger's stake.
    function answer(Delivery calldata d) external virtual {
        NamespacePart.requireSound(lightClient(), VERIFIER, AVS, d.words, d.below, d.sound);
        bytes calldata raw = NamespacePart.open(d.opening, d.words, NAMESPACE, d.from, d.length);
        Preconfirmation memory p = decode(raw);
        require(inTime(d, p), NotInTime());
        address preconfer = ECDSA.recover(digestOf(p), raw[HEAD - 65:HEAD]);
        endChallenge(challenges[preconfer][p.round][p.number], msg.sender);
        emit Answered(preconfer, p.round, p.number);
    }

    /// @notice Ends an unanswered challenge, which breaks the round starting at its number and returns the stake. If
    /// the light client was replaced in the meantime, an answer may have been impossible, so the time to answer starts
    /// again instead. Anyone can call it.
    function expire(address preconfer, uint64 round, uint32 number) external {
        Challenge storage c = challenges[preconfer][round][number];
        require(c.challenger != address(0), NotChallenged());
        require(block.timestamp > c.until, ChallengeRuns(c.until));
        ILightClient light = lightClient();
        if (address(light) != address(c.lightClient)) return startChallenge(c, light, preconfer, round, number);
        endChallenge(c, c.challenger);
        breakFrom(preconfer, round, number);
    }

    /// @notice Credits the cover of a broken preconfirmation to its payee, up to half of the remaining bond. Anyone can
    /// call it.
    function compensate(Signed calldata s) external {
        (address preconfer, bytes32 digest) = signerOf(s);
        Fault memory f = faults[preconfer][s.p.round];
        require(f.broken && s.p.number >= f.from, NotBroken());
        require(!paid[preconfer][digest], AlreadyPaid());
        paid[preconfer][digest] = true;
        uint256 amount = fine(preconfer, s.p.payee, uint256(s.p.coverGwei) * 1 gwei);
        emit Compensated(preconfer, s.p.round, s.p.number, s.p.payee, amount);
    }

    /// @notice Returns the light client that the AVS currently names.
    function lightClient() public view returns (ILightClient) {
        return ILightClient(ILightClientSource(AVS).LIGHT_CLIENT());
    }

    /// @notice Returns the gas whose price a challenger must deposit, for a stake table with this many operators.
    function answerGas(uint256 operators) public pure returns (uint256) {
        return ANSWER_GAS + ANSWER_GAS_PER_OPERATOR * operators;
    }

    function startOf(uint64 round) internal view returns (uint256) {
        return GENESIS + uint256(round) * ROUND;
    }

    function typedDigest(bytes32 structHash) internal view returns (bytes32) {
        return keccak256(abi.encodePacked(hex"1901", DOMAIN, structHash));
    }

    function startChallenge(Challenge storage c, ILightClient light, address preconfer, uint64 round, uint32 number)
        private
    {
        (c.until, c.lightClient) = (uint64(block.timestamp) + DISPUTE, light);
        emit Challenged(preconfer, round, number, c.challenger, c.until);
    }

    function endChallenge(Challenge storage c, address winner) internal {
        require(c.challenger != address(0), NotChallenged());
        owed[winner] += c.stake;
        (c.challenger, c.stake) = (address(0), 0);
    }

    function breakFrom(address preconfer, uint64 round, uint32 number) private returns (Fault storage f) {
        f = faults[preconfer][round];
        if (f.broken && f.from <= number) return f;
        (f.broken, f.from) = (true, number);
        emit Broken(preconfer, round, number);
    }

    function signerOf(Signed calldata s) private view returns (address signer, bytes32 digest) {
        digest = digestOf(s.p);
        signer = ECDSA.recover(digest, s.signature);
    }

    function digestOf(Preconfirmation memory p) internal view returns (bytes32) {
        return typedDigest(keccak256(abi.encode(PRECONFIRMATION_TYPE, p)));
    }

    function inTime(Delivery calldata d, Preconfirmation memory p) internal view returns (bool) {
        (uint256 start, uint256 time) = (startOf(p.round), d.words.timestampMs / 1000);
        uint256 late = start + p.second + GRACE;
        if (time < late) return time >= start;
        return d.earlier.timestampMs / 1000 < late && d.earlier.height + LAG >= d.words.height
            && Finality.inTree(d.words, d.earlier.height, d.earlier.hash(), d.earlierPath);
    }

    /// @dev Also rejects the messages that rollups never execute: the one that ends a round, and a number 0 that cannot
    /// start a chain.
    function decode(bytes calldata raw) internal view returns (Preconfirmation memory p) {
        require(raw.length >= HEAD && raw.length <= HEAD + MAX_BODY, MalformedPreconfirmation());
        (p.round, p.second, p.number) = (uint64(bytes8(raw[16:24])), uint8(raw[24]), uint32(bytes4(raw[25:29])));
        (p.parent, p.payee) = (bytes32(raw[29:61]), address(bytes20(raw[61:81])));
        (p.coverGwei, p.body) = (uint64(bytes8(raw[81:89])), bytes32(raw[89:121]));
        require(
            bytes16(raw[:16]) == TAG && uint32(bytes4(raw[121:125])) == raw.length - HEAD
                && keccak256(raw[HEAD:]) == p.body && p.second < ROUND
                && (p.number != 0 || p.parent == 0 && p.second <= 1),
            MalformedPreconfirmation()
        );
        // Readers skip a message whose head contains the tag again. Forged messages could otherwise overlap, and each
        // one costs every reader a signature check.
        for (uint256 i = 1; i <= HEAD - 16; ++i) {
            require(bytes16(raw[i:i + 16]) != TAG, MalformedPreconfirmation());
        }
    }
}

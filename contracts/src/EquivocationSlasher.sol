// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {IAllocationManager, IDelegationManager, G1Point} from "./interfaces/EigenLayer.sol";
import {IBountyTreasury} from "./interfaces/IBountyTreasury.sol";
import {ILightClient} from "./interfaces/ILightClient.sol";
import {BN254} from "./lib/BN254.sol";
import {Reward} from "./lib/Reward.sol";
import {Statements} from "./lib/Statements.sol";
import {Slot} from "./lib/Words.sol";
import {Bounties} from "./slashing/Bounties.sol";
import {Cases} from "./slashing/Cases.sol";
import {Offences} from "./slashing/Offences.sol";
import {Punishment} from "./slashing/Punishment.sol";

/// @title EquivocationSlasher
/// @notice The AVS's slasher in EigenLayer (docs/internals/protocol.md, section 8). Anyone can submit two conflicting
/// signatures of an operator, which slashes a fixed share of its allocation. The offenses are two votes for one slot
/// (E1), two proposals for one slot (E2), and a timeout that under-reports the high QC (E3). `Cases` handles offenses
/// that are proven by certificates, and forks, which cost the entire allocation. `Bounties` handles the reporter's
/// reward.
/// @dev The contract has no owner, veto, pause or upgrade. It relies only on signatures and does not trust the caller:
/// the key must be the one that EspressoAVS recorded, and the strategies are read from AllocationManager. A slash that
/// would take nothing reverts, so that the offense is not recorded as punished and can be submitted again.
contract EquivocationSlasher is Cases {
    error AlreadyPunished(bytes32 evidenceId);
    error EpochCapReached(bytes32 punishedId);
    error InvalidSignatures();

    /// @dev The operator's key and its two signatures, in the order of the digests (for E3, the vote comes first). Each
    /// signature has an optional hash-to-curve hint, see BN254.hashToG1.
    struct Proof {
        Key key;
        G1Point sigA;
        G1Point sigB;
        uint256[] rootsA;
        uint256[] rootsB;
    }

    constructor(
        address avs,
        IAllocationManager allocationManager,
        IDelegationManager delegationManager,
        ILightClient lightClient,
        IBountyTreasury treasury,
        uint256 share
    ) Punishment(avs, allocationManager, delegationManager, lightClient, share) Bounties(treasury) {}

    // ---- Evidence against a single operator ----

    /// @notice Slashes an operator for two votes in one slot (E1). The digest of `a` must be less than that of `b`.
    function proveVotes(
        address operator,
        Slot calldata slot,
        Offences.VoteBody calldata a,
        Offences.VoteBody calldata b,
        Proof calldata proof
    ) external nonReentrant {
        (bytes32 digestA, bytes32 digestB) = votes(slot, a, b);
        punish(Offences.TWO_VOTES, operator, slot, digestA, digestB, proof);
    }

    /// @notice Slashes an operator for two proposals in one slot (E2). `a` and `b` are the block hashes. The digest of
    /// the proposal for `a` must be less than that of the proposal for `b`.
    function proveProposals(address operator, Slot calldata slot, bytes32 a, bytes32 b, Proof calldata proof)
        external
        nonReentrant
    {
        (bytes32 digestA, bytes32 digestB) = proposals(slot, a, b);
        punish(Offences.TWO_PROPOSALS, operator, slot, digestA, digestB, proof);
    }

    /// @notice Slashes an operator for a timeout that under-reports its high QC (E3). The timeout must be for the
    /// vote's view or a later one, and must report a rank below the vote's justify.
    function proveLie(
        address operator,
        Slot calldata slot,
        Offences.VoteBody calldata vote,
        Offences.TimeoutBody calldata timeout,
        Proof calldata proof
    ) external nonReentrant {
        (bytes32 digestA, bytes32 digestB) = lie(slot, vote, timeout, 0, false);
        punish(Offences.LYING_TIMEOUT, operator, Offences.slotOf(timeout), digestA, digestB, proof);
    }

    /// @notice Is like `proveLie`, for a timeout that names the elected lanes of earlier fallback eras.
    function proveLieAfterFallback(
        address operator,
        Slot calldata slot,
        Offences.VoteBody calldata vote,
        Offences.TimeoutBody calldata timeout,
        Offences.Election calldata election,
        Proof calldata proof
    ) external nonReentrant {
        (bytes32 digestA, bytes32 digestB) =
            lie(slot, vote, timeout, election.root, Offences.elects(election, timeout.era, slot));
        punish(Offences.LYING_TIMEOUT, operator, Offences.slotOf(timeout), digestA, digestB, proof);
    }

    // ---- Reward claims ----

    /// @notice Claims the reward for an E1 offense that has been slashed. It takes any evidence for the same slot, and
    /// the salt of a commitment to that evidence that was made before the slash.
    function claimVotes(
        address operator,
        Slot calldata slot,
        Offences.VoteBody calldata a,
        Offences.VoteBody calldata b,
        Proof calldata proof,
        address reporter,
        bytes32 salt
    ) external nonReentrant {
        (bytes32 digestA, bytes32 digestB) = votes(slot, a, b);
        claim(idOf(Offences.TWO_VOTES, operator, slot), operator, digestA, digestB, proof, reporter, salt);
    }

    /// @notice Claims the reward for an E2 offense, in the same way as `claimVotes`.
    function claimProposals(
        address operator,
        Slot calldata slot,
        bytes32 a,
        bytes32 b,
        Proof calldata proof,
        address reporter,
        bytes32 salt
    ) external nonReentrant {
        (bytes32 digestA, bytes32 digestB) = proposals(slot, a, b);
        claim(idOf(Offences.TWO_PROPOSALS, operator, slot), operator, digestA, digestB, proof, reporter, salt);
    }

    /// @notice Claims the reward for an E3 offense, in the same way as `claimVotes`.
    function claimLie(
        address operator,
        Slot calldata slot,
        Offences.VoteBody calldata vote,
        Offences.TimeoutBody calldata timeout,
        Proof calldata proof,
        address reporter,
        bytes32 salt
    ) external nonReentrant {
        (bytes32 digestA, bytes32 digestB) = lie(slot, vote, timeout, 0, false);
        claim(
            idOf(Offences.LYING_TIMEOUT, operator, Offences.slotOf(timeout)),
            operator,
            digestA,
            digestB,
            proof,
            reporter,
            salt
        );
    }

    /// @notice Is like `claimLie`, for the evidence of `proveLieAfterFallback`.
    function claimLieAfterFallback(
        address operator,
        Slot calldata slot,
        Offences.VoteBody calldata vote,
        Offences.TimeoutBody calldata timeout,
        Offences.Election calldata election,
        Proof calldata proof,
        address reporter,
        bytes32 salt
    ) external nonReentrant {
        (bytes32 digestA, bytes32 digestB) =
            lie(slot, vote, timeout, election.root, Offences.elects(election, timeout.era, slot));
        bytes32 id = idOf(Offences.LYING_TIMEOUT, operator, Offences.slotOf(timeout));
        claim(id, operator, digestA, digestB, proof, reporter, salt);
    }

    /// @notice Returns the ID of an offense, keccak256(abi.encode(kind, operator, slot)), which does not depend on the
    /// order or encoding of the messages. For E3, `slot` is the timeout's. The reward pot of a multi-operator case uses
    /// the zero address as the operator.
    function evidenceId(uint8 kind, address operator, Slot calldata slot) external pure returns (bytes32) {
        return idOf(kind, operator, slot);
    }

    // ---- Digests ----

    function votes(Slot calldata slot, Offences.VoteBody calldata a, Offences.VoteBody calldata b)
        private
        view
        returns (bytes32 digestA, bytes32 digestB)
    {
        (digestA, digestB) = (Offences.voteDigest(DOMAIN, slot, a), Offences.voteDigest(DOMAIN, slot, b));
        Offences.checkConflict(digestA, digestB);
    }

    function proposals(Slot calldata slot, bytes32 a, bytes32 b)
        private
        view
        returns (bytes32 digestA, bytes32 digestB)
    {
        bytes32 place = Statements.hash(slot);
        (digestA, digestB) = (Statements.proposal(DOMAIN, place, a), Statements.proposal(DOMAIN, place, b));
        Offences.checkConflict(digestA, digestB);
    }

    function lie(
        Slot calldata slot,
        Offences.VoteBody calldata vote,
        Offences.TimeoutBody calldata timeout,
        bytes32 lanes,
        bool elected
    ) private view returns (bytes32 digestA, bytes32 digestB) {
        Offences.checkLie(slot, vote.justify, timeout, elected);
        return (Offences.voteDigest(DOMAIN, slot, vote), Offences.timeoutDigest(DOMAIN, timeout, lanes));
    }

    // ---- Slashing ----

    function punish(
        uint8 kind,
        address operator,
        Slot memory slot,
        bytes32 digestA,
        bytes32 digestB,
        Proof calldata proof
    ) private {
        bytes32 id = idOf(kind, operator, slot);
        bytes32 earlier = punished(operator, slot.epoch, kind);
        require(earlier != id, AlreadyPunished(id));
        require(earlier == 0, EpochCapReached(earlier));
        uint32[] memory sets = checkAccused(operator, slot.epoch, proof.key);
        require(signedBoth(digestA, digestB, proof), InvalidSignatures());

        marks[operator][slot.epoch][kind] = id;
        emit Convicted(id, operator, msg.sender, kind, slot, digestA, digestB);
        Sentence memory sentence = slash(id, operator, sets, SHARE, false);
        require(sentence.taken, NothingSlashed(operator));
        checkPredecessorReplaced(); // EigenLayer has only checked the sets in which this operator was slashed.
        fill(id, Reward.due(sentence.value, sentence.own));
    }

    function claim(
        bytes32 id,
        address operator,
        bytes32 digestA,
        bytes32 digestB,
        Proof calldata proof,
        address reporter,
        bytes32 salt
    ) private {
        checkKey(operator, proof.key);
        require(signedBoth(digestA, digestB, proof), InvalidSignatures());
        award(id, Offences.signatures(proof.sigA, proof.sigB), reporter, salt);
    }

    /// @dev Verifies both signatures with one pairing check. They use the same key and different digests, so their sum
    /// is only valid if the operator signed both digests. The caller must have checked the G2 key.
    function signedBoth(bytes32 digestA, bytes32 digestB, Proof calldata proof) private view returns (bool) {
        (G1Point memory a, G1Point memory b) = (proof.sigA, proof.sigB);
        require(BN254.isOnCurve(a) && BN254.isOnCurve(b), BN254.InvalidPoint());
        return BN254.verify(
            BN254.add(BN254.hashToG1(digestA, proof.rootsA), BN254.hashToG1(digestB, proof.rootsB)),
            BN254.add(a, b),
            proof.key.g2
        );
    }
}

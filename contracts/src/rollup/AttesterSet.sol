// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {IPermissionController} from "../interfaces/EigenLayer.sol";
import {IEspressoAVS} from "../interfaces/IEspressoAVS.sol";

/// @title AttesterSet
/// @notice Stores the attesters of a bridge and their weights, and replaces them after a delay
/// (docs/rollups/bridge.md).
///
/// - A replacement needs more than two thirds of the weight.
/// - A recovery is possible only while the bridge is stalled. It needs the guardian, or more than one third of the
///   weight.
/// - One third of the weight can veto either of them. The guardian can veto a recovery.
///
/// One third is also the weight that can block a state root. Attesters that stall the bridge on purpose therefore
/// cannot use a recovery to gain control of it, as long as the other attesters are online.
abstract contract AttesterSet {
    error NamedTwice(address operator);
    error WithoutStake(address operator);
    error NotAllowed(address operator, address caller);
    error NotSorted();
    error InvalidAttesterCount(uint256 count, uint256 minimum, uint256 maximum);
    error MissingGuardian();
    error NotStalled(uint256 stalledFrom);
    error RecoveryNotSupported(uint256 weight, uint256 totalWeight);
    error ProposalPending(uint64 id);
    error ProposalNotPending(uint64 id);
    error ProposalNotReady(uint256 readyAt);
    error NotGuardianOfRecovery(address caller);

    event Voted(address indexed operator, address[] attesters, address guardian);
    event Proposed(uint64 indexed id, bool recovery, address[] attesters, address guardian, uint256 readyAt);
    event Vetoed(uint64 indexed id, address indexed by);
    event ProposalCanceled(uint64 indexed id);
    event AttestersChanged(address[] attesters, uint64[] caps, address guardian);

    /// @dev A set of attesters that is waiting to take over.
    struct Proposal {
        uint64 id; // zero if there is no proposal
        uint64 readyAt; // the first L1 block in which it can be activated
        bool recovery;
        address guardian;
        address[] attesters;
        uint64[] caps;
    }

    /// @notice Limits the gas of an attestation, which reads the choice of every attester.
    uint256 public constant MAX_ATTESTERS = 32;

    /// @notice Distinguishes this contract from the bridges of version 0.4.0 and earlier, whose weights follow stake.
    bool public constant FIXED_WEIGHTS = true;

    /// @dev In a set of at least this size, no attester has more than a quarter of the weight.
    uint256 private constant SAFE_SIZE = 4;

    IEspressoAVS public immutable AVS;
    IPermissionController public immutable PERMISSION_CONTROLLER;

    /// @notice The number of L1 blocks between a proposal and its activation.
    uint256 public immutable REPLACEMENT_DELAY;

    /// @notice The minimum size of a later set: 4, or the size of the first set if that was smaller.
    uint256 public immutable MIN_ATTESTERS;

    /// @notice The account that can propose or veto a recovery.
    address public guardian;

    /// @notice The sum of the attesters' weights. Every threshold is a fraction of this value.
    uint256 public totalWeight;

    /// @notice Whether an operator is a current attester.
    mapping(address operator => bool) public attests;

    /// @notice The id of the last proposal that an attester vetoed.
    mapping(address operator => uint64) public vetoed;

    address[] private members;
    uint64[] private caps;
    Proposal private proposed;
    uint64 private proposals;
    uint64 private round; // part of every ballot, so that incrementing it discards all votes
    mapping(address operator => bytes32) private ballots;

    constructor(
        IEspressoAVS avs,
        IPermissionController permissions,
        address[] memory first,
        address firstGuardian,
        uint256 replacementDelay
    ) {
        (AVS, PERMISSION_CONTROLLER, REPLACEMENT_DELAY) = (avs, permissions, replacementDelay);
        MIN_ATTESTERS = first.length < SAFE_SIZE ? first.length : SAFE_SIZE;
        require(
            first.length != 0 && first.length <= MAX_ATTESTERS, InvalidAttesterCount(first.length, 1, MAX_ATTESTERS)
        );
        require(firstGuardian != address(0), MissingGuardian());
        appoint(first, capsOf(first), firstGuardian);
    }

    /// @notice The first L1 block in which the bridge counts as stalled, unless its attesters make progress.
    function stalledFrom() public view virtual returns (uint256);

    /// @dev Gives a new set of attesters the full time to make progress.
    function restartStallTimer() internal virtual;

    // ---- Weights ----

    /// @notice Returns the current attesters.
    function attesters() external view returns (address[] memory) {
        return members;
    }

    /// @notice Returns the attesters with their weights and caps, in gwei. A weight always equals its cap.
    /// @dev A weight is fixed until the set is replaced. If it followed the attester's stake, delegators could remove
    /// the attester's vote and veto.
    function attesterWeights()
        external
        view
        returns (address[] memory operators, uint64[] memory weights, uint64[] memory limits)
    {
        return (members, caps, caps);
    }

    /// @notice Deprecated. The attesters together always have enough weight to accept a state root.
    function hasQuorum() external view returns (bool) {
        return isQuorum(totalWeight);
    }

    function isQuorum(uint256 weight) internal view returns (bool) {
        return weight * 3 > totalWeight * 2;
    }

    /// @dev Returns the weight of the attesters whose entry in `choices` is `choice`.
    function weightOf(mapping(address => bytes32) storage choices, bytes32 choice) internal view returns (uint256 sum) {
        for (uint256 i = 0; i < members.length; ++i) {
            if (choices[members[i]] == choice) sum += caps[i];
        }
    }

    /// @dev Reverts unless the operator is an attester, and the caller is that operator or its appointee for the
    /// current function in EigenLayer's PermissionController.
    function authorize(address operator) internal view {
        bool allowed =
            msg.sender == operator || PERMISSION_CONTROLLER.canCall(operator, msg.sender, address(this), msg.sig);
        require(attests[operator] && allowed, NotAllowed(operator, msg.sender));
    }

    /// @dev Returns each operator's stake, lowered to the fourth largest one. In a smaller set, all caps are equal.
    function capsOf(address[] memory operators) private view returns (uint64[] memory stakes) {
        stakes = AVS.weights(operators);
        uint256 rank = stakes.length < SAFE_SIZE ? stakes.length : SAFE_SIZE;
        uint64 limit;
        for (uint256 i = 0; i < stakes.length; ++i) {
            require(stakes[i] != 0, WithoutStake(operators[i]));
            uint256 atLeastAsLarge;
            for (uint256 j = 0; j < stakes.length; ++j) {
                if (stakes[j] >= stakes[i]) ++atLeastAsLarge;
            }
            if (atLeastAsLarge >= rank && stakes[i] > limit) limit = stakes[i];
        }
        for (uint256 i = 0; i < stakes.length; ++i) {
            if (stakes[i] > limit) stakes[i] = limit;
        }
    }

    // ---- Replacement and recovery ----

    /// @notice Records an attester's vote for a new set, in place of its previous vote. If more than two thirds of the
    /// weight agree, the set becomes the pending proposal. An empty list withdraws the vote.
    /// @param next The complete new set, in ascending order.
    function vote(address operator, address[] calldata next, address nextGuardian) external {
        authorize(operator);
        emit Voted(operator, next, nextGuardian);
        if (next.length == 0) {
            delete ballots[operator];
            return;
        }
        uint64[] memory nextCaps = validate(next, nextGuardian);
        bytes32 ballot = ballotFor(next, nextGuardian);
        ballots[operator] = ballot;
        // A late vote for the pending replacement must not restart its delay.
        bool repeated = isPending() && !proposed.recovery && ballot == ballotFor(proposed.attesters, proposed.guardian);
        if (!repeated && isQuorum(weightOf(ballots, ballot))) propose(next, nextCaps, nextGuardian, false);
    }

    /// @notice Proposes a new set while the bridge is stalled. The guardian can always call this. Any other account
    /// can call it if more than one third of the weight has voted for the set.
    function recover(address[] calldata next, address nextGuardian) external {
        require(block.number >= stalledFrom(), NotStalled(stalledFrom()));
        require(!isPending(), ProposalPending(proposed.id));
        if (msg.sender != guardian) {
            uint256 weight = votesFor(next, nextGuardian);
            require(weight * 3 > totalWeight, RecoveryNotSupported(weight, totalWeight));
        }
        propose(next, validate(next, nextGuardian), nextGuardian, true);
    }

    /// @notice Records an attester's veto of the pending proposal. One third of the weight cancels it.
    function veto(address operator, uint64 id) external {
        authorize(operator);
        require(isPending() && proposed.id == id, ProposalNotPending(id));
        vetoed[operator] = id;
        emit Vetoed(id, operator);
        uint256 sum;
        for (uint256 i = 0; i < members.length; ++i) {
            if (vetoed[members[i]] == id) sum += caps[i];
        }
        if (sum * 3 >= totalWeight) cancel();
    }

    /// @notice Cancels the pending recovery. Only the guardian can call this, and it cannot cancel a replacement.
    function vetoAsGuardian(uint64 id) external {
        require(isPending() && proposed.id == id, ProposalNotPending(id));
        require(msg.sender == guardian && proposed.recovery, NotGuardianOfRecovery(msg.sender));
        emit Vetoed(id, msg.sender);
        cancel();
    }

    /// @notice Puts the pending proposal into effect after its delay. Anyone can call this. The caps were fixed with
    /// the proposal, so a proposed attester cannot prevent the activation by leaving the AVS.
    function activate(uint64 id) external {
        require(isPending() && proposed.id == id, ProposalNotPending(id));
        require(block.number >= proposed.readyAt, ProposalNotReady(proposed.readyAt));
        appoint(proposed.attesters, proposed.caps, proposed.guardian);
        delete proposed;
        ++round;
        restartStallTimer();
    }

    /// @notice Returns the pending proposal. Its id is zero if there is none.
    function pendingProposal() external view returns (Proposal memory pending) {
        if (isPending()) pending = proposed;
    }

    /// @notice Returns the weight of the attesters that currently vote for a set.
    function votesFor(address[] calldata next, address nextGuardian) public view returns (uint256) {
        return weightOf(ballots, ballotFor(next, nextGuardian));
    }

    /// @dev A recovery lapses if the attesters resume their work. It cannot be activated during a later stall, because
    /// `stalledFrom` never decreases.
    function isPending() private view returns (bool) {
        return proposed.id != 0 && (!proposed.recovery || stalledFrom() + REPLACEMENT_DELAY <= proposed.readyAt);
    }

    function ballotFor(address[] memory next, address nextGuardian) private view returns (bytes32) {
        return keccak256(abi.encode(round, next, nextGuardian));
    }

    /// @dev Reverts if the set cannot be appointed, and otherwise returns its caps.
    function validate(address[] memory next, address nextGuardian) private view returns (uint64[] memory) {
        require(
            next.length >= MIN_ATTESTERS && next.length <= MAX_ATTESTERS,
            InvalidAttesterCount(next.length, MIN_ATTESTERS, MAX_ATTESTERS)
        );
        require(nextGuardian != address(0), MissingGuardian());
        for (uint256 i = 1; i < next.length; ++i) {
            require(next[i - 1] < next[i], NotSorted());
        }
        return capsOf(next);
    }

    function propose(address[] memory next, uint64[] memory nextCaps, address nextGuardian, bool recovery) private {
        if (isPending()) emit ProposalCanceled(proposed.id);
        uint64 readyAt = uint64(block.number + REPLACEMENT_DELAY);
        proposed = Proposal(++proposals, readyAt, recovery, nextGuardian, next, nextCaps);
        emit Proposed(proposals, recovery, next, nextGuardian, readyAt);
    }

    function cancel() private {
        emit ProposalCanceled(proposed.id);
        delete proposed;
        ++round;
    }

    function appoint(address[] memory next, uint64[] memory nextCaps, address nextGuardian) private {
        for (uint256 i = 0; i < members.length; ++i) {
            delete attests[members[i]];
        }
        uint256 total;
        for (uint256 i = 0; i < next.length; ++i) {
            require(!attests[next[i]], NamedTwice(next[i]));
            attests[next[i]] = true;
            total += nextCaps[i];
        }
        members = next;
        caps = nextCaps;
        (totalWeight, guardian) = (total, nextGuardian);
        emit AttestersChanged(next, nextCaps, nextGuardian);
    }
}

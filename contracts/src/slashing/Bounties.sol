// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {ReentrancyGuardTransient} from "@openzeppelin/contracts/utils/ReentrancyGuardTransient.sol";
import {IBountyTreasury} from "../interfaces/IBountyTreasury.sol";

/// @title Bounties
/// @notice Rewards the first reporter of an offense, using commit and reveal to prevent front-running. A reporter
/// commits to the conflicting signatures, which cannot be predicted and become public with the slash. Slashing never
/// waits for a commitment. For CLAIM_BLOCKS after the slash, reporters can reveal their commitments along with the
/// evidence. The oldest one from a block before the slash wins a share of the value that was actually slashed.
abstract contract Bounties is ReentrancyGuardTransient {
    error AlreadyCommitted(bytes32 commitment);
    error NothingToClaim(bytes32 potId);
    error ClaimsClosed(bytes32 potId, uint256 closedAt);
    error ClaimsOpen(bytes32 potId, uint256 closesAt);
    error NotCommittedInTime(bytes32 commitment);
    error OlderCommitment(address reporter);

    event Committed(bytes32 indexed commitment, uint256 order);
    event Claimed(bytes32 indexed potId, address indexed reporter, uint256 order);
    event Rewarded(bytes32 indexed potId, address indexed reporter, uint256 amount);

    /// @dev The reward for one offense. A slash writes the first storage slot, and a claim writes the second.
    struct Pot {
        uint64 slashedAt; // The L1 block of the first slash, or zero if there was none.
        uint128 reward; // The reward that has not been settled yet, in wei.
        address reporter; // The reporter with the oldest commitment revealed so far.
        uint96 order; // That commitment's value in `orderOf`.
    }

    /// @notice The number of L1 blocks after a slash in which reporters can claim the reward.
    uint256 public constant CLAIM_BLOCKS = 300;

    IBountyTreasury public immutable TREASURY;

    /// @notice The position of each commitment, as (L1 block << 64) | sequence number, or zero if it was never made.
    mapping(bytes32 commitment => uint256 order) public orderOf;
    mapping(bytes32 id => Pot) public pots;
    uint64 private sequence;

    constructor(IBountyTreasury treasury) {
        TREASURY = treasury;
    }

    /// @notice Stores a commitment computed with `commitmentOf`. Only the reporter named in it can benefit from it.
    function commit(bytes32 commitment) external {
        require(orderOf[commitment] == 0, AlreadyCommitted(commitment));
        uint256 order = block.number << 64 | ++sequence;
        orderOf[commitment] = order;
        emit Committed(commitment, order);
    }

    /// @notice Returns keccak256(abi.encode(chain ID, slasher, potId, signatures, reporter, salt)). `signatures` is the
    /// keccak256 hash of both signatures in canonical order.
    function commitmentOf(bytes32 potId, bytes32 signatures, address reporter, bytes32 salt)
        public
        view
        returns (bytes32)
    {
        return keccak256(abi.encode(block.chainid, address(this), potId, signatures, reporter, salt));
    }

    /// @notice Credits the reward to the winning reporter after the claim period has ended. Anyone can call it, and can
    /// call it again if a later slash in the same case has added to the reward.
    function settle(bytes32 potId) external nonReentrant {
        Pot storage pot = pots[potId];
        (address reporter, uint256 reward) = (pot.reporter, pot.reward);
        require(reporter != address(0) && reward != 0, NothingToClaim(potId));
        uint256 closesAt = pot.slashedAt + CLAIM_BLOCKS;
        require(block.number > closesAt, ClaimsOpen(potId, closesAt));
        pot.reward = 0;
        emit Rewarded(potId, reporter, reward);
        TREASURY.credit(reporter, reward);
    }

    /// @dev Adds the result of Reward.due to a pot. The first call starts the claim period.
    function fill(bytes32 potId, uint256 reward) internal {
        Pot storage pot = pots[potId];
        if (pot.slashedAt == 0) pot.slashedAt = uint64(block.number);
        uint256 sum = pot.reward + reward;
        pot.reward = sum < type(uint128).max ? uint128(sum) : type(uint128).max; // An overflow must not revert.
    }

    /// @dev Makes `reporter` the current winner of a pot, and reverts unless its commitment is the oldest eligible one
    /// so far. The caller must have verified the evidence that contains these signatures.
    function award(bytes32 potId, bytes32 signatures, address reporter, bytes32 salt) internal {
        Pot storage pot = pots[potId];
        uint256 slashedAt = pot.slashedAt;
        require(slashedAt != 0, NothingToClaim(potId));
        require(block.number <= slashedAt + CLAIM_BLOCKS, ClaimsClosed(potId, slashedAt + CLAIM_BLOCKS));
        bytes32 commitment = commitmentOf(potId, signatures, reporter, salt);
        uint256 order = orderOf[commitment];
        require(order != 0 && order >> 64 < slashedAt, NotCommittedInTime(commitment));
        require(pot.order == 0 || order < pot.order, OlderCommitment(pot.reporter));
        (pot.reporter, pot.order) = (reporter, uint96(order)); // L1 has fewer than 2^32 blocks, so this fits.
        emit Claimed(potId, reporter, order);
    }
}

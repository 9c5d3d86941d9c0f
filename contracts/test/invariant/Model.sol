// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {World} from "../World.sol";
import {OperatorSet} from "../../src/interfaces/EigenLayer.sol";

/// @notice The base of all handlers. It is an independent model of the operators' memberships, against which the
/// contracts are compared. Handlers record violations in `broken` and must not revert, because a revert would undo the
/// record.
abstract contract Model is World {
    string public broken; // The first invariant that was violated, or empty.

    /// @dev An operator's membership in one operator set.
    struct Seat {
        bool taken;
        uint256 leftAt; // The L1 block in which it left, or zero if it never did.
    }

    Seat[2][N] internal seats;
    uint64[N] internal joinedIn; // The light client's epoch when each operator last joined.

    /// @dev AllocationManager's pause flags for slashing, and for joining and leaving.
    uint256 internal constant SLASHING = 1 << 1;
    uint256 internal constant MEMBERSHIP = 1 << 2;
    uint256 internal paused;

    constructor() {
        load();
        for (uint256 i = 0; i < N; ++i) {
            (seats[i][0].taken, seats[i][1].taken) = (true, true);
        }
    }

    function law(bool held, string memory name) internal {
        if (!held && bytes(broken).length == 0) broken = name;
    }

    /// @dev C7: an operator that has left remains slashable for the deallocation delay.
    function slashable(uint256 i, uint256 set) internal view returns (bool) {
        Seat storage s = seats[i][set];
        return s.taken || (s.leftAt != 0 && block.number <= s.leftAt + core.DEALLOCATION_DELAY());
    }

    function magnitude(uint256 i, uint256 set) internal view returns (uint64) {
        return core.getAllocation(members[i], OperatorSet(address(avs), uint32(set)), strategies[set]).currentMagnitude;
    }

    function magnitudes() internal view returns (uint64[2][N] memory out) {
        for (uint256 i = 0; i < N; ++i) {
            out[i] = [magnitude(i, 0), magnitude(i, 1)];
        }
    }

    /// @dev Returns whether the operator has a slashable allocation in either set.
    function punishable(uint256 i) internal view returns (bool) {
        return (slashable(i, 0) && magnitude(i, 0) != 0) || (slashable(i, 1) && magnitude(i, 1) != 0);
    }

    function young(uint64 epoch) internal view returns (bool) {
        (bool known, uint64 l1Block, uint64 expires) = light.epochAge(epoch);
        return (!known && expires != 0) || block.number <= l1Block + slasher.window();
    }
}

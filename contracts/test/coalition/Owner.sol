// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Stakes} from "./Stakes.sol";

/// @notice Lets the AVS's owner and admin take the actions of docs/admin/timelock.md, in the way that it describes.
abstract contract Owner is Stakes {
    struct Listing {
        uint96 price; // What the market pays for 1e18 shares, in wei.
        uint256 retiredAt; // The L1 block of the retirement, or zero.
        bool removed;
    }

    Listing[2] internal listings; // The strategy of each operator set.

    constructor() {
        (listings[0].price, listings[1].price) = (avs.multiplier(strategies[0]), avs.multiplier(strategies[1]));
    }

    function govern(uint256 seed) external {
        (uint32 set, uint256 step) = (uint32(draw(seed, "set", 2)), draw(seed, "step", 8));
        Listing storage l = listings[set];
        if (step == 0) reprice(set, uint96(5e17 + draw(seed, "price", 15e17)));
        else if (step == 1) eject(draw(seed, "member", N), uint64(10e9 << draw(seed, "minimum", 8)));
        else if (l.removed) add(set);
        else if (l.retiredAt == 0 && step < 6) setRetired(set, true);
        else if (l.retiredAt != 0 && step < 5) setRetired(set, false);
        else if (l.retiredAt != 0) remove(set);
    }

    /// @dev Returns the weight that 1e18 shares of a set's strategy should have.
    function valueOf(uint256 set) internal view returns (uint256) {
        return listings[set].retiredAt == 0 ? listings[set].price : 0;
    }

    function reprice(uint32 set, uint96 price) private {
        listings[set].price = price;
        vm.prank(owner);
        avs.setMultiplier(strategies[set], price);
        emit Reached("updated strategy");
    }

    function setRetired(uint32 set, bool retired) private {
        listings[set].retiredAt = retired ? vm.getBlockNumber() : 0;
        vm.prank(owner);
        avs.setRetired(set, strategies[set], retired);
        emit Reached(retired ? bytes32("retired strategy") : bytes32("reinstated strategy"));
    }

    function remove(uint32 set) private {
        waitUntil(listings[set].retiredAt + WINDOW);
        listings[set].removed = true;
        vm.prank(owner);
        avs.removeStrategies(set, only(set));
        emit Reached("removed strategy");
    }

    function add(uint32 set) private {
        uint96[] memory prices = new uint96[](1);
        prices[0] = listings[set].price;
        listings[set] = Listing(prices[0], 0, false);
        vm.prank(owner);
        avs.addStrategies(set, only(set), prices);
        emit Reached("added strategy");
    }

    /// @dev Changes the minimum stake, and ejects a member that is below it or does not contest.
    function eject(uint256 i, uint64 minimum) private {
        vm.prank(owner);
        avs.setMinimumStake(minimum);
        if (!callAs(owner, address(avs), abi.encodeCall(avs.startEjection, (members[i], "offline")))) return;
        (uint64 executableAt,,) = avs.ejectionOf(members[i]);
        waitUntil(executableAt + 1);
        avs.completeEjection(members[i]);
        emit Reached("ejection");
    }

    function only(uint32 set) private view returns (address[] memory list) {
        list = new address[](1);
        list[0] = strategies[set];
    }
}

// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Evidence} from "./Evidence.sol";
import {EquivocationSlasher} from "../../src/EquivocationSlasher.sol";
import {Cases} from "../../src/slashing/Cases.sol";

interface IShares {
    function underlyingToSharesView(uint256 amount) external view returns (uint256);
}

/// @notice Lets reporters commit to evidence, claim bounties, and withdraw them from a treasury that holds both tokens.
abstract contract Rewards is Evidence {
    struct Claim {
        EquivocationSlasher holder;
        bytes32 pot;
    }

    address internal constant REPORTER = address(0xabc0);

    Claim[] private claims;

    constructor() {
        tokenOf(0).mint(address(treasury), 1e27);
        tokenOf(1).mint(address(treasury), 1e27);
    }

    /// @dev Submits evidence. Most submissions are checked and then undone, so that the offenders have stake for the
    /// rest of the run, and the same evidence is tried again after later actions.
    function trial(function(uint256) internal submit, uint256 seed) internal {
        if (draw(seed, "keep", 6) == 0) return submit(seed);
        uint256 state = vm.snapshotState();
        submit(seed);
        check();
        collect(seed);
        vm.revertToStateAndDelete(state);
    }

    function potOf(Cases.Case memory c) internal pure returns (bytes32) {
        return keccak256(abi.encode(c.kind, address(0), c.slot));
    }

    function commit(Cases.Case memory c, address reporter) internal {
        bytes32 commitment = slasher.commitmentOf(potOf(c), c.signatures, reporter, 0);
        if (slasher.orderOf(commitment) == 0) slasher.commit(commitment);
    }

    function claim(Cases.Case memory c, address reporter) internal {
        try slasher.claimCase(c, reporter, 0) {
            claims.push(Claim(slasher, potOf(c)));
        } catch {}
    }

    /// @dev Waits for the end of all claim periods, and withdraws a part of any size in each token.
    function collect(uint256 seed) private {
        pass(slasher.CLAIM_BLOCKS() + 1);
        for (uint256 k = 0; k < claims.length; ++k) {
            try claims[k].holder.settle(claims[k].pot) {} catch {}
        }
        for (uint256 set = 0; set < 2; ++set) {
            (uint256 owed, uint256 held) = (treasury.owed(REPORTER), tokenOf(set).balanceOf(REPORTER));
            uint256 value = owed >> draw(seed, bytes32(set), 64);
            bytes memory data = abi.encodeCall(treasury.withdrawToken, (strategies[set], REPORTER, value));
            if (value == 0 || !callAs(REPORTER, address(treasury), data)) continue;
            uint256 shares = IShares(strategies[set]).underlyingToSharesView(tokenOf(set).balanceOf(REPORTER) - held);
            uint256 paid = shares * listings[set].price / 1e18;
            holds(paid <= owed - treasury.owed(REPORTER), "C20: the treasury paid more than it owed");
            emit Reached(listings[set].retiredAt == 0 ? bytes32("bounty paid") : bytes32("bounty in a retired token"));
        }
    }
}

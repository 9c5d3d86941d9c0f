// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {IERC20} from "@openzeppelin/contracts/token/ERC20/IERC20.sol";
import {World} from "./World.sol";
import {Replacing} from "./invariant/Replacing.sol";
import {OperatorSet} from "../src/interfaces/EigenLayer.sol";

/// @notice Combines the actions of all handlers in test/invariant, which the fuzzer calls in random order.
contract Handler is Replacing {}

/// @notice Checks the invariants C1 to C13 (docs/internals/verification.md) against the real EigenLayer core.
contract InvariantsTest is World {
    Handler private handler;

    function setUp() public {
        load();
        handler = new Handler();
    }

    function targetContracts() public view returns (address[] memory out) {
        out = new address[](1);
        out[0] = address(handler);
    }

    /// @dev Checks all invariants in one function, so that they share a single fuzzing campaign.
    function invariantTheLawsHold() public view {
        require(bytes(handler.broken()).length == 0, handler.broken());
        finalIsWhatWasAccepted();
        rewardsConserve();
    }

    /// @dev C1: the light client reports the most recently accepted block as final.
    function finalIsWhatWasAccepted() private view {
        (uint64 height, bytes32 hash,,) = avs.LIGHT_CLIENT().finalized();
        eq(height, handler.height(), "height");
        if (height != 0) eq(hash, handler.finalHash(), "hash");
    }

    /// @dev C12: every credited reward is either still owed or withdrawn, and rewards are at most 5% of slashed value.
    function rewardsConserve() private view {
        eq(treasury.totalOwed() + handler.pulled(), handler.owed(), "credited, owed and pulled");
        yes(handler.owed() * 20 <= handler.taken() + 1e6, "more than 5 % of what was taken");
    }

    /// @dev Checks that each action of the handler can succeed, so that the invariants do not hold vacuously.
    function testTheHandlerReachesTheContracts() public {
        handler.checkpoint(1); // A valid checkpoint for the next height, signed by all operators.
        handler.checkpoint(3); // The root of epoch 0, which names a stake table.
        eq(handler.checkpoints(), 2, "checkpoints");
        handler.pause(0);
        handler.accuse(0);
        eq(handler.convictions(), 0, "convictions while slashing is paused");
        handler.pause(0);
        handler.accuse(1);
        handler.accuse(2);
        eq(handler.convictions(), 3, "convictions");
        handler.eject(32 + 1);
        eq(handler.ejections(), 1, "ejections");
        vm.roll(block.number + 250); // All stake tables expire, and the ejected operator is no longer slashable.
        handler.comeBack(3);
        eq(handler.returns_(), 1, "returns");
        handler.recover(64 + 15);
        eq(handler.resumptions(), 1, "resumptions");
        handler.convict(2 ** 64 + 2 ** 32 + 1);
        handler.convict(2 ** 32 + 1);
        eq(handler.forks(), 1, "forks");
        require(bytes(handler.broken()).length == 0, handler.broken());
    }

    function testTheHandlerPassesEpochsWithOpenings() public {
        for (uint256 flaw = 1; flaw < 6; ++flaw) {
            handler.opening(8 * flaw);
            handler.opening(128 * flaw);
        }
        eq(handler.openings(), 5, "openings");
        require(bytes(handler.broken()).length == 0, handler.broken());
    }

    /// @dev A case that is proven in the last block of the slashable window has expired one block later. The reporter's
    /// commitment takes that one block, so the model must not expect a slash.
    function testACaseCanExpireBetweenItsProofAndItsExecution() public {
        (, uint64 l1Block,) = light.epochAge(0);
        vm.roll(l1Block + slasher.window());
        handler.convict(2 ** 64 + 2 ** 32 + 1);
        require(bytes(handler.broken()).length == 0, handler.broken());
        eq(handler.taken(), 0, "value slashed after the window");
    }

    /// @dev A fork that is proven in the last block of the window can still be executed one block later.
    function testAProvenForkDoesNotExpire() public {
        (, uint64 l1Block,) = light.epochAge(0);
        vm.roll(l1Block + slasher.window());
        handler.convict(2 ** 32 + 1);
        require(bytes(handler.broken()).length == 0, handler.broken());
        yes(handler.forks() == 1 && handler.taken() != 0, "the fork was not slashed");
    }

    /// @dev Checkpoints continue after a replacement, and an offense from before it is not slashed again.
    function testTheChainContinuesAfterAReplacement() public {
        handler.checkpoint(1);
        handler.accuse(0);
        handler.replace(0);
        eq(handler.replacements(), 1, "replacements");
        handler.accuse(0);
        eq(handler.convictions(), 1, "convictions for one offense");
        handler.accuse(1);
        eq(handler.convictions(), 2, "convictions for two offenses");
        handler.checkpoint(3 * 2 ** 32 + 15 * 16 + 8 + 1); // One operator is absent, and is recorded as a part.
        eq(handler.checkpoints(), 2, "checkpoints");
        invariantTheLawsHold();
    }

    /// @dev C13: a replaced slasher can credit its last rewards, but not forever.
    function testAReplacedSlasherLosesAccessToTheTreasury() public {
        handler.replace(8);
        vm.prank(address(slasher));
        treasury.credit(address(1), 1);
        vm.roll(vm.getBlockNumber() + treasury.GRACE_BLOCKS() + 1);
        vm.prank(address(slasher));
        vm.expectRevert();
        treasury.credit(address(1), 1);
    }

    /// @dev Stake that is slashed in operator set 1 funds the reporter's reward. EigenLayer transfers it to the
    /// treasury after the redistribution delay.
    function testRedistributedStakePaysTheReporter() public {
        handler.accuse(0);
        eq(handler.convictions(), 1, "convictions");
        OperatorSet memory set = OperatorSet(address(avs), 1);
        IERC20 token = IERC20(vm.parseJsonAddress(vm.readFile(WORLD), ".token"));
        vm.roll(block.number + 50_401);
        uint256[] memory ids = manager.getPendingSlashIds(set);
        eq(ids.length, 1, "slashes of set 1");
        uint256[] memory amounts = manager.clearBurnOrRedistributableShares(set, ids[0]);
        eq(token.balanceOf(address(treasury)), amounts[0], "the treasury's tokens");
        yes(amounts[0] > 68e18 && amounts[0] < 69e18, "a tenth of half of 1,100 shares, at 1.25 tokens each");
        handler.settle(0);
        (address reporter, uint256 due) = (address(0xabc0), treasury.owed(address(0xabc0)));
        yes(due > 4.9e18 && due < 5.1e18, "half of what the operator itself lost, in both sets");
        vm.prank(reporter);
        uint256 paid = treasury.withdrawToken(strategies[1], reporter, due);
        yes(paid > due * 1249 / 1000 && paid < due * 1251 / 1000, "the tokens of one share for each wei of worth");
        eq(token.balanceOf(reporter), paid, "the reporter's tokens");
    }
}

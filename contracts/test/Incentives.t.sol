// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {World} from "./World.sol";
import {EspressoAVS} from "../src/EspressoAVS.sol";
import {DevToken} from "../src/dev/DevToken.sol";
import {IAllocationManager, IRewardsCoordinator, OperatorSet} from "../src/interfaces/EigenLayer.sol";

/// @dev The PermissionController functions that our contracts do not call.
interface IPermissions {
    function addPendingAdmin(address account, address admin) external;
    function getAdmins(address account) external view returns (address[] memory);
    function getAppointeePermissions(address account, address appointee)
        external
        view
        returns (address[] memory targets, bytes4[] memory selectors);
}

/// @dev The RewardsCoordinator functions that our contracts do not call.
interface IRewards {
    function setClaimerFor(address earner, address claimer) external;
    function setOperatorAVSSplit(address operator, address avs, uint16 split) external;
    function setOperatorPISplit(address operator, uint16 split) external;
    function setOperatorSetSplit(address operator, OperatorSet calldata set, uint16 split) external;
    function createOperatorDirectedAVSRewardsSubmission(
        address avs,
        IRewardsCoordinator.OperatorDirectedRewardsSubmission[] calldata submissions
    ) external;
    function feeRecipient() external view returns (address);
}

/// @notice Checks the permissions for rewards and the protocol fee against the real EigenLayer core, with a real
/// TimelockController as the owner of EspressoAVS.
contract IncentivesTest is World {
    address private constant APPOINTEE = address(0xa990);
    address private constant PROPOSER = address(0x9909);
    address private constant STEWARD = address(0x57e0);
    bytes4 private constant DENIED = bytes4(keccak256("InvalidPermissions()"));
    bytes4 private constant NOT_ADMIN = bytes4(keccak256("NotAdmin()"));
    bytes4 private constant NOT_OWNER = bytes4(keccak256("OwnableUnauthorizedAccount(address)"));

    address private timelock;
    address private rewards;
    IPermissions private permissions;
    DevToken private token;

    function setUp() public {
        load();
        rewards = address(avs.REWARDS_COORDINATOR());
        permissions = IPermissions(address(avs.PERMISSION_CONTROLLER()));
        token = DevToken(vm.parseJsonAddress(vm.readFile(WORLD), ".token"));
        address[] memory proposers = new address[](1);
        proposers[0] = PROPOSER;
        timelock = deploy("TimelockController", abi.encode(20 days, proposers, new address[](1), address(0)));
        vm.prank(owner);
        avs.setSteward(STEWARD);
        vm.prank(owner);
        avs.transferOwnership(timelock);
        vm.prank(timelock);
        avs.acceptOwnership();
        vm.prank(timelock);
        avs.addRewardsAppointee(APPOINTEE);
    }

    /// @dev These are the two calls that EmissionsController makes for an operator set.
    function testAnAppointeePaysRewardsFromItsOwnTokens() public {
        token.mint(address(avs), 7e18);
        fund(APPOINTEE, rewards, 400e18);
        for (uint32 set = 0; set < 2; ++set) {
            succeeds(APPOINTEE, rewards, uniqueStake(set));
            succeeds(APPOINTEE, rewards, totalStake(set));
        }
        eq(token.balanceOf(rewards), 400e18, "the rewards");
        eq(token.balanceOf(APPOINTEE), 0, "the appointee's tokens");
        eq(token.balanceOf(address(avs)), 7e18, "the AVS's tokens");
        fails(STEWARD, rewards, uniqueStake(0), DENIED);
    }

    function testAnAppointeeHasOnlyTwoPermissions() public view {
        (address[] memory targets, bytes4[] memory selectors) =
            permissions.getAppointeePermissions(address(avs), APPOINTEE);
        eq(targets.length, 2, "permissions");
        yes(targets[0] == rewards && targets[1] == rewards, "targets");
        yes(selectors[0] == bytes4(uniqueStake(0)) && selectors[1] == bytes4(totalStake(0)), "selectors");
        address[] memory admins = permissions.getAdmins(address(avs));
        yes(admins.length == 1 && admins[0] == address(avs), "the AVS is its own only admin");
    }

    /// @dev Calls every other function of RewardsCoordinator that acts for an account.
    function testAnAppointeeCannotRedirectRewards() public {
        address account = address(avs);
        OperatorSet memory set = OperatorSet(account, 0);
        denied(rewards, abi.encodeCall(IRewards.setClaimerFor, (account, APPOINTEE)));
        denied(rewards, abi.encodeCall(IRewardsCoordinator.setOptInForProtocolFee, (account, true)));
        denied(rewards, abi.encodeCall(IRewards.setOperatorAVSSplit, (account, account, 1)));
        denied(rewards, abi.encodeCall(IRewards.setOperatorPISplit, (account, 1)));
        denied(rewards, abi.encodeCall(IRewards.setOperatorSetSplit, (account, set, 1)));
        denied(rewards, abi.encodeCall(IRewards.createOperatorDirectedAVSRewardsSubmission, (account, directed(1))));
        denied(
            rewards,
            abi.encodeCall(IRewardsCoordinator.createOperatorDirectedOperatorSetRewardsSubmission, (set, directed(1)))
        );
    }

    function testAnAppointeeCannotSlashOrChangeTheAVS() public {
        address account = address(avs);
        denied(address(core), abi.encodeCall(core.setAVSRegistrar, (account, APPOINTEE)));
        denied(address(core), abi.encodeCall(core.updateSlasher, (OperatorSet(account, 0), APPOINTEE)));
        denied(address(core), abi.encodeCall(core.removeStrategiesFromOperatorSet, (account, 0, strategies)));
        IAllocationManager.SlashingParams memory slash;
        slash.operator = members[0];
        bytes4 notSlasher = bytes4(keccak256("InvalidCaller()"));
        fails(APPOINTEE, address(core), abi.encodeCall(core.slashOperator, (account, slash)), notSlasher);
        bytes memory addAdmin = abi.encodeCall(permissions.addPendingAdmin, (account, APPOINTEE));
        fails(APPOINTEE, address(permissions), addAdmin, NOT_ADMIN);
    }

    function testOnlyTheTimelockAppointsAndSetsTheFee() public {
        address[3] memory callers = [PROPOSER, STEWARD, APPOINTEE];
        for (uint256 i = 0; i < callers.length; ++i) {
            fails(callers[i], address(avs), abi.encodeCall(avs.addRewardsAppointee, (STEWARD)), NOT_OWNER);
            fails(callers[i], address(avs), abi.encodeCall(avs.setProtocolFeeOptIn, (true)), NOT_OWNER);
        }
    }

    function testAProposerRevokesWithoutADelay() public {
        bytes memory revoke = abi.encodeCall(avs.removeRewardsAppointee, (APPOINTEE));
        fails(STEWARD, address(avs), revoke, EspressoAVS.NotCanceler.selector);
        fails(APPOINTEE, address(avs), revoke, EspressoAVS.NotCanceler.selector);
        succeeds(PROPOSER, address(avs), revoke);
        denied(rewards, uniqueStake(0));
        denied(rewards, totalStake(0));

        succeeds(timelock, address(avs), abi.encodeCall(avs.addRewardsAppointee, (APPOINTEE)));
        succeeds(timelock, address(avs), revoke);
        denied(rewards, uniqueStake(0));
    }

    function testTheProtocolFeeTakesAFifthOfTheAdminsRewards() public {
        address recipient = IRewards(rewards).feeRecipient();
        uint256 before = token.balanceOf(recipient);
        fund(STEWARD, address(avs), 200e18);
        succeeds(timelock, address(avs), abi.encodeCall(avs.setProtocolFeeOptIn, (true)));
        succeeds(STEWARD, address(avs), abi.encodeCall(avs.submitRewards, (0, directed(3))));
        eq(token.balanceOf(recipient) - before, 20e18, "the fee");

        succeeds(timelock, address(avs), abi.encodeCall(avs.setProtocolFeeOptIn, (false)));
        succeeds(STEWARD, address(avs), abi.encodeCall(avs.submitRewards, (0, directed(2))));
        eq(token.balanceOf(rewards), 180e18, "the rewards, with the fee once");
    }

    function fund(address account, address spender, uint256 amount) private {
        token.mint(account, amount);
        succeeds(account, address(token), abi.encodeCall(token.approve, (spender, amount)));
    }

    function uniqueStake(uint32 set) private view returns (bytes memory) {
        return abi.encodeCall(
            IRewardsCoordinator.createUniqueStakeRewardsSubmission, (OperatorSet(address(avs), set), tomorrow())
        );
    }

    function totalStake(uint32 set) private view returns (bytes memory) {
        return abi.encodeCall(
            IRewardsCoordinator.createTotalStakeRewardsSubmission, (OperatorSet(address(avs), set), tomorrow())
        );
    }

    /// @dev Returns a submission of 100 tokens for the next day.
    function tomorrow() private view returns (IRewardsCoordinator.RewardsSubmission[] memory list) {
        list = new IRewardsCoordinator.RewardsSubmission[](1);
        list[0] = IRewardsCoordinator.RewardsSubmission(oneStrategy(), address(token), 100e18, today() + 1 days, 1 days);
    }

    /// @dev Returns a submission that pays one operator 100 tokens for a past day.
    function directed(uint32 daysAgo)
        private
        view
        returns (IRewardsCoordinator.OperatorDirectedRewardsSubmission[] memory list)
    {
        list = new IRewardsCoordinator.OperatorDirectedRewardsSubmission[](1);
        list[0].strategiesAndMultipliers = oneStrategy();
        list[0].token = address(token);
        list[0].operatorRewards = new IRewardsCoordinator.OperatorReward[](1);
        list[0].operatorRewards[0] = IRewardsCoordinator.OperatorReward(members[0], 100e18);
        (list[0].startTimestamp, list[0].duration) = (today() - daysAgo * 1 days, 1 days);
    }

    function oneStrategy() private view returns (IRewardsCoordinator.StrategyAndMultiplier[] memory list) {
        list = new IRewardsCoordinator.StrategyAndMultiplier[](1);
        list[0] = IRewardsCoordinator.StrategyAndMultiplier(strategies[0], 1e18);
    }

    function today() private view returns (uint32) {
        return uint32(block.timestamp - block.timestamp % 1 days);
    }

    function succeeds(address caller, address target, bytes memory data) private {
        vm.prank(caller);
        (bool ok, bytes memory result) = target.call(data);
        require(ok, Unequal("a revert", bytes4(result), 0));
    }

    function fails(address caller, address target, bytes memory data, bytes4 want) private {
        vm.prank(caller);
        (bool ok, bytes memory result) = target.call(data);
        yes(!ok, "the call succeeded");
        eq(bytes4(result), want, "the error");
    }

    function denied(address target, bytes memory data) private {
        fails(APPOINTEE, target, data, DENIED);
    }
}

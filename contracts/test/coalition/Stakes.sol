// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {ICore} from "../World.sol";
import {Actors} from "./Actors.sol";
import {DevToken} from "../../src/dev/DevToken.sol";
import {IAllocationManager, IStrategy, OperatorSet} from "../../src/interfaces/EigenLayer.sol";

interface IDepositing {
    function depositIntoStrategy(address strategy, address token, uint256 amount) external;
}

interface IDelegating {
    struct Withdrawal {
        address[] strategies;
        uint256[] depositShares;
        address withdrawer;
    }

    struct Approval {
        bytes signature;
        uint256 expiry;
    }

    function delegateTo(address operator, Approval calldata approval, bytes32 salt) external;
    function undelegate(address staker) external;
    function queueWithdrawals(Withdrawal[] calldata list) external;
}

interface IKeys {
    function deregisterKey(address operator, OperatorSet calldata set) external;
    function registerKey(address operator, OperatorSet calldata set, bytes calldata key, bytes calldata proof) external;
    function getBN254KeyRegistrationMessageHash(address operator, OperatorSet calldata set, bytes calldata key)
        external
        view
        returns (bytes32);
}

/// @notice Lets a coalition of any size move its stake in every way that EigenLayer offers, and lets delegators join
/// and leave any operator. Calls that revert are ignored.
abstract contract Stakes is Actors {
    uint256 internal rotated; // Bit i is set if member i has its second key.
    address[] private stakers; // The latest delegator of each member.
    uint160 private newcomers;

    constructor() {
        stakers = vm.parseJsonAddressArray(vm.readFile(WORLD), ".stakers");
    }

    /// @dev Makes the whole coalition or a part of it take one step.
    function moveStake(uint256 seed) external {
        form(seed);
        uint256 movers = draw(seed, "all", 3) != 0 ? coalition : coalition & draw(seed, "some", 2 ** N);
        uint256 step = draw(seed, "step", 9);
        for (uint256 i = 0; i < N; ++i) {
            if (!has(movers, i)) continue;
            if (step < 2) allocate(i, uint64(step * 1e17));
            else if (step == 2) allocate(i, 5e17);
            else if (step < 5) leave(i, uint32(step - 3));
            else if (step == 5) act(i, address(delegation), abi.encodeCall(IDelegating.undelegate, (stakers[i])));
            else if (step == 6) withdraw(members[i]);
            else rejoin(i);
        }
    }

    /// @dev Makes the delegators of some operators, whether honest or not, arrive, undelegate or withdraw.
    function delegate(uint256 seed) external {
        uint256 step = draw(seed, "step", 3);
        for (uint256 i = 0; i < N; ++i) {
            if (!has(draw(seed, "operators", 2 ** N), i)) continue;
            address staker = stakers[i];
            if (step == 0) arrive(i, 100e18 << draw(seed, bytes32(i), 6));
            else if (step == 1) withdraw(staker);
            else callAs(staker, address(delegation), abi.encodeCall(IDelegating.undelegate, (staker)));
        }
    }

    function arrive(uint256 i, uint256 amount) private {
        address staker = stakers[i] = address(0xde1e0000 + ++newcomers);
        for (uint256 set = 0; set < 2; ++set) {
            DevToken token = tokenOf(set);
            token.mint(staker, amount);
            vm.prank(staker);
            token.approve(address(manager), amount);
            vm.prank(staker);
            IDepositing(address(manager)).depositIntoStrategy(strategies[set], address(token), amount);
        }
        vm.prank(staker);
        IDelegating(address(delegation)).delegateTo(members[i], IDelegating.Approval("", 0), 0);
        emit Reached("delegation");
    }

    function tokenOf(uint256 set) internal view returns (DevToken) {
        return DevToken(IStrategy(strategies[set]).underlyingToken());
    }

    function act(uint256 i, address target, bytes memory data) private returns (bool) {
        return callAs(members[i], target, data);
    }

    function allocate(uint256 i, uint64 magnitude) private {
        ICore.AllocateParams[] memory list = new ICore.AllocateParams[](1);
        for (uint32 set = 0; set < 2; ++set) {
            list[0] = ICore.AllocateParams(setOf(set), new address[](1), new uint64[](1));
            (list[0].strategies[0], list[0].newMagnitudes[0]) = (strategies[set], magnitude);
            act(i, address(core), abi.encodeCall(ICore.modifyAllocations, (members[i], list)));
        }
    }

    function leave(uint256 i, uint32 set) internal {
        IAllocationManager.DeregisterParams memory p =
            IAllocationManager.DeregisterParams(members[i], address(avs), new uint32[](1));
        p.operatorSetIds[0] = set;
        act(i, address(core), abi.encodeCall(core.deregisterFromOperatorSets, (p)));
    }

    function withdraw(address staker) private {
        IDelegating.Withdrawal[] memory list = new IDelegating.Withdrawal[](1);
        list[0].strategies = strategies;
        (, list[0].depositShares) = delegation.getWithdrawableShares(staker, strategies);
        callAs(staker, address(delegation), abi.encodeCall(IDelegating.queueWithdrawals, (list)));
    }

    /// @dev Replaces the member's key if EigenLayer allows that, and joins the sets that the member has left.
    function rejoin(uint256 i) private {
        IKeys keys = IKeys(address(avs.KEY_REGISTRAR()));
        if (
            (rotated >> i) & 1 == 0 && act(i, address(keys), abi.encodeCall(keys.deregisterKey, (members[i], setOf(0))))
        ) {
            rotated |= 1 << i;
            bytes memory key = abi.encode(memberKey(i, rotated), subsetKey(1 << i, 1));
            bytes32 digest = keys.getBN254KeyRegistrationMessageHash(members[i], setOf(0), key);
            bytes memory proof = abi.encode(signAll(1 << i, 1, digest));
            vm.prank(members[i]);
            keys.registerKey(members[i], setOf(0), key, proof);
            emit Reached("rotated key");
        }
        ICore.RegisterParams memory p = ICore.RegisterParams(address(avs), new uint32[](1), abi.encode("here"));
        for (; p.operatorSetIds[0] < 2; ++p.operatorSetIds[0]) {
            act(i, address(core), abi.encodeCall(ICore.registerForOperatorSets, (members[i], p)));
        }
    }
}

// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {ICore, World} from "../World.sol";
import {IAllocationManager, OperatorSet} from "../../src/interfaces/EigenLayer.sol";

interface IDelegating {
    struct Withdrawal {
        address[] strategies;
        uint256[] depositShares;
        address withdrawer;
    }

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

/// @notice Lets a coalition of any size move its stake in every way that EigenLayer offers, while time passes. The
/// coalition ignores calls that revert.
abstract contract Stakes is World {
    uint256 internal constant WINDOW = 200;

    uint256 public coalition; // Bit i is set if member i is malicious. The first action chooses it.
    uint256 public rotated; // Bit i is set if member i has its second key.
    uint256[N] internal lost; // The shares that EigenLayer has taken from the stakers of each member.
    address[] private stakers;

    constructor() {
        load();
        stakers = vm.parseJsonAddressArray(vm.readFile(WORLD), ".stakers");
    }

    /// @dev Returns a number below `n`. The fuzzer prefers small seeds, so they are hashed.
    function draw(uint256 seed, bytes32 what, uint256 n) internal pure returns (uint256) {
        return uint256(keccak256(abi.encode(seed, what))) % n;
    }

    /// @dev Chooses the coalition, unless it exists. Every size is equally likely.
    function form(uint256 seed) internal {
        if (coalition != 0) return;
        for (uint256 k = 0; k <= draw(seed, "size", N); ++k) {
            coalition |= 1 << ((draw(seed, "first", N) + k) % N);
        }
    }

    function wait(uint256 seed) external {
        vm.roll(vm.getBlockNumber() + draw(seed, "blocks", draw(seed, "long", 5) == 0 ? WINDOW + 50 : 20));
    }

    /// @dev Makes the whole coalition or a part of it take one step.
    function moveStake(uint256 seed) external {
        form(seed);
        uint256 movers = draw(seed, "all", 3) != 0 ? coalition : coalition & draw(seed, "some", 2 ** N);
        uint256 step = draw(seed, "step", 9);
        for (uint256 i = 0; i < N; ++i) {
            if ((movers >> i) & 1 == 0) continue;
            if (step < 2) allocate(i, uint64(step * 1e17));
            else if (step == 2) allocate(i, 5e17);
            else if (step < 5) leave(i, uint32(step - 3));
            else if (step == 5) act(i, address(delegation), abi.encodeCall(IDelegating.undelegate, (stakers[i])));
            else if (step == 6) withdraw(i);
            else rejoin(i);
        }
    }

    function act(uint256 i, address target, bytes memory data) private returns (bool ok) {
        vm.prank(members[i]);
        (ok,) = target.call(data);
    }

    function allocate(uint256 i, uint64 magnitude) private {
        ICore.AllocateParams[] memory list = new ICore.AllocateParams[](1);
        for (uint32 set = 0; set < 2; ++set) {
            list[0] = ICore.AllocateParams(setOf(set), new address[](1), new uint64[](1));
            (list[0].strategies[0], list[0].newMagnitudes[0]) = (strategies[set], magnitude);
            act(i, address(core), abi.encodeCall(ICore.modifyAllocations, (members[i], list)));
        }
    }

    function leave(uint256 i, uint32 set) private {
        IAllocationManager.DeregisterParams memory p =
            IAllocationManager.DeregisterParams(members[i], address(avs), new uint32[](1));
        p.operatorSetIds[0] = set;
        act(i, address(core), abi.encodeCall(core.deregisterFromOperatorSets, (p)));
    }

    function withdraw(uint256 i) private {
        IDelegating.Withdrawal[] memory list = new IDelegating.Withdrawal[](1);
        list[0].strategies = strategies;
        (, list[0].depositShares) = delegation.getWithdrawableShares(members[i], strategies);
        act(i, address(delegation), abi.encodeCall(IDelegating.queueWithdrawals, (list)));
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
        }
        ICore.RegisterParams memory p = ICore.RegisterParams(address(avs), new uint32[](1), abi.encode("here"));
        for (; p.operatorSetIds[0] < 2; ++p.operatorSetIds[0]) {
            act(i, address(core), abi.encodeCall(ICore.registerForOperatorSets, (members[i], p)));
        }
    }

    function setOf(uint32 id) internal view returns (OperatorSet memory) {
        return OperatorSet(address(avs), id);
    }

    /// @dev Returns all shares that EigenLayer has slashed, including those of queued withdrawals.
    function slashedShares() internal view returns (uint256 sum) {
        for (uint32 set = 0; set < 2; ++set) {
            for (uint256 id = ICore(address(core)).getSlashCount(setOf(set)); id != 0; --id) {
                sum += manager.getBurnOrRedistributableShares(setOf(set), id, strategies[set]);
            }
        }
    }

    function checkHonestStake() public view {
        for (uint256 k = 0; k < 2 * N; ++k) {
            if ((coalition >> (k / 2)) & 1 == 1) continue;
            uint64 left = ICore(address(core)).getMaxMagnitude(members[k / 2], strategies[k % 2]);
            yes(left == 1e18, "C15: an honest operator lost stake");
        }
    }
}

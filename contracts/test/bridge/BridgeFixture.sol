// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {IPermissionController} from "../../src/interfaces/EigenLayer.sol";
import {IEspressoAVS} from "../../src/interfaces/IEspressoAVS.sol";
import {RollupBridge} from "../../src/rollup/RollupBridge.sol";
import {Check} from "../Vm.sol";

/// @dev Stands in for EspressoAVS and the PermissionController. The Go tests run the bridge against the real ones.
contract Stakes {
    mapping(address operator => uint64) public stakeOf;

    function set(address operator, uint64 stake) external {
        stakeOf[operator] = stake;
    }

    function weights(address[] calldata operators) external view returns (uint64[] memory out) {
        out = new uint64[](operators.length);
        for (uint256 i = 0; i < operators.length; ++i) {
            out[i] = stakeOf[operators[i]];
        }
    }

    function canCall(address, address, address, bytes4) external pure returns (bool) {
        return false;
    }
}

/// @dev A bridge with the attesters 0 to 3, out of 8 operators with equal stake. A set of operators is a bit mask.
abstract contract BridgeFixture is Check {
    uint32 internal constant EXIT = 10;
    uint32 internal constant STALL = 100;
    uint32 internal constant REPLACEMENT = 50;
    uint256 internal constant OPERATORS = 8;
    address internal constant GUARDIAN = address(0x6a);

    Stakes internal stakes;
    RollupBridge internal bridge;

    function deploy() internal {
        stakes = new Stakes();
        for (uint256 i = 0; i < OPERATORS; ++i) {
            stakes.set(operator(i), 100);
        }
        // With the artifact, the compiler does not have to build the bridge again for every test contract.
        bytes memory code = abi.encodePacked(
            vm.getCode("RollupBridge.sol:RollupBridge"),
            abi.encode(
                IEspressoAVS(address(stakes)),
                IPermissionController(address(stakes)),
                RollupBridge.Settings(4242, setOf(0x0f), GUARDIAN, EXIT, STALL, REPLACEMENT)
            )
        );
        address payable deployed;
        assembly ("memory-safe") {
            deployed := create(0, add(code, 32), mload(code))
        }
        bridge = RollupBridge(deployed);
    }

    function operator(uint256 i) internal pure returns (address) {
        return address(uint160(0x1000 + i));
    }

    function has(uint256 mask, uint256 i) internal pure returns (bool) {
        return (mask >> i) & 1 == 1;
    }

    function setOf(uint256 mask) internal pure returns (address[] memory set) {
        set = new address[](OPERATORS);
        uint256 count;
        for (uint256 i = 0; i < OPERATORS; ++i) {
            if (has(mask, i)) set[count++] = operator(i);
        }
        assembly ("memory-safe") {
            mstore(set, count)
        }
    }

    function wait(uint256 blocks) internal {
        vm.roll(vm.getBlockNumber() + blocks);
    }

    /// @dev Calls the bridge from an account, and returns whether the call succeeded.
    function callAs(address sender, bytes memory input) internal returns (bool ok) {
        vm.prank(sender);
        (ok,) = address(bridge).call(input);
    }

    function attest(uint256 mask, uint64 number, bytes32 root) internal {
        for (uint256 i = 0; i < OPERATORS; ++i) {
            if (has(mask, i)) callAs(operator(i), abi.encodeCall(bridge.attest, (operator(i), number, root)));
        }
    }

    function vote(uint256 mask, uint256 next) internal {
        for (uint256 i = 0; i < OPERATORS; ++i) {
            if (has(mask, i)) callAs(operator(i), abi.encodeCall(bridge.vote, (operator(i), setOf(next), GUARDIAN)));
        }
    }

    function veto(uint256 mask) internal {
        uint64 id = pending();
        for (uint256 i = 0; i < OPERATORS; ++i) {
            if (has(mask, i)) callAs(operator(i), abi.encodeCall(bridge.veto, (operator(i), id)));
        }
    }

    function recover(address sender, uint256 next) internal returns (bool) {
        return callAs(sender, abi.encodeCall(bridge.recover, (setOf(next), GUARDIAN)));
    }

    function vetoAsGuardian() internal returns (bool) {
        return callAs(GUARDIAN, abi.encodeCall(bridge.vetoAsGuardian, (pending())));
    }

    function activate() internal returns (bool) {
        return callAs(address(1), abi.encodeCall(bridge.activate, (pending())));
    }

    function pending() internal view returns (uint64) {
        return bridge.pendingProposal().id;
    }

    function rootOf(uint64 number) internal view returns (bytes32 root) {
        (root,) = bridge.roots(number);
    }
}

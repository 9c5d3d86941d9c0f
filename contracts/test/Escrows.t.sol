// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Check} from "./Vm.sol";
import {ILightClient} from "../src/interfaces/ILightClient.sol";
import {StakeTable} from "../src/lib/StakeTable.sol";
import {Statements} from "../src/lib/Statements.sol";
import {BlockWords, Slot} from "../src/lib/Words.sol";
import {BuilderEscrow} from "../src/market/BuilderEscrow.sol";

/// @notice One builder uses a line of escrows that replace each other, and a proposer tries to settle each fee in all
/// of them. The handler also acts as a light client for which every block is final.
contract EscrowHandler is Check {
    uint256 private constant KEY = 0xb111d;
    uint64 private constant BLOCKS = 8;
    address private constant PROPOSER = address(0xabc0);

    BuilderEscrow[] private escrows;
    BuilderEscrow.Seat private seat;
    address private builder = vm.addr(KEY);
    mapping(uint64 height => uint256) private payments;
    uint256 public mostPayments; // The highest number of times that one fee was paid.

    constructor() {
        seat.row.member = bytes32(uint256(uint160(PROPOSER)) << 64 | 1);
        (seat.table.root, seat.table.n) = (StakeTable.leaf(0, PROPOSER, 1, seat.row.key), 1);
        add("out/BuilderEscrow.sol/BuilderEscrow.json", "");
    }

    function add(string memory artifact, bytes memory predecessor) private {
        bytes memory code = bytes.concat(vm.getCode(artifact), abi.encode(this, this, 0), predecessor);
        BuilderEscrow escrow;
        assembly ("memory-safe") {
            escrow := create(0, add(code, 0x20), mload(code))
        }
        escrows.push(escrow);
    }

    function replace() external {
        if (escrows.length == 4) return;
        add("out/SuccessorEscrow.sol/SuccessorEscrow.json", abi.encode(escrows[escrows.length - 1]));
    }

    /// @dev The builder only deposits in the newest escrow.
    function deposit(uint8 gweiAmount) external returns (bool accepted) {
        vm.deal(address(this), 1 ether);
        try escrows[escrows.length - 1].deposit{value: uint256(gweiAmount) * 1 gwei}(builder) {
            accepted = true;
        } catch {}
    }

    function withdraw(uint8 which, uint8 gweiAmount) external {
        BuilderEscrow escrow = escrows[which % escrows.length];
        vm.prank(builder);
        escrow.leave(uint128(gweiAmount) * 2 gwei);
        vm.prank(builder);
        try escrow.withdraw(payable(builder)) {} catch {}
    }

    function settle(uint8 which, uint64 height) external returns (bool paid) {
        BuilderEscrow escrow = escrows[which % escrows.length];
        BlockWords memory w;
        (w.height, w.feeAccount, w.feeGwei) = (height % BLOCKS, builder, 10);
        w.slot.view_ = w.height;
        (uint8 v, bytes32 r, bytes32 s) =
            vm.sign(KEY, Statements.offer(escrow.DOMAIN(), this.hashOf(w.slot), 0, 0, w.feeGwei, PROPOSER));
        ILightClient.BlockProof memory proof;
        try escrow.settle(w, seat, abi.encodePacked(r, s, v), proof) {
            paid = true;
            if (++payments[w.height] > mostPayments) mostPayments = payments[w.height];
        } catch {}
    }

    function hashOf(Slot calldata slot) external pure returns (bytes32) {
        return Statements.hash(slot);
    }

    /// @dev Serves ILightClient.tableOf. Forge would run a function with that name as a table test.
    fallback(bytes calldata) external returns (bytes memory) {
        return abi.encode(StakeTable.commitment(seat.table));
    }

    function verifyBlock(uint64, bytes32, ILightClient.BlockProof calldata) external pure returns (bool) {
        return true;
    }
}

/// @notice Checks the invariant C14 (docs/internals/verification.md).
contract EscrowInvariantsTest is Check {
    EscrowHandler private handler;

    function setUp() public {
        handler = new EscrowHandler();
    }

    function targetContracts() public view returns (address[] memory out) {
        out = new address[](1);
        out[0] = address(handler);
    }

    /// forge-config: default.invariant.runs = 64
    function invariantNoFeeIsPaidTwice() public view {
        yes(handler.mostPayments() <= 1, "C14: a fee was paid twice");
    }

    /// @dev Checks that fees can be paid before and after a replacement, so that the invariant does not hold vacuously.
    function testTheHandlerReachesTheEscrows() public {
        yes(handler.deposit(20) && handler.settle(0, 1), "a fee in the first escrow");
        handler.replace();
        yes(!handler.deposit(20), "a deposit while the first escrow has a balance");
        handler.withdraw(0, 20);
        yes(handler.deposit(20) && handler.settle(1, 2), "a fee in the second escrow");
        yes(!handler.settle(1, 1), "the first fee again");
    }
}

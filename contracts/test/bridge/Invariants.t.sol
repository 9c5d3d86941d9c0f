// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {RLP} from "@openzeppelin/contracts/utils/RLP.sol";
import {BridgeFixture} from "./BridgeFixture.sol";

/// @notice Deposits, withdrawals, joins, departures and changes of attesters, in any order. Operator 0 is malicious.
/// The other operators only attest to correct roots, but any of them can be offline or leave.
contract BridgeHandler is BridgeFixture {
    struct Withdrawal {
        uint64 amountGwei;
        uint64 lastBlock; // the newest rollup block that contains it
    }

    bytes32 private constant FORGED = keccak256("forged");

    Withdrawal[] private withdrawals;
    uint64 private height;
    uint256 private depositedGwei;
    uint256 private onRollupGwei;

    constructor() {
        deploy();
    }

    function setStake(uint8 who, uint8 level) external {
        uint64[4] memory levels = [uint64(0), 1, 100, 1_000_000];
        stakes.set(operator(who % OPERATORS), levels[level % 4]);
    }

    function pass(uint8 blocks) external {
        wait(blocks % (STALL + 20));
    }

    function deposit(uint32 amountGwei) external {
        uint256 amount = uint256(amountGwei) + 1;
        bool open = vm.getBlockNumber() < bridge.stalledFrom();
        vm.deal(address(this), amount * 1 gwei);
        (bool ok,) = address(bridge).call{value: amount * 1 gwei}(abi.encodeCall(bridge.deposit, (address(1))));
        yes(ok == open, "a deposit succeeds exactly if the bridge is not stalled");
        if (ok) (depositedGwei, onRollupGwei) = (depositedGwei + amount, onRollupGwei + amount);
    }

    function burn(uint32 amountGwei) public {
        if (onRollupGwei == 0) return;
        uint64 amount = uint64(amountGwei % onRollupGwei + 1);
        onRollupGwei -= amount;
        withdrawals.push(Withdrawal(amount, 0));
    }

    /// @dev Builds a block that contains a withdrawal, which may also be in earlier blocks and may have been paid.
    function attestToNewBlock(uint8 id, uint8 offline, uint8 alsoOffline) external {
        if (withdrawals.length != 0) attestTo(id % withdrawals.length, ~(offline & alsoOffline));
    }

    function misbehave(uint8 back, bool retract) external {
        uint64 number = height + 1 - back % (height + 1);
        attest(0x01, number, retract ? bytes32(0) : FORGED);
        yes(rootOf(number) != FORGED, "one attester made the bridge accept a root");
        uint64 before = pending();
        vote(0x01, 0xf1);
        veto(0x01);
        recover(operator(0), 0xf1);
        // Its vote may complete those of the others, but it cannot start a proposal that no other attester wants.
        if (pending() != before && pending() != 0) {
            yes(bridge.votesFor(setOf(0xf1), GUARDIAN) * 4 > bridge.totalWeight(), "one attester made a proposal");
        }
    }

    function claim(uint8 id) external {
        if (withdrawals.length != 0) withdraw(id % withdrawals.length);
    }

    function change(uint8 action, uint8 who, uint8 next) external {
        if (action % 6 == 0) vote(who | who >> 1, staked(next | next >> 1));
        else if (action % 6 == 1) recover(who % 2 == 0 ? GUARDIAN : operator(1), staked(next | next >> 1));
        else if (action % 6 == 2) veto(who & next);
        else if (action % 6 == 3 && who % 4 == 0) vetoAsGuardian();
        else activate();
    }

    /// @notice Reverts unless every withdrawal has been paid at most once, and the bridge holds the rest.
    function checkBalances() public view {
        uint256 paidGwei;
        for (uint256 id = 0; id < withdrawals.length; ++id) {
            uint256 wanted = bridge.withdrawn(id) ? withdrawals[id].amountGwei : 0;
            eq(recipient(id).balance, wanted * 1 gwei, "a recipient's balance");
            paidGwei += wanted;
        }
        eq(address(bridge).balance, (depositedGwei - paidGwei) * 1 gwei, "the bridge's balance");
    }

    /// @notice Makes all attesters leave, recovers with four operators that join, and withdraws all ETH.
    function recoverAndWithdrawEverything() external {
        for (uint256 i = 0; i < OPERATORS; ++i) {
            stakes.set(operator(i), 0);
        }
        wait(REPLACEMENT);
        activate(); // a pending proposal must not block the recovery
        wait(EXIT + STALL);
        for (uint256 i = 4; i < OPERATORS; ++i) {
            stakes.set(operator(i), 100);
        }
        yes(recover(GUARDIAN, 0xf0), "the guardian cannot propose a recovery");
        wait(REPLACEMENT);
        yes(activate(), "the recovery cannot be activated");
        if (onRollupGwei != 0) withdrawals.push(Withdrawal(uint64(onRollupGwei), 0));
        for (uint256 id = 0; id < withdrawals.length; ++id) {
            attestTo(id, 0x70);
            wait(EXIT);
            withdraw(id);
        }
        checkBalances();
        eq(address(bridge).balance, 0, "ETH that is locked");
    }

    function staked(uint256 mask) private view returns (uint256) {
        for (uint256 i = 0; i < OPERATORS; ++i) {
            if (stakes.stakeOf(operator(i)) == 0) mask &= ~(1 << i);
        }
        return mask;
    }

    function attestTo(uint256 id, uint256 mask) private {
        (bytes32 root,,) = stateWith(id);
        withdrawals[id].lastBlock = ++height;
        attest(mask, height, root);
    }

    function withdraw(uint256 id) private {
        Withdrawal memory w = withdrawals[id];
        (bytes32 root, bytes[] memory account, bytes[] memory slot) = stateWith(id);
        (bytes32 accepted, uint256 exitsFrom) = bridge.roots(w.lastBlock);
        bool due = accepted == root && vm.getBlockNumber() >= exitsFrom && !bridge.withdrawn(id);
        bytes memory input =
            abi.encodeCall(bridge.withdraw, (id, recipient(id), w.amountGwei, w.lastBlock, account, slot));
        yes(callAs(address(1), input) == due, "a withdrawal succeeds exactly if it is settled and unpaid");
    }

    function recipient(uint256 id) private pure returns (address payable) {
        return payable(address(uint160(0x100000 + id)));
    }

    /// @dev Returns the root and the proofs of a state whose only content is one withdrawal.
    function stateWith(uint256 id) private view returns (bytes32 root, bytes[] memory account, bytes[] memory slot) {
        bytes32 message = keccak256(abi.encode(block.chainid, recipient(id), withdrawals[id].amountGwei));
        slot = leaf(keccak256(abi.encode(keccak256(abi.encode(id, 0)))), RLP.encode(uint256(message)));
        bytes memory outbox = abi.encodePacked(hex"f8448080a0", keccak256(slot[0]), hex"a0", keccak256(""));
        account = leaf(keccak256(abi.encodePacked(bridge.OUTBOX())), outbox);
        root = keccak256(account[0]);
    }

    /// @dev Returns the proof for a trie that has a single leaf.
    function leaf(bytes32 key, bytes memory value) private pure returns (bytes[] memory proof) {
        bytes memory items = abi.encodePacked(hex"a120", key, RLP.encode(value));
        proof = new bytes[](1);
        proof[0] = abi.encodePacked(hex"f8", uint8(items.length), items);
    }
}

contract BridgeInvariantsTest {
    BridgeHandler private handler;

    struct Target {
        address addr;
        bytes4[] selectors;
    }

    function setUp() public {
        handler = new BridgeHandler();
    }

    function targetContracts() public view returns (address[] memory out) {
        out = new address[](1);
        out[0] = address(handler);
    }

    function excludeSelectors() public view returns (Target[] memory out) {
        out = new Target[](1);
        out[0] = Target(address(handler), new bytes4[](1));
        out[0].selectors[0] = handler.recoverAndWithdrawEverything.selector;
    }

    /// forge-config: default.invariant.runs = 64
    /// forge-config: default.invariant.depth = 100
    function invariantEveryWithdrawalIsPaidOnce() public view {
        handler.checkBalances();
    }

    /// @dev Forge calls this at the end of every run. It shows that no run has locked any ETH permanently.
    function afterInvariant() public {
        handler.recoverAndWithdrawEverything();
    }
}

// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {Check} from "../Vm.sol";
import {CheckpointFund} from "../../src/CheckpointFund.sol";
import {G1Point, G2Point} from "../../src/interfaces/EigenLayer.sol";
import {ILightClient} from "../../src/interfaces/ILightClient.sol";
import {BN254} from "../../src/lib/BN254.sol";
import {Epochs} from "../../src/lib/Epochs.sol";
import {Quorum} from "../../src/lib/Quorum.sol";
import {StakeTable} from "../../src/lib/StakeTable.sol";
import {Statements} from "../../src/lib/Statements.sol";
import {BlockWords, Slot, Words} from "../../src/lib/Words.sol";
import {RemoteLightClient} from "../../src/remote/RemoteLightClient.sol";

/// @dev The cheatcodes that only this file uses.
interface FeeVm {
    function fee(uint256 baseFee) external;
    function txGasPrice(uint256 price) external;
}

/// @notice Signs checkpoints for stake tables with a single operator whose secret key is 1. The tables differ in the
/// operator's weight. test/Invariants.t.sol covers quorums, which all light clients verify with the same code.
contract Signer {
    bytes32 public constant DOMAIN = keccak256("a network on Ethereum");

    function commitment(uint64 weight) external pure returns (bytes32) {
        return StakeTable.commitment(tableOf(weight));
    }

    function tableOf(uint64 weight) private pure returns (StakeTable.Table memory) {
        return StakeTable.Table(StakeTable.leaf(0, address(1), weight, G1Point(1, 2)), 1, weight, G1Point(1, 2));
    }

    /// @dev Returns the calldata of a checkpoint that finalizes `parent`. `noHint` must be empty.
    function checkpoint(BlockWords calldata parent, uint64 weight, bytes32 domain, uint256[] calldata noHint)
        external
        view
        returns (bytes memory)
    {
        BlockWords memory child;
        child.slot = Slot(parent.slot.epoch, 0, parent.slot.view_ + 1, 0);
        (child.height, child.parent, child.justify) = (parent.height + 1, Words.hash(parent), parent.slot);
        bytes32 digest =
            Statements.vote(domain, this.hashOf(child.slot), Words.hashMemory(child), Statements.rankOf(parent.slot));
        Quorum.Certificate memory c;
        (c.table, c.sigma) = (tableOf(weight), BN254.hashToG1(digest, noHint));
        c.key = G2Point( // The generator of G2.
            [
                0x198e9393920d483a7260bfb731fb5d25f1aa493335a9e71297e485b7aef312c2,
                0x1800deef121f1e76426a00665e5c4479674322d4f75edadd46debd5cd992f6ed
            ],
            [
                0x090689d0585ff075ec9e99ad690c3395bc4b313370b38ef355acdadcd122975b,
                0x12c85ea5db8c6deb4aab71808dcb408fe3d1e7690c43d37b4ce6cc0166fa7daa
            ]
        );
        return abi.encodeCall(RemoteLightClient(address(0)).checkpoint, (child, parent, c));
    }

    function hashOf(Slot calldata slot) external pure returns (bytes32) {
        return Statements.hash(slot);
    }
}

/// @notice Plays the EspressoAVS that tells a fund which light client is current.
contract MockAVS {
    address public LIGHT_CLIENT;

    function replace(address light) external {
        LIGHT_CLIENT = light;
    }
}

/// @notice Posts valid and invalid checkpoints through a fund, and compares the light client and the fund with a model.
/// An action reverts if a contract breaks a rule.
contract RemoteHandler is Check {
    FeeVm private constant FEES = FeeVm(address(vm));
    uint64 private constant EPOCH_BLOCKS = 16;
    uint64 private constant LIFETIME = 1000;
    uint32 public constant INTERVAL = 60;
    uint32 private constant MAX_GAS = 400_000;
    uint256 public constant MAX_PAYMENT = uint256(MAX_GAS) * 10 gwei;
    address public constant AGGREGATOR = address(0xa99);

    Signer private immutable SIGNER = new Signer();
    MockAVS private immutable AVS = new MockAVS();
    CheckpointFund public immutable FUND;
    RemoteLightClient private current;

    uint64 public height;
    uint64 private due;
    uint64 private l1Number = 1000;
    uint64 private lastWeight;
    mapping(uint64 epoch => uint64) private weightOf;
    mapping(uint64 epoch => uint256) private expiryOf;

    uint256 public deposits; // What was filled in, minus what was withdrawn.
    uint256 public roots; // The number of payments for an epoch root.
    uint64 private firstUnpaidRoot;
    uint256 private paidAt;

    constructor() {
        deployAt(0);
        FUND = new CheckpointFund(
            address(AVS), address(0), CheckpointFund.Terms(INTERVAL, 80_000, MAX_GAS, 10 gwei, 1 gwei), address(this)
        );
    }

    function time() private view returns (uint256) {
        return vm.getBlockTimestamp();
    }

    function deployAt(uint64 at) private {
        ILightClient.ChainParameters memory p = ILightClient.ChainParameters(EPOCH_BLOCKS, 1, 1, 1, 1, 1, 67);
        bytes memory arguments = abi.encode(SIGNER.DOMAIN(), p, 200, LIFETIME, address(this), anchorAt(at));
        bytes memory code = bytes.concat(vm.getCode("RemoteLightClient.sol:RemoteLightClient"), arguments);
        RemoteLightClient light;
        assembly ("memory-safe") {
            light := create(0, add(code, 32), mload(code))
        }
        current = light;
        AVS.replace(address(light));
        trust(at);
    }

    function anchorAt(uint64 at) private view returns (RemoteLightClient.Anchor memory a) {
        (a.height, a.blockHash, a.due) = (at, keccak256(abi.encode(at)), Epochs.epochOf(at, EPOCH_BLOCKS));
        a.tables = new RemoteLightClient.Table[](2);
        a.tables[0] = RemoteLightClient.Table(SIGNER.commitment(lastWeight + 1), l1Number, uint64(time()));
        a.tables[1] = a.tables[0];
    }

    function trust(uint64 at) private {
        (height, due) = (at, Epochs.epochOf(at, EPOCH_BLOCKS));
        (weightOf[due], weightOf[due + 1]) = (++lastWeight, lastWeight);
        (expiryOf[due], expiryOf[due + 1]) = (time() + LIFETIME, time() + LIFETIME);
    }

    function wait(uint16 seed) external {
        vm.warp(time() + (seed % 8 == 0 ? LIFETIME / 2 : seed % 90));
        vm.roll(vm.getBlockNumber() + 1);
    }

    /// @dev The light client must accept a checkpoint if and only if it is new, skips no root, and is signed for the
    /// network's domain by its epoch's table before that expires. An accepted root extends the expiry within bounds.
    function post(uint256 seed) external {
        uint64 root = Epochs.rootOf(due, EPOCH_BLOCKS);
        BlockWords memory b;
        b.height = seed % 4 == 3 ? root : height + uint64(seed % 4);
        b.slot = Slot(Epochs.epochOf(b.height, EPOCH_BLOCKS), 0, 5, 0);
        (b.nextTable, b.l1Number) = (SIGNER.commitment(lastWeight + 1), l1Number + uint64(seed >> 8) % 40);
        b.timestampMs = uint64(1000 * (time() + 200 - (seed >> 16) % 600));
        uint256 flaw = (seed >> 32) % 8;
        bytes memory data = SIGNER.checkpoint(
            b, weightOf[b.slot.epoch] + (flaw == 1 ? 1 : 0), flaw == 2 ? bytes32(0) : SIGNER.DOMAIN(), new uint256[](0)
        );
        bool valid = flaw != 1 && flaw != 2 && b.height > height && b.height <= root && time() <= expiryOf[b.slot.epoch];
        (bool accepted, uint256 paid) = send(bytes.concat(data, new bytes((seed >> 40) % 3000)), seed >> 64);
        yes(accepted == valid, "the light client and the rules disagree about a checkpoint");
        if (!accepted) return;
        height = b.height;
        checkPayment(paid, height == root && due >= firstUnpaidRoot, b.timestampMs / 1000 + 300 >= time());
        if (height == root) learn(b);
    }

    function send(bytes memory data, uint256 seed) private returns (bool accepted, uint256 paid) {
        uint256 baseFee = 1 + seed % 15 gwei;
        FEES.fee(baseFee);
        FEES.txGasPrice(baseFee + (seed >> 64) % 5 gwei);
        vm.prank(AGGREGATOR);
        try FUND.post(data) returns (uint256 amount) {
            yes(amount <= MAX_GAS * (baseFee + 1 gwei), "the fund paid more than its highest tip");
            return (true, amount);
        } catch {}
    }

    /// @dev The fund must pay for a checkpoint if and only if it is useful and the fund is not empty.
    function checkPayment(uint256 paid, bool newRoot, bool recent) private {
        if (!newRoot && (!recent || time() < paidAt + INTERVAL)) {
            return eq(paid, 0, "payment for a needless checkpoint");
        }
        yes(paid != 0 || address(FUND).balance == 0, "no payment for a useful checkpoint");
        yes(paid <= MAX_PAYMENT, "a payment above the limit");
        (uint64 next,) = current.nextRoot();
        (paidAt, firstUnpaidRoot) = (recent ? time() : paidAt, uint64(Math.max(next, firstUnpaidRoot)));
        if (newRoot) ++roots;
    }

    function learn(BlockWords memory root) private {
        uint256 expires = current.tableExpiry(due + 2);
        yes(expires <= time() + LIFETIME, "a table is valid for longer than its lifetime");
        yes(expires <= root.timestampMs / 1000 + LIFETIME, "posting a root late extended its table");
        yes(root.l1Number > l1Number || expires <= expiryOf[due + 1], "the same stake got a later expiry");
        yes(expires >= Math.min(expiryOf[due + 1], time() + LIFETIME - 400), "a table expires too early");
        (weightOf[due + 2], expiryOf[due + 2], l1Number) = (++lastWeight, expires, root.l1Number);
        ++due;
    }

    /// @dev A call that finalizes nothing must earn nothing.
    function callView() external {
        (bool accepted, uint256 paid) = send(abi.encodeCall(current.currentEpoch, ()), 0);
        yes(accepted && paid == 0, "payment for a call without a checkpoint");
    }

    /// @dev Only the owner may restart the light client, only after it has expired, and never at an older block.
    function reanchor(uint8 seed) external {
        uint64 at = seed % 4 == 0 && height != 0 ? height - 1 : (Epochs.epochOf(height, EPOCH_BLOCKS) + 1) * 16 + 1;
        bool allowed = seed % 3 != 1 && at > height;
        for (uint64 e = Epochs.epochOf(height, EPOCH_BLOCKS); e <= due + 1; ++e) {
            allowed = allowed && time() > expiryOf[e];
        }
        (RemoteLightClient light, RemoteLightClient.Anchor memory anchor) = (current, anchorAt(at));
        if (seed % 3 == 1) vm.prank(AGGREGATOR);
        try light.reanchor(anchor) {
            yes(allowed, "a restart against the rules");
            trust(at);
        } catch {
            yes(!allowed, "a valid restart was rejected");
        }
    }

    /// @dev Replaces the light client with one that is an epoch behind, and therefore needs a root a second time.
    function replace(uint8 seed) external {
        if (seed % 4 == 0) deployAt(due == 0 ? 0 : (due - 1) * EPOCH_BLOCKS + 1);
    }

    function fill(uint56 amount) external {
        vm.deal(address(this), amount);
        FUND.fill{value: amount}();
        deposits += amount;
    }

    /// @dev Only the owner may withdraw.
    function withdraw(uint8 seed) external {
        uint256 amount = address(FUND).balance / 4;
        if (seed % 2 == 1) vm.prank(AGGREGATOR);
        try FUND.withdraw(payable(address(0xb0b)), amount) {
            yes(seed % 2 == 0, "a withdrawal by an account that is not the owner");
            deposits -= amount;
        } catch {
            yes(seed % 2 == 1, "the owner cannot withdraw");
        }
    }

    /// @dev Namespaces compares epochAge with the block number, so that must agree with the expiry by time.
    function checkLightClient() external view {
        (uint64 finalized,, uint64 epoch,) = current.finalized();
        eq(finalized, height, "height");
        (,, uint64 expires) = current.epochAge(epoch);
        yes((vm.getBlockNumber() <= expires) == (time() <= expiryOf[epoch]), "epochAge disagrees with the expiry");
    }
}

/// @notice Checks the invariants of RemoteLightClient and CheckpointFund (docs/internals/verification.md).
contract RemoteInvariantsTest is Check {
    uint256 private constant START = 1_800_000_000;
    uint256 private constant NEXT_BLOCK = 1 + (39 << 8) + (200 << 16); // Seeds of valid checkpoints.
    uint256 private constant ROOT = NEXT_BLOCK + 2;

    RemoteHandler private handler;

    function setUp() public {
        vm.warp(START);
        handler = new RemoteHandler();
        handler.fill(0.02 ether);
    }

    function targetContracts() public view returns (address[] memory out) {
        out = new address[](1);
        out[0] = address(handler);
    }

    /// @dev Forge gives ETH to the senders that it picks, so it must not pick the aggregator.
    function targetSenders() public pure returns (address[] memory out) {
        out = new address[](1);
        out[0] = address(0x5e4de7);
    }

    /// forge-config: default.invariant.runs = 12
    /// forge-config: default.invariant.depth = 128
    function invariantTheFundPaysABoundedAmountForTheModelsChain() public view {
        handler.checkLightClient();
        uint256 paid = handler.AGGREGATOR().balance;
        eq(address(handler.FUND()).balance + paid, handler.deposits(), "balance and payments");
        uint256 intervals = (block.timestamp - START) / handler.INTERVAL() + 1;
        yes(paid <= (intervals + handler.roots()) * handler.MAX_PAYMENT(), "the fund paid more than its bound");
    }

    /// @dev Checks that each action of the handler can succeed, so that the invariants do not hold vacuously.
    function testTheHandlerReachesTheContracts() public {
        address aggregator = handler.AGGREGATOR();
        handler.post(NEXT_BLOCK);
        uint256 paid = aggregator.balance;
        yes(paid != 0, "the first checkpoint was not paid");
        handler.post(NEXT_BLOCK);
        eq(aggregator.balance, paid, "payments after a needless checkpoint");
        handler.post(ROOT);
        eq(handler.roots(), 1, "paid roots");
        paid = aggregator.balance;
        handler.replace(0);
        handler.post(ROOT);
        eq(handler.height(), 11, "height of the successor");
        eq(aggregator.balance, paid, "payments after the same root on a successor");
        for (uint256 i = 0; i < 3; ++i) {
            handler.wait(0);
        }
        handler.post(NEXT_BLOCK);
        eq(handler.height(), 11, "height after the expiry");
        handler.reanchor(2);
        handler.post(NEXT_BLOCK);
        eq(handler.height(), 18, "height after the restart");
        invariantTheFundPaysABoundedAmountForTheModelsChain();
    }
}

// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Ownable} from "@openzeppelin/contracts/access/Ownable.sol";
import {Address} from "@openzeppelin/contracts/utils/Address.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {LightClient as Arguments} from "./light/Arguments.sol";
import {Checkpoints} from "./light/Checkpoints.sol";
import {BlockWords, Words} from "./lib/Words.sol";

/// @dev The views of a light client that show whether a call was useful.
interface ILightClientProgress {
    function finalized() external view returns (uint64 height, bytes32 blockHash, uint64 epoch, uint64 l1Block);
    function nextRoot() external view returns (uint64 epoch, uint64 height);
}

/// @dev The view of EspressoAVS that names the network's current light client.
interface ILightClientSource {
    // solhint-disable-next-line func-name-mixedcase
    function LIGHT_CLIENT() external view returns (address);
}

/// @title CheckpointFund
/// @notice Reimburses aggregators for useful checkpoints. A checkpoint is useful if it carries an epoch root, or if it
/// is the first of a recent block after an interval. Anyone can fill the fund by sending ETH to it, and anyone can post
/// through it.
/// @dev Whatever is posted, the fund pays at most `maxGas * maxGasPrice` for each interval and for each epoch root. It
/// has no rights in the light client. The owner can change the terms and withdraw the ETH.
contract CheckpointFund is Ownable {
    error InvalidFundTerms();
    error InvalidFundTarget();

    event Funded(address indexed from, uint256 amount);
    event Reimbursed(address indexed aggregator, uint64 indexed height, uint256 roots, uint256 gas, uint256 amount);
    event TermsSet(Terms terms);
    event Withdrawn(address indexed to, uint256 amount);

    struct Terms {
        uint32 interval; // The seconds from one payment until a checkpoint without an epoch root is useful again.
        uint32 extraGas; // A flat allowance for the transaction's base cost, its calldata and this contract's work.
        uint32 maxGas; // The most gas that is reimbursed for one checkpoint, including extraGas.
        uint64 maxGasPrice; // The highest price that is reimbursed, in wei per gas.
        uint64 maxTip; // The highest priority fee that is reimbursed, in wei per gas.
    }

    /// @dev The most epoch roots that are paid in one call, which is the most that an aggregator posts at once.
    uint256 private constant MAX_ROOTS = 8;

    /// @notice The age in seconds up to which a block is recent. If older blocks counted, an account could take every
    /// payment while it keeps the light client behind.
    uint256 public constant MAX_AGE = 300;

    /// @notice The EspressoAVS whose current light client the fund serves, or zero on a second chain.
    address public immutable AVS;
    address private immutable REMOTE_LIGHT_CLIENT;

    Terms private terms;
    uint64 private paidAt; // The time of the latest useful checkpoint of a recent block.
    // Roots of earlier epochs are not paid, because a successor of the light client may need them a second time.
    uint64 private firstUnpaidRoot;

    /// @dev Exactly one of `avs` and `remoteLightClient` must be set.
    constructor(address avs, address remoteLightClient, Terms memory terms_, address owner) Ownable(owner) {
        require((avs == address(0)) != (remoteLightClient == address(0)), InvalidFundTarget());
        (AVS, REMOTE_LIGHT_CLIENT) = (avs, remoteLightClient);
        require(lightClient().code.length != 0, InvalidFundTarget());
        storeTerms(terms_);
    }

    receive() external payable {
        fill();
    }

    /// @notice Adds ETH to the fund. Only the owner can withdraw it.
    function fill() public payable {
        emit Funded(msg.sender, msg.value);
    }

    /// @notice Calls the light client with `data`, and reimburses the caller if that posted a useful checkpoint. A
    /// checkpoint is still posted if it is not useful, or if the fund is empty.
    /// @dev Only the gas that the light client uses is measured. Calldata is covered by the flat `extraGas`, so bytes
    /// that are appended to a call earn nothing.
    function post(bytes calldata data) external returns (uint256 amount) {
        ILightClientProgress light = ILightClientProgress(lightClient());
        (uint64 heightBefore,,,) = light.finalized();
        (uint64 rootBefore,) = light.nextRoot();
        bytes memory input = data; // The cost of this copy grows with the padding, so it is not measured.
        uint256 gas = gasleft();
        Address.functionCall(address(light), input);
        gas -= gasleft();
        (uint64 height, bytes32 blockHash,,) = light.finalized();
        if (height <= heightBefore) return 0;

        (uint64 root,) = light.nextRoot();
        uint256 first = Math.max(rootBefore, firstUnpaidRoot);
        uint256 roots = root > first ? Math.min(root - first, MAX_ROOTS) : 0;
        bool recent = isRecent(data, blockHash);
        if (roots == 0 && (!recent || block.timestamp < dueAt())) return 0;
        if (recent) paidAt = uint64(block.timestamp);
        firstUnpaidRoot = uint64(Math.max(root, first));
        return reimburse(height, roots, gas);
    }

    /// @dev Returns whether a call that the light client accepted has finalized a recent block. The light client only
    /// stores the block's hash, so the header is read from the call and compared with that hash.
    function isRecent(bytes calldata data, bytes32 blockHash) private view returns (bool) {
        BlockWords calldata words;
        bytes4 selector = bytes4(data);
        if (selector == Checkpoints.checkpoints.selector || selector == Checkpoints.extend.selector) {
            Arguments.Commit[] calldata list; // This is the first argument of both functions.
            assembly ("memory-safe") {
                let arguments := add(data.offset, 4)
                let start := add(arguments, calldataload(arguments))
                list.offset := add(start, 0x20)
                list.length := calldataload(start)
            }
            words = list[list.length - 1].parent;
        } else {
            // In `checkpoint`, the block follows the selector and the 26 words of its child.
            assembly ("memory-safe") {
                words := add(data.offset, 0x344)
            }
        }
        return Words.hash(words) == blockHash && words.timestampMs / 1000 + MAX_AGE >= block.timestamp;
    }

    function reimburse(uint64 height, uint256 roots, uint256 measured) private returns (uint256 amount) {
        Terms memory t = terms;
        uint256 count = Math.max(roots, 1);
        uint256 gas = Math.min(measured + count * t.extraGas, count * t.maxGas);
        // The tip has its own limit, because a block builder would otherwise pay the highest price to itself.
        uint256 price = Math.min(tx.gasprice, Math.min(block.basefee + t.maxTip, t.maxGasPrice));
        amount = Math.min(gas * price, address(this).balance);
        emit Reimbursed(msg.sender, height, roots, gas, amount);
        if (amount != 0) Address.sendValue(payable(msg.sender), amount);
    }

    // ---- Owner ----

    /// @notice Replaces the terms, with immediate effect.
    function setTerms(Terms calldata terms_) external onlyOwner {
        storeTerms(terms_);
    }

    /// @notice Sends ETH from the fund to an account.
    function withdraw(address payable to, uint256 amount) external onlyOwner {
        emit Withdrawn(to, amount);
        Address.sendValue(to, amount);
    }

    function storeTerms(Terms memory t) private {
        require(t.interval != 0 && t.extraGas < t.maxGas && t.maxGasPrice != 0, InvalidFundTerms());
        terms = t;
        emit TermsSet(t);
    }

    // ---- Views ----

    /// @notice Returns the light client that checkpoints are posted to. On Ethereum, it follows a replacement.
    function lightClient() public view returns (address) {
        return AVS == address(0) ? REMOTE_LIGHT_CLIENT : ILightClientSource(AVS).LIGHT_CLIENT();
    }

    /// @notice Returns the light client, the terms, the balance in wei, and the time from which a checkpoint without an
    /// epoch root is useful.
    function status() external view returns (address light, Terms memory current, uint256 balance, uint256 due) {
        return (lightClient(), terms, address(this).balance, dueAt());
    }

    function dueAt() private view returns (uint256) {
        return uint256(paidAt) + terms.interval;
    }
}

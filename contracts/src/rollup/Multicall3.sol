// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

/// @title Multicall3
/// @notice Makes several calls in one. It implements the interface that wallets and libraries expect at
/// 0xcA11bde05977b3631167028862bE2a173976CA11, where a rollup's genesis places it. Anyone can make this contract call
/// anything, so never give it funds or approvals.
contract Multicall3 {
    struct Call {
        address target;
        bytes callData;
    }

    struct Call3 {
        address target;
        bool allowFailure;
        bytes callData;
    }

    struct Call3Value {
        address target;
        bool allowFailure;
        uint256 value;
        bytes callData;
    }

    struct Result {
        bool success;
        bytes returnData;
    }

    // Clients recognize the revert strings, so they are part of the interface.
    // solhint-disable gas-custom-errors, avoid-low-level-calls

    /// @notice Makes the calls in order, and reverts if one that does not allow failure fails.
    function aggregate3(Call3[] calldata calls) external payable returns (Result[] memory returnData) {
        returnData = new Result[](calls.length);
        for (uint256 i = 0; i < calls.length; ++i) {
            returnData[i] = run(calls[i].target, 0, calls[i].callData, calls[i].allowFailure);
        }
    }

    /// @notice Like aggregate3, but sends ETH with each call. The values must add up to msg.value. The value of a call
    /// that fails is not refunded.
    function aggregate3Value(Call3Value[] calldata calls) external payable returns (Result[] memory returnData) {
        returnData = new Result[](calls.length);
        uint256 total = 0;
        for (uint256 i = 0; i < calls.length; ++i) {
            total += calls[i].value;
            returnData[i] = run(calls[i].target, calls[i].value, calls[i].callData, calls[i].allowFailure);
        }
        require(total == msg.value, "Multicall3: value mismatch");
    }

    /// @notice Makes the calls in order, and reverts if one fails.
    function aggregate(Call[] calldata calls)
        external
        payable
        returns (uint256 blockNumber, bytes[] memory returnData)
    {
        returnData = new bytes[](calls.length);
        for (uint256 i = 0; i < calls.length; ++i) {
            returnData[i] = run(calls[i].target, 0, calls[i].callData, false).returnData;
        }
        blockNumber = block.number;
    }

    /// @notice Makes the calls in order. If requireSuccess is set, it reverts if one fails.
    function tryAggregate(bool requireSuccess, Call[] calldata calls)
        public
        payable
        returns (Result[] memory returnData)
    {
        returnData = new Result[](calls.length);
        for (uint256 i = 0; i < calls.length; ++i) {
            returnData[i] = run(calls[i].target, 0, calls[i].callData, !requireSuccess);
        }
    }

    /// @notice Like tryAggregate, but also returns the block number. blockHash is always zero, because the EVM does not
    /// know the hash of the current block.
    function tryBlockAndAggregate(bool requireSuccess, Call[] calldata calls)
        public
        payable
        returns (uint256 blockNumber, bytes32 blockHash, Result[] memory returnData)
    {
        return (block.number, bytes32(0), tryAggregate(requireSuccess, calls));
    }

    /// @notice Like tryBlockAndAggregate with requireSuccess set.
    function blockAndAggregate(Call[] calldata calls)
        external
        payable
        returns (uint256 blockNumber, bytes32 blockHash, Result[] memory returnData)
    {
        return tryBlockAndAggregate(true, calls);
    }

    // The following functions let a batch read values that no other contract returns.

    function getEthBalance(address account) external view returns (uint256) {
        return account.balance;
    }

    function getChainId() external view returns (uint256) {
        return block.chainid;
    }

    function getBasefee() external view returns (uint256) {
        return block.basefee;
    }

    function getBlockNumber() external view returns (uint256) {
        return block.number;
    }

    function getBlockHash(uint256 number) external view returns (bytes32) {
        return blockhash(number);
    }

    function getLastBlockHash() external view returns (bytes32) {
        return block.number == 0 ? bytes32(0) : blockhash(block.number - 1);
    }

    function getCurrentBlockTimestamp() external view returns (uint256) {
        return block.timestamp;
    }

    function getCurrentBlockCoinbase() external view returns (address) {
        return block.coinbase;
    }

    function getCurrentBlockGasLimit() external view returns (uint256) {
        return block.gaslimit;
    }

    function getCurrentBlockDifficulty() external view returns (uint256) {
        return block.prevrandao;
    }

    function run(address target, uint256 value, bytes calldata data, bool mayFail) private returns (Result memory r) {
        (r.success, r.returnData) = target.call{value: value}(data);
        require(r.success || mayFail, "Multicall3: call failed");
    }
}

// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

/// @title Outbox
/// @notice A contract in every rollup's genesis. ETH that is sent here is burned on the rollup. It is paid out either
/// on Ethereum, by the bridge's `withdraw`, or on a partner rollup in the same sequencer block.
contract Outbox {
    error WrongAmount(uint256 amount);
    error NoWay(uint256 chain);

    event Sent(uint256 indexed id, uint256 indexed chain, address indexed to, uint64 amountGwei);

    /// @notice keccak256(abi.encode(ethereum, recipient on Ethereum, amountGwei)). This must be the first storage slot,
    /// because the bridge verifies proofs of it. If the ETH moved to a partner, the recipient is the partner's bridge,
    /// which must be able to pay it out later.
    mapping(uint256 id => bytes32) public sent;

    uint256 public count;

    /// @notice The EIP-155 id of the chain that hosts the bridge. It is set in the genesis.
    uint256 public ethereum;

    /// @notice The bridge on Ethereum of each partner rollup. It is set in the genesis.
    mapping(uint256 chain => address) public partners;

    /// @notice Burns the ETH and records a payment to `to` on another chain.
    /// @param chain The EIP-155 id of the destination chain.
    function send(uint256 chain, address to) external payable returns (uint256 id) {
        uint256 amount = msg.value / 1 gwei;
        require(amount != 0 && msg.value % 1 gwei == 0 && amount <= type(uint64).max, WrongAmount(msg.value));
        address paid = chain == ethereum ? to : partners[chain];
        require(chain == ethereum || paid != address(0), NoWay(chain));
        id = count++;
        sent[id] = keccak256(abi.encode(ethereum, paid, uint64(amount)));
        emit Sent(id, chain, to, uint64(amount));
    }
}

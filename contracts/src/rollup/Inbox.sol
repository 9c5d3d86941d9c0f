// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

/// @title Inbox
/// @notice An ordered list of deposits and forced transactions, which the sequencer cannot censor. Every rollup node
/// processes the entries by number (package rollup/derive), and uses the running hash to check that none is missing.
abstract contract Inbox {
    error WrongAmount(uint256 amount);
    error WrongSize(uint256 size);

    /// @dev A deposit has no transaction. A forced transaction has no amount and no recipient.
    event Entry(uint64 indexed number, address indexed from, address indexed to, uint64 amountGwei, bytes transaction);

    /// @notice The maximum size of a forced transaction in bytes, which is also the limit of Ethereum's mempool.
    uint256 public constant MAX_TRANSACTION = 131_072;

    uint64 public entries;

    /// @notice keccak256(abi.encode(previous hash, number, L1 block, to, amountGwei, keccak256(transaction))). It is
    /// zero before the first entry.
    bytes32 public entriesHash;

    /// @notice Credits the ETH to an account on the rollup. The amount must be a multiple of 1 gwei, which is the unit
    /// of deposits in the rollup's blocks.
    function deposit(address to) public payable virtual {
        uint256 amount = msg.value / 1 gwei;
        require(amount != 0 && msg.value % 1 gwei == 0 && amount <= type(uint64).max, WrongAmount(msg.value));
        add(to, uint64(amount), "");
    }

    /// @notice Makes the rollup execute a signed transaction, encoded as for eth_sendRawTransaction. The rollup skips
    /// it if it is invalid.
    function force(bytes calldata transaction) external {
        require(transaction.length != 0 && transaction.length <= MAX_TRANSACTION, WrongSize(transaction.length));
        add(address(0), 0, transaction);
    }

    function add(address to, uint64 amountGwei, bytes memory transaction) private {
        uint64 number = entries++;
        entriesHash = keccak256(abi.encode(entriesHash, number, block.number, to, amountGwei, keccak256(transaction)));
        emit Entry(number, msg.sender, to, amountGwei, transaction);
    }
}

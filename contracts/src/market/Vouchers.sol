// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Address} from "@openzeppelin/contracts/utils/Address.sol";
import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {Statements} from "../lib/Statements.sol";

/// @title Vouchers
/// @notice Settles data fees that are too small for one L1 transaction each. A voucher is a signed running total of
/// what a payer owes a payee, so the latest voucher replaces all earlier ones. Unredeemed vouchers are unsecured. One
/// deposit pays all payees, and a payer can empty it without notice, with a voucher to itself.
/// @dev The contract has no owner and is not upgradeable.
contract Vouchers {
    error NothingDue();
    error NoNotice();
    error NoticeNotOver(uint256 until);

    event DepositChanged(address indexed payer, uint256 balance, uint256 leavesAt);
    event Redeemed(address indexed payer, address indexed payee, uint256 amount);

    struct Deposit {
        uint128 balance;
        uint64 leavesAt; // The timestamp at which the balance can be withdrawn, or zero if no notice was given.
    }

    bytes32 private constant VOUCHER_TYPE = keccak256("Voucher(address payee,uint128 total)");

    /// @notice The EIP-712 domain separator, which names this contract.
    bytes32 public immutable DOMAIN;

    /// @notice The number of seconds between giving notice and withdrawing a deposit.
    uint64 public immutable NOTICE;

    mapping(address payer => Deposit) public deposits;
    mapping(address payer => mapping(address payee => uint256)) public redeemed;

    constructor(uint64 notice) {
        (DOMAIN, NOTICE) = (Statements.separator(block.chainid, address(this)), notice);
    }

    /// @notice Adds to the caller's deposit, and cancels its notice.
    function deposit() external payable {
        Deposit storage d = deposits[msg.sender];
        (d.balance, d.leavesAt) = (d.balance + uint128(msg.value), 0);
        emit DepositChanged(msg.sender, d.balance, 0);
    }

    /// @notice Starts the notice period of the caller's deposit, unless it has already started.
    function giveNotice() external {
        Deposit storage d = deposits[msg.sender];
        if (d.leavesAt == 0) d.leavesAt = uint64(block.timestamp) + NOTICE;
        emit DepositChanged(msg.sender, d.balance, d.leavesAt);
    }

    /// @notice Withdraws the caller's deposit after the notice period.
    function withdraw(address payable to) external {
        Deposit memory d = deposits[msg.sender];
        require(d.leavesAt != 0, NoNotice());
        require(block.timestamp >= d.leavesAt, NoticeNotOver(d.leavesAt));
        delete deposits[msg.sender];
        emit DepositChanged(msg.sender, 0, 0);
        Address.sendValue(to, d.balance);
    }

    /// @notice Pays the part of a voucher's total that has not been redeemed yet, up to the payer's deposit. Anyone can
    /// call it.
    function redeem(address payable payee, uint128 total, bytes calldata signature) external {
        bytes32 voucher = keccak256(abi.encode(VOUCHER_TYPE, payee, total));
        address payer = ECDSA.recover(keccak256(abi.encodePacked(hex"1901", DOMAIN, voucher)), signature);
        uint256 amount = Math.min(Math.saturatingSub(total, redeemed[payer][payee]), deposits[payer].balance);
        require(amount != 0, NothingDue());
        redeemed[payer][payee] += amount;
        deposits[payer].balance -= uint128(amount);
        emit Redeemed(payer, payee, amount);
        Address.sendValue(payee, amount);
    }
}

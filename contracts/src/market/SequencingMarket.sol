// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Address} from "@openzeppelin/contracts/utils/Address.sol";
import {LowLevelCall} from "@openzeppelin/contracts/utils/LowLevelCall.sol";

/// @title SequencingMarket
/// @notice Lets rollups auction the right to order their namespace for an auction period (`tenure`), which is a range
/// of L1 blocks. Each ascending auction closes when its period begins. Every sequencer header names a finalized L1
/// block, so all readers of the chain find the same period and the same winner.
/// Deprecated: use Marketplace. This contract keeps working.
/// @dev The rollup's own nodes enforce the right (docs/markets/market.md). They only follow the seller named in their
/// genesis, so an offer by another account has no effect, and namespaces need no registry. The contract has no owner
/// and is not upgradeable. Invalid input reverts with a custom error.
contract SequencingMarket {
    error NotForSale(address seller, uint64 namespace);
    error Closed(uint64 tenure, uint64 current);
    error TooEarly(uint64 tenure, uint64 latest);
    error BidTooLow(uint256 bid, uint256 least);
    error NothingToWithdraw();

    event Offered(address indexed seller, uint64 indexed namespace, address payee, uint96 reserve);
    event Bid(address indexed seller, uint64 indexed namespace, uint64 indexed tenure, address holder, uint256 amount);
    event Collected(
        address indexed seller, uint64 indexed namespace, uint64 indexed tenure, address payee, uint256 amount
    );
    event Withdrawn(address indexed account, address indexed to, uint256 amount);

    struct Terms {
        address payee; // The recipient of the proceeds, or zero if the namespace is not for sale.
        uint96 reserve; // The minimum bid, in wei.
    }

    /// @dev The auction for one period. The payee is fixed by the first bid.
    struct Lot {
        address holder; // The highest bidder so far.
        uint96 amount; // The highest bid in wei, or zero once it has been collected.
        address payee;
    }

    /// @notice The length of an auction period in L1 blocks. Period t covers [t * TENURE, (t + 1) * TENURE).
    uint64 public immutable TENURE;

    /// @notice The number of future periods that are open for bids.
    uint64 public constant AHEAD = 8;

    /// @dev A new bid must exceed the previous one by more than 1/STEP, which is 5%.
    uint256 private constant STEP = 20;

    mapping(address seller => mapping(uint64 namespace => Terms)) public terms;
    mapping(address seller => mapping(uint64 namespace => mapping(uint64 tenure => Lot))) public lots;
    mapping(address account => uint256) public refunds; // Outbid amounts, and proceeds that a payee rejected.

    constructor(uint64 tenure) {
        TENURE = tenure;
    }

    /// @notice Returns the auction period of the current L1 block.
    function current() public view returns (uint64) {
        return uint64(block.number) / TENURE;
    }

    /// @notice Offers the right to order a namespace of the caller's rollup, or changes the terms. A zero payee ends
    /// the sale. Periods that already have a bid keep their payee.
    function offer(uint64 namespace, address payee, uint96 reserve) external {
        terms[msg.sender][namespace] = Terms(payee, reserve);
        emit Offered(msg.sender, namespace, payee, reserve);
    }

    /// @notice Returns the minimum next bid for a period, in wei. It reverts if the period is not for sale.
    function least(address seller, uint64 namespace, uint64 tenure) public view returns (uint256) {
        uint256 top = lots[seller][namespace][tenure].amount;
        if (top != 0) return top + top / STEP + 1;
        Terms storage t = terms[seller][namespace];
        require(t.payee != address(0), NotForSale(seller, namespace));
        return t.reserve == 0 ? 1 : t.reserve;
    }

    /// @notice Bids for a future period. The previous highest bidder can then withdraw its bid immediately.
    function bid(address seller, uint64 namespace, uint64 tenure) external payable {
        uint64 now_ = current();
        require(tenure > now_, Closed(tenure, now_));
        require(tenure <= now_ + AHEAD, TooEarly(tenure, now_ + AHEAD));
        uint256 wanted = least(seller, namespace, tenure);
        require(msg.value >= wanted && msg.value <= type(uint96).max, BidTooLow(msg.value, wanted));
        Lot storage lot = lots[seller][namespace][tenure];
        if (lot.amount == 0) lot.payee = terms[seller][namespace].payee;
        else refunds[lot.holder] += lot.amount;
        (lot.holder, lot.amount) = (msg.sender, uint96(msg.value));
        emit Bid(seller, namespace, tenure, msg.sender, msg.value);
    }

    /// @notice Returns the account that may order the namespace in a period, or zero if the period was not sold or has
    /// not begun. The result never changes after the period has begun.
    function holder(address seller, uint64 namespace, uint64 tenure) external view returns (address) {
        return tenure > current() ? address(0) : lots[seller][namespace][tenure].holder;
    }

    /// @notice Pays the winning bid of a period that has begun to its payee. Anyone can call it. If the payee rejects
    /// the ETH, the seller can withdraw it instead.
    /// @dev A caller cannot force that outcome by supplying too little gas, because the gas left after the failed
    /// transfer would not be enough to finish the call.
    function collect(address seller, uint64 namespace, uint64 tenure) external {
        uint64 now_ = current();
        require(tenure <= now_, TooEarly(tenure, now_));
        Lot storage lot = lots[seller][namespace][tenure];
        (uint256 amount, address payee) = (lot.amount, lot.payee);
        require(amount != 0, NothingToWithdraw());
        lot.amount = 0;
        if (!LowLevelCall.callNoReturn(payee, amount, "")) {
            (payee, refunds[seller]) = (seller, refunds[seller] + amount);
        }
        emit Collected(seller, namespace, tenure, payee, amount);
    }

    /// @notice Withdraws the caller's outbid amounts, and any proceeds that its payee rejected.
    function withdraw(address payable to) external {
        uint256 amount = refunds[msg.sender];
        require(amount != 0, NothingToWithdraw());
        refunds[msg.sender] = 0;
        emit Withdrawn(msg.sender, to, amount);
        Address.sendValue(to, amount);
    }
}

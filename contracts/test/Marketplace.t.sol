// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Check} from "./Vm.sol";
import {StakeTable} from "../src/lib/StakeTable.sol";
import {Marketplace} from "../src/market/Marketplace.sol";
import {Preconfirmations} from "../src/market/Preconfirmations.sol";

/// @notice Three sellers and three buyers use an auction and a lottery, and the buyers break their promises. The
/// handler also acts as the AVS, and as a light client for which every block is final.
contract MarketplaceHandler is Check {
    uint32 private constant PERIOD = 2; // In rounds of one second.
    uint64 private constant DISPUTE = 3;
    uint256 private constant PARTIES = 3;

    struct Place {
        uint32 group;
        uint32 period;
        uint8 bundle;
        uint256 ticket;
    }

    struct Claim {
        address preconfer;
        uint64 round;
    }

    Marketplace private market;
    mapping(bytes32 place => uint256) private limits; // Of the latest bid with each ticket number.
    uint64 private time = 100;
    Place[] private bids;
    Claim[] private claims;
    mapping(address seller => mapping(uint64 round => address)) private holders;

    uint256 public sold;
    bool public paidBelowFloor;
    bool public holderChanged;
    bool public aboveLimit;

    constructor() {
        vm.warp(time);
        Marketplace.Parameters memory p = Marketplace.Parameters(address(this), 7, 0, 1, PERIOD, 1, DISPUTE);
        bytes memory code = bytes.concat(vm.getCode("out/Marketplace.sol/Marketplace.json"), abi.encode(p));
        address created;
        assembly ("memory-safe") {
            created := create(0, add(code, 0x20), mload(code))
        }
        market = Marketplace(created);
        address[] memory sellers = new address[](PARTIES);
        for (uint256 i = 0; i < PARTIES; ++i) {
            sellers[i] = seller(i);
            vm.deal(buyer(i), 1 ether);
        }
        market.form(Marketplace.Group(0, false, 10, sellers));
        market.form(Marketplace.Group(0, true, 10, sellers));
        for (uint256 i = 0; i < PARTIES; ++i) {
            vm.prank(sellers[i]);
            market.offer(1, uint96(10 * i));
        }
        time += PERIOD;
    }

    /// @dev Runs an action at the handler's time, and then compares the holders with those that were named before.
    modifier action() {
        vm.warp(time);
        _;
        uint64 first = market.openPeriod() * PERIOD;
        for (uint64 round = first - 2 * PERIOD; round <= first; ++round) {
            for (uint256 i = 0; i < PARTIES; ++i) {
                (address holder,,) = market.holding(seller(i), round);
                if (holders[seller(i)][round] != address(0) && holders[seller(i)][round] != holder) {
                    holderChanged = true;
                }
                holders[seller(i)][round] = holder;
            }
        }
    }

    function offer(uint8 who, uint8 group, uint8 reserve) external action {
        vm.prank(seller(who));
        market.offer(group % 3, reserve);
    }

    function bid(uint8 who, bool lottery, uint8 bundle, uint16 amount, uint16 limit) external action {
        Place memory p = Place(lottery ? 2 : 1, market.openPeriod(), bundle % 7 + 1, 0);
        while (lottery && ownerOf(p) != address(0)) ++p.ticket;
        (uint256 before,) = market.bidsOf(p.group, p.period, p.bundle);
        vm.prank(buyer(who));
        try market.bidWithLimit{value: amount % 1000}(p.group, p.period, p.bundle, 1 + limit % 3000) {
            if (limits[keccak256(abi.encode(p))] == 0) bids.push(p);
            limits[keccak256(abi.encode(p))] = 1 + limit % 3000;
            if (lottery) checkLimits(p, before);
        } catch {}
    }

    function checkLimits(Place memory p, uint256 before) private {
        (uint256 price, uint256 tickets) = market.bidsOf(p.group, p.period, p.bundle);
        if (price < before) aboveLimit = true;
        for (p.ticket = 0; p.ticket < tickets; ++p.ticket) {
            if (ownerOf(p) != address(0) && price > limits[keccak256(abi.encode(p))]) aboveLimit = true;
        }
    }

    function ownerOf(Place memory p) private view returns (address owner) {
        (owner,) = market.ticketOf(p.group, p.period, p.bundle, p.ticket);
    }

    /// @dev Ends the bidding, and settles both sales unless `skip` is 0, so that some bids stay open.
    function settle(uint8 skip) external action {
        uint32 period = market.openPeriod();
        vm.warp(time += PERIOD);
        for (uint32 group = 1; group <= 2 && skip != 0; ++group) {
            uint256[PARTIES] memory before = [market.owed(seller(0)), market.owed(seller(1)), market.owed(seller(2))];
            market.settle(group, period);
            for (uint256 i = 0; i < PARTIES; ++i) {
                checkFloor(group, period, i, market.owed(seller(i)) - before[i]);
            }
        }
    }

    function checkFloor(uint32 group, uint32 period, uint256 lot, uint256 amount) private {
        Marketplace.Offer memory o = market.offerOf(seller(lot), period);
        (uint256 alone, uint256 tickets) = market.bidsOf(group, period, uint8(1 << lot));
        (, uint64 right,) = market.holding(seller(lot), period * PERIOD);
        if (right >> 8 == group) ++sold;
        bool due = right >> 8 == group || o.group == group && tickets != 0 && alone >= o.reserve;
        if (due && (amount < o.reserve || amount < alone)) paidBelowFloor = true;
    }

    function refund(uint8 which) external action {
        if (bids.length == 0) return;
        Place memory p = bids[which % bids.length];
        try market.refund(p.group, p.period, p.bundle, p.ticket) {} catch {}
    }

    function changeBond(uint8 who, uint8 how, uint32 amount) external action {
        vm.prank(buyer(who));
        if (how % 4 == 0) market.giveNotice();
        else if (how % 4 == 1) try market.release() {} catch {} else market.bond{value: amount}();
    }

    function withdraw(uint8 who, bool isSeller) external action {
        address account = isSeller ? seller(who) : buyer(who);
        vm.prank(account);
        try market.withdraw(payable(account)) {} catch {}
    }

    function contradict(uint8 who) external action {
        Preconfirmations.Signed memory a = promised(who, time, 1);
        Preconfirmations.Signed memory b = promised(who, time, 2);
        vm.prank(seller(who));
        market.contradict(a, b);
        try market.compensate(b) {} catch {}
    }

    function challenge(uint8 who, uint16 stake) external action {
        Preconfirmations.Signed memory s = promised(who, time, 1);
        Preconfirmations.RoundEnd memory over;
        over.words.timestampMs = (time + 3) * 1000;
        vm.prank(buyer(uint256(who) + 1));
        try market.challenge{value: stake}(s, 0, over) {
            claims.push(Claim(buyer(who), time));
        } catch {}
    }

    function expire(uint8 which) external action {
        if (claims.length == 0) return;
        Claim memory c = claims[which % claims.length];
        try market.expire(c.preconfer, c.round, 0) {} catch {}
    }

    /// @notice Returns the contract's balance, and the sum of everything that it holds for an account or has burned.
    function balances() external view returns (uint256 held, uint256 sum, uint256 stakes) {
        for (uint256 i = 0; i < PARTIES; ++i) {
            (uint128 bond,) = market.bonds(buyer(i));
            sum += bond + market.owed(buyer(i)) + market.owed(seller(i));
        }
        for (uint256 i = 0; i < bids.length; ++i) {
            sum += openAmount(bids[i]);
        }
        for (uint256 i = 0; i < claims.length; ++i) {
            (, uint96 stake,,) = market.challenges(claims[i].preconfer, claims[i].round, 0);
            stakes += stake;
        }
        return (address(market).balance, sum + stakes + market.burned(), stakes);
    }

    /// @dev Returns the amount of a bid that has neither won nor been refunded.
    function openAmount(Place memory p) private view returns (uint256) {
        (, uint64 winners,,) = market.sales(p.group, p.period);
        for (uint256 i = 0; i < PARTIES; ++i) {
            if (uint8(winners >> 8 * i) == p.bundle) return 0;
        }
        (address owner, uint256 amount) = market.ticketOf(p.group, p.period, p.bundle, p.ticket);
        return owner == address(0) ? 0 : amount;
    }

    function promised(uint256 who, uint64 round, uint64 coverGwei)
        private
        view
        returns (Preconfirmations.Signed memory s)
    {
        (s.p.round, s.p.payee, s.p.coverGwei) = (round, seller(0), coverGwei);
        bytes32 kind = keccak256(
            "Preconfirmation(uint64 round,uint8 second,uint32 number,bytes32 parent,address payee,"
            "uint64 coverGwei,bytes32 body)"
        );
        bytes32 digest = keccak256(abi.encodePacked(hex"1901", market.DOMAIN(), keccak256(abi.encode(kind, s.p))));
        (uint8 v, bytes32 r, bytes32 low) = vm.sign(1 + who % PARTIES, digest);
        s.signature = abi.encodePacked(r, low, v);
    }

    function seller(uint256 who) private pure returns (address) {
        return address(uint160(0x5e110 + who % PARTIES));
    }

    function buyer(uint256 who) private pure returns (address) {
        return vm.addr(1 + who % PARTIES);
    }

    function LIGHT_CLIENT() external view returns (address) {
        return address(this);
    }

    function finalized() external pure returns (uint64, bytes32, uint64, uint64) {
        return (1000, 0, 0, 0);
    }

    /// @dev Serves ILightClient.verifyBlock, and ILightClient.tableOf, which forge would run as a table test.
    fallback(bytes calldata input) external returns (bytes memory) {
        StakeTable.Table memory empty;
        return input.length == 36 ? abi.encode(StakeTable.commitment(empty)) : abi.encode(true);
    }
}

/// @notice Checks the invariants M1 to M4 (docs/internals/verification.md).
contract MarketplaceInvariantsTest is Check {
    MarketplaceHandler private handler;

    function setUp() public {
        handler = new MarketplaceHandler();
    }

    function targetContracts() public view returns (address[] memory out) {
        out = new address[](1);
        out[0] = address(handler);
    }

    /// forge-config: default.invariant.runs = 12
    function invariantMarketplace() public view {
        (uint256 held, uint256 sum,) = handler.balances();
        eq(held, sum, "M1: the balance is not the sum of its parts");
        yes(!handler.paidBelowFloor(), "M2: a lot was paid less than its floor");
        yes(!handler.holderChanged(), "M3: the holder of a round changed");
        yes(!handler.aboveLimit(), "M4: the price of a lottery fell, or is above a ticket's limit");
    }

    /// @dev Checks that a bid pays back one ticket entirely and another in part, and that its number is used again.
    function testTheHandlerReachesTheLimitsOfALottery() public {
        handler.bid(0, true, 0, 100, 299);
        handler.bid(1, true, 0, 200, 799);
        handler.bid(2, true, 0, 700, 1999);
        handler.bid(0, true, 0, 50, 899);
        (uint256 held,,) = handler.balances();
        eq(held, 1050, "the balance");
        invariantMarketplace();
    }

    /// @dev Checks that sales and disputes succeed, so that the invariants do not hold vacuously.
    function testTheHandlerReachesTheMarketplace() public {
        handler.changeBond(0, 2, 4e9);
        handler.bid(0, false, 6, 500, 0);
        handler.bid(1, false, 0, 100, 0);
        handler.challenge(0, 77);
        handler.contradict(0);
        handler.settle(1);
        (uint256 held,, uint256 stakes) = handler.balances();
        eq(handler.sold(), 3, "the lots that were sold");
        eq(stakes, 77, "the open stakes");
        eq(held, 4e9 + 677, "the balance");
        handler.settle(1);
        handler.expire(0);
        (,, stakes) = handler.balances();
        eq(stakes, 0, "the stakes after the challenge has ended");
        invariantMarketplace();
    }
}

// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {ECDSA} from "@openzeppelin/contracts/utils/cryptography/ECDSA.sol";
import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";
import {Allocation} from "./Allocation.sol";
import {Lookahead} from "./Lookahead.sol";
import {Preconfirmations} from "./Preconfirmations.sol";

/// @title Marketplace
/// @notice Sells the right to order the transactions of rollups, one period at a time (docs/markets/market.md). A lot
/// consists of all rollups whose genesis names the same seller. Up to eight sellers form a group, and buyers bid for
/// any bundle of the group's lots. Sellers choose their group, because a bidder that could add its own lot to a bundle
/// would outbid everyone with ETH that is paid back to it.
/// @dev The contract has no owner and is not upgradeable. Invalid input reverts with a custom error.
contract Marketplace is Preconfirmations {
    using Allocation for Allocation.Sale;

    error InvalidSchedule();
    error InvalidGroup();
    error NotInGroup(uint32 group);
    error InvalidBundle();
    error WrongPeriod(uint32 open);
    error BondTooLow(uint256 minimum);
    error BidTooLow(uint256 minimum);
    error PriceAboveLimit(uint256 price);
    error AlreadySettled();
    error NotRefundable();
    error NotForSale();
    error TakeTooLate(uint256 until);
    error AlreadyTaken();
    error UrlTooLong();
    error NotTheAgent(address agent);
    error WrongPrice(uint256 price);
    error NotOverridden();

    event Formed(uint32 indexed group, Group terms);
    event Offered(address indexed seller, uint32 indexed group, uint96 reserve, uint32 fromPeriod);
    event Bid(
        uint32 indexed group, uint32 indexed period, address indexed buyer, uint8 bundle, uint256 ticket, uint256 amount
    );
    event Sold(uint32 indexed group, uint32 indexed period, address indexed seller, uint8 bundle, uint256 amount);
    event Taken(uint64 indexed right, uint64 indexed round, address indexed preconfer, uint256 price);
    event Overridden(uint64 indexed right, uint64 indexed round, address indexed holder, uint256 amount);

    struct Group {
        uint96 bond; // The minimum bond of a buyer.
        bool lottery; // Whether all bids for a bundle share its rounds. Otherwise, the highest bid wins them all.
        uint16 premium; // The surcharge in percent that an Ethereum proposer pays for a round. Zero disables `take`.
        address[] sellers; // In ascending order. Bit i of a bundle is the lot of seller i.
    }

    struct Offer {
        uint32 from; // The first period to which the offer applies.
        uint32 group; // Zero if the lot is not for sale.
        uint96 reserve;
    }

    struct Taking {
        address preconfer;
        uint96 price; // Zero after the holder was fined.
        string url; // The preconfer's endpoint, which the holder must announce.
    }

    /// @dev The message with which a holder names the preconfer of a round.
    struct Announcement {
        uint64 right; // group << 8 | bundle
        uint64 round;
        address preconfer;
        bytes32 endpoint; // The keccak256 hash of the preconfer's URL.
    }

    struct Parameters {
        address avs;
        uint64 namespace;
        uint64 genesis; // The beacon chain's genesis time.
        uint8 round; // The length of an Ethereum slot, in seconds.
        uint32 period; // In rounds.
        uint32 lead; // In rounds.
        uint64 dispute; // In seconds.
    }

    uint256 private constant MAX_LOTS = 8;
    uint256 private constant MAX_URL = 255;
    uint256 private constant RAISE_DIVISOR = 20; // In an auction, a bid must exceed the previous one by more than 5%.
    uint256 private constant DEFAULT_DILUTION = 2; // See `bid`.
    uint256 private constant NOT_OFFERED = 1 << 96; // A reserve price that no bid can reach.
    uint256 private constant OVERRIDE_FINE = 5; // As a multiple of the price that the proposer paid.

    /// @notice A proposer must take a round this many rounds in advance, so that the holder sees it before announcing.
    uint256 public constant TAKE_AHEAD = 8;

    /// @notice The limit of a bid in a lottery is at most this multiple of its amount. That bounds the number of
    /// tickets, and with it the gas of a bid.
    uint256 public constant MAX_DILUTION = 50;

    bytes32 private constant ANNOUNCEMENT_TYPE =
        keccak256("Announcement(uint64 right,uint64 round,address preconfer,bytes32 endpoint)");

    Lookahead public immutable LOOKAHEAD;

    /// @notice The number of rounds in a period.
    uint32 public immutable PERIOD;

    /// @notice The number of rounds between the end of bidding and the start of a period. Ethereum must finalize the
    /// settlement in that time.
    uint32 public immutable LEAD;

    /// @notice The L1 block of the deployment, at which a search for events can start.
    uint64 public immutable DEPLOYED_AT;

    uint32 public groupCount;

    /// @notice The group with the given keccak256(abi.encode(terms)), or zero.
    mapping(bytes32 terms => uint32) public groupIds;
    mapping(uint32 group => mapping(uint32 period => Allocation.Sale)) public sales;
    mapping(uint64 right => mapping(uint64 round => Taking)) public takings;

    mapping(uint32 id => Group) private groups;
    mapping(address seller => Offer[]) private offers; // In ascending order of `from`.

    constructor(Parameters memory p) Preconfirmations(p.avs, p.namespace, p.genesis, p.round, p.dispute) {
        require(p.round != 0 && p.period != 0 && p.dispute != 0 && p.genesis <= block.timestamp, InvalidSchedule());
        (LOOKAHEAD, PERIOD, LEAD, DEPLOYED_AT) = (new Lookahead(), p.period, p.lead, uint64(block.number));
    }

    /// @notice Creates a group, or returns the existing one with the same terms. Anyone can call it, because a group
    /// only sells the lots of the sellers that join it with `offer`.
    function form(Group calldata g) external returns (uint32 id) {
        require(g.sellers.length != 0 && g.sellers.length <= MAX_LOTS, InvalidGroup());
        for (uint256 i = 1; i < g.sellers.length; ++i) {
            require(g.sellers[i - 1] < g.sellers[i], InvalidGroup());
        }
        bytes32 terms = keccak256(abi.encode(g));
        if (groupIds[terms] != 0) return groupIds[terms];
        id = groupIds[terms] = ++groupCount;
        groups[id] = g;
        emit Formed(id, g);
    }

    /// @notice Offers the caller's lot in a group, starting with the first period for which bidding has not opened.
    /// Group 0 ends the offer.
    function offer(uint32 group, uint96 reserve) external {
        require(group == 0 || lotOf(group, msg.sender) != MAX_LOTS, NotInGroup(group));
        uint32 from = openPeriod() + 1;
        offers[msg.sender].push(Offer(from, group, reserve));
        emit Offered(msg.sender, group, reserve, from);
    }

    /// @notice Bids for all lots of a bundle. In an auction, the previous bidder can then withdraw its bid. In a
    /// lottery, the bid's limit is twice its amount or twice the bundle's reserve price, whichever is higher.
    function bid(uint32 group, uint32 period, uint8 bundle) external payable {
        bidWithLimit(group, period, bundle, 0);
    }

    /// @notice Is like `bid`, with another limit. The price of a period in a lottery is the sum of the bids. If that
    /// would exceed a bid's limit, the bid is paid back as far as necessary, and its buyer can withdraw it at once.
    /// @dev A seller's own bid returns to it, so without limits it could take the other buyers' rounds for free.
    /// @param limit The highest price of the whole period, in wei, or zero for the limit of `bid`. An auction ignores
    /// it.
    function bidWithLimit(uint32 group, uint32 period, uint8 bundle, uint256 limit) public payable {
        Group storage g = groups[group];
        requirePeriod(period == openPeriod());
        require(bundle != 0 && uint256(bundle) >> g.sellers.length == 0, InvalidBundle());
        requireBond(g);
        Allocation.Sale storage s = sales[group][period];
        Allocation.Ticket[] storage tickets = s.tickets[bundle];
        uint256 before = s.total(bundle);
        uint256 minimum = (g.lottery ? before / MAX_DILUTION : before + before / RAISE_DIVISOR) + 1;
        require(msg.value >= minimum && before + msg.value < NOT_OFFERED, BidTooLow(minimum));
        s.bundles |= 1 << bundle;
        uint256 ticket = 0;
        if (g.lottery) {
            unchecked {
                if (limit == 0) limit = DEFAULT_DILUTION * Math.max(msg.value, reserveOf(group, period, bundle));
                require(limit > before, PriceAboveLimit(before));
                ticket = Allocation.enter(tickets, before, Math.min(limit, MAX_DILUTION * msg.value), owed);
            }
        } else {
            Allocation.Ticket storage t = before == 0 ? tickets.push() : tickets[0];
            owed[t.buyer] += before;
            (t.buyer, t.upTo) = (msg.sender, uint96(msg.value));
        }
        emit Bid(group, period, msg.sender, bundle, ticket, msg.value);
    }

    /// @notice Selects the winning bundles and credits the sellers. Anyone can call it after bidding has ended.
    /// @dev A lot's floor is its reserve price or the bid for that lot alone, whichever is higher.
    function settle(uint32 group, uint32 period) external {
        requirePeriod(period < openPeriod());
        Allocation.Sale storage s = sales[group][period];
        require(s.settledAt == 0, AlreadySettled());
        address[] memory sellers = groups[group].sellers;
        uint256[] memory floors = new uint256[](sellers.length);
        for (uint256 i = 0; i < sellers.length; ++i) {
            floors[i] = reserveOf(group, period, 1 << i);
        }
        uint64 winners = s.choose(floors);
        (s.winners, s.settledAt, s.seed) = (winners, uint64(block.number), uint64(block.prevrandao));
        for (uint256 i = 0; i < sellers.length; ++i) {
            floors[i] = Math.max(floors[i], s.total(1 << i));
        }
        for (uint256 i = 0; i < sellers.length; ++i) {
            uint8 bundle = uint8(winners >> 8 * i);
            if (bundle == 0) continue;
            uint256 amount = Allocation.share(floors, bundle, s.total(bundle), i);
            owed[sellers[i]] += amount;
            emit Sold(group, period, sellers[i], bundle, amount);
        }
    }

    /// @notice Credits a losing bid to its buyer, after the settlement. Anyone can call it.
    function refund(uint32 group, uint32 period, uint8 bundle, uint256 ticket) external {
        Allocation.Sale storage s = sales[group][period];
        (address buyer, uint256 amount) = ticketOf(group, period, bundle, ticket);
        require(s.settledAt != 0 && !s.won(bundle) && buyer != address(0), NotRefundable());
        owed[buyer] += amount;
        s.tickets[bundle][ticket].buyer = address(0);
    }

    /// @notice Buys a round from its holder, which must then announce the caller as the preconfer. The caller must be
    /// the agent of the proposer whose Ethereum slot begins when the round ends, and must have the group's bond.
    /// @dev Rollups follow the announcement, because they cannot wait until this call is final.
    function take(uint64 right, uint64 round, string calldata url, Lookahead.Proof calldata proof) external payable {
        require(bytes(url).length <= MAX_URL, UrlTooLong());
        (address holder, uint256 price) = priceOf(right, round);
        uint256 until = Math.saturatingSub(startOf(round), TAKE_AHEAD * ROUND);
        require(block.timestamp <= until, TakeTooLate(until));
        require(takings[right][round].preconfer == address(0), AlreadyTaken());
        requireBond(groups[uint32(right >> 8)]);
        address agent = LOOKAHEAD.agentOf(round + 1, proof);
        require(agent == msg.sender, NotTheAgent(agent));
        require(msg.value == price, WrongPrice(price));
        takings[right][round] = Taking(msg.sender, uint96(price), url);
        owed[holder] += price;
        emit Taken(right, round, msg.sender, price);
    }

    /// @notice Fines a holder that announced a different preconfer or URL for a round that a proposer took. The
    /// proposer receives the fine. Anyone can call it.
    function overridden(Announcement calldata a, bytes calldata signature) external {
        (address holder,) = priceOf(a.right, a.round);
        Taking storage t = takings[a.right][a.round];
        address signer = ECDSA.recover(typedDigest(keccak256(abi.encode(ANNOUNCEMENT_TYPE, a))), signature);
        bool honored = a.preconfer == t.preconfer && a.endpoint == keccak256(bytes(t.url));
        require(t.price != 0 && !honored && signer == holder, NotOverridden());
        emit Overridden(a.right, a.round, holder, fine(holder, t.preconfer, OVERRIDE_FINE * t.price));
        t.price = 0;
    }

    /// @notice Returns the holder of a seller's lot in a round, the right that contains the lot, and the L1 block of
    /// the settlement. All are zero if the lot is unsold or the sale is not settled. A nonzero result never changes.
    function holding(address seller, uint64 round)
        external
        view
        returns (address holder, uint64 right, uint64 settledAt)
    {
        if (round / PERIOD > type(uint32).max) return (address(0), 0, 0);
        uint32 period = uint32(round / PERIOD);
        uint32 group = offerOf(seller, period).group;
        Allocation.Sale storage s = sales[group][period];
        uint8 bundle = uint8(s.winners >> 8 * lotOf(group, seller));
        if (bundle != 0) return (s.draw(bundle, round), uint64(group) << 8 | bundle, s.settledAt);
    }

    /// @notice Returns a group's terms. A group that does not exist has no sellers.
    function groupOf(uint32 group) external view returns (Group memory) {
        return groups[group];
    }

    /// @notice Returns the highest bid for a bundle (in a lottery, the sum of the bids) and the number of its tickets.
    function bidsOf(uint32 group, uint32 period, uint8 bundle) external view returns (uint256 total, uint256 tickets) {
        Allocation.Sale storage s = sales[group][period];
        return (s.total(bundle), s.tickets[bundle].length);
    }

    /// @notice Returns a ticket's buyer and amount. The buyer is zero if the ticket was refunded or does not exist.
    function ticketOf(uint32 group, uint32 period, uint8 bundle, uint256 ticket)
        public
        view
        returns (address buyer, uint256 amount)
    {
        Allocation.Ticket[] storage tickets = sales[group][period].tickets[bundle];
        if (ticket >= tickets.length) return (address(0), 0);
        return (tickets[ticket].buyer, Allocation.amountOf(tickets, ticket));
    }

    /// @notice Returns the period for which bids are currently accepted.
    function openPeriod() public view returns (uint32) {
        return uint32(((block.timestamp - GENESIS) / ROUND + LEAD) / PERIOD + 1);
    }

    /// @notice Returns the holder of a right in a round, and the price at which the Ethereum proposer can take it. It
    /// reverts if the right was not sold, or if the group does not sell to proposers.
    function priceOf(uint64 right, uint64 round) public view returns (address holder, uint256 price) {
        (uint32 group, uint8 bundle) = (uint32(right >> 8), uint8(right));
        Allocation.Sale storage s = sales[group][uint32(round / PERIOD)];
        uint256 premium = groups[group].premium;
        require(right >> 40 == 0 && round / PERIOD >> 32 == 0 && premium != 0 && s.won(bundle), NotForSale());
        return (s.draw(bundle, round), Math.ceilDiv(s.total(bundle) * (100 + premium), 100 * uint256(PERIOD)));
    }

    /// @notice Returns the seller's offer that applies to a period.
    function offerOf(address seller, uint32 period) public view returns (Offer memory o) {
        Offer[] storage list = offers[seller];
        (uint256 low, uint256 high) = (0, list.length);
        while (low < high) {
            uint256 middle = (low + high) / 2;
            if (list[middle].from > period) high = middle;
            else low = middle + 1;
        }
        if (low != 0) o = list[low - 1];
    }

    /// @dev Returns the sum of a bundle's reserve prices. It does not change once bidding for the period has opened.
    function reserveOf(uint32 group, uint32 period, uint256 bundle) private view returns (uint256 sum) {
        address[] storage sellers = groups[group].sellers;
        for (uint256 i = 0; i < sellers.length; ++i) {
            if (bundle >> i & 1 == 0) continue;
            Offer memory o = offerOf(sellers[i], period);
            sum += o.group == group ? o.reserve : NOT_OFFERED;
        }
    }

    /// @dev Returns the seller's position in a group, or MAX_LOTS if it is not listed there.
    function lotOf(uint32 group, address seller) private view returns (uint256) {
        address[] storage sellers = groups[group].sellers;
        for (uint256 i = 0; i < sellers.length; ++i) {
            if (sellers[i] == seller) return i;
        }
        return MAX_LOTS;
    }

    function requireBond(Group storage g) private view {
        require(bonded(msg.sender) >= g.bond, BondTooLow(g.bond));
    }

    function requirePeriod(bool valid) private view {
        require(valid, WrongPeriod(openPeriod()));
    }
}

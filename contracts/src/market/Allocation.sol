// SPDX-License-Identifier: Apache-2.0
pragma solidity ^0.8.30;

import {Math} from "@openzeppelin/contracts/utils/math/Math.sol";

/// @title Allocation
/// @notice Computes the result of one sale of the Marketplace: the winning bundles, each seller's share and the holder
/// of each round. A bundle is a bit mask, in which bit i is the lot of the group's seller i.
library Allocation {
    /// @dev A bid. An auction stores only the highest bid for a bundle, and a lottery those that are within their
    /// limits.
    struct Ticket {
        address buyer; // Zero after a refund.
        uint96 upTo; // The sum in wei of this ticket and all earlier ones.
        uint256 limit; // In a lottery, the highest sum of all tickets that the buyer accepts.
    }

    struct Sale {
        uint256 bundles; // Bit b is set if bundle b has a bid.
        uint64 winners; // Byte i is the bundle in which lot i was sold, or zero.
        uint64 settledAt; // The L1 block of the settlement, or zero.
        uint64 seed;
        mapping(uint256 bundle => Ticket[]) tickets;
    }

    /// @dev 2^64 divided by the golden ratio. Its multiples are spread evenly, so a buyer's number of rounds is
    /// proportional to its tickets for every seed.
    uint256 private constant GOLDEN_STEP = 0x9E3779B97F4A7C15;

    /// @notice Adds the caller's payment to a lottery, and returns the index of its ticket. While the sum of all
    /// tickets exceeds the lowest limit, it pays back as much of that ticket as necessary. Of equal limits, the new one
    /// counts as the lowest. The index of a ticket that was paid back entirely is used again.
    /// @dev The sum never falls, so nothing that was paid back could have stayed in the lottery.
    /// @param sum The sum of all tickets. Together with the payment, it must fit into a uint96.
    /// @param limit It must exceed `sum`, so that a part of the new ticket remains.
    function enter(Ticket[] storage tickets, uint256 sum, uint256 limit, mapping(address => uint256) storage owed)
        internal
        returns (uint256 own)
    {
        unchecked {
            while (own < tickets.length && tickets[own].buyer != address(0)) ++own;
            if (own == tickets.length) tickets.push().upTo = uint96(sum);
            Ticket storage t = tickets[own];
            (t.buyer, t.limit) = (msg.sender, limit);
            resize(tickets, own, msg.value);
            sum += msg.value;
            while (true) {
                (uint256 lowest, uint256 cap) = (own, limit);
                for (uint256 i = 0; i < tickets.length; ++i) {
                    uint256 other = tickets[i].limit;
                    if (other < cap) (lowest, cap) = (i, other);
                }
                if (sum <= cap) break;
                t = tickets[lowest];
                uint256 amount = amountOf(tickets, lowest);
                uint256 excess = Math.min(amount, sum - cap);
                owed[t.buyer] += excess;
                sum -= excess;
                resize(tickets, lowest, 0 - excess);
                if (excess == amount) (t.buyer, t.limit) = (address(0), type(uint256).max);
            }
        }
    }

    /// @dev Adds `change` to the amount of a ticket, modulo 2^96.
    function resize(Ticket[] storage tickets, uint256 index, uint256 change) private {
        unchecked {
            for (; index < tickets.length; ++index) {
                Ticket storage t = tickets[index];
                t.upTo = uint96(t.upTo + change);
            }
        }
    }

    /// @notice Returns the amount of a ticket, in wei.
    function amountOf(Ticket[] storage tickets, uint256 index) internal view returns (uint256) {
        return tickets[index].upTo - (index == 0 ? 0 : tickets[index - 1].upTo);
    }

    /// @notice Returns the disjoint bundles whose bids exceed their reserve prices by the largest total, in the format
    /// of Sale.winners. Of two allocations with the same total, it prefers the one that sells more lots.
    /// @dev best[set] is the best allocation of a set of lots to the bundles seen so far, in the format of `score`.
    function choose(Sale storage s, uint256[] memory reserves) internal view returns (uint64) {
        uint256 all = (1 << reserves.length) - 1;
        uint256[] memory best = new uint256[](all + 1);
        for (uint256 left = s.bundles; left != 0;) {
            uint256 bundle = Math.log2(left);
            left ^= 1 << bundle;
            uint256 worth = score(reserves, bundle, total(s, bundle));
            if (worth == 0) continue;
            uint256 others = all ^ bundle;
            for (uint256 set = others;; set = (set - 1) & others) {
                best[set | bundle] = Math.max(best[set | bundle], best[set] + worth);
                if (set == 0) break;
            }
        }
        return uint64(best[all]);
    }

    /// @notice Returns a lot's part of a winning bundle's price: its floor, plus an equal part of what remains after
    /// all floors. The parts add up to the price exactly.
    /// @dev The price is at least the sum of the floors, because selling the lots alone would otherwise have won.
    function share(uint256[] memory floors, uint256 bundle, uint256 price, uint256 lot)
        internal
        pure
        returns (uint256)
    {
        (uint256 lots, uint256 place) = (0, 0);
        for (uint256 i = 0; i < floors.length; ++i) {
            if (bundle >> i & 1 == 0) continue;
            if (i == lot) place = lots;
            (price, lots) = (price - floors[i], lots + 1);
        }
        return floors[lot] + (price + place) / lots;
    }

    /// @notice Returns the buyer that holds a winning bundle in a round.
    function draw(Sale storage s, uint8 bundle, uint64 round) internal view returns (address) {
        Ticket[] storage tickets = s.tickets[bundle];
        uint256 drawn = (uint256(uint64(s.seed + round * GOLDEN_STEP)) * total(s, bundle)) >> 64;
        (uint256 low, uint256 high) = (0, tickets.length - 1);
        while (low < high) {
            uint256 middle = (low + high) / 2;
            if (tickets[middle].upTo > drawn) high = middle;
            else low = middle + 1;
        }
        return tickets[low].buyer;
    }

    /// @notice Returns whether the sale is settled and the bundle is among its winners.
    function won(Sale storage s, uint8 bundle) internal view returns (bool) {
        return bundle != 0 && uint8(s.winners >> 8 * Math.log2(bundle)) == bundle;
    }

    /// @notice Returns the highest bid for a bundle in an auction, or the sum of its bids in a lottery.
    function total(Sale storage s, uint256 bundle) internal view returns (uint256) {
        Ticket[] storage tickets = s.tickets[bundle];
        return tickets.length == 0 ? 0 : tickets[tickets.length - 1].upTo;
    }

    /// @dev Packs a bundle into a word that can be added and compared: the surplus over the reserve prices from bit 72,
    /// the number of lots from bit 64, and the winners below. It returns zero if the bid is below the reserve prices.
    function score(uint256[] memory reserves, uint256 bundle, uint256 amount) private pure returns (uint256 word) {
        uint256 minimum = 0;
        for (uint256 i = 0; i < reserves.length; ++i) {
            if (bundle >> i & 1 == 0) continue;
            minimum += reserves[i];
            word += 1 << 64 | bundle << 8 * i;
        }
        return amount < minimum ? 0 : (amount - minimum) << 72 | word;
    }
}

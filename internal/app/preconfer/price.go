package preconfer

import (
	"math/big"
	"slices"

	"github.com/ethereum/go-ethereum/common"
)

// competition is the state of one sale, as far as it decides which bundles win.
type competition struct {
	reserves []*big.Int         // of each lot in the group; nil if the lot is not offered
	totals   map[uint8]*big.Int // the bids for each bundle
	own      []uint8            // in an auction, the bundles for which the account has the highest bid
	limited  bool               // whether it is a lottery in which bids have limits
}

// reserve returns the sum of a bundle's reserve prices, or nil if one of its lots is not offered.
func (c *competition) reserve(bundle uint8) *big.Int {
	sum := new(big.Int)
	for lot, reserve := range c.reserves {
		if bundle>>lot&1 == 0 {
			continue
		}
		if reserve == nil {
			return nil
		}
		sum.Add(sum, reserve)
	}
	return sum
}

// winningPrice returns the lowest total with which a bundle is certain to win against the bids for all other bundles.
// All of its lots must be offered. The contract selects the disjoint bundles that exceed their reserves by the most.
func (c *competition) winningPrice(bundle uint8) *big.Int {
	all := 1<<len(c.reserves) - 1
	best := make([]*big.Int, all+1) // the highest surplus of each set of lots, without the bundle
	for set := range best {
		best[set] = new(big.Int)
		for other, total := range c.totals {
			reserve := c.reserve(other)
			if other == bundle || set&int(other) != int(other) || reserve == nil {
				continue
			}
			surplus := new(big.Int).Sub(total, reserve)
			if surplus.Add(surplus, best[set^int(other)]).Cmp(best[set]) > 0 {
				best[set] = surplus
			}
		}
	}
	price := c.reserve(bundle)
	price.Add(price, best[all]).Sub(price, best[all^int(bundle)])
	for other, total := range c.totals {
		reserve := c.reserve(other)
		if other != bundle && other&bundle != 0 && reserve != nil && total.Cmp(reserve) >= 0 {
			return price.Add(price, common.Big1) // The other bundle could win a tie.
		}
	}
	return price
}

// winsPartOf reports whether the account currently wins any lot of a bundle, with that bundle or with another one.
func (c *competition) winsPartOf(bundle uint8) bool {
	return slices.ContainsFunc(c.own, func(own uint8) bool {
		return own&bundle != 0 && c.reserve(own) != nil && c.totals[own].Cmp(c.winningPrice(own)) >= 0
	})
}

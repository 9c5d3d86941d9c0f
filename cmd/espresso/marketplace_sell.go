package main

import (
	"math"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/internal/app/marketplace/trade"
)

const offerTiming = "The change applies to the first period for which bidding has not opened yet."

func sellerCommands() []*cli.Command {
	reserve := &cli.StringFlag{Name: "reserve", Required: true,
		Usage: "Lowest price for one period of the seller's rollups, in `ETH`"}
	return []*cli.Command{
		marketplaceAction("group", "Create a group of sellers whose rollups are sold together",
			"Anyone can create a group, and its terms never change. It sells nothing until its sellers join it.",
			tradeFlags.group,
			&cli.StringSliceFlag{Name: "seller", Required: true,
				Usage: "`ADDRESS` of a seller, as named in a rollup's genesis; repeat the flag for up to 8 sellers"},
			&cli.StringFlag{Name: "bond", Required: true, Usage: "Minimum bond of a buyer, in `ETH`"},
			&cli.BoolFlag{Name: "lottery",
				Usage: "Divide the rounds among all bidders in proportion to their bids, instead of an auction"},
			&cli.Uint64Flag{Name: "premium", Value: 10,
				Usage: "Surcharge in `PERCENT` that an Ethereum proposer pays to take a round; 0 forbids that"}),
		marketplaceAction("join", "Offer the seller's rollups in a group", offerTiming,
			tradeFlags.join, groupFlag(), reserve),
		marketplaceAction("reserve", "Change the seller's reserve price", offerTiming,
			tradeFlags.reserve, reserve),
		marketplaceAction("leave", "Stop selling the seller's rollups", offerTiming,
			tradeFlags.leave),
	}
}

func (f tradeFlags) group() trade.Action {
	premium, err := boundedFlag(f.c, "premium", math.MaxUint16)
	f.check(err)
	return trade.FormGroup{Terms: marketplace.Group{
		Sellers: f.sellers(),
		Bond:    f.price("bond"),
		Lottery: f.c.Bool("lottery"),
		Premium: uint16(premium),
	}}
}

func (f tradeFlags) join() trade.Action {
	return trade.Join{Group: f.uint32("group"), Reserve: f.price("reserve")}
}

func (f tradeFlags) reserve() trade.Action { return trade.Reserve{Price: f.price("reserve")} }

func (f tradeFlags) leave() trade.Action { return trade.Leave{} }

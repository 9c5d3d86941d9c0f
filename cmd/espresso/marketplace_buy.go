package main

import (
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/marketplace/trade"
)

func buyerCommands() []*cli.Command {
	return []*cli.Command{
		marketplaceAction("bond", "Add to a buyer's bond",
			"The bond backs the account's preconfirmations. Adding to it, even 0 ETH, cancels a notice.",
			tradeFlags.bond,
			&cli.StringFlag{Name: "amount", Required: true, Usage: "Amount to add, in `ETH`"}),
		marketplaceAction("unbond", "Give notice to withdraw a buyer's bond",
			"The account can no longer bid, and nodes no longer rely on its preconfirmations. Run `espresso "+
				"marketplace withdraw` after the notice period.", tradeFlags.unbond),
		marketplaceAction("bid", "Bid for one period of a bundle of rollups",
			"The bid is paid now, and wins all of the bundle or none of it. A losing bid can be withdrawn after the "+
				"settlement, and a bid that was outbid can be withdrawn at once. In a lottery, the price is the sum "+
				"of all bids, and a bid is outbid as far as that would exceed its --max-price.", tradeFlags.bid,
			groupFlag(),
			&cli.StringSliceFlag{Name: "seller",
				Usage: "`ADDRESS` of a seller in the bundle; can be repeated (default: all that offer their rollups)"},
			&cli.Uint64Flag{Name: "period", DefaultText: "the period for which bidding is open",
				Usage: "`NUMBER` of the period"},
			&cli.StringFlag{Name: "amount", Required: true, Usage: "The bid, in `ETH`"},
			&cli.StringFlag{Name: "max-price", DefaultText: "twice the bid or the reserve price, whichever is higher",
				Usage: "Highest price of the whole period that a bid in a lottery accepts, in `ETH`"}),
		marketplaceAction("settle", "Select the winners of a period and credit the sellers; anyone can run this",
			"A buyer only holds its rounds after Ethereum has finalized the settlement.",
			tradeFlags.settle, groupFlag(),
			&cli.Uint64Flag{Name: "period", DefaultText: "the last period whose bidding has ended",
				Usage: "`NUMBER` of the period"}),
		marketplaceAction("withdraw", "Withdraw proceeds, losing bids, covers, and a bond after its notice period", "",
			tradeFlags.withdraw,
			&cli.StringFlag{Name: "to", Usage: "`ADDRESS` that receives the ETH (default: the sending account)"},
			&cli.Uint64Flag{Name: "from-block", DefaultText: "the block of the deployment",
				Usage: "`NUMBER` of the first L1 block to search for losing bids"}),
	}
}

func (f tradeFlags) bond() trade.Action { return trade.Bond{Amount: f.price("amount")} }

func (f tradeFlags) unbond() trade.Action { return trade.Unbond{} }

func (f tradeFlags) bid() trade.Action {
	bid := trade.Bid{
		Group:   f.uint32("group"),
		Sellers: f.sellers(),
		Period:  optional(f.c, "period", f.uint32),
		Amount:  f.price("amount"),
	}
	if f.c.IsSet("max-price") {
		bid.MaxPrice = f.price("max-price")
	}
	return bid
}

func (f tradeFlags) settle() trade.Action {
	return trade.Settle{Group: f.uint32("group"), Period: optional(f.c, "period", f.uint32)}
}

func (f tradeFlags) withdraw() trade.Action {
	return trade.Withdraw{To: f.addressOr("to", f.from), FromBlock: f.c.Uint64("from-block")}
}

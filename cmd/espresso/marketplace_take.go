package main

import (
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/marketplace/trade"
)

const takeHelp = `Buys the round that ends when a validator's Ethereum slot begins, for the whole bundle that contains
the seller's rollups. The holder must then announce this account as the round's preconfer.

The account must be the validator's agent (see "espresso marketplace appoint") and have the group's
bond. The command downloads the latest beacon state, and takes the first slot that is still
available. The beacon chain names its proposers 6 to 13 minutes ahead, and a round must be taken at
least 8 rounds before it begins.`

func proposerCommands() []*cli.Command {
	seller := &cli.StringFlag{Name: "seller", Required: true, Usage: "`ADDRESS` of the seller in a rollup's genesis"}
	return []*cli.Command{
		marketplaceAction("appoint", "Appoint the account that takes rounds for your validators",
			"Run this from the validators' withdrawal address. If that is an EigenPod, run it from the pod's owner.",
			tradeFlags.appoint,
			&cli.StringFlag{Name: "agent", Required: true,
				Usage: "`ADDRESS` of the agent; the zero address revokes the appointment"}),
		marketplaceAction("take", "Buy the round before a validator's Ethereum slot from its holder", takeHelp,
			tradeFlags.take, seller,
			&cli.StringFlag{Name: "beacon", Required: true, Usage: "`URL` of a beacon node that serves states"},
			&cli.StringFlag{Name: "preconfer-url", Required: true,
				Usage: "Public `URL` of this account's preconfer, which the holder announces"},
			&cli.StringFlag{Name: "max-price", Required: true, Usage: "Highest price to pay for the round, in `ETH`"},
			&cli.Uint64Flag{Name: "slot", DefaultText: "the first available one",
				Usage: "`NUMBER` of the validator's Ethereum slot"}),
		marketplaceAction("fine", "Fine a holder that announced a different preconfer for a round that was taken",
			"The holder's bond pays the proposer five times the price. Anyone can run this.",
			tradeFlags.fine, seller, sequencerFlag(),
			&cli.Uint64Flag{Name: "round", Required: true, Usage: "`NUMBER` of the round, as printed by take"}),
	}
}

func (f tradeFlags) appoint() trade.Action { return trade.Appoint{Agent: f.address("agent")} }

func (f tradeFlags) take() trade.Action {
	return trade.Take{
		Seller:       f.address("seller"),
		BeaconURL:    f.c.String("beacon"),
		PreconferURL: f.c.String("preconfer-url"),
		MaxPrice:     f.price("max-price"),
		Slot:         optional(f.c, "slot", f.c.Uint64),
	}
}

func (f tradeFlags) fine() trade.Action {
	return trade.Fine{Seller: f.address("seller"), Round: f.c.Uint64("round"), Sequencer: f.sequencer()}
}

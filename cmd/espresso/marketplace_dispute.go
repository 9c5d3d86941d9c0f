package main

import (
	"encoding/hex"
	"fmt"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/internal/app/marketplace/trade"
)

const challengeHelp = `Compares a preconfirmation with the sequencer's chain, and takes the next step to have its cover
paid. If the preconfer contradicted it, the cover is paid at once. If it or an earlier one was not
included in time, the command deposits a stake and raises a challenge. Run it again after the time
to answer has passed, which returns the stake and pays the cover.

The payee and the challenger then collect their ETH with "espresso marketplace withdraw".`

func disputeCommands() []*cli.Command {
	promise := &cli.StringFlag{Name: "preconfirmation", Required: true,
		Usage: "The signed preconfirmation in `HEX`, as returned by espresso_getPreconfirmation"}
	return []*cli.Command{
		marketplaceAction("challenge", "Claim the cover of a broken preconfirmation", challengeHelp,
			tradeFlags.challenge, promise, sequencerFlag(),
			&cli.Uint64Flag{Name: "number", DefaultText: "the first that is missing",
				Usage: "Challenge this `NUMBER` of the round without checking it; a false challenge loses its stake"}),
		marketplaceAction("contradict", "Report two preconfirmations that cannot be in one chain",
			"The preconfer loses half of its bond, and the sending account receives 1% of the bond.",
			tradeFlags.contradict, promise,
			&cli.StringFlag{Name: "other", Required: true, Usage: "The preconfirmation that contradicts it, in `HEX`"}),
		marketplaceAction("answer", "Prove that a challenged preconfirmation was included in time",
			"The sending account wins the challenger's stake. A slasher does this by itself.",
			tradeFlags.answer, sequencerFlag(),
			&cli.StringFlag{Name: "preconfer", Required: true, Usage: "`ADDRESS` of the challenged preconfer"},
			&cli.Uint64Flag{Name: "round", Required: true, Usage: "`NUMBER` of the round"},
			&cli.Uint64Flag{Name: "number", Required: true, Usage: "`NUMBER` of the preconfirmation in its round"}),
	}
}

func sequencerFlag() cli.Flag {
	return &cli.StringSliceFlag{Name: "url", Required: true, Usage: "`URL` of an operator's API; can be repeated"}
}

func (f tradeFlags) challenge() trade.Action {
	return trade.Challenge{
		Promise:   f.preconfirmation("preconfirmation"),
		Number:    optional(f.c, "number", f.uint32),
		Sequencer: f.sequencer(),
	}
}

func (f tradeFlags) contradict() trade.Action {
	return trade.Contradict{First: f.preconfirmation("preconfirmation"), Second: f.preconfirmation("other")}
}

func (f tradeFlags) answer() trade.Action {
	return trade.Answer{Sequencer: f.sequencer(), Position: marketplace.Position{
		Preconfer: f.address("preconfer"),
		Round:     f.c.Uint64("round"),
		Number:    f.uint32("number"),
	}}
}

func (f tradeFlags) sequencer() trade.Sequencer {
	return trade.Sequencer{
		URLs:           f.c.StringSlice("url"),
		DeploymentFile: f.c.Path("deployment"),
		L1RPC:          f.c.StringSlice("rpc"),
	}
}

func (f tradeFlags) preconfirmation(name string) *market.Preconfirmation {
	raw, err := hex.DecodeString(strings.TrimPrefix(strings.ToLower(strings.TrimSpace(f.c.String(name))), "0x"))
	if err != nil {
		f.check(fmt.Errorf("--%s is not valid hex: %w", name, err))
		return nil
	}
	promise, err := market.DecodePreconfirmation(raw)
	if err != nil {
		f.check(fmt.Errorf("--%s: %w", name, err))
	}
	return promise
}

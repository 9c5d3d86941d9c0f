package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/ethlogs"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// accusation is what watch prints of one case.
type accusation struct {
	ID      types.Hash `json:"id"`
	Offence string     `json:"offence"`
	Slot    string     `json:"slot"`
	Source  string     `json:"source"` // an operator's URL, or "L1" when it is a conviction already
	Tx      types.Hash `json:"tx"`
	Note    string     `json:"note"`
}

// reorganised is how many of the newest L1 blocks may still change, and are looked at again.
const reorganised = 96

// watchOperator warns about cases against one operator. Its own node may have been told nothing, so all configured
// operators and L1 are asked.
func watchOperator(c *cli.Context) error {
	if !common.IsHexAddress(c.String("operator")) {
		return fmt.Errorf("--operator %q is no Ethereum address", c.String("operator"))
	}
	accused := common.HexToAddress(c.String("operator"))
	cfg, eth, err := openSlasher(c)
	if err != nil {
		return err
	}
	defer eth.Close()
	return daemon.WithHealth(c.Context, c.String("listen"), func(ctx context.Context, report func(error)) error {
		c.Context = ctx
		return watchAccusations(c, cfg, eth, accused, report)
	})
}

// watchAccusations polls for cases and prints each one once. It passes the health of each poll to report.
func watchAccusations(
	c *cli.Context, cfg *slasher.Config, eth *daemon.Ethereum, accused common.Address, report func(error),
) error {
	tick := time.NewTicker(cfg.Poll)
	defer tick.Stop()
	told, offences := map[string]bool{}, map[types.Hash]bool{} // L1 and several operators may name the same case
	var seen uint64
	for {
		found, err := accusations(c.Context, cfg, eth, accused, &seen)
		if err != nil {
			eth.Log.Warn().Err(err).Msg("not everybody could be asked")
		}
		if errors.Is(err, errCannotWatch) {
			report(err)
		} else {
			report(nil)
		}
		for _, a := range found {
			offences[a.ID] = true
			if key := a.ID.String() + a.Tx.String(); !told[key] {
				told[key] = true
				if err := a.print(c, accused); err != nil {
					return err
				}
			}
		}
		if c.Bool("once") {
			if len(found) > 0 {
				return fmt.Errorf("operator %s is accused of %d offences: stop its node, keep its disk, and look who "+
					"else has its key", accused, len(offences))
			}
			return err
		}
		select {
		case <-c.Context.Done():
			return nil
		case <-tick.C:
		}
	}
}

func (a *accusation) print(c *cli.Context, accused common.Address) error {
	if c.Bool("json") {
		return json.NewEncoder(c.App.Writer).Encode(a)
	}
	_, err := fmt.Fprintf(c.App.Writer, "WARNING: operator %s, %s at slot %s (case %s, from %s): %s\n", accused,
		a.Offence, a.Slot, a.ID, a.Source, a.Note)
	return err
}

// accusations asks L1, from the block that was seen last, and every operator once. Only what verifies accuses anybody.
func accusations(
	ctx context.Context, cfg *slasher.Config, eth *daemon.Ethereum, accused common.Address, seen *uint64,
) (out []accusation, err error) {
	head, err := eth.Client.HeaderByNumber(ctx, nil)
	if err != nil {
		return nil, fmt.Errorf("%w: read L1 head: %w", errCannotWatch, err)
	}
	contracts := eth.Contracts()
	contracts.Since = max(contracts.Since, *seen)
	convicted, l1Err := slasher.Convictions(ctx, eth.Client, contracts, head.Number.Uint64(), accused)
	if l1Err == nil || errors.Is(l1Err, ethlogs.ErrPruned) { // pruned logs do not return, so they are reported once
		*seen = head.Number.Uint64() - min(head.Number.Uint64(), reorganised)
	}
	for _, k := range convicted {
		slot := types.Slot{Epoch: types.Epoch(k.Slot.Epoch), Era: types.Era(k.Slot.Era), View: types.View(k.Slot.View),
			Lane: types.Lane(k.Slot.Lane)}
		out = append(out, accusation{
			ID: k.EvidenceId, Offence: slasher.KindName(k.Kind), Slot: slot.String(), Source: "L1",
			Tx: types.Hash(k.Raw.TxHash), Note: "convicted and slashed",
		})
	}
	var faults []error
	sources := cfg.Sources()
	for _, from := range sources {
		cases, err := from.Evidence(ctx)
		if err != nil {
			faults = append(faults, err)
			continue
		}
		for _, e := range cases {
			j, err := judge(ctx, cfg, eth, proof{single: e})
			if err == nil && common.Address(j.Operators[0]) == accused {
				out = append(out, accusation{ID: j.ID, Offence: j.Offence, Slot: j.Slot, Source: from.String(),
					Note: "the evidence convicts; any slasher may submit it"})
			}
		}
	}
	return out, pollError(l1Err, faults, len(sources))
}

// errCannotWatch marks a poll that could not read Ethereum, or that reached none of the operators.
var errCannotWatch = errors.New("cannot watch for accusations")

// pollError joins the errors of one poll. failed has one error for each operator that did not respond.
func pollError(l1 error, failed []error, operators int) error {
	err := errors.Join(l1, errors.Join(failed...))
	if l1 != nil && !errors.Is(l1, ethlogs.ErrPruned) || operators > 0 && len(failed) == operators {
		return fmt.Errorf("%w: %w", errCannotWatch, err)
	}
	return err
}

package main

import (
	"encoding/json"
	"fmt"
	"os"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/app/watch"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

func watchOperator(c *cli.Context) error {
	if !common.IsHexAddress(c.String("operator")) {
		return fmt.Errorf("--operator %q is not a valid address", c.String("operator"))
	}
	accused := common.HexToAddress(c.String("operator"))
	if !c.Bool("once") {
		return untilStopped(func(c *cli.Context) error { return runSlasherWatch(c, accused) })(c)
	}
	cfg, eth, err := openSlasher(c)
	if err != nil {
		return err
	}
	defer eth.Close()
	return evidenceWatch(c, cfg, eth, accused).Once(c.Context)
}

func runSlasherWatch(c *cli.Context, accused common.Address) error {
	cfg, err := slasher.LoadConfig(serviceConfig(c))
	if err != nil {
		return err
	}
	log := daemon.NewLogger(os.Stderr, cfg.LogLevel)
	out, blocked := daemon.Results(c.Context, c.App.Writer, log)
	return runService(c, daemon.KindSlasherWatch, log, func(r *daemon.Runner) error {
		c.App.Writer = out
		r.AddCheck(blocked)
		r.WatchDisk(c.Context, cfg.DataDir)
		eth, err := daemon.OpenEthereum(c.Context, &cfg.Config, true, log)
		if err != nil {
			return err
		}
		defer eth.Close()
		job := r.AddJob("chain", "poll for evidence", cfg.Poll+health.ChainTimeout)
		r.ServeHealth()
		return evidenceWatch(c, cfg, eth, accused).Run(c.Context, job)
	})
}

// evidenceWatch returns a watch that prints the offenses of the accused operator.
func evidenceWatch(c *cli.Context, cfg *slasher.Config, eth *daemon.Ethereum, accused common.Address) *watch.Evidence {
	return watch.NewEvidence(cfg, eth, accused, func(a watch.Accusation) error {
		if c.Bool("json") {
			return json.NewEncoder(c.App.Writer).Encode(a)
		}
		_, err := fmt.Fprintf(c.App.Writer, "WARNING: operator %s, %s at slot %s (case %s, from %s): %s\n", accused,
			a.Offence, a.Slot, a.ID, a.Source, a.Note)
		return err
	})
}

package main

import (
	"context"
	"os"

	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/app/daemon"
)

// runService runs a long-running command whose health address is --listen. While service runs, c has its context.
func runService(c *cli.Context, kind daemon.Kind, log zerolog.Logger, service func(*daemon.Runner) error) error {
	outer := c.Context
	defer func() { c.Context = outer }()
	return daemon.Run(outer, kind, c.String("listen"), log, func(ctx context.Context, r *daemon.Runner) error {
		c.Context = ctx
		return service(r)
	})
}

// serviceLog returns the log of a long-running command that has no configuration file. It also makes the command's
// standard error safe for concurrent use.
func serviceLog(c *cli.Context) zerolog.Logger {
	if file, ok := c.App.ErrWriter.(*os.File); ok {
		return daemon.NewLogger(file, "info")
	}
	c.App.ErrWriter = zerolog.SyncWriter(c.App.ErrWriter)
	return zerolog.New(c.App.ErrWriter).Level(zerolog.InfoLevel).With().Timestamp().Logger()
}

// awaitAccount is like openAccount for a service. It waits for KMS, and adds the signer to the health check.
func awaitAccount(c *cli.Context, r *daemon.Runner, from common.Address) (enroll.Wallet, error) {
	wallet, err := daemon.AwaitAccount(c.Context, r, c.String("kms-key"), func() (enroll.Wallet, error) {
		return openAccount(c, true, from)
	})
	if err == nil {
		r.MonitorSigner(c.Context, c.String("kms-key"), c.String("web3signer"), wallet.Address)
		wallet.Sign = daemon.WithSignTimeout(wallet.Sign)
	}
	return wallet, err
}

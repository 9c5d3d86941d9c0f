package main

import (
	"context"
	"errors"
	"io/fs"
	"os"

	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/configfile"
)

// runService runs a long-running command whose health address is --listen. While service runs, c has its context.
// Its output no longer blocks.
func runService(c *cli.Context, kind daemon.Kind, log zerolog.Logger, service func(*daemon.Runner) error) error {
	outer := c.Context
	defer func() { c.Context = outer }()
	c.App.Writer, c.App.ErrWriter = queued(c.App.Writer), queued(c.App.ErrWriter)
	return daemon.Run(outer, kind, c.String("listen"), log, func(ctx context.Context, r *daemon.Runner) error {
		c.Context = ctx
		return service(r)
	})
}

// serviceConfig returns the configuration file of a service: --config if it is given, and otherwise the first file that
// exists among the flag's default and the fallbacks. If none exists, environment variables may take the file's place.
func serviceConfig(c *cli.Context, fallbacks ...string) string {
	example := c.String("config")
	if c.IsSet("config") {
		return example
	}
	paths := append([]string{example}, fallbacks...)
	for _, path := range paths {
		if _, err := os.Stat(path); !errors.Is(err, fs.ErrNotExist) {
			return path
		}
	}
	if configfile.HasVariables(example) {
		return configfile.NoFile
	}
	return paths[len(paths)-1]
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

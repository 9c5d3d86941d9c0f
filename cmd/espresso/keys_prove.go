package main

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/app/onboard"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

func proveCommand() *cli.Command {
	return &cli.Command{
		Name: "prove", Usage: "Export a BLS key's proof of possession, to register it from a different machine",
		Description: "Pass the file to \"espresso operator register\" or \"espresso operator rotate-key\" with " +
			"--proof. It contains no secret, and only works for the given operator and network.",
		Flags: []cli.Flag{
			&cli.PathFlag{Name: "keystore", Required: true, Usage: "BLS keystore `FILE`"},
			&cli.PathFlag{Name: "password-file", Usage: "`FILE` with the keystore's password (default: prompt)"},
			&cli.StringFlag{Name: "operator", Required: true, Usage: "`ADDRESS` of the operator"},
			deploymentFlag(true),
			&cli.StringSliceFlag{Name: "rpc", Aliases: []string{"l1-rpc"}, Required: true,
				Usage: "Ethereum JSON-RPC `URL`; repeat the flag to compare independent providers"},
			&cli.PathFlag{Name: "out", Required: true, Usage: "JSON `FILE` to create; it must not exist yet"},
		},
		Action: withExitCode(proveKey),
	}
}

func proveKey(c *cli.Context) error {
	e, err := openEnrolment(c)
	if err != nil {
		return err
	}
	defer e.client.Close()
	if e.cfg.Wallet.Address, err = address(c, "operator"); err != nil {
		return err
	}
	password, err := askPassword(c, "password-file", "Password for "+c.Path("keystore"), false)
	if err != nil {
		return err
	}
	if e.cfg.BLS, err = keystore.LoadBLS(c.Path("keystore"), password); err != nil {
		return err
	}
	text, err := onboard.ExportProof(c.Context, e.client, e.cfg)
	if err != nil {
		return err
	}
	if err := daemon.WriteNew(c.Path("out"), text, 0o644); err != nil {
		return err
	}
	_, err = fmt.Fprintf(c.App.Writer, "written  %s, for operator %s\n", c.Path("out"), e.cfg.Wallet.Address)
	return err
}

package main

import (
	"fmt"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/operator"
)

const initVaultHelp = `Creates the slashing protection database (key.vault) for a BLS key that was generated
elsewhere, such as a key that is mounted into a container. Run it once, before you register the key.

  espresso operator init-vault --config operator.yaml

An empty database for a key that has signed can get you slashed. The command therefore reads Ethereum,
and exits with code 1 unless the key has never been registered or the chain has not started. It changes
nothing if the key already has its database. See docs/operators/containers.md.`

func initVaultCommand() *cli.Command {
	return &cli.Command{
		Name:        "init-vault",
		Usage:       "Create the slashing protection database of a key that cannot have signed yet",
		Description: initVaultHelp,
		Flags: []cli.Flag{&cli.PathFlag{Name: "config", Value: "config-files/operator.yaml",
			Usage: "Configuration `FILE` of the node; if the default is missing, operator.yaml in this directory or " +
				"in /etc/espresso is used"}, jsonFlag()},
		Action: withJSONError(initVault),
	}
}

// initVaultReport is the JSON output of `operator init-vault`.
type initVaultReport struct {
	Vault   string `json:"vault"`
	Created bool   `json:"created"`
}

func initVault(c *cli.Context) error {
	cfg, err := operator.LoadConfig(serviceConfig(c, "operator.yaml", "/etc/espresso/operator.yaml"))
	if err != nil {
		return err
	}
	created, err := daemon.InitVault(c.Context, cfg)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return printJSON(c.App.Writer, initVaultReport{Vault: cfg.Key.Vault, Created: created})
	}
	result := "already exists, and was not changed"
	if created {
		result = "was created"
	}
	_, err = fmt.Fprintf(c.App.Writer, "vault  %s %s. "+vaultRule+"\n", cfg.Key.Vault,
		result)
	return err
}

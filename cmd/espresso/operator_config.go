package main

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/onboard"
	"github.com/espresso-avs/espresso/operator"
)

// operatorConfigKey is the context key of the configuration that an operator command has read.
type operatorConfigKey struct{}

// operatorConfig returns the configuration that the command has read, or nil.
func operatorConfig(c *cli.Context) *operator.Config {
	cfg, _ := c.Context.Value(operatorConfigKey{}).(*operator.Config)
	return cfg
}

// readOperatorConfig makes the commands and their subcommands take the values of omitted flags from operator.yaml.
func readOperatorConfig(commands []*cli.Command) []*cli.Command {
	for _, command := range commands {
		readOperatorConfig(command.Subcommands)
		// A service, which has --listen, must not spend from the operator's account by default.
		if !definesFlag(command, "deployment") || definesFlag(command, "listen") {
			continue
		}
		for _, flag := range command.Flags {
			switch f := flag.(type) {
			case *cli.PathFlag:
				f.Required = f.Required && f.Name != "deployment"
			case *cli.StringSliceFlag:
				f.Required = f.Required && f.Name != "rpc"
			}
		}
		command.Flags = slices.Concat([]cli.Flag{&cli.PathFlag{
			Name: "config",
			Usage: "Operator's configuration `FILE`, which provides the network and the account (default without " +
				"--deployment: operator.yaml in this directory or in /etc/espresso)",
		}}, command.Flags)
		command.Before = cli.BeforeFunc(withJSONError(applyOperatorConfig))
	}
	return commands
}

// applyOperatorConfig sets omitted flags from the configuration. With --deployment, it only reads a file that --config
// names, so that the working directory cannot change the meaning of a complete command line.
func applyOperatorConfig(c *cli.Context) error {
	path := c.Path("config")
	if path == "" && !c.IsSet("deployment") {
		if path = onboard.FindConfig(); path != "" {
			note(c, "Using %s.\n", path)
		}
	}
	if path == "" {
		if !c.IsSet("deployment") || !c.IsSet("rpc") {
			return errors.New("the network is missing: pass both --deployment and --l1-rpc, or pass --config with " +
				"the file that `espresso operator init` writes")
		}
		return nil
	}
	cfg, err := onboard.ReadConfig(path)
	if err != nil {
		return err
	}
	c.Context = context.WithValue(c.Context, operatorConfigKey{}, cfg)
	for name, value := range configuredFlags(c, cfg) {
		if value != "" && definesFlag(c.Command, name) && !c.IsSet(name) {
			err = errors.Join(err, c.Set(name, value))
		}
	}
	return err
}

// configuredFlags returns the configuration's values by flag name. It omits the account if a flag selects one.
func configuredFlags(c *cli.Context, cfg *operator.Config) map[string]string {
	values := map[string]string{
		"deployment": cfg.Deployment,
		"rpc":        cli.NewStringSlice(cfg.L1RPC...).Serialize(),
		"beacon":     cfg.Account.Beacon,
	}
	if !slices.ContainsFunc([]string{"ecdsa-keystore", "kms-key", "account", "operator", "owner"}, c.IsSet) {
		values["account"] = cfg.Account.Address
		// The address is enough for a dry run, so the keystore may be on a disk that is not mounted.
		if !c.IsSet("web3signer") && (broadcast(c) || cfg.Account.Address == "") {
			values["ecdsa-keystore"], values["ecdsa-password-file"] = cfg.Account.Keystore, cfg.Account.PasswordFile
		}
	}
	if c.Command.Name == "register" && c.Uint("set") == 0 && !c.IsSet("proof") && !c.IsSet("bls-keystore") {
		values["bls-keystore"], values["bls-password-file"] = cfg.Key.Keystore, cfg.Key.PasswordFile
	}
	return values
}

// nodeConfigPath returns --config. If that flag is omitted and its default file does not exist, it returns fallback.
func nodeConfigPath(c *cli.Context, fallback string) string {
	if _, err := os.Stat(c.String("config")); !c.IsSet("config") && errors.Is(err, fs.ErrNotExist) && fallback != "" {
		return fallback
	}
	return c.String("config")
}

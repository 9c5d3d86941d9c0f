package main

import (
	"cmp"
	"fmt"
	"maps"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/configfile"
)

const signerHelp = `The remote signer holds the BLS key and its slashing protection database in a separate process
or on a separate machine, so the node needs neither. The signer constructs every message itself, and
rejects conflicting messages regardless of what the node requests.

Generate the TLS certificates once. Each side pins the other's certificate. Then start the signer:

  espresso signer certs --out certs
  espresso signer run --config signer.yaml

Exit codes: 0 stopped, 1 rejected (the error message explains what to change), 2 runtime error (check
the disk before restarting).`

func signerCommand() *cli.Command {
	return &cli.Command{
		Name: "signer", Usage: "Run a remote signer for the operator's BLS key", Description: signerHelp,
		Subcommands: []*cli.Command{
			{
				Name: "run", Usage: "Sign for one node until interrupted",
				Description: "Each flag overrides the corresponding key in the configuration file. The signer writes " +
					"JSON logs to standard error, including a health summary every minute.",
				Flags: []cli.Flag{
					&cli.PathFlag{Name: "config", Usage: "Configuration `FILE`, such as config-files/signer.yaml"},
					deploymentFlag(false),
					&cli.PathFlag{Name: "keystore", Usage: "BLS keystore `FILE`"},
					&cli.PathFlag{Name: "password-file",
						Usage: "`FILE` whose first line is the keystore's password (default: prompt)"},
					&cli.PathFlag{Name: "vault", Usage: "`DIR` of the slashing protection database"},
					&cli.StringFlag{Name: "listen", Usage: "`HOST:PORT` on which to accept the node's connection"},
					&cli.StringFlag{Name: "health-listen", Usage: "`HOST:PORT` that serves /healthz and /metrics"},
					&cli.PathFlag{Name: "cert", Usage: "TLS certificate `FILE` of the signer"},
					&cli.PathFlag{Name: "cert-key", Usage: "Private key `FILE` for --cert"},
					&cli.PathFlag{Name: "node-cert",
						Usage: "TLS certificate `FILE` of the only node that may connect"},
					&cli.BoolFlag{Name: "comeback",
						Usage: "Recover a lost slashing protection record from the latest views that the node has " +
							"collected from its peers; " +
							"remove the flag after the recovery, and never use it after an attack on the node"},
				},
				Action: withExitCode(untilStopped(func(c *cli.Context) error {
					cfg, err := loadSigner(c)
					if err != nil {
						return err
					}
					return daemon.Signer(c.Context, &cfg)
				})),
			},
			{
				Name: "certs", Usage: "Generate TLS certificates for the signer and the node",
				Description: "Writes signer.crt and signer.key for the signer, and node.crt and node.key for the " +
					"node. Each side needs its own pair and the other side's .crt file.",
				Flags: []cli.Flag{&cli.PathFlag{Name: "out", Required: true,
					Usage: "Output `DIR`; existing files are never overwritten"}},
				Action: withExitCode(makeCerts),
			},
		},
	}
}

// signerPaths maps the name of each path flag to the configuration field that it overrides.
func signerPaths(s *daemon.SignerConfig) map[string]*string {
	return map[string]*string{"deployment": &s.Deployment, "keystore": &s.Keystore, "password-file": &s.PasswordFile,
		"vault": &s.Vault,
		"cert":  &s.TLS.Certificate, "cert-key": &s.TLS.Key, "node-cert": &s.TLS.NodeCertificate}
}

// loadSigner reads --config and the environment variables, applies the other flags on top, and validates the result.
func loadSigner(c *cli.Context) (daemon.SignerConfig, error) {
	s := daemon.SignerConfig{LogLevel: "info"}
	validateLater := func() error { return nil }
	if err := configfile.Load(cmp.Or(c.Path("config"), configfile.NoFile), "config-files/signer.yaml", &s,
		validateLater, slices.Collect(maps.Values(signerPaths(&s)))...); err != nil {
		return s, err
	}
	for flag, p := range signerPaths(&s) {
		if c.IsSet(flag) {
			*p = c.Path(flag)
		}
	}
	if c.IsSet("listen") {
		s.Listen = c.String("listen")
	}
	if c.IsSet("health-listen") {
		s.HealthListen = c.String("health-listen")
	}
	s.Comeback = s.Comeback || c.Bool("comeback")
	return s, s.Validate()
}

func makeCerts(c *cli.Context) error {
	dir := c.Path("out")
	if err := daemon.WriteCertificates(dir); err != nil {
		return err
	}
	_, err := fmt.Fprintf(c.App.Writer,
		"The signer needs %[1]s/signer.crt, %[1]s/signer.key and %[1]s/node.crt.\nThe node needs %[1]s/node.crt, "+
			"%[1]s/node.key and %[1]s/signer.crt.\n\n"+
			"Protect node.key, because anyone who has it can use the signer.\n", dir)
	return err
}

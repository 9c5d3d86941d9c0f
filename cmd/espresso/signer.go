package main

import (
	"fmt"
	"maps"
	"slices"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/configfile"
)

const signerHelp = `The signer holds the BLS key, and the record of what it signed, in a process or on a machine of its
own; the operator's node then holds neither. It builds every message itself and refuses a second one
for a slot, whatever the node asks.

  espresso signer certs --out certs        once: a certificate for each side, pinned by the other
  espresso signer run --config signer.yaml

Exit codes: 0 stopped, 1 refused (the message says what to change), 2 broken (the disk: look, then
start it again).`

func signerCommand() *cli.Command {
	return &cli.Command{
		Name: "signer", Usage: "hold the BLS key outside the operator's node", Description: signerHelp,
		Subcommands: []*cli.Command{
			{
				Name: "run", Usage: "sign for one node until interrupted",
				Description: "Every flag has a place in the configuration file, which it overrides. Logs are JSON on " +
					"standard error, with a line about health every minute.",
				Flags: []cli.Flag{
					&cli.PathFlag{Name: "config", Usage: "configuration `FILE`, such as config-files/signer.yaml"},
					deploymentFlag(false),
					&cli.PathFlag{Name: "keystore", Usage: "the BLS keystore"},
					&cli.PathFlag{Name: "password-file",
						Usage: "its first line is the keystore's password (default: ask)"},
					&cli.PathFlag{Name: "vault", Usage: "directory of the key's safety record"},
					&cli.StringFlag{Name: "listen", Usage: "`HOST:PORT` for the node"},
					&cli.StringFlag{Name: "health-listen", Usage: "`HOST:PORT` that serves /healthz and /metrics"},
					&cli.PathFlag{Name: "cert", Usage: "the signer's own certificate"},
					&cli.PathFlag{Name: "cert-key", Usage: "its key"},
					&cli.PathFlag{Name: "node-cert",
						Usage: "the certificate of the node, the only one that may connect"},
					&cli.BoolFlag{Name: "comeback",
						Usage: "after a lost record: let the node say what a quorum of operators answered (once; " +
							"leave it out afterwards)"},
				},
				Action: refusing(untilStopped(func(c *cli.Context) error {
					cfg, err := loadSigner(c)
					if err != nil {
						return err
					}
					return daemon.Signer(c.Context, &cfg)
				})),
			},
			{
				Name: "certs", Usage: "make the two certificates and their keys",
				Description: "Writes signer.crt and signer.key for the signer, node.crt and node.key for the node. " +
					"Each side needs its own pair and the other one's .crt.",
				Flags: []cli.Flag{&cli.PathFlag{Name: "out", Required: true,
					Usage: "directory to write to; nothing is overwritten"}},
				Action: refusing(makeCerts),
			},
		},
	}
}

// signerPaths are the files that flags name, too.
func signerPaths(s *daemon.SignerConfig) map[string]*string {
	return map[string]*string{"deployment": &s.Deployment, "keystore": &s.Keystore, "password-file": &s.PasswordFile,
		"vault": &s.Vault,
		"cert":  &s.TLS.Certificate, "cert-key": &s.TLS.Key, "node-cert": &s.TLS.NodeCertificate}
}

// loadSigner reads the file, if there is one, and lays the flags over it.
func loadSigner(c *cli.Context) (daemon.SignerConfig, error) {
	s := daemon.SignerConfig{LogLevel: "info"}
	if file := c.Path("config"); file != "" {
		if err := configfile.Read(file, "config-files/signer.yaml", &s); err != nil {
			return s, err
		}
		configfile.Beside(file, slices.Collect(maps.Values(signerPaths(&s)))...)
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
		"signer   %[1]s/signer.crt and %[1]s/signer.key stay with the signer, which also needs %[1]s/node.crt\nnode   "+
			"  %[1]s/node.crt and %[1]s/node.key go to the node, which also needs %[1]s/signer.crt\n\nWhoever has "+
			"node.key can use the signer.\n", dir)
	return err
}

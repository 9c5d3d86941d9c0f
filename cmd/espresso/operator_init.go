package main

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"strconv"
	"strings"

	"github.com/urfave/cli/v2"
	"golang.org/x/term"

	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/internal/app/onboard"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

const initHelp = `Creates a password, a BLS key, its slashing protection database and operator.yaml, and then runs
the checks of "espresso operator doctor". It reads the settings that must match the network from Ethereum
and from the other operators. It sends no transaction. On a terminal, it prompts for missing values,
and repeats a question if the answer is not valid.

  espresso operator init --deployment deployment.json --l1-rpc http://127.0.0.1:8545 \
      --socket node.example.org:9470 --operator 0x…

On a network with hubs, --socket none sets up a node that needs no open port.

It also writes proof.json, with which "espresso operator register --proof" registers the key from a
different machine. If the Ethereum key is on this machine, pass --ecdsa-keystore instead of --operator.

The command never overwrites a key or a database, so it is safe to run again. It exits with code 0 once
the files exist, even if a check has found a fault.`

func initCommand() *cli.Command {
	const fromNetwork = "the other operators' value"
	return &cli.Command{
		Name: "init", Usage: "Create the key and the configuration of a new node", Description: initHelp,
		Flags: []cli.Flag{
			deploymentFlag(false),
			&cli.StringSliceFlag{Name: "rpc", Aliases: []string{"l1-rpc"},
				Usage: "Ethereum JSON-RPC `URL`: your own node, or repeat the flag for three independent providers"},
			&cli.StringFlag{Name: "socket", Usage: socketUsage},
			operatorFlag(),
			&cli.PathFlag{Name: "ecdsa-keystore", Usage: "Keystore `FILE` of the operator's Ethereum account"},
			&cli.PathFlag{Name: "ecdsa-password-file",
				Usage: "`FILE` with that keystore's password (default: later commands prompt)"},
			&cli.StringFlag{Name: "beacon", Usage: "`URL` of the beacon node for the pod commands"},
			&cli.PathFlag{Name: "dir", Value: ".", Usage: "`DIR` for the node's files"},
			&cli.BoolFlag{Name: "systemd",
				Usage: "Set up the Debian package's service, in /etc/espresso and /var/lib/espresso"},
			&cli.StringFlag{Name: "p2p-listen",
				Usage: "`HOST:PORT` on which the node accepts peers (default: the port of --socket)"},
			&cli.StringFlag{Name: "api-listen", Value: "127.0.0.1:8770", Usage: "`HOST:PORT` of the node's API"},
			&cli.DurationFlag{Name: "view-timeout", DefaultText: fromNetwork, Usage: "Value of consensus.view_timeout"},
			&cli.DurationFlag{Name: "l1-delay", DefaultText: fromNetwork, Usage: "Value of consensus.l1_delay"},
			&cli.BoolFlag{Name: "no-vote-broadcast", Usage: "Send votes only to the leaders, to save upload traffic"},
			jsonFlag(),
		},
		Action: withJSONError(initOperator),
	}
}

// initReport is the JSON output of `operator init`.
type initReport struct {
	onboard.Result
	Doctor *doctor.Report `json:"doctor"`
	Status string         `json:"status"` // The command that lists the remaining steps.
	Next   []string       `json:"next"`   // The commands that register the operator and start its node.
}

func initOperator(c *cli.Context) error {
	var terminal *bufio.Reader
	if term.IsTerminal(int(os.Stdin.Fd())) && !c.Bool("json") {
		terminal = bufio.NewReader(os.Stdin)
	}
	o, err := initOptions(c, terminal)
	if err != nil {
		return err
	}
	result, err := onboard.Init(c.Context, o)
	if err != nil {
		return err
	}
	note(c, "The node's files are ready. Checking the setup …\n")
	checks := doctor.Options{Config: result.Config, Version: daemon.Version(), Machine: doctor.ThisMachine()}
	r := initReport{Result: *result, Doctor: doctor.Run(c.Context, checks)}
	r.Status, r.Next = commandsAfterInit(o)
	if err := c.Context.Err(); err != nil {
		return err
	}
	if c.Bool("json") {
		return printJSON(c.App.Writer, r)
	}
	_, err = io.WriteString(c.App.Writer, r.text(o.Account.Keystore != ""))
	return err
}

// initOptions reads the flags. It prompts for the required ones that are missing, unless terminal is nil.
func initOptions(c *cli.Context, terminal *bufio.Reader) (o onboard.Options, err error) {
	layout := onboard.Layout{Dir: c.Path("dir")}
	if c.Bool("systemd") {
		if c.IsSet("dir") {
			return o, errors.New("--dir cannot be combined with --systemd: choose one")
		}
		if layout, err = onboard.ServiceLayout(); err != nil {
			return o, err
		}
	}
	if err := applyOperatorVariables(c); err != nil {
		return o, err
	}
	if err := promptForMissingFlags(c, terminal); err != nil {
		return o, err
	}
	o = onboard.Options{
		Layout:     layout,
		Deployment: c.Path("deployment"),
		L1RPC:      c.StringSlice("rpc"),
		Socket:     c.String("socket"),
		Account: operator.Account{
			Address:      c.String("operator"),
			Keystore:     c.Path("ecdsa-keystore"),
			PasswordFile: c.Path("ecdsa-password-file"),
			Beacon:       c.String("beacon"),
		},
		P2PListen:       c.String("p2p-listen"),
		APIListen:       c.String("api-listen"),
		Timing:          p2p.Timing{ViewTimeout: c.Duration("view-timeout"), L1Delay: c.Duration("l1-delay")},
		NoVoteBroadcast: c.Bool("no-vote-broadcast"),
		Cost:            keystore.Standard,
		Warn:            func(message string) { note(c, "warning: %s\n", message) },
	}
	return o, checkSocket(c)
}

// commandsAfterInit returns the commands that show the remaining steps, register the operator and start its node.
func commandsAfterInit(o onboard.Options) (status string, next []string) {
	config := o.Layout.Config()
	if strings.Contains(config, " ") {
		config = strconv.Quote(config)
	}
	source, start := "--config "+config, "espresso operator run --config "+config
	if o.Account.Keystore == "" {
		source = "--proof proof.json --deployment FILE --l1-rpc URL --ecdsa-keystore FILE"
	}
	if o.Layout.Service != nil {
		start = "systemctl enable --now espresso-operator"
	}
	return "espresso operator status --config " + config, []string{"espresso operator register " + source, start}
}

func (r initReport) text(hasEthereumKey bool) string {
	b := new(strings.Builder)
	for _, finding := range r.Doctor.Findings {
		b.WriteString(finding.String())
	}
	fmt.Fprintf(b, "\noperator  %s\nconfig    %s\n", r.Operator, r.Config)
	fmt.Fprintf(b, "keystore  %s, with its password in %s. Back up both.\n", r.Keystore, r.PasswordFile)
	fmt.Fprintf(b, "vault     %s (slashing protection database). "+vaultRule+"\n\n",
		r.Vault)
	b.WriteString("This network accepts the following stake:\n")
	if r.Stake.NativeETH {
		b.WriteString("  - The ETH of your Ethereum validators. Start with `espresso operator pod create` " +
			"(docs/operators/eigenpods.md).\n")
	}
	if len(r.Stake.Tokens) > 0 {
		fmt.Fprintf(b, "  - Tokens that you deposit in EigenLayer: %s.\n", strings.Join(r.Stake.Tokens, ", "))
	}
	b.WriteString("  - Such stake that others delegate to you.\n\n")
	if r.Doctor.Grade == doctor.Fault {
		b.WriteString("First fix the faults above, and confirm that with `espresso operator doctor`.\n")
	}
	fmt.Fprintf(b, "Next, list the steps that your stake needs, with their commands:\n  %s\n", r.Status)
	if !hasEthereumKey {
		fmt.Fprintf(b, "Send the transactions from the machine with the Ethereum key, and copy %s there.\n", r.Proof)
	}
	fmt.Fprintf(b, "Once you have the stake, check this dry run, and repeat it with --broadcast:\n  %s\n", r.Next[0])
	fmt.Fprintf(b, "Then start the node on this machine:\n  %s\n", r.Next[1])
	return b.String()
}

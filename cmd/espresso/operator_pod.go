package main

import (
	"errors"
	"fmt"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/pod"
	"github.com/espresso-avs/espresso/internal/app/txplan"
)

func podCommand() *cli.Command {
	return &cli.Command{
		Name: "pod", Usage: "Restake the ETH of Ethereum validators through an EigenPod", Description: podHelp,
		Subcommands: []*cli.Command{
			{Name: "create", Usage: "Create your EigenPod and print its address", Flags: podFlags(),
				Action: withJSONError(podCreate)},
			{
				Name: "stake", Usage: "Check and send the deposits in a deposit_data file", Description: podStakeHelp,
				Flags: podFlags(&cli.PathFlag{Name: "deposit-data", Required: true, Usage: "JSON `FILE` of validator " +
					"deposits, as written by Ethereum's staking deposit tool"},
					&cli.BoolFlag{Name: "top-up", Usage: "Add the deposits to validators that already exist"},
					beaconFlag("that checks for earlier deposits; required to send")),
				Action: withJSONError(podStake),
			},
			{
				Name: "verify", Usage: "Prove validators to the pod, which restakes their ETH",
				Description: podVerifyHelp,
				Flags: podFlags(beaconFlag("that provides the proofs"), proofsFlag("pod-verify.json"),
					&cli.StringSliceFlag{Name: "validator",
						Usage: "Only prove the validator with this public `KEY`; can be repeated"}),
				Action: withJSONError(podVerify),
			},
			{
				Name: "checkpoint", Usage: "Update the restaked balance with rewards, penalties and the pod's ETH",
				Description: podCheckpointHelp,
				Flags: podFlags(beaconFlag("that provides the proofs"), proofsFlag("pod-checkpoint.json"),
					allowLockedFlag(), &cli.BoolFlag{Name: "wait",
						Usage: "Wait until a multisig starts the checkpoint, and then save its proofs"}),
				Action: withJSONError(podCheckpoint),
			},
			{
				Name: "status", Usage: "Show the pod's balances and withdrawals; needs no password",
				Flags:  podFlags(beaconFlag("that lists the pod's validators")),
				Action: withJSONError(podStatus),
			},
			podCompoundCommand(),
			podConsolidateCommand(),
			podExitCommand(),
			{
				Name: "withdraw", Usage: "Queue a withdrawal from EigenLayer, and complete those that are due",
				Description: podWithdrawHelp,
				Flags: podFlags(&cli.StringFlag{Name: "amount",
					Usage: "`ETH` to withdraw, or all (default: only complete withdrawals that are due)"},
					beaconFlag("that warns of a scheduled fork"), allowLockedFlag()),
				Action: withJSONError(podWithdraw),
			},
			{
				Name: "submitter", Usage: "Allow another account to send proofs and request exits and consolidations",
				Flags: podFlags(&cli.StringFlag{Name: "address", Required: true,
					Usage: "`ADDRESS` of the account that may submit proofs for the pod, or " +
						"0x0000000000000000000000000000000000000000 to revoke"}),
				Action: withJSONError(podSubmitter),
			},
			podWatchCommand(),
		},
	}
}

// podFlags returns the given flags together with those that all pod commands share.
func podFlags(more ...cli.Flag) []cli.Flag {
	for _, f := range chainFlags() {
		if f.Names()[0] != "strategy" {
			more = append(more, f)
		}
	}
	return append(append(more, &cli.StringFlag{Name: "owner", Aliases: []string{"operator"},
		Usage: "`ADDRESS` of the pod's owner (default: the keystore's account); with it, a dry run or --calldata " +
			"needs no keystore"},
		maxFeeFlag()), planFlags()...)
}

func beaconFlag(what string) cli.Flag {
	return &cli.StringFlag{Name: "beacon", Usage: "`URL` of a synced beacon node " + what}
}

func proofsFlag(file string) cli.Flag {
	return &cli.PathFlag{Name: "proofs", Value: file,
		Usage: "`FILE` that caches the beacon chain proofs, which are reused while they are valid"}
}

// podSession holds the connections of one EigenPod command.
type podSession struct {
	client *ethclient.Client
	cfg    pod.Config
	pod    *pod.Pod
	node   *beaconchain.Node // This is nil without --beacon.
}

func openPod(c *cli.Context) (*podSession, error) {
	s, err := connectPod(c)
	if err != nil {
		return nil, err
	}
	if s.pod, err = pod.Open(c.Context, s.client, s.cfg); err != nil {
		s.client.Close()
		return nil, err
	}
	return s, nil
}

// newPodSession reads the flags that do not need a connection.
func newPodSession(c *cli.Context) (*podSession, error) {
	notify := func(message string) { note(c, "%s\n", message) }
	s := &podSession{cfg: pod.Config{Observe: podObserver(c), Notify: notify, ConfirmLock: confirmLock(c)}}
	var err error
	if s.cfg.MaxRequestFee, err = requestFeeLimit(c); err != nil {
		return nil, err
	}
	if c.String("owner") != "" {
		if s.cfg.Owner, err = address(c, "owner"); err != nil {
			return nil, err
		}
	}
	if url := c.String("beacon"); url != "" {
		if s.node, err = beaconchain.NewNode(url, stateProgress(c)); err != nil {
			return nil, fmt.Errorf("--beacon: %w", err)
		}
		s.node = s.node.WithNotify(notify)
		s.cfg.Node = s.node
	}
	return s, nil
}

// connectPod is like openPod, but only connects and does not look up a pod.
func connectPod(c *cli.Context) (*podSession, error) {
	s, err := newPodSession(c)
	if err != nil {
		return nil, err
	}
	e, err := openEnrolment(c)
	if err != nil {
		return nil, err
	}
	s.client, s.cfg.Deployment, s.cfg.MaxFee = e.client, e.cfg.Deployment, e.cfg.MaxFee
	if s.cfg.Wallet, err = openAccount(c, broadcast(c), s.cfg.Owner); err == nil {
		s.cfg.Sender, err = newSender(c, s.client, s.cfg.Wallet)
	}
	if err != nil {
		s.client.Close()
		return nil, err
	}
	return s, nil
}

// stateProgress returns a function that prints a line for every 20 MB of a beacon chain state that is downloaded.
func stateProgress(c *cli.Context) func(received, total int64) {
	const step = 20 << 20
	next := int64(step)
	return func(received, total int64) {
		switch {
		case received < next:
			next = min(next, received/step*step+step) // The download of another state has begun.
		case total > 0:
			note(c, "beacon state      %d of %d MB\n", received>>20, total>>20)
			next = received + step
		default:
			note(c, "beacon state      %d MB, of about 280 MB on mainnet\n", received>>20)
			next = received + step
		}
	}
}

func podObserver(c *cli.Context) func(pod.Event) {
	return func(e pod.Event) {
		if e.Step.Tx == nil {
			note(c, "%-19s %s …\n", e.Step.Kind, e.Step.Text)
		} else {
			note(c, "%-19s done in block %d with %d gas, %s\n", e.Step.Kind, e.Step.Block, e.Step.GasUsed, e.Step.Tx)
		}
	}
}

// podReport is the JSON output of the pod commands.
type podReport struct {
	Sent       bool            `json:"sent"`
	Pod        *common.Address `json:"pod,omitempty"`
	Steps      []pod.Step      `json:"steps"`
	Validators []pod.Standing  `json:"validators,omitempty"` // Validators that are skipped, waiting or confirmed.
	Proofs     string          `json:"proofs,omitempty"`     // The path of the proofs file.
	// Confirmed is set if a command sent a validator deposit or a request to the beacon chain, such as an exit. It
	// reports whether the beacon chain shows the effect.
	Confirmed *bool `json:"confirmed,omitempty"`
}

// report prints the transactions that were sent or would be sent, and the status of validators. If there are no
// transactions, it prints the text in the parameter nothing.
func (s *podSession) report(c *cli.Context, steps []pod.Step, others []pod.Standing, nothing string) error {
	return s.print(c, steps, others, nil, nothing)
}

// reportResult is like report, but also prints whether the beacon chain shows the effect of the transactions.
func (s *podSession) reportResult(c *cli.Context, r pod.Result, nothing string) error {
	var confirmed *bool
	if broadcast(c) && len(r.Steps) > 0 {
		confirmed = &r.Confirmed
	}
	return s.print(c, r.Steps, r.Validators, confirmed, nothing)
}

func (s *podSession) print(c *cli.Context, steps []pod.Step, others []pod.Standing, confirmed *bool,
	nothing string) error {
	out := podReport{Sent: broadcast(c), Steps: append([]pod.Step{}, steps...), Validators: others,
		Proofs: c.Path("proofs"), Confirmed: confirmed}
	if s.pod != nil { // The pod watch command has no pod.
		out.Pod = &s.pod.Address
	}
	r := txplan.Report{
		Chain:   s.client,
		From:    s.cfg.Wallet.Address,
		Steps:   txplan.PodSteps(steps),
		JSON:    out,
		Summary: pod.Describe(others),
		Done:    fmt.Sprintf("done: %d steps", len(steps)),
		Nothing: nothing,
	}
	if confirmed != nil && !*confirmed {
		r.Done = "sent, but NOT confirmed: run the command again with --beacon to see whether it had an effect"
	}
	if c.Command.Name == "watch" {
		r.Next = "If this starts a checkpoint, first run `espresso operator pod checkpoint --wait` for that pod."
	}
	return reportPlan(c, r)
}

// errNoBeacon is returned by the actions that require a beacon node.
var errNoBeacon = errors.New("--beacon is missing: the URL of a beacon node, such as http://127.0.0.1:5052")

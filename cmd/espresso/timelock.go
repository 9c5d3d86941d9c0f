package main

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/app/deployconfig"
	"github.com/espresso-avs/espresso/internal/app/timelock"
	"github.com/espresso-avs/espresso/internal/app/txplan"
	"github.com/espresso-avs/espresso/internal/httpx"
)

const timelockHelp = `The timelock owns EspressoAVS. The proposer proposes a change and can cancel it.
After the delay, which is longer than the slashable window, anyone can execute it.

Describe the change with the same flags in every command, or pass the --id that propose printed.
Several flags form one operation. Every command is safe to run again, and is a dry run unless
--broadcast is given. For a multisig, use --calldata or --safe-file with --account ADDRESS.

  espresso timelock propose --minimum-stake 16 --rpc https://… --deployment deployment.json \
      --ecdsa-keystore keys/proposer.json --broadcast

After a new release, run contracts to see which contracts are outdated.
To upgrade EspressoAVS, run deploy-implementation, then propose --upgrade with the printed address.
To replace the light client, the slasher or another contract, start with deploy-replacement.`

func timelockCommand() *cli.Command {
	chain := []cli.Flag{
		l1RPCFlag(true),
		deploymentFlag(true), jsonFlag(),
	}
	account := slices.Concat(chain, signerFlags(), []cli.Flag{
		&cli.PathFlag{Name: "ecdsa-keystore", Usage: "Keystore `FILE` of the Ethereum account that sends"},
		&cli.PathFlag{Name: "ecdsa-password-file", Usage: "`FILE` with the keystore's password (default: prompt)"},
		dryRunFlag(), broadcastFlag(),
	})
	send := slices.Concat(changeFlags(), account, calldataFlags())
	id := []cli.Flag{&cli.StringFlag{Name: "id", Usage: "`ID` of a scheduled timelock operation, instead of " +
		"repeating the flags that proposed it"}}
	command := func(name, usage string, flags []cli.Flag, act func(*cli.Context, *timelockSession) error) *cli.Command {
		return &cli.Command{Name: name, Usage: usage, Flags: flags, Action: timelockAction(act)}
	}
	return &cli.Command{
		Name: "timelock", Usage: "Propose and execute changes to the AVS", Description: timelockHelp,
		Subcommands: slices.Concat([]*cli.Command{
			command("propose", "Propose a change", send, proposeOperation),
			command("show", "List the pending operations, or show the state of one",
				slices.Concat(id, changeFlags(), chain), showOperations),
			command("cancel", "Cancel a pending operation",
				slices.Concat(id, send), cancelOperation),
			command("execute", "Execute an operation after its delay",
				slices.Concat(id, send), executeOperation),
			contractsCommand(chain),
			command("deploy-implementation",
				"Deploy this release's EspressoAVS implementation for an upgrade",
				account, deployImplementation),
		}, replacementCommands(chain, account), incentiveCommands(chain, account)),
	}
}

// timelockSession holds what the timelock commands share.
type timelockSession struct {
	deployment *deploy.Deployment
	client     *ethclient.Client
	lock       *timelock.Timelock
	changes    timelock.Changes
	account    txplan.Account // It has no address in the commands that only read.
}

func timelockAction(act func(*cli.Context, *timelockSession) error) cli.ActionFunc {
	return withJSONError(func(c *cli.Context) error { return withTimelock(c, act) })
}

func withTimelock(c *cli.Context, act func(*cli.Context, *timelockSession) error) (err error) {
	s := new(timelockSession)
	if s.changes, err = readChanges(c); err != nil {
		return err
	}
	if s.deployment, err = deploy.Load(c.Path("deployment")); err != nil {
		return err
	}
	var wallet enroll.Wallet
	if !slices.Contains([]string{"show", "contracts", "anchor", "incentives"}, c.Command.Name) {
		if wallet, err = openWallet(c, broadcast(c)); err != nil {
			return err
		}
	}
	var warnings []error
	if s.client, warnings, err = enroll.Dial(c.Context, c.StringSlice("rpc"), s.deployment.ChainID); err != nil {
		return err
	}
	defer s.client.Close()
	for _, w := range warnings {
		note(c, "skipping an endpoint: %v\n", w)
	}
	if err := s.deployment.Verify(c.Context, s.client); err != nil {
		return err
	}
	if s.lock, err = timelock.Open(c.Context, s.client, s.deployment); err != nil {
		return err
	}
	if s.account, err = settledAccount(c, s.client, wallet); err != nil {
		return err
	}
	return act(c, s)
}

// operation returns the timelock operation that --id selects, or that the flags of changeFlags describe.
func (s *timelockSession) operation(c *cli.Context) (*timelock.Operation, error) {
	if !c.IsSet("id") {
		return s.lock.Find(c.Context, s.changes)
	}
	id, err := operationID(c, s.changes)
	if err != nil {
		return nil, err
	}
	// Canceling needs only the operation's id, so skip the lookup in the logs, which the provider may have pruned.
	if c.Command.Name == "cancel" {
		op := &timelock.Operation{ID: id, Calls: []timelock.Call{}}
		return op, s.lock.Refresh(c.Context, op)
	}
	return s.lock.ByID(c.Context, id)
}

func proposeOperation(c *cli.Context, s *timelockSession) error {
	return s.advance(c, func(op *timelock.Operation) ([]deploy.Step, error) {
		switch uri := s.changes.MetadataURI; {
		case uri != "" && op.State == timelock.Done:
			note(c, "An earlier operation set this URI. If it has been changed since, add --repeat.\n")
		case uri != "" && op.State == timelock.NotProposed:
			if err := deploy.CheckMetadata(c.Context, httpx.SharedTransport, s.deployment.ChainID, uri); err != nil {
				return nil, err
			}
		}
		for _, strategy := range []common.Address{s.changes.AddStrategy, s.changes.UpdateStrategy} {
			if strategy == (common.Address{}) {
				continue
			}
			if warning := deployconfig.WeightWarning(c.Context, s.client, strategy, s.changes.Weight); warning != "" {
				note(c, "warning: %s\n", warning)
			}
		}
		s.warn(c, op)
		steps, err := s.lock.Propose(c.Context, s.account.Address, s.changes, op)
		if err == nil && len(steps) > 0 {
			err = warnIfSlasherIsOutdated(c, s)
		}
		return steps, err
	})
}

func cancelOperation(c *cli.Context, s *timelockSession) error {
	return s.advance(c, func(op *timelock.Operation) ([]deploy.Step, error) {
		return s.lock.Cancel(c.Context, s.account.Address, op)
	})
}

func executeOperation(c *cli.Context, s *timelockSession) error {
	return s.advance(c, func(op *timelock.Operation) ([]deploy.Step, error) {
		steps, err := s.lock.Execute(op)
		if len(steps) > 0 {
			s.warn(c, op)
			err = s.lock.CheckStillValid(c.Context, op)
		}
		return steps, err
	})
}

// warn prints the side effects of operations to standard error.
func (s *timelockSession) warn(c *cli.Context, list ...*timelock.Operation) {
	for _, op := range list {
		for _, warning := range s.lock.Warnings(c.Context, op) {
			note(c, "warning for operation %s: %s\n", op.ID, warning)
		}
	}
}

// advance plans the next transaction of the selected timelock operation, sends it with --broadcast, and prints the
// resulting state.
func (s *timelockSession) advance(c *cli.Context, plan func(*timelock.Operation) ([]deploy.Step, error)) error {
	op, err := s.operation(c)
	if err != nil {
		return err
	}
	steps, err := plan(op)
	if err != nil {
		return err
	}
	result, err := s.send(c, steps)
	if err != nil {
		return err
	}
	if result.Sent {
		if err := s.lock.Refresh(c.Context, op); err != nil {
			return err
		}
	}
	result.Operation = op
	return s.report(c, result.Steps, result, operationText(op))
}

func deployImplementation(c *cli.Context, s *timelockSession) error {
	at, steps, err := s.lock.Implementation(c.Context, s.account.Address)
	if err != nil {
		return err
	}
	result, err := s.send(c, steps)
	if err != nil {
		return err
	}
	result.Implementation = &at
	return s.report(c, result.Steps, result, fmt.Sprintf("EspressoAVS implementation %s\n", at))
}

// timelockResult is the JSON output of the timelock commands that send.
type timelockResult struct {
	Sent           bool                `json:"sent"`
	Steps          []deploy.Step       `json:"steps"`
	Operation      *timelock.Operation `json:"operation,omitempty"`
	Implementation *common.Address     `json:"implementation,omitempty"`
}

// send simulates the planned transactions, and sends them if --broadcast is given.
func (s *timelockSession) send(c *cli.Context, steps []deploy.Step) (timelockResult, error) {
	result := timelockResult{Sent: broadcast(c) && len(steps) > 0, Steps: append([]deploy.Step{}, steps...)}
	return result, s.account.RunRemaining(c.Context, result.Steps)
}

// report prints the plan of a timelock command. result is its output for --json.
func (s *timelockSession) report(c *cli.Context, steps []deploy.Step, result any, summary string) error {
	r := txplan.Report{
		Chain:   s.client,
		From:    s.account.Address,
		Steps:   txplan.DeploySteps(steps),
		JSON:    result,
		Summary: summary,
		Nothing: "Nothing to do.",
	}
	for i := range r.Steps {
		r.Steps[i].Kind = "timelock"
	}
	return reportPlan(c, r)
}

func showOperations(c *cli.Context, s *timelockSession) error {
	delay, err := s.lock.Delay(c.Context)
	if err != nil {
		return err
	}
	list := make([]*timelock.Operation, 1)
	if c.IsSet("id") || s.changes != (timelock.Changes{}) {
		list[0], err = s.operation(c)
	} else {
		list, err = s.lock.Pending(c.Context)
	}
	if err != nil {
		return err
	}
	s.warn(c, list...)
	if c.Bool("json") {
		return printJSON(c.App.Writer, struct {
			Timelock   common.Address        `json:"timelock"`
			Delay      int64                 `json:"delay_seconds"`
			Operations []*timelock.Operation `json:"operations"`
		}{s.deployment.Timelock, int64(delay / time.Second), list})
	}
	text := fmt.Sprintf("timelock %s, delay %v\n", s.deployment.Timelock, delay)
	for _, op := range list {
		text += operationText(op)
	}
	if len(list) == 0 {
		text += "No operation is pending.\n"
	}
	_, err = io.WriteString(c.App.Writer, text)
	return err
}

func operationText(op *timelock.Operation) string {
	state := map[timelock.State]string{
		timelock.NotProposed: "not proposed",
		timelock.Waiting:     "waiting until " + op.ReadyAt.Format(time.RFC3339),
		timelock.Ready:       "ready to execute",
		timelock.Done:        "done",
	}[op.State]
	b := new(strings.Builder)
	fmt.Fprintf(b, "operation %s: %s\n", op.ID, state)
	for _, call := range op.Calls {
		fmt.Fprintf(b, "  %s\n", call.Text)
	}
	return b.String()
}

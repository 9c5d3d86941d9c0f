package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/big"
	"slices"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

const registerHelp = `Registering takes an Ethereum account and a BLS key (espresso keys new) through what
EigenLayer asks for, in this order:

  1. become an EigenLayer operator                     DelegationManager.registerAsOperator
  2. stake: approve the token and deposit it           StrategyManager.depositIntoStrategy
     (--deposit; left out when others delegate to you)
  3. allocate the stake to operator set 0 of this AVS  AllocationManager.modifyAllocations
     (--magnitude; from then on it can be slashed)
  4. register the BLS key with a proof of possession   KeyRegistrar.registerKey
     (a key can be registered once, ever)
  5. join operator set 0, with your node's address     AllocationManager.registerForOperatorSets
     (--socket)

Operator set 1 is for those who want it: its stake weighs as much, and what an offence costs there
pays those who report it instead of being burnt. After joining set 0 run the command again with
--set 1, and with --strategy, --deposit and --magnitude for that stake; the BLS key and the socket
are those of set 0.

The command looks at the chain and does what is missing, so it can be run again at any time:
interrupted, it goes on; complete, it does nothing. Amounts are targets: --deposit 32 twice deposits
32. Waits (an allocation delay, the window after leaving) are shown in blocks and waited for.

It is a dry run unless --broadcast is given: every step is simulated on the state that the step
before leaves, with its gas; nothing is sent.

A multisig or a hardware wallet needs no keystore here: --calldata --operator 0x… prints target, value
and data of each transaction, and --safe-file writes them for Safe. --web3signer and --kms-key sign
with a key that is elsewhere.

  espresso operator register --rpc https://… --rpc https://… --deployment config-files/deployments/mainnet.json \
      --ecdsa-keystore keys/ethereum.json --bls-keystore keys/bls.json --socket node.example.org:9470 --deposit 32`

// registerCommands are the operator's commands that write to Ethereum, or look there; the node itself never does.
func registerCommands() []*cli.Command {
	return slices.Concat(lifeCommands(), changeCommands(), rightsCommands(),
		[]*cli.Command{withdrawalCommand(), rewardsCommand()})
}

func lifeCommands() []*cli.Command {
	return []*cli.Command{
		{
			Name: "register", Usage: "join the AVS: stake, allocate, register the key; a dry run without --broadcast",
			Aliases: []string{"opt-in"}, Description: registerHelp + "\n\n" + slashableHelp,
			Flags: append(append(chainFlags(), setFlag(), blsFlag(), blsPasswordFlag(),
				&cli.BoolFlag{Name: "replace-key",
					Usage: "give up the operator's other BLS key for good, after it has left the set and the " +
						"deallocation delay is over"},
				&cli.StringFlag{Name: "socket",
					Usage: "where peers reach the node: host:port, or a TCP multiaddr with or without /p2p/<id>"},
				&cli.StringFlag{Name: "deposit", Value: "0",
					Usage: "own stake to reach in the strategy, in whole tokens, e.g. 32 or 0.5"},
				&cli.StringFlag{Name: "magnitude", Value: "1",
					Usage: "share of the stake to allocate to this AVS, above 0 and up to 1; left out, a share that " +
						"is allocated already stays as it is"},
				&cli.UintFlag{Name: "allocation-delay",
					Usage: "blocks until an allocation counts (default: as it is, or 0 for a new operator)"},
				&cli.StringFlag{Name: "metadata-uri",
					Usage: "where the operator describes itself, JSON (default: as it is)"}), sendFlags()...),
			Action: answering(register),
		},
		stakeCommand(), podCommand(),
		{
			Name:  "contest",
			Usage: "say that the operator is there, and so end its ejection; a dry run without --broadcast",
			Description: "Anybody may start the ejection of an operator whose stake is below the minimum, and the " +
				"steward that of one that is not heard of. `espresso operator\n" +
				"status` warns of it. Until the block it names, this command ends it; when the stake is too low, " +
				"raise that first.",
			Flags:  append(chainFlags(), sendFlags()...),
			Action: answering(contest),
		},
		{
			Name: "status", Usage: "what Ethereum says about an operator; needs no password",
			Flags: append(chainFlags(), setFlag(), &cli.StringFlag{Name: "operator",
				Usage: "the operator's address (instead of --ecdsa-keystore)"}),
			Action: answering(status),
		},
		{
			Name: "deregister", Aliases: []string{"opt-out"},
			Usage: "leave the operator sets, or set 1 alone with --set 1; a dry run without --broadcast",
			Description: "The operator is out of the stake table from the next epoch that reads it, and its stake " +
				"stays slashable for EigenLayer's deallocation delay\n" +
				"(100,800 blocks on mainnet). Keep the node's vault: what was signed before still counts. The BLS " +
				"key can be used for a return to this set,\n" +
				"after the delay, and for nothing else. `espresso operator withdrawal` takes the stake out.",
			Flags:  append(append(chainFlags(), setFlag()), sendFlags()...),
			Action: answering(deregister),
		},
	}
}

func chainFlags() []cli.Flag {
	return append([]cli.Flag{
		&cli.StringSliceFlag{Name: "rpc", Required: true,
			Usage: "Ethereum JSON-RPC; give two of different providers, they are compared"},
		deploymentFlag(true),
		&cli.PathFlag{Name: "ecdsa-keystore", Usage: "the operator's Ethereum account"},
		&cli.PathFlag{Name: "ecdsa-password-file", Usage: "its password (default: ask)"},
		&cli.StringFlag{Name: "strategy", Usage: "EigenLayer strategy of the stake (default: the deployment's first)"},
		jsonFlag(),
	}, signerFlags()...)
}

func setFlag() cli.Flag {
	return &cli.UintFlag{Name: "set",
		Usage: "operator set: 0, which everybody joins, or 1 beside it, whose slashed stake pays reporters"}
}

func dryRunFlag() cli.Flag {
	return &cli.BoolFlag{Name: "dry-run", Usage: "only show what would be done (the default; it wins over --broadcast)"}
}

func broadcastFlag() cli.Flag {
	return &cli.BoolFlag{Name: "broadcast", Usage: "send the transactions"}
}

func broadcast(c *cli.Context) bool { return c.Bool("broadcast") && !c.Bool("dry-run") }

// enrolment is what these commands share: a checked chain and the configuration so far.
type enrolment struct {
	client *ethclient.Client
	cfg    enroll.Config
}

func openEnrolment(c *cli.Context) (*enrolment, error) {
	d, err := deploy.Load(c.Path("deployment"))
	if err != nil {
		return nil, err
	}
	notePrivateCore(c, d)
	e := &enrolment{cfg: enroll.Config{Deployment: d, Set: uint32(min(c.Uint("set"), 2))}} // enroll refuses 2
	if e.cfg.MaxFee, err = feeLimit(c); err != nil {
		return nil, err
	}
	if text := c.String("strategy"); text != "" {
		if !common.IsHexAddress(text) {
			return nil, fmt.Errorf("--strategy %q is no address", text)
		}
		e.cfg.Strategy = common.HexToAddress(text)
	}
	client, warnings, err := enroll.Dial(c.Context, c.StringSlice("rpc"), d.ChainID)
	if err != nil {
		return nil, err
	}
	for _, w := range warnings {
		note(c, "left out: %v\n", w)
	}
	if err := d.Verify(c.Context, client); err != nil {
		client.Close()
		return nil, err
	}
	e.client = client
	return e, nil
}

func register(c *cli.Context) error {
	e, err := openEnrolment(c)
	if err != nil {
		return err
	}
	defer e.client.Close()
	if err := e.openOperator(c); err != nil {
		return err
	}
	if e.cfg.Set == 0 {
		if err := e.identity(c); err != nil {
			return err
		}
	}
	for _, name := range []string{"socket", "bls-keystore", "replace-key"} {
		if e.cfg.Set != 0 && c.IsSet(name) {
			note(c, "--%s changes nothing here: it belongs to operator set 0, register without --set for it\n", name)
		}
	}
	if err := e.amounts(c); err != nil {
		return err
	}
	e.cfg.MetadataURI = c.String("metadata-uri")
	op, err := enroll.New(e.client, e.cfg)
	if err != nil {
		return err
	}
	steps, err := op.Run(c.Context, broadcast(c))
	if err != nil {
		return err
	}
	if err := e.report(c, steps, "registered: nothing is missing"); err != nil {
		return err
	}
	if e.cfg.Set == 0 && !c.Bool("json") && (broadcast(c) || len(steps) == 0) {
		sayFirstVote(c, op)
	}
	return nil
}

// sayFirstVote tells who has joined what comes next, and how long it takes.
func sayFirstVote(c *cli.Context, op *enroll.Operator) {
	s, err := op.Status(c.Context)
	if err != nil || s.FirstVote == nil {
		return // the registration stands, and `status` says the rest
	}
	note(c, "\nThe operator votes %s.\nStart its node now, so that it has caught up by then: espresso operator run "+
		"--config …\n`espresso operator status` says at any time how long it takes.\n", s.VotesFrom())
}

// identity is what operator set 0 knows an operator by: the consensus key and the socket.
func (e *enrolment) identity(c *cli.Context) error {
	if c.Path("bls-keystore") == "" || c.String("socket") == "" {
		return errors.New("--bls-keystore and --socket are needed to join operator set 0")
	}
	password, err := askPassword(c, "bls-password-file", "Password of "+c.Path("bls-keystore"), false)
	if err != nil {
		return err
	}
	if e.cfg.BLS, err = keystore.LoadBLS(c.Path("bls-keystore"), password); err != nil {
		return err
	}
	e.cfg.Socket, e.cfg.ReplaceKey = strings.TrimSpace(c.String("socket")), c.Bool("replace-key")
	return checkSocket(c)
}

// checkSocket refuses addresses that no peer can dial: an unreachable operator is registered, counted and useless.
func checkSocket(c *cli.Context) error {
	socket, err := p2p.ParseSocket(c.String("socket"))
	if err == nil {
		err = socket.Dialable()
	}
	switch {
	case err != nil:
		return fmt.Errorf("--socket: %w", err)
	case socket.Loopback():
		note(c, "--socket %s can be reached from this machine only: right for a devnet and for nothing else\n", socket)
	case socket.Private():
		note(c, "--socket %s can be reached from its own private network only: operators elsewhere need a public "+
			"address or name\n", socket)
	}
	return nil
}

// amounts reads --deposit in the unit of the strategy's token, --magnitude as a share and the allocation delay.
func (e *enrolment) amounts(c *cli.Context) error {
	op, err := enroll.New(e.client, e.cfg)
	if err != nil {
		return err
	}
	unit, err := op.Unit(c.Context)
	if err != nil {
		return err
	}
	if e.cfg.Deposit, err = enroll.ParseUnits(c.String("deposit"), unit.Decimals); err != nil {
		return fmt.Errorf("--deposit: %w", err)
	}
	if c.IsSet("magnitude") {
		share, err := enroll.ParseUnits(c.String("magnitude"), 18)
		if err != nil || share.Sign() == 0 || share.Cmp(new(big.Int).SetUint64(enroll.FullMagnitude)) > 0 {
			return fmt.Errorf("--magnitude %q: write a share above 0 and up to 1, e.g. 0.25 for a quarter of the stake",
				c.String("magnitude"))
		}
		e.cfg.Magnitude = share.Uint64()
	}
	delay := c.Uint("allocation-delay")
	if delay > 1<<31 {
		return fmt.Errorf("--allocation-delay of %d blocks is longer than a lifetime", delay)
	}
	e.cfg.AllocationDelay, e.cfg.ChangeDelay = uint32(delay), c.IsSet("allocation-delay")
	return nil
}

func deregister(c *cli.Context) error {
	return carryOut(c, func(op *enroll.Operator, ctx context.Context, send bool) ([]enroll.Step, error) {
		steps, err := op.Deregister(ctx, send)
		if err != nil || len(steps) == 0 {
			return steps, err
		}
		if s, err := op.Status(ctx); err == nil {
			note(c, "After leaving, the stake can be slashed for %s: keep the vault as it is until then.\n"+
				"`espresso operator status` counts down.\n", s.Leaving())
		}
		return steps, nil
	}, "not a member of the operator set: nothing to leave")
}

func contest(c *cli.Context) error {
	return carryOut(c, (*enroll.Operator).Contest, "nobody wants this operator out: nothing to contest")
}

// carryOut does one deed that needs the operator's Ethereum account alone. Each of prepare completes the configuration.
func carryOut(c *cli.Context,
	deed func(*enroll.Operator, context.Context, bool) ([]enroll.Step, error), nothing string,
	prepare ...func(*enrolment) error) error {
	e, err := openEnrolment(c)
	if err != nil {
		return err
	}
	defer e.client.Close()
	if err := e.openOperator(c); err != nil {
		return err
	}
	for _, p := range prepare {
		if err := p(e); err != nil {
			return err
		}
	}
	op, err := enroll.New(e.client, e.cfg)
	if err != nil {
		return err
	}
	steps, err := deed(op, c.Context, broadcast(c))
	if err != nil {
		return err
	}
	return e.report(c, steps, nothing)
}

// note tells progress; nothing depends on its being read.
func note(c *cli.Context, text string, a ...any) { _, _ = fmt.Fprintf(c.App.ErrWriter, text, a...) }

// observer shows progress on stderr while transactions are sent.
func observer(c *cli.Context) func(enroll.Event) {
	return func(e enroll.Event) {
		switch e.State {
		case enroll.Sending:
			note(c, "%-16s %s …\n", e.Step.Kind, e.Step.Text)
		case enroll.Waiting:
			if e.Remaining > 0 {
				note(c, "%-16s %d blocks remain%s, %s\n", e.Step.Kind, e.Remaining,
					aboutSeconds(uint64(e.Left/time.Second)), e.Step.Text)
			} else {
				note(c, "%-16s %s\n", e.Step.Kind, e.Step.Text)
			}
		case enroll.Done:
			if e.Step.Tx != nil {
				note(c, "%-16s done in block %d with %d gas, %s\n", e.Step.Kind, e.Step.Block, e.Step.GasUsed,
					e.Step.Tx)
			}
		}
	}
}

// enrolmentReport is the JSON form of a dry run or of what was done.
type enrolmentReport struct {
	Sent  bool          `json:"sent"`
	Steps []enroll.Step `json:"steps"`
}

func (e *enrolment) report(c *cli.Context, steps []enroll.Step, nothing string) error {
	if printsCalldata(c) {
		return e.calldata(steps).report(c, nothing)
	}
	if c.Bool("json") {
		return printJSON(c.App.Writer, enrolmentReport{Sent: broadcast(c), Steps: append([]enroll.Step{}, steps...)})
	}
	text := nothing + "\n"
	switch {
	case len(steps) > 0 && broadcast(c):
		text = fmt.Sprintf("done: %d steps\n", len(steps))
	case len(steps) > 0:
		text = planText(c.Context, e.client, steps) + "\nNothing was sent. Add --broadcast to do it.\n"
	}
	_, err := io.WriteString(c.App.Writer, text)
	return err
}

// notSimulatedWarning follows a plan that has steps after a wait, or whose Ethereum node cannot simulate.
const notSimulatedWarning = "Steps marked \"about\" were not simulated, so they may fail. Their gas is typical for " +
	"the Osaka rules, and is about three times as high under Amsterdam.\n"

func planText(ctx context.Context, client *ethclient.Client, steps []enroll.Step) string {
	b, total, warning := new(strings.Builder), uint64(0), ""
	for i, s := range steps {
		fmt.Fprintf(b, "%d. %s\n", i+1, s.Text)
		switch {
		case s.Kind == enroll.Wait && s.Until > 0:
			fmt.Fprintf(b, "   wait: %d blocks, until block %d%s\n", s.Blocks, s.Until, aboutSeconds(s.Seconds))
		case s.Kind == enroll.Wait:
			fmt.Fprintf(b, "   wait: %d blocks from then on%s\n", s.Blocks, aboutSeconds(s.Seconds))
		case s.Simulated:
			fmt.Fprintf(b, "   gas: %d (simulated)  to: %s\n", s.Gas, s.To)
		default:
			fmt.Fprintf(b, "   gas: about %d  to: %s\n", s.Gas, s.To)
			warning = notSimulatedWarning
		}
		total += s.Gas
	}
	fmt.Fprintf(b, "\ntotal gas: %d", total)
	if price, err := client.SuggestGasPrice(ctx); err == nil {
		fmt.Fprintf(b, ", now %s ETH", enroll.FormatUnits(new(big.Int).Mul(price, new(big.Int).SetUint64(total)), 18))
	}
	return b.String() + "\n" + warning
}

// unitOf is how the token of a strategy is counted.
func (e *enrolment) unitOf(c *cli.Context, strategy common.Address) (enroll.Unit, error) {
	cfg := e.cfg
	cfg.Strategy = strategy
	op, err := enroll.New(e.client, cfg)
	if err != nil {
		return enroll.Unit{}, err
	}
	return op.Unit(c.Context)
}

func status(c *cli.Context) error {
	e, err := openEnrolment(c)
	if err != nil {
		return err
	}
	defer e.client.Close()
	if err := e.openOperator(c); err != nil {
		return err
	}
	op, err := enroll.New(e.client, e.cfg)
	if err != nil {
		return err
	}
	s, err := op.Status(c.Context)
	if err != nil {
		return err
	}
	if c.Bool("json") {
		return printJSON(c.App.Writer, s)
	}
	_, err = io.WriteString(c.App.Writer, s.String())
	return err
}

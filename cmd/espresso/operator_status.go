package main

import (
	"fmt"
	"io"
	"math/big"
	"regexp"
	"slices"
	"strings"

	"github.com/ethereum/go-ethereum/common"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/pod"
	"github.com/espresso-avs/espresso/internal/app/overview"
	"github.com/espresso-avs/espresso/internal/eth/position"
	"github.com/espresso-avs/espresso/internal/eth/position/nextsteps"
)

func statusCommand() *cli.Command {
	return &cli.Command{
		Name: "status", Usage: "Show whether an operator votes, where its stake is, and the remaining steps",
		Description: "The output ends with every step that remains until the operator votes, with its command and " +
			"date. After the operator has left or was ejected, the steps lead to the return of its tokens instead.",
		Flags: append(chainFlags(), setFlag(), operatorFlag(),
			beaconFlag("to find validators that are not restaked, if the steps depend on them"),
			&cli.StringFlag{Name: "goal", Usage: "`GOAL` of the listed steps: vote or withdraw (default: withdraw " +
				"after leaving, otherwise vote)"}),
		Action: withJSONError(status),
	}
}

func status(c *cli.Context) error {
	goal := nextsteps.Goal(strings.ToLower(c.String("goal")))
	if goal != "" && goal != nextsteps.Vote && goal != nextsteps.Withdraw {
		return fmt.Errorf("invalid --goal %q: expected vote or withdraw", c.String("goal"))
	}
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
	// A beacon state is large, so an operator that votes does not download it.
	if p := s.Position; p.Pod != nil && c.String("beacon") != "" &&
		(goal == nextsteps.Withdraw || p.WeightGwei < p.Required()) {
		if err := e.findUnrestaked(c, p); err != nil {
			note(c, "warning: validators that are not restaked are not shown: %v\n", err)
		}
	}
	view := overview.Read(c.Context, s, e.cfg.Deployment, c.StringSlice("rpc"), operatorConfig(c),
		nextsteps.Options{Goal: goal, Flags: suggestedFlags(c, s.Position.Operator)})
	if c.Bool("json") {
		return printJSON(c.App.Writer, view)
	}
	text := view.String()
	hasCommand := func(s nextsteps.Step) bool { return s.Command != "" }
	if !configuresSender(c, s.Position.Operator) && slices.ContainsFunc(view.Steps, hasCommand) {
		text += "\nRun these commands on the machine with the operator's Ethereum key, and add --deployment, " +
			"--l1-rpc and --ecdsa-keystore.\nTo join, `register` also needs --proof with the node's proof.json.\n"
	}
	_, err = io.WriteString(c.App.Writer, text)
	return err
}

// findUnrestaked adds the validators that withdraw to the position's pod but are not restaked.
func (e *operatorSession) findUnrestaked(c *cli.Context, p *position.Position) error {
	node, err := beaconchain.NewNode(c.String("beacon"), stateProgress(c))
	if err != nil {
		return err
	}
	eigenPod, err := pod.Open(c.Context, e.client, pod.Config{Deployment: e.cfg.Deployment, Owner: p.Operator})
	if err != nil {
		return err
	}
	idle, exiting, err := eigenPod.Unrestaked(c.Context, node)
	if err != nil {
		return err
	}
	wei := func(gwei uint64) position.Amount {
		return position.Amount{Int: new(big.Int).Mul(new(big.Int).SetUint64(gwei), big.NewInt(1e9))}
	}
	p.Pod.Unrestaked = &position.Unrestaked{Idle: wei(idle), Exiting: wei(exiting)}
	return nil
}

// configuresSender reports whether the configuration that the command has read has the operator's Ethereum key.
func configuresSender(c *cli.Context, operator common.Address) bool {
	cfg := operatorConfig(c)
	if cfg == nil || cfg.Account.Keystore == "" {
		return false
	}
	if cfg.Account.Address != "" {
		return common.HexToAddress(cfg.Account.Address) == operator
	}
	return !c.IsSet("operator") && c.Path("ecdsa-keystore") == cfg.Account.Keystore
}

// suggestedFlags returns the flags with which a suggested command acts on the same operator. Without them, it could
// act on the operator of a different configuration.
func suggestedFlags(c *cli.Context, operator common.Address) string {
	if !configuresSender(c, operator) {
		return " --account " + operator.Hex()
	}
	path := c.Path("config")
	if path == "" {
		return ""
	}
	if !plainWord.MatchString(path) {
		path = "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
	}
	return " --config " + path
}

// plainWord matches text that a shell passes on unchanged.
var plainWord = regexp.MustCompile(`^[\w./:@%+=,-]+$`)

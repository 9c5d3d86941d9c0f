package main

import (
	"bufio"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/internal/app/onboard"
	"github.com/espresso-avs/espresso/internal/configfile/parse"
)

// initQuestion is a flag that `operator init` requires, and prompts for.
type initQuestion struct {
	flag, label string
	check       textCheck
	hint        func() string // If it is not nil, it returns text to print before the question.
}

// initQuestions returns the questions in order. A check may rely on the answers before it.
func initQuestions(c *cli.Context) []initQuestion {
	questions := []initQuestion{
		{flag: "deployment", label: "Path of the network's deployment file", check: func(text string) (string, error) {
			path, err := parse.Path(text)
			if err == nil {
				_, err = deploy.Load(path)
			}
			return path, err
		}},
		{flag: "rpc", label: "Ethereum JSON-RPC URLs, separated by commas", check: trimmed(func(text string) error {
			return onboard.CheckEndpoints(c.Context, c.Path("deployment"), strings.Split(text, ","))
		})},
		socketQuestion(c),
		{flag: "operator", label: "Address of the operator's Ethereum account", check: trimmed(onboard.CheckOperator)},
	}
	return slices.DeleteFunc(questions, func(q initQuestion) bool {
		return q.flag == "operator" && c.IsSet("ecdsa-keystore")
	})
}

// socketQuestion returns the question for the socket. It offers the answer "none" if the network allows that.
func socketQuestion(c *cli.Context) initQuestion {
	checkNone := func() (warning string, _ error) {
		d, err := deploy.Load(c.Path("deployment"))
		if err != nil {
			return "", err
		}
		return onboard.CheckNoSocket(c.Context, d, c.StringSlice("rpc"))
	}
	return initQuestion{
		flag:  "socket",
		label: "Public HOST:PORT of this machine, such as node.example.org:9470",
		check: trimmed(func(text string) error {
			if text == enroll.NoSocket {
				_, err := checkNone()
				return err
			}
			return onboard.CheckSocket(text)
		}),
		hint: func() string {
			warning, err := checkNone()
			if err != nil {
				return ""
			}
			if warning != "" {
				warning = "warning: " + warning + "\n"
			}
			return "This network has selected hubs. Answer \"none\" to run without an open port. With an address, " +
				"the node\ncan be drawn as a hub, which needs more bandwidth (docs/operators/requirements.md).\n" +
				warning
		},
	}
}

// promptForMissingFlags sets the required flags that are missing to answers from the terminal. It returns an error if
// a flag is missing and terminal is nil.
func promptForMissingFlags(c *cli.Context, terminal *bufio.Reader) error {
	questions := initQuestions(c)
	missing := slices.DeleteFunc(slices.Clone(questions), func(q initQuestion) bool { return c.IsSet(q.flag) })
	if len(missing) == 0 {
		return nil
	}
	if terminal == nil {
		return missing[0].missing()
	}
	for _, q := range questions {
		var err error
		if c.IsSet(q.flag) {
			err = q.checkFlag(c)
		} else {
			err = q.prompt(c, terminal)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

func (q initQuestion) missing() error { return fmt.Errorf("--%s is missing (%s)", q.flag, q.label) }

// checkFlag checks a flag that was given, so that its error does not reject the answers to later questions.
func (q initQuestion) checkFlag(c *cli.Context) error {
	text := c.String(q.flag)
	if repeats(flagOf(c.Command, "--"+q.flag)) {
		text = strings.Join(c.StringSlice(q.flag), ",")
	}
	if _, err := q.check(text); err != nil {
		return fmt.Errorf("--%s: %w", q.flag, err)
	}
	return nil
}

// prompt repeats the question until the answer is valid, the input ends or the command is interrupted.
func (q initQuestion) prompt(c *cli.Context, terminal *bufio.Reader) error {
	if q.hint != nil {
		note(c, "%s", q.hint())
	}
	for {
		note(c, "%s: ", q.label)
		line, err := readInitAnswer(c, terminal)
		if err != nil {
			return errors.Join(c.Context.Err(), q.missing())
		}
		if line == "" {
			continue
		}
		value, err := q.check(line)
		if err == nil {
			return c.Set(q.flag, value)
		}
		note(c, "%v\nTry again, or press Ctrl-C to stop.\n", err)
	}
}

// readInitAnswer returns the next line from the terminal, without surrounding spaces.
func readInitAnswer(c *cli.Context, terminal *bufio.Reader) (string, error) {
	var line string
	done := make(chan error, 1)
	go func() { // A read cannot be interrupted, so this goroutine may outlive the call.
		var err error
		line, err = terminal.ReadString('\n')
		done <- err
	}()
	select {
	case <-c.Context.Done():
		return "", c.Context.Err()
	case err := <-done:
		return strings.TrimSpace(line), err
	}
}

// applyOperatorVariables sets omitted flags from the environment variables, which the node will also read.
func applyOperatorVariables(c *cli.Context) error {
	cfg, err := onboard.ReadVariables()
	if cfg == nil {
		return err
	}
	note(c, "Using the ESPRESSO_OPERATOR_* variables. As long as they are set, they override operator.yaml.\n")
	values := map[string]string{
		"deployment": cfg.Deployment,
		"socket":     cfg.P2P.Socket,
		"api-listen": cfg.API.Listen,
		"beacon":     cfg.Account.Beacon,
	}
	if len(cfg.L1RPC) > 0 {
		values["rpc"] = cli.NewStringSlice(cfg.L1RPC...).Serialize()
	}
	if !c.IsSet("operator") && !c.IsSet("ecdsa-keystore") {
		values["operator"] = cfg.Account.Address
		values["ecdsa-keystore"], values["ecdsa-password-file"] = cfg.Account.Keystore, cfg.Account.PasswordFile
	}
	for name, value := range values {
		if value != "" && !c.IsSet(name) {
			err = errors.Join(err, c.Set(name, value))
		}
	}
	return err
}

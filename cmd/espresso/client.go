package main

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/url"
	"os"
	"strings"
	"time"

	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// clientCommand is the rollup developer's side: submit, read, follow, verify.
func clientCommand() *cli.Command {
	return &cli.Command{
		Name:  "client",
		Usage: "submit transactions, read blocks, follow a namespace, verify it against the stake table",
		Subcommands: []*cli.Command{
			clientSubmitCommand(), clientGetCommand(), clientWatchCommand(), clientVerifyCommand(),
			clientTableCommand(), clientFinalCommand(), clientRandomnessCommand(),
		},
	}
}

func nodeFlags(more ...cli.Flag) []cli.Flag {
	return append([]cli.Flag{
		&cli.StringSliceFlag{Name: "url",
			Usage: "API of an operator; give it again for more, the next is asked when one is wrong or down",
			Value: cli.NewStringSlice("http://127.0.0.1:8770")},
		&cli.DurationFlag{Name: "timeout", Usage: "for one answer of one node", Value: 10 * time.Second},
		&cli.BoolFlag{Name: "json", Usage: "machine-readable output"},
	}, more...)
}

// clientRefused ends with exit code 1: the input or what a node said is wrong. Everything else that fails ends with 2.
func clientRefused(format string, args ...any) error {
	return cli.Exit(fmt.Errorf(format, args...), exitRefused)
}

// clientExit sorts an error of the client: what was refused or not proven is 1, what could not be done is 2.
func clientExit(err error) error {
	var answer *client.Error
	var coded cli.ExitCoder
	switch {
	case err == nil, errors.As(err, &coded):
		return err
	case errors.Is(err, client.ErrProof), errors.Is(err, client.ErrNotYetKnown), errors.Is(err, client.ErrTable),
		errors.Is(err, client.ErrNoBeacon), errors.Is(err, schema.ErrForm),
		errors.As(err, &answer) && answer.Status < 500:
		return cli.Exit(err, exitRefused)
	default:
		return cli.Exit(err, exitBroken)
	}
}

func dialNodes(c *cli.Context) (*client.Client, error) {
	node, err := client.New(c.StringSlice("url"), client.WithTimeout(c.Duration("timeout")),
		// a closed terminal is no reason to stop
		client.WithNotice(func(err error) { _, _ = fmt.Fprintln(c.App.ErrWriter, err) }))
	if err != nil {
		return nil, clientRefused("--url: %w", err)
	}
	return node, nil
}

// showClient prints v as JSON with --json, else the line.
func showClient(c *cli.Context, v any, format string, args ...any) error {
	if !c.Bool("json") {
		_, err := fmt.Fprintf(c.App.Writer, format+"\n", args...)
		return err
	}
	return json.NewEncoder(c.App.Writer).Encode(v)
}

func clientSubmitCommand() *cli.Command {
	return &cli.Command{
		Name:  "submit",
		Usage: "hand a transaction over and print its hash",
		UsageText: "espresso client submit --namespace 42 (--payload 0x68656c6c6f | --text hello | --file path) " +
			"[--wait 10s]",
		Flags: nodeFlags(
			&cli.Uint64Flag{Name: "namespace", Usage: "the rollup's id", Required: true},
			&cli.StringFlag{Name: "payload", Usage: "transaction as 0x-prefixed hex"},
			&cli.StringFlag{Name: "text", Usage: "transaction as text"},
			&cli.StringFlag{Name: "file", Usage: "file with the transaction's bytes; - is standard input"},
			&cli.DurationFlag{Name: "wait", Usage: "wait so long for the decision and print its height"},
		),
		Action: clientSubmit,
	}
}

func clientSubmit(c *cli.Context) error {
	data, err := transactionData(c)
	if err != nil {
		return err
	}
	node, err := dialNodes(c)
	if err != nil {
		return err
	}
	hash, err := node.Submit(c.Context, types.NamespaceID(c.Uint64("namespace")), data)
	if err != nil {
		return clientExit(err)
	}
	out := struct {
		Hash   schema.TxHash `json:"hash"`
		Height *uint64       `json:"height,omitempty"`
	}{Hash: schema.TxHash(hash)}
	if c.Duration("wait") == 0 {
		return showClient(c, out, "%s", out.Hash)
	}
	found, err := node.Decided(c.Context, hash, c.Duration("wait"))
	if err != nil {
		return clientExit(fmt.Errorf("%s was submitted and not seen decided: %w", out.Hash, err))
	}
	out.Height = &found.BlockHeight
	return showClient(c, out, "%s height %d", out.Hash, found.BlockHeight)
}

func transactionData(c *cli.Context) ([]byte, error) {
	given := 0
	for _, f := range []string{"payload", "text", "file"} {
		if c.IsSet(f) {
			given++
		}
	}
	if given != 1 {
		return nil, clientRefused("give exactly one of --payload, --text and --file")
	}
	switch {
	case c.IsSet("text"):
		return []byte(c.String("text")), nil
	case c.IsSet("payload"):
		digits, ok := strings.CutPrefix(c.String("payload"), "0x")
		data, err := hex.DecodeString(digits)
		if !ok || err != nil {
			return nil, clientRefused("--payload: want 0x and hex digits; use --text for text")
		}
		return data, nil
	case c.String("file") == "-":
		return io.ReadAll(c.App.Reader)
	default:
		data, err := os.ReadFile(c.String("file"))
		if err != nil {
			return nil, clientRefused("--file: %w", err)
		}
		return data, nil
	}
}

func clientGetCommand() *cli.Command {
	return &cli.Command{
		Name:  "get",
		Usage: "print what a node says, unverified, as JSON",
		UsageText: "espresso client get height | status | limits | evidence\n" +
			"espresso client get header|block|leaf|payload|checkpoint HEIGHT      (checkpoint latest)\n" +
			"espresso client get namespace HEIGHT NAMESPACE\n" +
			"espresso client get tx TX~…\n" +
			"espresso client get table [EPOCH]",
		ArgsUsage: "WHAT",
		Flags:     nodeFlags(),
		Action:    clientGet,
	}
}

func clientGet(c *cli.Context) error {
	path, err := pathOf(c.Args().Slice())
	if err != nil {
		return err
	}
	node, err := dialNodes(c)
	if err != nil {
		return err
	}
	var raw json.RawMessage
	if err := node.Get(c.Context, path, &raw); err != nil {
		return clientExit(err)
	}
	if !c.Bool("json") {
		var pretty bytes.Buffer
		if err := json.Indent(&pretty, raw, "", "  "); err != nil {
			return clientExit(err)
		}
		raw = pretty.Bytes()
	}
	_, err = fmt.Fprintln(c.App.Writer, string(raw))
	return err
}

// pathOf turns the words behind "get" into a path of the API. The node checks the rest.
func pathOf(words []string) (string, error) {
	if len(words) == 0 {
		return "", clientRefused("say what to get; see espresso client get --help")
	}
	for i, w := range words {
		words[i] = url.PathEscape(w)
	}
	const av = "/v0/availability/"
	switch fmt.Sprint(words[0], " ", len(words)-1) { // what, and how many words follow
	case "height 0":
		return "/v0/status/block-height", nil
	case "status 0":
		return "/v0/status", nil
	case "limits 0":
		return av + "limits", nil
	case "evidence 0":
		return "/v0/evidence", nil
	case "header 1", "block 1", "leaf 1", "payload 1":
		return av + words[0] + "/" + words[1], nil
	case "checkpoint 1":
		return "/v0/checkpoint/" + words[1], nil
	case "namespace 2":
		return av + "block/" + words[1] + "/namespace/" + words[2], nil
	case "tx 1":
		return av + "transaction/hash/" + words[1], nil
	case "table 0":
		return "/v0/node/stake-table/current", nil
	case "table 1":
		return "/v0/node/stake-table/" + words[1], nil
	default:
		return "", clientRefused("nothing to get by %q; see espresso client get --help", strings.Join(words, " "))
	}
}

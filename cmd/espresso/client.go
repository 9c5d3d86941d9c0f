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

const clientHelp = `These commands use the API of an operator or a full node, by default the devnet's. Commands that
verify need a trusted stake table: pass --deployment and --rpc, or --table.

  espresso client submit --namespace 42 --text hello --wait 10s
  espresso client watch --namespace 42
  espresso client verify --tx TX~… --deployment deployment.json --rpc http://127.0.0.1:8545`

// clientCommand returns the commands with which rollup developers submit, read and verify transactions.
func clientCommand() *cli.Command {
	return &cli.Command{
		Name:        "client",
		Usage:       "Submit transactions, and read and verify blocks",
		Description: clientHelp,
		Subcommands: []*cli.Command{
			clientSubmitCommand(), clientGetCommand(), clientWatchCommand(), clientVerifyCommand(),
			clientTableCommand(), clientFinalCommand(), clientRandomnessCommand(), clientOffersCommand(),
		},
	}
}

func nodeFlags(more ...cli.Flag) []cli.Flag {
	return append([]cli.Flag{
		&cli.StringSliceFlag{Name: "url",
			Usage: "`URL` of a node's API; repeat the flag to fail over if a node is faulty or offline",
			Value: cli.NewStringSlice("http://127.0.0.1:8770")},
		&cli.DurationFlag{Name: "timeout", Usage: "Timeout for each request to a node", Value: 10 * time.Second},
		jsonFlag(),
	}, more...)
}

// clientRefused returns an error with exit code 1, for invalid input or an invalid response from a node.
func clientRefused(format string, args ...any) error {
	return cli.Exit(fmt.Errorf(format, args...), exitRejected)
}

// clientExit assigns an exit code to a client error: 1 if a request was rejected or could not be proven, and 2 for any
// other failure.
func clientExit(err error) error {
	var answer *client.Error
	var coded cli.ExitCoder
	switch {
	case err == nil, errors.As(err, &coded):
		return err
	case errors.Is(err, client.ErrProof), errors.Is(err, client.ErrNotYetKnown), errors.Is(err, client.ErrTable),
		errors.Is(err, client.ErrNoBeacon), errors.Is(err, schema.ErrForm),
		errors.As(err, &answer) && answer.Status < 500:
		return cli.Exit(err, exitRejected)
	default:
		return cli.Exit(err, exitRuntimeError)
	}
}

func dialNodes(c *cli.Context) (*client.Client, error) { return dialURLs(c, c.StringSlice("url")) }

func dialURLs(c *cli.Context, urls []string, options ...client.Option) (*client.Client, error) {
	node, err := client.New(urls, append(options, client.WithTimeout(c.Duration("timeout")),
		// A failure to print a notice is no reason to stop the request.
		client.WithNotice(func(err error) { _, _ = fmt.Fprintln(c.App.ErrWriter, err) }))...)
	if err != nil {
		return nil, clientRefused("--url: %w", err)
	}
	return node, nil
}

// showClient prints v as JSON if --json is given, and otherwise prints the formatted line.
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
		Usage: "Submit a transaction and print its hash",
		UsageText: "espresso client submit --namespace 42 (--payload 0x6869 | --text hi | --file PATH) [--wait 10s]\n" +
			"espresso client submit --namespace 42 --text hi --encrypt (--deployment FILE --rpc URL | --table FILE)",
		Flags: nodeFlags(append([]cli.Flag{
			&cli.Uint64Flag{Name: "namespace", Usage: "Namespace `ID` of the rollup", Required: true},
			&cli.StringFlag{Name: "payload", Usage: "Transaction as 0x-prefixed `HEX`"},
			&cli.StringFlag{Name: "text", Usage: "Transaction as `TEXT`"},
			&cli.StringFlag{Name: "file", Usage: "`FILE` with the transaction's bytes; - reads standard input"},
			&cli.DurationFlag{Name: "wait", Usage: "Wait up to this long until the transaction is decided, and print " +
				"its height; with --encrypt, also until it is decrypted"},
			blobFlag(),
		}, append(encryptFlags(), reservationFlags()...)...)...),
		Action: clientSubmit,
	}
}

func clientSubmit(c *cli.Context) error {
	data, err := transactionData(c)
	if err != nil {
		return err
	}
	if err := checkBlobFlags(c, data); err != nil {
		return err
	}
	return withSubmitter(c, func(node *client.Client) error { return submitData(c, node, data) })
}

func submitData(c *cli.Context, node *client.Client, data []byte) error {
	if c.Bool("blob") {
		return clientSubmitBlob(c, node, data)
	}
	if c.Bool("encrypt") {
		return clientSubmitEncrypted(c, node, data)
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
		return clientExit(fmt.Errorf("transaction %s was submitted, but was not seen in a decided block: %w", out.Hash,
			err))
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
		return nil, clientRefused("pass exactly one of --payload, --text and --file")
	}
	switch {
	case c.IsSet("text"):
		return []byte(c.String("text")), nil
	case c.IsSet("payload"):
		digits, ok := strings.CutPrefix(c.String("payload"), "0x")
		data, err := hex.DecodeString(digits)
		if !ok || err != nil {
			return nil, clientRefused("--payload must be 0x followed by hex digits; use --text for text")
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
		Usage: "Print a node's response as JSON, without verifying it",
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

// pathOf returns the API path for the arguments of `client get`. The node validates the heights and hashes.
func pathOf(words []string) (string, error) {
	if len(words) == 0 {
		return "", clientRefused("missing argument: name the resource to get; see espresso client get --help")
	}
	for i, w := range words {
		words[i] = url.PathEscape(w)
	}
	const av = "/v0/availability/"
	switch fmt.Sprint(words[0], " ", len(words)-1) { // The resource, and the number of arguments after it.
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
		return "", clientRefused("unknown resource or wrong number of arguments: %q; see espresso client get --help",
			strings.Join(words, " "))
	}
}

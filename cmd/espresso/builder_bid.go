package main

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/market"
	"github.com/espresso-avs/espresso/client/bundles"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/fees"
	"github.com/espresso-avs/espresso/internal/app/txplan"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

const bidHelp = `Sends transactions to a builder as one bundle, and pays for them with a voucher. The bid is only
charged if the builder gets the bundle included. Otherwise it remains your credit with that builder. First make a
deposit with "espresso vouchers deposit". Without --broadcast, the command only prints the bid.

Each argument is a transaction: a namespace, a colon, and then text or 0x-prefixed hex. Use --text if your text starts
with 0x.

Running the command again places a second bid. Only one of them is charged, and the other remains your credit.

  espresso builder bid --url http://127.0.0.1:8800 --deployment deployment.json \
    --ecdsa-keystore keys/me.json --price 20 --broadcast --wait 1m 101:sell 102:0xb0b1`

// bidCommands returns the subcommands of `espresso builder` that submitters use.
func bidCommands() []*cli.Command {
	url := &cli.StringFlag{Name: "url", Value: "http://127.0.0.1:8800", Usage: "`URL` of the builder"}
	return []*cli.Command{
		{Name: "prices", Usage: "Show each operator's price for data, and the bid that covers it",
			Flags: []cli.Flag{url, jsonFlag()}, Action: withBuilder(showPrices)},
		{Name: "bid", Usage: "Pay a builder to get a bundle of transactions included", Description: bidHelp,
			ArgsUsage: "NAMESPACE:DATA...", Action: withBuilder(bidForBundle), Flags: []cli.Flag{
				url, deploymentFlag(true),
				&cli.PathFlag{Name: "ecdsa-keystore", Required: true,
					Usage: "Keystore `FILE` of the account that pays"},
				&cli.PathFlag{Name: "ecdsa-password-file",
					Usage: "`FILE` with the keystore's password (default: prompt)"},
				&cli.PathFlag{Name: "voucher-dir",
					Usage: "`DIR` that records your vouchers (default: espresso-vouchers next to the keystore)"},
				&cli.Uint64Flag{Name: "price", Required: true, Usage: "Bid for each KiB of the bundle, in `GWEI`"},
				&cli.Uint64Flag{Name: "blocks", Value: 100,
					Usage: "Let the bundle expire after `N` blocks, at most 1000"},
				&cli.BoolFlag{Name: "text", Usage: "Treat all data as text, even if it starts with 0x"},
				&cli.BoolFlag{Name: "broadcast",
					Usage: "Sign the voucher and send the bundle; without this flag, the command is a dry run"},
				dryRunFlag(),
				&cli.DurationFlag{Name: "wait", Usage: "Wait this long for the bundle, and fail unless it is included"},
				jsonFlag(),
			}},
		{Name: "status", Usage: "Show whether a bundle is pending, included or expired", ArgsUsage: "ID",
			Flags: []cli.Flag{url, jsonFlag()}, Action: withBuilder(showBundle)},
	}
}

func withBuilder(act func(*cli.Context, *bundles.Client) error) cli.ActionFunc {
	return withExitCode(func(c *cli.Context) error {
		builder, err := bundles.New(bundles.Config{URL: c.String("url")})
		if err != nil {
			return fmt.Errorf("--url: %w", err)
		}
		return act(c, builder)
	})
}

func printBuilderResult(c *cli.Context, result any, text string) error {
	if c.Bool("json") {
		return printJSON(c.App.Writer, result)
	}
	_, err := io.WriteString(c.App.Writer, text)
	return err
}

func showPrices(c *cli.Context, builder *bundles.Client) error {
	prices, err := builder.Prices(c.Context)
	if err != nil {
		return err
	}
	var text strings.Builder
	for _, l := range prices.Leaders {
		fmt.Fprintf(&text, "operator %s charges %d gwei per KiB; bid at least %d\n", l.Operator, l.GweiPerKiB,
			l.BidGweiPerKiB)
	}
	if len(prices.Leaders) == 0 {
		text.WriteString("No operator has requested an offer from this builder in the last hour.\n")
	}
	return printBuilderResult(c, prices, text.String())
}

func showBundle(c *cli.Context, builder *bundles.Client) error {
	var id types.Hash
	if err := id.UnmarshalText([]byte(c.Args().First())); err != nil || c.NArg() != 1 {
		return errors.New("pass one bundle ID, which is 0x and 64 hex digits")
	}
	status, err := builder.Status(c.Context, id)
	if err != nil {
		return err
	}
	return printBuilderResult(c, status, describeBundle(status))
}

func describeBundle(s bundles.Status) string {
	if s.State == bundles.Included {
		return fmt.Sprintf("included in block %d, for %d gwei\n", s.Height, s.ChargedGwei)
	}
	return fmt.Sprintf("%s; the bid of %d gwei has not been charged\n", s.State, s.BidGwei)
}

// bidResult is the JSON output of `builder bid`.
type bidResult struct {
	Sent    bool            `json:"sent"`
	Size    int             `json:"size"` // The bytes that the bundle takes in a block.
	BidGwei uint64          `json:"bid_gwei"`
	Leaders int             `json:"leaders"` // The number of operators whose price the bid covers.
	ID      *types.Hash     `json:"id,omitempty"`
	Status  *bundles.Status `json:"status,omitempty"` // It is only set with --wait.
}

// bundleArguments parses the transactions on the command line, and returns them with their size in a payload.
func bundleArguments(c *cli.Context) (txs []payload.Transaction, size int, err error) {
	for i, argument := range c.Args().Slice() {
		number, data, found := strings.Cut(argument, ":")
		ns, err := strconv.ParseUint(number, 10, 64)
		if err != nil || !found {
			return nil, 0, fmt.Errorf("transaction %d must start with a namespace and a colon, such as 42:hello", i+1)
		}
		tx := payload.Transaction{Namespace: types.NamespaceID(ns), Data: []byte(data)}
		if strings.HasPrefix(data, "0x") && !c.Bool("text") {
			if tx.Data, err = hexutil.Decode(data); err != nil {
				return nil, 0, fmt.Errorf("transaction %d is not valid hex; add --text to send it as text: %w", i+1,
					err)
			}
		}
		txs, size = append(txs, tx), size+tx.Size()
	}
	if len(txs) == 0 {
		return nil, 0, errors.New("pass at least one transaction, such as 42:hello")
	}
	return txs, size, nil
}

func bidForBundle(c *cli.Context, builder *bundles.Client) error {
	txs, size, err := bundleArguments(c)
	if err != nil {
		return err
	}
	bid := bundles.Bid{GweiPerKiB: c.Uint64("price"), Blocks: c.Uint64("blocks")}
	if bid.GweiPerKiB > bundles.MaxGweiPerKiB || bid.Blocks == 0 || bid.Blocks > bundles.MaxBlocks {
		return fmt.Errorf("--price must be at most %d, and --blocks must be between 1 and %d", bundles.MaxGweiPerKiB,
			bundles.MaxBlocks)
	}
	prices, err := builder.Prices(c.Context)
	if err != nil {
		return err
	}
	out := bidResult{Sent: broadcast(c), Size: size, BidGwei: bundles.Cost(bid.GweiPerKiB, size)}
	for _, l := range prices.Leaders {
		if l.BidGweiPerKiB <= bid.GweiPerKiB {
			out.Leaders++
		}
	}
	text := fmt.Sprintf("the bid is %d gwei for %d bytes, which covers the price of %d of %d operators\n", out.BidGwei,
		size, out.Leaders, len(prices.Leaders))
	if !out.Sent {
		return printBuilderResult(c, out, text+txplan.NothingSent)
	}
	id, err := sendBid(c, txs, bid)
	if err != nil {
		return err
	}
	out.ID, text = &id, text+fmt.Sprintf("bundle %s\n", id)
	if c.Duration("wait") > 0 {
		note(c, "waiting for the bundle %s …\n", id)
		if out.Status, err = awaitBundle(c.Context, builder, id, c.Duration("wait")); err != nil {
			return err
		}
		text += describeBundle(*out.Status)
	}
	return printBuilderResult(c, out, text)
}

// sendBid unlocks the account, and submits a bundle with a voucher.
func sendBid(c *cli.Context, txs []payload.Transaction, bid bundles.Bid) (id types.Hash, err error) {
	d, err := deploy.Load(c.Path("deployment"))
	if err != nil {
		return id, err
	}
	if d.Vouchers == (common.Address{}) {
		return id, fees.ErrNoVouchers
	}
	path := c.Path("ecdsa-keystore")
	password, err := askPassword(c, "ecdsa-password-file", "Password for "+path, false)
	if err != nil {
		return id, err
	}
	key, err := keystore.LoadECDSA(path, password)
	if err != nil {
		return id, err
	}
	dir := cmp.Or(c.Path("voucher-dir"), filepath.Join(filepath.Dir(path), "espresso-vouchers"))
	payer, err := vouchers.OpenPayer(dir, market.VoucherContract(d), vouchers.Key(key))
	if err != nil {
		return id, err
	}
	defer func() { err = errors.Join(err, payer.Close()) }()
	builder, err := bundles.New(bundles.Config{URL: c.String("url"), Payer: payer})
	if err != nil {
		return id, err
	}
	return builder.Submit(c.Context, txs, bid)
}

// awaitBundle polls a bundle's status, and returns an error unless it is included within the timeout.
func awaitBundle(ctx context.Context, builder *bundles.Client, id types.Hash,
	timeout time.Duration) (*bundles.Status, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for {
		status, err := builder.Status(ctx, id)
		switch {
		case err != nil:
		case status.State == bundles.Included:
			return &status, nil
		case status.State == bundles.Pending || status.State == bundles.Sold:
			err = clock.Sleep(ctx, 200*time.Millisecond)
		default:
			return nil, fmt.Errorf("the bundle %s was not included: its state is %s, and the bid remains your credit",
				id, status.State)
		}
		if err != nil {
			return nil, fmt.Errorf("wait for the bundle %s: %w", id, err)
		}
	}
}

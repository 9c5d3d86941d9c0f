package main

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"

	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"
	"github.com/urfave/cli/v2"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/reservation"
	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/buyer"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

const offersHelp = `Prints each operator's price and unsold rate, and what a reservation would cost there. It needs no
key, and pays nothing. It only fails if no operator responds with an offer. See docs/rollups/reservations.md.

  espresso client offers --url http://127.0.0.1:8770 --url http://127.0.0.1:8771 --kb-per-second 20`

func clientOffersCommand() *cli.Command {
	return &cli.Command{
		Name: "offers", Usage: "Show what operators charge for a reserved rate", Description: offersHelp,
		Flags: nodeFlags(
			&cli.Uint64Flag{Name: "kb-per-second", Value: 20, Usage: "`RATE` to reserve at each operator"},
			&cli.StringFlag{Name: "account", Usage: "`ADDRESS` whose grants and reservations to take into account"}),
		Action: clientOffers,
	}
}

func clientOffers(c *cli.Context) error {
	s := reservation.Settings{Operators: c.StringSlice("url"), KBPerSecond: c.Uint64("kb-per-second")}
	if s.KBPerSecond == 0 || s.KBPerSecond > reserved.MaxKBPerSecond {
		return clientRefused("--kb-per-second must be between 1 and %d", reserved.MaxKBPerSecond)
	}
	if c.IsSet("account") && !common.IsHexAddress(c.String("account")) {
		return clientRefused("--account is not a valid address")
	}
	if _, err := dialNodes(c); err != nil { // This validates the URLs.
		return err
	}
	return showOffers(c, s, c.String("account"))
}

// offers is the JSON output of `client offers` and of `client submit --dry-run`.
type offers struct {
	KBPerSecond uint64  `json:"kb_per_second"`
	Offers      []offer `json:"offers"`
}

type offer struct {
	URL string `json:"url"`
	*reservation.Quote
	Error string `json:"error,omitempty"`
}

func showOffers(c *cli.Context, s reservation.Settings, account string) error {
	ctx, cancel := context.WithTimeout(c.Context, c.Duration("timeout"))
	defer cancel()
	out, errs := offers{s.KBPerSecond, make([]offer, len(s.Operators))}, make([]error, len(s.Operators))
	var requests sync.WaitGroup
	for i, url := range s.Operators {
		requests.Go(func() {
			o := offer{URL: httpx.Redact(url)}
			o.Quote, errs[i] = reservation.GetQuote(ctx, nil, url, types.Address(common.HexToAddress(account)), s)
			if errs[i] != nil {
				o.Error = errs[i].Error()
			}
			out.Offers[i] = o
		})
	}
	requests.Wait()
	if err := errors.Join(errs...); !slices.Contains(errs, nil) {
		if errors.Is(err, reservation.ErrNoSeller) {
			return clientRefused("%w", err)
		}
		return clientExit(err)
	}
	var lines []string
	for _, o := range out.Offers {
		lines = append(lines, o.describe(s.KBPerSecond))
	}
	return showClient(c, out, "%s", strings.Join(lines, "\n"))
}

func (o *offer) describe(rate uint64) string {
	if o.Quote == nil {
		return o.Error
	}
	text := fmt.Sprintf("%s: %d of %d kB/s are for sale, at %d gwei per MB\n", o.URL, o.UnsoldKBPerSecond,
		o.TotalKBPerSecond, o.PricePerMBGwei)
	if o.HeldKBPerSecond > 0 {
		text += fmt.Sprintf("  the account holds %d kB/s\n", o.HeldKBPerSecond)
	}
	if !o.Available {
		return text + fmt.Sprintf("  %d kB/s are not available", rate)
	}
	return text + fmt.Sprintf("  %d kB/s cost %d gwei per day, of which %d gwei would be due now", rate, o.DayGwei,
		o.DueGwei)
}

func reservationFlags() []cli.Flag {
	return []cli.Flag{
		&cli.PathFlag{Name: "reservation", Usage: "Submit within the reserved rate that `FILE` describes, and pay " +
			"for a term if one is due (see config-files/reservation.yaml)"},
		&cli.BoolFlag{Name: "dry-run", Usage: "Only show what --reservation would cost, and submit nothing"},
	}
}

// withSubmitter calls submit with a client for --url and --reservation. With --dry-run, it shows the cost instead.
func withSubmitter(c *cli.Context, submit func(*client.Client) error) error {
	node, err := dialNodes(c)
	switch {
	case err != nil:
		return err
	case !c.IsSet("reservation") && c.Bool("dry-run"):
		return clientRefused("--dry-run needs --reservation, because other submissions are free")
	case !c.IsSet("reservation"):
		return submit(node)
	}
	cfg, err := buyer.LoadConfig(c.Path("reservation"))
	if err != nil {
		return clientRefused("--reservation: %w", err)
	}
	if !c.Bool("dry-run") {
		return submitReserved(c, &cfg, submit)
	}
	key, err := keystore.Inspect(cfg.Reservation.Keystore)
	if err != nil {
		return clientRefused("reservation.keystore: %w", err)
	}
	return showOffers(c, cfg.Reservation, key.Public)
}

func submitReserved(c *cli.Context, cfg *buyer.Config, submit func(*client.Client) error) error {
	d, err := deploy.Load(cfg.Deployment)
	if err != nil {
		return clientRefused("--reservation: %w", err)
	}
	b, err := buyer.Open(cfg.Reservation, cfg.DataDir, d.Domain(), types.Address(d.Vouchers), zerolog.Nop())
	if err != nil {
		return clientRefused("--reservation: %w", err)
	}
	defer b.Close() //nolint:errcheck // This only releases a lock.
	urls := cfg.Reservation.Operators
	if c.IsSet("url") {
		urls = c.StringSlice("url")
	}
	node, err := dialURLs(c, urls, client.WithReservation(purchaseOnUse{b, c}))
	if err != nil {
		return err
	}
	return submit(node)
}

// purchaseOnUse only buys a term once there is data to send, so that a command with invalid flags pays nothing.
type purchaseOnUse struct {
	buyer   *buyer.Buyer
	command *cli.Context
}

// Send implements client.Reservation. It reports payments and problems on standard error.
func (p purchaseOnUse) Send(ctx context.Context, hash types.Hash, size int, request client.ReservedRequest) error {
	report := func(a ...any) { _, _ = fmt.Fprintln(p.command.App.ErrWriter, a...) } // This is only a notice.
	before := p.buyer.SpentGwei()
	_ = p.buyer.Refresh(ctx) // Status has the errors.
	if spent := p.buyer.SpentGwei(); spent > before {
		report("signed vouchers for", spent-before, "gwei; the total is now", spent, "gwei")
	}
	for _, s := range p.buyer.Status() {
		if s.Err != nil {
			report("reservation:", s.Err)
		}
	}
	err := p.buyer.Send(ctx, hash, size, request)
	if err != nil {
		report("submitting without the reservation:", err)
	}
	return err
}

// Package bundles pays a block builder to get transactions included, even while blocks are full
// (docs/markets/builders.md).
//
// A bundle is a list of transactions that are included in one block, either all or none. Its bid is only charged if the
// builder pays a leader for it and it is included. Otherwise, the bid stays with the builder as credit for later
// bundles. The builder is trusted with that credit, and with nothing else.
package bundles

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
)

const (
	requestTimeout = 10 * time.Second
	maxResponse    = 1 << 20
	defaultBlocks  = 100
	// accountLifetime is how long a Client relies on the height and the credit in a builder's last response.
	accountLifetime = 250 * time.Millisecond
)

// ErrLimit means that a bid would raise the total paid to the builder above Config.LimitGwei.
var ErrLimit = errors.New("the spending limit for the builder is reached")

// Error is a builder's rejection of a request. docs/markets/builders.md lists the reasons.
type Error struct {
	Status int    `json:"-"` // The HTTP status.
	Reason string `json:"reason"`
	Detail string `json:"detail"`
}

// Error implements error.
func (e *Error) Error() string {
	return fmt.Sprintf("the builder rejected the request with status %d: %s: %s", e.Status, e.Reason, e.Detail)
}

// Config holds the settings of a Client.
type Config struct {
	URL       string
	Payer     *vouchers.Payer // Only Submit needs it.
	LimitGwei uint64          // The most that the payer ever pays this builder in total. 0 means no limit.
	HTTP      *http.Client    // It may be nil.
}

// Client submits bundles to one builder. It is safe for concurrent use.
type Client struct {
	cfg Config

	turn      chan struct{} // Holds a token during a submission, and guards the fields below.
	builder   types.Address // The account that the builder named first.
	account   Account
	accountAt time.Time // When account was received, or zero if it may be outdated.
}

// New returns a Client. It makes no requests.
func New(cfg Config) (*Client, error) {
	if _, err := httpx.Parse(cfg.URL); err != nil {
		return nil, errors.New("the builder's URL must start with http:// or https://")
	}
	return &Client{cfg: cfg, turn: make(chan struct{}, 1)}, nil
}

// Bid is what a submitter offers for a bundle.
type Bid struct {
	GweiPerKiB uint64 // A leader only gets the bundle if this covers its price and the builder's margin.
	Blocks     uint64 // The number of blocks after which the bundle expires, up to MaxBlocks. The default is 100.
}

// Submit sends a bundle with a bid, and returns its ID. It signs a voucher for the part of the bid that the payer's
// credit does not cover. Calls run one at a time, so put transactions that are ready together into one bundle.
func (c *Client) Submit(ctx context.Context, txs []payload.Transaction, bid Bid) (types.Hash, error) {
	if bid.GweiPerKiB > MaxGweiPerKiB || bid.Blocks > MaxBlocks || c.cfg.Payer == nil {
		return types.Hash{}, fmt.Errorf("a bid needs a payer, at most %d gwei per KiB and at most %d blocks",
			MaxGweiPerKiB, MaxBlocks)
	}
	bundle := &market.Bundle{Transactions: txs}
	if err := bundle.Check(savoiardi.MaxPayload); err != nil {
		return types.Hash{}, err
	}
	select {
	case c.turn <- struct{}{}:
		defer func() { <-c.turn }()
	case <-ctx.Done():
		return types.Hash{}, ctx.Err()
	}
	if err := c.refreshAccount(ctx); err != nil {
		return types.Hash{}, err
	}
	bundle.Until = c.account.Height + types.Height(cmp.Or(bid.Blocks, defaultBlocks))
	s, err := c.sign(bundle, Cost(bid.GweiPerKiB, bundle.Size()))
	if err != nil {
		return types.Hash{}, err
	}
	c.accountAt = time.Time{}
	var receipt Receipt
	if err := c.do(ctx, http.MethodPost, PathBids, s, &receipt); err != nil {
		return bundle.ID(), err
	}
	return bundle.ID(), c.setAccount(receipt.Account)
}

func (c *Client) refreshAccount(ctx context.Context) error {
	if time.Since(c.accountAt) < accountLifetime {
		return nil
	}
	a, err := c.Account(ctx, c.cfg.Payer.Account().Address())
	if err != nil {
		return err
	}
	return c.setAccount(a)
}

// setAccount rejects a change of the builder's account, because the spending limit applies to one payee.
func (c *Client) setAccount(a Account) error {
	if own := c.cfg.Payer.Contract(); a.Contract != own {
		return fmt.Errorf("the builder accepts vouchers of the contract %s on chain %d, but the payer uses %s on "+
			"chain %d", a.Contract.Address, a.Contract.ChainID, own.Address, own.ChainID)
	}
	if c.builder = cmp.Or(c.builder, a.Builder); a.Builder != c.builder {
		return fmt.Errorf("the builder changed its account from %s to %s", c.builder, a.Builder)
	}
	c.account, c.accountAt = a, time.Now()
	return nil
}

// sign returns the submission for a bundle.
func (c *Client) sign(bundle *market.Bundle, gwei uint64) (s *Submission, err error) {
	payer, a := c.cfg.Payer, &c.account
	s = &Submission{Until: bundle.Until, BidGwei: gwei, Payer: payer.Account().Address()}
	for _, tx := range bundle.Transactions {
		s.Transactions = append(s.Transactions, Transaction{tx.Namespace, tx.Data})
	}
	if missing := gwei - min(gwei, a.CreditGwei); missing > 0 {
		if limit := c.cfg.LimitGwei; limit > 0 && missing > limit-min(limit, a.Received.TotalGwei) {
			return nil, fmt.Errorf("%w: %d of %d gwei are paid, and the bundle needs %d more", ErrLimit,
				a.Received.TotalGwei, limit, missing)
		}
		if s.Voucher, err = payer.Pay(a.Builder, a.Received, missing); err != nil {
			return nil, err
		}
	}
	if s.Signature, err = payer.Account().Sign(BidDigest(a.Contract, a.Builder, bundle.ID(), gwei)); err != nil {
		return nil, fmt.Errorf("sign a bid: %w", err)
	}
	return s, nil
}

// Status returns the status of a bundle. If the builder does not know the bundle, the error is an *Error with status
// 404. A builder forgets its bundles when it restarts, and does not charge for them.
func (c *Client) Status(ctx context.Context, id types.Hash) (s Status, err error) {
	err = c.do(ctx, http.MethodGet, PathStatus+id.String(), nil, &s)
	return s, err
}

// Account returns what a payer has paid the builder, and how much of that is left as credit.
func (c *Client) Account(ctx context.Context, payer types.Address) (a Account, err error) {
	err = c.do(ctx, http.MethodGet, PathAccounts+payer.String(), nil, &a)
	return a, err
}

// Prices returns the prices of the leaders that use the builder.
func (c *Client) Prices(ctx context.Context) (p Prices, err error) {
	err = c.do(ctx, http.MethodGet, PathPrices, nil, &p)
	return p, err
}

// do sends a request, which may be nil, and decodes the response into out.
func (c *Client) do(ctx context.Context, method, path string, request, out any) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	var body bytes.Buffer
	if request != nil {
		if err := json.NewEncoder(&body).Encode(request); err != nil {
			return fmt.Errorf("encode a request to the builder: %w", err)
		}
	}
	response, err := httpx.Open(ctx, c.cfg.HTTP,
		httpx.Request{Method: method, URL: c.cfg.URL, Path: path, JSON: body.Bytes()})
	if err != nil {
		return fmt.Errorf("request %s from the builder: %w", path, httpx.Cause(err))
	}
	defer response.Body.Close() //nolint:errcheck // The body is only read.
	decoder := json.NewDecoder(io.LimitReader(response.Body, maxResponse))
	if response.StatusCode != http.StatusOK {
		rejection := &Error{Status: response.StatusCode}
		if decoder.Decode(rejection) != nil || rejection.Reason == "" {
			rejection.Reason, rejection.Detail = "unsupported", "check the URL; the builder may be too old for bids"
		} else {
			rejection.Detail = httpx.Scrub(rejection.Detail, c.cfg.URL)
		}
		return rejection
	}
	if err := decoder.Decode(out); err != nil {
		return fmt.Errorf("decode the builder's response to %s: %w", path, err)
	}
	return nil
}

package reservation

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
)

const (
	requestTimeout   = 10 * time.Second
	maxResponseBytes = 1 << 20
)

// ErrNoSeller means that a server has no route for reservations.
var ErrNoSeller = errors.New("it sells no reservations; use the URL of an operator that does, not of a full node")

// call sends a request to a seller, and decodes the response into out. A rejection is a *client.Error.
func call(ctx context.Context, via *http.Client, request httpx.Request, out any) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	response, err := httpx.Fetch(ctx, via, request, maxResponseBytes)
	switch {
	case err != nil:
		return httpx.Cause(err)
	case response.StatusCode == http.StatusNotFound:
		return ErrNoSeller
	case response.StatusCode != http.StatusOK:
		rejection := &client.Error{URL: httpx.Redact(request.URL), Status: response.StatusCode}
		if json.Unmarshal(response.Body, &rejection.Answer) != nil || rejection.Answer.Reason == "" {
			rejection.Answer = schema.Error{Error: response.Status, Reason: "unknown", Hint: "Is this an operator?"}
		}
		return rejection
	}
	if err := json.Unmarshal(response.Body, out); err != nil {
		return fmt.Errorf("invalid response: %w", httpx.ScrubError(err, request.URL))
	}
	return nil
}

// named puts a seller's URL before an error that does not have it yet.
func named(url string, err error) error {
	if _, ok := errors.AsType[*client.Error](err); ok || err == nil {
		return err
	}
	return fmt.Errorf("%s: %w", httpx.Redact(url), err)
}

// Quote is what a seller asks for a rate.
type Quote struct {
	schema.ReservationOffer
	HeldKBPerSecond uint64 `json:"held_kb_per_second"` // What the account has now.
	Available       bool   `json:"available"`          // Whether the seller has enough left.
	DueGwei         uint64 `json:"due_gwei"`           // What a Buyer would pay now.
	DayGwei         uint64 `json:"day_gwei"`           // What the rate costs for 24 hours, apart from a grant.
}

// GetQuote returns the price of the settings' rate and term at the seller with the given URL. It signs and pays
// nothing. The account may be zero, and the HTTP client may be nil.
func GetQuote(ctx context.Context, via *http.Client, url string, account types.Address, s Settings) (*Quote, error) {
	var r schema.Reservation
	request, out := httpx.Request{URL: httpx.NodeBase(url), Path: reserved.Path}, any(&r.Offer)
	if account != (types.Address{}) {
		request.Path, out = reserved.Path+"/"+account.String(), &r
	}
	if err := call(ctx, via, request, out); err != nil {
		return nil, named(url, err)
	}
	due, err := reserved.Cost(&r, s.dueTerm(&r, 0))
	if err != nil {
		return nil, named(url, err)
	}
	paid := s.KBPerSecond - min(s.KBPerSecond, r.GrantedKBPerSecond)
	return &Quote{
		ReservationOffer: r.Offer,
		HeldKBPerSecond:  r.KBPerSecond,
		Available:        available(&r) >= s.KBPerSecond,
		DueGwei:          due,
		DayGwei:          (paid*r.Offer.PricePerMBGwei*864 + 9) / 10, // 1 kB/s is 86.4 MB per day.
	}, nil
}

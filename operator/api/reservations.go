package api

import (
	"context"
	"encoding/json"
	"net/http"
	"strings"

	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/internal/reservations"
)

const maxPurchaseBytes = 4 << 10

// ServeReservations makes the server sell and honor an operator's reservations. Call it before Serve. Without a book,
// the server rejects submissions that name a reservation, because it could only treat them as free data.
func (s *Server) ServeReservations(book *reservations.Book) { s.book = book }

func (s *Server) reservationRoutes() []route {
	ifOffered := func(answer func(*http.Request) (any, error)) func(*http.Request) (any, error) {
		return func(r *http.Request) (any, error) {
			if s.book == nil {
				return nil, notFound("Use the URL of an operator that does.", "this node offers no reservations")
			}
			return answer(r)
		}
	}
	return []route{
		{method: http.MethodGet, path: reserved.Path, answer: ifOffered(s.reservationOffer)},
		{method: http.MethodPost, path: reserved.Path, answer: ifOffered(s.purchase)},
		{method: http.MethodGet, path: reserved.Path + "/{account}", answer: ifOffered(s.reservation)},
	}
}

func (s *Server) reservationOffer(*http.Request) (any, error) { return s.book.Offer(), nil }

func (s *Server) reservation(r *http.Request) (any, error) {
	var account types.Address
	if err := account.UnmarshalText([]byte(r.PathValue("account"))); err != nil {
		return nil, badRequest("Use 0x and 40 hex digits.", "the account is not an address")
	}
	return s.book.Reservation(r.Context(), account), nil
}

func (s *Server) purchase(r *http.Request) (any, error) {
	var p schema.ReservationPurchase
	decoder := json.NewDecoder(http.MaxBytesReader(nil, r.Body, maxPurchaseBytes))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&p); err != nil {
		return nil, badRequest("Send a ReservationPurchase (docs/openapi.yaml).", "invalid purchase: %v", err)
	}
	if err := diskwatch.Check(r.Context()); err != nil {
		return nil, err
	}
	return s.book.Purchase(r.Context(), &p, httpx.ClientOf(r.RemoteAddr))
}

// checkedHeader is the result of checking a request's reservation header.
type checkedHeader struct {
	ticket *reservations.Ticket
	err    error
}

type checkedHeaderKey struct{}

// admitReserved checks the reservation header of a submission or a renewal, and attaches the result to the request. If
// exempt is true, the request has been counted for the reservation, and the limit for its address does not apply.
func (s *Server) admitReserved(r *http.Request) (_ *http.Request, exempt bool) {
	text := r.Header.Get(reserved.HeaderName)
	if text == "" || r.Method != http.MethodPost && !strings.HasPrefix(r.URL.Path, reserved.Path) {
		return r, false
	}
	var c checkedHeader
	if s.book == nil {
		c.err = &reservations.Error{Reason: schema.ReasonReservationUnknown, Detail: "this node offers no reservations"}
	} else {
		c.ticket, c.err = s.book.Admit(text, httpx.ClientOf(r.RemoteAddr))
	}
	if c.ticket != nil {
		httpx.UseReserve(r)
	}
	return r.WithContext(context.WithValue(r.Context(), checkedHeaderKey{}, c)), c.ticket != nil && !c.ticket.Excess
}

// claim returns the context in which the node handles submitted data with the given hash. If the request has a valid
// reservation header, the context carries a reservations.Claim. An invalid header is an error.
func (s *Server) claim(r *http.Request, hash types.Hash) (context.Context, error) {
	c, _ := r.Context().Value(checkedHeaderKey{}).(checkedHeader)
	if c.ticket == nil {
		return r.Context(), c.err
	}
	claim, err := c.ticket.Claim(r.Context(), hash)
	return reservations.WithClaim(r.Context(), claim), err
}

func reservationRefusal(e *reservations.Error) *httpError {
	out := &httpError{body: schema.Error{Error: e.Detail, Reason: e.Reason}}
	switch e.Reason {
	case schema.ReasonReservationInvalid:
		out.status, out.body.Hint = http.StatusUnauthorized, "Sign for this operator, and use its latest secret."
	case schema.ReasonReservationExpired:
		out.status, out.body.Hint = http.StatusUnauthorized, "Sign again, with the operator's time."
	case schema.ReasonReservationReplayed:
		out.status, out.body.Hint = http.StatusConflict, "Sign a new header for each attempt. Duplicates are free."
	case schema.ReasonReservationUnknown:
		out.status, out.body.Hint = http.StatusForbidden, "Buy a reservation, and submit directly to its seller."
	case schema.ReasonReservationSoldOut:
		out.status, out.body.Hint = http.StatusConflict, "Request a lower rate, retry later, or use another operator."
	case schema.ReasonReservationUnpaid:
		out.status, out.body.Hint = http.StatusPaymentRequired, "Fetch the reservation again, and sign a new voucher."
	case schema.ReasonReservationDeposit:
		out.status, out.body.Hint = http.StatusPaymentRequired, "Run `espresso vouchers deposit`."
	case schema.ReasonUnavailable:
		out.status, out.retry, out.body.Hint = http.StatusServiceUnavailable, 1, "Retry shortly."
	default:
		out.status, out.body.Hint = http.StatusBadRequest, "Change the rate or the end of the term."
	}
	return out
}

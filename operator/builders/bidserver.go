package builders

import (
	"encoding/json"
	"errors"
	"io"
	"net/http"

	"github.com/espresso-avs/espresso/client/bundles"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// These reason codes appear in the error responses of the routes for bids.
const (
	ReasonPayment       = "payment_required" // The voucher is invalid, or the credit or the deposit is too small.
	ReasonNoVouchers    = "no_vouchers"
	ReasonUnknownBundle = "unknown_bundle"
)

// mountBids adds the routes for bids, for the status of bundles and for the purchase of space.
func (s *Server) mountBids(mux *http.ServeMux) {
	mux.HandleFunc("POST "+PathSpaceOffers, leaderRoute(s, s.builder.OfferSpace))
	mux.HandleFunc("POST "+PathSpaceClaims, leaderRoute(s, s.builder.ClaimSpace))
	mux.HandleFunc("POST "+bundles.PathBids, s.bid)
	mux.HandleFunc("GET "+bundles.PathStatus+"{id}", s.bundleStatus)
	mux.HandleFunc("GET "+bundles.PathAccounts+"{payer}", s.account)
	mux.HandleFunc("GET "+bundles.PathPrices, func(w http.ResponseWriter, _ *http.Request) {
		prices, err := s.builder.Prices()
		s.paidResult(w, prices, err)
	})
	mux.HandleFunc("GET "+PathPending, func(w http.ResponseWriter, _ *http.Request) {
		s.writeJSON(w, http.StatusOK, s.builder.Pending())
	})
}

// leaderRoute returns the handler for a leader's request. It ignores unknown fields, which a later release may add.
func leaderRoute[Request, Response any](s *Server, serve func(*Request) (Response, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		httpx.UseReserve(r) // A flood of submissions must not stop sales.
		var request Request
		body, err := io.ReadAll(r.Body) // The memory budget covers decoding only once the body is complete.
		if err == nil {
			err = json.Unmarshal(body, &request)
		}
		if err != nil {
			s.writeError(w, http.StatusBadRequest, ReasonRequest, err.Error())
			return
		}
		response, err := serve(&request)
		s.paidResult(w, response, err)
	}
}

func (s *Server) bid(w http.ResponseWriter, r *http.Request) {
	var submission bundles.Submission
	if s.read(w, r, &submission) {
		receipt, err := s.builder.AddBid(r.Context(), &submission)
		s.paidResult(w, receipt, err)
	}
}

func (s *Server) bundleStatus(w http.ResponseWriter, r *http.Request) {
	var id types.Hash
	if err := id.UnmarshalText([]byte(r.PathValue("id"))); err != nil {
		s.writeError(w, http.StatusBadRequest, ReasonRequest, "invalid bundle ID: "+err.Error())
		return
	}
	status, known := s.builder.BundleStatus(id)
	if !known {
		s.writeError(w, http.StatusNotFound, ReasonUnknownBundle,
			"the bundle was never accepted, ended long ago, or was lost when the builder restarted")
		return
	}
	s.writeJSON(w, http.StatusOK, status)
}

func (s *Server) account(w http.ResponseWriter, r *http.Request) {
	var payer types.Address
	if err := payer.UnmarshalText([]byte(r.PathValue("payer"))); err != nil {
		s.writeError(w, http.StatusBadRequest, ReasonRequest, "invalid address: "+err.Error())
		return
	}
	account, err := s.builder.Account(r.Context(), payer)
	s.paidResult(w, account, err)
}

// paidResult is like result, but also handles the errors of payments.
func (s *Server) paidResult(w http.ResponseWriter, v any, err error) {
	switch {
	case errors.Is(err, ErrNoVouchers):
		s.writeError(w, http.StatusNotImplemented, ReasonNoVouchers, err.Error())
	case errors.Is(err, ErrCredit), errors.Is(err, vouchers.ErrInvalid), errors.Is(err, vouchers.ErrDeposit):
		s.writeError(w, http.StatusPaymentRequired, ReasonPayment, err.Error())
	case errors.Is(err, vouchers.ErrBusy):
		w.Header().Set("Retry-After", "1")
		s.writeError(w, http.StatusServiceUnavailable, ReasonFull, err.Error())
	case errors.Is(err, errRequest):
		s.writeError(w, http.StatusBadRequest, ReasonRequest, err.Error())
	default:
		s.result(w, v, err)
	}
}

package rollup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/internal/configfile"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/rollup/preconf"
)

// Limits of a preconfer's API for each client. A client is usually a node that serves many wallets.
const (
	preconferRate       = 2_000 // requests per second
	preconferConcurrent = 256
	preconferClients    = 65_536
)

// Handler returns the API that package preconf uses. Serve it at the announced URL.
func (p *Preconfer) Handler() http.Handler {
	routes := http.NewServeMux()
	routes.HandleFunc("POST /v0/preconfirm", p.servePreconfirm)
	routes.HandleFunc("GET /v0/rounds/{round}", p.serveRound)
	rates := httpx.NewRates(preconferRate, preconferRate, preconferClients)
	running := httpx.NewCounter(preconferConcurrent, 16*preconferConcurrent)
	limited := http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		client := httpx.ClientOf(r.RemoteAddr)
		if !rates.Allow(client, time.Now()) || !running.Acquire(client) {
			writeFailure(w, http.StatusTooManyRequests, errors.New("too many requests"))
			return
		}
		defer running.Release(client)
		routes.ServeHTTP(w, r)
	})
	rule := httpx.BodyRule{Limit: preconf.MaxMessage, Copies: httpx.JSONCopies}
	return httpx.NewBodies().Guard(limited, func(*http.Request) httpx.BodyRule { return rule },
		func(w http.ResponseWriter, _ *http.Request, status int, err error) {
			if status == http.StatusRequestEntityTooLarge {
				err = fmt.Errorf("the request is larger than %d bytes", rule.Limit)
			}
			writeFailure(w, status, err)
		})
}

func writeFailure(w http.ResponseWriter, status int, err error) {
	_ = httpx.WriteJSON(w, status, preconf.Response{Error: err.Error()}) // a string can always be encoded
}

func (p *Preconfer) servePreconfirm(w http.ResponseWriter, r *http.Request) {
	raw, err := io.ReadAll(r.Body)
	var request preconf.Request
	if err == nil {
		err = configfile.StrictJSON(raw, &request)
	}
	if err != nil {
		writeFailure(w, http.StatusBadRequest, fmt.Errorf("invalid request: %w", err))
		return
	}
	if err := diskwatch.Check(r.Context()); err != nil {
		w.Header().Set("Retry-After", "5")
		writeFailure(w, http.StatusServiceUnavailable, fmt.Errorf("%w: %w", preconf.ErrUnavailable, err))
		return
	}
	var txs []payload.Transaction
	for _, tx := range request.Transactions {
		txs = append(txs, payload.Transaction{Namespace: tx.Namespace, Data: tx.Data})
	}
	signed, err := p.Preconfirm(r.Context(), txs)
	switch {
	case errors.Is(err, preconf.ErrUnavailable):
		writeFailure(w, http.StatusServiceUnavailable, err)
	case err != nil:
		writeFailure(w, http.StatusUnprocessableEntity, err)
	default:
		_ = httpx.WriteJSON(w, http.StatusOK, preconf.Response{Preconfirmation: signed.Encode()}) // cannot fail
	}
}

// serveRound streams a round's preconfirmations, one per line, until the round ends.
func (p *Preconfer) serveRound(w http.ResponseWriter, r *http.Request) {
	round, roundErr := strconv.ParseUint(r.PathValue("round"), 10, 64)
	from, fromErr := strconv.ParseUint("0"+r.URL.Query().Get("from"), 10, 31)
	if roundErr != nil || fromErr != nil {
		writeFailure(w, http.StatusBadRequest, errors.New("the round and the parameter from must be numbers"))
		return
	}
	list, more, known := p.signedSince(round, int(from))
	if !known {
		writeFailure(w, http.StatusNotFound, fmt.Errorf("the preconfer does not sign in round %d", round))
		return
	}
	rounds := time.Duration(market.AnnounceAhead+2) * time.Duration(p.market.Round)
	ctx, cancel := context.WithTimeout(r.Context(), rounds*time.Second)
	defer cancel()
	w.Header().Set("Content-Type", "text/plain")
	for next := int(from); ; list, more, _ = p.signedSince(round, next) {
		for _, signed := range list {
			if _, err := fmt.Fprintf(w, "0x%x\n", signed.Encode()); err != nil {
				return
			}
		}
		if next += len(list); http.NewResponseController(w).Flush() != nil || more == nil {
			return
		}
		select {
		case <-ctx.Done():
			return
		case <-more:
		}
	}
}

// signedSince returns a round's preconfirmations, starting with a number. more is closed when there may be further
// ones, and is nil if the round has ended.
func (p *Preconfer) signedSince(round uint64, from int) (list []*market.Preconfirmation, more <-chan struct{},
	known bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	own := p.rounds[round]
	if own == nil {
		return nil, nil, false
	}
	if !own.over && own.next.Second < p.market.Round {
		more = p.signed
	}
	return own.chain[min(from, len(own.chain)):], more, true
}

package slasher

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// quietOperator has no evidence. It fails with err unless that is nil.
type quietOperator struct {
	Source
	err error
}

func (o quietOperator) Evidence(context.Context) ([]*evidence.Evidence, error) { return nil, o.err }
func (o quietOperator) Latest(context.Context) (*types.Checkpoint, error) {
	return nil, errors.New("no checkpoint yet")
}

// troubledPoster reports err as its health.
type troubledPoster struct {
	Poster
	err error
}

func (p troubledPoster) Health() error { return p.err }
func (p troubledPoster) Metric() prometheus.Collector {
	return prometheus.NewGauge(prometheus.GaugeOpts{Name: "balance"})
}

func TestSlasherHealthNamesWhatKeepsItFromWorking(t *testing.T) {
	up, down := quietOperator{}, quietOperator{err: errors.New("connection refused")}
	empty := fmt.Errorf("%w: account 0x01", poster.ErrInsufficientFunds)
	for name, c := range map[string]struct {
		sources   []Source
		account   error
		broadcast bool
		want      string
	}{
		"one operator responds":   {[]Source{down, up}, nil, true, "ok"},
		"no operators configured": {nil, nil, true, "ok"},
		"no operator responds":    {[]Source{down, down}, nil, true, "none of the 2 operators responds"},
		"no ETH":                  {[]Source{up}, empty, true, "insufficient funds: account 0x01"},
		"no ETH in a dry run":     {[]Source{up}, empty, false, "ok"},
		"stale in a dry run":      {[]Source{up}, errors.Join(empty, errors.New("no recent block")), false, "recent"},
		"no Ethereum":             {[]Source{up}, errors.New("cannot reach Ethereum"), false, "cannot reach Ethereum"},
	} {
		s := &Slasher{set: Settings{Broadcast: c.broadcast, Timeout: time.Minute},
			d: Deps{Sources: c.sources, Poster: troubledPoster{err: c.account}, Log: zerolog.Nop()}}
		s.operators = newOperators(s.set, s.d)
		if err := s.pollOperators(t.Context()); err != nil {
			t.Fatal(err)
		}
		got := httptest.NewRecorder()
		s.Handler().ServeHTTP(got, httptest.NewRequestWithContext(t.Context(), http.MethodGet, "/healthz", nil))
		if (got.Code == http.StatusOK) != (c.want == "ok") || !strings.Contains(got.Body.String(), c.want) {
			t.Errorf("%s: status %d with %q, want %q", name, got.Code, got.Body, c.want)
		}
	}
}

package daemon

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/operator/vault/remote"
)

// expectHealth checks /healthz and /metrics. An empty reason means healthy.
func expectHealth(t *testing.T, check health.Check, reason string) {
	t.Helper()
	status, text, metric := http.StatusOK, `"ok"`, "espresso_healthy 1"
	if reason != "" {
		status, text, metric = http.StatusServiceUnavailable, `"reason":"`+reason+`"`, "espresso_healthy 0"
	}
	healthz, metrics := httptest.NewRecorder(), httptest.NewRecorder()
	check.Handler().ServeHTTP(healthz, httptest.NewRequest(http.MethodGet, "/healthz", nil))
	check.Handler().ServeHTTP(metrics, httptest.NewRequest(http.MethodGet, "/metrics", nil))
	if healthz.Code != status || !strings.Contains(healthz.Body.String(), text) ||
		!strings.Contains(metrics.Body.String(), metric) {
		t.Errorf("got %d %s and %q, want %d %s", healthz.Code, healthz.Body, metrics.Body, status, text)
	}
}

func TestRelayAndBuilderReportMissingTablesAndBlocks(t *testing.T) {
	table := apitest.NewChain(t, 1, 1).Committee
	synctest.Test(t, func(t *testing.T) {
		epoch, l1 := types.Epoch(0), errors.New("connection refused")
		tables := &stakeTables{log: zerolog.Nop(), known: map[types.Epoch]*committee.Committee{},
			checkL1: func(context.Context) error { return nil },
			reached: func(context.Context) (types.Epoch, error) { return epoch, l1 },
			source: operatorapi.NewTables(func(types.Epoch) (*committee.Committee, error) { return table, nil },
				func(context.Context, types.Epoch) (types.Hash, error) { return types.Hash{1}, nil })}
		decided := new(decidedBlocks)
		refresh := func(reason string) {
			t.Helper()
			tables.refresh(t.Context())
			expectHealth(t, tables.problems, reason)
		}
		refresh("ethereum")
		l1 = nil
		refresh("")
		expectHealth(t, decided.problems, "chain")
		decided.newestMs.Store(time.Now().UnixMilli())
		expectHealth(t, decided.problems, "")
		l1 = errors.New("connection refused")
		time.Sleep(health.ChainTimeout)
		refresh("") // a short L1 outage must not be reported as a problem
		expectHealth(t, decided.problems, "chain")
		decided.newestMs.Store(time.Now().UnixMilli())
		expectHealth(t, decided.problems, "")
		time.Sleep(l1Grace)
		refresh("ethereum")
		epoch, l1 = 1, nil
		refresh("") // operators do not serve the table of epoch 2 yet
		epoch = 2
		refresh("stake-table")
		epoch, tables.checkL1 = 1, func(context.Context) error { return errors.New("the endpoint is behind") }
		refresh("")
		time.Sleep(l1Grace)
		refresh("ethereum")
	})
}

// nextTable is an operator that serves a stake table once its epoch has started.
type nextTable struct {
	table    *committee.Committee
	started  atomic.Bool
	requests atomic.Int64
}

func (n *nextTable) Table(context.Context, types.Epoch) (*committee.Committee, error) {
	if n.requests.Add(1); !n.started.Load() {
		return nil, errors.New("not found")
	}
	return n.table, nil
}

func TestStakeTablesFetchANewEpochSoonAfterItIsRequested(t *testing.T) {
	operator := &nextTable{table: apitest.NewChain(t, 1, 1).Committee}
	synctest.Test(t, func(t *testing.T) {
		tables := &stakeTables{log: zerolog.Nop(), known: map[types.Epoch]*committee.Committee{},
			checkL1: func(context.Context) error { return nil },
			wanted:  make(chan struct{}, 1),
			reached: func(context.Context) (types.Epoch, error) { return 0, nil },
			source: operatorapi.NewTables(
				func(types.Epoch) (*committee.Committee, error) { return operator.table, nil },
				func(context.Context, types.Epoch) (types.Hash, error) { return operator.table.Commitment(), nil },
				operator)}
		go func() { _ = tables.follow(t.Context()) }() // it only returns the context's error
		time.Sleep(2 * time.Hour)
		if n := operator.requests.Load(); n > 100 {
			t.Errorf("%d requests in two idle hours", n)
		}
		for before := operator.requests.Load(); operator.requests.Load() == before; { // until a poll has just failed
			time.Sleep(time.Second)
		}
		synctest.Wait()
		operator.started.Store(true)
		tables.Committee(2)
		time.Sleep(2 * tablesFirst)
		if _, ok := tables.Committee(2); !ok {
			t.Error("the table of the new epoch is still missing")
		}
	})
}

func TestBuilderServesItsHealthCheck(t *testing.T) {
	listener := httptest.NewUnstartedServer(nil).Listener
	server := builders.NewServer(builders.NewBuilder(builders.BuilderConfig{Now: time.Now}), listener, zerolog.Nop())
	server.SetHealthCheck(new(stakeTables).problems)
	done := make(chan error, 1)
	go func() { done <- server.Run(t.Context()) }()
	t.Cleanup(func() { <-done })
	for path, want := range map[string]int{"/healthz": http.StatusServiceUnavailable, "/metrics": http.StatusOK} {
		response, err := http.Get("http://" + listener.Addr().String() + path)
		if err != nil {
			t.Fatal(err)
		}
		if response.Body.Close(); response.StatusCode != want {
			t.Errorf("%s: %s, want %d", path, response.Status, want)
		}
	}
}

func TestSignerIsUnhealthyWithoutANodeOrARecord(t *testing.T) {
	for reason, status := range map[string]remote.Status{
		"":        {Connected: true, Signed: 1},
		"network": {},
		"signing": {Connected: true, State: vault.Protection{}.Unknown()},
	} {
		expectHealth(t, func() []health.Problem { return signerProblems(status, 0) }, reason)
	}
	for signed, idle := range map[uint64]time.Duration{0: 0, 1: health.ChainTimeout} {
		status := remote.Status{Connected: true, Signed: signed}
		expectHealth(t, func() []health.Problem { return signerProblems(status, idle) }, "signing")
	}
}

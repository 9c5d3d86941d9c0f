package daemon

import (
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/internal/httpx/httpxtest"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/operator/p2p"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func freeAddress(t *testing.T) string {
	address, err := p2p.Loopback()
	must(t, err)
	return address
}

// background runs a service until the test ends. It must not stop earlier, or with an error.
func background(t *testing.T, service func(context.Context) error) {
	var running sync.WaitGroup
	running.Go(func() {
		if err := service(t.Context()); err != nil || t.Context().Err() == nil {
			t.Errorf("the service ended with %v", err)
		}
	})
	t.Cleanup(running.Wait)
}

// startService calls start in a runner that keeps running, and returns its address.
func startService(t *testing.T, kind Kind, start func(context.Context, *Runner) error) string {
	address := freeAddress(t)
	background(t, func(ctx context.Context) error {
		return Run(ctx, kind, address, zerolog.Nop(), func(ctx context.Context, r *Runner) error {
			if err := start(ctx, r); err != nil {
				return err
			}
			<-ctx.Done()
			return ctx.Err()
		})
	})
	return address
}

// awaitResponse waits until a route responds with the status and with all of the texts, and returns the body.
func awaitResponse(t *testing.T, route string, status int, texts ...string) (body string) {
	t.Helper()
	avstest.Until(t, func() bool {
		if t.Failed() {
			t.FailNow()
		}
		response, err := httpx.Fetch(t.Context(), nil, httpx.Request{URL: "http://" + route}, 1<<20)
		if err != nil {
			return false
		}
		body = string(response.Body)
		return response.StatusCode == status &&
			!slices.ContainsFunc(texts, func(text string) bool { return !strings.Contains(body, text) })
	})
	return body
}

func awaitUnhealthy(t *testing.T, address string, reasons ...string) string {
	t.Helper()
	return awaitResponse(t, address+"/healthz", http.StatusServiceUnavailable, reasons...)
}

func TestRunReportsWhatAServiceWaitsFor(t *testing.T) {
	const cause = "starting: waiting for Ethereum (l1_rpc): still syncing"
	for kind, bodies := range map[Kind][2]string{
		KindSlasher: {cause + "\n", "ok\n"},
		KindPreconfer: {`{"status":"unavailable","reasons":[{"reason":"ethereum","detail":"` + cause + `"}]}`,
			`{"status":"ok","reasons":[]}`},
	} {
		var ready atomic.Bool
		address := startService(t, kind, func(ctx context.Context, r *Runner) error {
			_, err := Await(ctx, r.Log, ethereumDependency, func() (any, error) {
				if !ready.Load() {
					return nil, errors.New("still syncing")
				}
				return nil, nil
			})
			r.ServeHealth()
			return err
		})
		awaitUnhealthy(t, address, bodies[0])
		awaitResponse(t, address+"/metrics", http.StatusOK, "espresso_healthy 0")
		ready.Store(true)
		awaitResponse(t, address+"/healthz", http.StatusOK, bodies[1])
		awaitResponse(t, address+"/metrics", http.StatusOK, "espresso_healthy 1")
	}
}

func TestRunHandsItsPortToTheServicesOwnServer(t *testing.T) {
	starting, finish := context.WithCancel(t.Context())
	defer finish()
	address := startService(t, KindOperator, func(ctx context.Context, r *Runner) error {
		_ = r.Listener().Close() // An operator discards its first server after a checkpoint sync.
		listener := r.Listener()
		<-starting.Done()
		return httpx.Serve(ctx, listener, health.Check(nil), httpx.ServerOptions{})
	})
	awaitResponse(t, address+"/readyz", http.StatusServiceUnavailable, `"reason":"starting"`)
	awaitResponse(t, address+"/v0/status", http.StatusServiceUnavailable, `"error":"the service is starting"`)
	awaitResponse(t, address+"/v0/status/metrics", http.StatusOK, "espresso_healthy 0")
	finish()
	awaitResponse(t, address+"/v0/status", http.StatusOK)
}

func TestRunBlamesTheInputOnlyBeforeTheStartOrIfMarked(t *testing.T) {
	for _, c := range []struct {
		err              error
		started, runtime bool
	}{
		{io.EOF, false, false},
		{io.EOF, true, true},
		{InputError{io.EOF}, true, false},
		{health.Permanent(io.EOF), true, false},
	} {
		err := Run(t.Context(), KindRelay, "127.0.0.1:0", zerolog.Nop(), func(ctx context.Context, r *Runner) error {
			if c.started {
				r.Started()
			}
			return runAll(ctx, func(context.Context) error { return c.err })
		})
		if !errors.Is(err, io.EOF) || errors.As(err, new(RuntimeError)) != c.runtime {
			t.Errorf("%+v: got %#v", c, err)
		}
	}
}

func TestHealthPortServesASecondClient(t *testing.T) {
	address := startService(t, KindSigner, func(context.Context, *Runner) error { return nil })
	awaitUnhealthy(t, address)
	httpxtest.CheckConnectionLimit(t, address, "/metrics", 64)
}

func TestPreconferLimitsServeASecondClient(t *testing.T) {
	listener := httptest.NewUnstartedServer(nil).Listener
	background(t, func(ctx context.Context) error {
		return httpx.Serve(ctx, listener, health.Check(nil), preconferServer)
	})
	httpxtest.CheckConnectionLimit(t, listener.Addr().String(), "/", preconferServer.ClientConns)
}

func TestRunnerReportsAnEmptyAccountAndAFailedRound(t *testing.T) {
	l1, empty := devl1test.Start(t, devl1.Config{BlockTime: -1}), common.Address{0xee}
	must(t, l1.Skip(devl1.GenesisAge)) // The genesis block is old, so the endpoint would count as stale.
	address := startService(t, KindPodWatch, func(ctx context.Context, r *Runner) error {
		r.AddJob("chain", "check", time.Hour).Report(errors.New("the beacon node is syncing"))
		r.ServeHealth(r.MonitorBalance(ctx, l1.Client(), empty))
		return nil
	})
	awaitUnhealthy(t, address, "insufficient funds: account "+empty.Hex(), "the beacon node is syncing")
}

func TestJobIsHealthyOnlyAfterARecentSuccess(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := new(Runner)
		job := r.AddJob("chain", "poll", time.Minute)
		expectHealth(t, r.Health(), "chain")
		job.Report(nil)
		expectHealth(t, r.Health(), "")
		time.Sleep(time.Minute) // The next round hangs.
		expectHealth(t, r.Health(), "chain")
		job.Report(io.EOF)
		expectHealth(t, r.Health(), "chain")
		job.Report(nil)
		expectHealth(t, r.Health(), "")
	})
}

func TestManualStatesTheJobOfEveryService(t *testing.T) {
	page, err := os.ReadFile("../../../docs/running/monitoring.md")
	must(t, err)
	for _, s := range Services {
		if row := "| `" + s.Command + "` | " + s.Job + " |"; !strings.Contains(string(page), row) {
			t.Errorf("docs/running/monitoring.md lacks the row %s", row)
		}
	}
}

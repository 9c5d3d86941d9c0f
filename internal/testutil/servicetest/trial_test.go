//go:build unix

package servicetest

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httputil"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/health"
)

const (
	// waitLimit only ends a wait that will never succeed. It is well above the time after which a service must report
	// that it has stalled.
	waitLimit = health.ChainTimeout + 3*time.Minute
	// unhealthyFor is how long a health check must keep failing, so that a normal start does not count.
	unhealthyFor = 20 * time.Second
	pollInterval = time.Second
)

// plan describes a trial, in which one process meets one fault twice: at startup, and after it has done its job.
type plan struct {
	command    string
	dependency dependency
	fault      state
	// position is the index of the source that is faulty at startup, among the given number of sources.
	position, sources int
}

func (p plan) String() string {
	place := "alone"
	if p.sources > 1 {
		place = fmt.Sprintf("%d-of-%d", p.position+1, p.sources)
	}
	return fmt.Sprintf("%s/%s/%s/%s", strings.ReplaceAll(p.command, " ", "-"), p.dependency.name, p.fault, place)
}

// program describes how to run a command, and how to see that it does its job.
type program struct {
	// flags writes the configuration, and returns the arguments that follow the command's name.
	flags func(*trial) []string
	// job returns the steps that give the service new work, and that check the result.
	job func(*trial) []step
	// duringStall, if set, checks what clients see while the disk is stalled.
	duringStall func(*trial) step
	// printsResults means that standard output is the job's result, and not a log.
	printsResults bool
}

// step is repeated until it succeeds, and never afterward. Accepted work is thus not submitted again.
type step func(context.Context) error

// trial is a running plan.
type trial struct {
	plan
	*workspace
	lane    *lane
	program program
	fronts  []*front
	listen  string // where the service serves /healthz
	process *process
	web     *http.Client // for requests to the service
	leaked  sync.Once
}

func (l *lane) runTrial(t *testing.T, p plan, program program) {
	r := &trial{plan: p, workspace: newWorkspace(t, l.binary), lane: l, program: program, listen: freeAddress(t)}
	r.web = &http.Client{Transport: r}
	// Services cache the genesis next to the deployment file, so a copy makes them read it from Ethereum.
	must(t, l.net.deployment.Save(r.path("deployment.json")))
	if p.dependency.run != nil {
		p.dependency.run(r, append(strings.Fields(p.command), program.flags(r)...))
		return
	}
	for range p.sources {
		f := newFront(t)
		p.dependency.connect(r, f)
		f.set(good)
		r.fronts = append(r.fronts, f)
	}
	args := append(strings.Fields(p.command), program.flags(r)...)
	first, next := r.fronts[p.position], r.fronts[(p.position+1)%p.sources]
	first.set(p.fault)
	r.process = r.start(args...)
	defer func() { r.checkSecret("the output", r.process.output()) }()

	// A stale source has everything that a service only reads once.
	need := p.dependency.need
	r.expect("at startup", first, need == always || need == atStartup && p.fault != stale)
	// The service has probably moved on to the next source, so that one fails now.
	next.set(p.fault)
	r.expect("later", next, need == always)
	if err := r.process.stop(); err != nil {
		t.Errorf("after SIGTERM: %v", err)
	}
	ended := r.process.cmd.ProcessState
	t.Logf("the service used %.1fs of processor time", (ended.UserTime() + ended.SystemTime()).Seconds())
}

// expect gives the service work while a source is faulty. If the service cannot work without that source, it must
// report that, and complete the work once the source has recovered. Otherwise, it must complete the work despite the
// fault. In both cases it must then be healthy.
func (r *trial) expect(when string, faulty *front, needed bool) {
	began := time.Now()
	done, stop := runSteps(r.t.Context(), r.program.job(r))
	defer stop()
	if needed && r.sources == 1 {
		reason := r.awaitUnhealthy(when)
		r.t.Logf("%s: unhealthy after %.0fs: %.300s", when, (time.Since(began) - unhealthyFor).Seconds(), reason)
		r.readMetrics()
		if r.dependency.fallback {
			r.await(when+": the job without the source", done)
		}
		faulty.set(good)
		when += ", after the source recovered"
	}
	r.await(when+": the job", done)
	r.await(when+": a passing health check", r.isHealthy)
	r.readMetrics()
	r.t.Logf("%s: done after %.0fs", when, time.Since(began).Seconds())
	if faulty != nil {
		faulty.set(good)
	}
}

func (r *trial) awaitUnhealthy(when string) (reason string) {
	since := time.Now()
	// Load does not excuse a late report, because the services measure their timeouts by the clock.
	r.awaitWithGrace(when+": a failing health check", 0, func(ctx context.Context) error {
		_, err := r.request(ctx, http.MethodGet, "/healthz", nil)
		if reason = healthReason(err); reason == "" {
			since = time.Now()
			return cmp.Or(err, errors.New("the service reports that it is healthy"))
		}
		if r.waitsForWorkingEthereum(reason) {
			since = time.Now()
		}
		return require(time.Since(since) >= unhealthyFor, "it only fails at times: %s", reason)
	})
	return reason
}

// waitsForWorkingEthereum reports whether a reason is due to a slow start on a busy machine, and not to the fault.
func (r *trial) waitsForWorkingEthereum(reason string) bool {
	return r.dependency.name != ethereum.name && strings.Contains(reason, "waiting for Ethereum")
}

// healthReason returns the reasons in a response with status 503, which is either JSON or plain text.
func healthReason(err error) (reason string) {
	var response *statusError
	if !errors.As(err, &response) || response.code != http.StatusServiceUnavailable {
		return ""
	}
	var checks schema.Checks
	if json.Unmarshal(response.body, &checks) != nil {
		reason = string(response.body)
	}
	for _, r := range checks.Reasons {
		reason += r.Detail + " "
	}
	return strings.Join(strings.Fields(reason), " ")
}

func (r *trial) readMetrics() {
	r.await("the metrics", func(ctx context.Context) error {
		_, _ = r.request(ctx, http.MethodGet, "/v0/status", nil) // Only nodes have this route.
		_, err := r.request(ctx, http.MethodGet, "/metrics", nil)
		if err != nil {
			_, err = r.request(ctx, http.MethodGet, "/v0/status/metrics", nil)
		}
		return err
	})
}

// RoundTrip sends a request to the service, and searches the response for the secret.
func (r *trial) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := transport.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	dump, err := httputil.DumpResponse(response, true)
	if err != nil {
		return nil, errors.Join(err, response.Body.Close())
	}
	r.checkSecret("the response to "+request.URL.Path, dump)
	return response, nil
}

func (r *trial) checkSecret(where string, text []byte) {
	if i := bytes.Index(text, []byte(secret)); i >= 0 {
		r.leaked.Do(func() { r.t.Errorf("%s has the secret: %s", where, text[max(0, i-200):min(len(text), i+200)]) })
	}
}

func (r *trial) request(ctx context.Context, method, path string, body []byte, header ...string) ([]byte, error) {
	return fetch(ctx, r.web, method, "http://"+r.listen+path, body, header...)
}

// urls returns the value of a dependency's setting: the fronts if it is the one under test, and otherwise the defaults.
func (r *trial) urls(name string, defaults ...string) []string {
	out := []string{}
	if name != r.dependency.name {
		return append(out, defaults...)
	}
	for _, f := range r.fronts {
		out = append(out, f.url)
	}
	return out
}

// url is like urls, for an optional setting with one value.
func (r *trial) url(name string) string { return strings.Join(r.urls(name), "") }

// settings returns the keys that most configuration files have, together with more.
func (r *trial) settings(more object) object {
	return with(object{
		"deployment": r.path("deployment.json"),
		"l1_rpc":     r.urls(ethereum.name, r.lane.net.l1.HTTP()),
		"operators":  r.urls(operators.name, r.lane.api),
		"log_level":  "debug",
	}, more)
}

// runSteps runs steps in the background. done returns nil once all have succeeded, and until then the latest error.
func runSteps(ctx context.Context, steps []step) (done step, stop func()) {
	var latest atomic.Pointer[error]
	var running sync.WaitGroup
	latest.Store(new(errors.New("no step has ended")))
	ctx, cancel := context.WithCancel(ctx)
	running.Go(func() {
		for i, s := range steps {
			for err := s(ctx); err != nil; err = s(ctx) {
				latest.Store(new(fmt.Errorf("step %d of %d: %w", i+1, len(steps), err)))
				if clock.Sleep(ctx, pollInterval) != nil {
					return
				}
			}
		}
		latest.Store(new(error))
	})
	return func(context.Context) error { return *latest.Load() }, func() {
		cancel()
		running.Wait()
	}
}

package client_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/operator/httplimit/pipetest"
)

func TestClientHidesCredentialsOfNodeURLs(t *testing.T) {
	for name, handler := range map[string]http.HandlerFunc{
		"closes the connection": func(http.ResponseWriter, *http.Request) { panic(http.ErrAbortHandler) },
		"is not a node":         func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "hello") },
		"sends no proof":        func(w http.ResponseWriter, _ *http.Request) { fmt.Fprintln(w, "{}") },
		"echoes the URL": func(w http.ResponseWriter, r *http.Request) {
			httpx.WriteJSON(w, http.StatusBadGateway, schema.Error{Error: r.RequestURI, Reason: "proxy"})
		},
	} {
		server := httptest.NewServer(handler)
		defer server.Close()
		host := server.Listener.Addr().String()
		ctx, notice := context.WithCancelCause(t.Context())
		c, err := client.New([]string{"http://user:s3cret-a@" + host + "/s3cret-b/v0?key=s3cret-c"},
			client.WithNotice(notice))
		if err != nil {
			t.Fatal(err)
		}
		_, err = c.Verified(ctx, nil, 1, 42)
		c.Headers(ctx, 1, func(*schema.Header) error { return nil })
		for _, err := range []error{err, context.Cause(ctx)} {
			if text := fmt.Sprint(err); strings.Contains(text, "s3cret") || !strings.Contains(text, host) {
				t.Errorf("the server %s: %v", name, err)
			}
		}
	}
	if _, err := client.New([]string{"user:s3cret@host"}); err == nil || strings.Contains(err.Error(), "s3cret") {
		t.Errorf("an invalid URL: %v", err)
	}
}

// serveByHost acts as a node that hangs, one that only sends heartbeats, or one that has block 1.
func serveByHost(w http.ResponseWriter, r *http.Request) {
	switch {
	case r.Host == "hung":
		<-r.Context().Done()
	case !strings.Contains(r.URL.Path, "/stream/"):
		httpx.WriteJSON(w, http.StatusOK, r.Host)
	case r.Host == "good":
		fmt.Fprintln(w, `{"version": {"Version": {"major": 1}}, "fields": {"height": 1}}`)
	default:
		for http.NewResponseController(w).Flush() == nil && clock.Sleep(r.Context(), 15*time.Second) == nil {
			fmt.Fprintln(w)
		}
	}
}

func TestStreamLeavesStaleAndHungNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		listener := pipetest.New()
		serveUntilEnd(t, listener, http.HandlerFunc(serveByHost))
		c, err := client.New([]string{"http://stale", "http://hung", "http://good"}, client.WithHTTP(listener.Client()))
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
		defer cancel()
		if err := c.Headers(ctx, 1, func(*schema.Header) error { return errEnough }); !errors.Is(err, errEnough) {
			t.Fatalf("no header arrived: %v", err)
		}
		var host string
		if err := c.Get(ctx, "/v0/status", &host); host != "good" {
			t.Errorf("the next request went to %q: %v", host, err)
		}
		synctest.Wait()
	})
}

func TestClientHasOnlySmallDependencies(t *testing.T) {
	out, err := exec.CommandContext(t.Context(), "go", "list", "-deps", "-f",
		"{{if and .Module (not .Module.Main)}}{{.ImportPath}}{{end}}", ".").Output()
	if err != nil || len(out) == 0 {
		t.Fatalf("list the dependencies: %v", err)
	}
	allowed := []string{
		"github.com/bits-and-blooms/bitset", "github.com/consensys/gnark-crypto/",
		"github.com/ethereum/go-ethereum/common/lru", "github.com/klauspost/cpuid/", "github.com/klauspost/reedsolomon",
		"golang.org/x/crypto/", "golang.org/x/sync/", "golang.org/x/sys/", "golang.org/x/time/",
	}
	for name := range strings.FieldsSeq(string(out)) {
		if !slices.ContainsFunc(allowed, func(prefix string) bool { return strings.HasPrefix(name, prefix) }) {
			t.Errorf("every program that uses the client would link %s", name)
		}
	}
}

func TestClientLeavesAServerThatRejectsEveryRequest(t *testing.T) {
	good := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { fmt.Fprint(w, 7) }))
	defer good.Close()
	for _, status := range []int{400, 405, 413, 415} {
		proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			http.Error(w, "rejected by the proxy", status)
		}))
		defer proxy.Close()
		c, err := client.New([]string{proxy.URL, good.URL})
		if err != nil {
			t.Fatal(err)
		}
		if height, err := c.Height(t.Context()); err != nil || height != 7 {
			t.Errorf("after status %d: got height %d and %v", status, height, err)
		}
	}
}

func TestClientSharesItsDeadlineAmongNodes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		listener := pipetest.New()
		serveUntilEnd(t, listener, http.HandlerFunc(serveByHost))
		c, err := client.New([]string{"http://hung", "http://good"}, client.WithHTTP(listener.Client()))
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		var host string
		if err := c.Get(ctx, "/v0/status", &host); host != "good" {
			t.Errorf("the response came from %q: %v", host, err)
		}
		synctest.Wait()
	})
}

func TestSubmitOnlyUsesAStaleNodeIfNoOtherResponds(t *testing.T) {
	recent := chain(t)
	stale, current := node(chain(t)), node(recent)
	recent.Wait(time.Since(current.Status().LastDecide) + time.Hour)
	for range 4 {
		recent.Append()
	}
	server := serve(t, current)
	c := dial(t, serve(t, stale).URL, server.URL)
	if hash, err := c.Submit(t.Context(), 9, []byte("a")); err != nil || stale.Waits(hash) || !current.Waits(hash) {
		t.Errorf("the transaction did not go to the current node only (%v)", err)
	}
	server.Close()
	if hash, err := c.Submit(t.Context(), 9, []byte("b")); err != nil || !stale.Waits(hash) {
		t.Errorf("the transaction did not go to the remaining node (%v)", err)
	}
}

func TestSubmitReachesAStaleNodeIfTheOtherOneHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		listener, posted := pipetest.New(), make(chan struct{}, 1)
		serveUntilEnd(t, listener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.Host == "hung":
				<-r.Context().Done()
			case r.Method == http.MethodPost:
				posted <- struct{}{}
			case strings.HasSuffix(r.URL.Path, "/block-height"):
				fmt.Fprint(w, 1)
			default:
				fmt.Fprint(w, `{"version": {"Version": {"major": 1}}, "fields": {"height": 1}}`)
			}
		}))
		c, err := client.New([]string{"http://stale", "http://hung"}, client.WithHTTP(listener.Client()))
		if err != nil {
			t.Fatal(err)
		}
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		began := time.Now()
		if _, err := c.Submit(ctx, 9, []byte("a")); len(posted) == 0 || time.Since(began) == 0 {
			t.Errorf("the stale node was not tried after the other one: %v", err)
		}
		synctest.Wait()
	})
}

func TestClientSwitchesItsNodeOnceForOverdueData(t *testing.T) {
	blocks := chain(t)
	first, second := node(blocks), node(blocks)
	blocks.Wait(time.Since(first.Status().LastDecide) + time.Hour)
	for range 4 {
		blocks.Append()
	}
	c := dial(t, serve(t, first).URL, serve(t, second).URL)
	submit := func(data string, wantFirst bool) time.Time {
		t.Helper()
		began := time.Now()
		hash, err := c.Submit(t.Context(), 9, []byte(data))
		if err != nil || first.Waits(hash) != wantFirst || second.Waits(hash) == wantFirst {
			t.Fatalf("transaction %s went to the wrong node (%v)", data, err)
		}
		return began
	}
	a, b := submit("a", true), submit("b", true)
	c.ReportOverdue(a)
	submit("c", false)
	c.ReportOverdue(b) // The second node is not responsible for this one.
	c.ReportOverdue(submit("d", false))
	submit("e", true)
}

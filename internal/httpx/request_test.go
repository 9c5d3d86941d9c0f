package httpx_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/url"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/internal/httpx"
)

// transport responds to requests without a network.
type transport func(*http.Request) (*http.Response, error)

func (f transport) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

func clientFor(handler http.HandlerFunc) *http.Client {
	return &http.Client{Transport: transport(func(r *http.Request) (*http.Response, error) {
		w := httptest.NewRecorder()
		if handler(w, r); r.Context().Err() != nil {
			return nil, fmt.Errorf("%s: %w", r.URL, r.Context().Err())
		}
		return w.Result(), nil
	})}
}

func TestParseRejectsInvalidURLsWithoutQuotingThem(t *testing.T) {
	for _, raw := range []string{"", "s3cret", "user:s3cret@host", "ftp://host/s3cret", "http://", "http://host:s3cret",
		"http://host/s3cret%zz", "http://a/s3cret,http://b", "http://a/s3cret http://b"} {
		if _, err := httpx.Parse(raw); err == nil || strings.Contains(err.Error()+httpx.Redact(raw), "s3cret") {
			t.Errorf("%q: got %v and %s", raw, err, httpx.Redact(raw))
		}
	}
}

func TestJoinKeepsPathAndQueryOfNodeURL(t *testing.T) {
	for base, want := range map[string]string{
		"http://v0":                    "http://v0/v0/a?b=1",
		" http://host/v0/ ":            "http://host/v0/a?b=1",
		"http://host/x%2Fy/v0?k=v#top": "http://host/x%2Fy/v0/a?k=v&b=1",
	} {
		if got := httpx.Join(httpx.NodeBase(base), "/v0/a?b=1"); got != want {
			t.Errorf("%q: got %s, want %s", base, got, want)
		}
	}
}

func TestFetchHidesCredentials(t *testing.T) {
	request := httpx.Request{URL: "http://s3cret-a:s3cret%2Fb@host/s3cret%20c?key=s3cret%2Bd&s3cret-e", Path: "/route"}
	client := clientFor(func(w http.ResponseWriter, r *http.Request) {
		user, password, _ := r.BasicAuth()
		w.WriteHeader(http.StatusForbidden)
		fmt.Fprintln(w, r.URL, r.URL.Path, r.URL.Query(), user, password, r.Header.Get("Authorization"))
	})
	response, err := httpx.Fetch(t.Context(), client, request, 1024)
	if err != nil {
		t.Fatal(err)
	}
	if text := string(response.Body); strings.Contains(text, "s3cret") || !strings.Contains(text, "Basic …") {
		t.Errorf("the body is %s", text)
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	_, err = httpx.Fetch(ctx, client, request, 1024)
	if !errors.Is(err, context.Canceled) || !errors.As(err, new(*url.Error)) ||
		strings.Contains(fmt.Sprint(err, httpx.Cause(err)), "s3cret") {
		t.Errorf("the error is %v", err)
	}
}

func TestFetchOnlyFollowsRedirectsWithinOneServer(t *testing.T) {
	for _, c := range []struct {
		method, from, to string
		want             int
	}{
		{"GET", "http://host", "/new", http.StatusOK},
		{"GET", "http://host", "https://host/new", http.StatusOK},
		{"GET", "https://host", "http://host/new", http.StatusFound},
		{"GET", "http://host", "http://host:81/new", http.StatusFound},
		{"GET", "http://host", "https://other/new", http.StatusFound},
		{"GET", "http://host", "/loop", http.StatusFound},
		{"POST", "http://host", "/new", http.StatusFound}, // It would become a GET request.
	} {
		client := clientFor(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/new" {
				http.Redirect(w, r, c.to, http.StatusFound)
			}
		})
		response, err := httpx.Fetch(t.Context(), client, httpx.Request{Method: c.method, URL: c.from}, 1024)
		if err != nil || response.StatusCode != c.want {
			t.Errorf("%v: got %v, %v", c, response, err)
		}
	}
}

func TestFetchLimitsSizeAndTime(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		slow := clientFor(func(w http.ResponseWriter, _ *http.Request) {
			time.Sleep(2 * httpx.DefaultTimeout)
			fmt.Fprint(w, "four")
		})
		_, err := httpx.Fetch(t.Context(), slow, httpx.Request{URL: "http://host"}, 4)
		if !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("a request without a deadline: %v", err)
		}
		slow.Timeout = time.Second
		for limit, want := range map[int64]error{4: nil, 3: httpx.ErrTooLarge} {
			_, err := httpx.Fetch(t.Context(), slow, httpx.Request{URL: "http://host", Stream: true}, limit)
			if !errors.Is(err, want) {
				t.Errorf("a stream with a limit of %d bytes: %v", limit, err)
			}
		}
	})
}

func TestFetchHidesPasswordsWithUnescapedCharacters(t *testing.T) {
	client := &http.Client{Transport: transport(func(r *http.Request) (*http.Response, error) {
		return nil, fmt.Errorf("dial port %s: lookup %s: no such host", r.URL.Port(), r.URL.Hostname())
	})}
	for _, start := range []string{"user:4711", "user:x4711", "user:x@4711", "x4711", "x4711:"} {
		for _, character := range "/?#@" {
			raw := fmt.Sprintf("http://%s%c4711@host/v0", start, character)
			_, err := httpx.Parse(raw)
			if err == nil {
				_, err = httpx.Fetch(t.Context(), client, httpx.Request{URL: httpx.NodeBase(raw)}, 1024)
			}
			if err == nil || strings.Contains(err.Error()+httpx.Redact(raw), "4711") {
				t.Errorf("%s: got %v and %s", raw, err, httpx.Redact(raw))
			}
		}
	}
	if _, err := httpx.Parse("https://host:8443/logo@2x.png?from=a@b"); err != nil {
		t.Errorf("a valid URL: %v", err)
	}
}

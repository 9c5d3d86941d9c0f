package api_test

import (
	"net/http"
	"testing"

	"github.com/espresso-avs/espresso/operator/api"
)

// ask sends a request as a browser would for the given origin, or the preflight request for a submission.
func (f *fixture) ask(origin, path string, preflight bool) (int, http.Header) {
	f.t.Helper()
	r, err := http.NewRequestWithContext(f.t.Context(), http.MethodGet, f.base+path, http.NoBody)
	if err != nil {
		f.t.Fatal(err)
	}
	r.Header.Set("Origin", origin)
	if preflight {
		r.Method = http.MethodOptions
		r.Header.Set("Access-Control-Request-Method", http.MethodPost)
		r.Header.Set("Access-Control-Request-Headers", "content-type")
	}
	response, err := http.DefaultClient.Do(r)
	if err != nil {
		f.t.Fatal(err)
	}
	if err := response.Body.Close(); err != nil {
		f.t.Fatal(err)
	}
	return response.StatusCode, response.Header
}

func TestCORSAllowsOnlyListedOrigins(t *testing.T) {
	const page, other = "https://explorer.example.org", "https://example.org"
	for _, c := range []struct {
		origins api.Origins
		origin  string
		allowed string // the Access-Control-Allow-Origin header, or empty
	}{
		{nil, page, ""}, {api.Origins{page}, page, page}, {api.Origins{page}, other, ""}, {api.Origins{other, page},
			page, page}, {api.Origins{"*"}, other, "*"}, {api.Origins{page}, "*", ""},
	} {
		l := limits()
		l.Origins = c.origins
		w := start(t, l)
		// An allowed origin can also read error responses.
		for path, want := range map[string]int{"/v0/status": 200, "/nowhere": 404} {
			if status, h := w.ask(c.origin, path, false); status != want ||
				h.Get("Access-Control-Allow-Origin") != c.allowed || len(c.origins) > 0 && c.allowed != "*" &&
				h.Get("Vary") != "Origin" {
				t.Errorf("%v: %s reads %s: %d %v", c.origins, c.origin, path, status, h)
			}
		}
		status, h := w.ask(c.origin, "/v0/submit/submit", true)
		if h.Get("Access-Control-Allow-Origin") != c.allowed || (status == http.StatusNoContent) != (c.allowed != "") {
			t.Errorf("%v: preflight of %s: %d %v", c.origins, c.origin, status, h)
		}
		if c.allowed != "" && (h.Get("Access-Control-Allow-Methods") != "GET, POST" ||
			h.Get("Access-Control-Allow-Headers") != "Content-Type, Espresso-Reservation") {
			t.Errorf("%v: preflight of %s: %v", c.origins, c.origin, h)
		}
	}
}

func TestOriginsCheckRequiresBrowserSpelling(t *testing.T) {
	for origin, good := range map[string]bool{
		"*": true, "https://example.org": true, "http://localhost:5173": true, "http://[::1]:8080": true,
		"": false, "null": false, "example.org": false, "https://example.org/": false, "https://Example.org": false,
		"https://example.org:443": false, "https://example.org:": false,
		"http://a:80": false, "https://*.example.org": false, "https://u@example.org": false,
		"https://example.org?": false, "ftp://example.org": false, "https://": false,
	} {
		if err := (api.Origins{origin}).Check(); (err == nil) != good {
			t.Errorf("%q: %v", origin, err)
		}
	}
	if (api.Origins{"*", "https://example.org"}).Check() == nil {
		t.Error("everybody and somebody")
	}
}

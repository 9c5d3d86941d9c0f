package api

import (
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// Origins lists the web origins that may read the API from a browser (CORS), spelled as browsers send them. A single
// "*" allows all origins. Credentials are never allowed, because no response is private or depends on the caller.
type Origins []string

// Check returns an error if an entry could never match a browser's Origin header, or if "*" is not the only entry.
func (o Origins) Check() error {
	for _, origin := range o {
		u, err := url.Parse(origin)
		switch {
		case origin == "*" && len(o) == 1:
		case origin == "*":
			return errors.New("`\"*\" allows all origins: remove the other entries`")
		case err != nil || u.Scheme != "https" && u.Scheme != "http" || u.Hostname() == "" ||
			u.Scheme+"://"+u.Host != origin || strings.ToLower(origin) != origin || strings.Contains(origin, "*"):
			return fmt.Errorf(
				"%q: use the form https://example.org or https://example.org:8443, in lowercase and without a path",
				origin)
		case u.Scheme == "https" && u.Port() == "443", u.Scheme == "http" && u.Port() == "80",
			strings.HasSuffix(origin, ":"):
			return fmt.Errorf("%q: omit the default port, as browsers do", origin)
		}
	}
	return nil
}

// applyCORS sets the CORS headers for an allowed origin, which also apply to error responses. It responds to a
// preflight request, and reports whether it did.
func (o Origins) applyCORS(w http.ResponseWriter, r *http.Request) (responded bool) {
	if len(o) == 0 {
		return false
	}
	h, origin := w.Header(), r.Header.Get("Origin")
	if o[0] == "*" {
		origin = "*"
	} else {
		h.Add("Vary", "Origin") // otherwise a cache could serve one origin's response to another
	}
	if !slices.Contains(o, origin) {
		return false
	}
	h.Set("Access-Control-Allow-Origin", origin)
	h.Set("Access-Control-Expose-Headers", "Retry-After")
	if r.Method != http.MethodOptions || r.Header.Get("Access-Control-Request-Method") == "" {
		return false
	}
	h.Set("Access-Control-Allow-Methods", "GET, POST")
	h.Set("Access-Control-Allow-Headers", "Content-Type")
	h.Set("Access-Control-Max-Age", "7200")
	w.WriteHeader(http.StatusNoContent)
	return true
}

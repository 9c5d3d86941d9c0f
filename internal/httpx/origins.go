package httpx

import (
	"errors"
	"fmt"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strings"
)

// LocalOrigins is the entry of Origins that allows pages on the browser's own machine, on any port. Check rejects it,
// so a server that offers it must remove it first.
const LocalOrigins = "localhost"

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
			return errors.New(`"*" allows all origins: remove the other entries`)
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

// AllowsOrigin reports whether the list allows a web page with this origin.
func AllowsOrigin(o Origins, origin string) bool {
	if slices.Contains(o, "*") || slices.Contains(o, origin) {
		return true
	}
	u, err := url.Parse(origin)
	return err == nil && slices.Contains(o, LocalOrigins) &&
		(u.Hostname() == "localhost" || net.ParseIP(u.Hostname()).IsLoopback())
}

// AllowsWebSocket reports whether a request may open a WebSocket, to which browsers do not apply CORS. It allows
// clients without an Origin header, the server's own page, and the listed origins.
func AllowsWebSocket(o Origins, r *http.Request) bool {
	origin := r.Header.Get("Origin")
	if origin == "" || AllowsOrigin(o, origin) {
		return true
	}
	u, err := url.Parse(origin)
	return err == nil && strings.EqualFold(u.Host, r.Host)
}

// CORS sets the CORS headers of a REST API for an allowed origin, which also apply to error responses. It responds to
// that origin's preflight request, and reports whether it did. Requests may have Content-Type and the given headers.
func CORS(o Origins, w http.ResponseWriter, r *http.Request, headers ...string) (responded bool) {
	if len(o) == 0 {
		return false
	}
	origin := r.Header.Get("Origin")
	if o[0] == "*" {
		origin = "*"
	}
	if !allow(o, w, origin) || r.Method != http.MethodOptions || r.Header.Get("Access-Control-Request-Method") == "" {
		return false
	}
	answerPreflight(w, strings.Join(append([]string{"Content-Type"}, headers...), ", "))
	return true
}

// WalletCORS is CORS for a JSON-RPC server. It responds to every OPTIONS request, and allows any request header,
// because wallet libraries add their own.
func WalletCORS(o Origins, w http.ResponseWriter, r *http.Request) (responded bool) {
	allow(o, w, r.Header.Get("Origin"))
	if r.Method != http.MethodOptions {
		return false
	}
	answerPreflight(w, "Content-Type, *")
	return true
}

// allow lets the origin read the response if it is on the list, and reports whether it is.
func allow(o Origins, w http.ResponseWriter, origin string) bool {
	h := w.Header()
	if origin != "*" || !slices.Contains(o, "*") {
		h.Add("Vary", "Origin") // otherwise a cache could serve one origin's response to another
	}
	if origin == "" || !AllowsOrigin(o, origin) {
		return false
	}
	h.Set("Access-Control-Allow-Origin", origin)
	h.Set("Access-Control-Expose-Headers", "Retry-After")
	return true
}

func answerPreflight(w http.ResponseWriter, headers string) {
	h := w.Header()
	h.Set("Access-Control-Allow-Methods", "GET, POST")
	h.Set("Access-Control-Allow-Headers", headers)
	h.Set("Access-Control-Max-Age", "7200")
	w.WriteHeader(http.StatusNoContent)
}

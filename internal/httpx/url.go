package httpx

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
)

// Parse parses one absolute URL with one of the schemes, which default to http and https. It ignores surrounding white
// space. Its errors contain no part of the URL.
func Parse(raw string, schemes ...string) (*url.URL, error) {
	if len(schemes) == 0 {
		schemes = []string{"http", "https"}
	}
	raw = strings.TrimSpace(raw)
	// url.Parse would read a second URL as part of the first one's path.
	if strings.ContainsAny(raw, " \t") || strings.Contains(raw, ",http") || strings.Contains(raw, ",ws") {
		return nil, errors.New("want a single URL without spaces")
	}
	u, err := url.Parse(raw)
	// An @ is valid in a path or a query. Fragments are dropped, so Redact would not see one there.
	if isAmbiguous(raw) && (err != nil || strings.Contains(u.Fragment, "@")) {
		return nil, errors.New("percent-encode the characters /, ?, # and @ in the user name and the password")
	}
	if err != nil || u.Host == "" || !slices.Contains(schemes, u.Scheme) {
		return nil, fmt.Errorf("want %s://host, with an optional port and path", strings.Join(schemes, "://host or "))
	}
	return u, nil
}

// Join appends a path, which starts with a slash, to a base URL. It keeps the queries of both.
func Join(base, path string) string {
	base, baseQuery := splitQuery(base)
	if path == "" {
		return withQuery(base, baseQuery)
	}
	path, query, _ := strings.Cut(path, "?")
	return withQuery(strings.TrimRight(base, "/")+path, strings.Trim(baseQuery+"&"+query, "&"))
}

// NodeBase returns the base URL of a sequencer node, which users may write with or without the API version /v0.
func NodeBase(raw string) string {
	base, query := splitQuery(raw)
	base = strings.TrimRight(base, "/")
	if !strings.HasSuffix(base, "://v0") {
		base = strings.TrimSuffix(base, "/v0")
	}
	return withQuery(base, query)
}

// splitQuery separates a URL from its query, and drops the fragment, which is never sent.
func splitQuery(raw string) (base, query string) {
	raw, _, _ = strings.Cut(strings.TrimSpace(raw), "#")
	base, query, _ = strings.Cut(raw, "?")
	return base, query
}

func withQuery(base, query string) string {
	if query == "" {
		return base
	}
	return base + "?" + query
}

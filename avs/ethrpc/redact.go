package ethrpc

import (
	"net/url"
	"strings"
)

// Redact returns the parts of an endpoint's URL that are safe to print, which are the scheme and the host.
func Redact(raw string) string {
	u, err := url.Parse(raw)
	if err != nil || u.Host == "" {
		return "(unreadable URL)"
	}
	shown := u.Scheme + "://" + u.Host
	if u.User != nil || len(u.Path) > 1 || u.RawQuery != "" {
		shown += "/…"
	}
	return shown
}

// scrubber returns a replacer that removes the secret parts of a URL from text. It is needed because libraries include
// the URL in their errors, and some servers echo API keys.
func scrubber(raw string) *strings.Replacer {
	pairs := []string{raw, Redact(raw)}
	hide := func(secret string) {
		if len(secret) >= 4 {
			pairs = append(pairs, secret, "…")
		}
	}
	if u, err := url.Parse(raw); err == nil {
		pairs = append(pairs, u.String(), Redact(raw), u.Redacted(), Redact(raw))
		hide(strings.Trim(u.EscapedPath(), "/"))
		hide(u.RawQuery)
		for _, segment := range strings.Split(u.Path, "/") {
			hide(segment)
		}
		for _, values := range u.Query() {
			for _, v := range values {
				hide(v)
			}
		}
		if u.User != nil {
			password, _ := u.User.Password()
			hide(password)
			hide(u.User.Username())
		}
	}
	return strings.NewReplacer(pairs...)
}

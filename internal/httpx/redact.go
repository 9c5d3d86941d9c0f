package httpx

import (
	"encoding/base64"
	"errors"
	"net/url"
	"slices"
	"strings"
)

// minSecret is the length of the shortest part of a URL that Scrub removes. Shorter ones occur in ordinary text.
const minSecret = 4

// Redact returns the parts of a URL that are safe to print, which are the scheme and the host.
func Redact(raw string) string {
	u, err := url.Parse(strings.TrimSpace(raw))
	if err != nil || u.Host == "" {
		return "(unreadable URL)"
	}
	if isAmbiguous(raw) {
		return "(URL that needs percent-encoding)"
	}
	shown := u.Scheme + "://" + u.Host
	if u.User != nil || len(u.Path) > 1 || u.RawQuery != "" {
		shown += "/…"
	}
	return shown
}

// isAmbiguous reports whether a URL has an @ after its host. If a password has an unescaped /, ? or #, the parser takes
// the text before that character for the host and the port.
func isAmbiguous(raw string) bool {
	_, rest, _ := strings.Cut(raw, "//")
	end := strings.IndexAny(rest, "/?#")
	return end >= 0 && strings.Contains(rest[end:], "@")
}

// RedactAll applies Redact to each URL.
func RedactAll(urls []string) []string {
	shown := make([]string, len(urls))
	for i, raw := range urls {
		shown[i] = Redact(raw)
	}
	return shown
}

// Scrub removes the credentials of the URLs from text that others wrote. Libraries include URLs in their errors, and
// some servers echo API keys.
func Scrub(text string, urls ...string) string {
	var pairs [][2]string
	for _, raw := range urls {
		if len(raw) < minSecret {
			continue
		}
		shown := Redact(raw)
		pairs = append(pairs, [2]string{raw, shown})
		u, err := url.Parse(strings.TrimSpace(raw))
		if err != nil || u.Host == "" {
			continue
		}
		pairs = append(pairs, [2]string{u.String(), shown}, [2]string{u.Redacted(), shown})
		if isAmbiguous(raw) {
			for part := range strings.FieldsSeq(u.Hostname() + " " + u.Port()) {
				pairs = append(pairs, [2]string{part, "…"})
			}
		} else { // The host stays readable, even if it contains the user name or a word of the path.
			pairs = append(pairs, [2]string{u.Host, u.Host})
		}
		for _, secret := range secretsOf(u) {
			if len(secret) >= minSecret {
				pairs = append(pairs, [2]string{secret, "…"})
			}
		}
	}
	// Longer matches come first, because one secret may start with another.
	slices.SortStableFunc(pairs, func(a, b [2]string) int { return len(b[0]) - len(a[0]) })
	var flat []string
	for _, pair := range pairs {
		flat = append(flat, pair[:]...)
	}
	return strings.NewReplacer(flat...).Replace(text)
}

// secretsOf lists the parts of a URL that may be credentials, both decoded and as they are sent.
func secretsOf(u *url.URL) []string {
	secrets := []string{strings.Trim(u.EscapedPath(), "/"), u.RawQuery}
	secrets = append(secrets, strings.Split(u.Path+"/"+u.EscapedPath(), "/")...)
	for parameter := range strings.SplitSeq(u.RawQuery, "&") {
		value := parameter[strings.Index(parameter, "=")+1:]
		decoded, _ := url.QueryUnescape(value) // A malformed value has no decoded form.
		secrets = append(secrets, value, decoded)
	}
	if u.User != nil {
		password, _ := u.User.Password()
		header := base64.StdEncoding.EncodeToString([]byte(u.User.Username() + ":" + password))
		secrets = append(secrets, u.User.String(), u.User.Username(), password, header)
	}
	return secrets
}

// ScrubError applies Scrub to an error's message. errors.Is and errors.As still find the causes.
func ScrubError(err error, urls ...string) error {
	if err == nil {
		return nil
	}
	if text := Scrub(err.Error(), urls...); text != err.Error() {
		return &scrubbedError{text, err}
	}
	return err
}

type scrubbedError struct {
	text  string
	cause error
}

func (e *scrubbedError) Error() string { return e.text }
func (e *scrubbedError) Unwrap() error { return e.cause }

// Cause returns the reason why a request failed, without the method and the URL. It is for callers that name the
// server themselves.
func Cause(err error) error {
	if failed, ok := errors.AsType[*url.Error](err); ok {
		return failed.Err
	}
	return err
}

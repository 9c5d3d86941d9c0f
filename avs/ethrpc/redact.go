package ethrpc

import "github.com/espresso-avs/espresso/internal/httpx"

// Redact returns the parts of an endpoint's URL that are safe to print, which are the scheme and the host.
func Redact(raw string) string { return httpx.Redact(raw) }

// Scrub returns text without the parts of rawURL that may be secret: its path, query and user information. Use it for
// error messages from a server, because some servers echo the request.
func Scrub(rawURL, text string) string { return httpx.Scrub(text, rawURL) }

package ethrpc

// Scrub returns text without the parts of rawURL that may be secret: its path, query and user information. Use it for
// error messages from a server, because some servers echo the request.
func Scrub(rawURL, text string) string { return scrubber(rawURL).Replace(text) }

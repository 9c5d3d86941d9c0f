// Package httpx is the HTTP layer of all clients and servers. The linter forbids building them anywhere else.
//
// For clients, it parses URLs, keeps their credentials out of errors, and limits redirects, time and response sizes.
// Everything in a configured URL except the scheme and the host counts as a credential. For servers, it provides
// timeouts, limits per client, a memory budget for request bodies, allowed origins and graceful shutdown. Each server
// words its own error responses.
//
// The public client imports this package, so it must stay free of large dependencies. Package ethdial has the parts
// that need go-ethereum.
package httpx

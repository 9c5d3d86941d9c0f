// Package ethrpc is an Ethereum JSON-RPC transport that handles the limits of commercial RPC providers.
//
//   - If a provider rejects a batch or a log range as too large, the request is halved, down to single calls and single
//     blocks. The size that succeeded is remembered.
//   - If a provider rate limits a request (HTTP 429 or 402), the request is retried after a backoff that respects
//     Retry-After.
//   - If a gateway fails temporarily (for example with HTTP 502), the request is retried.
//   - A Pool fails over between several endpoints.
//
// Callers do not need to handle any of this, because Endpoint.RPC and Pool.RPC return a standard go-ethereum client.
// The size of responses is limited. Errors never contain the parts of a URL in which providers put API keys.
//
// The package is used by avs/chain, which requires a quorum of endpoints to agree, and by the commands and services
// that send transactions. Endpoints are safe for concurrent use.
package ethrpc

// Package httplimit provides the protections that all of the project's HTTP servers share: per-client limits on request
// rates, connections and buffered responses, timeouts for stalled transfers, and graceful shutdown.
//
// Each server decides how to respond when a limit is exceeded. Rates, Counter and Unread are safe for concurrent use.
package httplimit

// Package fairorder is an operator's part of fair ordering. Package core/fair defines the formats and the rules.
//
// An operator has four duties:
//
//   - It puts the transactions that it accepts into lists, has a quorum timestamp each list, and sends the list to all
//     operators. If a list misses its cut-off, the operator puts its transactions into a new one (entry.go).
//   - It timestamps other operators' lists, and holds every list that it receives until that list is final (serve.go).
//   - It signs a cut-off only after the lists that reached it in time are final (serve.go).
//   - If it is drawn as a collector, it gathers a quorum's signatures for a cut-off and submits it (cutoff.go).
//
// Nothing is stored. After a restart, the operator reads the recent blocks of a namespace again when that namespace is
// next used (follow.go).
//
// The work is bounded. An operator creates at most one list per tick (schedule.go), follows the open namespaces on one
// goroutine, and signs one statement at a time. It limits the requests, pending bytes and namespaces of each peer.
package fairorder

package proposer

import "github.com/espresso-avs/espresso/core/types"

// priority names the source of transactions that a view favors if they do not all fit.
type priority uint8

const (
	// batchesFirst favors the batches that a quorum has stored, which carry all reserved data on slow links.
	batchesFirst priority = iota
	// buildersFirst lets a builder have the view although batches are pending. They then wait for one more view, which
	// is far less than counts as censorship (Rule R7(c)).
	buildersFirst
	// largeFirst is like batchesFirst, but keeps enough space from being sold for a transaction of the largest size.
	// Paid data could otherwise keep it out forever.
	largeFirst
	// forwardedFirst favors the transactions that were sent to the leader. Their sender may be unable to create
	// batches, so they could otherwise wait for as long as the load lasts.
	forwardedFirst
)

// priorities gives the priority of each view, by its number modulo 8. A priority must keep its views, because other
// operators time their requests by them.
var priorities = [8]priority{0: buildersFirst, 1: largeFirst, 4: buildersFirst, 6: forwardedFirst}

func priorityOf(s types.Slot) priority { return priorities[s.View%types.View(len(priorities))] }

func isForwardedTurn(s types.Slot) bool { return priorityOf(s) == forwardedFirst }

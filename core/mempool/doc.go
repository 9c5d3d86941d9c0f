// Package mempool implements a bounded pool of pending transactions that is fair between namespaces.
//
// Admission is fair because a namespace may hold at most as many bytes as are still free. So k greedy rollups leave
// 1/(k+1) of the pool for the next one, and an accepted transaction is never evicted. Selection is fair because Take
// serves the namespace that has been served the fewest bytes (start-time fair queueing). Two rollups with pending
// transactions therefore differ by at most one transaction each, no matter how much either submits. Within a namespace,
// transactions are taken in order of arrival. A transaction goes before all others once twice the size of the pool's
// contents has arrived after it, so its wait is bounded however many namespaces appear.
//
// The transactions of a reservation have their own queue, called a lane. Lanes are served first, in proportion to their
// rates, but free transactions keep a quarter of the bytes that are taken.
//
// A taken transaction stays in the pool until its outcome is known. Call Drop when a finalized block contains it, and
// ReturnUndecided when a later slot is finalized without it. A view timeout is not enough, because that view's block
// can still be finalized as an ancestor, and the transaction would then be ordered twice. A transaction that is lent to
// a batch stays until Drop is called, or until Reclaim is called because the batch was abandoned.
//
// The pool rejects transactions that are too large, already pending or recently finalized. It does not depend on
// clocks, peers or fees. A Pool is not safe for concurrent use.
package mempool

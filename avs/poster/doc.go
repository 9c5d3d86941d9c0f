// Package poster is the transaction manager. Every command and service sends its Ethereum transactions through it
// (docs/running/transactions.md).
//
// It estimates gas, checks the balance, signs, writes the transaction to a journal, and only then broadcasts it. After
// a restart it sends the same bytes again, or a replacement with the same nonce, so a call is never executed twice. A
// pending transaction is broadcast again in every block, in case a pool dropped it. If a pool accepted it and it is
// still pending after a few blocks, it is replaced with fees that are at least 10% higher, up to a limit. A
// transaction that a reorg removes is sent again.
//
// There are two interfaces to the same mechanism:
//
//   - A [Poster] is for services. It owns the account while the process runs, queues jobs, retries forever, and reports
//     problems through [Poster.Health]. A job with a lane is superseded by a later job of the same lane, which reuses
//     its nonce. A private job goes to a block builder first. All methods are safe for concurrent use.
//   - A [Sender] is for commands. It sends calls in order, waits for their receipts, and returns an error if it cannot
//     continue. With [Plan] and [Call.ID], a second run of an interrupted command completes the original action.
package poster

package mempool

import "fmt"

// Reason is the reason code for a rejected transaction (see docs/reference/reasons.md).
type Reason string

// The reasons for rejecting a transaction.
const (
	TooLarge      Reason = "tx_too_large"           // The transaction exceeds the size limit.
	Duplicate     Reason = "tx_duplicate"           // The transaction is already pending.
	Decided       Reason = "tx_decided"             // The transaction was finalized recently.
	Full          Reason = "mempool_full"           // The mempool is full. Retry later or use another operator.
	NamespaceFull Reason = "mempool_namespace_full" // The namespace has used its share of the mempool. Retry later.
	Busy          Reason = "mempool_busy"           // The backlog is too large to be ordered soon. Retry later.
)

// Reasons returns all reason codes.
func Reasons() []Reason { return []Reason{TooLarge, Duplicate, Decided, Full, NamespaceFull, Busy} }

// Refusal is the error for a rejected transaction. Have and Limit are in bytes, and are 0 if they do not apply.
type Refusal struct {
	Reason      Reason
	Have, Limit int
}

func reject(r Reason, have, limit int) error { return &Refusal{r, have, limit} }

// Error describes why the transaction was rejected.
func (r *Refusal) Error() string {
	switch r.Reason {
	case TooLarge:
		return fmt.Sprintf("transaction of %d bytes exceeds the limit of %d", r.Have, r.Limit)
	case Duplicate:
		return "transaction is already pending"
	case Decided:
		return "transaction is already finalized"
	case NamespaceFull:
		return fmt.Sprintf("namespace is over its mempool quota: it holds %d bytes, and the current limit is %d",
			r.Have, r.Limit)
	case Full:
		return fmt.Sprintf("mempool is full: it holds %d bytes, and the limit is %d", r.Have, r.Limit)
	case Busy:
		if r.Limit == 0 {
			return "mempool is busy: too many new namespaces are in use"
		}
		return fmt.Sprintf("mempool is busy: %d bytes are pending, but the chain can only order %d soon", r.Have,
			r.Limit)
	default:
		return string(r.Reason)
	}
}

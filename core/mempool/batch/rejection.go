package batch

// Reason is the reason code for a rejected batch (see docs/reference/reasons.md).
type Reason string

// The reasons for rejecting a batch.
const (
	Known      Reason = "batch_known"       // The batch is already pending.
	Ordered    Reason = "batch_ordered"     // All of its transactions are finalized.
	AuthorFull Reason = "batch_author_full" // The author has used its quota. Retry later.
)

// Refusal is the error that Pool.Add returns for a rejected batch.
type Refusal struct{ Reason Reason }

func reject(r Reason) error { return &Refusal{r} }

// Error describes why the batch was rejected.
func (r *Refusal) Error() string {
	switch r.Reason {
	case Known:
		return "batch is already pending"
	case Ordered:
		return "all transactions in the batch are already finalized"
	case AuthorFull:
		return "the batch's author has exceeded its quota of pending batches"
	default:
		return string(r.Reason)
	}
}

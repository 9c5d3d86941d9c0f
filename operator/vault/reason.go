package vault

import (
	"errors"
	"fmt"
)

// Reason identifies why the vault rejected a statement. It is used as a log field and a metric label.
type Reason string

// These are the reasons for rejecting a statement.
const (
	RefusedConflict   Reason = "vault_conflict"    // A different statement was signed for the slot.
	RefusedRegression Reason = "vault_regression"  // The epoch, era, view or snapshot is too old.
	RefusedTimedOut   Reason = "vault_timed_out"   // The key has timed out the view or era.
	RefusedLowTimeout Reason = "vault_low_timeout" // The timeout under-reports the high QC (offense E3).
	RefusedShape      Reason = "vault_shape"       // The statement is malformed.
	RefusedKind       Reason = "vault_kind"        // The statement type is not supported.
	RefusedObserver   Reason = "vault_observer"    // There is no record, so the vault only observes.
	RefusedLost       Reason = "vault_lost"        // A lost record may have had signatures in this era.
	RefusedRetired    Reason = "vault_retired"     // The key has moved to another machine.
)

// Refusal is the error for a statement that slashing protection does not allow. It indicates a bug, lost state, or two
// nodes that use the same key. The operator should stop the node and investigate.
type Refusal struct {
	Reason Reason
	Detail string
}

// Error returns the reason code and the detail.
func (r *Refusal) Error() string { return fmt.Sprintf("refused to sign (%s): %s", r.Reason, r.Detail) }

func refuse(reason Reason, format string, args ...any) error {
	return &Refusal{reason, fmt.Sprintf(format, args...)}
}

var (
	// ErrNoRecord means that the signing history is missing or corrupt, although the key may have signed. The node must
	// either recover with the help of its peers before it votes (docs/internals/protocol.md, section 7), or import
	// slashing protection data.
	ErrNoRecord = errors.New("the safety record is missing or corrupt")
	// ErrVersion means that the slashing protection file has a format that this release cannot read. It may be intact,
	// so it is left unchanged.
	ErrVersion = errors.New("the safety record was written by another version of this program and was left " +
		"unchanged: run that version again, or use its `espresso keys protect export` to migrate the record")
	// ErrExists means that the directory already holds slashing protection data, which is left unchanged.
	ErrExists = errors.New("a safety record already exists")
	// ErrLocked means that another process, or another Vault in this process, has the directory open.
	ErrLocked = errors.New("the slashing protection database is in use by another process")
	// ErrOtherKey means that the slashing protection data belongs to a different key or chain.
	ErrOtherKey = errors.New("the safety record belongs to another key or chain")
	// ErrBroken means that a write failed, so the state on disk is unknown. The vault signs nothing until it is
	// reopened.
	ErrBroken = errors.New("failed to write the slashing protection database")
	// ErrRetired means that `keys protect export --retire` has disabled this vault, because the key moved to another
	// machine. Importing an export from that machine reactivates it.
	ErrRetired = errors.New("the slashing protection database is retired: the key signs on another machine")
	// ErrClosed means that the vault has been closed.
	ErrClosed = errors.New("the slashing protection database is closed")
)

// Package vault implements slashing protection. A Vault holds the operator's BLS key and a durable record of what that
// key has signed, and it rejects any request whose signature could get the operator slashed. It is the only component
// that signs with the key, and it offers no way to read the key. The package is kept small enough to audit in an hour.
//
// # What is slashable
//
// A statement is a message that the key signs. Section 8 of docs/internals/protocol.md defines three offenses:
//
//   - E1: two different votes for the same slot.
//   - E2: two different proposals for the same slot.
//   - E3: a timeout whose high rank is below the justify rank of a vote that the same key cast in the same epoch, at or
//     before the slot of the timeout.
//
// # Invariant
//
// Every slot-bound statement that the key has ever signed is covered by the journal on disk. "Covered" means that the
// journal rejects every new statement that would form an offense together with it. The journal does not list all past
// statements. It stores the latest ones, and rejects everything older (see journal.go). Each check and the offense that
// it prevents are explained where the check is made.
//
// The consensus state machine enforces the same rules with its own safety record. The journal is deliberately
// independent of that record. A bug in the state machine can therefore stop the node, but it cannot make the key sign
// conflicting statements.
//
// # Order of operations
//
// The vault checks a statement, writes the updated journal, syncs the file, and only then signs. Any other order breaks
// the invariant. Suppose that the vault signed a vote for block A first, and that power failed before the sync. The
// vote may already be on the network, but the restarted vault has no trace of it. A Byzantine leader could then propose
// block B for the same slot, collect a second vote, and submit both votes as evidence.
//
// With the correct order, a crash has two possible outcomes. If the write was lost, nothing was signed. If the write
// survived, the slot is reserved for that statement, whether or not it was signed. The second outcome costs at most one
// vote. Signing a reserved statement again is safe, because BLS signatures are deterministic.
//
// The journal and the safety record are stored in one atomic write, so they always describe the same moment. The vault
// reads the elected lanes from the safety record, without trusting them (see elected.go). It only interprets the rest
// during an import, to check that it matches the journal (see keyhistory.go).
//
// # Failures
//
// After a failed write or sync, the operating system may return data from its cache that is not on the disk, and a
// second sync may report success without writing it. The vault therefore never retries. It rejects every request until
// the process restarts. Opening a vault always copies the record to a new file and syncs that file before anything
// relies on it.
//
// A missing or corrupt record is never treated as an empty one, because a key that has forgotten its history could sign
// an old slot again. Open fails in that case. The node can use Observe instead, which signs no slot-bound statements
// until Return establishes a point beyond anything that the key may have signed.
//
// A file lock prevents two processes from opening the same directory. The vault cannot detect a copy of the key in
// another directory, or an intact but outdated backup. Package doppelganger guards against those cases.
//
// # Concurrency
//
// All methods are safe for concurrent use, and writes are serialized. Only the node's consensus loop calls Persist.
//
// # Tests
//
// The tests cut the power at random disk operations, let any part of the unsynced data survive, and compare the result
// with an oracle that remembers every signature. They also tear each write at every byte, and inject full, read-only
// and failing disks. For a long run, use:
//
//	VAULT_CRASH_POINTS=1000000 go test -run TestVaultNoCrashCausesConflictingSignatures -timeout 0
package vault

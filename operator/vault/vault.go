package vault

import (
	"errors"
	"fmt"
	"io"
	"os"
	"sync/atomic"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/atomicfile/disklock"
)

// Vault signs statements with one key for one domain, subject to slashing protection.
type Vault struct {
	key       *bls.SecretKey
	separator types.Hash
	disk      disk                       // Nil for a vault from Observer, which has no directory.
	published atomic.Pointer[Protection] // The durable state, for readers that must not wait for a write.

	mu         disklock.Mutex // Guards the fields below.
	recordFile *recordFile    // Nil while the signing history is lost.
	journal    journal        // The signing history as it is on disk.
	record     []byte         // The consensus state (the safety record) as it is on disk.
	stopped    error          // Why signing has stopped: ErrBroken, ErrClosed or errMaintenance.
	lock       io.Closer
}

// errMaintenance is returned for signing requests to a vault that was opened with OpenForMaintenance.
var errMaintenance = errors.New("the vault is open for export and import only")

// Init creates an empty slashing protection database. It must only be called for a key that has never signed for the
// domain, as `keys new` does. It returns ErrExists if dir already contains a record.
func Init(dir string, key *bls.SecretKey, domain types.Domain) error {
	lock, err := lockDirectory(dir)
	if err != nil {
		return err
	}
	s, err := createRecordFile(directory(dir), owner(key, domain), encodeBody(journal{}, nil))
	if err == nil {
		err = s.file.Close()
	}
	return errors.Join(err, lock.Close())
}

// lockDirectory creates the directory if necessary, and locks it.
func lockDirectory(dir string) (io.Closer, error) {
	if err := atomicfile.MkdirAll(dir, 0o700); err != nil {
		return nil, fmt.Errorf("create slashing protection directory: %w", err)
	}
	return directory(dir).lock()
}

// Open opens and locks the slashing protection database in dir. It returns ErrNoRecord if the record is missing or
// corrupt, in which case the caller can use Observe. ErrLocked, ErrOtherKey, ErrRetired and ErrVersion require action
// from the operator.
func Open(dir string, key *bls.SecretKey, domain types.Domain) (*Vault, error) {
	if _, err := os.Stat(dir); errors.Is(err, os.ErrNotExist) {
		return nil, fmt.Errorf("%w: directory %s does not exist", ErrNoRecord, dir)
	}
	lock, err := directory(dir).lock()
	if err != nil {
		return nil, fmt.Errorf("vault %s: %w", dir, err)
	}
	v, err := open(directory(dir), key, domain)
	if err == nil && v.journal.retired {
		err = errors.Join(ErrRetired, v.Close())
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("vault %s: %w", dir, err), lock.Close())
	}
	v.lock = lock
	return v, nil
}

func open(d disk, key *bls.SecretKey, domain types.Domain) (*Vault, error) {
	s, body, err := openRecordFile(d, owner(key, domain))
	if err != nil {
		return nil, err
	}
	j, record, err := decodeBody(body)
	if err == nil {
		err = s.replace(encodeBody(j, record)) // This migrates the format and guarantees durability.
	}
	if err != nil {
		return nil, errors.Join(err, s.file.Close())
	}
	v := &Vault{key: key, separator: domain.Separator(), disk: d, recordFile: s, journal: j, record: record}
	v.publish()
	return v, nil
}

// Observer returns a vault that has no signing history. It signs statements that cannot be slashed, such as peer
// authentication and availability, and rejects all that could conflict, such as votes.
func Observer(key *bls.SecretKey, domain types.Domain) *Vault {
	v := &Vault{key: key, separator: domain.Separator()}
	v.publish()
	return v
}

// Observe locks a directory whose signing history is lost, and returns a vault that refuses to vote until Return is
// called. It returns ErrExists if the history is intact, in which case the caller should use Open.
func Observe(dir string, key *bls.SecretKey, domain types.Domain) (*Vault, error) {
	v, err := openForMaintenance(dir, key, domain)
	if err != nil {
		return nil, err
	}
	if v.recordFile != nil {
		return nil, errors.Join(fmt.Errorf("vault %s: %w", dir, ErrExists), v.Close())
	}
	return v, nil
}

// openForMaintenance opens the vault in dir. If the signing history is lost, it returns a vault without one for that
// directory.
func openForMaintenance(dir string, key *bls.SecretKey, domain types.Domain) (*Vault, error) {
	lock, err := lockDirectory(dir)
	if err != nil {
		return nil, fmt.Errorf("vault %s: %w", dir, err)
	}
	v, err := open(directory(dir), key, domain)
	if errors.Is(err, ErrNoRecord) {
		v, err = Observer(key, domain), nil
		v.disk = directory(dir)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("vault %s: %w", dir, err), lock.Close())
	}
	v.lock = lock
	return v, nil
}

// owner returns the hash that ties a signing history to a key and a domain. It prevents a key from being used with
// another key's history, which would not cover its signatures.
func owner(key *bls.SecretKey, domain types.Domain) types.Hash {
	return ownerOf(key.Public(), domain.Separator())
}

func ownerOf(key *bls.PublicKey, separator types.Hash) types.Hash {
	g1, g2 := key.G1(), key.G2()
	return types.Keccak(g1[:], g2[:], separator[:])
}

// Public returns the public key that verifies this vault's signatures.
func (v *Vault) Public() *bls.PublicKey { return v.key.Public() }

// Separator returns the EIP-712 domain separator that this vault signs for.
func (v *Vault) Separator() types.Hash { return v.separator }

// Observing reports whether the vault has no signing history, and so rejects votes, proposals and timeouts until Return
// is called.
func (v *Vault) Observing() bool { return v.Protection().observing }

// Record returns a copy of the most recently persisted consensus state (the safety record). It is empty after Init and
// after Return.
func (v *Vault) Record() []byte {
	v.mu.Lock()
	defer v.mu.Unlock()
	return append([]byte(nil), v.record...)
}

// Protection returns the slashing protection state that is on disk. It does not wait for a write in progress. The
// result still includes every signature, because a statement is published here before it is signed.
func (v *Vault) Protection() Protection { return *v.published.Load() }

// publish makes the current state visible to Protection. The caller must hold mu, or have the only reference to v.
func (v *Vault) publish() {
	v.published.Store(&Protection{v.separator, v.journal, v.recordFile == nil})
}

// Return starts recovery from a lost record (docs/internals/protocol.md, section 7). The argument is the highest rank
// that a quorum of peers reported. Return writes a journal that rejects everything that the lost record may have
// contained, and an empty safety record. The caller must give the same rank to the state machine. A corrupt file is
// kept as record.torn.
//
// Return also handles an intact record that has turned out to be an outdated copy. It returns ErrExists if the vault is
// already recovering from at least that rank.
func (v *Vault) Return(highest types.Rank) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	j := journal{epoch: highest.Epoch, era: highest.Era, lostAt: &highest}
	switch {
	case v.stopped != nil:
		return v.stopped
	case v.recordFile == nil:
		return v.writeFirstRecord(j, nil)
	case v.journal.retired:
		return fmt.Errorf("start recovery: %w", ErrRetired)
	}
	if m, back := (Protection{journal: v.journal}).Comeback(); back && !m.Less(highest) {
		return fmt.Errorf("start recovery: %w", ErrExists)
	}
	if top, _ := v.journal.top(); highest.Less(top) {
		highest = top
	}
	return v.write(v.journal.merge(j), nil)
}

// writeFirstRecord creates the slashing protection file of a vault whose signing history was lost. The caller must hold
// mu.
func (v *Vault) writeFirstRecord(j journal, record []byte) error {
	if v.disk == nil {
		return errors.New("this observer has no directory to write a record to")
	}
	err := setAside(v.disk)
	var s *recordFile
	if err == nil {
		s, err = createRecordFile(v.disk, ownerOf(v.key.Public(), v.separator), encodeBody(j, record))
	}
	if err != nil {
		v.stopped = fmt.Errorf("%w: %w", ErrBroken, err)
		return v.stopped
	}
	v.recordFile, v.journal, v.record = s, j, record
	v.publish()
	return nil
}

// Persist durably stores the safety record together with the statements that the state machine is about to sign. It
// uses one atomic write and one fdatasync, so a crash cannot keep one without the other. Signing those statements
// afterward needs no disk access.
//
// If any statement must not be signed, Persist writes nothing and returns a *Refusal. If the write fails, it returns
// ErrBroken, and the vault rejects all further requests.
func (v *Vault) Persist(record []byte, statements ...types.Statement) error {
	if len(record) > MaxRecord {
		return fmt.Errorf("persist: record of %d bytes, limit %d", len(record), MaxRecord)
	}
	v.mu.Lock()
	defer v.mu.Unlock()
	next, _, err := v.reserve(record, statements)
	if err == nil && v.journal.retired {
		err = ErrRetired
	}
	if err != nil {
		return fmt.Errorf("persist: %w", err)
	}
	return v.write(next, append([]byte(nil), record...))
}

// Sign returns the signature of a statement. For a types.Toss, it returns the key's share of the common coin instead.
// It returns a *Refusal if slashing protection does not allow the statement. A statement that could conflict with
// another and was not passed to Persist is made durable first, which costs an extra write. The same statement always
// yields the same signature, even after a restart.
func (v *Vault) Sign(s types.Statement) (types.Signature, error) {
	digest := types.Digest(v.separator, s)
	if err := v.ensureRecorded(s); err != nil {
		return types.Signature{}, fmt.Errorf("sign: %w", err)
	}
	if _, tosses := s.(types.Toss); tosses {
		return v.key.Toss(digest), nil
	}
	return v.key.Sign(digest), nil
}

// ensureRecorded returns nil only if s is in the signing history on disk, or cannot conflict with other statements. It
// holds mu from the check until the sync has finished. Otherwise two concurrent requests for the same view could both
// pass the check.
func (v *Vault) ensureRecorded(s types.Statement) error {
	v.mu.Lock()
	defer v.mu.Unlock()
	next, known, err := v.reserve(nil, []types.Statement{s})
	if err != nil || known {
		return err
	}
	return v.write(next, v.record)
}

// reserve checks that the statements are safe to sign in order, and returns a signing history that includes all of
// them. The result known is true if the history on disk already does. record is the safety record that will be
// written with them, or nil. The caller must hold mu.
func (v *Vault) reserve(record []byte, statements []types.Statement) (next journal, known bool, err error) {
	if v.stopped != nil {
		return v.journal, false, v.stopped
	}
	if next, err = v.journal.electRecorded(record, statements); err != nil {
		return v.journal, false, err
	}
	known = true
	for _, s := range statements {
		was := false
		if next, was, err = next.reserve(s, types.Digest(v.separator, s)); err != nil {
			return v.journal, false, err
		}
		known = known && was
	}
	if !known && v.recordFile == nil {
		return v.journal, false, refuse(RefusedObserver,
			"there is no safety record, so votes, proposals and timeouts cannot be signed")
	}
	return next, known, nil
}

// write makes the signing history and the consensus state durable, and only then adopts them in memory. A failure stops
// the vault permanently, because the disk may hold either the old or the new state. The caller must hold mu.
func (v *Vault) write(j journal, record []byte) error {
	if v.recordFile == nil {
		return refuse(RefusedObserver, "there is no safety record to write to")
	}
	if err := v.recordFile.write(encodeBody(j, record)); err != nil {
		v.stopped = fmt.Errorf("%w: %w", ErrBroken, err)
		return v.stopped
	}
	v.journal, v.record = j, record
	v.publish()
	return nil
}

// Close closes the record file and releases the directory lock. The vault signs nothing afterward.
func (v *Vault) Close() error {
	v.mu.Lock()
	defer v.mu.Unlock()
	if errors.Is(v.stopped, ErrClosed) {
		return nil
	}
	v.stopped = ErrClosed
	var err error
	if v.recordFile != nil {
		err = v.recordFile.file.Close()
	}
	if v.lock != nil {
		err = errors.Join(err, v.lock.Close())
	}
	return err
}

func encodeBody(j journal, record []byte) []byte {
	w := types.Writer{}
	j.encode(&w)
	w.Var(record)
	return w.Bytes()
}

// decodeBody returns the signing history and the consensus state in b. It fails with ErrNoRecord or ErrVersion.
func decodeBody(b []byte) (journal, []byte, error) {
	r := types.NewReader(b)
	j, err := decodeJournal(r)
	if errors.Is(err, ErrVersion) {
		return j, nil, err
	}
	record := r.Var(MaxRecord)
	if err := r.Finish(); err != nil {
		return j, nil, fmt.Errorf("%w: %w", ErrNoRecord, err)
	}
	return j, record, nil
}

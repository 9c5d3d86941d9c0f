package cases

import (
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"sync"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/internal/atomicfile/fsync"
	"github.com/espresso-avs/espresso/internal/filelock"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// Capacity limits of a store.
//
// MaxCases is the total. When the store is full, a case from the oldest epoch is evicted. Old offenses can no longer be
// slashed, so an attacker must not be able to use them to displace new ones.
//
// MaxPerOffender is the limit for one operator, epoch and kind of offense. Cases that the contract cannot verify are
// counted separately, so that they never displace one that it can.
//
// MaxJoint is the limit for multi-operator evidence of one epoch and kind. It does not apply to evidence that accuses a
// further operator, so that one offender cannot shield the others.
const (
	MaxCases       = 65_536
	MaxPerOffender = 4
	MaxJoint       = 64
)

// offenceKey identifies the stored offenses that have the same operator, epoch and kind, and so count toward the same
// limit. The contract punishes only one of them.
type offenceKey struct {
	operator types.Address
	epoch    types.Epoch
	kind     evidence.Kind
	provable bool // Whether the contract can verify the evidence.
	// fallback is set for evidence that older contracts reject. It is counted separately, so that it cannot crowd out
	// evidence that they accept.
	fallback bool
	limit    int // The maximum number of stored offenses with this key.
	// against has the first statement of a fork by weight. All evidence against one certificate is needed to reach a
	// third, so evidence against other certificates must not crowd it out.
	against types.Statement
}

// readOffence decodes single-operator or multi-operator evidence, and returns its offenceKey.
func readOffence(operator types.Address, canonical []byte) (offenceKey, error) {
	if evidence.IsJoint(canonical) {
		j, err := evidence.DecodeJoint(canonical)
		if err != nil {
			return offenceKey{}, err
		}
		singleVote := j.Offence() == evidence.TwoVotes && min(j.A.Signers.Count(), j.B.Signers.Count()) == 1
		newer := singleVote || j.InvolvesFallback() || j.NamesLanes()
		key := offenceKey{types.Address{}, j.Epoch(), j.Kind(), j.Provable(), newer, MaxJoint, nil}
		if !j.ForkTable.IsZero() {
			key.against = j.A.Statement
		}
		return key, nil
	}
	e, err := evidence.Decode(canonical)
	if err != nil {
		return offenceKey{}, err
	}
	return offenceKey{operator, e.Epoch(), e.Kind, e.Provable(), e.InvolvesFallback() || e.NamesLanes(),
		MaxPerOffender, nil}, nil
}

// accusedBy returns the operators that multi-operator evidence accuses, and nil for other evidence.
func accusedBy(canonical []byte) types.Bitmap {
	if j, err := evidence.DecodeJoint(canonical); err == nil {
		return j.Guilty()
	}
	return nil
}

// State is how far a stored offense has progressed toward being slashed.
type State uint8

// The states of a case, in lifecycle order. The numbers are stored on disk, and Committed has the highest because it
// was added last. Final and Refused are terminal.
const (
	Found     State = 0 // The evidence is verified and stored.
	Committed State = 5 // A hash of the evidence was sent to reserve the reward. The evidence is still private.
	Revealed  State = 1 // The slashing transaction was signed and may be public.
	Included  State = 2 // The transaction is in an L1 block.
	Final     State = 3 // The transaction is finalized. Detail describes what was slashed.
	Refused   State = 4 // The offense cannot be slashed. Detail gives the reason.
)

const lastState = Committed

var stateNames = [...]string{"found", "revealed", "included", "final", "refused", "committed"}

// String returns the state's name.
func (s State) String() string {
	if int(s) < len(stateNames) {
		return stateNames[s]
	}
	return fmt.Sprintf("state %d", uint8(s))
}

// MarshalText returns the state's name, which is used in JSON.
func (s State) MarshalText() ([]byte, error) { return []byte(s.String()), nil }

// Ended reports whether the state is terminal.
func (s State) Ended() bool { return s == Final || s == Refused }

// Mark is the latest progress in slashing an offense.
type Mark struct {
	State  State      `json:"state"`
	Tx     types.Hash `json:"tx"`     // The L1 transaction.
	Block  uint64     `json:"block"`  // The L1 block.
	Detail string     `json:"detail"` // A message of at most MaxDetail bytes.
}

// Case is one offense and its state. Operator is zero if the evidence accuses multiple operators.
type Case struct {
	ID       types.Hash    `json:"id"`
	Operator types.Address `json:"operator"`
	Epoch    types.Epoch   `json:"-"` // The epoch of the offense.
	// Salt hides the evidence in the hash that the reporter sends first to reserve its reward. It is zero if there is
	// no such commitment.
	Salt     types.Hash `json:"-"`
	Evidence []byte     `json:"-"` // Canonical bytes, for evidence.Decode or evidence.DecodeJoint.
	Mark
}

// Errors of a Store. ErrWrite means that a record could not be written, and the caller must stop because later cases
// would be lost. ErrUnknown and ErrEnded are returned for an update to a case that does not exist or has ended. ErrFull
// means that the store has MaxCases cases, and none is older than the new one.
var (
	ErrWrite   = errors.New("evidence store cannot be written")
	ErrUnknown = errors.New("no such case")
	ErrFull    = errors.New("evidence store is full")
	ErrEnded   = errors.New("the case has ended")
)

// Store is an open evidence store.
type Store struct {
	mu       sync.Mutex // Guards the fields below.
	file     *os.File
	lock     io.Closer
	broken   error // The first write error, after which the end of the file is unknown.
	byID     map[types.Hash]*Case
	order    []types.Hash
	maxCases int
	counts   map[offenceKey]int
	accused  map[offenceKey]types.Bitmap // The operators that stored multi-operator evidence accuses.
	updates  []types.Hash                // IDs of offenses in the order in which they were added or became provable.
	more     chan struct{}               // Closed and replaced whenever updates grows.
}

// Open locks and loads the store at path, and drops an incomplete record at its end. It creates the file and its
// directory if necessary. It returns an error if another process has the store open.
func Open(path string) (*Store, error) { return openWith(path, MaxCases) }

// InMemory returns a store of at most limit cases that has no file, for evidence that can be fetched again.
func InMemory(limit int) *Store { return newStore(nil, limit) }

func openWith(path string, limit int) (*Store, error) {
	if err := atomicfile.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return nil, fmt.Errorf("create the directory of the evidence store: %w", err)
	}
	f, err := os.OpenFile(path, os.O_RDWR|os.O_CREATE, 0o600)
	if err != nil {
		return nil, fmt.Errorf("open evidence store: %w", err)
	}
	atomicfile.InheritOwner(path)
	lock, err := filelock.AcquireExisting(path)
	if errors.Is(err, filelock.ErrLocked) {
		err = fmt.Errorf("%w; stop that process first", err)
	}
	if err != nil {
		return nil, errors.Join(fmt.Errorf("lock evidence store %s: %w", path, err), f.Close())
	}
	d := newStore(f, limit)
	d.lock = lock
	if err := d.load(path); err != nil {
		return nil, errors.Join(err, d.Close())
	}
	return d, nil
}

func newStore(f *os.File, limit int) *Store {
	return &Store{file: f, byID: map[types.Hash]*Case{}, maxCases: limit, counts: map[offenceKey]int{},
		accused: map[offenceKey]types.Bitmap{}, more: make(chan struct{})}
}

// Read returns the cases in a store without locking it, so it works while another process has the store open. It
// ignores an incomplete record at the end.
func Read(path string) ([]Case, error) {
	b, err := os.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("read evidence store: %w", err)
	}
	d := newStore(nil, MaxCases)
	if _, err := d.replay(b); err != nil {
		return nil, readError(path, err)
	}
	return d.Cases(), nil
}

// readError wraps an error about an unreadable store with advice on how to fix it.
func readError(path string, err error) error {
	switch {
	case errors.Is(err, ErrNewer):
		return fmt.Errorf(
			"read evidence store %s: %w. Run that release again. Never remove the file, because it may hold the only "+
				"copy of some evidence", path, err)
	case errors.Is(err, ErrDamaged):
		return fmt.Errorf(
			"read evidence store %s: %w. Restore it from a backup, or move it away and keep it. Evidence that other "+
				"operators have will be collected again", path, err)
	}
	return fmt.Errorf("read evidence store %s: %w", path, err)
}

func (s *Store) load(path string) error {
	b, err := os.ReadFile(path)
	if err != nil {
		return fmt.Errorf("read evidence store: %w", err)
	}
	good, err := s.replay(b)
	if err != nil {
		return readError(path, err)
	}
	if err := s.file.Truncate(int64(good)); err != nil {
		return fmt.Errorf("truncate the incomplete record at the end of the evidence store: %w", err)
	}
	if _, err := s.file.Seek(int64(good), 0); err != nil {
		return fmt.Errorf("seek evidence store: %w", err)
	}
	return errors.Join(fsync.File(s.file), atomicfile.SyncDir(filepath.Dir(path)))
}

// replay applies every complete record in b, and returns the offset after the last one.
func (s *Store) replay(b []byte) (int, error) {
	at := 0
	for {
		rec, n, err := split(b[at:])
		if errors.Is(err, errTorn) || err == nil && n == 0 {
			return at, nil
		}
		if err != nil {
			return at, fmt.Errorf("at byte %d: %w", at, err)
		}
		if err := s.apply(rec); err != nil {
			return at, fmt.Errorf("at byte %d: %w: %w", at, explainRecord(err), err)
		}
		at += n
	}
}

// explainRecord classifies an intact record that cannot be applied. It returns ErrNewer if the record's evidence cannot
// be decoded, and ErrDamaged otherwise.
func explainRecord(err error) error {
	var unread *verify.Error
	if errors.As(err, &unread) {
		return ErrNewer
	}
	return ErrDamaged
}

func (s *Store) apply(rec *record) error {
	known := s.byID[rec.id]
	switch {
	case rec.add != nil && known != nil:
		return errors.New("duplicate case")
	case rec.add != nil:
		c, err := readOffence(rec.add.Operator, rec.add.Evidence)
		if err != nil {
			return err
		}
		if len(s.byID) >= s.maxCases {
			s.dropCase(s.oldestCase())
		}
		s.counts[c]++
		for i := range accusedBy(rec.add.Evidence).All() {
			s.accused[c] = s.accused[c].With(i)
		}
		rec.add.Epoch = c.epoch
		s.byID[rec.id] = rec.add
		s.order = append(s.order, rec.id)
		s.notifyUpdate(rec.id)
	case known == nil:
		return ErrUnknown
	case known.State.Ended():
		return ErrEnded
	case rec.replacement != nil:
		return s.replace(known, rec.replacement)
	case rec.salt != nil:
		known.Salt = *rec.salt
	default:
		known.Mark = rec.mark
	}
	return nil
}

// oldestCase returns the ID of the first stored offense of the oldest epoch.
func (s *Store) oldestCase() (id types.Hash) {
	for i, other := range s.order {
		if i == 0 || s.byID[other].Epoch < s.byID[id].Epoch {
			id = other
		}
	}
	return id
}

// dropCase evicts a stored offense. It still counts toward the limit for its operator, epoch and kind.
func (s *Store) dropCase(id types.Hash) {
	delete(s.byID, id)
	s.order = slices.DeleteFunc(s.order, func(other types.Hash) bool { return other == id })
}

func (s *Store) replace(known *Case, replacement []byte) error {
	before, err := readOffence(known.Operator, known.Evidence)
	if err != nil {
		return err
	}
	after, err := readOffence(known.Operator, replacement)
	if err != nil {
		return err
	}
	s.counts[before]--
	s.counts[after]++
	known.Evidence = replacement
	s.notifyUpdate(known.ID)
	return nil
}

func (s *Store) notifyUpdate(id types.Hash) {
	s.updates = append(s.updates, id)
	close(s.more)
	s.more = make(chan struct{})
}

// Add stores evidence that the caller has verified. It returns true once the case is on disk, if the case is new or has
// just become provable on L1. It returns false if the ID is already known, or if the limit for the operator, epoch and
// kind is reached.
func (s *Store) Add(id types.Hash, operator types.Address, canonical []byte) (bool, error) {
	of, err := readOffence(operator, canonical)
	if err != nil {
		return false, err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if known := s.byID[id]; known != nil {
		return s.replaceUnprovable(known, of, canonical)
	}
	if who := accusedBy(canonical); s.counts[of] >= of.limit && s.accused[of].And(who).Count() == who.Count() {
		return false, nil
	}
	if len(s.byID) >= s.maxCases && of.epoch <= s.byID[s.oldestCase()].Epoch {
		return false, ErrFull
	}
	c := &Case{ID: id, Operator: operator, Evidence: append([]byte(nil), canonical...)}
	return true, s.write(&record{add: c, id: id})
}

// replaceUnprovable replaces a case's evidence if the contract can verify the new evidence but not the old, or if
// only the new evidence is accepted by every version of the contract.
func (s *Store) replaceUnprovable(known *Case, key offenceKey, canonical []byte) (bool, error) {
	old, err := readOffence(known.Operator, known.Evidence)
	if err != nil {
		return false, err
	}
	better := key.provable && (!old.provable || old.fallback && !key.fallback && known.State == Found)
	if known.State.Ended() || !better {
		return false, nil
	}
	return true, s.write(&record{id: known.ID, replacement: append([]byte(nil), canonical...)})
}

// Mark durably records the progress in slashing an offense. It writes nothing if m equals the current state.
func (s *Store) Mark(id types.Hash, m Mark) error {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.byID[id]
	switch {
	case c == nil:
		return fmt.Errorf("%w: %s", ErrUnknown, id)
	case c.Mark == m:
		return nil
	case c.State.Ended():
		return fmt.Errorf("%w: %s is %s", ErrEnded, id, c.State)
	}
	if len(m.Detail) > MaxDetail {
		m.Detail = m.Detail[:MaxDetail]
	}
	return s.write(&record{id: id, mark: m})
}

// Pledge durably stores the salt of the hash commitment with which the reporter of an offense reserves its reward. Call
// it before sending the commitment. An offense has only one salt, so Pledge returns the first one that was stored.
func (s *Store) Pledge(id, salt types.Hash) (types.Hash, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	c := s.byID[id]
	switch {
	case c == nil:
		return types.Hash{}, fmt.Errorf("%w: %s", ErrUnknown, id)
	case !c.Salt.IsZero():
		return c.Salt, nil
	case c.State.Ended():
		return types.Hash{}, fmt.Errorf("%w: %s is %s", ErrEnded, id, c.State)
	}
	return salt, s.write(&record{id: id, salt: &salt})
}

func (s *Store) write(rec *record) error {
	if s.file == nil {
		return s.apply(rec)
	}
	if s.broken != nil {
		return fmt.Errorf("%w after an earlier error: %w", ErrWrite, s.broken)
	}
	if _, err := s.file.Write(rec.encode()); err != nil {
		s.broken = err
		return fmt.Errorf("%w: %w", ErrWrite, err)
	}
	if err := fsync.File(s.file); err != nil {
		s.broken = err
		return fmt.Errorf("%w: sync: %w", ErrWrite, err)
	}
	return s.apply(rec)
}

// Case returns a copy of the case with the given ID, and whether it exists.
func (s *Store) Case(id types.Hash) (Case, bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	if c := s.byID[id]; c != nil {
		return *c, true
	}
	return Case{}, false
}

// Cases returns copies of all cases, in the order in which they were found.
func (s *Store) Cases() []Case {
	s.mu.Lock()
	defer s.mu.Unlock()
	out := make([]Case, 0, len(s.order))
	for _, id := range s.order {
		out = append(out, *s.byID[id])
	}
	return out
}

// News returns the current state of the offenses in all of the store's updates after the first n. An update occurs when
// an offense is added, or gets evidence that the contract can verify. more is closed at the next update.
func (s *Store) News(n int) (cases []Case, more <-chan struct{}) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, id := range s.updates[min(n, len(s.updates)):] {
		if c := s.byID[id]; c != nil {
			cases = append(cases, *c)
		}
	}
	return cases, s.more
}

// Close closes the file and releases its lock.
func (s *Store) Close() error {
	if s.file == nil {
		return nil
	}
	return errors.Join(s.file.Close(), s.lock.Close())
}

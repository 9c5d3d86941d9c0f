package vault

import (
	"bytes"
	"errors"
	"io/fs"
	"math/rand/v2"
	"syscall"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// stride reduces the number of crash points and seeds by default. With TEST_SIZE=full, the tests cover all of them.
var stride = testsize.Choose(1, 10)

// signingLog holds the statements that a key has signed or was about to sign, across restarts.
type signingLog struct {
	signed    oracle
	announced map[types.Statement]bool // Passed to Persist or to a failed Sign, whether or not it reached the disk.
}

// signChecked signs s, and fails the test if s conflicts with any earlier signature. A statement that was recorded in
// advance may be signed late, for example after a timeout, but it must still not form a slashable pair.
func (l *signingLog) signChecked(t *testing.T, v *Vault, s types.Statement) error {
	t.Helper()
	if err := v.ensureRecorded(s); err != nil {
		l.announced[s] = l.announced[s] || errors.Is(err, ErrBroken)
		return err
	}
	for _, was := range l.signed {
		if was != s && (contradicts(was, s) || underReportsHighQC(was, s) || underReportsHighQC(s, was)) {
			t.Fatalf("signed %T %+v, and before %T %+v: that is evidence", s, s, was, was)
		}
	}
	if !l.announced[s] && !l.signed.allows(s) {
		t.Fatalf("signed %T %+v, which contradicts what was signed before", s, s)
	}
	l.signed = append(l.signed, s)
	return nil
}

// underReportsHighQC reports whether two statements are a vote and a timeout that reports an older QC than the vote
// built on (offense E3). It ignores the cases that depend on the common coin.
func underReportsHighQC(a, b types.Statement) bool {
	vote, ok := a.(types.Vote)
	timeout, ok2 := b.(types.Timeout)
	if !ok || !ok2 || vote.Slot.Epoch != timeout.Epoch || vote.Slot.Lane != 0 && vote.Slot.View != 1 {
		return false
	}
	at := types.Rank{Epoch: timeout.Epoch, Era: timeout.Era, View: timeout.View}
	return !at.Less(vote.Slot.Rank()) && timeout.High.Less(vote.Justify)
}

// runUntilFailure uses a vault until its disk fails or a step limit is reached. It signs batches announced by Persist
// and single statements, and sometimes stores a record that makes the file grow.
func runUntilFailure(t *testing.T, d disk, w *statementSource, l *signingLog) error {
	t.Helper()
	v, err := open(d, newKey(t, 1), domain)
	if err != nil {
		return err
	}
	for range 12 {
		var statements []types.Statement
		for range w.IntN(3) {
			statements = append(statements, w.statement())
		}
		for _, s := range statements {
			l.announced[s] = true
		}
		size := w.IntN(200)
		if w.IntN(30) == 0 {
			size = 20 << 10
		}
		if err := v.Persist(bytes.Repeat([]byte{7}, size), statements...); errors.Is(err, ErrBroken) {
			if err := l.signChecked(t, v, about0(statements)); err == nil && len(statements) > 0 &&
				bindsSlot(statements[0]) {
				t.Fatal("a broken vault signed")
			}
			return err
		} else if err != nil {
			continue
		}
		for _, s := range append(statements, w.statement()) {
			if err := l.signChecked(t, v, s); errors.Is(err, ErrBroken) {
				return err
			}
		}
	}
	return nil
}

func about0(statements []types.Statement) types.Statement {
	if len(statements) == 0 {
		return types.PeerAuth{}
	}
	return statements[0]
}

// The key restarts many times on one disk, and signs statements of all types. Each run ends with a power failure at
// some operation, and any part of the unsynced data survives. Set VAULT_CRASH_POINTS=1000000 for a long run.
func TestVaultNoCrashCausesConflictingSignatures(t *testing.T) {
	if testsize.Raced {
		testsize.Slow(t)
	}
	points := int(testsize.Of(t, "VAULT_CRASH_POINTS", 5000, 500))
	crashed := 0
	for seed := uint64(0); testsize.More(t, crashed < points); seed++ {
		random := rand.New(rand.NewPCG(seed, 2))
		d, w := newCrashDisk(), &statementSource{Rand: random, view: 1}
		if _, err := createRecordFile(d, owner(newKey(t, 1), domain), encodeBody(journal{}, nil)); err != nil {
			t.Fatal(err)
		}
		l := signingLog{announced: map[types.Statement]bool{}}
		for range 10 {
			if d.random = nil; random.IntN(2) == 0 {
				d.random = random
			}
			d.keep = func(n int) int { return random.IntN(n + 1) }
			d.ops, d.failAt = 0, 1+random.IntN(45)
			if err := runUntilFailure(t, d, w, &l); err != nil && !errors.Is(err, ErrBroken) && !errors.Is(err,
				errPower) {
				t.Fatalf("seed %d: %v", seed, err)
			}
			d = d.restart()
			crashed++
		}
		if err := runUntilFailure(t, d, w, &l); err != nil {
			t.Fatalf("seed %d, after the last crash: %v", seed, err)
		}
	}
	t.Logf("%d lives", crashed)
}

// The disk becomes full, read-only or faulty, either for one operation or permanently. The vault must stop signing. It
// must not sign a conflicting statement after a restart, or after a later power failure.
func TestVaultStaysSafeAfterDiskErrors(t *testing.T) {
	if testsize.Raced {
		testsize.Slow(t)
	}
	faults := map[string]struct {
		err  error
		hits func(what string) bool
	}{
		"no space":             {syscall.ENOSPC, func(what string) bool { return what == "write" || what == "create" }},
		"read-only":            {syscall.EROFS, func(what string) bool { return what != "read" }},
		"sync error":           {syscall.EIO, func(what string) bool { return what == "sync" || what == "syncdir" }},
		"nothing can be read":  {syscall.EIO, func(what string) bool { return what == "read" }},
		"rename does not work": {syscall.EACCES, func(what string) bool { return what == "rename" }},
	}
	for name, f := range faults {
		for at := 1; at <= 60/min(stride, 3); at++ {
			for _, once := range []bool{true, false} {
				random := rand.New(rand.NewPCG(uint64(at), 3))
				d, w := newCrashDisk(), &statementSource{Rand: random, view: 1}
				d.keep = func(n int) int { return random.IntN(n + 1) }
				if _, err := createRecordFile(d, owner(newKey(t, 1), domain), encodeBody(journal{}, nil)); err != nil {
					t.Fatal(err)
				}
				l := signingLog{announced: map[types.Statement]bool{}}
				d.ops = 0
				d.fault = func(op int, what string) error {
					if f.hits(what) && (op == at || op > at && !once) {
						return f.err
					}
					return nil
				}
				if err := runUntilFailure(t, d, w, &l); err != nil && !errors.Is(err, f.err) {
					t.Fatalf("%s at %d: %v", name, at, err)
				} else if err != nil && errors.Is(err, ErrNoRecord) {
					t.Fatalf("%s at %d: a disk that fails is no lost record: %v", name, at, err)
				}
				d.fault = nil
				// The process restarts, and reads what is in the page cache.
				if err := runUntilFailure(t, d, w, &l); err != nil {
					t.Fatalf("%s at %d, restarted: %v", name, at, err)
				}
				if err := runUntilFailure(t, d.restart(), w, &l); err != nil { // Now the power fails.
					t.Fatalf("%s at %d, after a loss of power: %v", name, at, err)
				}
			}
		}
	}
}

// After a failed sync, a restarted process reads its own write from the page cache. It must make that data durable
// before it relies on it.
func TestOpenRewritesRecordAfterFailedSync(t *testing.T) {
	key := newKey(t, 1)
	d := newCrashDisk()
	if _, err := createRecordFile(d, owner(key, domain), encodeBody(journal{}, nil)); err != nil {
		t.Fatal(err)
	}
	v, err := open(d, key, domain)
	if err != nil {
		t.Fatal(err)
	}
	d.fault = func(_ int, what string) error {
		if what == "sync" {
			return syscall.EIO
		}
		return nil
	}
	if _, err := v.Sign(vote(1, 1)); !errors.Is(err, ErrBroken) {
		t.Fatalf("signed over a failed sync: %v", err)
	}
	d.fault = nil
	if _, err := v.Sign(vote(1, 1)); !errors.Is(err, ErrBroken) {
		t.Fatalf("tried again and trusted: %v", err)
	}
	again, err := open(d, key, domain)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := again.Sign(vote(1, 1)); err != nil { // This vote is in the signing history that was read back.
		t.Fatal(err)
	}
	last, err := open(d.restart(), key, domain)
	if err != nil {
		t.Fatal(err)
	}
	var refusal *Refusal
	if _, err := last.Sign(vote(1, 2)); !errors.As(err, &refusal) || refusal.Reason != RefusedConflict {
		t.Errorf("a vote that was signed and lost: %v", err)
	}
}

// A read error must not be treated as a loss of the signing history, because the file may be intact.
func TestOpenDoesNotTreatReadErrorAsLostRecord(t *testing.T) {
	for _, what := range []string{"open", "read"} {
		d := newCrashDisk()
		if _, err := createRecordFile(d, owner(newKey(t, 1), domain), encodeBody(journal{}, nil)); err != nil {
			t.Fatal(err)
		}
		d.fault = func(_ int, w string) error {
			if w == what {
				return syscall.EIO
			}
			return nil
		}
		if _, err := open(d, newKey(t, 1), domain); !errors.Is(err, syscall.EIO) || errors.Is(err, ErrNoRecord) ||
			errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s: %v", what, err)
		}
	}
}

// The power fails at each disk operation of Return, which starts recovery from a lost signing history. Afterward, the
// key must either still refuse to vote, or have a history that rejects everything that it may have signed.
func TestReturnSurvivesCrashAtEveryOperation(t *testing.T) {
	if testsize.Raced {
		testsize.Slow(t)
	}
	key := newKey(t, 1)
	lostAt := types.Rank{Epoch: 3, Era: 2, View: 9}
	for at := 1; ; at++ {
		d := newCrashDisk()
		if _, err := createRecordFile(d, owner(key, domain), []byte{journalVersion}); err != nil {
			t.Fatal(err)
		}
		v := Observer(key, domain)
		v.disk, d.ops, d.failAt = d, 0, at
		failed := v.Return(lostAt)
		if failed != nil && v.ensureRecorded(vote(50, 1)) == nil {
			t.Fatalf("power lost at operation %d: signed", at)
		}
		next := d.restart()
		again, err := open(next, key, domain)
		switch {
		case failed != nil && errors.Is(err, ErrNoRecord):
			continue
		case err != nil:
			t.Fatalf("power lost at operation %d: %v", at, err)
		}
		if m, ok := again.Protection().Comeback(); !ok || m != lostAt {
			t.Fatalf("power lost at operation %d: comeback %v %v", at, m, ok)
		}
		for _, c := range []struct {
			epoch types.Epoch
			era   types.Era
			want  bool
		}{{2, 9, false}, {3, 2, false}, {3, 3, false}, {4, 0, false}, {4, 1, false}, {3, 4, true}, {4, 2, true}, {5, 0,
			true}} {
			_, _, err := again.journal.reserve(types.Coin{Epoch: c.epoch, Era: c.era | 1}, types.Hash{1})
			if c.era%2 == 0 {
				_, _, err = again.journal.reserve(types.Vote{Slot: types.Slot{Epoch: c.epoch, Era: c.era, View: 1},
					Justify: types.Rank{Epoch: c.epoch}}, types.Hash{1})
			}
			if (err == nil) != c.want {
				t.Errorf("epoch %d era %d after a loss at %s: %v", c.epoch, c.era, lostAt, err)
			}
		}
		if failed == nil {
			return
		}
	}
}

func TestJournalNeverRecoversFromMaximumRank(t *testing.T) {
	top := types.Rank{Epoch: ^types.Epoch(0), Era: ^types.Era(0), View: types.ViewEra}
	j := journal{epoch: top.Epoch, era: top.Era, lostAt: &top}
	for _, s := range []types.Statement{types.Coin{Epoch: top.Epoch, Era: top.Era},
		types.Timeout{Epoch: top.Epoch, Era: top.Era - 1, High: types.Rank{Epoch: top.Epoch}}, types.Coin{Era: 1}} {
		if _, _, err := j.reserve(s, types.Hash{1}); err == nil {
			t.Errorf("%T signed above the end of all eras", s)
		}
	}
}

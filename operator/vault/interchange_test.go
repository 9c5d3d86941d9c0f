package vault

import (
	"bytes"
	"errors"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// Each case imports a slashing protection file, and then checks which statements the key may still sign.
func TestInterchangeImportProtectsBothHistories(t *testing.T) {
	if testsize.Raced {
		testsize.Slow(t)
	}
	cases := interchangeCases(t)
	if len(cases) < 40 {
		t.Errorf("%d cases, want 40", len(cases))
	}
	for _, c := range cases {
		t.Run(c.name, func(t *testing.T) {
			key, dir := newKey(t, 1), t.TempDir()
			if !c.missing {
				if err := Init(dir, key, domain); err != nil {
					t.Fatal(err)
				}
				v, err := Open(dir, key, domain)
				if err != nil {
					t.Fatal(err)
				}
				if err := v.Persist(safetyRecord(ours, types.Rank{}), c.before...); err != nil {
					t.Fatal(err)
				}
				if err := v.Close(); err != nil {
					t.Fatal(err)
				}
			}
			data, _, err := DecodeInterchange([]byte(c.file), key.Public(), domain)
			if c.refused != "" {
				if err == nil || !errors.Is(err, ErrInterchange) || !strings.Contains(err.Error(), c.refused) ||
					len(err.Error()) > 500 {
					t.Fatalf("%v, want %q", err, c.refused)
				}
				return
			}
			if err != nil {
				t.Fatal(err)
			}
			for range 2 { // The second import must change nothing.
				imported(t, dir, data)
				v, err := Open(dir, key, domain)
				if err != nil {
					t.Fatal(err)
				}
				c.check(t, v)
				if err := v.Close(); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

func imported(t *testing.T, dir string, data Portable) {
	t.Helper()
	v, err := OpenForMaintenance(dir, newKey(t, 1), domain)
	if err != nil {
		t.Fatal(err)
	}
	before := v.Protection()
	if _, _, err := v.Import(data, false); err != nil {
		t.Fatal(err)
	}
	if !equalJournals(before.journal, v.Protection().journal) {
		t.Error("a dry run changed the vault")
	}
	_, after, err := v.Import(data, true)
	if err != nil {
		t.Fatal(err)
	}
	if !equalJournals(after.journal, v.Protection().journal) {
		t.Error("the import told another result than it wrote")
	}
	if _, err := v.Sign(vote(1000, 1)); err == nil {
		t.Error("an attended vault signed")
	}
	if err := v.Close(); err != nil {
		t.Fatal(err)
	}
}

func (c *interchangeCase) check(t *testing.T, v *Vault) {
	t.Helper()
	got := byte(0)
	if r, err := hotshot.DecodeRecord(v.Record()); err == nil {
		got = r.HighQC.Block[0]
	}
	if got != c.record {
		t.Errorf("the record is of %d, want %d", got, c.record)
	}
	if m, back := v.Protection().Comeback(); back != c.back {
		t.Errorf("comeback %v at %s, want %v", back, m, c.back)
	}
	for _, s := range c.signs {
		if _, _, err := v.journal.reserve(s, domain.Digest(s)); err != nil {
			t.Errorf("%T %+v: %v", s, s, err)
		}
	}
	for _, s := range c.never {
		if _, _, err := v.journal.reserve(s, domain.Digest(s)); err == nil {
			t.Errorf("%T %+v was signed", s, s)
		}
	}
}

// move exports the slashing protection data in one directory, disables signing there, and imports the file into
// another.
func move(t *testing.T, key *bls.SecretKey, from, to string) {
	t.Helper()
	v, err := OpenForMaintenance(from, key, domain)
	if err != nil {
		t.Fatal(err)
	}
	data, err := v.Export()
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(v.Retire(), v.Close()); err != nil {
		t.Fatal(err)
	}
	text, err := EncodeInterchange(data, domain)
	if err != nil {
		t.Fatal(err)
	}
	back, others, err := DecodeInterchange(text, key.Public(), domain)
	if err != nil || others != 0 {
		t.Fatal(err, others)
	}
	again, err := EncodeInterchange(back, domain)
	if err != nil || !bytes.Equal(again, text) {
		t.Fatalf("the file changed: %v", err)
	}
	imported(t, to, back)
	if _, err := Open(from, key, domain); !errors.Is(err, ErrRetired) {
		t.Errorf("the machine that was left: %v", err)
	}
}

// After an export that also disables signing (retirement), the first machine must not sign until it imports the data
// again.
func TestRetireAndImportMoveKeyBetweenMachines(t *testing.T) {
	key, here, there := newKey(t, 1), t.TempDir(), t.TempDir()
	if err := Init(here, key, domain); err != nil {
		t.Fatal(err)
	}
	v, err := Open(here, key, domain)
	if err != nil {
		t.Fatal(err)
	}
	first := safetyRecord(ours, types.Rank{}, vote(5, 1), proposed(6))
	second := safetyRecord(ours, types.Rank{}, vote(7, 1), proposed(6))
	if err := errors.Join(v.Persist(first, vote(5, 1), proposed(6)), v.Close()); err != nil {
		t.Fatal(err)
	}
	move(t, key, here, there)
	v, err = Open(there, key, domain)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(v.Record(), first) {
		t.Errorf("record %x", v.Record())
	}
	if err := v.Persist(second, vote(7, 1)); err != nil {
		t.Fatal(err)
	}
	if _, err := v.Sign(vote(5, 2)); err == nil {
		t.Error("the new machine forgot")
	}
	if err := v.Close(); err != nil {
		t.Fatal(err)
	}
	move(t, key, there, here)
	v, err = Open(here, key, domain)
	if err != nil {
		t.Fatal(err)
	}
	defer v.Close()
	if _, err := v.Sign(vote(6, 2)); err == nil || !bytes.Equal(v.Record(), second) {
		t.Errorf("back home with %x: %v", v.Record(), err)
	}
}

// The merge of two signing histories must reject everything that either one rejects as conflicting or too old, in
// either order.
func TestMergeNeverWeakensProtection(t *testing.T) {
	for seed := range uint64(400 / stride) {
		w := &statementSource{Rand: rand.New(rand.NewPCG(seed, 5)), view: 1}
		var j [2]journal
		for i := range j {
			w.epoch, w.era, w.view = types.Epoch(w.IntN(2)), types.Era(w.IntN(3)), types.View(1+w.IntN(9))
			for range 1 + w.IntN(12) {
				s := w.statement()
				if next, _, err := j[i].reserve(s, domain.Digest(s)); err == nil {
					j[i] = next
				}
			}
		}
		merged := j[0].merge(j[1])
		if other := j[1].merge(j[0]); !equalJournals(merged, other) {
			t.Fatalf("seed %d: the order matters", seed)
		}
		if !equalJournals(merged, merged.merge(j[1]).merge(j[0])) {
			t.Fatalf("seed %d: importing again changes the journal", seed)
		}
		for range 60 {
			w.epoch, w.era, w.view = types.Epoch(w.IntN(3)), types.Era(w.IntN(4)), types.View(1+w.IntN(12))
			s := w.statement()
			digest := domain.Digest(s)
			_, known, err := merged.reserve(s, digest)
			if known {
				continue // Signing the same statement again is allowed.
			}
			for i := range j {
				if _, _, own := j[i].reserve(s, digest); own != nil && err == nil {
					t.Fatalf("seed %d: %T %+v is refused by journal %d (%v) and signed after the merge", seed, s, s, i,
						own)
				}
			}
		}
	}
}

func FuzzInterchange(f *testing.F) {
	key := newKey(f, 1).Public()
	f.Add([]byte(document(f, entry(f, 1, 0, 0, votes(vote(9, 1), vote(2, 2)), proposals(proposal(4, 1)),
		timeouts(timeout(types.ViewEra, 2)), justified(0, 0, 8), recordOf(vote(9, 1), timeout(types.ViewEra, 2))))))
	f.Add([]byte(document(f, entry(f, 1, 2, 1, votes(lane(1, 1, 2, 1))), entry(f, 2, 0, 0))))
	f.Fuzz(func(t *testing.T, b []byte) {
		data, _, err := DecodeInterchange(b, key, domain)
		if err != nil {
			return
		}
		text, err := EncodeInterchange(data, domain)
		if err != nil {
			t.Fatal(err)
		}
		again, _, err := DecodeInterchange(text, key, domain)
		if err != nil || !equalJournals(again.Protection.journal, data.Protection.journal) ||
			!bytes.Equal(again.Record, data.Record) {
			t.Fatalf("the file does not round-trip: %v\n%s", err, text)
		}
	})
}

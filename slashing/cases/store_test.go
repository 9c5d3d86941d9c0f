package cases_test

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

func openStore(t testing.TB, path string) *cases.Store {
	t.Helper()
	d, err := cases.Open(path)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// proof returns unverified evidence against operator 0 with the given signers.
func proof(view types.View, signers ...types.OperatorIndex) []byte {
	t := func(block byte) evidence.SignedStatement {
		return evidence.SignedStatement{Statement: types.Vote{Slot: types.Slot{View: view}, Block: types.Hash{block}},
			Signers: types.NewBitmap(signers...)}
	}
	return (&evidence.Evidence{Kind: evidence.TwoVotes, A: t(1), B: t(2)}).Encode()
}

func add(t testing.TB, d *cases.Store, id byte) bool {
	t.Helper()
	fresh, err := d.Add(types.Hash{id}, types.Address{id}, proof(types.View(id), 0))
	if err != nil {
		t.Fatal(err)
	}
	return fresh
}

func mark(t testing.TB, d *cases.Store, id byte, m cases.Mark) {
	t.Helper()
	if err := d.Mark(types.Hash{id}, m); err != nil {
		t.Fatal(err)
	}
}

func closeStore(t testing.TB, d *cases.Store) {
	t.Helper()
	if err := d.Close(); err != nil {
		t.Fatal(err)
	}
}

func TestCasesSurviveRestart(t *testing.T) {
	path := filepath.Join(t.TempDir(), "sub", "docket")
	d := openStore(t, path)
	if !add(t, d, 1) || !add(t, d, 2) || add(t, d, 1) {
		t.Fatal("a case is new once")
	}
	mark(t, d, 2, cases.Mark{State: cases.Revealed, Tx: types.Hash{7}})
	mark(t, d, 2, cases.Mark{State: cases.Included, Tx: types.Hash{7}, Block: 9})
	closeStore(t, d)

	d = openStore(t, path)
	if add(t, d, 1) {
		t.Error("a restart forgot case 1")
	}
	mark(t, d, 2, cases.Mark{State: cases.Final, Tx: types.Hash{7}, Block: 9,
		Detail: "100000000000000000 of 1000000000000000000"})
	if err := d.Mark(types.Hash{2}, cases.Mark{State: cases.Found}); !errors.Is(err, cases.ErrEnded) {
		t.Errorf("an ended case was reopened: %v", err)
	}
	if err := d.Mark(types.Hash{3}, cases.Mark{}); !errors.Is(err, cases.ErrUnknown) {
		t.Errorf("unknown case marked: %v", err)
	}
	closeStore(t, d)

	stored, err := cases.Read(path)
	if err != nil || len(stored) != 2 {
		t.Fatalf("%d cases, %v", len(stored), err)
	}
	if c := stored[1]; c.State != cases.Final || c.Block != 9 || c.Operator != (types.Address{2}) ||
		!bytes.Equal(c.Evidence, proof(2, 0)) || c.Detail == "" {
		t.Errorf("case 2 came back as %+v", c)
	}
	if stored[0].State != cases.Found {
		t.Errorf("case 1 came back as %+v", stored[0])
	}
}

// A crash can interrupt the last write at any byte. All earlier records must survive, and the next write must replace
// the incomplete one.
func TestOpenDropsIncompleteLastRecord(t *testing.T) {
	path := filepath.Join(t.TempDir(), "docket")
	d := openStore(t, path)
	add(t, d, 1)
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	add(t, d, 2)
	closeStore(t, d)
	both, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for cut := len(whole); cut < len(both); cut++ {
		// The rest of the record is either missing or filled with zeros.
		for _, tail := range [][]byte{nil, make([]byte, len(both)-cut)} {
			if err := os.WriteFile(path, append(bytes.Clone(both[:cut]), tail...), 0o600); err != nil {
				t.Fatal(err)
			}
			d := openStore(t, path)
			if n := len(d.Cases()); n != 1 && !(n == 2 && tail != nil &&
				bytes.Equal(append(bytes.Clone(both[:cut]), tail...), both)) {
				t.Fatalf("cut at %d: %d cases", cut, n)
			}
			add(t, d, 3)
			closeStore(t, d)
			if cases, err := cases.Read(path); err != nil || cases[len(cases)-1].ID != (types.Hash{3}) {
				t.Fatalf("cut at %d: %v, %v", cut, cases, err)
			}
		}
	}
}

func TestOpenRejectsCorruptionBeforeTheEnd(t *testing.T) {
	path := filepath.Join(t.TempDir(), "docket")
	d := openStore(t, path)
	for i := range byte(3) {
		add(t, d, i)
	}
	closeStore(t, d)
	good, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	for at := 8; at < len(good)/3; at++ { // Corrupt each byte in the body of the first record.
		bad := bytes.Clone(good)
		bad[at] ^= 0x40
		if err := os.WriteFile(path, bad, 0o600); err != nil {
			t.Fatal(err)
		}
		if _, err := cases.Open(path); !errors.Is(err, cases.ErrDamaged) {
			t.Fatalf("byte %d flipped: %v", at, err)
		}
	}
}

// The contract cannot verify single-operator evidence that consists of certificates. Individual signatures that arrive
// later must not be discarded as duplicates.
func TestAddReplacesCertificatesWithSingleSignatures(t *testing.T) {
	path := filepath.Join(t.TempDir(), "docket")
	d := openStore(t, path)
	give := func(id byte, canonical []byte) bool {
		fresh, err := d.Add(types.Hash{id}, types.Address{1}, canonical)
		if err != nil {
			t.Fatal(err)
		}
		return fresh
	}
	certificates, single := proof(5, 0, 1, 2), proof(5, 0)
	if !give(1, certificates) || give(1, certificates) || !give(1, single) || give(1, single) || give(1, certificates) {
		t.Fatal("want: certificates are new once, single signatures once, and nothing replaces them")
	}
	closeStore(t, d)
	d = openStore(t, path)
	if c, ok := d.Case(types.Hash{1}); !ok || !bytes.Equal(c.Evidence, single) || len(d.Cases()) != 1 {
		t.Fatalf("after a restart: %+v", d.Cases())
	}
	if !give(2, proof(6, 0, 1)) {
		t.Fatal("a second case was not taken")
	}
	mark(t, d, 2, cases.Mark{State: cases.Refused})
	if give(2, proof(6, 0)) {
		t.Error("a case that ended was changed")
	}
	closeStore(t, d)
}

func TestAddLimitsCasesPerOffender(t *testing.T) {
	path := filepath.Join(t.TempDir(), "docket")
	stored := 0
	for range 2 { // The limit must survive a restart.
		d := openStore(t, path)
		for i := range byte(20) {
			fresh, err := d.Add(types.Hash{i + 1}, types.Address{1}, proof(types.View(i), 0))
			if err != nil {
				t.Fatal(err)
			}
			if fresh {
				stored++
			}
		}
		closeStore(t, d)
	}
	if stored != cases.MaxPerOffender {
		t.Fatalf("%d cases of one operator, epoch and kind, want %d", stored, cases.MaxPerOffender)
	}
}

func TestAddCountsProvableCasesSeparately(t *testing.T) {
	path := filepath.Join(t.TempDir(), "docket")
	d := openStore(t, path)
	give := func(id byte, canonical []byte) bool {
		fresh, err := d.Add(types.Hash{id}, types.Address{1}, canonical)
		if err != nil {
			t.Fatal(err)
		}
		return fresh
	}
	for i := range byte(cases.MaxPerOffender) {
		if !give(i+1, proof(types.View(i), 0, 1)) {
			t.Fatalf("case %d was not taken", i)
		}
	}
	if give(50, proof(50, 0, 1)) {
		t.Error("certificates beyond the bound were taken")
	}
	if !give(51, proof(51, 0)) {
		t.Error("the one case that the contract can judge was dropped")
	}
	if !give(1, proof(0, 0)) {
		t.Error("better evidence for a known case was dropped")
	}
	closeStore(t, d)
	d = openStore(t, path)
	stored := 0
	for i := range byte(20) {
		if give(60+i, proof(types.View(60+i), 0)) {
			stored++
		}
	}
	if want := cases.MaxPerOffender - 2; stored != want {
		t.Errorf("%d provable cases taken after a restart, want %d more", stored, want)
	}
	closeStore(t, d)
}

func FuzzFile(f *testing.F) {
	path := filepath.Join(f.TempDir(), "docket")
	d := openStore(f, path)
	add(f, d, 1)
	mark(f, d, 1, cases.Mark{State: cases.Refused, Detail: "x"})
	closeStore(f, d)
	good, err := os.ReadFile(path)
	if err != nil {
		f.Fatal(err)
	}
	f.Add(good)
	f.Add(good[:len(good)-3])
	f.Add([]byte{0, 0, 0, 1, 0, 0, 0, 0, 0})
	f.Fuzz(func(t *testing.T, b []byte) {
		path := filepath.Join(t.TempDir(), "docket")
		if err := os.WriteFile(path, b, 0o600); err != nil {
			t.Fatal(err)
		}
		d, err := cases.Open(path)
		if err != nil {
			if !errors.Is(err, cases.ErrDamaged) {
				t.Fatalf("refused without a reason: %v", err)
			}
			return
		}
		closeStore(t, d)
		kept, err := os.ReadFile(path)
		if err != nil || !bytes.HasPrefix(b, kept) {
			t.Fatalf("opening changed more than the torn end: %v", err)
		}
	})
}

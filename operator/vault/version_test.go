package vault

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// modifiedRecord creates a vault and modifies its file, to imitate another version of the program.
func modifiedRecord(t *testing.T, change func([]byte)) (dir string, content []byte) {
	t.Helper()
	dir = t.TempDir()
	if err := Init(dir, newKey(t, 1), domain); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(dir, fileName)
	content, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	change(content)
	if err := os.WriteFile(path, content, 0o600); err != nil {
		t.Fatal(err)
	}
	return dir, content
}

// Every way of opening a vault with an unknown format version must fail with instructions. None may treat the signing
// history as lost, or rename or rewrite the file.
func TestOpenLeavesUnknownVersionUnchanged(t *testing.T) {
	key := newKey(t, 1)
	for name, change := range map[string]func([]byte){
		"a later journal": func(b []byte) {
			body := encodeBody(journal{}, nil)
			body[0] = journalElected + 1
			copy(b[headerBytes+minCapacity:], encodeCopy(nil, 1, body))
		},
		"a later file": func(b []byte) { b[4]++ },
	} {
		dir, want := modifiedRecord(t, change)
		for who, open := range map[string]func() (*Vault, error){
			"Open":               func() (*Vault, error) { return Open(dir, key, domain) },
			"Observe":            func() (*Vault, error) { return Observe(dir, key, domain) },
			"OpenForMaintenance": func() (*Vault, error) { return OpenForMaintenance(dir, key, domain) },
			"Inspect":            func() (*Vault, error) { _, err := Inspect(dir); return nil, err },
		} {
			if _, err := open(); !errors.Is(err, ErrVersion) || errors.Is(err, ErrNoRecord) ||
				!strings.Contains(err.Error(), "run that version") {
				t.Errorf("%s, %s: %v", name, who, err)
			}
		}
		if err := Init(dir, key, domain); !errors.Is(err, ErrExists) {
			t.Errorf("%s: Init over it: %v", name, err)
		}
		if got, err := os.ReadFile(filepath.Join(dir, fileName)); err != nil || !bytes.Equal(got, want) {
			t.Errorf("%s: the file changed: %v", name, err)
		}
		if left, err := filepath.Glob(filepath.Join(dir, fileName+".*")); err != nil || len(left) > 0 {
			t.Errorf("%s: %v beside the record: %v", name, left, err)
		}
	}
}

// oldVersion imitates a format from an earlier release. It is the current format with the journal's justify field in
// front.
const oldVersion = journalVersion - 1

func oldBody(j journal, record []byte) []byte {
	w := types.Writer{}
	w.U8(oldVersion)
	w.Rank(j.justify)
	j.encode(&w)
	w.Var(record)
	return w.Bytes()
}

func readOld(r *types.Reader) journal {
	justify := r.Rank()
	r.U8()
	j := readJournal(r)
	j.justify = justify
	return j
}

// The power fails at each operation of the first start after an upgrade, and any part of the last write survives. The
// next start must finish or repeat the migration without losing any history.
func TestMigrationSurvivesAKillAtEveryWrite(t *testing.T) {
	readers[oldVersion] = readOld
	defer delete(readers, oldVersion)
	key := newKey(t, 1)
	signed, _, err := journal{}.reserve(vote(5, 1), domain.Digest(vote(5, 1)))
	if err != nil {
		t.Fatal(err)
	}
	for at, ended := 1, false; !ended; at++ {
		for part := range 8 {
			d := newCrashDisk()
			if _, err := createRecordFile(d, owner(key, domain), oldBody(signed, []byte("machine"))); err != nil {
				t.Fatal(err)
			}
			d.ops, d.failAt = 0, at
			d.keep = func(n int) int { return n * part / 7 }
			_, err := open(d, key, domain)
			ended = err == nil
			d = d.restart()
			v, err := open(d, key, domain)
			if err != nil {
				t.Fatalf("power lost at operation %d, %d/7 written: %v", at, part, err)
			}
			if _, err := v.Sign(vote(5, 2)); err == nil || string(v.Record()) != "machine" {
				t.Fatalf("power lost at operation %d, %d/7 written: %q, %v", at, part, v.Record(), err)
			}
			f, err := d.Open(fileName)
			if err != nil {
				t.Fatal(err)
			}
			if body, err := (&recordFile{file: f}).load(); err != nil || body[0] != journalVersion {
				t.Fatalf("power lost at operation %d: the record is not of this version: %v", at, err)
			}
		}
	}
}

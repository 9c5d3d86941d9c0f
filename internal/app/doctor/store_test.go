package doctor_test

import (
	"errors"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/damagetest"
	"github.com/espresso-avs/espresso/operator/store"
)

func TestDoctorNamesTheDirectoryOfADamagedStore(t *testing.T) {
	p := newFixture(t)
	dir := p.path("data/store")
	// Open the store twice, because the database only writes an .sst file, which the test damages, on the second start.
	for range 2 {
		s, err := store.Open(dir, store.SmallOptions())
		if err != nil {
			t.Fatal(err)
		}
		if err := errors.Join(s.PutShare(0, types.Hash{1}, []byte("share")), s.Close()); err != nil {
			t.Fatal(err)
		}
	}
	tables, err := filepath.Glob(filepath.Join(dir, "*.sst"))
	if err != nil || len(tables) == 0 {
		t.Fatalf("no table: %v", err)
	}
	if err := damagetest.Corrupt(tables[0]); err != nil {
		t.Fatal(err)
	}
	onlyFault(t, p.runDoctor(t, "", "", nil), "store", "remove the directory "+dir)
}

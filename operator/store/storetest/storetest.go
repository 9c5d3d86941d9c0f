// Package storetest provides a store for tests.
package storetest

import (
	"testing"

	"github.com/espresso-avs/espresso/operator/store"
)

// New returns an empty store that is closed when the test ends.
func New(t testing.TB) *store.Store {
	t.Helper()
	disk, err := store.Open(t.TempDir(), store.SmallOptions())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := disk.Close(); err != nil {
			t.Error(err)
		}
	})
	return disk
}

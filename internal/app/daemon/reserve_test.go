package daemon

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
)

func TestDiskReserveIsOnlyReleasedForNewSettings(t *testing.T) {
	dir := t.TempDir()
	r := diskReserve{filepath.Join(dir, "reserve"), types.Keccak([]byte("14 days"))}
	expect := func(when string, err error, wantKiB int64) {
		t.Helper()
		var got int64
		if info, err := os.Stat(r.path); err == nil {
			got = info.Size() >> 10
		}
		if err != nil || got != wantKiB {
			t.Fatalf("%s: the reserve has %d KiB (%v), want %d", when, got, err, wantKiB)
		}
	}
	expect("plenty of space", r.grow(reserveBelow), 0)
	expect("little space", r.grow(300<<10), 100)
	expect("more space", r.grow(500<<10), 200)
	expect("full disk", r.grow(0), 200)
	keepReserve(t.Context(), dir, "14 days", zerolog.Nop())()
	expect("automatic restart", nil, 200)
	keepReserve(t.Context(), dir, "7 days", zerolog.Nop())()
	expect("lower retention", nil, 0)
}

package devnet

import (
	"testing"
	"time"
)

func TestPrepareUpgradeNeverShortensTheBlockTime(t *testing.T) {
	for given, want := range map[time.Duration]time.Duration{
		time.Second: 2500 * time.Millisecond, 12 * time.Second: 12 * time.Second,
	} {
		c := Config{BlockTime: given}
		if c.PrepareUpgrade(); c.BlockTime != want {
			t.Errorf("blocks of %s became %s, want %s", given, c.BlockTime, want)
		}
	}
}

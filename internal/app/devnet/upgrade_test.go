package devnet

import (
	"errors"
	"testing"
	"time"
)

func TestUpgradeWithHubsAcceptsTheSocketsOfTheOlderRelease(t *testing.T) {
	c := DefaultConfig()
	c.Hubs, c.UpgradeFrom = true, "old"
	c.PrepareHubs()
	c.PrepareUpgrade()
	if err := errors.Join(c.Validate(), c.checkStoredSockets("dir", []string{"127.0.0.1:9470"})); err != nil {
		t.Error(err)
	}
}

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

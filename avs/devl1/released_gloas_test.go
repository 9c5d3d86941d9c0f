package devl1

import (
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/released"
)

func TestLoadGenesisReadsTheGloasForkOfARelease(t *testing.T) {
	t.Run("0.4.0", func(t *testing.T) { checkReleasedGloas(t, released.Blobs040, 414) })
	t.Run("0.5.0", func(t *testing.T) { checkReleasedGloas(t, released.Blobs050, 431) })
}

func checkReleasedGloas(t *testing.T, scenario released.Scenario, block uint64) {
	got, err := loadGenesis(Config{ChainID: 31337, Accounts: 12, DataDir: scenario.Unpack(t, "l1")})
	if err != nil || got.Version != versionGloas || !got.Amsterdam || got.GloasBlock != block {
		t.Errorf("got %+v, %v", got, err)
	}
}

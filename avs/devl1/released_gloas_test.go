package devl1

import (
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/released"
)

func TestLoadGenesisReadsTheGloasForkOfARelease(t *testing.T) {
	got, err := loadGenesis(Config{ChainID: 31337, Accounts: 12, DataDir: released.Blobs040.Unpack(t, "l1")})
	if err != nil || got.Version != versionGloas || !got.Amsterdam || got.GloasBlock != 414 {
		t.Errorf("got %+v, %v", got, err)
	}
}

package deploy_test

import (
	"path/filepath"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

func TestFindUnfinishedReadsTheRecordOfARelease(t *testing.T) {
	t.Run("0.4.0", func(t *testing.T) { checkReleasedUnfinished(t, released.Rare040) })
	t.Run("0.5.0", func(t *testing.T) { checkReleasedUnfinished(t, released.Rare050) })
}

func checkReleasedUnfinished(t *testing.T, scenario released.Scenario) {
	file := filepath.Join(scenario.Unpack(t, "."), "deployment.json")
	u, err := deploy.FindUnfinished(file, 31337, common.Address{1}, []byte("config"))
	if err != nil || u == nil || u.Nonce != 7 || u.Block != 9 {
		t.Errorf("got %+v, %v", u, err)
	}
}

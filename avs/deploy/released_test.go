package deploy_test

import (
	"path/filepath"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

func TestFindUnfinishedReadsTheRecordOfARelease(t *testing.T) {
	file := filepath.Join(released.Rare040.Unpack(t, "."), "deployment.json")
	u, err := deploy.FindUnfinished(file, 31337, common.Address{1}, []byte("config"))
	if err != nil || u == nil || u.Nonce != 7 || u.Block != 9 {
		t.Errorf("got %+v, %v", u, err)
	}
}

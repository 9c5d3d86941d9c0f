package history

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/released"
	"github.com/espresso-avs/espresso/operator/store"
)

// This leaf started from a checkpoint.
func TestKeeperReadsTheStateOfAReleasedLeaf(t *testing.T) {
	disk, err := store.Open(released.Hubs050.Unpack(t, "operator-7/data/store"), store.SmallOptions())
	if err != nil {
		t.Fatal(err)
	}
	defer disk.Close()
	k := NewKeeper(Config{Disk: disk})
	if got, err := k.loadCheckedShares(); err != nil || got != (checkedShares{276, 362}) {
		t.Errorf("the checked shares are %+v: %v", got, err)
	}
	_, missing := disk.Meta(StartKey)
	if err := errors.Join(missing, k.CheckStart(t.Context(), "data")); err != nil {
		t.Errorf("the chain does not match the stored checkpoint: %v", err)
	}
}

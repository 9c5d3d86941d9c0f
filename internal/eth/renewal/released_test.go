package renewal

import (
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

func TestLoadReadsTheApprovalOfARelease(t *testing.T) {
	a, err := Load(File(released.Rare050.Unpack(t, ".")))
	resume := types.Resume{Table: types.Hash{1}, NextTable: types.Hash{2}}
	if err != nil || !a.Covers(resume, 150) || a.Covers(resume, 151) {
		t.Errorf("got %+v, %v", a, err)
	}
}

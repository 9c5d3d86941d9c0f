package store

import (
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// All nodes store the same schedule, so none of them could restart if it were too large.
func TestTipWithTheLargestScheduleDecodes(t *testing.T) {
	widest := types.SetOf(types.NewBitmap(0, types.MaxOperators-1))
	plan := hotshot.Plan{Dialable: widest}
	agenda := hotshot.EncodeAgenda(hotshot.Agenda{Now: plan, Next: plan, After: plan, Offline: widest, Missed: widest,
		Leaders: &committee.Leaders{Suspended: make([]committee.Suspension, committee.MaxSuspensions)}})
	if _, err := decodeTip(encodeTip(&Tip{Agenda: agenda})); err != nil {
		t.Fatalf("a schedule of %d bytes: %v", len(agenda), err)
	}
}

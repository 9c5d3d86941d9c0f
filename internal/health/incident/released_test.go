package incident

import (
	"errors"
	"os"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

func TestFilesOfAReleaseKeepTheStopAndItsAcknowledgement(t *testing.T) {
	f := Of("", released.Incident050.Unpack(t, "operator-3/data"))
	s, stopErr := f.Stop()
	a, err := f.Acknowledgement()
	if err := errors.Join(err, stopErr); err != nil || s.Offense == nil || s.Boundary == nil {
		t.Fatalf("the stop is %+v: %v", s, err)
	}
	if s.Offense.Slot != "0/0/23" || s.Cleared != 429 || s.Boundary.Rank != (types.Rank{View: 17}) {
		t.Errorf("the stop is %+v, with the boundary %+v", s, s.Boundary)
	}
	if a.L1Block != 432 || a.Time.IsZero() || !a.Names(s.Offense) {
		t.Errorf("the acknowledgement is %+v", a)
	}
	removeErr := os.Remove(f.acknowledgement())
	if o, err := f.Unacknowledged(); errors.Join(err, removeErr) != nil || o == nil {
		t.Errorf("the offense does not stop the node without its acknowledgement: %v", errors.Join(err, removeErr))
	}
}

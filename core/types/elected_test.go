package types_test

import (
	"bytes"
	"reflect"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

func TestTimeoutNamesExactlyItsElectedLanes(t *testing.T) {
	all := types.ElectedLanes{3, 1, 3, 2, 4}
	for era := types.Era(0); era <= 10; era += 2 {
		lanes, _ := all.Before(era)
		timeout := types.Timeout{Era: era, Elected: lanes.Root()}
		for f := range types.Era(12) {
			for lane := range types.Lane(5) {
				want := !f.Steady() && f < era && all[f/2] == lane
				if got := timeout.Names(f, lane, lanes.Path(f)); got != want {
					t.Errorf("timeout of era %d names (%d, %d): %v", era, f, lane, got)
				}
			}
		}
	}
	if _, ok := all.Before(12); ok {
		t.Error("five lanes cover six fallback eras")
	}
}

func TestElectedLanesHaveOneEncoding(t *testing.T) {
	lanes := types.ElectedLanes{3, 1}
	root := lanes.Root()
	tc := types.TC{Era: 4, Elected: root, Lanes: lanes}
	timeout := &types.TimeoutMsg{LastTC: &tc}
	timeout.Body = types.Timeout{Era: 4, Elected: root}
	for _, m := range []types.Message{timeout, &types.TCMsg{TC: tc}, &types.ProposalMsg{Block: &types.Block{TC: &tc}},
		&types.TimeoutPartMsg{Part: types.TC{Era: 4, Elected: root}}} {
		raw := types.EncodeMessage(m)
		if got, err := types.DecodeMessage(raw); err != nil || !reflect.DeepEqual(got, m) {
			t.Errorf("%T: decoded %+v: %v", m, got, err)
		}
		if _, err := types.DecodeMessage(bytes.Replace(raw, root[:], make([]byte, 32), 1)); err == nil {
			t.Errorf("%T: an explicit zero root was accepted", m)
		}
		for n := range raw {
			if _, err := types.DecodeMessage(raw[:n]); err == nil {
				t.Errorf("%T: the first %d bytes were accepted", m, n)
			}
		}
	}
}

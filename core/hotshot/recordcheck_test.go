package hotshot_test

import (
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

func TestMachineSignsOnlyAfterItsRecordIsConfirmed(t *testing.T) {
	for name, c := range map[string]struct{ lost, outdated, signs bool }{
		"current": {signs: true}, "outdated": {outdated: true}, "lost": {lost: true},
	} {
		cl := newCluster(t, 4)
		cfg, found := cl.cfg, hotshot.DiskState{Record: hotshot.NewRecord(cl.genesis.Hash())}
		cfg.Operator, cfg.AwaitRecordCheck = cl.table(0).Operator(0), true
		if cfg.Committees = (verify.FixedCommittees{cl.table(0)}); c.lost {
			found.Record = nil
		}
		m, err := hotshot.New(cfg, found)
		if err != nil {
			t.Fatal(err)
		}
		h := &hubMachine{Machine: m, t: t}
		timeout := hotshot.TimerFired{Timer: hotshot.Timer{Kind: hotshot.TimerView, Slot: types.Slot{View: 1}}}
		effects := slices.Concat(h.step("", hotshot.Start{}), h.step("", timeout))
		if len(effectsOfType[hotshot.Sign](effects))+len(effectsOfType[hotshot.Persist](effects)) > 0 {
			t.Errorf("%s: before the result, the effects are %+v", name, effects)
		}
		effects = slices.Concat(h.step("", hotshot.RecordChecked{Outdated: c.outdated}), h.step("", timeout))
		if signs := len(effectsOfType[hotshot.Sign](effects)) > 0; signs != c.signs {
			t.Errorf("%s: after the result, the effects are %+v", name, effects)
		}
	}
}

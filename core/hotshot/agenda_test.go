package hotshot

import (
	"testing"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// A release without hubs cannot read version 4, so a network must not write it before it selects hubs.
func TestAgendaUsesVersionFourOnlyForHubs(t *testing.T) {
	plain := FirstAgenda(types.Genesis(types.GenesisParams{}), types.ProtocolHubs)
	offline, missed := plain.WithHubs(2, "\x07"), plain.WithHubs(2, "\x07")
	offline.Offline, missed.Missed = "\x03", "\x04"
	for name, c := range map[string]struct {
		agenda  Agenda
		version byte
	}{
		"not selected": {plain, 3},
		"too small":    {plain.WithHubs(300, ""), 4},
		"with hubs":    {plain.WithHubs(2, types.SetOf(types.NewBitmap(1, types.MaxOperators-1))), 4},
		"offline":      {offline, 5},
		"missed":       {missed, 5},
	} {
		encoded := EncodeAgenda(c.agenda)
		if got, err := DecodeAgenda(encoded); err != nil || got != c.agenda || encoded[0] != c.version {
			t.Errorf("%s: version %d decodes to %+v: %v", name, encoded[0], got, err)
		}
	}
}

func FuzzDecodeAgenda(f *testing.F) {
	f.Add(EncodeAgenda(Agenda{Seed: types.Hash{1}, Now: Plan{Table: types.Hash{2}},
		Next: Plan{Epoch: 1, L1: types.L1Ref{Number: 3}}, After: Plan{Epoch: 2}}))
	f.Add(EncodeAgenda(Agenda{Leaders: &committee.Leaders{ClockMs: 5,
		Suspended: []committee.Suspension{{Operator: types.Address{6}, TermMs: 7}}}}))
	f.Add(EncodeAgenda(Agenda{}.WithHubs(300, types.SetOf(types.NewBitmap(1, 70)))))
	f.Add(EncodeAgenda(Agenda{Offline: "\x03", Missed: "\x04"}))
	f.Fuzz(func(t *testing.T, b []byte) {
		if a, err := DecodeAgenda(b); err == nil && string(EncodeAgenda(a)) != string(b) {
			t.Fatalf("two encodings of one agenda: %x", b)
		}
	})
}

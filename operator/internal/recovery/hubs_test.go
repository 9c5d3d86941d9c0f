package recovery

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/doppelganger"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
	"github.com/espresso-avs/espresso/operator/vault"
)

func TestFreshBoundNeedsALaterTimestampAndANewL1Block(t *testing.T) {
	now, tip := time.Unix(1000, 0), &types.Block{}
	s := &Service{cfg: Config{Now: func() time.Time { return now },
		Finalized: func() types.L1Ref { return types.L1Ref{Number: 7} },
		Tip:       func() (*types.Block, error) { return tip, nil }}}
	fresh := s.newFreshBound()
	for name, c := range map[string]struct {
		flags, second, l1 uint64
		want              bool
	}{
		"both are new":         {types.FlagHubs, 1060, 8, true},
		"a slow clock":         {types.FlagHubs, 5000, 7, false},
		"a lagging endpoint":   {types.FlagHubs, 1012, 99, false},
		"a block without hubs": {0, 1060, 8, false},
	} {
		tip.Slot = types.Slot{Epoch: 3, View: 9}
		tip.Header = types.Header{Flags: c.flags, TimestampMs: 1000 * c.second, L1: types.L1Ref{Number: c.l1}}
		if m, ok := fresh(); ok != c.want || ok && m != tip.Slot.Rank() {
			t.Errorf("%s: got %v, %t", name, m, ok)
		}
	}
}

// An old copy of a data directory lacks the stake table of the epoch in which the key last voted.
func TestOwnVoteIsAProofWithoutItsStakeTable(t *testing.T) {
	g, dir := epochstest.NewGenesis(t, 2), t.TempDir()
	if err := vault.Init(dir, g.Keys[0], g.Domain); err != nil {
		t.Fatal(err)
	}
	signer, err := vault.Open(dir, g.Keys[0], g.Domain)
	if err != nil {
		t.Fatal(err)
	}
	defer signer.Close()
	s := &Service{cfg: Config{Domain: g.Domain, Signer: signer},
		detector: doppelganger.New(doppelganger.Config{Protection: signer.Protection, Asks: true})}
	vote := types.Vote{Slot: types.Slot{Epoch: 9, View: 2}, Justify: types.Rank{Epoch: 9, View: 1}}
	for _, key := range []int{1, 0} {
		m := &types.VoteMsg{}
		m.Body, m.Sig = vote, g.Keys[key].Sign(g.Domain.Digest(vote))
		if s.verifyOwnMessage(types.EncodeMessage(m), types.Address{}); s.detector.Heard() != (key == 0) {
			t.Errorf("a vote of key %d: proven is %t", key, s.detector.Heard())
		}
	}
}

package consensus

import (
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
	"github.com/espresso-avs/espresso/operator/progress"
)

func TestFollowerPollsMembersWhileItGetsBlocks(t *testing.T) {
	com, err := committee.New(0, types.Hash{}, epochstest.Members(t, 4))
	if err != nil {
		t.Fatal(err)
	}
	now, peers := time.Now(), []types.Address{com.Operator(0), {0xff}}
	f := &follower{tables: epochs.NewTables(types.Address{0xfe}, types.DefaultParams(), com),
		progress: progress.New(func() time.Time { return now }), peers: func() []types.Address { return peers }}
	f.progress.NoteDecided(hotshot.Decide{})
	if got := f.sources(); !slices.Equal(got, peers[:1]) {
		t.Errorf("a current follower polls %v", got)
	}
	if now = now.Add(time.Minute); !slices.Equal(f.sources(), peers) {
		t.Errorf("a follower without new blocks polls %v", f.sources())
	}
}

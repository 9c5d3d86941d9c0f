package batches

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// busyUplink implements the measurements of Peers, for an uplink with a queue of 500 ms.
type busyUplink struct {
	Peers
	mbit int
}

func (u busyUplink) Uplink() int         { return u.mbit * 125_000 }
func (busyUplink) Queued() time.Duration { return 500 * time.Millisecond }

func TestFirstRoundOnlyOvertakesOtherAuthorsIfItIsSmall(t *testing.T) {
	com, err := committee.New(0, types.Hash{}, epochstest.Members(t, 4))
	if err != nil {
		t.Fatal(err)
	}
	plan := &twohop.Plan{Needed: 2, First: []types.OperatorIndex{1, 2, 3}}
	for name, c := range map[string]struct {
		mbit, piece int
		own         time.Duration
		want        p2p.Class
	}{
		"Small":            {4, 10 << 10, 0, p2p.ClassBatch},
		"OwnQueue":         {4, 10 << 10, 400 * time.Millisecond, p2p.ClassPiece},
		"TooSlowToUpload":  {4, 11 << 10, 0, p2p.ClassPiece},
		"FastUplink":       {100, 32 << 10, 0, p2p.ClassBatch},
		"LargerThanAFrame": {100, 40 << 10, 0, p2p.ClassPiece},
	} {
		ex := &Exchange{cfg: Config{Peers: busyUplink{mbit: c.mbit}}, buffers: new(twohop.Buffers)}
		ex.queueShares.Add(ex.cfg.Self, c.own, time.Hour, time.Now())
		if got := ex.firstRoundClass(com, plan, c.piece); got != c.want {
			t.Errorf("%s: got the class %v, want %v", name, got, c.want)
		}
	}
}

package devnet

import (
	"context"
	"errors"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// A running leader must not lose its view, and an offline leader may cost one view timeout.
func TestCheckPaceOnlyLetsOfflineLeadersLoseViews(t *testing.T) {
	var members []committee.Member
	for i := range byte(4) {
		key, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{i}))
		if err != nil {
			t.Fatal(err)
		}
		members = append(members, committee.Member{Operator: types.Address{i + 1}, Key: key.Public(), Weight: 1})
	}
	table, err := committee.New(0, types.Hash{}, members)
	if err != nil {
		t.Fatal(err)
	}
	const tau = time.Second
	second := types.Slot{View: 2}
	began := time.Unix(1, 0)
	after := func(view types.View, d time.Duration) []observedBlock {
		return []observedBlock{{slot: types.Slot{View: 1}, proposed: began}, {slot: types.Slot{View: view},
			proposed: began.Add(d)}}
	}
	dead := &killTargets{table: table, dead: map[types.OperatorIndex]bool{table.Leader(second): true}}
	none := &killTargets{table: table, dead: map[types.OperatorIndex]bool{}}
	for name, c := range map[string]struct {
		v      *killTargets
		blocks []observedBlock
		good   bool
	}{
		"no view lost":              {none, after(2, tau/2), true},
		"a stall without a loss":    {none, after(2, 2*tau), false},
		"a running leader's view":   {none, after(3, tau), false},
		"an offline leader's view":  {dead, after(3, tau+tau/10), true},
		"a view costs two timeouts": {dead, after(3, 3*tau), false},
	} {
		if err := c.v.checkPace(c.blocks, tau); (err == nil) != c.good {
			t.Errorf("%s: %v", name, err)
		}
	}
}

// A run may end before two running leaders followed each other. awaitBlock then waits for them, up to a timeout.
func TestAwaitBlockWaitsForALaterProposal(t *testing.T) {
	killed := time.Unix(100, 0)
	newest, late := make(chan time.Time), make(chan time.Time, 1)
	done := make(chan error)
	go func() { done <- awaitBlock(t.Context(), newest, killed, late) }()
	newest <- killed.Add(-time.Second) // proposed before the kill, but decided after it
	newest <- killed.Add(time.Second)
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	late <- killed
	if err := awaitBlock(t.Context(), newest, killed, late); err == nil {
		t.Fatal("awaitBlock ignored its timeout")
	}
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if err := awaitBlock(ctx, newest, killed, late); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
}

// This file turns version 0.4.0 into the node of an attacker. The test adds it to package operator/consensus in a build
// overlay, and passes the effects of each step through misbehave.

package consensus

import (
	"os"
	"slices"
	"strconv"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
)

// The node signs no steady vote in the epoch FALLBACK_FROM and in the next one. Starting with the epoch HALT_AT, it
// signs no vote, proposal or timeout at all. Neither is an offense.
var fallbackFrom, haltAt = epochIn("FALLBACK_FROM"), epochIn("HALT_AT")

func epochIn(variable string) types.Epoch {
	epoch, err := strconv.ParseUint(os.Getenv(variable), 10, 64)
	if err != nil {
		panic(err)
	}
	return types.Epoch(epoch)
}

func onlyFallback(e types.Epoch) bool { return e == fallbackFrom || e == fallbackFrom+1 }

func misbehave(effects []hotshot.Effect) []hotshot.Effect {
	for i, effect := range effects {
		// These views cannot succeed, so the node times them out early.
		e, ok := effect.(hotshot.SetTimer)
		if ok && e.Timer.Kind == hotshot.TimerView && e.Timer.Slot.Era.Steady() && onlyFallback(e.Timer.Slot.Epoch) {
			e.AfterMs = 100
			effects[i] = e
		}
	}
	return slices.DeleteFunc(effects, func(effect hotshot.Effect) bool {
		e, _ := effect.(hotshot.Sign)
		switch s := e.Statement.(type) {
		case types.Vote:
			return s.Slot.Epoch >= haltAt || s.Slot.Era.Steady() && onlyFallback(s.Slot.Epoch)
		case types.Proposal:
			return s.Slot.Epoch >= haltAt
		case types.Timeout:
			return s.Epoch >= haltAt
		}
		return false
	})
}

package enroll

import (
	"fmt"
	"slices"
	"strings"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/eth/position"
)

// planAllocations makes the changes in one transaction. It waits first if one of them has a pending change, because
// EigenLayer allows only one at a time.
func planAllocations(b *stepBuilder, v *chainState, c Config, changes ...position.Change) {
	var params []AllocationManager.IAllocationManagerTypesAllocateParams
	var texts []string
	kind, pendingUntil := Deallocate, uint64(0)
	for _, change := range changes {
		switch {
		case change.Raises():
			kind, texts = Allocate, append(texts, describeAllocation(v, change))
		case change.Lowers():
			texts = append(texts, describeDeallocation(v, change))
		default:
			continue
		}
		pendingUntil = max(pendingUntil, change.EffectBlock)
		params = append(params, AllocationManager.IAllocationManagerTypesAllocateParams{
			OperatorSet:   AllocationManager.OperatorSet{Avs: v.AVS, Id: change.Set},
			Strategies:    []common.Address{change.Strategy.Address},
			NewMagnitudes: []uint64{change.Target},
		})
	}
	if len(params) > 0 {
		b.waitFor(v.Block, pendingUntil, "until the allocation's earlier change takes effect")
		b.call(kind, c.Deployment.AllocationManager, AllocationManager.AllocationManagerMetaData, "modifyAllocations",
			[]any{v.Operator, params}, "%s", strings.Join(texts, "; also "))
	}
}

func describeAllocation(v *chainState, c position.Change) string {
	s := c.Strategy
	text := fmt.Sprintf("allocate %s of the stake in %s to operator set %d of %s, which makes %s",
		position.Percent(c.Target, s.MaxMagnitude), s.Place(), c.Set, v.AVS, c.Risk())
	if c.Capped {
		text += fmt.Sprintf("; it cannot be more, because other operator sets hold %s",
			position.Percent(s.MaxMagnitude-c.Target, s.MaxMagnitude))
	}
	return text
}

func describeDeallocation(v *chainState, c position.Change) string {
	s, set := c.Strategy, v.Sets[c.Set]
	freed := "share"
	if s.Total().Sign() > 0 {
		freed = s.Unit.Format(s.Portion(s.Total(), c.Planned()-c.Target))
	}
	text := fmt.Sprintf("reduce the allocation to operator set %d to %s of the stake in %s; the deallocated %s ", c.Set,
		position.Percent(c.Target, s.MaxMagnitude), s.Place(), freed)
	switch {
	case !set.Slashable || !c.Counts():
		return text + "is available immediately"
	case set.Member && c.Retired():
		return text + fmt.Sprintf("can be slashed for %d more blocks", v.DeallocationDelay)
	case set.Member:
		return text + fmt.Sprintf("can be slashed for %d more blocks, but loses its voting weight immediately",
			v.DeallocationDelay)
	}
	return text + fmt.Sprintf("is only available after %d more blocks; WARNING: if you wait until block %d "+
		"instead, it is available immediately", v.DeallocationDelay, v.ReleaseBlock(c.Set))
}

// warnOfDefault sets the plan's warning if no magnitude was given, and the stake that becomes slashable may be more
// than the user expects. That is the case for delegators' stake, and for a former member whose allocation is gone.
func warnOfDefault(b *stepBuilder, c Config, j position.Joining) {
	exposed := j.Exposed()
	raises := slices.ContainsFunc(exposed, position.Change.Raises)
	rejoins := raises && j.After.JoinedBlock > 0 && !j.After.Sets[0].Member
	if c.Magnitude > 0 || !rejoins && !slices.ContainsFunc(exposed, position.Change.TakesDelegated) {
		return
	}
	b.warning = "no --magnitude was given, so the existing allocation is used"
	if raises {
		b.warning = "no --magnitude was given, so all stake that is free is allocated"
	}
	b.warning += ". This makes " + position.Risks(exposed)
}

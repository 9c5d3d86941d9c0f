package bridge

import (
	"fmt"
	"math/big"

	"github.com/espresso-avs/espresso/internal/eth/position"
)

// equalShares is the largest size of a set in which all attesters get the same cap, whatever their stake.
const equalShares = 4

// unsecuredWeight returns the fraction of the total weight that the attesters have lost, or that their delegators can
// take away. It returns false if that is unknown, because the stake could not be read.
func (s *Status) unsecuredWeight() (float64, bool) {
	if s.FixedWeights || s.TotalWeight.Sign() == 0 {
		return 0, true
	}
	unsecured := new(big.Int).Set(s.TotalWeight)
	for _, a := range s.Attesters {
		if a.Stake == nil {
			return 0, false
		}
		unsecured.Sub(unsecured, new(big.Int).SetUint64(min(a.Weight, a.Stake.Own)))
	}
	ratio, _ := new(big.Rat).SetFrac(unsecured, s.TotalWeight).Float64()
	return ratio, true
}

// weightWarnings describes the current attesters whose weight is at risk. The texts name no amount that changes with
// the stake, because the attester service logs every new text.
func (s *Status) weightWarnings() (warnings []string) {
	for _, a := range s.Attesters {
		add := func(format string, args ...any) {
			warnings = append(warnings, "attester "+a.Address.Hex()+" "+fmt.Sprintf(format, args...))
		}
		switch limit := position.FormatWeight(a.Cap); {
		case s.FixedWeights && a.Stake.Total == 0:
			add("has no stake in the AVS, but keeps its vote and its veto; replace it if it has left")
		case s.FixedWeights:
		case a.Weight < a.Cap:
			add("has less stake than its cap of %s, which weakens its vote and its veto; it must raise its own stake "+
				"to the cap, or the attesters must refresh the caps (docs/rollups/bridge.md)", limit)
		case a.Stake.Own < a.Cap:
			add("has less own stake than its cap of %s, so its delegators can weaken its vote and its veto; it must "+
				"raise its own stake to the cap (docs/rollups/bridge.md)", limit)
		case !s.Replaceable && a.Stake.Own < a.Weight:
			add("has delegated stake, so its delegators can weaken its vote; move the rollup to a new bridge " +
				"(docs/running/upgrading.md)")
		}
	}
	if !s.Replaceable && sumWeights(s.Attesters).Cmp(s.TotalWeight) < 0 {
		warnings = append(warnings, fmt.Sprintf("the attesters have less stake than the %s with which the contract "+
			"was deployed, and withdrawals stop if a third of it is missing; they must raise their own stake, and "+
			"then move the rollup to a new bridge (docs/running/upgrading.md)",
			position.FormatWeight(s.TotalWeight.Uint64())))
	}
	return warnings
}

// proposalWarnings describes the proposed attesters whose caps a delegator may have inflated. The contract reads the
// caps from the stake in the block of the proposal, and a delegator can leave directly afterward.
func (s *Status) proposalWarnings() (warnings []string) {
	p := s.Proposal
	if p == nil {
		return nil
	}
	for i, stake := range p.Stakes {
		var problem string
		switch {
		case stake.Total < p.Caps[i]:
			problem = "is more than its stake now"
		case stake.Own < p.Caps[i] && (!s.FixedWeights || len(p.Caps) > equalShares):
			problem = "depends on delegated stake"
		default:
			continue
		}
		warnings = append(warnings, fmt.Sprintf("proposal %d gives attester %s %.1f%% of the weight, with a cap of %s "+
			"that %s; veto the proposal unless you expect this", p.ID, p.Attesters[i], 100*p.Share(i),
			position.FormatWeight(p.Caps[i]), problem))
	}
	return warnings
}

package enroll

import (
	"context"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/eth/position"
)

// Contest cancels the operator's pending ejection from the operator set, and does nothing if there is none. An ejection
// for insufficient stake can only be contested once the stake is above the minimum. If broadcast is false, Contest only
// simulates the transaction.
func (o *Operator) Contest(ctx context.Context, broadcast bool) ([]Step, error) {
	return o.run(ctx, broadcast, func(b *stepBuilder, v *chainState) {
		switch {
		case v.EjectionAfter == 0:
		case v.EjectionForStake && v.WeightGwei < v.MinimumGwei:
			b.err = refused("the operator is being ejected because its weight of %s is below the minimum of %s: raise "+
				"it first, for example by depositing more; %s", position.FormatWeight(v.WeightGwei),
				position.FormatWeight(v.MinimumGwei), statusAdvice)
		default:
			b.call(Contest, v.AVS, bindings.EspressoAVSMetaData, "contestEjection", []any{v.Operator},
				"contest the ejection that can be completed after block %d", v.EjectionAfter)
		}
	})
}

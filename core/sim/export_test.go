package sim

import "github.com/espresso-avs/espresso/core/types"

// Drawn returns a function that predicts whose chain (lane) wins each fallback era of epoch 0, in a run without a
// jointly generated common coin.
func Drawn(c *Operators, seed uint64) (func(types.Era) types.Lane, error) {
	w, err := newSimulation(Config{Operators: c, UndealtCoins: true}, seed)
	if err != nil {
		return nil, err
	}
	return w.epochs[0].com.Drawn, nil
}

// StartMs is the initial value of the virtual clock.
const StartMs = startMs

// SteadyProposal is steadyProposal.
var SteadyProposal = steadyProposal

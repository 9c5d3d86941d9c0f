package sim

import "github.com/espresso-avs/espresso/core/types"

// Drawn returns a function that predicts the elected lane of each era in epoch 0, for a run without a dealt coin.
func Drawn(c *Operators, seed uint64) (func(types.Era) types.Lane, error) {
	w, err := newSimulation(Config{Operators: c, UndealtCoins: true}, seed)
	if err != nil {
		return nil, err
	}
	return w.epochs[0].com.Drawn, nil
}

package contracts_test

import (
	"testing"

	avs "github.com/espresso-avs/espresso/core/types"
)

// BenchmarkGas reports the gas that operators, aggregators and slashers pay on a chain with four operators.
// TestGasTable covers larger committees, and avs/enroll measures the registration steps in EigenLayer's contracts.
func BenchmarkGas(b *testing.B) {
	w, c := startedChain(b, 100, 100, 100, 100)
	newcomer := w.prepare(5, 100)
	report := func(name string, gas uint64) {
		b.Run(name, func(b *testing.B) {
			b.ReportMetric(float64(gas), "gas/op")
			b.ReportMetric(0, "ns/op") // The EVM's running time is irrelevant.
		})
	}
	report("registration/key", w.registerKey(newcomer).GasUsed)
	tx, err := w.join(newcomer, "/ip4/127.0.0.1/tcp/4001")
	report("registration/set", w.sent("join", tx, err).GasUsed)
	c.next()
	tx, err = w.post(c.commit()) // The first checkpoint is not typical, because it initializes storage.
	w.sent("first checkpoint", tx, err)
	report("checkpoint/all_sign", w.checkpointGas(c))
	report("checkpoint/one_absent", w.checkpointGas(c, 1))
	tx, err = w.proveVotes(w.owner, w.twoVotes(c.operator(0), avs.Slot{View: 3}))
	report("slash/first", w.sent("slash", tx, err).GasUsed)
	tx, err = w.proveProposals(w.owner, w.twoProposals(c.operator(0), avs.Slot{View: 3}))
	report("slash/later", w.sent("slash", tx, err).GasUsed)
}

// checkpointGas returns the mean gas of several checkpoints, because the cost of hash-to-curve depends on the digest.
func (w *fixture) checkpointGas(c *chain, absent ...avs.OperatorIndex) uint64 {
	const digests = 4
	return meanOf(0, len(absent), digests, func(int) uint64 {
		tx, err := w.post(c.commit(absent...))
		return w.sent("checkpoint", tx, err).GasUsed
	}).Mean
}

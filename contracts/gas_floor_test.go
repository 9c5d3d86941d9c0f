package contracts_test

import (
	"testing"

	"github.com/espresso-avs/espresso/contracts/calldata"
	avs "github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// Under Ethereum's Amsterdam fork, slashing an operator costs more than the minimum gas that
// EquivocationSlasher.execute checks for. A sender can therefore make a slash run out of gas inside EigenLayer. That
// must only postpone the slash.
func TestExecuteWithTooLittleGasUnderAmsterdamLosesNoSlash(t *testing.T) {
	testsize.Slow(t)
	o := options(2, 1, delay)
	o.Chain.Amsterdam, o.NoNativeETH = true, true // The minimum gas below is that for three strategies.
	w := newFixtureOf(t, o)
	c := w.run(100, 100, 100, 100)
	guilty := []avs.OperatorIndex{0, 1, 2, 3}
	for _, i := range guilty {
		tx, err := w.joinSetOne(c.operator(i))
		w.sent("join set 1", tx, err)
	}
	a, b := forked(c)
	tx, err := w.proveCertificates(c, a.certify(&a.blocks[4]), b.certify(&b.blocks[4]))
	verdict := w.proven(w.sent("two certificates", tx, err))

	// Each call of execute has enough gas to slash one operator, and to pass the minimum gas check for a second one.
	const floor = 500_000 + 3*300_000
	stingy, postponed := *w.owner, 0
	for i := range 2 {
		first := calldata.Execute(verdict, c.of(0), guilty[2*i:2*i+1])
		stingy.NoSend, stingy.GasLimit = true, 0
		estimate, err := w.slasher.Execute(&stingy, first.Case, first.Table, first.Rows, first.Proof, first.Keys)
		must(t, err)
		both := calldata.Execute(verdict, c.of(0), guilty[2*i:2*i+2])
		stingy.NoSend, stingy.GasLimit = false, estimate.Gas()+floor+uint64(i)*floor/2+100_000
		_, err = w.slasher.Execute(&stingy, both.Case, both.Table, both.Rows, both.Proof, both.Keys)
		must(t, err)
		must(t, w.l1.Mine(0))
	}
	failures, err := w.slasher.FilterSlashFailed(nil, nil, nil)
	must(t, err)
	for failures.Next() {
		postponed++
	}
	if must(t, failures.Close()); postponed == 0 {
		t.Fatal("no slash ran out of gas, so the test shows nothing")
	}

	tx, err = w.execute(c, verdict, guilty...)
	w.sent("execute with enough gas", tx, err)
	for _, i := range guilty {
		op := c.operator(i)
		w.wantMagnitudes(op, 4.5e17)
		if got, err := w.allocation.GetAllocation(w.call(), op.From, w.setOne(), w.lsts[0]); err != nil ||
			got.CurrentMagnitude != 4.5e17 {
			t.Errorf("operator %d has %d in set 1, %v", i, got.CurrentMagnitude, err)
		}
	}
}

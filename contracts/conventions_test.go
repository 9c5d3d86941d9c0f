package contracts_test

import (
	"math/big"
	"slices"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
)

func TestAVSViewsListRestakedStrategiesAndSocket(t *testing.T) {
	w := newFixtureWith(t, 1, 1, delay)
	wantList := func(what string, want ...common.Address) func([]common.Address, error) {
		return func(got []common.Address, err error) {
			t.Helper()
			if err != nil || !slices.Equal(got, want) {
				t.Errorf("%s: got %v, %v, want %v", what, got, err, want)
			}
		}
	}
	first, second := w.strategies[0], w.lsts[0]
	// The first strategy is now in both operator sets, and the second one is in set 0 without any allocation there.
	tx, err := w.avs.AddStrategies(w.owner, 1, w.strategies, oneEach)
	w.sent("add a strategy to set 1", tx, err)
	tx, err = w.avs.AddStrategies(w.owner, 0, w.lsts, oneEach)
	w.sent("add a strategy to set 0", tx, err)
	wantList("restakeable", deploy.NativeETH, first, second)(w.avs.GetRestakeableStrategies(w.call()))

	op := w.prepare(1, 100)
	wantList("allocated but not a member")(w.avs.GetOperatorRestakedStrategies(w.call(), op.From))
	w.registerKey(op)
	tx, err = w.join(op, "node.example.org:9470")
	w.sent("join set 0", tx, err)
	wantList("member of set 0", first)(w.avs.GetOperatorRestakedStrategies(w.call(), op.From))
	tx, err = w.joinSetOne(op)
	w.sent("join set 1", tx, err)
	wantList("member of both sets", first, second)(w.avs.GetOperatorRestakedStrategies(w.call(), op.From))
	w.leave(op)
	wantList("left set 0", second)(w.avs.GetOperatorRestakedStrategies(w.call(), op.From))

	if socket, err := w.avs.GetOperatorSocket(w.call(), op.From); err != nil || socket != "node.example.org:9470" {
		t.Errorf("socket %q, %v", socket, err)
	}
}

var oneEach = []*big.Int{big.NewInt(1e18)}

func TestAVSRejectsRegistrationDataThatIsNotAString(t *testing.T) {
	w := newFixture(t, 1)
	op := w.prepare(1, 100)
	w.registerKey(op)
	word := func(last byte) []byte { return common.Hash{31: last}.Bytes() }
	for name, data := range map[string][]byte{
		"empty":                     nil,
		"plain text":                []byte("node.example.org:9470"),
		"RegistryCoordinator tuple": slices.Concat(word(0), word(64), word(1), word(0)),
		"truncated string":          slices.Concat(word(32), word(33), word(0)),
		"huge length":               slices.Concat(word(32), common.MaxHash.Bytes()),
	} {
		t.Log(name)
		tx, err := w.allocation.RegisterForOperatorSets(op.TransactOpts, op.From,
			AllocationManager.IAllocationManagerTypesRegisterParams{Avs: w.avsAt, OperatorSetIds: []uint32{0},
				Data: data})
		w.wantRevert("InvalidRegistrationData", tx, err)
	}
}

package membership

import (
	"math/rand/v2"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"

	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

func TestFormerOwnerOnlyReturnsAnOperatorThatHasLeft(t *testing.T) {
	testsize.Slow(t)
	f := avstest.New(t, avstest.Options{Operators: 1})
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	check := func(what string, key *bls.SecretKey, want types.Address) {
		t.Helper()
		if got, err := FormerOwner(t.Context(), f.Chain, f.Deployment, key.Public()); got != want || err != nil {
			t.Errorf("%s: got %s, want %s: %v", what, got, want, err)
		}
	}
	stranger, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{99}))
	must(err)
	check("an unknown key", stranger, types.Address{})
	check("a member", f.Key(0), types.Address{})

	manager, err := AllocationManager.NewAllocationManagerTransactor(f.Deployment.AllocationManager, f.L1.Client())
	must(err)
	operator, err := f.L1.Signer(1)
	must(err)
	tx, err := manager.DeregisterFromOperatorSets(operator, AllocationManager.IAllocationManagerTypesDeregisterParams{
		Operator: operator.From, Avs: f.Deployment.EspressoAVS, OperatorSetIds: []uint32{0}})
	must(err)
	f.Mine(t, 1)
	devl1test.Mined(t, f.L1, tx)
	f.Mine(t, int(f.L1.Finality())+1)
	check("an operator that has left", f.Key(0), types.Address(operator.From))
}

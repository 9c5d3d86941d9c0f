package registry_test

import (
	"math/big"
	"path/filepath"
	"testing"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// deallocate queues the deallocation of all tokens that an account has allocated to operator set 0.
func (t *testChain) deallocate(account int) {
	t.t.Helper()
	signer, err := t.Signer(account)
	must(t.t, err)
	am, err := AllocationManager.NewAllocationManager(t.d.AllocationManager, t.Client())
	must(t.t, err)
	t.sent(am.ModifyAllocations(signer, signer.From, []AllocationManager.IAllocationManagerTypesAllocateParams{{
		OperatorSet:   AllocationManager.OperatorSet{Avs: t.d.EspressoAVS},
		Strategies:    t.staked(),
		NewMagnitudes: []uint64{0},
	}}))
}

func TestTableIsKeptIfTooManyOperatorsDeallocate(t *testing.T) {
	t.Parallel()
	const minWeight = 100e9 // the weight of two operators
	w := newTestChain(t, 100, 100, 100, 100)
	w.start()
	start, err := registry.Genesis(t.Context(), w.chain, w.d)
	must(t, err)
	first, err := start.Committee(0)
	must(t, err)
	for gone := 1; gone <= 4; gone++ {
		w.deallocate(gone)
		table, err := registry.ReadTable(t.Context(), w.chain, w.d, w.head())
		must(t, err)
		next, kept := committee.Successor(first, table.Members, minWeight)
		if len(table.Members) != 4-gone || len(table.LeftOut) != gone || kept != (gone > 2) ||
			kept && next.Commitment() != first.Commitment() {
			t.Fatalf("after %d deallocations, the table has %d members, and kept is %v", gone, len(table.Members), kept)
		}
	}
	// The stake of the kept table is slashable until the last block in which evidence is accepted.
	must(t, w.Mine(int(first.ReadAt().Number+start.Window-w.head().Number)))
	operators, err := registry.Operators(t.Context(), w.chain, w.d, w.head())
	must(t, err)
	slashable := new(big.Int)
	for _, o := range operators {
		slashable.Add(slashable, o.Stakes[tokenStake].Slashable)
	}
	if gwei := slashable.Div(slashable, big.NewInt(1e9)).Uint64(); gwei != uint64(first.Total()) {
		t.Errorf("%d gwei are slashable, want %d", gwei, first.Total())
	}
}

// prepareUpgrade schedules an upgrade of EspressoAVS and waits for the timelock. The result executes the upgrade.
func (t *testChain) prepareUpgrade() (execute func()) {
	t.t.Helper()
	owner, err := t.Signer(0)
	must(t.t, err)
	next, tx, _, err := bindings.DeployEspressoAVS(owner, t.Client(), t.d.AllocationManager, t.d.KeyRegistrar,
		t.d.PermissionController, t.d.RewardsCoordinator, t.d.LightClient)
	t.sent(tx, err)
	parsed, err := bindings.ProxyAdminMetaData.GetAbi()
	must(t.t, err)
	data, err := parsed.Pack("upgradeAndCall", t.d.EspressoAVS, next, []byte{})
	must(t.t, err)
	lock, err := bindings.NewTimelockController(t.d.Timelock, t.Client())
	must(t.t, err)
	delay, err := lock.GetMinDelay(nil)
	must(t.t, err)
	admin, none := crypto.CreateAddress(t.d.EspressoAVS, 1), common.Hash{} // The proxy has created its admin.
	t.sent(lock.Schedule(owner, admin, new(big.Int), data, none, none, delay))
	must(t.t, t.Skip(time.Duration(delay.Int64())*time.Second))
	return func() { t.sent(lock.Execute(owner, admin, new(big.Int), data, none, none)) }
}

// A node that ran during the upgrade and one that starts later must both apply the rule of the block that they read.
func TestReaderFollowsAnUpgradeOfTheWeights(t *testing.T) {
	t.Parallel()
	dir := released.All[2].Unpack(t, ".")
	d, err := deploy.Load(filepath.Join(dir, "deployment.json"))
	must(t, err)
	w := &testChain{t: t, d: d, L1: devl1test.Start(t, devl1.Config{BlockTime: -1, Fast: true, Accounts: 12,
		DataDir: filepath.Join(dir, "l1")})}
	w.chain = w.reader(w.HTTP())
	running := registry.NewReader(w.chain, d)
	check := func(at types.L1Ref, members int) {
		t.Helper()
		cached, err := running.Table(t.Context(), at)
		must(t, err)
		fresh, err := registry.ReadTable(t.Context(), w.reader(w.HTTP()), d, at)
		must(t, err)
		if len(fresh.Members) != members || tableBytes(cached) != tableBytes(fresh) {
			t.Errorf("want two equal tables with %d members:\n%s\n%s", members, tableBytes(cached), tableBytes(fresh))
		}
	}
	upgrade := w.prepareUpgrade()
	w.deallocate(7) // the devnet's first operator
	before := w.head()
	check(before, 4)
	upgrade()
	check(w.head(), 3)
	check(before, 4)
}

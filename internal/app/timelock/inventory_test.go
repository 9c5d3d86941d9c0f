package timelock_test

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/app/timelock"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// requireNotCurrent checks the names and states of all contracts that are not current.
func (n *network) requireNotCurrent(want ...string) {
	n.t.Helper()
	list, err := n.lock.Inventory(n.t.Context(), nil)
	n.must(err)
	var got []string
	for _, c := range list {
		if c.Status != timelock.Current {
			got = append(got, fmt.Sprint(c.Name, " ", c.Status))
		}
	}
	if !slices.Equal(got, want) {
		n.t.Errorf("the contracts that are not current are %q, want %q", got, want)
	}
}

// The replacement must also fit the gas limits of both forks.
func TestInventoryFollowsAReplacement(t *testing.T) {
	testsize.Slow(t)
	for _, amsterdam := range []bool{false, true} {
		n := newOldNetwork(t, avstest.Options{Window: window, Amsterdam: amsterdam})
		n.requireNotCurrent("EspressoAVS outdated", "LightClient outdated", "EquivocationSlasher outdated")
		r, steps, err := n.lock.Replace(t.Context(), n.proposer.From, "light-client", true)
		n.send(steps, err)
		n.apply(takeover(r))
		list, err := n.lock.Inventory(t.Context(), nil)
		n.must(err)
		if !slices.ContainsFunc(list, func(c timelock.Installed) bool {
			return c.Address == r.Slasher && c.InChargeFrom != 0
		}) {
			t.Errorf("the pending slasher %s is missing in %+v", r.Slasher, list)
		}
		n.Mine(t, 2) // EigenLayer delays the new slasher.
		n.requireNotCurrent("BuilderEscrow stranded")
		n.Deployment.Escrow = n.replace("escrow").Escrow
		n.requireNotCurrent()
	}
}

func TestInventoryReportsAnOutdatedImplementationAlone(t *testing.T) {
	n := newReleasedNetwork(t, "0.4.0")
	n.requireNotCurrent("EspressoAVS outdated")
	if _, err := n.lock.Inventory(t.Context(), []common.Address{n.proposer.From}); err == nil {
		t.Error("an account without code has a status")
	}
}

func TestInventoryTellsAnOldBridgeFromOtherContracts(t *testing.T) {
	n := newNetwork(t)
	d := n.Deployment
	old, err := os.ReadFile("../../../contracts/testdata/0.4.0/RollupBridge.hex")
	n.must(err)
	parsed, err := bindings.RollupBridgeMetaData.GetAbi()
	n.must(err)
	settings := bindings.RollupBridgeSettings{ChainId: 4242, Guardian: n.proposer.From, ExitDelay: 10,
		StallDelay: 1000, ReplacementDelay: 1000,
		Attesters: []common.Address{common.Address(n.Start.Table[0].Operator)}}
	for want, code := range map[timelock.Status]string{timelock.Outdated: strings.TrimSpace(string(old)),
		timelock.Current: bindings.RollupBridgeMetaData.Bin} {
		address, tx, _, err := bind.DeployContract(n.proposer, *parsed, common.FromHex(code), n.L1.Client(),
			d.EspressoAVS, d.PermissionController, settings)
		n.must(err)
		n.Mine(t, 1)
		devl1test.Mined(t, n.L1, tx)
		list, err := n.lock.Inventory(t.Context(), []common.Address{address})
		n.must(err)
		if got := list[len(list)-1]; got.Name != "RollupBridge" || got.Status != want {
			t.Errorf("got %+v, want a bridge that is %s", got, want)
		}
	}
	for _, other := range []common.Address{d.LightClient, d.Escrow, d.Slasher, d.AllocationManager} {
		if list, err := n.lock.Inventory(t.Context(), []common.Address{other}); err == nil {
			t.Errorf("another contract is listed as %+v", list[len(list)-1])
		}
	}
}

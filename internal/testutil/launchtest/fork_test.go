//go:build unix

package launchtest

import (
	"fmt"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

// forkCommands lets operators 3 and 4 fork the chain with the shipped binary. They finalize one branch with operator 1,
// restore a backup of their slashing protection databases and stores, and finalize another branch with operator 2. Each
// honest operator is offline while the other one's branch grows, and keeps all of its files.
const forkCommands = `
	stop operator2 operator3 operator4
	mkdir backup; cp -Rp operator3 operator4 backup
	start operator3 operator4; healthy 3 4 1
	finalize 1 proof "pay Alice"
	stop operator1 operator3 operator4
	rm -r operator3 operator4; mv backup/* .
	start operator2 operator3 operator4; healthy 2 3 4
	finalize 2 proof "pay Bob"
	stop operator3 operator4
	start operator1`

// checkForkIsSlashed forks the chain, and then only watches Ethereum while the slasher service does its work.
func (u *upgrade) checkForkIsSlashed() {
	t, auditor := u.t, u.auditor()
	status, err := u.nodes(1).Status(t.Context())
	must(t, err)
	table, err := auditor.TableOf(u.opts(), uint64(status.Epoch))
	must(t, err)
	if trusted, err := auditor.Trusted(u.opts(), table); err != nil || trusted || types.Hash(table).IsZero() {
		t.Fatalf("the stake table %x is unknown or needs no audit: %v", table, err)
	}
	if got := u.magnitudes(); slices.Min(got) != 1e18 {
		t.Fatalf("the operators have the magnitudes %d before the fork", got)
	}
	u.run("Fork the chain", forkCommands)
	await(t, "both offenders to lose their whole stake", func() bool { return slices.Max(u.magnitudes()[2:]) == 0 })
	u.run("List the cases", "espresso slasher list --config slasher.yaml")
	if got := u.magnitudes()[:2]; slices.Min(got) != 1e18 {
		t.Errorf("the honest operators have the magnitudes %d", got)
	}
	const passed = 1
	if verdict, err := auditor.Verdict(u.opts(), table); err != nil || verdict != passed {
		t.Errorf("the audit of the stake table has the verdict %d: %v", verdict, err)
	}
}

func (u *upgrade) auditor() *bindings.TableAuditorCaller {
	address, err := u.deployment().CurrentSlasher(u.opts(), u.l1.client)
	must(u.t, err)
	slasher, err := bindings.NewEquivocationSlasherCaller(address, u.l1.client)
	must(u.t, err)
	address, err = slasher.AUDITOR(u.opts())
	must(u.t, err)
	auditor, err := bindings.NewTableAuditorCaller(address, u.l1.client)
	must(u.t, err)
	return auditor
}

// magnitudes returns the part of each operator's stake that has not been slashed, where 1e18 is all of it.
func (u *upgrade) magnitudes() (out []uint64) {
	d := u.deployment()
	manager, err := AllocationManager.NewAllocationManagerCaller(d.AllocationManager, u.l1.client)
	must(u.t, err)
	for i := 1; i <= 4; i++ {
		left, err := manager.GetMaxMagnitude(u.opts(), u.address(fmt.Sprint("operator", i)), d.Strategies[0])
		must(u.t, err)
		out = append(out, left)
	}
	return out
}

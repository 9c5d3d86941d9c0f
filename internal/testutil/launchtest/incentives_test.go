//go:build unix

package launchtest

import (
	"slices"
	"testing"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/PermissionController"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/RewardsCoordinator"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// An earlier release deploys and starts a network. This release uses its contracts, and then follows
// docs/admin/incentives.md.
func TestReleasedNetworkGetsIncentives(t *testing.T) {
	old := releasedCheckout(t, "released-test")
	// Ethereum's clock stays in the past until both delays of the timelock have been skipped.
	l := newLaunch(t, old, old, startGeth(t, devl1.Config{Age: 2 * time.Hour}))
	launch := releasedLaunchGuide(t, old)
	runSteps(t, l.sh, launch[:firstStep(launch, "Run the operators")], func(note string) {
		reencrypt(l, "keys/*.json", keystore.LoadECDSA, keystore.CreateECDSA)
		l.prepare(note)
	})
	l.run("Deploy an old slasher", "send_as deployer timelock deploy-replacement --contract slasher > old.txt")
	l.run("Install this release", "PATH=%q:$PATH APPOINTEE=%s", buildBinary(t), l.address("steward"))
	runSteps(t, l.sh, []step{{
		heading: "Use the old contract",
		commands: `send_as operator1 deploy mint --amount 2
			send_as operator1 operator stake --deposit 34
			espresso timelock incentives "${chain[@]}"`,
		output: "protocol fee off\nrewards appointee none",
	}, {
		heading:  "Propose without an upgrade",
		commands: "send_as proposer timelock propose --protocol-fee on",
		output:   "… add --upgrade …",
		notes:    []string{"exits with code 1"},
	}, {
		heading:  "Propose the old slasher",
		commands: `send_as proposer timelock propose --dry-run --slasher "$(grep -om 1 '0x[0-9a-fA-F]*' old.txt)"`,
		output:   "warning: … is not this release's slasher contract…",
	}}, l.prepare)

	guide := readGuide(t, "admin/incentives.md")
	remove, upgrade := firstStep(guide, "Remove an appointee"), firstStep(guide, "Upgrade an older network")
	runSteps(t, l.sh, slices.Concat(guide[upgrade:], guide[remove:upgrade], guide[:remove]), l.prepare)

	d := l.deployment()
	permissions, err := PermissionController.NewPermissionControllerCaller(d.PermissionController, l.l1.client)
	must(t, err)
	targets, _, err := permissions.GetAppointeePermissions(nil, d.EspressoAVS, l.address("steward"))
	if err != nil || len(targets) != 2 || targets[0] != d.RewardsCoordinator || targets[1] != d.RewardsCoordinator {
		t.Errorf("the appointee may call %v: %v", targets, err)
	}
	rewards, err := RewardsCoordinator.NewRewardsCoordinatorCaller(d.RewardsCoordinator, l.l1.client)
	must(t, err)
	if pays, err := rewards.IsOptedInForProtocolFee(nil, d.EspressoAVS); err != nil || !pays {
		t.Errorf("the AVS has not opted in to the protocol fee: %v", err)
	}
}

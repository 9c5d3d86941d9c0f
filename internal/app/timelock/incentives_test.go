package timelock_test

import (
	"slices"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/internal/app/timelock"
)

func (n *network) wantIncentives(fee bool, appointees ...common.Address) {
	n.t.Helper()
	got, err := n.lock.Incentives(n.t.Context())
	if err != nil || got.ProtocolFee != fee || !slices.Equal(got.Appointees, appointees) {
		n.t.Fatalf("got %+v, want the fee %t and the appointees %v: %v", got, fee, appointees, err)
	}
}

func (n *network) wantRejection(c timelock.Changes, reason string) {
	n.t.Helper()
	_, err := n.lock.Propose(n.t.Context(), n.proposer.From, c, n.find(c, timelock.NotProposed))
	if err == nil || !strings.Contains(err.Error(), reason) {
		n.t.Errorf("got %v, want %q", err, reason)
	}
}

func TestReleasedImplementationGetsIncentivesInOneOperation(t *testing.T) {
	n, ctx := newReleasedNetwork(t, "0.4.0"), t.Context()
	appointee := n.L1.Account(2).Address
	n.wantIncentives(false)
	n.apply(timelock.Changes{Capacity: new(uint32(9))})
	n.wantRejection(timelock.Changes{AddRewardsAppointee: appointee}, "add --upgrade")
	n.wantRejection(timelock.Changes{ProtocolFee: new(true)}, "add --upgrade")

	at, steps, err := n.lock.Implementation(ctx, n.proposer.From)
	n.send(steps, err)
	n.apply(timelock.Changes{Implementation: at, AddRewardsAppointee: appointee, ProtocolFee: new(true)})
	n.wantIncentives(true, appointee)
	n.wantRejection(timelock.Changes{AddRewardsAppointee: appointee, ProtocolFee: new(false)}, "already a rewards")

	for range 2 { // The same appointment needs a new operation after each revocation.
		n.send(n.lock.RemoveRewardsAppointee(ctx, n.proposer.From, appointee))
		n.apply(timelock.Changes{AddRewardsAppointee: appointee, ProtocolFee: new(false)})
		n.wantIncentives(false, appointee)
	}
}

package upgrade

import (
	"context"
	"testing"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/types"
)

func (cl *cluster) selectHubs(from uint16) {
	for _, c := range cl.nodes {
		c.NoteRelease(registry.Release{Version: registry.VersionWithHubs("v2", 5, from), Protocol: 5})
	}
}

func TestCoordinatorSelectsHubsOnceTheirProtocolIsActive(t *testing.T) {
	n := newCluster(t, 5, 5)
	expect := func(want types.Ready) {
		t.Helper()
		got, ok := n.round(t, 0)
		if (types.Ready{Protocol: got.Protocol, HubsFrom: got.HubsFrom}) != want ||
			ok && n.nodes[1].cfg.Verifier.Ready(want, got.Cert) != nil {
			t.Fatalf("certified %+v, want %+v", got, want)
		}
	}
	n.selectHubs(100)
	expect(types.Ready{Protocol: 5})
	n.agenda.After.Protocol = 5
	expect(types.Ready{})
	n.agenda.Now.Protocol, n.agenda.Next.Protocol = 5, 5
	n.nodes[0].cfg.CheckElected = func(context.Context) error { return errOffline } // It only delays a protocol.
	expect(types.Ready{Protocol: 5, HubsFrom: 100})
	n.selectHubs(types.NoHubs) // This cancels the selection, and there are no hubs to turn off.
	expect(types.Ready{})
	n.agenda.After.HubsFrom = 100
	expect(types.Ready{Protocol: 5, HubsFrom: types.NoHubs})
	want := HubsStatus{Announced: types.NoHubs, Next: 100, From: n.agenda.After.Epoch}
	if got := n.nodes[0].Status().Hubs; got != want {
		t.Errorf("the status is %+v, want %+v", got, want)
	}
	if got := n.nodes[0].Status().Ready; got != 2 {
		t.Errorf("%d operators are ready, want 2", got)
	}
	n.selectHubs(100)
	expect(types.Ready{})
}

package doctor

import (
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

func TestReportRoleOnlyAcceptsAMissingSocketIfHubsApply(t *testing.T) {
	type notices = []registry.Release
	release := func(size uint16, deadline uint64) registry.Release {
		return registry.Release{Version: registry.VersionWithHubs("v9", types.ProtocolHubs, size),
			Protocol: types.ProtocolHubs, Deadline: deadline}
	}
	mesh := func(next uint16) *schema.Status {
		return &schema.Status{Role: "mesh", Upgrade: schema.Upgrade{Hubs: &schema.HubSelection{Next: next}}}
	}
	due, protocol := release(10, 0), release(0, 0)
	for name, c := range map[string]struct {
		notices notices
		node    *schema.Status
		grade   Grade
		want    string
	}{
		"no notice":           {nil, nil, Fault, "has not selected hubs"},
		"turned off":          {notices{due, release(types.NoHubs, 0)}, nil, Fault, "has not selected hubs"},
		"due":                 {notices{protocol, due, {Version: "v10"}}, nil, OK, "needs no open port"},
		"due, but a mesh":     {notices{due}, mesh(0), Warning, "have not started"},
		"before the deadline": {notices{release(10, 2000)}, nil, Warning, "does not apply before"},
		"too few operators":   {notices{release(11, 0)}, nil, Warning, "start at 11 operators"},
		"possibly canceled":   {notices{due, protocol}, nil, Warning, "has canceled"},
		"canceled":            {notices{due, protocol}, mesh(0), Fault, "has not selected hubs"},
		"already scheduled":   {notices{due, protocol}, mesh(10), Warning, "have not started"},
		"already active":      {notices{due, protocol}, &schema.Status{Role: "leaf"}, OK, "needs no open port"},
	} {
		d := defaultChecker()
		d.Machine.Now = func() time.Time { return time.Unix(1000, 0) }
		d.cfg.P2P.Socket, d.node, d.members = enroll.NoSocket, c.node, make([]committee.Member, 10)
		d.reportRole(newestHubNotice(c.notices), true)
		expectFinding(t, name, d, c.grade, c.want)
		if d.hubs != (c.grade == OK) {
			t.Errorf("%s: the other checks assume hubs: %t", name, d.hubs)
		}
	}
}

func TestReportHubLinkComparesTheUplinkWithThatOfAHub(t *testing.T) {
	for want, c := range map[string]struct {
		mbit, limit float64
		grade       Grade
	}{
		"could carry a hub":     {48, 0, OK},
		"too slow for a hub":    {10, 0, Warning},
		"raise p2p.uplink_mbit": {48, 10, Warning},
	} {
		d := defaultChecker()
		d.cfg.P2P.UplinkMbit = c.limit
		d.reportHubLink(c.mbit * 1e6 / 8)
		expectFinding(t, want, d, c.grade, want)
	}
}

func TestCheckerExpectsLittleOfALeaf(t *testing.T) {
	c := defaultChecker()
	c.hubs, c.cfg.P2P.Listen, c.node = true, nil, &schema.Status{Role: "leaf"}
	c.reportReachability([]visit{{}}, c.findOwnSocket(t.Context()), "")
	c.reportBandwidth(1e6/8, 20e6/8, nil)
	expectFinding(t, "a slow uplink, and no listener", c, OK, "1 Mbit/s up")
	c.ahead = append(c.ahead, 0)
	if got := c.adviceFor(schema.CheckReason{Reason: "network", Detail: "no hub"}, nil); got != "no hub" {
		t.Errorf("the advice is %q", got)
	}
}

func TestReportReachabilityRejectsASocketWithoutAListener(t *testing.T) {
	c := defaultChecker()
	c.cfg.P2P.Listen, c.cfg.P2P.Socket, c.status = nil, enroll.NoSocket, &enroll.Status{Socket: "192.0.2.1:9470"}
	c.reportReachability([]visit{{}}, c.findOwnSocket(t.Context()), "")
	expectFinding(t, "no listener", c, Fault, "p2p.listen is empty")
}

func TestPeersToVisitSamplesOperatorsWithASocket(t *testing.T) {
	c := defaultChecker()
	c.members, c.sockets = make([]committee.Member, 14_000), make([]string, 14_000)
	for i := range 1000 {
		c.sockets[i] = "192.0.2.1:9470"
	}
	peers := c.peersToVisit()
	for _, p := range peers {
		if p.Socket == "" || len(peers) != maxCandidates {
			t.Fatalf("got %d peers, including %v", len(peers), p)
		}
	}
}

package doctor

import (
	"testing"

	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
)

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

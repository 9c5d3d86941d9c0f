package upgrade

import (
	"testing"

	"github.com/espresso-avs/espresso/avs/registry"
)

func TestProtocolAnnouncementSurvivesALaterNoticeWithoutProtocol(t *testing.T) {
	announcement := registry.Release{Version: "v2+protocol.2", Protocol: 2, L1Block: 10}
	bugFix := registry.Release{Version: "v2.0.1", L1Block: 20}
	for name, notices := range map[string][]registry.Release{
		"oldest first": {announcement, bugFix},
		"newest first": {bugFix, announcement},
	} {
		n := newCluster(t, 2, 1)
		for _, notice := range notices {
			n.nodes[0].NoteRelease(notice)
			n.nodes[1].NoteRelease(notice)
		}
		if ready, ok := n.nodes[0].Due(); !ok || ready.Protocol != 2 {
			t.Errorf("%s: the upgraded node is not ready for protocol 2: %+v", name, ready)
		}
		if s := n.nodes[1].Status(); !s.Outdated || s.Unsupported || s.Release.Version != bugFix.Version {
			t.Errorf("%s: the status of the old node is %+v", name, s)
		}
	}
}

func TestProtocolAnnouncementIsCanceledByNamingTheCurrentProtocol(t *testing.T) {
	n := newCluster(t, 2, 1)
	for _, node := range n.nodes {
		node.NoteRelease(registry.Release{Protocol: 2, L1Block: 10})
		node.NoteRelease(registry.Release{Protocol: 1, L1Block: 20})
	}
	if _, ok := n.nodes[0].Due(); ok || n.nodes[1].Status().Outdated {
		t.Error("the canceled announcement is still in force")
	}
}

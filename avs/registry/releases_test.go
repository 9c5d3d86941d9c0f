package registry

import (
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

func TestProtocolOfParsesVersion(t *testing.T) {
	for version, want := range map[string]types.Protocol{
		"v1.2.0": 0, "v1.2.0+protocol.3": 3, "v1.2.0+protocol.": 0, "v1+protocol.x": 0, "v1+protocol.65536": 0,
		VersionWith("v2", 7): 7, VersionWith("v2", 0): 0,
	} {
		if got := protocolOf(version); got != want {
			t.Errorf("%q names protocol %d, want %d", version, got, want)
		}
	}
}

func TestReleaseSelectsHubsWithoutHidingItsProtocol(t *testing.T) {
	for version, want := range map[string]uint16{
		VersionWithHubs("v2", 5, 100): 100, VersionWithHubs("v2", 5, types.NoHubs): types.NoHubs,
		VersionWithHubs("v2", 5, 0): 0, "v2+hubs.65536+protocol.5": 0, "v2+hubs.x+protocol.5": 0,
	} {
		if r := (Release{Version: version, Protocol: protocolOf(version)}); r.Protocol != 5 || r.HubsFrom() != want {
			t.Errorf("%q names protocol %d and size %d, want 5 and %d", version, r.Protocol, r.HubsFrom(), want)
		}
	}
	if r := (Release{Version: VersionWithHubs("v2", 4, 100), Protocol: 4}); r.HubsFrom() != 0 {
		t.Error("a notice for protocol 4 selects hubs")
	}
}

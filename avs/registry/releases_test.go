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

package p2p

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/released"
)

func TestIdentityOfEveryReleaseIsReadable(t *testing.T) {
	for _, r := range released.All {
		const ed25519 = "12D3KooW" // Every peer ID of such a key has this prefix.
		id, err := ReadID(filepath.Join(r.Unpack(t, "operator-0/data"), "identity"))
		if err != nil || !strings.HasPrefix(id, ed25519) {
			t.Errorf("%s: the peer ID is %q: %v", r.Release, id, err)
		}
	}
}

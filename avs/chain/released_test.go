package chain

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"

	"github.com/espresso-avs/espresso/internal/testutil/released"
)

func TestPositionOfEveryReleaseIsReadable(t *testing.T) {
	for _, r := range released.All {
		raw, readErr := os.ReadFile(filepath.Join(r.Unpack(t, "operator-0/data"), "l1.position"))
		id, ref, err := decodePosition(raw)
		if err := errors.Join(err, readErr); err != nil || id != 31337 || ref.Number < 100 ||
			!bytes.Equal(encodePosition(id, ref), raw) {
			t.Errorf("%s: the position is %+v on chain %d: %v", r.Release, ref, id, err)
		}
	}
}

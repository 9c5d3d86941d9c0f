package reservations

import (
	"bytes"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

func TestBookOfAReleaseKeepsItsTermsAndKey(t *testing.T) {
	t.Run("0.4.0", func(t *testing.T) { checkReleasedBook(t, released.Blobs040, 1798548053) })
	t.Run("0.5.0", func(t *testing.T) { checkReleasedBook(t, released.Blobs050, 1798837875) })
}

func checkReleasedBook(t *testing.T, scenario released.Scenario, until int64) {
	file := filepath.Join(scenario.Unpack(t, "operator-0/data"), "reservations.json")
	before, readErr := os.ReadFile(file)
	end := time.Unix(until, 0)
	b, err := Open(Config{File: file, Now: func() time.Time { return end.Add(-time.Minute) }})
	if err := errors.Join(err, readErr); err != nil {
		t.Fatal(err)
	}
	buyer := b.accounts[types.Address(common.HexToAddress("0xc3ab08b931bdb48afef4f561649706a8b2e4c189"))]
	if buyer == nil || buyer.held(end.Add(-time.Second)) != 20 || buyer.held(end.Add(time.Second)) != 0 {
		t.Errorf("the buyer has %+v, want 20 kB/s until %s", buyer, end)
	}
	err = b.save(nil)
	if after, readErr := os.ReadFile(file); errors.Join(err, readErr) != nil || !bytes.Equal(before, after) {
		t.Errorf("%s is written as %s: %v", before, after, errors.Join(err, readErr))
	}
}

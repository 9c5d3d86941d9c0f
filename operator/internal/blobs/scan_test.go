package blobs

import (
	"context"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// scannedChain has blocks of 1,000 bytes, which stopped at height 3,000. Those below height 100 have expired.
type scannedChain struct {
	Chain
	mu         sync.Mutex // Guards the fields below.
	unreadable func(types.Height) bool
	checks     map[types.Height]int // The successful ones.
	failures   int
}

func (*scannedChain) Tip() types.Height                    { return 3000 }
func (*scannedChain) RepairHorizon() (types.Height, error) { return 100, nil }

func (c *scannedChain) Await(ctx context.Context, h types.Height) error {
	if h > c.Tip() {
		<-ctx.Done()
	}
	return ctx.Err()
}

func (c *scannedChain) check(_ context.Context, h types.Height) (int, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.unreadable(h) {
		c.failures++
		return 0, api.ErrUnavailable
	}
	c.checks[h]++
	return 1000, nil
}

// scan runs a scan for the given time, and returns how many blocks it has checked and left unchecked.
func (c *scannedChain) scan(t *testing.T, dir string, d time.Duration) (checked int, left uint64) {
	c.checks, c.failures = map[types.Height]int{}, 0
	s := NewScan(New(Config{Chain: c, Store: NewStore(dir, Limits{})}), 100_000)
	s.check = func(ctx context.Context, h types.Height) (int, error) {
		size, err := c.check(ctx, h)
		if err == nil {
			err = s.ordered.add(h, nil)
		}
		return size, err
	}
	ctx, cancel := context.WithTimeout(t.Context(), d)
	defer cancel()
	_ = s.Run(ctx) // It only ends with ctx.
	for h, count := range c.checks {
		if count > 1 || h < 100 {
			t.Fatalf("height %d was checked %d times", h, count)
		}
	}
	return len(c.checks), s.unchecked.Size()
}

func TestScanChecksEachBlockOnceDespiteUnreadableOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c, dir := &scannedChain{unreadable: func(h types.Height) bool { return h%1000 == 0 }}, t.TempDir()
		if checked, left := c.scan(t, dir, 20*time.Minute); checked != 2898 || left != 3 || c.failures > 1000 {
			t.Fatalf("checked %d blocks and left %d, with %d failures", checked, left, c.failures)
		}
		c.unreadable = func(types.Height) bool { return false }
		if checked, left := c.scan(t, dir, time.Minute); checked != 3 || left != 0 {
			t.Fatalf("after a restart, it checked %d blocks and left %d", checked, left)
		}
		time.AfterFunc(10*time.Second, func() { _ = os.Remove(filepath.Join(dir, "checked")) })
		if checked, _ := c.scan(t, dir, scanSaveInterval+10*time.Second); checked < 990 || checked > 1010 {
			t.Fatalf("after its position was removed, it checked %d blocks in 10 s, want 100 per second", checked)
		}
	})
}

package admission

import (
	"testing"
	"time"
)

func TestLinkCacheReadsOncePerInterval(t *testing.T) {
	reads := 0
	cache := linkCache{read: func() link { reads++; return link{orderRate: reads} }}
	for ms := range int64(1000) {
		if got, want := cache.at(time.UnixMilli(ms)).orderRate, 1+int(ms/sampleInterval.Milliseconds()); got != want {
			t.Fatalf("after %d ms, the cache returns reading %d, want %d", ms, got, want)
		}
	}
}

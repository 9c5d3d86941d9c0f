package admission

import (
	"errors"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/operator/api"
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

func TestGateLimitsANodeOutsideTheCommittee(t *testing.T) {
	member := link{orderRate: 1 << 20}
	behind := &Gate{cfg: Config{Now: time.Now},
		link: linkCache{read: func() link { return member.outsideCommittee(false) }}}
	if _, err := behind.limitFree(submission{}); !errors.Is(err, api.ErrUnavailable) {
		t.Errorf("a node that is catching up returns %v", err)
	}
	current := member.outsideCommittee(true)
	if limit := (&backlog{block: 1 << 20}).limit(current, 0, false); current.behind || limit > minAdmittedBytes {
		t.Errorf("a node at the tip accepts %d bytes before it has measured its throughput: %+v", limit, current)
	}
}

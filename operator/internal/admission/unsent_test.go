package admission

import (
	"testing"
	"time"
)

func TestUnsentLimitsAFloodToTheRateAndAdmitsOtherNamespaces(t *testing.T) {
	const rate, size, seconds = 100_000, 10_000, 100
	var u unsent
	accepted := 0
	for ms := range int64(seconds * 1000) {
		now := time.UnixMilli(ms)
		if u.admit(now, link{soleRate: rate}, 1, size) == nil {
			accepted += size
		}
		if ms%1000 == 0 {
			if err := u.admit(now, link{soleRate: rate}, 2, 100); err != nil {
				t.Fatalf("after %d ms, the flood locks out another namespace: %v", ms, err)
			}
		}
	}
	if want := rate * seconds; accepted < want*95/100 || accepted > want*105/100 {
		t.Errorf("accepted %d bytes, want about %d", accepted, want)
	}
	if u.expire(time.Unix(2*seconds, 0)); u.bytes != 0 || len(u.namespaces) != 0 {
		t.Errorf("%d bytes in %d namespaces remain after the flood", u.bytes, len(u.namespaces))
	}
}

package admission

import (
	"errors"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/epochs/epochstest"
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
		link: linkCache{read: func() link { return member.outsideCommittee(false, true) }}}
	if _, err := behind.limitFree(submission{}); !errors.Is(err, api.ErrUnavailable) {
		t.Errorf("a node that is catching up returns %v", err)
	}
	current := member.outsideCommittee(true, true)
	if limit := (&backlog{block: 1 << 20}).limit(current, 0, false); current.behind || limit > minAdmittedBytes {
		t.Errorf("a node at the tip accepts %d bytes before it has measured its throughput: %+v", limit, current)
	}
}

func TestGateOutsideTheCommitteeNeedsAnHonestMember(t *testing.T) {
	members := epochstest.Members(t, 3)
	for i := range members {
		members[i].Weight = 1
	}
	com, err := committee.New(0, types.Hash{}, members)
	if err != nil {
		t.Fatal(err)
	}
	outsider := types.Address{0xff}
	for name, c := range map[string]struct {
		peers []types.Address
		want  error
	}{
		"no peer":           {nil, api.ErrUnavailable},
		"only an outsider":  {[]types.Address{outsider}, api.ErrUnavailable},
		"a third":           {[]types.Address{com.Operator(0), outsider}, api.ErrUnavailable},
		"more than a third": {[]types.Address{com.Operator(0), com.Operator(1)}, nil},
	} {
		gate := &Gate{cfg: Config{Now: time.Now}, backlog: backlog{pool: newAdmissionTest(1)}}
		gate.link.read = func() link { return link{}.outsideCommittee(true, includeHonestMember(com, c.peers)) }
		if _, err := gate.limitFree(submission{size: 1, limitsNamespaces: true}); !errors.Is(err, c.want) {
			t.Errorf("%s: got %v, want %v", name, err, c.want)
		}
	}
}

package fairorder

import (
	"encoding/binary"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
)

// flood submits transactions of the given size until one is rejected, and returns the accepted bytes.
func (c *chain) flood(ns types.NamespaceID, size int) (accepted int) {
	c.t.Helper()
	for ; ; accepted += size {
		data := make([]byte, size-4) // A list stores the length too.
		binary.BigEndian.PutUint64(data, uint64(time.Now().UnixNano())+uint64(accepted))
		err := c.service.Submit(ns, data, mempool.Lane{})
		var refusal *mempool.Refusal
		if errors.As(err, &refusal) && (refusal.Reason == mempool.Full || refusal.Reason == mempool.NamespaceFull) {
			return accepted
		} else if err != nil {
			c.t.Fatal(err)
		}
	}
}

func TestFloodsLeaveSpaceForOtherNamespaces(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChain(t, 1)
		const limit = 256 << 10
		c.service.cfg.Link = capacity.Link{Speed: limit * (len(c.service.cfg.Peers()) + extraCopies)}
		for ns, want := range []int{limit / 2, limit / 4, limit / 8} {
			if got := c.flood(types.NamespaceID(ns), 1<<10); got != want {
				t.Errorf("namespace %d holds %d bytes, want %d", ns, got, want)
			}
		}
	})
}

func TestTransactionsLargerThanTheLimitLeaveSpaceForOtherNamespaces(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const large, small = 2 * minOwnBytes, 1 << 10
		c := newChain(t, 1)
		c.service.cfg.Link = capacity.HomeLink(0.1)
		for ns, step := range []struct{ size, want int }{
			{large, large}, {small, minOwnBytes / 4}, {large, large}, {small, small}, {large, large}, {large, large},
			{small, 0}, // The reserve is used up.
		} {
			if got := c.flood(types.NamespaceID(ns), step.size); got != step.want {
				t.Errorf("namespace %d holds %d bytes, want %d", ns, got, step.want)
			}
		}
	})
}

func TestLimitFollowsTheUplink(t *testing.T) {
	const mbit = 125_000
	for _, c := range []struct{ uplink, peers, want int }{
		{50 * mbit, 15, 312_500},
		{50 * mbit, 999, minOwnBytes},
		{1000 * mbit, 15, maxOwnBytes},
	} {
		if got := ownLimit(capacity.For(capacity.Link{Speed: c.uplink}, c.peers+1), c.peers); got != c.want {
			t.Errorf("%d bytes per second and %d peers: got %d, want %d", c.uplink, c.peers, got, c.want)
		}
	}
}

func TestReservationsAndFreeListsAccountForPadding(t *testing.T) {
	list, cutOff := (&fair.List{Groups: make([]fair.Group, 1)}).Encode(0), new(fair.CutOff).Encode(0)
	padding := len(fair.Pad(list)) - len(list) + len(fair.Pad(cutOff)) - len(cutOff)
	if before, after := Cost(types.ProtocolElected, 100), Cost(types.ProtocolPadded, 100); before != 4296 ||
		after != before+padding {
		t.Errorf("100 bytes cost %d, and %d with %d bytes of padding", before, after, padding)
	}
	home := capacity.For(capacity.HomeLink(50), 16)
	for _, c := range []struct {
		protocol       types.Protocol
		creators, want int
	}{{types.ProtocolElected, 1, 16}, {types.ProtocolPadded, 1, 7}, {types.ProtocolPadded, 16, 2}} {
		if got := freeListRate(c.protocol, home, 15, c.creators); int(got) != c.want {
			t.Errorf("%+v: got %v free lists per second", c, got)
		}
	}
}

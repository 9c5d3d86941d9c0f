package fairorder

import (
	"encoding/binary"
	"errors"
	"fmt"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"golang.org/x/time/rate"

	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/internal/capacity"
	"github.com/espresso-avs/espresso/operator/internal/verifyonce"
	"github.com/espresso-avs/espresso/operator/p2p"
)

var testLane = mempool.Lane{Account: types.Address{7}, Rate: 100_000}

// listsAfter waits, and returns the lists that were submitted since the last call.
func (c *chain) listsAfter(d time.Duration) (lists []submittedList) {
	time.Sleep(d)
	synctest.Wait()
	c.mu.Lock()
	defer c.mu.Unlock()
	lists, c.lists = c.lists, nil
	return lists
}

// trickle submits a tiny free transaction to each of several namespaces in every tick.
func (c *chain) trickle(namespaces types.NamespaceID, ticks int) {
	for range ticks {
		time.Sleep(fair.TickMs * time.Millisecond)
		for ns := range namespaces {
			c.service.Submit(1000+ns, []byte(time.Now().String()), mempool.Lane{})
		}
	}
}

func TestTinyTransactionsShareListsOnASlowUplink(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChain(t, 1)
		c.service.cfg.Link = capacity.HomeLink(0.1)
		c.trickle(1, 2*maxListRate)
		lists, txs := c.listsAfter(2*time.Second), 0
		for _, l := range lists {
			txs += len(l.Transactions)
		}
		if len(lists) > listBurst+4*minListRate+1 || txs != 2*maxListRate {
			t.Errorf("%d transactions are in %d lists", txs, len(lists))
		}
	})
}

func TestEstablishedNamespaceKeepsItsPlaceDuringAFlood(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChain(t, 1)
		c.service.cfg.Link = capacity.HomeLink(0.1)
		c.isReleased("first", 10)
		c.isReleased("second", 10)
		c.trickle(100, 3*maxListRate)
		c.listsAfter(0)
		for i := range 10 {
			if err := c.service.Submit(testNamespace, fmt.Append(nil, i), mempool.Lane{}); err != nil {
				t.Fatal(err)
			}
		}
		if !slices.ContainsFunc(c.listsAfter(4*time.Second), func(l submittedList) bool {
			return l.namespace == testNamespace
		}) {
			t.Error("the transactions waited for the flood's lists")
		}
	})
}

func TestReservedTransactionsAreAcceptedAndGoFirst(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChain(t, 1)
		c.trickle(1, 1)
		c.listsAfter(time.Millisecond)
		c.flood(testNamespace, 1<<10)
		if err := c.service.Submit(testNamespace, []byte("paid"), testLane); err != nil {
			t.Fatal(err)
		}
		lists := c.listsAfter(time.Second)
		if len(lists) < 2 || lists[0].lane != testLane || len(lists[0].Transactions) != 1 || lists[1].lane.Rate != 0 {
			t.Fatalf("got %v, want a list with only the reserved transaction, and then free ones", lists)
		}
		c.decide(20)
		if synctest.Wait(); !slices.Contains(c.released, "paid") || len(c.service.reserved) > 0 {
			t.Error("the reserved transaction was not delivered, or is still counted")
		}
	})
}

func TestFreeListsLeaveHalfOfTheQuotaToReservations(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newChain(t, 1)
		for i, lane := range []mempool.Lane{{}, testLane} {
			for ns := range maxQuota {
				c.service.Submit(types.NamespaceID(i*maxQuota+ns), []byte("x"), lane)
				time.Sleep(time.Second / 4)
			}
			if got := len(c.listsAfter(time.Second)); got != maxQuota/2 {
				t.Errorf("lane %v has lists in %d namespaces, want %d", lane, got, maxQuota/2)
			}
		}
	})
}

func TestEachPeerHasItsOwnQuotaOfNamespaces(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newChain(t, 1).service
		for id := range types.NamespaceID(3 * maxQuota) { // Peers 0, 1 and 2 have used up their quotas.
			s.mu.Lock()
			s.hold(s.open(id), fair.Stamp{TimeMs: 1}, &pendingList{sender: types.Address{byte(id % 3)}})
			s.mu.Unlock()
		}
		com, _ := s.committee(0)
		for _, c := range []struct {
			peer byte
			id   types.NamespaceID
			want error
		}{{2, 1000, errFull}, {2, 2, nil}, {3, 1000, nil}} {
			l, err := s.timestamp(t.Context(), c.id, com, []*accepted{{data: []byte("x")}})
			if err != nil {
				t.Fatal(err)
			}
			request := append(binary.BigEndian.AppendUint64(nil, uint64(c.id)), l.Encode(0)...)
			_, err = s.serveList(t.Context(), p2p.Caller{Operator: types.Address{c.peer}}, request)
			if !errors.Is(err, c.want) {
				t.Errorf("peer %d, namespace %d: got %v, want %v", c.peer, c.id, err, c.want)
			}
		}
	})
}

func TestPendingListIsNotRepeatedWhileItIsOnItsWay(t *testing.T) {
	for name, c := range map[string]struct {
		certified bool
		queue     time.Duration
		repeated  bool
	}{
		"lost":         {repeated: true},
		"certified":    {certified: true},
		"behind queue": {queue: time.Second},
	} {
		synctest.Test(t, func(t *testing.T) {
			chain := newChain(t, 1)
			synctest.Wait()
			chain.service.cfg.Link = capacity.Link{Queue: c.queue}
			chain.certified.Store(c.certified)
			chain.leader = func(types.Height, [][]byte) [][]byte { return nil }
			chain.trickle(1, 1)
			chain.decide(int(4 * time.Second / blockInterval))
			if copies := len(chain.listsAfter(0)); copies == 0 || copies > 1 != c.repeated {
				t.Errorf("%s: the list was submitted %d times", name, copies)
			}
		})
	}
}

func TestFreeListsStayNearTheirShareOfASlowUplink(t *testing.T) {
	lists := freeListRate(types.ProtocolPadded, capacity.For(capacity.HomeLink(4), 7), 6, 7)
	if lists > 0.5 {
		t.Errorf("got %v free lists per second, although their share is about 0.4", lists)
	}
	s, now := schedule{freeLists: rate.NewLimiter(lists, listBurst)}, time.Unix(1000, 0)
	idle := s.maxQueued(now)
	if s.freeLists.AllowN(now, listBurst); idle != 8 || s.maxQueued(now) != 4 {
		t.Errorf("%d namespaces may wait before a burst and %d after it, want 8 and 4", idle, s.maxQueued(now))
	}
}

type rejectingCrypto struct{ verify.BLS }

func (rejectingCrypto) Verify(...verify.Claim) error { return errors.New("checked again") }

func TestRepeatedListCostsNoPairing(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		s := newChain(t, 1).service
		com, _ := s.committee(0)
		l, err := s.timestamp(t.Context(), 0, com, []*accepted{{data: []byte("x")}})
		if err != nil {
			t.Fatal(err)
		}
		for range 2 {
			if _, err := s.serveList(t.Context(), p2p.Caller{}, append(make([]byte, 8), l.Encode(0)...)); err != nil {
				t.Fatal(err)
			}
			s.cfg.Crypto.(*verifyonce.Crypto).Crypto = rejectingCrypto{}
		}
	})
}

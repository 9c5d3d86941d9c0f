package admission

import (
	"errors"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// kiB is the unit of the sizes and rates in these tests.
const kiB = 1 << 10

// admissionTest simulates a node that accepts transactions, and a chain that orders them.
type admissionTest struct {
	backlog
	link     link
	at       time.Time
	held     int
	finished uint64
}

func newAdmissionTest(block int) *admissionTest {
	a := &admissionTest{at: time.Unix(0, 0), link: link{orderRate: block * kiB}}
	a.block, a.pool = block*kiB, a
	return a
}

func (a *admissionTest) Size() (count, bytes int)              { return 0, a.held * kiB }
func (a *admissionTest) Settled() uint64                       { return a.finished * kiB }
func (a *admissionTest) BytesAhead(types.NamespaceID, int) int { return a.held * kiB }

// realPool lets a backlog read a mempool.
type realPool struct{ *mempool.Pool }

func (p realPool) Size() (count, bytes int) { return p.Len(), p.Bytes() }

// refuses reports whether a node with the given number of pending KiB rejects a transaction.
func (a *admissionTest) refuses(held int) bool {
	a.held = held
	var refused *mempool.Refusal
	return errors.As(a.admit(a.at, a.link, 0, 0), &refused) && refused.Reason == mempool.Busy
}

// run lets the chain order perSecond KiB per second for the given time.
func (a *admissionTest) run(length time.Duration, perSecond uint64) {
	for range length / sampleInterval {
		a.at, a.finished = a.at.Add(sampleInterval), a.finished+perSecond/4
		a.refuses(a.held)
	}
}

// The limit on pending transactions is one block's worth until the throughput is known.
func TestAdmissionLimitsBacklogToTwoSecondsOfThroughput(t *testing.T) {
	a := newAdmissionTest(1000)
	if a.refuses(1000) || !a.refuses(1001) {
		t.Fatal("an idle chain takes a block, and no more")
	}
	a.run(10*time.Second, 5000)
	if a.refuses(10_000) || !a.refuses(10_001) {
		t.Fatal("two seconds' worth may wait, and no more")
	}
	a.at = a.at.Add(time.Minute) // The chain stalls.
	if !a.refuses(1001) {
		t.Fatal("a chain that stands goes by what it did a minute ago")
	}
	if len(a.samples) > int(rateWindow/sampleInterval)+2 {
		t.Fatalf("%d samples are kept", len(a.samples))
	}
}

// A slow chain must not admit a full block that it would need half a minute to order. Its throughput while nearly idle
// must be ignored.
func TestAdmissionAllowsThreeSecondsOnSlowChain(t *testing.T) {
	a := newAdmissionTest(1000)
	a.refuses(10)
	a.run(10*time.Second, 20)
	if a.refuses(1000) {
		t.Fatal("a chain that was asked for little refuses a block")
	}
	a.run(10*time.Second, 60)
	if a.refuses(180) || !a.refuses(181) {
		t.Fatal("three seconds' worth may wait, and no more")
	}
	a.run(10*time.Second, 4)
	if a.refuses(128) {
		t.Fatal("less than minAdmittedBytes is rejected")
	}
}

// A chain that has ordered nothing for a few seconds may still be starting. It only counts as stalled after a full
// rateWindow.
func TestAdmissionAllowsOneBlockUntilThroughputIsKnown(t *testing.T) {
	a := newAdmissionTest(1000)
	a.refuses(800)
	a.run(3*time.Second, 0)
	if a.refuses(1000) {
		t.Fatal("three seconds without a word count as no strength")
	}
	a.run(3*time.Second, 0)
	if a.refuses(128) || !a.refuses(129) {
		t.Fatal("a chain that stands takes more than the least")
	}
}

// On high-latency links, one block orders all of a node's pending transactions at once. These blocks must count as
// throughput, or the limit stays at its minimum.
func TestAdmissionCountsBlockThatEmptiesBacklog(t *testing.T) {
	a := newAdmissionTest(1000)
	for range 20 {
		a.refuses(600)
		a.run(750*time.Millisecond, 0)
		a.at, a.finished = a.at.Add(250*time.Millisecond), a.finished+600
		a.refuses(0)
	}
	if a.refuses(1100) || !a.refuses(1400) {
		t.Fatal("the limit is not about two seconds of the 600 KiB per second that were ordered")
	}
}

// The time between the last block of a busy period and the next submission must not count as a stalled chain.
func TestAdmissionIgnoresIdleTimeAfterBacklog(t *testing.T) {
	a := newAdmissionTest(1000)
	a.refuses(800)
	a.run(10*time.Second, 5000)
	a.at, a.finished = a.at.Add(time.Hour), a.finished+800
	a.refuses(0)
	if a.refuses(5000) {
		t.Fatal("an idle hour lowered the limit")
	}
}

// On a slow chain, one transaction can be larger than the whole limit.
func TestAdmissionAcceptsLargeTransactionDuringFlood(t *testing.T) {
	pool, a := mempool.New(mempool.DefaultLimits()), newAdmissionTest(128)
	a.pool = realPool{pool}
	admits := func(ns types.NamespaceID) bool {
		tx := payload.Transaction{Namespace: ns, Data: make([]byte, 200_000)}
		if a.admit(a.at, a.link, ns, len(tx.Data)) != nil {
			return false
		}
		if _, err := pool.Add(tx); err != nil {
			t.Fatal(err)
		}
		return true
	}
	if !admits(1) || admits(1) || !admits(2) || admits(2) {
		t.Error("want one large transaction from each of two namespaces")
	}
	if admits(3) {
		t.Error("large transactions in further namespaces make the backlog grow without a limit")
	}
}

func TestAdmissionUsesTheUplinkUntilThroughputIsKnown(t *testing.T) {
	for sendable, want := range map[int]int{10: 128, 100: 300, 5000: 1000} {
		a := newAdmissionTest(1000)
		if a.link.orderRate = sendable * kiB; a.refuses(want) || !a.refuses(want+1) {
			t.Errorf("at %d KiB per second, the limit is not %d", sendable, want)
		}
	}
}

func TestAdmissionAddsTransitTimeUntilThroughputIsKnown(t *testing.T) {
	a := newAdmissionTest(1000)
	a.link = link{orderRate: 100 * kiB, transit: time.Second}
	if a.refuses(500) || !a.refuses(501) {
		t.Error("the limit is not three seconds plus two transit times")
	}
}

func TestAdmissionFollowsTheSizeOfBlocksWithHubs(t *testing.T) {
	a := newAdmissionTest(1000)
	a.link.hubBlock, a.link.competitors = 100*kiB, 4
	if a.refuses(200) || !a.refuses(201) {
		t.Error("want a quarter of eight blocks until the throughput is known")
	}
	if a.run(10*time.Second, 5000); a.refuses(800) || !a.refuses(801) {
		t.Error("want eight blocks, however high the throughput is")
	}
	if a.link.hubBlock = a.block; a.refuses(10_000) {
		t.Error("the limit applies although the hubs allow whole blocks")
	}
}

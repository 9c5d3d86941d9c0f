package operator

import (
	"errors"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/mempool"
)

// admissionTest is a node that accepts transactions, and a chain that orders them.
type admissionTest struct {
	admission
	at       time.Time
	held     int
	finished uint64
}

func newAdmissionTest(block int) *admissionTest {
	a := &admissionTest{at: time.Unix(0, 0)}
	a.block, a.waiting, a.decided, a.now = block, func() int { return a.held }, func() uint64 { return a.finished },
		func() time.Time { return a.at }
	return a
}

// refuses says whether a node is busy that has so many bytes waiting.
func (a *admissionTest) refuses(held int) bool {
	a.held = held
	var refused *mempool.Refusal
	return errors.As(a.admit(), &refused) && refused.Reason == mempool.Busy
}

// run lets the chain order so many bytes a second for a while.
func (a *admissionTest) run(length time.Duration, perSecond uint64) {
	for range length / rateStep {
		a.at, a.finished = a.at.Add(rateStep), a.finished+perSecond/4
		a.refuses(a.held)
	}
}

// About two seconds of what the chain orders for a node may wait, and a block as long as nobody knows.
func TestWhoComesTooLateHearsIt(t *testing.T) {
	a := newAdmissionTest(1000)
	if a.refuses(1000) || !a.refuses(1001) {
		t.Fatal("an idle chain takes a block, and no more")
	}
	a.run(10*time.Second, 5000)
	if a.refuses(10_000) || !a.refuses(10_001) {
		t.Fatal("two seconds' worth may wait, and no more")
	}
	a.at = a.at.Add(time.Minute) // the chain stands
	if !a.refuses(1001) {
		t.Fatal("a chain that stands goes by what it did a minute ago")
	}
	if len(a.samples) > int(rateSpan/rateStep)+2 {
		t.Fatalf("%d samples are kept", len(a.samples))
	}
}

// A chain without strength takes no block's worth that it would need half a minute for. What it did while hardly
// anything waited says nothing of its strength.
func TestASlowChainTakesThreeSecondsWorth(t *testing.T) {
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
	if a.refuses(125) {
		t.Fatal("an eighth of a block is refused")
	}
}

// A chain that has ordered nothing for a second or two is judged by its block, for it may be starting; after a whole
// span it counts as standing.
func TestAChainThatHasShownNothingTakesABlock(t *testing.T) {
	a := newAdmissionTest(1000)
	a.refuses(800)
	a.run(3*time.Second, 0)
	if a.refuses(1000) {
		t.Fatal("three seconds without a word count as no strength")
	}
	a.run(3*time.Second, 0)
	if a.refuses(125) || !a.refuses(126) {
		t.Fatal("a chain that stands takes more than the least")
	}
}

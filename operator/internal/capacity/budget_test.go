package capacity

import (
	"math"
	"math/rand/v2"
	"testing"
	"time"
)

// eachLink calls check for the corners of the supported range, and for random links within it.
func eachLink(check func(mbit float64, n int, b Budget)) {
	for _, mbit := range []float64{4, 50, 1000} {
		for _, n := range []int{4, 100, 1000} {
			check(mbit, n, For(HomeLink(mbit), n))
		}
	}
	random := rand.New(rand.NewPCG(1, 2))
	for range 20_000 {
		mbit, n := 4*math.Pow(250, random.Float64()), int(4*math.Pow(250, random.Float64()))
		check(mbit, n, For(HomeLink(mbit), n))
	}
}

func TestGuaranteedSharesFitTheLink(t *testing.T) {
	eachLink(func(mbit float64, n int, b Budget) {
		total := b.Votes()
		for c := range Classes {
			if total += b.Guaranteed(c); b.Guaranteed(c) <= 0 {
				t.Fatalf("%d operators at %.1f Mbit/s: class %d gets nothing", n, mbit, c)
			}
		}
		if link := mbit * 1e6 / 8; total > 0.951*link || total < 0.949*link {
			t.Fatalf("%d operators at %.1f Mbit/s: the shares add up to %.0f of %.0f bytes/s", n, mbit, total, link)
		}
	})
}

// Every operator has sold all that it can. The buyers may use that for transactions or for blobs.
func TestReservationsFitTheirGuaranteedShares(t *testing.T) {
	eachLink(func(mbit float64, n int, b Budget) {
		rate, operators := float64(b.Reservable(1<<30)), float64(n)
		if pieces := rate * operators * pieceExpansion / pieceContent; pieces > b.Guaranteed(Chain) {
			t.Fatalf("%d operators at %.1f Mbit/s: reserved batches need %.0f bytes/s", n, mbit, pieces)
		}
		if shares := rate * shareExpansion * (operators - 1) / operators; shares > b.Guaranteed(ReservedBlobs) {
			t.Fatalf("%d operators at %.1f Mbit/s: reserved blobs need %.0f bytes/s", n, mbit, shares)
		}
	})
}

// Free traffic that does not wait behind reserved data must leave space for it, even if every operator is flooded.
func TestFreeOverheadLeavesSpaceForReservations(t *testing.T) {
	eachLink(func(mbit float64, n int, b Budget) {
		const list = 10_000
		operators := float64(n)
		rows := b.NewNamespaces() * operators * operators * rowBytes
		lists := b.FreeLists(list*n, list, n) * list * operators * (1 + pieceExpansion)
		reserved := float64(b.Reservable(1<<30)) * operators * pieceExpansion / pieceContent
		if total := b.Votes() + rows + lists + reserved; total > Paced*mbit*1e6/8 {
			t.Fatalf("%d operators at %.1f Mbit/s: the limits add up to %.0f bytes/s", n, mbit, total)
		}
	})
}

type carrier struct {
	Link
	carried int
}

func (c carrier) Carried() int { return c.carried }

func TestUnknownSpeed(t *testing.T) {
	for name, c := range map[string]struct {
		meter Meter
		mbit  float64
		fast  bool
	}{
		"at home":                {HomeLink(0), 50, false},
		"after a light load":     {carrier{HomeLink(0), 1e6}, 50, false},
		"after 200 Mbit/s":       {carrier{HomeLink(0), 25e6}, 400, false},
		"measured":               {carrier{HomeLink(4), 25e6}, 4, false},
		"in a data center":       {Link{Delay: time.Millisecond}, 1000, true},
		"slow, in a data center": {Link{Speed: 1e7, Delay: time.Millisecond}, 80, false},
		"without a meter":        {SpeedFunc(nil), 1000, true},
	} {
		b := For(c.meter, 16)
		if got := b.SendTime(int(c.mbit * 1e6 / 8)); got != time.Second || b.IsFast() != c.fast {
			t.Errorf("%s: %v Mbit take %v, and IsFast returns %t", name, c.mbit, got, b.IsFast())
		}
	}
}

// These are the figures in docs/internals/data-path.md and docs/operators/reservations.md.
func TestBudgetOfAHomeOperator(t *testing.T) {
	for n, want := range map[int][3]int{16: {3641, 113, 358}, 64: {3522, 27, 21}} {
		b := For(HomeLink(50), n)
		if got := [3]int{b.OrderRate(true) / 1000, b.Reservable(1e6) / 1000, int(b.NewNamespaces())}; got != want {
			t.Errorf("%d operators: got %v, want %v", n, got, want)
		}
	}
	if got := For(HomeLink(4), 1000).Reservable(1e6); got != 0 {
		t.Errorf("a link that is too slow for its votes can promise %d bytes/s", got)
	}
}

package mascarpone

import (
	"errors"
	"math"
	"math/rand/v2"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// table is a minimal implementation of sampling by stake.
type table struct {
	epoch   types.Epoch
	seed    types.Hash
	weights []uint64
}

func (t table) Epoch() types.Epoch { return t.epoch }
func (t table) Seed() types.Hash   { return t.seed }
func (t table) Sample(h types.Hash) types.OperatorIndex {
	total := uint64(0)
	for _, w := range t.weights {
		total += w
	}
	at := (uint64(h[0])<<16 | uint64(h[1])<<8 | uint64(h[2])) * total >> 24
	for i, w := range t.weights {
		if at < w {
			return types.OperatorIndex(i)
		}
		at -= w
	}
	return 0
}

func draw(t testing.TB, tb table, draws, percent uint32) *Committee {
	t.Helper()
	c, err := Draw(tb, draws, percent)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestCommitteeIsDrawnByStakeAndBeacon(t *testing.T) {
	weights := []uint64{50, 30, 10, 10}
	count := make([]float64, len(weights))
	const epochs, draws = 400, 20
	for e := range types.Epoch(epochs) {
		c := draw(t, table{e, types.Hash{byte(e), byte(e >> 8)}, weights}, draws, 80)
		sum := uint32(0)
		for k, i := range c.Members() {
			if k > 0 && c.Members()[k-1] >= i || c.Draws(i) == 0 || !c.Has(i) {
				t.Fatalf("epoch %d: members %v", e, c.Members())
			}
			sum += c.Draws(i)
			count[i] += float64(c.Draws(i))
		}
		if sum != draws || c.Threshold() != 16 {
			t.Fatalf("epoch %d: %d draws, threshold %d", e, sum, c.Threshold())
		}
	}
	for i, w := range weights { // With 8,000 draws, the deviation must be below 6 sigma.
		p := float64(w) / 100
		if want, sigma := p*epochs*draws, math.Sqrt(epochs*draws*p*(1-p)); math.Abs(count[i]-want) > 6*sigma {
			t.Errorf("operator %d: %f draws, want %f", i, count[i], want)
		}
	}
	a, b := draw(t, table{1, types.Hash{1}, equalWeights(100)}, 20, 80),
		draw(t, table{1, types.Hash{2}, equalWeights(100)}, 20, 80)
	again, next := draw(t, table{1, types.Hash{1}, equalWeights(100)}, 20, 80),
		draw(t, table{2, types.Hash{1}, equalWeights(100)}, 20, 80)
	if string(a.set) == string(b.set) || string(a.set) == string(next.set) || string(a.set) != string(again.set) {
		t.Error("the committee is not a function of beacon and epoch alone")
	}
}

func equalWeights(n int) []uint64 {
	out := make([]uint64, n)
	for i := range out {
		out[i] = 1
	}
	return out
}

func TestThresholdIsRoundedUp(t *testing.T) {
	for _, c := range []struct{ draws, percent, want uint32 }{{20, 80, 16}, {1, 51, 1}, {3, 67, 3}, {10, 55, 6},
		{7, 100, 7}} {
		if got := draw(t, table{0, types.Hash{}, []uint64{1, 1}}, c.draws, c.percent).Threshold(); got != c.want {
			t.Errorf("%d percent of %d draws: %d, want %d", c.percent, c.draws, got, c.want)
		}
	}
	for _, c := range [][2]uint32{{0, 80}, {20, 0}, {20, 101}, {maxDraws + 1, 80}} {
		if _, err := Draw(table{weights: []uint64{1}}, c[0], c[1]); !errors.Is(err, ErrParams) {
			t.Errorf("%v: %v", c, err)
		}
	}
}

// signers returns a set of members that just reaches the threshold, and one that falls just short of it.
func signers(c *Committee, rng *rand.Rand) (enough, short types.Bitmap) {
	sum := uint32(0)
	for _, k := range rng.Perm(len(c.members)) {
		i := c.members[k]
		enough = enough.With(i)
		if sum += c.draws[i]; sum >= c.threshold {
			return enough, short
		}
		short = types.NewBitmap()
		for m := range enough.All() {
			short = short.With(m)
		}
	}
	return enough, short
}

func TestCertificatesAreCountedInDraws(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 5))
	for e := range types.Epoch(100) {
		c := draw(t, table{e, types.Hash{9}, []uint64{40, 20, 20, 10, 5, 5}}, 20, 80)
		enough, short := signers(c, rng)
		h := types.Header{Payload: types.Hash{1}, PayloadSize: 10}
		good := &types.AvailabilityCert{Epoch: e, Payload: h.Payload, Signers: enough}
		h.DACert = good.Hash()
		if err := c.Check(&h, e, good); err != nil {
			t.Fatalf("epoch %d: %v", e, err)
		}
		refused := func(what string, want error, change func(*types.Header, *types.AvailabilityCert)) {
			t.Helper()
			hh, bad := h, *good
			change(&hh, &bad)
			if what != "hash" {
				hh.DACert = bad.Hash()
			}
			if err := c.Check(&hh, e, &bad); !errors.Is(err, want) {
				t.Errorf("epoch %d, %s: %v", e, what, err)
			}
		}
		refused("too few", ErrTooFewDraws, func(_ *types.Header, a *types.AvailabilityCert) { a.Signers = short })
		refused("nobody", ErrTooFewDraws, func(_ *types.Header, a *types.AvailabilityCert) { a.Signers = nil })
		refused("a stranger", ErrSigners, func(_ *types.Header, a *types.AvailabilityCert) {
			a.Signers = types.NewBitmap(6).With(0)
		})
		refused("epoch", ErrStatement, func(_ *types.Header, a *types.AvailabilityCert) { a.Epoch++ })
		refused("payload", ErrStatement, func(_ *types.Header, a *types.AvailabilityCert) { a.Payload[0]++ })
		refused("hash", ErrStatement, func(hh *types.Header, _ *types.AvailabilityCert) { hh.DACert[0]++ })
		refused("empty", ErrStatement, func(hh *types.Header, _ *types.AvailabilityCert) { hh.PayloadSize = 0 })
	}
}

func TestTallyCountsMembersOnce(t *testing.T) {
	c := draw(t, table{1, types.Hash{3}, equalWeights(30)}, 10, 60)
	tally := NewTally(c, types.Hash{4})
	for i := range types.OperatorIndex(40) {
		if !c.Has(i) {
			tally.Add(i, types.Signature{1})
		}
	}
	first := c.Members()[0]
	for range 10 {
		tally.Add(first, types.Signature{byte(first)})
	}
	if tally.Ready() || tally.draws != c.Draws(first) || len(tally.Shares()) != 1 {
		t.Fatalf("one member makes %d draws", tally.draws)
	}
	tally.Drop(first)
	tally.Drop(first)
	tally.Add(first, types.Signature{})
	if tally.draws != 0 {
		t.Errorf("a dropped member counts %d draws", tally.draws)
	}
	for _, i := range c.Members()[1:] {
		tally.Add(i, types.Signature{byte(i)})
	}
	sum := uint32(0)
	for _, s := range tally.Shares() {
		if s.Body != tally.Statement() || s.Sig != (types.Signature{byte(s.Signer)}) {
			t.Errorf("share %+v", s)
		}
		sum += c.Draws(s.Signer)
	}
	if tally.Ready() != (sum >= c.Threshold()) || sum != tally.draws {
		t.Errorf("%d draws, ready %t", sum, tally.Ready())
	}
}

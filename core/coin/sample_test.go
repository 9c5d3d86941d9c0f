package coin_test

import (
	"errors"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/coin"
	"github.com/espresso-avs/espresso/core/types"
)

func TestSampledDealingIsNotAnEncryptionKey(t *testing.T) {
	full := newDealtTable(t, equal(4)...)
	sampled := &dealtTable{full.WithSample(types.Hash{1}), full.keys}
	sum, err := coin.Sum(sampled.deal(t, 0, 0), sampled.deal(t, 1, 0))
	if err != nil {
		t.Fatal(err)
	}
	raw, plain := sum.Encode(), full.deal(t, 0, 0).Encode()
	if d, err := sampled.Decode(raw); err != nil || sampled.Verify(d) != nil || d.Hash() != sum.Hash() {
		t.Fatalf("the sampled dealing is invalid: %v", err)
	}
	if !coin.IsSampled(raw) || coin.IsSampled(plain) {
		t.Error("IsSampled is wrong")
	}
	if _, err := coin.PublicOf(sum.Hash(), raw); !errors.Is(err, coin.ErrDealing) {
		t.Errorf("PublicOf returned %v", err)
	}
	if _, err := full.Decode(raw); !errors.Is(err, coin.ErrDealing) {
		t.Errorf("a table without a sample returned %v", err)
	}
	if _, err := sampled.Decode(plain); !errors.Is(err, coin.ErrDealing) {
		t.Errorf("a table with a sample returned %v", err)
	}
}

// The first operator has a third of the stake, so it has most of the draws for 0.56% of the seeds.
func TestSampleIsDrawnByStake(t *testing.T) {
	table := newDealtTable(t, append([]types.Weight{40, 0}, equal(8)...)...)
	alone := 0
	for seed := range 4000 {
		sampled := table.WithSample(types.Hash{byte(seed), byte(seed >> 8)})
		first, others := sampled.Enough(types.NewBitmap(0)), sampled.Enough(types.NewBitmap(2, 3, 4, 5, 6, 7, 8, 9))
		if sample := sampled.Sample(); first && others || slices.Contains(sample, 1) ||
			!sampled.Enough(types.NewBitmap(sample...)) {
			t.Fatalf("seed %d draws %v", seed, sample)
		}
		if first {
			alone++
		}
	}
	if alone < 10 || alone > 36 {
		t.Errorf("a third of the stake is enough for %d seeds, want about 22", alone)
	}
}

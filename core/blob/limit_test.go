package blob_test

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// countingCrypto only accepts the zero signature.
type countingCrypto struct {
	verify.BLS
	checks *int
}

func (c countingCrypto) Verify(claims ...verify.Claim) error {
	if *c.checks++; claims[0].Sig != (types.Signature{}) {
		return blob.ErrInvalid
	}
	return nil
}

func unsigned(r blob.Receipt, forged bool) []byte {
	ref := blob.Reference{Receipt: r, Signers: types.NewBitmap(0, 1, 2)}
	if forged {
		ref.Sig[0] = 1
	}
	return ref.Encode(4)
}

func indexesOf(entries []blob.Entry) (indexes []int) {
	for _, e := range entries {
		indexes = append(indexes, e.Index)
	}
	return indexes
}

func TestLimitBoundsTheSignatureChecksOfTinyBlobs(t *testing.T) {
	c, checks := newChain(t, 4, 16), 0
	c.Crypto = countingCrypto{checks: &checks}
	var txs [][]byte
	for i := range byte(200) {
		txs = append(txs, unsigned(c.receipt(1, i), false))
	}
	large := c.receipt(1, 255)
	large.Size = 5000
	reader := blob.Reader{Limit: blob.Limit{Bytes: 8000, MinBytes: 1000}}
	entries, err := reader.Read(&c.Verifier, 1, namespace, append(txs, unsigned(large, false)), nil)
	if got := indexesOf(entries); err != nil || !slices.Equal(got, []int{0, 1, 2, 200}) || checks != 4 {
		t.Errorf("got %v with %d checks, %v", got, checks, err)
	}
}

// model applies the rules to the block at height h literally. It checks every reference up to that block.
func model(v *blob.Verifier, limit blob.Limit, blocks [][][]byte, h types.Height) (indexes []int) {
	last := map[blob.ID]types.Height{}
	var large, small []blob.Entry
	for at := types.Height(1); at <= h; at++ {
		for i, tx := range blocks[at] {
			ref, err := v.Verify(at, namespace, tx)
			if err != nil {
				continue
			}
			if counts := at == h && last[ref.ID()] < ref.From; counts && ref.Size < limit.MinBytes {
				small = append(small, blob.Entry{Index: i, Reference: ref})
			} else if counts {
				large = append(large, blob.Entry{Index: i, Reference: ref})
			}
			last[ref.ID()] = at
		}
	}
	used := uint32(0)
	for _, e := range append(large, small...) {
		if size := max(e.Reference.Size, limit.MinBytes); limit.Bytes == 0 || used+size <= limit.Bytes {
			indexes, used = append(indexes, e.Index), used+size
		}
	}
	slices.Sort(indexes)
	return indexes
}

// The reader skips and postpones signature checks, which must not change its result.
func TestReaderWithLimitFollowsTheRulesWhereverItStarts(t *testing.T) {
	c := newChain(t, 4, 16)
	c.Crypto = countingCrypto{checks: new(int)}
	for seed := range uint64(30) {
		random, blocks := rand.New(rand.NewPCG(seed, 0)), make([][][]byte, 12)
		for h := 1; h < len(blocks); h++ {
			for range random.IntN(8) {
				r := c.receipt(types.Height(max(1, h-random.IntN(5))), byte(random.IntN(8)))
				r.Size = 100 * uint32(1+r.Commitment[0])
				blocks[h] = append(blocks[h], unsigned(r, random.IntN(4) == 0))
			}
		}
		limit := []blob.Limit{{}, {Bytes: 900}, {Bytes: 900, MinBytes: 400}}[seed%3]
		reader := blob.Reader{Limit: limit}
		for h := types.Height(1 + random.IntN(8)); int(h) < len(blocks); h++ {
			entries, err := reader.Read(&c.Verifier, h, namespace, blocks[h],
				func(h types.Height) ([][]byte, error) { return blocks[h], nil })
			if got, want := indexesOf(entries), model(&c.Verifier, limit, blocks, h); err != nil ||
				!slices.Equal(got, want) {
				t.Fatalf("seed %d, height %d: got %v, %v, want %v", seed, h, got, err, want)
			}
		}
	}
}

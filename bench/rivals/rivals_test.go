// Package rivals compares Savoiardi with other data availability codes that have Go implementations: PeerDAS blobs
// (go-eth-kzg) and Celestia's two-dimensional squares (rsmt2d). Run it with `make bench-rivals`, and see
// docs/internals/performance.md.
//
// Every library runs on one core. Throughput counts payload bytes, not encoded bytes. MB/core-s is based on the CPU
// time of the best round, which is the one least disturbed by other processes. The schemes differ in their expansion
// factor and in what a share proves, as the names of the results indicate.
package rivals

import (
	"crypto/rand"
	"crypto/sha256"
	"fmt"
	"math"
	"syscall"
	"testing"

	"github.com/celestiaorg/rsmt2d"
	goethkzg "github.com/crate-crypto/go-eth-kzg"

	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// rounds tracks the CPU time of a benchmark's iterations.
type rounds struct {
	b          *testing.B
	mb         float64
	best, last float64 // In seconds of CPU time.
}

func measure(b *testing.B, size int) *rounds {
	b.Helper()
	b.SetBytes(int64(size))
	return &rounds{b: b, mb: float64(size) / 1e6, best: math.Inf(1)}
}

// loop is like b.Loop, but also records the CPU time of each iteration.
func (r *rounds) loop() bool {
	if r.last > 0 {
		r.best = min(r.best, processorTime(r.b)-r.last)
	}
	more := r.b.Loop()
	if !more {
		r.b.ReportMetric(r.mb/r.best, "MB/core-s")
	}
	r.last = processorTime(r.b)
	return more
}

func processorTime(b *testing.B) float64 {
	b.Helper()
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return float64(u.Utime.Nano()+u.Stime.Nano()) / 1e9
}

func random(b *testing.B, n int) []byte {
	b.Helper()
	out := make([]byte, n)
	if _, err := rand.Read(out); err != nil {
		b.Fatal(err)
	}
	return out
}

// savoiardis returns the parameters and an encoder of Savoiardi, this project's erasure code, for n operators with
// equal stake.
func savoiardis(b *testing.B, n int) (*savoiardi.Params, *savoiardi.Encoder) {
	b.Helper()
	weights := make([]types.Weight, n)
	for i := range weights {
		weights[i] = 1
	}
	p, err := savoiardi.NewParams(weights)
	if err != nil {
		b.Fatal(err)
	}
	e, err := savoiardi.NewEncoder(p, savoiardi.WithGoroutines(2)) // This is the setting that operators use.
	if err != nil {
		b.Fatal(err)
	}
	return p, e
}

// The Encode benchmarks measure the work of the node that erasure-codes a payload: computing all shares, the commitment
// and the proof of each share.

func BenchmarkEncodeSavoiardi(b *testing.B) {
	for _, c := range []struct{ operators, size int }{{16, 127_000}, {16, 8 << 20}, {125, 8 << 20}} {
		p, e := savoiardis(b, c.operators)
		payload := random(b, c.size)
		b.Run(fmt.Sprintf("N=%d/%dKiB", p.N, c.size>>10), func(b *testing.B) {
			for m := measure(b, c.size); m.loop(); {
				if _, err := e.Encode(payload, types.Hash{}, p.KeepAll()); err != nil {
					b.Fatal(err)
				}
			}
		})
	}
}

func BenchmarkEncodeRsmt2d(b *testing.B) {
	for _, side := range []int{64, 128} {
		shares := square(b, side)
		b.Run(fmt.Sprintf("%dx%d/%dKiB", side, side, side*side*shareSize>>10), func(b *testing.B) {
			for m := measure(b, side*side*shareSize); m.loop(); {
				extend(b, shares)
			}
		})
	}
}

func BenchmarkEncodePeerDAS(b *testing.B) {
	ctx := setup(b)
	blob := blobOf(b)
	b.Run("128cells/127KiB", func(b *testing.B) {
		for m := measure(b, blobBytes); m.loop(); {
			if _, err := ctx.BlobToKZGCommitment(blob, 1); err != nil {
				b.Fatal(err)
			}
			if _, _, err := ctx.ComputeCellsAndKZGProofs(blob, 1); err != nil {
				b.Fatal(err)
			}
		}
	})
}

// The Verify benchmarks check one piece of an erasure-coded payload, such as a Savoiardi shard or a PeerDAS cell,
// against the payload's commitment.

func BenchmarkVerifySavoiardi(b *testing.B) {
	p, e := savoiardis(b, 125)
	payload := random(b, 5_000_000)
	claim, err := e.Encode(payload, types.Hash{}, p.KeepAll())
	if err != nil {
		b.Fatal(err)
	}
	raw, err := e.AppendShare(nil, 7)
	if err != nil {
		b.Fatal(err)
	}
	_, count := p.Range(7)
	for b.Loop() {
		share, err := p.DecodeShare(7, claim.Size, raw)
		if err != nil {
			b.Fatal(err)
		}
		if _, err := p.Verify(claim, 7, share); err != nil {
			b.Fatal(err)
		}
	}
	b.ReportMetric(float64(b.Elapsed().Microseconds())/float64(b.N*count), "us/shard")
}

func BenchmarkVerifyPeerDAS(b *testing.B) {
	ctx := setup(b)
	blob := blobOf(b)
	commitment, err := ctx.BlobToKZGCommitment(blob, 1)
	if err != nil {
		b.Fatal(err)
	}
	cells, proofs, err := ctx.ComputeCellsAndKZGProofs(blob, 1)
	if err != nil {
		b.Fatal(err)
	}
	for b.Loop() {
		if err := ctx.VerifyCellKZGProofBatch([]goethkzg.KZGCommitment{commitment}, []uint64{5}, cells[5:6],
			proofs[5:6]); err != nil {
			b.Fatal(err)
		}
	}
}

// The Recover benchmarks decode from the most expensive sufficient set of shares, and check the result against the
// commitment.

func BenchmarkRecoverSavoiardi(b *testing.B) {
	p, e := savoiardis(b, 125)
	payload := random(b, 8<<20)
	claim, err := e.Encode(payload, types.Hash{}, p.KeepAll())
	if err != nil {
		b.Fatal(err)
	}
	r, err := savoiardi.NewRecovery(p, claim)
	if err != nil {
		b.Fatal(err)
	}
	for i := types.OperatorIndex(124); !r.Ready(); i-- { // Use only parity shares.
		raw, err := e.AppendShare(nil, i)
		if err != nil {
			b.Fatal(err)
		}
		share, err := p.DecodeShare(i, claim.Size, raw)
		if err != nil {
			b.Fatal(err)
		}
		piece, err := p.Verify(claim, i, share)
		if err != nil {
			b.Fatal(err)
		}
		if err := r.Add(piece); err != nil {
			b.Fatal(err)
		}
	}
	for m := measure(b, len(payload)); m.loop(); {
		if _, err := r.Recover(e, p.KeepNone()); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkRecoverRsmt2d(b *testing.B) {
	const side = 128
	whole := extend(b, square(b, side))
	rows, err := whole.RowRoots()
	if err != nil {
		b.Fatal(err)
	}
	cols, err := whole.ColRoots()
	if err != nil {
		b.Fatal(err)
	}
	all := whole.Flattened()
	for m := measure(b, side*side*shareSize); m.loop(); {
		b.StopTimer()
		// Keep only the bottom right quadrant of Celestia's erasure-coded data square. One quadrant is enough to
		// recover the rest, and this one is the most expensive because it holds only parity shares.
		left := make([][]byte, len(all))
		for i := range all {
			if i/(2*side) >= side && i%(2*side) >= side {
				left[i] = all[i]
			}
		}
		eds, err := rsmt2d.ImportExtendedDataSquare(left, rsmt2d.NewLeoRSCodec(), rsmt2d.NewDefaultTree)
		if err != nil {
			b.Fatal(err)
		}
		b.StartTimer()
		m.last = processorTime(b)
		if err := eds.Repair(rows, cols); err != nil {
			b.Fatal(err)
		}
	}
}

func BenchmarkRecoverPeerDAS(b *testing.B) {
	ctx := setup(b)
	blob := blobOf(b)
	cells, _, err := ctx.ComputeCellsAndKZGProofs(blob, 1)
	if err != nil {
		b.Fatal(err)
	}
	half := make([]uint64, goethkzg.CellsPerExtBlob/2)
	for i := range half {
		half[i] = uint64(len(half) + i)
	}
	for m := measure(b, blobBytes); m.loop(); {
		if _, _, err := ctx.RecoverCellsAndComputeKZGProofs(half, cells[len(half):], 1); err != nil {
			b.Fatal(err)
		}
	}
}

const shareSize = 512

func square(b *testing.B, side int) [][]byte {
	out := make([][]byte, side*side)
	for i := range out {
		out[i] = random(b, shareSize)
	}
	return out
}

// extend erasure-codes the shares into Celestia's extended data square, and computes its Merkle roots.
func extend(b *testing.B, shares [][]byte) *rsmt2d.ExtendedDataSquare {
	b.Helper()
	eds, err := rsmt2d.ComputeExtendedDataSquare(shares, rsmt2d.NewLeoRSCodec(), rsmt2d.NewDefaultTree)
	if err != nil {
		b.Fatal(err)
	}
	if _, err := eds.RowRoots(); err != nil {
		b.Fatal(err)
	}
	if _, err := eds.ColRoots(); err != nil {
		b.Fatal(err)
	}
	return eds
}

// blobBytes is the payload of one blob: 31 bytes in each of its 4096 field elements.
const blobBytes = 31 * goethkzg.ScalarsPerBlob

func setup(b *testing.B) *goethkzg.Context {
	b.Helper()
	ctx, err := goethkzg.NewContext4096Secure()
	if err != nil {
		b.Fatal(err)
	}
	return ctx
}

func blobOf(b *testing.B) *goethkzg.Blob {
	b.Helper()
	blob := new(goethkzg.Blob)
	for i := range goethkzg.ScalarsPerBlob {
		h := sha256.Sum256([]byte{byte(i), byte(i >> 8)})
		copy(blob[i*32+1:], h[:31])
	}
	return blob
}

//go:build unix

package savoiardi

import (
	"fmt"
	"math"
	"syscall"
	"testing"

	"github.com/espresso-avs/espresso/core/types"
)

// benchCommittees lists the committee sizes in docs/internals/performance.md. With equal stake, the number of shards is
// 128, 512, 1000 and 2048.
var benchCommittees = []int{16, 64, 125, 256}

// benchSizes runs a benchmark for each committee and payload size. It also reports the throughput per CPU second in the
// best round, which is less affected by other load on the machine.
func benchSizes(b *testing.B, prepare func(b *testing.B, n, size int) (once func() error)) {
	for _, n := range benchCommittees {
		for _, mb := range []int{1, 5, 16, 64} {
			b.Run(fmt.Sprintf("N=%d/%dMB", mustParams(b, ones(n)).N, mb), func(b *testing.B) {
				once := prepare(b, n, mb*1_000_000)
				b.SetBytes(int64(mb) * 1_000_000)
				best, last := math.Inf(1), processorTime(b)
				for b.Loop() {
					if err := once(); err != nil {
						b.Fatal(err)
					}
					now := processorTime(b)
					best, last = min(best, now-last), now
				}
				b.ReportMetric(float64(mb)/best, "MB/core-s")
			})
		}
	}
}

// processorTime returns the CPU time that this process has used, in seconds.
func processorTime(b *testing.B) float64 {
	b.Helper()
	var r syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &r); err != nil {
		b.Fatal(err)
	}
	return float64(r.Utime.Nano()+r.Stime.Nano()) / 1e9
}

// benchEncoder returns an encoder with the options that operators use.
func benchEncoder(b *testing.B, n int) *Encoder {
	b.Helper()
	e, err := NewEncoder(mustParams(b, ones(n)), WithGoroutines(2))
	if err != nil {
		b.Fatal(err)
	}
	return e
}

// BenchmarkEncode measures encoding, hashing and committing while keeping all shards.
func BenchmarkEncode(b *testing.B) {
	benchSizes(b, func(b *testing.B, n, size int) func() error {
		e, payload := benchEncoder(b, n), counting(size)
		return func() error {
			_, err := e.Encode(payload, types.Hash{}, e.params.KeepAll())
			return err
		}
	})
}

// BenchmarkCheck measures how a node checks a complete payload: it re-encodes the payload without keeping any shards.
func BenchmarkCheck(b *testing.B) {
	benchSizes(b, func(b *testing.B, n, size int) func() error {
		e, payload := benchEncoder(b, n), counting(size)
		return func() error {
			_, err := e.Encode(payload, types.Hash{}, e.params.KeepNone())
			return err
		}
	})
}

// BenchmarkVerifyShare measures how a voter verifies its share. The throughput refers to the whole payload, of which
// the voter checks one of n shares.
func BenchmarkVerifyShare(b *testing.B) {
	benchSizes(b, func(b *testing.B, n, size int) func() error {
		d := disperse(b, ones(n), counting(size))
		return func() error {
			_, err := d.verify(0, d.shares[0])
			return err
		}
	})
}

// BenchmarkRecover measures decoding from verified parity shards alone, including the check against the commitment.
func BenchmarkRecover(b *testing.B) {
	benchSizes(b, func(b *testing.B, n, size int) func() error {
		d := disperse(b, ones(n), counting(size))
		r, err := NewRecovery(d.p, d.claim)
		if err != nil {
			b.Fatal(err)
		}
		for i := n - 1; !r.Ready(); i-- {
			piece, err := d.verify(types.OperatorIndex(i), d.shares[i])
			if err != nil {
				b.Fatal(err)
			}
			if err := r.Add(piece); err != nil {
				b.Fatal(err)
			}
		}
		e := benchEncoder(b, n)
		e.params = d.p
		return func() error {
			_, err := r.Recover(e, d.p.KeepNone())
			return err
		}
	})
}

package simdhash

import (
	"crypto/sha256"
	"math/rand/v2"
	"testing"
)

func random(rng *rand.Rand, n int) []byte {
	b := make([]byte, n)
	for i := range b {
		b[i] = byte(rng.Uint32())
	}
	return b
}

// The digests must match crypto/sha256 for every number and length of messages, on both the SIMD and the scalar path.
func TestQueueMatchesSHA256(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	var q Queue
	for size := 64; size <= MaxMessage; size += 64 {
		for n := 1; n <= 2*width+1; n++ {
			messages, prefixes, got := make([][]byte, n), random(rng, n), make([][32]byte, n)
			for i := range messages {
				messages[i] = random(rng, size)
				q.Add(&got[i], prefixes[i], messages[i])
			}
			q.Flush()
			for i := range messages {
				if want := sha256.Sum256(append([]byte{prefixes[i]}, messages[i]...)); got[i] != want {
					t.Fatalf("message %d of %d with %d bytes (wide %t): %x, want %x", i, n, size, wide, got[i], want)
				}
			}
		}
	}
}

// Every implementation that this processor supports must give the same results as the scalar one.
func TestQueueImplementationsAgree(t *testing.T) {
	paths := map[string]func(*Queue){}
	if wide {
		paths["sixteen"] = (*Queue).flushWide
	}
	if extended {
		paths["two"] = (*Queue).flushPairs
	}
	rng := rand.New(rand.NewPCG(2, 2))
	for name, flush := range paths {
		for _, size := range []int{64, 192, MaxMessage} {
			for n := 1; n <= width; n++ {
				var a, b Queue
				var x, y [width][32]byte
				for i := range n {
					a.prefix[i], a.message[i], a.dst[i] = byte(i), random(rng, size), &x[i]
				}
				a.n, a.size = n, size
				b = a
				for i := range n {
					b.dst[i] = &y[i]
				}
				flush(&a)
				b.flushScalar()
				if x != y {
					t.Fatalf("%d messages of %d bytes, %s at a time: the paths differ", n, size, name)
				}
			}
		}
	}
}

func TestQueueHandlesMixedLengths(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 3))
	var q Queue
	messages, got := make([][]byte, 200), make([][32]byte, 200)
	for i := range messages {
		messages[i] = random(rng, 64*(1+rng.IntN(16)))
		q.Add(&got[i], 5, messages[i])
	}
	q.Flush()
	q.Flush()
	for i := range messages {
		if got[i] != sha256.Sum256(append([]byte{5}, messages[i]...)) {
			t.Fatalf("message %d differs", i)
		}
	}
}

// A tree level is hashed in place, so destinations overlap pairs that were added earlier.
func TestDestinationsMayOverlapEarlierMessages(t *testing.T) {
	rng := rand.New(rand.NewPCG(4, 4))
	for n := 2; n <= 80; n += 2 {
		level := make([][32]byte, n)
		for i := range level {
			copy(level[i][:], random(rng, 32))
		}
		before := append([][32]byte(nil), level...)
		var q Queue
		for i := range n / 2 {
			q.AddPair(&level[i], 1, &level[2*i], &level[2*i+1])
		}
		q.Flush()
		for i := range n / 2 {
			message := append(append([]byte{1}, before[2*i][:]...), before[2*i+1][:]...)
			if level[i] != sha256.Sum256(message) {
				t.Fatalf("node %d of %d differs", i, n/2)
			}
		}
	}
}

func BenchmarkLeaves(b *testing.B) {
	data := random(rand.New(rand.NewPCG(5, 5)), 256*1024)
	out := make([][32]byte, 256)
	b.SetBytes(int64(len(data)))
	for b.Loop() {
		var q Queue
		for i := range out {
			q.Add(&out[i], 0, data[1024*i:1024*i+1024])
		}
		q.Flush()
	}
}

// BenchmarkOneLane hashes the same leaves with the standard library, for comparison.
func BenchmarkOneLane(b *testing.B) {
	data := random(rand.New(rand.NewPCG(5, 5)), 256*1024)
	b.SetBytes(int64(len(data)))
	var q Queue
	var out [32]byte
	for b.Loop() {
		for i := range 256 {
			q.n, q.message[0], q.dst[0] = 1, data[1024*i:1024*i+1024], &out
			q.flushScalar()
		}
	}
}

// BenchmarkNodes hashes one level of a tree.
func BenchmarkNodes(b *testing.B) {
	level, above := make([][32]byte, 512), make([][32]byte, 256)
	b.SetBytes(int64(32 * len(level)))
	var q Queue
	for b.Loop() {
		for i := range above {
			q.AddPair(&above[i], 1, &level[2*i], &level[2*i+1])
		}
		q.Flush()
	}
}

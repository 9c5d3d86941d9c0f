// Package simdhash hashes many messages in parallel with SIMD instructions. With AVX-512, it hashes 16 messages at a
// time with SHA-256 and 8 with Keccak-256. With AVX2 only, it hashes 4 with Keccak-256, and with SHA extensions it
// hashes 2 with SHA-256. On other processors, it uses the standard libraries. The digests are the same everywhere.
//
// Hashing accounts for more than half of the time to disperse a payload (see docs/internals/tiramisu.md), because the
// chunks of all shards add up to three times the payload. The chunks are numerous, independent and equally long, which
// suits SIMD. By comparison, crypto/sha256 is about ten times slower without SHA extensions, and half as fast with
// them. Small batches are still faster without AVX-512, and the threshold depends on the processor.
//
// A Queue hashes prefix ‖ message, and only supports messages whose length is a multiple of 64 bytes. It is used for
// the chunks and tree nodes in core/tiramisu/savoiardi, and for runs of hashes in core/mempool/batch. It is not safe
// for concurrent use. Keccak supports messages of any length, and is used for transactions in core/tiramisu/payload.
package simdhash

import (
	"crypto/sha256"
	"encoding/binary"
	"hash"
)

// MaxMessage is the maximum length of a message for Queue.Add.
const MaxMessage = 1024

const (
	width = 16 // Number of messages that are hashed in parallel.
	block = 64
)

// worthwhile returns the number of queued messages of a size at which the AVX-512 path becomes the fastest. With SHA
// extensions, 16 SIMD lanes take as long as 6 sequential messages of 64 or 128 bytes, or 7 to 8 longer ones, and
// hashing two at a time is 1.7 times as fast as sequential. Without them, the 16 SIMD lanes take as long as 2 messages
// of any size.
func worthwhile(size int) int {
	switch {
	case !extended:
		return 3
	case size <= 2*block:
		return 11
	default:
		return 14
	}
}

// LacksGFNI reports whether the processor has AVX2 but no GFNI instructions for GF(2^8). On such processors, an erasure
// coding algorithm with fewer multiplications is faster.
func LacksGFNI() bool { return halfWide && !galois }

// HasAVX512 reports whether the processor and the operating system support AVX-512 F and BW.
func HasAVX512() bool { return wide }

// initial is SHA-256's initial state.
var initial = [8]uint32{0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19}

// lanes holds the inputs and outputs of the assembly function sixteen, with one element per SIMD lane.
type lanes struct {
	first   [width]uint32 // The prefix byte, shifted to its position in the first word.
	last    [width]uint32 // The first word of the last block.
	message [width]*byte
	sum     [width]*[32]byte
}

// Queue collects messages of equal length and hashes them in parallel. The zero value is ready to use.
type Queue struct {
	n       int
	size    int // Length of the queued messages.
	prefix  [width]byte
	message [width][]byte
	dst     [width]*[32]byte

	lanes      lanes
	head, tail [width][block]byte
	pair       [width][block]byte
	scalar     hash.Hash
	sums       [width][32]byte
}

// Add queues the computation of dst = SHA-256(prefix ‖ message). The message length must be a multiple of 64, from 64
// to MaxMessage, and the message must not change before Flush. The queue flushes itself if it is full or the length
// changes.
func (q *Queue) Add(dst *[32]byte, prefix byte, message []byte) {
	if q.n > 0 && q.size != len(message) {
		q.Flush()
	}
	q.prefix[q.n], q.message[q.n], q.dst[q.n], q.size = prefix, message, dst, len(message)
	if q.n++; q.n == width {
		q.Flush()
	}
}

// AddPair is like Add for the message left ‖ right. It copies both, so they may change before Flush.
func (q *Queue) AddPair(dst *[32]byte, prefix byte, left, right *[32]byte) {
	if q.n > 0 && q.size != block {
		q.Flush()
	}
	pair := q.pair[q.n][:]
	*(*[32]byte)(pair), *(*[32]byte)(pair[32:]) = *left, *right
	q.Add(dst, prefix, pair)
}

// Flush hashes all queued messages. It reads all of them before it writes any result, so a destination may overlap a
// message that was added earlier.
func (q *Queue) Flush() {
	switch {
	case q.n == 0:
	case wide && q.n >= worthwhile(q.size):
		q.flushWide()
	case extended:
		q.flushPairs()
	default:
		q.flushScalar()
	}
	q.n = 0
}

func (q *Queue) flushScalar() {
	if q.scalar == nil {
		q.scalar = sha256.New()
	}
	for l := range q.n {
		q.scalar.Reset()
		_, _ = q.scalar.Write(q.prefix[l : l+1])
		_, _ = q.scalar.Write(q.message[l])
		q.scalar.Sum(q.sums[l][:0])
	}
	for l := range q.n {
		*q.dst[l] = q.sums[l]
	}
}

// pairWords gives the positions of the state words a to h in the layout that pair uses.
var pairWords = [8]int{3, 2, 7, 6, 1, 0, 5, 4}

var initialPair = func() (s [2][8]uint32) {
	for w, at := range pairWords {
		s[0][at], s[1][at] = initial[w], initial[w]
	}
	return s
}()

// flushPairs hashes two messages at a time. If their number is odd, it hashes the last one twice.
func (q *Queue) flushPairs() {
	// Build the first and last block of all messages before hashing any, because reading a block right after writing it
	// bytewise is slow.
	for l := range q.n {
		q.frame(l)
	}
	for a := 0; a < q.n; a += 2 {
		b := min(a+1, q.n-1)
		state := initialPair
		pair(&state, &q.head[a][0], &q.head[b][0], 1)
		if inside := q.size/block - 1; inside > 0 {
			pair(&state, &q.message[a][block-1], &q.message[b][block-1], inside)
		}
		pair(&state, &q.tail[a][0], &q.tail[b][0], 1)
		for w, at := range pairWords {
			binary.BigEndian.PutUint32(q.sums[a][4*w:], state[0][at])
			binary.BigEndian.PutUint32(q.sums[b][4*w:], state[1][at])
		}
	}
	for l := range q.n {
		*q.dst[l] = q.sums[l]
	}
}

// frame builds the first and last block of a message. The first contains the prefix, and the last contains the final
// byte and the padding.
func (q *Queue) frame(lane int) {
	m := q.message[lane]
	q.head[lane][0] = q.prefix[lane]
	copy(q.head[lane][1:], m)
	clear(q.tail[lane][:])
	q.tail[lane][0], q.tail[lane][1] = m[len(m)-1], 0x80
	binary.BigEndian.PutUint64(q.tail[lane][block-8:], uint64(1+len(m))*8)
}

// flushWide hashes the queue with AVX-512. Unused SIMD lanes repeat the last message.
func (q *Queue) flushWide() {
	l := &q.lanes
	for lane := range width {
		from := min(lane, q.n-1)
		m := q.message[from]
		l.message[lane], l.sum[lane] = &m[0], q.dst[from]
		l.first[lane], l.last[lane] = uint32(q.prefix[from])<<24, uint32(m[q.size-1])<<24|0x80<<16
	}
	sixteen(l, q.size)
}

// Package simdhash hashes many messages at once: sixteen side by side with SHA-256 and eight with Keccak-256, in
// AVX-512 registers where the processor has them. Where it has only AVX2, Keccak-256 takes four; with SHA extensions
// SHA-256 takes two. Everywhere else one goes after the other with the usual libraries. The digests are the same on
// every machine.
//
// Hashing is the larger half of dispersing a payload (docs/tiramisu.md, "Savoiardi"): every shard's chunks are hashed,
// three times the payload. They are many, independent and equally long, which is what lanes are for; one lane of
// crypto/sha256 is about ten times slower without SHA extensions, and half as fast with them. So a few waiting messages
// go without lanes: how few depends on the processor.
//
// A Queue hashes prefix ‖ message for messages of a multiple of 64 bytes and nothing else: chunks and pairs of hashes
// of core/tiramisu/savoiardi, runs of hashes of core/mempool/batch. It belongs to one goroutine. Keccak takes
// messages of any length: the transactions of core/tiramisu/payload.
package simdhash

import (
	"crypto/sha256"
	"encoding/binary"
	"hash"
)

// MaxMessage is the longest message that Add takes.
const MaxMessage = 1024

const (
	width = 16 // messages side by side
	block = 64
)

// worthwhile is the number of waiting messages of a size from which the wide path is the fastest. Measured, with SHA
// extensions the sixteen lanes take as long as 6 messages of 64 or 128 bytes one after the other, or 7 to 8 longer
// ones, and two at a time are 1.7 times as fast as that; without them the lanes take as long as 2 messages of any size.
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

// LacksGFNI says that the processor has AVX2 and no instruction for multiplications in GF(2^8): then a code with few of
// them is faster.
func LacksGFNI() bool { return halfWide && !galois }

// HasAVX512 says that the processor has AVX-512 F and BW, and that the system lets programs use them.
func HasAVX512() bool { return wide }

// initial is SHA-256's initial state.
var initial = [8]uint32{0x6a09e667, 0xbb67ae85, 0x3c6ef372, 0xa54ff53a, 0x510e527f, 0x9b05688c, 0x1f83d9ab, 0x5be0cd19}

// lanes is what sixteen works on.
type lanes struct {
	first   [width]uint32 // the prefix, in its place in the first word
	last    [width]uint32 // the last block's first word
	message [width]*byte
	sum     [width]*[32]byte
}

// Queue collects messages of one length and hashes them together. The zero value is ready.
type Queue struct {
	n       int
	size    int // of the waiting messages
	prefix  [width]byte
	message [width][]byte
	dst     [width]*[32]byte

	lanes      lanes
	head, tail [width][block]byte
	pair       [width][block]byte
	scalar     hash.Hash
	sums       [width][32]byte
}

// Add asks for dst = SHA-256(prefix ‖ message). The message, whose length is a multiple of 64 from 64 to MaxMessage,
// must not change and dst is not written before Flush, except that a full queue flushes itself.
func (q *Queue) Add(dst *[32]byte, prefix byte, message []byte) {
	if q.n > 0 && q.size != len(message) {
		q.Flush()
	}
	q.prefix[q.n], q.message[q.n], q.dst[q.n], q.size = prefix, message, dst, len(message)
	if q.n++; q.n == width {
		q.Flush()
	}
}

// AddPair is Add for the message left ‖ right, which it copies: both may change before Flush.
func (q *Queue) AddPair(dst *[32]byte, prefix byte, left, right *[32]byte) {
	if q.n > 0 && q.size != block {
		q.Flush()
	}
	pair := q.pair[q.n][:]
	*(*[32]byte)(pair), *(*[32]byte)(pair[32:]) = *left, *right
	q.Add(dst, prefix, pair)
}

// Flush hashes what waits. Destinations are written after all messages of a batch were read, so a destination may lie
// in a message that was added before it.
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

// pairWords says where the words a to h of a state stand for pair.
var pairWords = [8]int{3, 2, 7, 6, 1, 0, 5, 4}

var initialPair = func() (s [2][8]uint32) {
	for w, at := range pairWords {
		s[0][at], s[1][at] = initial[w], initial[w]
	}
	return s
}()

// flushPairs runs two messages at a time, an odd last one twice.
func (q *Queue) flushPairs() {
	for l := range q.n { // beforehand: a block that was just written byte by byte is slow to read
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

// frame makes a lane's first and last block of a message: the one that the prefix stands in, and the one with the last
// byte and the padding.
func (q *Queue) frame(lane int) {
	m := q.message[lane]
	q.head[lane][0] = q.prefix[lane]
	copy(q.head[lane][1:], m)
	clear(q.tail[lane][:])
	q.tail[lane][0], q.tail[lane][1] = m[len(m)-1], 0x80
	binary.BigEndian.PutUint64(q.tail[lane][block-8:], uint64(1+len(m))*8)
}

// flushWide runs the lanes. Those without a message repeat the last one.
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

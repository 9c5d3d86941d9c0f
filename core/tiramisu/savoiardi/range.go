package savoiardi

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
)

// RangeProof proves a range of bytes in a payload. It contains the rest of the range's first and last chunk, and a
// multiproof through the chunk trees of its first and last shard and through the shard tree. This works because the
// code is systematic, so the first k shards contain the payload in order.
type RangeProof struct {
	Head []byte       // The bytes from the start of the first chunk to the range.
	Tail []byte       // The bytes from the range to the end of its last chunk or the payload.
	Path []types.Hash // Merkle paths in the first shard, the last if it differs, and the tree of all shards.
}

// span is the position of a byte range within the shards.
type span struct {
	code        Code
	shard       int // length of a shard
	first, last int // shards, inclusive
	lo, hi      int // first chunk in the first shard, chunk after the last in the last shard
	from, to    int // bytes of the payload that those chunks cover
	start, end  int
}

func (c Code) span(size uint64, start, end uint32) (span, error) {
	if err := c.Check(); err != nil {
		return span{}, err
	}
	if size > MaxPayload || start >= end || uint64(end) > size {
		return span{}, fmt.Errorf("%w: bytes %d to %d of %d", ErrLength, start, end, size)
	}
	s := span{code: c, shard: c.ShardSize(size), start: int(start), end: int(end)}
	s.first, s.last = s.start/s.shard, (s.end-1)/s.shard
	s.lo, s.hi = s.start%s.shard/ChunkSize, (s.end-1)%s.shard/ChunkSize+1
	s.from = s.first*s.shard + s.lo*ChunkSize
	s.to = min(s.last*s.shard+min(s.hi*ChunkSize, s.shard), int(size))
	return s, nil
}

// parts returns the ranges of chunks in the first and the last shard. two is false if they are the same shard.
func (s span) parts() (first, last [2]int, two bool) {
	if s.first == s.last {
		return [2]int{s.lo, s.hi}, [2]int{}, false
	}
	return [2]int{s.lo, chunks(s.shard)}, [2]int{0, s.hi}, true
}

func (s span) pathLen() int {
	n := chunks(s.shard)
	first, last, two := s.parts()
	count := proofLen(n, first[0], first[1]) + proofLen(s.code.N, s.first, s.last+1)
	if two {
		count += proofLen(n, last[0], last[1])
	}
	return count
}

// padded returns data shard i of a payload, padded with zeros.
func padded(payload []byte, i, shard int) []byte {
	b := payload[min(i*shard, len(payload)):min((i+1)*shard, len(payload))]
	if len(b) < shard {
		b = append(append(make([]byte, 0, shard), b...), make([]byte, shard-len(b))...)
	}
	return b
}

// ProveRange proves payload[start:end] from the payload and the roots of all shards.
func (c Code) ProveRange(payload []byte, roots []types.Hash, start, end uint32) (*RangeProof, error) {
	s, err := c.span(uint64(len(payload)), start, end)
	if err != nil {
		return nil, err
	}
	if len(roots) != c.N {
		return nil, fmt.Errorf("%w: %d shard roots, want %d", ErrLength, len(roots), c.N)
	}
	var h hasher
	first, last, two := s.parts()
	path := h.tree(h.leaves(padded(payload, s.first, s.shard))).prove(nil, first[0], first[1])
	if two {
		path = h.tree(h.leaves(padded(payload, s.last, s.shard))).prove(path, last[0], last[1])
	}
	path = h.tree(roots).prove(path, s.first, s.last+1)
	return &RangeProof{Head: payload[s.from:s.start], Tail: payload[s.end:s.to], Path: path}, nil
}

// VerifyRange checks that data is the range of the payload that begins at start. It does not check that the commitment
// is a valid encoding.
func (c Code) VerifyRange(claim Claim, start uint32, data []byte, p *RangeProof) error {
	if err := claim.Check(); err != nil {
		return err
	}
	if uint64(start)+uint64(len(data)) > claim.Size {
		return fmt.Errorf("%w: %d bytes from %d of %d", ErrLength, len(data), start, claim.Size)
	}
	s, err := c.span(claim.Size, start, start+uint32(len(data)))
	if err != nil {
		return err
	}
	if len(p.Head) != s.start-s.from || len(p.Tail) != s.to-s.end || len(p.Path) != s.pathLen() {
		return fmt.Errorf("%w: head %d, tail %d, path %d", ErrLength, len(p.Head), len(p.Tail), len(p.Path))
	}
	if Commit(c, claim.Size, claim.Table, s.root(data, p)) != claim.Commitment {
		return fmt.Errorf("%w: bytes %d to %d do not match commitment %s", ErrProof, s.start, s.end, claim.Commitment)
	}
	return nil
}

// root rebuilds the Merkle root over all shards from a byte range and its proof.
func (s span) root(data []byte, p *RangeProof) types.Hash {
	covered := make([]byte, 0, (s.last+1)*s.shard-s.from)
	covered = append(append(append(covered, p.Head...), data...), p.Tail...)
	// Add the zero padding by extending the slice into its capacity, which make has zeroed.
	covered = covered[:min(s.last*s.shard+min(s.hi*ChunkSize, s.shard), (s.last+1)*s.shard)-s.from]
	var h hasher
	first, last, two := s.parts()
	n, path := chunks(s.shard), p.Path
	var roots []types.Hash
	var root types.Hash
	at := min((s.first+1)*s.shard-s.from, len(covered))
	root, path = h.join(n, first[0], h.leaves(covered[:at]), path)
	roots = append(roots, root)
	for i := s.first + 1; i < s.last; i++ {
		roots = append(roots, h.root(h.leaves(covered[at:at+s.shard])))
		at += s.shard
	}
	if two {
		root, path = h.join(n, last[0], h.leaves(covered[at:]), path)
		roots = append(roots, root)
	}
	root, _ = h.join(s.code.N, s.first, roots, path)
	return root
}

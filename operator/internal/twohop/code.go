package twohop

import (
	"bytes"
	"crypto/sha256"
	"fmt"
	"sync"

	"github.com/klauspost/reedsolomon"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
)

// These prefixes separate the leaves of the Merkle tree from its inner nodes.
const (
	leafPrefix  = 0
	innerPrefix = 1
)

// Encoding holds all pieces of one batch. It is immutable.
type Encoding struct {
	Header Header
	data   [][]byte
	levels [][]types.Hash // The Merkle tree, leaves first. Missing leaves are zero.
}

// Encode cuts an encoded batch into the pieces of a plan.
func Encode(author batch.Author, digest types.Hash, encoded []byte, p *Plan) (*Encoding, error) {
	h := Header{Author: author, Digest: digest, Size: len(encoded), Needed: p.Needed, Total: p.Total}
	size := h.PieceSize()
	all := make([]byte, size*h.Total)
	copy(all, encoded)
	e := &Encoding{Header: h, data: make([][]byte, h.Total)}
	for i := range e.data {
		e.data[i] = all[i*size:][:size:size]
	}
	if h.Total > h.Needed {
		code, err := coders.get(h.Needed, h.Total)
		if err != nil {
			return nil, err
		}
		if err := code.Encode(e.data); err != nil {
			return nil, fmt.Errorf("compute parity pieces: %w", err)
		}
	}
	e.buildTree()
	return e, nil
}

func (e *Encoding) buildTree() {
	level := make([]types.Hash, 1<<(e.Header.pathSize()/hashSize))
	for i, data := range e.data {
		level[i] = hashLeaf(data)
	}
	for len(level) > 1 {
		e.levels = append(e.levels, level)
		next := make([]types.Hash, len(level)/2)
		for i := range next {
			next[i] = hashInner(level[2*i], level[2*i+1])
		}
		level = next
	}
	e.Header.Root = level[0]
}

// Piece returns the piece with an index below Header.Total.
func (e *Encoding) Piece(index int) Piece {
	body := make([]byte, 0, e.Header.pathSize()+len(e.data[index]))
	for depth, level := range e.levels {
		body = append(body, level[index>>depth^1][:]...)
	}
	return Piece{index, append(body, e.data[index]...)}
}

// Verify reports whether p is the piece that the author committed to at its index.
func (h *Header) Verify(p Piece) bool {
	path := h.pathSize()
	if p.Index >= h.Total || len(p.Body) != path+h.PieceSize() {
		return false
	}
	sum := hashLeaf(p.Body[path:])
	for depth := range path / hashSize {
		sibling := types.Hash(p.Body[depth*hashSize:])
		if p.Index>>depth&1 == 0 {
			sum = hashInner(sum, sibling)
		} else {
			sum = hashInner(sibling, sum)
		}
	}
	return sum == h.Root
}

// restore returns the encoded batch from Needed verified pieces. If the author encoded the batch incorrectly, the
// result depends on the pieces, so the caller must compare it with the header's digest.
func (h *Header) restore(pieces map[int][]byte) ([]byte, error) {
	data := make([][]byte, h.Total)
	for i, body := range pieces {
		data[i] = body[h.pathSize():]
	}
	if h.Total > h.Needed {
		code, err := coders.get(h.Needed, h.Total)
		if err != nil {
			return nil, err
		}
		if err := code.ReconstructData(data); err != nil {
			return nil, fmt.Errorf("restore a batch from its pieces: %w", err)
		}
	}
	return bytes.Join(data[:h.Needed], nil)[:h.Size], nil
}

func hashLeaf(data []byte) (sum types.Hash) {
	h := sha256.New()
	h.Write([]byte{leafPrefix})
	h.Write(data)
	h.Sum(sum[:0])
	return sum
}

func hashInner(left, right types.Hash) types.Hash {
	node := [1 + 2*hashSize]byte{innerPrefix}
	copy(node[1:], left[:])
	copy(node[1+hashSize:], right[:])
	return sha256.Sum256(node[:])
}

// maxCoders is the number of cached erasure codes. The cache is emptied when it is full.
const maxCoders = 256

// coders caches erasure codes, because creating one inverts a matrix.
var coders = coderCache{byShape: map[[2]int]reedsolomon.Encoder{}}

// coderCache holds erasure codes by the needed and total numbers of pieces. The mutex guards the map.
type coderCache struct {
	mu      sync.Mutex
	byShape map[[2]int]reedsolomon.Encoder
}

// get returns the Reed-Solomon code for a number of pieces. It uses GF(2^8) up to 256 pieces, and GF(2^16) above.
func (c *coderCache) get(needed, total int) (reedsolomon.Encoder, error) {
	shape := [2]int{needed, total}
	c.mu.Lock()
	code := c.byShape[shape]
	c.mu.Unlock()
	if code != nil {
		return code, nil
	}
	code, err := reedsolomon.New(needed, total-needed, reedsolomon.WithMaxGoroutines(1),
		reedsolomon.WithInversionCache(false))
	if err != nil {
		return nil, fmt.Errorf("create an erasure code for %d of %d pieces: %w", needed, total, err)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.byShape) == maxCoders {
		clear(c.byShape)
	}
	c.byShape[shape] = code
	return code, nil
}

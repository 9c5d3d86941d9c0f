package savoiardi

import (
	"crypto/sha256"
	"encoding/binary"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/tiramisu/simdhash"
	"github.com/espresso-avs/espresso/core/types"
)

// Version is the version of the commitment.
const Version = 1

// Prefixes of everything that is hashed: nothing hashed for one purpose stands for another. core/mempool/batch has
// taken 0x04.
const (
	prefixLeaf       = 0x00
	prefixNode       = 0x01
	prefixCommitment = 0x02
	prefixTable      = 0x03
)

// EmptyCommitment is the commitment of the empty payload, which has no shards.
var EmptyCommitment = types.Hash(sha256.Sum256([]byte("espresso/tiramisu/empty/v1")))

// Reasons to refuse what a peer sent; every other error is this node's own.
var (
	ErrOversize    = errors.New("payload too large")
	ErrClaim       = errors.New("commitment, size and table do not fit each other")
	ErrLength      = errors.New("wrong length")
	ErrIndex       = errors.New("wrong operator index")
	ErrProof       = errors.New("bad proof")
	ErrBadEncoding = errors.New("commitment is no codeword") // the payload is empty, by rule
	ErrTooFew      = errors.New("too few shards")
)

// Claim is what a block says of its payload: the header's commitment and size, and the hash of the namespace table that
// travels with it.
type Claim struct {
	Commitment types.Hash
	Size       uint64
	Table      types.Hash
}

// Empty reports whether the claim names the empty payload.
func (c Claim) Empty() bool { return c.Size == 0 }

// Check refuses a claim that no payload can meet, before any work. The empty payload has one commitment, and nothing
// else has it.
func (c Claim) Check() error {
	if c.Size > MaxPayload {
		return fmt.Errorf("%w: %d bytes, limit %d", ErrOversize, c.Size, MaxPayload)
	}
	if (c.Size == 0) != (c.Commitment == EmptyCommitment) {
		return fmt.Errorf("%w: commitment %s with %d bytes", ErrClaim, c.Commitment, c.Size)
	}
	return nil
}

// Commit is sha256(0x02 ‖ version u8 ‖ code u8 ‖ k u32 ‖ N u32 ‖ size u64 ‖ table hash ‖ shard tree root), big-endian.
func Commit(c Code, size uint64, table, root types.Hash) types.Hash {
	var b [83]byte
	b[0], b[1], b[2] = prefixCommitment, Version, byte(c.ID())
	binary.BigEndian.PutUint32(b[3:], uint32(c.K))
	binary.BigEndian.PutUint32(b[7:], uint32(c.N))
	binary.BigEndian.PutUint64(b[11:], size)
	copy(b[19:], table[:])
	copy(b[51:], root[:])
	return sha256.Sum256(b[:])
}

// HashTable is sha256(0x03 ‖ rows), a row being id u64 ‖ end u32 ‖ count u32, big-endian.
func HashTable(table []types.Namespace) types.Hash {
	b := make([]byte, 1, 1+16*len(table))
	b[0] = prefixTable
	for _, n := range table {
		b = binary.BigEndian.AppendUint64(b, uint64(n.ID))
		b = binary.BigEndian.AppendUint32(b, n.End)
		b = binary.BigEndian.AppendUint32(b, n.Count)
	}
	return sha256.Sum256(b)
}

// hasher hashes leaves and nodes, many side by side. What it was asked for stands in its destination after flush.
type hasher struct{ queue simdhash.Queue }

// leaf asks for the hash of a chunk, which must not change before flush.
func (h *hasher) leaf(dst *types.Hash, chunk []byte) {
	h.queue.Add((*[32]byte)(dst), prefixLeaf, chunk)
}

// node asks for the hash over two nodes.
func (h *hasher) node(dst, left, right *types.Hash) {
	h.queue.AddPair((*[32]byte)(dst), prefixNode, (*[32]byte)(left), (*[32]byte)(right))
}

func (h *hasher) flush() { h.queue.Flush() }

// leaves are the leaf hashes of data, which is a multiple of 64 bytes, cut in chunks.
func (h *hasher) leaves(data []byte) []types.Hash {
	out := make([]types.Hash, chunks(len(data)))
	for i := range out {
		h.leaf(&out[i], data[i*ChunkSize:min((i+1)*ChunkSize, len(data))])
	}
	h.flush()
	return out
}

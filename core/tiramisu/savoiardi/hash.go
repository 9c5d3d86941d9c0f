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

// Domain separation prefixes for all hashes. core/mempool/batch uses 0x04.
const (
	prefixLeaf       = 0x00
	prefixNode       = 0x01
	prefixCommitment = 0x02
	prefixTable      = 0x03
)

// EmptyCommitment is the commitment of the empty payload, which has no shards.
var EmptyCommitment = types.Hash(sha256.Sum256([]byte("espresso/tiramisu/empty/v1")))

// Errors for invalid data from a peer. Any other error from this package is a local failure.
var (
	ErrOversize    = errors.New("payload too large")
	ErrClaim       = errors.New("commitment, size and table are inconsistent")
	ErrLength      = errors.New("wrong length")
	ErrIndex       = errors.New("wrong operator index")
	ErrProof       = errors.New("invalid proof")
	ErrBadEncoding = errors.New("commitment is not a valid encoding") // The payload is treated as empty.
	ErrTooFew      = errors.New("too few shards")
)

// Claim describes a block's payload: the commitment and size from the header, and the hash of the namespace table.
type Claim struct {
	Commitment types.Hash
	Size       uint64
	Table      types.Hash
}

// Empty reports whether c describes the empty payload.
func (c Claim) Empty() bool { return c.Size == 0 }

// Check rejects a commitment and size that no payload can match. The size must not exceed MaxPayload, and the
// commitment must be EmptyCommitment exactly if the size is zero.
func (c Claim) Check() error {
	if c.Size > MaxPayload {
		return fmt.Errorf("%w: %d bytes, limit %d", ErrOversize, c.Size, MaxPayload)
	}
	if (c.Size == 0) != (c.Commitment == EmptyCommitment) {
		return fmt.Errorf("%w: commitment %s with %d bytes", ErrClaim, c.Commitment, c.Size)
	}
	return nil
}

// Commit returns sha256(0x02 ‖ version u8 ‖ code u8 ‖ k u32 ‖ N u32 ‖ size u64 ‖ table hash ‖ shard tree root), with
// big-endian integers.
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

// HashTable returns sha256(0x03 ‖ rows), where each row is big-endian id u64 ‖ end u32 ‖ count u32.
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

// hasher hashes leaves and nodes in SIMD batches. The results are only guaranteed to be written after flush.
type hasher struct{ queue simdhash.Queue }

// leaf queues the hash of a chunk, which must not change before flush.
func (h *hasher) leaf(dst *types.Hash, chunk []byte) {
	h.queue.Add((*[32]byte)(dst), prefixLeaf, chunk)
}

// node queues the hash of two child nodes.
func (h *hasher) node(dst, left, right *types.Hash) {
	h.queue.AddPair((*[32]byte)(dst), prefixNode, (*[32]byte)(left), (*[32]byte)(right))
}

func (h *hasher) flush() { h.queue.Flush() }

// leaves splits data into chunks and returns their leaf hashes. The length of data must be a multiple of 64.
func (h *hasher) leaves(data []byte) []types.Hash {
	out := make([]types.Hash, chunks(len(data)))
	for i := range out {
		h.leaf(&out[i], data[i*ChunkSize:min((i+1)*ChunkSize, len(data))])
	}
	h.flush()
	return out
}

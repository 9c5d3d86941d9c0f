package savoiardi

import (
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// shareHead is the length of a share's version and index.
const shareHead = 1 + 4

// Share is one operator's part of a payload: its consecutive shards and a multiproof for their roots.
type Share struct {
	Operator types.OperatorIndex
	Data     []byte       // The concatenated shards.
	Proof    []types.Hash // Connects the shards' Merkle roots to the root over all shards.
}

// Piece is a share that has been verified against its commitment. Only Verify and VerifyHashed create one.
type Piece struct {
	commitment types.Hash
	first      int
	shard      int
	data       []byte
	roots      []types.Hash // Roots of its shards.
}

// ShareLen returns the exact length of operator i's encoded share, or 0 if it has none.
func (p *Params) ShareLen(i types.OperatorIndex, size uint64) int {
	first, count := p.Range(i)
	if count == 0 || size == 0 || size > MaxPayload {
		return 0
	}
	return shareHead + count*p.ShardSize(size) + len(types.Hash{})*proofLen(p.N, first, first+count)
}

// Append appends the canonical encoding of the share: version u8 ‖ operator u32 ‖ shards ‖ proof. It has no length
// fields, because the lengths follow from the epoch's parameters and the payload size.
func (s *Share) Append(dst []byte) []byte {
	w := types.Writer{}
	w.U8(Version)
	w.U32(uint32(s.Operator))
	dst = append(append(dst, w.Bytes()...), s.Data...)
	for i := range s.Proof {
		dst = append(dst, s.Proof[i][:]...)
	}
	return dst
}

// DecodeShare decodes operator i's share of a payload of size bytes. The length of b must equal ShareLen. The share's
// Data aliases b, so only the proof is allocated.
func (p *Params) DecodeShare(i types.OperatorIndex, size uint64, b []byte) (*Share, error) {
	if len(b) < shareHead {
		return nil, fmt.Errorf("%w: share of %d bytes", ErrLength, len(b))
	}
	r := types.NewReader(b[:shareHead])
	if v := r.U8(); v != Version {
		return nil, fmt.Errorf("%w: unsupported share version %d", types.ErrMalformed, v)
	}
	s := &Share{Operator: types.OperatorIndex(r.U32())}
	if s.Operator != i {
		return nil, fmt.Errorf("%w: share of operator %d, want %d", ErrIndex, s.Operator, i)
	}
	if want := p.ShareLen(i, size); want == 0 || len(b) != want {
		return nil, fmt.Errorf("%w: share of operator %d has %d bytes, want %d", ErrLength, i, len(b), want)
	}
	first, count := p.Range(i)
	end := shareHead + count*p.ShardSize(size)
	s.Data = b[shareHead:end:end]
	r = types.NewReader(b[end:])
	for range proofLen(p.N, first, first+count) {
		s.Proof = append(s.Proof, r.Hash())
	}
	return s, r.Finish()
}

// HashShards writes the root of each shard in data to dst, which must have one element per shard. Different parts of a
// share can be hashed in parallel.
func HashShards(dst []types.Hash, data []byte, shard int) {
	var h hasher
	count := chunks(shard)
	leaves := make([]types.Hash, len(dst)*count)
	for at := 0; at < shard; at += ChunkSize { // The hasher processes chunks of equal length in parallel.
		for i := range dst {
			h.leaf(&leaves[i*count+at/ChunkSize], data[i*shard+at:i*shard+min(at+ChunkSize, shard)])
		}
	}
	h.flush()
	h.forest(dst, leaves)
}

// Verify checks that s is operator i's share of the payload that c describes. It checks the length, the operator index
// and the Merkle proof.
func (p *Params) Verify(c Claim, i types.OperatorIndex, s *Share) (Piece, error) {
	_, count := p.Range(i)
	if err := p.checkShape(c, i, s); err != nil {
		return Piece{}, err
	}
	roots := make([]types.Hash, count)
	HashShards(roots, s.Data, p.ShardSize(c.Size))
	return p.VerifyHashed(c, i, s, roots)
}

// VerifyHashed is like Verify, for callers that have already run HashShards on s.Data. It overwrites roots.
func (p *Params) VerifyHashed(c Claim, i types.OperatorIndex, s *Share, roots []types.Hash) (Piece, error) {
	if err := p.checkShape(c, i, s); err != nil {
		return Piece{}, err
	}
	first, count := p.Range(i)
	if len(roots) != count {
		return Piece{}, fmt.Errorf("%w: %d shard roots, want %d", ErrLength, len(roots), count)
	}
	var h hasher
	proven := slices.Clone(roots)
	root, _ := h.join(p.N, first, roots, s.Proof)
	if Commit(p.Code, c.Size, c.Table, root) != c.Commitment {
		return Piece{}, fmt.Errorf("%w: the share of operator %d does not match commitment %s", ErrProof, i,
			c.Commitment)
	}
	return Piece{c.Commitment, first, p.ShardSize(c.Size), s.Data, proven}, nil
}

// checkShape performs all checks on a share that do not require hashing.
func (p *Params) checkShape(c Claim, i types.OperatorIndex, s *Share) error {
	if err := c.Check(); err != nil {
		return err
	}
	first, count := p.Range(i)
	if s.Operator != i || count == 0 {
		return fmt.Errorf("%w: share of operator %d, want %d of %d", ErrIndex, s.Operator, i, p.Operators())
	}
	if c.Empty() || len(s.Data) != count*p.ShardSize(c.Size) || len(s.Proof) != proofLen(p.N, first, first+count) {
		return fmt.Errorf("%w: %d bytes and %d hashes in the share of operator %d", ErrLength, len(s.Data),
			len(s.Proof), i)
	}
	return nil
}

// ShareOperator returns the operator index in an encoded share, without validating the rest.
func ShareOperator(b []byte) (types.OperatorIndex, error) {
	r := types.NewReader(b)
	if v := r.U8(); v != Version {
		r.Fail("unsupported share version %d", v)
	}
	i := types.OperatorIndex(r.U32())
	return i, r.Err()
}

package savoiardi

import (
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// The forms of a bad-encoding proof (see docs/internals/tiramisu.md). Both prove that the commitment covers shards that
// are not part of any valid encoding.
const (
	formColumn = 1 // k+1 shards' chunks at one offset, where decoding the first k contradicts the last.
	// formShares consists of k shards that re-encode to a different commitment. It is used if no available column is
	// inconsistent, because only the padding is wrong or there are exactly k shards.
	formShares = 2
)

// ProveBadEncoding returns a proof that a commitment is not a valid encoding. The shares must be verified and contain
// at least k shards, and their recovery must have failed with ErrBadEncoding. The encoder must be for the same
// committee, and is not modified.
func (p *Params) ProveBadEncoding(e *Encoder, c Claim, shares [][]byte) ([]byte, error) {
	held, err := p.sortShares(c, shares)
	if err != nil {
		return nil, err
	}
	col, err := p.contradiction(e, c, held)
	if err != nil {
		return nil, err
	}
	w := types.Writer{}
	w.U8(Version)
	if col == nil {
		w.U8(formShares)
		w.U32(uint32(len(held)))
		for _, s := range held {
			w.Raw(s.Append(nil))
		}
		return w.Bytes(), nil
	}
	w.U8(formColumn)
	p.writeColumn(&w, c, held, col)
	return w.Bytes(), nil
}

// sortShares decodes the shares, sorts them by operator and removes duplicates.
func (p *Params) sortShares(c Claim, shares [][]byte) ([]*Share, error) {
	held := make([]*Share, len(shares))
	for k, raw := range shares {
		i, err := ShareOperator(raw)
		if err != nil {
			return nil, err
		}
		if held[k], err = p.DecodeShare(i, c.Size, raw); err != nil {
			return nil, err
		}
	}
	slices.SortFunc(held, func(a, b *Share) int { return cmp.Compare(a.Operator, b.Operator) })
	return slices.CompactFunc(held, func(a, b *Share) bool { return a.Operator == b.Operator }), nil
}

// column identifies the chunk at the same position in several shards.
type column struct {
	chunk int
	used  []bool // Marks the k+1 shards that the proof uses.
}

// bounds returns the column's byte range within a shard.
func (col *column) bounds(shard int) (lo, hi int) {
	return col.chunk * ChunkSize, min((col.chunk+1)*ChunkSize, shard)
}

// contradiction returns a column (the chunks at one offset of all shards) in which k of the available shards decode to
// a different value than another available shard has. It returns nil if there is none.
func (p *Params) contradiction(e *Encoder, c Claim, held []*Share) (*column, error) {
	size := p.ShardSize(c.Size)
	shards, have := make([][]byte, p.N), 0
	for _, s := range held {
		first, count := p.Range(s.Operator)
		for j := range count {
			if shards[first+j] == nil {
				have++
			}
			shards[first+j] = s.Data[j*size : (j+1)*size]
		}
	}
	if have <= p.K {
		return nil, nil
	}
	for chunk := range chunks(size) {
		col := &column{chunk: chunk, used: make([]bool, p.N)}
		lo, hi := col.bounds(size)
		windows, taken := make([][]byte, p.N), 0
		for s, shard := range shards {
			if shard != nil && taken < p.K {
				windows[s], col.used[s] = shard[lo:hi:hi], true
				taken++
			}
		}
		if err := e.rs.Reconstruct(windows); err != nil {
			return nil, fmt.Errorf("decode column %d: %w", chunk, err)
		}
		for s, shard := range shards {
			if shard != nil && !bytes.Equal(windows[s], shard[lo:hi]) {
				col.used[s] = true
				return col, nil
			}
		}
	}
	return nil, nil
}

// writeColumn appends chunk u32 ‖ operator count u32, followed by each operator's index u32, its shards and its
// multiproof. A shard is encoded as 1 ‖ chunk ‖ path if the proof uses it, and as 0 ‖ root otherwise.
func (p *Params) writeColumn(w *types.Writer, c Claim, held []*Share, col *column) {
	var h hasher
	size := p.ShardSize(c.Size)
	lo, hi := col.bounds(size)
	var with []*Share
	for _, s := range held {
		first, count := p.Range(s.Operator)
		for j := first; j < first+count; j++ {
			if col.used[j] {
				with = append(with, s)
				break
			}
		}
	}
	w.U32(uint32(col.chunk))
	w.U32(uint32(len(with)))
	for _, s := range with {
		first, count := p.Range(s.Operator)
		w.U32(uint32(s.Operator))
		for j := range count {
			shard := s.Data[j*size : (j+1)*size]
			t := h.tree(h.leaves(shard))
			if !w.Option(col.used[first+j]) {
				root := t.root()
				w.Raw(root[:])
				continue
			}
			w.Raw(shard[lo:hi])
			for _, node := range t.prove(nil, col.chunk, col.chunk+1) {
				w.Raw(node[:])
			}
		}
		for k := range s.Proof {
			w.Raw(s.Proof[k][:])
		}
	}
}

// VerifyBadEncoding returns nil if proof shows that the commitment is not a valid encoding. All nodes then treat the
// payload as empty. Otherwise, it returns ErrProof or an error from DecodeShare or Verify. The encoder must be for the
// payload's committee.
func (p *Params) VerifyBadEncoding(e *Encoder, c Claim, proof []byte) error {
	if err := c.Check(); err != nil {
		return err
	}
	if c.Empty() || len(proof) < 2 || proof[0] != Version {
		return fmt.Errorf("%w: bad-encoding proof of %d bytes", ErrProof, len(proof))
	}
	switch proof[1] {
	case formColumn:
		return p.verifyColumn(e, c, proof[2:])
	case formShares:
		return p.verifyShares(e, c, proof[2:])
	default:
		return fmt.Errorf("%w: bad-encoding proof of form %d", ErrProof, proof[1])
	}
}

func (p *Params) verifyShares(e *Encoder, c Claim, b []byte) error {
	r := types.NewReader(b)
	n := r.Count(p.Operators(), shareHead)
	if err := r.Err(); err != nil {
		return err
	}
	rest := b[4:]
	recovery, err := NewRecovery(p, c)
	if err != nil {
		return err
	}
	last := -1
	for range n {
		i, err := ShareOperator(rest)
		if err != nil {
			return err
		}
		size := p.ShareLen(i, c.Size)
		if int(i) <= last || size == 0 || size > len(rest) {
			return fmt.Errorf("%w: share of operator %d in a bad-encoding proof", ErrIndex, i)
		}
		last = int(i)
		s, err := p.DecodeShare(i, c.Size, rest[:size])
		if err != nil {
			return err
		}
		piece, err := p.Verify(c, i, s)
		if err != nil {
			return err
		}
		if err := recovery.Add(piece); err != nil {
			return err
		}
		rest = rest[size:]
	}
	if len(rest) != 0 || !recovery.Ready() {
		return fmt.Errorf("%w: %d missing shards and %d trailing bytes", ErrProof, recovery.Missing(), len(rest))
	}
	if _, err = recovery.Recover(e, p.KeepNone()); errors.Is(err, ErrBadEncoding) {
		return nil
	}
	if err == nil {
		err = fmt.Errorf("%w: the shares belong to a valid encoding", ErrProof)
	}
	return err
}

func (p *Params) verifyColumn(e *Encoder, c Claim, b []byte) error {
	size := p.ShardSize(c.Size)
	r := types.NewReader(b)
	col := &column{chunk: int(r.U32())}
	n := r.Count(p.Operators(), 4)
	if err := r.Err(); err != nil {
		return err
	}
	if col.chunk >= chunks(size) {
		return fmt.Errorf("%w: column %d of %d", ErrProof, col.chunk, chunks(size))
	}
	windows, last := make([][]byte, p.N), -1
	for range n {
		i := types.OperatorIndex(r.U32())
		if _, count := p.Range(i); int(i) <= last || count == 0 {
			return fmt.Errorf("%w: operator %d in a bad-encoding proof", ErrIndex, i)
		}
		last = int(i)
		if root := p.readColumn(r, i, col, size, windows); r.Err() == nil && Commit(p.Code, c.Size, c.Table,
			root) != c.Commitment {
			return fmt.Errorf("%w: the chunks of operator %d do not match commitment %s", ErrProof, i, c.Commitment)
		}
	}
	if err := r.Finish(); err != nil {
		return err
	}
	return p.contradicts(e, windows)
}

// readColumn reads one operator's part of a proof of bad encoding, puts its chunks into windows, and returns the Merkle
// root over all shards that it implies.
func (p *Params) readColumn(r *types.Reader, i types.OperatorIndex, col *column, size int,
	windows [][]byte) types.Hash {
	var h hasher
	first, count := p.Range(i)
	lo, hi := col.bounds(size)
	n := chunks(size)
	roots := make([]types.Hash, count)
	for j := range count {
		if !r.Option() {
			roots[j] = r.Hash()
			continue
		}
		chunk := make([]byte, hi-lo)
		r.Raw(chunk)
		path := make([]types.Hash, proofLen(n, col.chunk, col.chunk+1))
		for k := range path {
			path[k] = r.Hash()
		}
		windows[first+j] = chunk
		roots[j], _ = h.join(n, col.chunk, h.leaves(chunk), path)
	}
	path := make([]types.Hash, proofLen(p.N, first, first+count))
	for k := range path {
		path[k] = r.Hash()
	}
	if r.Err() != nil {
		return types.Hash{}
	}
	root, _ := h.join(p.N, first, roots, path)
	return root
}

// contradicts checks that k+1 chunks from the same offset of different shards are inconsistent. It requires exactly
// that many, decodes from the first k, and returns nil if the result differs from the last chunk.
func (p *Params) contradicts(e *Encoder, windows [][]byte) error {
	have, last := 0, 0
	for s := range windows {
		if windows[s] != nil {
			have, last = have+1, s
		}
	}
	if have != p.K+1 {
		return fmt.Errorf("%w: %d chunks, want %d", ErrProof, have, p.K+1)
	}
	given := windows[last]
	windows[last] = nil
	if err := e.rs.Reconstruct(windows); err != nil {
		return fmt.Errorf("decode a column: %w", err)
	}
	if bytes.Equal(windows[last], given) {
		return fmt.Errorf("%w: the chunks belong to a valid encoding", ErrProof)
	}
	return nil
}

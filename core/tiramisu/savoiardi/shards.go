package savoiardi

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
)

// Shards is an encoded payload: the payload itself, the retained parity shards and the Merkle tree over all shards.
// Shares are assembled on demand, so a leader does not hold a second copy of the data. It is immutable after
// Encoder.Finish, but an Encoder reuses its embedded Shards for the next payload.
type Shards struct {
	params  *Params
	payload []byte
	shard   int // length of a shard
	keepLo  int // parity shards [keepLo, keepHi) are kept
	keepHi  int
	kept    []byte
	tail    []byte // The shard that contains the end of the payload, padded with zeros.
	tree    tree
}

// AppendShare appends the encoded share of operator i. It returns ErrIndex if that operator's shards were not kept.
func (sh *Shards) AppendShare(dst []byte, i types.OperatorIndex) ([]byte, error) {
	first, count := sh.params.Range(i)
	if count == 0 || sh.tree == nil || (first+count > sh.params.K && (max(first, sh.params.K) < sh.keepLo ||
		first+count > sh.keepHi)) {
		return dst, fmt.Errorf("%w: shards of operator %d were not kept", ErrIndex, i)
	}
	head := Share{Operator: i}
	dst = head.Append(dst)
	for s := first; s < first+count; s++ {
		dst = append(dst, sh.window(s, 0, sh.shard)...)
		if short := sh.shard - len(sh.window(s, 0, sh.shard)); short > 0 {
			dst = append(dst, make([]byte, short)...)
		}
	}
	proof := Share{Proof: sh.tree.prove(nil, first, first+count)}
	for k := range proof.Proof {
		dst = append(dst, proof.Proof[k][:]...)
	}
	return dst, nil
}

// window returns the bytes [a, b) of shard s. It returns nil for a data shard after the end of the payload, and for a
// parity shard that was not kept.
func (sh *Shards) window(s, a, b int) []byte {
	end := len(sh.payload) / sh.shard // end is the index of the shard that sh.tail holds.
	switch {
	case s < sh.params.K && s < end:
		return sh.payload[s*sh.shard+a : s*sh.shard+b]
	case s < sh.params.K && s == end:
		return sh.tail[a:b]
	case s >= sh.keepLo && s < sh.keepHi:
		return sh.kept[(s-sh.keepLo)*sh.shard+a : (s-sh.keepLo)*sh.shard+b]
	default:
		return nil
	}
}

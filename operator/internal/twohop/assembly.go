package twohop

import (
	"errors"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// ErrPiece means that a piece does not match the Merkle root in its header.
var ErrPiece = errors.New("the piece does not match the author's Merkle root")

// Assembly collects the pieces of one batch. It is safe for concurrent use.
type Assembly struct {
	Header Header
	ID     types.Hash
	opened time.Time

	// The mutex of Buffers guards these fields.
	finished    bool
	signature   *types.Signature
	certificate []byte

	mu        sync.Mutex     // Guards the fields below.
	pieces    map[int][]byte // Verified pieces by index. It is nil once they are no longer needed.
	forwarded []int          // The indexes of the pieces that this node has forwarded.
}

// Add verifies and keeps a piece, unless it is not needed. It returns true for the one piece that completes the batch.
// The only error is ErrPiece.
func (a *Assembly) Add(p Piece) (complete bool, err error) {
	a.mu.Lock()
	needed := a.needs(p.Index)
	a.mu.Unlock()
	if !needed {
		return false, nil
	}
	if !a.Header.Verify(p) {
		return false, ErrPiece
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	if !a.needs(p.Index) {
		return false, nil
	}
	a.pieces[p.Index] = p.Body
	return len(a.pieces) == a.Header.Needed, nil
}

func (a *Assembly) needs(index int) bool {
	return a.pieces != nil && len(a.pieces) < a.Header.Needed && a.pieces[index] == nil
}

// MayForward reports whether this node should forward the piece with an index, and counts it if so. It returns false
// for a piece that was already forwarded, and once limit pieces have been.
func (a *Assembly) MayForward(index, limit int) bool {
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.Header.Needed == 1 || len(a.forwarded) >= limit || slices.Contains(a.forwarded, index) {
		return false
	}
	a.forwarded = append(a.forwarded, index)
	return true
}

// Restore returns the encoded batch after Add has returned true. The caller must compare the batch with the header's
// digest. Restore returns an error if the assembly has expired.
func (a *Assembly) Restore() ([]byte, error) {
	pieces := a.discard()
	if len(pieces) < a.Header.Needed {
		return nil, errors.New("too few pieces to restore the batch")
	}
	return a.Header.restore(pieces)
}

// discard removes and returns the pieces.
func (a *Assembly) discard() map[int][]byte {
	a.mu.Lock()
	defer a.mu.Unlock()
	pieces := a.pieces
	a.pieces = nil
	return pieces
}

package market

import (
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// MaxBundle is the maximum number of transactions in a bundle.
const MaxBundle = 256

// ErrBundle is wrapped by every error for an invalid bundle.
var ErrBundle = errors.New("invalid bundle")

// Bundle is a list of transactions, usually for several rollups, that must be included in the same block or not at all.
// Each rollup's transactions stay adjacent and in order. A builder promises this, and namespace proofs for the block
// show whether it kept the promise.
type Bundle struct {
	Transactions []payload.Transaction
	Until        types.Height // Last height at which the bundle may be included, or 0 for no limit.

	hashes []types.Hash
}

// Hashes returns the transaction hashes. It caches them, so the transactions must not be modified afterward.
func (b *Bundle) Hashes() []types.Hash {
	if b.hashes == nil {
		b.hashes = payload.Hashes(b.Transactions)
	}
	return b.hashes
}

// ID returns the keccak256 hash of Until and the transaction hashes.
func (b *Bundle) ID() types.Hash {
	w := types.Writer{}
	w.U64(uint64(b.Until))
	for _, h := range b.Hashes() {
		w.Raw(h[:])
	}
	return types.Keccak(w.Bytes())
}

// Size returns the number of bytes that the bundle takes in a payload.
func (b *Bundle) Size() (size int) {
	for i := range b.Transactions {
		size += b.Transactions[i].Size()
	}
	return size
}

// Check returns ErrBundle if the bundle is empty, has too many transactions, is larger than limit bytes, or contains a
// duplicate transaction.
func (b *Bundle) Check(limit int) error {
	if n := len(b.Transactions); n == 0 || n > MaxBundle {
		return fmt.Errorf("%w: %d transactions, want 1 to %d", ErrBundle, n, MaxBundle)
	}
	if size := b.Size(); size > limit {
		return fmt.Errorf("%w: size of %d bytes exceeds the payload limit of %d", ErrBundle, size, limit)
	}
	seen := make(map[types.Hash]bool, len(b.Transactions))
	for _, h := range b.Hashes() {
		if seen[h] {
			return fmt.Errorf("%w: duplicate transaction %s", ErrBundle, h)
		}
		seen[h] = true
	}
	return nil
}

// Pack selects bundles for the block at height, in the given order, up to limit bytes. It never splits a bundle. left
// is the remaining capacity in bytes.
func Pack(bundles []*Bundle, height types.Height, limit int) (taken []*Bundle, left int) {
	rows, used := map[types.NamespaceID]bool{}, map[types.Hash]bool{}
	for _, b := range bundles {
		if b.Until != 0 && b.Until < height || b.Size() > limit || !addBundle(b, rows, used) {
			continue
		}
		limit -= b.Size()
		taken = append(taken, b)
	}
	return taken, limit
}

// addBundle records a bundle's namespaces in rows and its transactions in used. It returns false and changes nothing if
// there would be too many namespaces, or if a transaction is already used.
func addBundle(b *Bundle, rows map[types.NamespaceID]bool, used map[types.Hash]bool) bool {
	fresh := map[types.NamespaceID]bool{}
	for i, h := range b.Hashes() {
		if used[h] {
			return false
		}
		if ns := b.Transactions[i].Namespace; !rows[ns] {
			fresh[ns] = true
		}
	}
	if len(rows)+len(fresh) > types.MaxNamespaces {
		return false
	}
	for ns := range fresh {
		rows[ns] = true
	}
	for _, h := range b.Hashes() {
		used[h] = true
	}
	return true
}

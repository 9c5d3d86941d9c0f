package market

import (
	"github.com/espresso-avs/espresso/core/types"
)

// Terms holds the settings that a rollup fixes at genesis: which seller's sequencing right (the right to order the
// rollup's transactions) it follows, and how long a transaction waits for the holder of that right to order it.
type Terms struct {
	Domain    types.Domain
	Seller    types.Address
	Namespace types.NamespaceID
	// Patience is the number of blocks after which a transaction is executed even if the holder of the right has not
	// ordered it. It is at least 1.
	Patience types.Height
	Window   types.Height // A signed ordering is valid for this many blocks, up to its Until height. At least 1.
}

// OrderReader derives a rollup's transaction order from a namespace that has a sequencing right. Call Next with every
// block of the chain, in order.
//
// If the right has a holder, each block first yields the orderings that the holder signed, each at most once. It then
// yields the transactions that have waited for Patience blocks without appearing in an ordering. The holder therefore
// controls the order, but cannot delay a transaction for longer than that. Without a holder, transactions are yielded
// in chain order.
//
// The output depends only on the last Patience + Window blocks, so a reader that starts at any height agrees with all
// others after that many blocks.
type OrderReader struct {
	terms   Terms
	waiting []unorderedTx
	used    map[types.Hash]types.Height // Applied orderings, with the last height at which each is valid.
}

// unorderedTx is a transaction that the holder of the right to order its namespace has not ordered yet.
type unorderedTx struct {
	tx    []byte
	hash  types.Hash
	since types.Height
}

// NewOrderReader returns an OrderReader for a rollup with the given genesis settings.
func NewOrderReader(t Terms) *OrderReader {
	return &OrderReader{terms: t, used: map[types.Hash]types.Height{}}
}

// Next processes the namespace's transactions in the block at height h, and returns the transactions to execute. holder
// is the holder of the right to order the namespace in that block's auction period, or zero if there is none. The
// result may alias txs.
func (o *OrderReader) Next(h types.Height, holder types.Address, txs [][]byte) (out [][]byte) {
	taken := map[types.Hash]bool{}
	for _, tx := range txs {
		if !IsOrdering(tx) {
			o.waiting = append(o.waiting, unorderedTx{tx, types.Keccak(tx), h})
			continue
		}
		for _, inner := range o.applyOrdering(h, holder, tx) {
			taken[types.Keccak(inner)] = true
			out = append(out, inner)
		}
	}
	rest := o.waiting[:0]
	for _, w := range o.waiting {
		switch {
		case taken[w.hash]:
		case holder == (types.Address{}) || w.since+o.terms.Patience <= h:
			out = append(out, w.tx)
		default:
			rest = append(rest, w)
		}
	}
	clear(o.waiting[len(rest):])
	o.waiting = rest
	for id, until := range o.used {
		if until <= h {
			delete(o.used, id)
		}
	}
	return out
}

// applyOrdering returns the transactions of a signed ordering. It returns nil unless the ordering is signed by the
// holder of the right to order the namespace, is valid at height h and has not been applied before.
func (o *OrderReader) applyOrdering(h types.Height, holder types.Address, tx []byte) [][]byte {
	l, err := DecodeOrdering(tx)
	if err != nil || holder == (types.Address{}) || h > l.Until || l.Until-h >= o.terms.Window {
		return nil
	}
	digest := l.Digest(o.terms.Domain, o.terms.Seller, o.terms.Namespace)
	if _, again := o.used[digest]; again {
		return nil
	}
	if signer, err := Recover(digest, l.Signature); err != nil || signer != holder {
		return nil
	}
	o.used[digest] = l.Until
	return l.Transactions
}

package proposer

import (
	"maps"
	"slices"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// txList is a list of transactions with their hashes.
type txList struct {
	txs    []payload.Transaction
	hashes []types.Hash
	size   int // The bytes that the transactions take in a payload.
}

func (l *txList) push(tx payload.Transaction, hash types.Hash) {
	l.txs, l.hashes, l.size = append(l.txs, tx), append(l.hashes, hash), l.size+tx.Size()
}

func totalSize(txs []payload.Transaction) (sum int) {
	for _, tx := range txs {
		sum += tx.Size()
	}
	return sum
}

// packer collects the transactions of a payload, without duplicates and within the limits of the payload's format.
// Peers and clients control what it is given, so no input may make the payload invalid.
type packer struct {
	txList
	rows map[types.NamespaceID]bool
	seen map[types.Hash]bool
}

func newPacker() packer {
	return packer{rows: map[types.NamespaceID]bool{}, seen: map[types.Hash]bool{}}
}

func (p *packer) clone() packer {
	return packer{txList{slices.Clone(p.txs), slices.Clone(p.hashes), p.size}, maps.Clone(p.rows), maps.Clone(p.seen)}
}

// add appends a transaction if the payload then has at most limit bytes, and still has space for spare more
// transactions and namespaces. It reports whether the payload now contains the transaction.
func (p *packer) add(tx payload.Transaction, hash types.Hash, limit, spare int) bool {
	if !p.seen[hash] && p.size+tx.Size() <= limit && len(p.txs)+spare < payload.MaxTransactions &&
		(p.rows[tx.Namespace] || len(p.rows)+spare < types.MaxNamespaces) {
		p.rows[tx.Namespace], p.seen[hash] = true, true
		p.push(tx, hash)
	}
	return p.seen[hash]
}

// addAll calls add for each transaction. If one does not fit, it skips the later ones of the same namespace, so that
// they stay in order.
func (p *packer) addAll(txs []payload.Transaction, hashes []types.Hash, limit, spare int) {
	stopped := map[types.NamespaceID]bool{}
	for i, tx := range txs {
		if !stopped[tx.Namespace] && !p.add(tx, hashes[i], limit, spare) {
			stopped[tx.Namespace] = true
		}
	}
}

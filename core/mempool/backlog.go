package mempool

import "github.com/espresso-avs/espresso/core/types"

// maxBacklogNamespaces bounds the work of one call to BytesAhead.
const maxBacklogNamespaces = 1024

// BytesAhead returns how many pending bytes, including Overhead, a new transaction with size bytes of data would wait
// for. These are all bytes of its own namespace. Namespaces are served equally, so each other namespace adds at most
// that much again, plus the transaction. If more than 1,024 namespaces have pending transactions, all bytes count.
// Reserved transactions never count, so that they cannot lock out free ones.
func (p *Pool) BytesAhead(ns types.NamespaceID, size int) int {
	if len(p.queues) > maxBacklogNamespaces {
		return p.bytes - p.lanes.bytes
	}
	share := size + Overhead
	if own := p.queues[ns]; own != nil {
		share += own.bytes
	}
	ahead := 0
	for _, q := range p.queues {
		ahead += min(q.bytes, share)
	}
	return ahead
}

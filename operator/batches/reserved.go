package batches

import (
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/optional"
)

// lendAtLeastOne takes up to limit bytes of transactions from the mempool. The first one after the reserved ones may
// exceed that limit. If only the very first could, steady reserved traffic would keep large free transactions out.
// After the reserved transactions, it takes up to free bytes, or a third of their size if that is more.
func (ex *Exchange) lendAtLeastOne(limit, free int) (txs []payload.Transaction, hashes []types.Hash) {
	size := 0
	add := func(more []payload.Transaction, moreHashes []types.Hash) {
		txs, hashes = append(txs, more...), append(hashes, moreHashes...)
		for _, tx := range more {
			size += tx.Size()
		}
	}
	if pool, ok := ex.cfg.Pool.(optional.ReservingPool); ok {
		add(pool.LendReserved(3*limit/4, 3*batch.MaxTxs/4))
	}
	limit = min(limit, size+max(free, size/3))
	// A transaction that needs a whole batch takes the place of the reserved ones, but not twice in a row.
	space := ex.cfg.Bytes
	if ex.deferredReserved {
		space -= size
	}
	next, nextHash := ex.lendExtra(space)
	ex.lentReserved = size > 0 || ex.extraReserved
	if ex.deferredReserved = len(next) > 0 && size+next[0].Size() > ex.cfg.Bytes; ex.deferredReserved {
		ex.cfg.Pool.Reclaim(hashes)
		return next, nextHash
	}
	add(next, nextHash)
	add(ex.cfg.Pool.Lend(limit-size, batch.MaxTxs-len(txs)))
	return txs, hashes
}

// lendExtra takes the one transaction that may exceed a batch's limit. A reserved one is preferred at least every other
// time, because the share of free data would otherwise keep large reserved transactions out.
func (ex *Exchange) lendExtra(space int) (txs []payload.Transaction, hashes []types.Hash) {
	if pool, ok := ex.cfg.Pool.(optional.ReservingPool); ok && !ex.extraReserved {
		txs, hashes = pool.LendReserved(space, 1)
	}
	if ex.extraReserved = len(txs) > 0; ex.extraReserved {
		return txs, hashes
	}
	return ex.cfg.Pool.Lend(space, 1)
}

// lendReserved takes about limit bytes of reserved transactions from the mempool, and no others. If the window is full,
// it only takes so few that the batch can overtake the upload queue. More would lengthen that queue for everyone, and
// the scenario SoldOut of `make bench-reservations` would fail.
func (ex *Exchange) lendReserved(com verify.Committee, limit int) (txs []payload.Transaction, hashes []types.Hash) {
	pool, ok := ex.cfg.Pool.(optional.ReservingPool)
	if !ok {
		return nil, nil
	}
	if ex.window.IsFull() {
		txs, hashes = pool.LendReserved(min(limit, ex.budget(com).UrgentBytes()/com.N()), batch.MaxTxs)
	} else if txs, hashes = pool.LendReserved(limit, batch.MaxTxs); len(txs) == 0 {
		txs, hashes = pool.LendReserved(ex.cfg.Bytes, 1)
	}
	ex.lentReserved = len(txs) > 0
	return txs, hashes
}

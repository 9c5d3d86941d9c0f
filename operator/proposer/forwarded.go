package proposer

import (
	"maps"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// protoForward is the protocol for forwarding transactions to the leader of an upcoming view.
var protoForward = p2p.Protocol{Name: "offer",
	MaxRequest:  forwardHeader + maxForwardBytes + (forwardTxHeader-payload.PrefixSize)*maxForwardTxs,
	MaxResponse: 1, Timeout: 4 * time.Second, Concurrent: 64, PerPeer: 8, Rate: 500}

// An operator forwards its new transactions to the next leader, so that they do not have to wait for its own turn or
// for a quorum to store them in a batch. Each forward is valid for one slot (one view of one epoch and era) only, which
// prevents duplicates. The sender reserves the transactions for that slot, as it does for its own proposal. They are
// either decided in that slot's block, or become pending again once the chain has passed the slot.

// These constants limit what peers can forward to this node, and define the wire format.
const (
	maxForwardBytes   = 1 << 20 // The payload bytes in one request.
	maxForwardedBytes = 8 << 20 // The payload bytes of all requests for one view.
	maxForwardTxs     = 16_384
	maxForwardViews   = 8 // How many views ahead of the current one transactions may be forwarded.
	forwardHeader     = 1 + 8 + 8 + 8 + 4 + 4
	forwardTxHeader   = 8 + 4 // The overhead per transaction, which is 8 bytes more than in a payload.
	forwardVersion    = 1
)

// forwardedTransactions holds the transactions that other operators have forwarded, by the view that they are meant
// for. The mutex guards bySlot and closed. The changed channel holds a token if transactions have arrived.
type forwardedTransactions struct {
	mu      sync.Mutex
	bySlot  map[types.Slot]txList
	closed  types.Rank // Views up to this one have been proposed or are over.
	changed chan struct{}
}

func newForwardedTransactions() *forwardedTransactions {
	return &forwardedTransactions{bySlot: map[types.Slot]txList{}, changed: make(chan struct{}, 1)}
}

// add stores forwarded transactions for a view that this node leads. It rejects all of them, and returns false, if the
// view no longer accepts any, is too far ahead or is full.
func (f *forwardedTransactions) add(slot types.Slot, txs []payload.Transaction) bool {
	size, hashes := totalSize(txs), payload.Hashes(txs) // Hash here, so that the proposal does not have to wait for it.
	f.mu.Lock()
	defer f.mu.Unlock()
	near := slot.Epoch == f.closed.Epoch && slot.Era == f.closed.Era && slot.View > f.closed.View &&
		slot.View-f.closed.View <= maxForwardViews
	list := f.bySlot[slot]
	if !near || list.size+size > maxForwardedBytes {
		return false
	}
	f.bySlot[slot] = txList{append(list.txs, txs...), append(list.hashes, hashes...), list.size + size}
	notify(f.changed)
	return true
}

func (f *forwardedTransactions) has(slot types.Slot) bool { return f.peek(slot).size > 0 }

// peek returns the transactions that have been forwarded for a view so far. The caller must not modify them.
func (f *forwardedTransactions) peek(slot types.Slot) txList {
	f.mu.Lock()
	defer f.mu.Unlock()
	return f.bySlot[slot]
}

// take removes and returns the transactions that were forwarded for a view, and stops accepting more for it.
func (f *forwardedTransactions) take(slot types.Slot) txList {
	f.mu.Lock()
	defer f.mu.Unlock()
	list := f.bySlot[slot]
	f.closeThrough(slot.Rank())
	return list
}

// discard removes the given transactions from those that were forwarded for a view.
func (f *forwardedTransactions) discard(slot types.Slot, txs []types.Hash) {
	f.mu.Lock()
	defer f.mu.Unlock()
	list, found := f.bySlot[slot]
	if !found {
		return
	}
	drop, kept := make(map[types.Hash]bool, len(txs)), txList{}
	for _, h := range txs {
		drop[h] = true
	}
	for i, h := range list.hashes {
		if !drop[h] {
			kept.push(list.txs[i], h)
		}
	}
	f.bySlot[slot] = kept
}

// dropBelow discards the forwarded transactions for views before the current one.
func (f *forwardedTransactions) dropBelow(current types.Rank) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if current.View > 0 {
		current.View--
		f.closeThrough(current)
	}
}

// reopenSlot accepts forwarded transactions again for a view that had nothing to order.
func (f *forwardedTransactions) reopenSlot(slot types.Slot) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if f.closed == slot.Rank() && slot.View > 0 {
		f.closed.View--
	}
}

func (f *forwardedTransactions) closeThrough(through types.Rank) {
	if f.closed.Less(through) {
		f.closed = through
	}
	maps.DeleteFunc(f.bySlot, func(s types.Slot, _ txList) bool { return !f.closed.Less(s.Rank()) })
}

// encodeForward returns the body of a protoForward request.
func encodeForward(slot types.Slot, txs []payload.Transaction) []byte {
	w := types.Writer{}
	w.U8(forwardVersion)
	w.Slot(slot)
	w.U32(uint32(len(txs)))
	for _, tx := range txs {
		w.U64(uint64(tx.Namespace))
		w.Var(tx.Data)
	}
	return w.Bytes()
}

// decodeForward decodes the result of encodeForward. It returns an error for any other input.
func decodeForward(b []byte) (types.Slot, []payload.Transaction, error) {
	r := types.NewReader(b)
	if v := r.U8(); v != forwardVersion {
		r.Fail("unknown forward request version %d", v)
	}
	slot := r.Slot()
	n := r.Count(maxForwardTxs, forwardTxHeader)
	txs := make([]payload.Transaction, 0, n)
	for range n {
		txs = append(txs, payload.Transaction{Namespace: types.NamespaceID(r.U64()), Data: r.Var(maxForwardBytes)})
	}
	return slot, txs, r.Finish()
}

// serveForward handles a protoForward request. The response is one byte, which is 1 if the transactions were accepted.
func (f *forwardedTransactions) serveForward(leads func(types.Slot) bool, body []byte) ([]byte, error) {
	slot, txs, err := decodeForward(body)
	if err != nil {
		return nil, err
	}
	if !leads(slot) || !f.add(slot, txs) {
		return []byte{0}, nil
	}
	return []byte{1}, nil
}

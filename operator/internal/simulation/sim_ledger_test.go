package simulation

import (
	"bytes"
	"cmp"
	"context"
	"fmt"
	"iter"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
)

// simLedger is the chain as the first node served each block, and the fate of each transaction that users submitted.
type simLedger struct {
	blocks      []*simBlock
	tables      sync.Map // The *committee.Committee of each epoch. The builder reads it without the turn.
	submitted   map[types.Hash]*simTx
	pending     map[types.Hash]*simTx
	ordered     map[types.Hash]types.Height         // Every transaction of the chain.
	payloads    map[types.Availability]types.Height // The last height of each payload.
	references  map[blob.ID]types.Height            // The first valid height of each blob.
	junk        map[types.Hash]bool                 // The transactions of the event junk.
	orderedSize int
	onBlock     func(*simBlock) // It may be nil.
}

type simBlock struct {
	*types.Block
	at      time.Time
	payload []byte
}

func (b *simBlock) String() string {
	return fmt.Sprintf("block %d (slot %v, proposer %d, %d bytes, bought: %t)", b.Height, b.Slot,
		b.Header.Proposer, len(b.payload), b.Builder != nil)
}

func (b *simBlock) transactions() iter.Seq[payload.Transaction] {
	return payload.All(b.payload, b.Namespaces)
}

// simTx is a transaction that a user expects to be delivered.
type simTx struct {
	payload.Transaction
	kind      string
	entry     *simOperator // Nil if the transaction does not depend on one node.
	process   *simProcess  // Nil if the transaction must survive a restart of that node.
	accepted  time.Time
	delivered types.Height
	plaintext *simTx // Set for a ciphertext.
	reserved  bool   // Set if it must be delivered within simReservedLimit.
	mayRepeat bool   // Set if it was sent twice in a blob or for fair ordering. Leaders cannot see such duplicates.
}

func (l *simLedger) begin(start *operator.Start) {
	l.blocks = []*simBlock{{Block: start.Genesis, at: time.Now()}}
	l.submitted, l.pending = map[types.Hash]*simTx{}, map[types.Hash]*simTx{}
	l.ordered, l.payloads = map[types.Hash]types.Height{}, map[types.Availability]types.Height{}
	l.references, l.junk = map[blob.ID]types.Height{}, map[types.Hash]bool{}
	l.tables.Store(types.Epoch(0), start.Tables[0])
}

func (l *simLedger) height() types.Height { return types.Height(len(l.blocks) - 1) }

// Committee implements builders.Tables.
func (l *simLedger) Committee(e types.Epoch) (*committee.Committee, bool) {
	stored, _ := l.tables.Load(e)
	table, ok := stored.(*committee.Committee)
	return table, ok
}

func (l *simLedger) currentTable() *committee.Committee {
	table, _ := l.Committee(l.blocks[l.height()].Slot.Epoch)
	return table
}

// recordBlocks compares each block that a node serves with the ledger, and adds the new ones, until ctx ends.
func (s *sim) recordBlocks(ctx context.Context, o *simOperator, p *simProcess) {
	for h := min(p.view.Tip(), s.height()) + 1; ctx.Err() == nil; {
		b := &simBlock{}
		var err error
		s.withoutTurn(func() { err = p.view.Await(ctx, h) })
		if err != nil || p.stopping.Load() || p.ended {
			s.withoutTurn(func() { <-ctx.Done() })
			return
		}
		if b.Block, err = p.view.Block(ctx, h); err == nil && h > s.height() {
			s.recordTables(p.node, b.Slot.Epoch)
			s.withoutTurn(func() { b.payload, err = p.view.Payload(ctx, h) })
		}
		switch isNew := h > s.height(); {
		case isNew && err != nil:
			s.sleep(time.Second)
			continue
		case isNew:
			s.addBlock(b)
		case err == nil && b.Hash() != s.blocks[h].Hash():
			s.failf("node %d has a different block at height %d", o.index, h)
		}
		h++
	}
}

func (s *sim) recordTables(n *inspect.Node, epoch types.Epoch) {
	for e := epoch; e <= epoch+1; e++ {
		if table, ok := n.Tables.TableOrStored(e); ok {
			s.tables.Store(e, table)
		} else if _, known := s.tables.Load(e); !known {
			if table, err := n.Epochs.PlannedCommittee(e); err == nil {
				s.tables.Store(e, table)
			}
		}
	}
}

func (s *sim) addBlock(b *simBlock) {
	if b.Slot.Era > s.blocks[s.height()].Slot.Era && b.Slot.Lane != 0 {
		s.counts["fallback eras"]++
		if table, ok := s.simLedger.Committee(b.Slot.Epoch); ok && b.WithHubs() && table.Dealt() != nil {
			s.counts["fallback eras with hubs and a dealt coin"]++
		}
	}
	if _, ok := b.Overdue(); ok {
		s.counts["overdue batches"]++
	}
	if !b.Header.BeaconOutput.IsZero() {
		s.counts[simBeaconOutputs]++
	}
	s.checkRenewal(b)
	b.at = time.Now()
	s.notef("chain", "%v", b)
	s.blocks, s.orderedSize = append(s.blocks, b), s.orderedSize+len(b.payload)
	s.payloads[types.Availability{Epoch: b.Slot.Epoch, Payload: b.Header.Payload}] = b.Height
	for tx := range b.transactions() {
		s.ordered[tx.Hash()] = b.Height
		if ref, err := blob.Decode(tx.Data); err == nil && ref.Covers(&s.start.Params, b.Height) {
			s.references[ref.ID()] = cmp.Or(s.references[ref.ID()], b.Height)
		}
		if _, ok := s.submitted[tx.Hash()]; ok {
			s.deliver(tx, b.Height)
		} else if fair.IsList(tx.Data) && !s.junk[tx.Hash()] {
			s.checkFairList(tx.Data, b)
		}
	}
	if s.onBlock != nil {
		s.onBlock(b)
	}
}

// checkFairList fails if a list repeats a transaction that was delivered long before. Readers only remember lists for
// fair.Memory blocks, so on a longer chain they would deliver it again.
func (s *sim) checkFairList(list []byte, b *simBlock) {
	for _, tx := range s.submitted {
		if tx.kind == simFair && tx.delivered > 0 && tx.delivered+simRepeatBlocks < b.Height && !tx.mayRepeat &&
			bytes.Contains(list, tx.Data) {
			s.failf("a fair transaction that was delivered at height %d is ordered again at %d", tx.delivered, b.Height)
		}
	}
}

// deliver records that users received a transaction at height h.
func (s *sim) deliver(delivered payload.Transaction, h types.Height) {
	tx := s.submitted[delivered.Hash()]
	if tx == nil {
		s.failf("height %d delivers a transaction that no user submitted", h)
		return
	}
	if tx.delivered > 0 && !tx.mayRepeat {
		s.failf("%v was delivered twice, by %v and by %v", tx, s.blocks[tx.delivered], s.blocks[h])
	}
	if tx.delivered = h; !tx.accepted.IsZero() && time.Since(tx.accepted) > simSlowTransaction {
		s.notef("delivered", "%v", tx)
	}
	delete(s.pending, delivered.Hash())
	s.counts[tx.kind+" transactions"]++
	if time.Since(tx.accepted) > simDeliveryLimit && !tx.accepted.IsZero() {
		s.counts["transactions delayed by faults"]++
	}
	if tx.plaintext != nil { // Readers drop a ciphertext that has missed its epochs.
		scope := encrypted.Scope{Separator: s.start.Domain.Separator(), Namespace: tx.Namespace}
		if _, err := encrypted.Identify(scope, s.start.Params.EpochOf(h), tx.Data); err == nil {
			s.accept(tx.plaintext)
		}
	}
}

// accept starts the time within which a transaction must be delivered.
func (l *simLedger) accept(tx *simTx) {
	if tx.accepted = time.Now(); tx.delivered == 0 {
		l.pending[tx.Hash()] = tx
	}
}

func (tx *simTx) String() string {
	hash := tx.Hash()
	text := fmt.Sprintf("the %s transaction %x of %d bytes in namespace %d that was accepted %.0f s ago", tx.kind,
		hash[:4], len(tx.Data), tx.Namespace, time.Since(tx.accepted).Seconds())
	if tx.entry != nil {
		text += fmt.Sprint(" by node ", tx.entry.index)
	}
	return text
}

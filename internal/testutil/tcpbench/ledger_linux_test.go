package tcpbench

import (
	"context"
	"crypto/rand"
	"encoding/binary"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

const rollupNamespace = 42

// load is a rate of transactions per second, and their size. The operators get them in turn.
type load struct{ rate, bytes int }

var lightLoad = load{3, 200}

// transaction is a submitted transaction. Its first eight bytes are its index in the ledger.
type transaction struct {
	data      []byte
	entry     int
	responses []string  // The entry operator's response to each submission.
	accepted  time.Time // Zero unless the entry operator has accepted it.
	final     time.Time // When the entry operator delivered it.
	delivered []int     // How often each operator has delivered it.
}

// ledger submits transactions to a network, and records what every operator delivers.
type ledger struct {
	network *network

	mu           sync.Mutex // Guards the fields below.
	load         load
	submitting   int // The number of submissions without a response.
	transactions []*transaction
	blocks       map[uint64]string // The hash and the transactions at each height, as first delivered.
	heights      []uint64
	votes        []types.Rank // Each operator's latest vote in a certificate that another operator has delivered.
	violations   []string
}

// startLedger follows every operator until the test ends. There is no load at first.
func startLedger(t *testing.T, n *network) *ledger {
	t.Helper()
	l := &ledger{network: n, blocks: map[uint64]string{}, heights: make([]uint64, len(n.sites)),
		votes: make([]types.Rank, len(n.sites))}
	siteOf := map[uint32]int{}
	for _, s := range n.sites {
		status, err := s.client.Status(t.Context())
		must(t, err)
		if status.Upgrade.Protocol != types.ProtocolElected {
			t.Fatalf("the chain runs protocol %d, want %d", status.Upgrade.Protocol, types.ProtocolElected)
		}
		siteOf[uint32(status.Index)] = s.index
	}
	for _, s := range n.sites {
		go s.client.Watch(t.Context(), 1, rollupNamespace, func(b *schema.StreamedNamespace) error {
			l.record(s.index, b, siteOf)
			return nil
		})
	}
	go l.submitAll(t.Context())
	return l
}

func (l *ledger) locked(f func()) {
	l.mu.Lock()
	defer l.mu.Unlock()
	f()
}

func (l *ledger) setLoad(to load) { l.locked(func() { l.load = to }) }

func (l *ledger) submitAll(ctx context.Context) {
	for ctx.Err() == nil {
		gap := 50 * time.Millisecond
		l.locked(func() {
			if l.load.rate == 0 {
				return
			}
			id, operators := len(l.transactions), len(l.heights)
			tx := &transaction{data: make([]byte, l.load.bytes), entry: id % operators,
				delivered: make([]int, operators)}
			_, _ = rand.Read(tx.data)
			binary.BigEndian.PutUint64(tx.data, uint64(id))
			l.transactions, gap = append(l.transactions, tx), time.Second/time.Duration(l.load.rate)
			l.submitting++
			go l.submit(ctx, tx)
		})
		time.Sleep(gap)
	}
}

// submit sends a transaction once. The caller must have counted it in l.submitting.
func (l *ledger) submit(ctx context.Context, tx *transaction) {
	response, err := post(ctx, l.network.sites[tx.entry].api+"/v0/submit/submit", submission(rollupNamespace, tx.data))
	l.locked(func() {
		tx.responses = append(tx.responses, fmt.Sprintf("%d %.200s %v", response.status, response.body, err))
		if l.submitting--; err == nil && response.status == 200 && tx.accepted.IsZero() {
			tx.accepted = time.Now()
		}
	})
}

// record notes a block that an operator has delivered.
func (l *ledger) record(operator int, b *schema.StreamedNamespace, siteOf map[uint32]int) {
	l.mu.Lock()
	defer l.mu.Unlock()
	finality := &b.Proof.Finality
	content := fmt.Sprint(finality.Hash, b.Hashes)
	if first, ok := l.blocks[b.Height]; ok && first != content {
		l.violations = append(l.violations, fmt.Sprintf("operator %d disagrees at height %d", operator, b.Height))
	}
	l.blocks[b.Height], l.heights[operator] = content, b.Height
	for _, delivered := range b.Transactions {
		id := binary.BigEndian.Uint64(delivered.Payload)
		tx := l.transactions[id]
		if tx.delivered[operator]++; tx.delivered[operator] > 1 || !slices.Equal(tx.data, delivered.Payload) {
			l.violations = append(l.violations,
				fmt.Sprintf("operator %d repeats or changes transaction %d at height %d", operator, id, b.Height))
		} else if operator == tx.entry {
			tx.final = time.Now()
		}
	}
	certificate := &finality.Checkpoint.Certificate
	rank := types.Rank{Epoch: certificate.Slot.Epoch, Era: certificate.Slot.Era, View: certificate.Slot.View}
	for _, signer := range certificate.Signers {
		if i := siteOf[signer]; i != operator && l.votes[i].Less(rank) {
			l.votes[i] = rank
		}
	}
}

// votedAfter reports whether another operator has delivered a certificate with this operator's vote for a later view.
func (l *ledger) votedAfter(operator int, view types.Rank) (voted bool) {
	l.locked(func() { voted = view.Less(l.votes[operator]) })
	return voted
}

// lag returns by how many blocks an operator is behind the most advanced one.
func (l *ledger) lag(operator int) (blocks uint64) {
	l.locked(func() { blocks = slices.Max(l.heights) - l.heights[operator] })
	return blocks
}

// pending returns the accepted transactions that some operator has not delivered.
func (l *ledger) pending() (txs []*transaction) {
	l.locked(func() {
		for _, tx := range l.transactions {
			if !tx.accepted.IsZero() && slices.Contains(tx.delivered, 0) {
				txs = append(txs, tx)
			}
		}
	})
	return txs
}

// resubmit sends transactions again, as a client does that has waited too long.
func (l *ledger) resubmit(ctx context.Context, txs []*transaction) {
	for _, tx := range txs {
		l.locked(func() { l.submitting++ })
		l.submit(ctx, tx)
	}
}

// latencies returns how long the transactions that were accepted after start took to become final, in rising order.
func (l *ledger) latencies(start time.Time) (took []time.Duration) {
	l.locked(func() {
		for _, tx := range l.transactions {
			if tx.accepted.After(start) && !tx.final.IsZero() {
				took = append(took, tx.final.Sub(tx.accepted))
			}
		}
	})
	slices.Sort(took)
	return took
}

// verify stops the load, and checks that all operators deliver the same blocks, and each accepted transaction once.
func (l *ledger) verify(t *testing.T) {
	t.Helper()
	l.setLoad(load{})
	var tip uint64
	l.locked(func() { tip = slices.Max(l.heights) })
	if !await(recoveryLimit, func() (done bool) {
		l.locked(func() { done = l.submitting == 0 && slices.Min(l.heights) > tip })
		return done && len(l.pending()) == 0
	}) {
		lost := l.pending()
		l.locked(func() {
			t.Errorf("%d accepted transactions are lost, and the operators are at the heights %v", len(lost), l.heights)
			for _, tx := range lost {
				t.Logf("operator %d responded %q, and the deliveries are %v", tx.entry, tx.responses, tx.delivered)
				tx.accepted = time.Time{} // Later scenarios must not fail because of it.
			}
		})
	}
	l.locked(func() {
		for _, violation := range l.violations {
			t.Error(violation)
		}
		l.violations = nil
	})
}

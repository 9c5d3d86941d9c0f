package proposer

import (
	"context"
	"encoding/binary"
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/batches"
	"github.com/espresso-avs/espresso/operator/builders"
)

const (
	spaceLimit                               = 8000
	nsCertified, nsPaid, nsDuty, nsForwarded = 1, 2, 3, 4
)

// sized returns count different transactions that each take size bytes of a payload.
func sized(ns types.NamespaceID, count, size int) (txs []payload.Transaction) {
	for i := range count {
		data := make([]byte, size-payload.PrefixSize)
		binary.BigEndian.PutUint32(data, uint32(i))
		txs = append(txs, payload.Transaction{Namespace: ns, Data: data})
	}
	return txs
}

// certifiedQueue is the certified transactions of one author.
type certifiedQueue struct {
	noBatches
	txs []payload.Transaction
}

func (q certifiedQueue) Bytes() int { return totalSize(q.txs) }

func (q certifiedQueue) ProposeIn(_ types.View, _ []types.Hash, limit int) (*batches.Resolved, []types.Hash, error) {
	txs := q.txs
	for totalSize(txs) > limit {
		txs = txs[:len(txs)-1]
	}
	if len(txs) == 0 {
		return nil, nil, nil
	}
	data, table, hashes, err := payload.BuildHashed(txs, payload.Hashes(txs), limit)
	return &batches.Resolved{Data: data, Table: table, Txs: hashes, Refs: []batch.Ref{{}}}, nil, err
}

// greedyBuilder buys as many of its transactions as fit.
type greedyBuilder struct {
	txs        []payload.Transaction
	bundleSize int // The number of transactions in each bundle, if it is more than one.
	sales      int
	listed     []payload.Transaction
}

func (g *greedyBuilder) SellSpace(_ context.Context, s *builders.Space) (sold []builders.SoldBundle) {
	g.sales, g.listed = g.sales+1, slices.Clone(s.Pending)
	room := s.Room
	for txs := range slices.Chunk(g.txs, max(1, g.bundleSize)) {
		if room -= totalSize(txs); room >= 0 {
			sold = append(sold, builders.SoldBundle{Transactions: txs, Hashes: payload.Hashes(txs)})
		}
	}
	return sold
}

func testSpaceComposer(certified []payload.Transaction, seller Seller, slow bool) *payloadComposer {
	c := composerWith(certifiedQueue{txs: certified}, nil)
	c.limit, c.largest, c.seller = spaceLimit, spaceLimit/2, seller
	c.shareLimit = func() (int, bool) { return spaceLimit, slow }
	return c
}

// composeView returns the payload of a view, and its bytes in each namespace.
func composeView(t *testing.T, c *payloadComposer, view types.View) (*Payload, map[types.NamespaceID]int) {
	t.Helper()
	p, _, err := c.Compose(t.Context(), &hotshot.BuildPayload{Slot: types.Slot{View: view}})
	if err != nil || p == nil {
		t.Fatalf("got %v, %v", p, err)
	}
	sizes := map[types.NamespaceID]int{}
	for tx := range payload.All(p.data, p.table) {
		sizes[tx.Namespace] += tx.Size()
	}
	return p, sizes
}

// Whatever a builder buys, a payload only omits a certified transaction if it is full, as Rule R7(c) requires.
func TestSpaceComposerKeepsFreeHalfAndFillsUnsoldSpace(t *testing.T) {
	for _, c := range []struct{ certified, offered, wantFree, wantPaid int }{
		{100, 100, 40, 40},
		{100, 5, 75, 5},
		{100, 0, 80, 0},
		{3, 100, 3, 77},
		{30, 10, 30, 10},
	} {
		builder := &greedyBuilder{txs: sized(nsPaid, c.offered, 100)}
		_, got := composeView(t, testSpaceComposer(sized(nsCertified, c.certified, 100), builder, false), 2)
		if got[nsCertified] != 100*c.wantFree || got[nsPaid] != 100*c.wantPaid ||
			len(builder.listed) != min(c.certified, 40) {
			t.Errorf("%+v: got the sizes %v, and %d listed transactions", c, got, len(builder.listed))
		}
	}
}

func TestSpaceComposerMakesUpForABoughtPayload(t *testing.T) {
	c := testSpaceComposer(sized(nsCertified, 100, 100), &greedyBuilder{txs: sized(nsPaid, 100, 100)}, false)
	parent := hotshot.Store{Hash: types.Hash{1}, Block: &types.Block{}}
	parent.Block.Header.FeeGwei = 1
	p, _, err := c.Compose(t.Context(),
		&hotshot.BuildPayload{Slot: types.Slot{View: 5}, Parent: parent.Hash, Undecided: []hotshot.Store{parent}})
	if err != nil || len(p.table) != 1 || p.table[0].ID != nsCertified {
		t.Errorf("want a payload with only certified transactions: %v", err)
	}
}

func TestSpaceComposerIncludesTransactionLargerThanFreePart(t *testing.T) {
	c := testSpaceComposer(sized(nsCertified, 1, spaceLimit*3/4), &greedyBuilder{txs: sized(nsPaid, 100, 100)}, false)
	c.largest = spaceLimit * 3 / 4
	for view := range types.View(len(priorities)) {
		if _, got := composeView(t, c, view+2); got[nsCertified] > 0 {
			return
		}
	}
	t.Error("paid data kept a large certified transaction out of every block")
}

func TestSpaceComposerSellsOnlyInBuildersTurnOnSlowLinks(t *testing.T) {
	c := testSpaceComposer(sized(nsCertified, 10, 100), &greedyBuilder{txs: sized(nsPaid, 1, 100)}, true)
	for view := types.View(1); view <= 8; view++ {
		p, got := composeView(t, c, view)
		if turn := view%4 == 0; got[nsCertified] != 1000 || turn != (got[nsPaid] > 0) || turn == (len(p.refs) > 0) {
			t.Errorf("view %d has the sizes %v and %d references", view, got, len(p.refs))
		}
	}
}

func TestSpaceComposerSellsLessWhileBatchesFillTheLinks(t *testing.T) {
	for certified, want := range map[int]int{90: 4500, 91: 1500} {
		c := testSpaceComposer(sized(nsCertified, certified, 100), &greedyBuilder{txs: sized(nsPaid, 100, 100)}, true)
		c.shareLimit = func() (int, bool) { return 6000, true }
		if _, got := composeView(t, c, 4); got[nsPaid] != want || got[nsCertified] != want/3 {
			t.Errorf("with %d certified transactions, got the sizes %v, want %d paid bytes", certified, got, want)
		}
		c.batches = certifiedQueue{txs: sized(nsCertified, 200, 100)}
		if _, got := composeView(t, c, 4); got[nsPaid] != want {
			t.Errorf("the second payload of the view has %d of %d paid bytes", got[nsPaid], want)
		}
	}
}

func TestSpaceComposerChargesOnceIfViewIsComposedTwice(t *testing.T) {
	builder := &greedyBuilder{txs: sized(nsPaid, 1, 100)}
	c := testSpaceComposer(nil, builder, false)
	composeView(t, c, 2)
	if _, got := composeView(t, c, 2); builder.sales != 1 || got[nsPaid] != 100 {
		t.Errorf("there were %d sales, and the second payload has the sizes %v", builder.sales, got)
	}
}

// Batches that arrive between two payloads of a view must not displace the bundles that are already paid for.
func TestSpaceComposerKeepsPaidBundlesIfBatchesArrive(t *testing.T) {
	for _, slow := range []bool{false, true} {
		c := testSpaceComposer(nil, &greedyBuilder{txs: sized(nsPaid, 70, 100)}, slow)
		composeView(t, c, 2)
		c.batches = certifiedQueue{txs: sized(nsCertified, 100, 100)}
		if _, got := composeView(t, c, 2); got[nsPaid] != 7000 || got[nsCertified] != 1000 {
			t.Errorf("slow links %t: the second payload has the sizes %v", slow, got)
		}
	}
}

// A view is composed again if its parent changes. The builder has paid by then, whatever else has changed.
func TestSpaceComposerKeepsPaidBundlesInSecondPayload(t *testing.T) {
	paid := sized(nsPaid, 80, 100)
	for name, change := range map[string]func(*payloadComposer){
		"a slower uplink":         func(c *payloadComposer) { c.shareLimit = func() (int, bool) { return 7000, true } },
		"a new duty":              func(c *payloadComposer) { c.duties.add(types.Address{1}, sized(nsDuty, 1, 100)) },
		"a duty that is sold":     func(c *payloadComposer) { c.duties.add(types.Address{1}, paid[:1]) },
		"a later view is reached": func(c *payloadComposer) { c.past.noteReached(types.Slot{View: 3}.Rank()) },
	} {
		builder := &greedyBuilder{txs: paid, bundleSize: 2}
		c := testSpaceComposer(nil, builder, false)
		composeView(t, c, 2)
		change(c)
		p, _, err := c.Compose(t.Context(), &hotshot.BuildPayload{Slot: types.Slot{View: 2}})
		if err != nil || p == nil || builder.sales != 1 || !slices.Equal(p.txs, payload.Hashes(paid)) {
			t.Errorf("with %s, the payload is not what was sold, after %d sales: %v", name, builder.sales, err)
		}
	}
}

func TestSpaceComposerPutsDutiesFirstAndSharesTheirSpaceFairly(t *testing.T) {
	for _, seller := range []Seller{nil, &greedyBuilder{txs: sized(nsDuty, 100, 100)}} {
		c := testSpaceComposer(sized(nsCertified, 100, 100), seller, false)
		honest := sized(nsDuty, 1, 50)
		c.duties.add(types.Address{1}, sized(9, 1000, 100))
		c.duties.add(types.Address{2}, honest)
		p, got := composeView(t, c, 2)
		txs := slices.Collect(payload.All(p.data, p.table))
		first := slices.IndexFunc(txs, func(tx payload.Transaction) bool { return tx.Namespace == nsDuty })
		if first < 0 || txs[first].Hash() != honest[0].Hash() || got[9] > spaceLimit/8 ||
			got[nsCertified] < spaceLimit/2 {
			t.Errorf("the duty transaction is not first, or a flood of duties took too much: %v", got)
		}
	}
}

func TestDutyQueuesLimitEachOperatorAndExpire(t *testing.T) {
	now := time.Now()
	q := newDutyQueues(func() time.Time { return now })
	q.add(types.Address{1}, sized(nsDuty, 20, 64<<10))
	q.add(types.Address{1}, sized(nsDuty, 1, 64<<10))
	if got := len(q.pending()); got != 7 || q.bytes > maxOperatorDuties {
		t.Errorf("%d transactions with %d bytes are held, want 7", got, q.bytes)
	}
	if now = now.Add(dutyLifetime); len(q.pending()) > 0 || q.bytes != 0 {
		t.Errorf("%d bytes are held after they have expired", q.bytes)
	}
}

func TestDutyQueuesPutKeysBeforeAFloodOfLists(t *testing.T) {
	q := newDutyQueues(time.Now)
	var lists []payload.Transaction
	for salt := range uint64(maxOperatorDuties >> 10) {
		lists = append(lists, payload.Transaction{Namespace: 9, Data: (&fair.List{}).Encode(salt)})
	}
	keys := sized(nsDuty, 2, 3000)
	q.add(types.Address{1}, lists)
	q.add(types.Address{1}, keys)
	got, size := q.pending(), 0
	for _, d := range got {
		size += d.cost()
	}
	if got[0].hash != keys[0].Hash() || got[1].hash != keys[1].Hash() || got[2].hash != lists[0].Hash() ||
		size != q.bytes || size > maxOperatorDuties {
		t.Errorf("the keys are not first, or %d bytes are held and %d are counted", size, q.bytes)
	}
}

package simulation

import (
	"context"
	"encoding/binary"
	"net"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/crypto"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client/bundles"
	"github.com/espresso-avs/espresso/client/vouchers"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/builders"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

const (
	wanBuilderURL = "http://builder.test"
	// The spam of the harness uses the namespaces below 8.
	nsPreconfer, nsWhale, nsPatient, nsDuty = 101, 102, 103, 104
	// A preconfirmation is in time if it is included at most this many blocks after its grace period.
	preconfirmationGrace, preconfirmationLag = 2 * time.Second, 32
)

// wanPrices holds each operator's price in gwei per KiB. With the builder's margin, the cheapest needs a bid of 10.
var wanPrices = []int{90, 45, 9, 180}

// Unpaid spam is submitted at twice the chain's capacity or more. A preconfer must still get its messages included in
// time by paying, duty transactions must be included without paying, and a payer that buys all the space it can must
// leave half of the capacity to the spam. A payer that can wait must pay the lowest operator's price.
func TestWideAreaFeesUnderSpam(t *testing.T) {
	testsize.FullOnly(t)
	t.Parallel()
	const smallBlocks = "mbit=200,kB=1300,tx=2000,payload.max_bytes=65536,payload.max_transaction=32000"
	scenarios := []struct {
		name, settings string
		blockBytes     int // The size of a full block, or 0 if the uplinks limit the throughput.
	}{
		{"FullBlocks", smallBlocks, 64 << 10},
		{"FullBlocksWithoutTwoHops", smallBlocks + ",protocol=2", 64 << 10},
		{"SlowUplinks", "mbit=50,slow=3,slowmbit=10,p2p.uplink_mbit=10,kB=2600", 0},
	}
	for _, s := range scenarios[:testsize.Choose(len(scenarios), 2)] {
		t.Run(s.name, func(t *testing.T) {
			settings := "n=4,builders.patience=250ms,builders.urls=[" + strconv.Quote(wanBuilderURL) + "]," +
				"builders.price_per_kib_gwei=" + strconv.Itoa(wanPrices[0]) + "," + s.settings
			runWANWith(t, settings, func(w *wan, i int, deps *operator.Dependencies) {
				deps.Escrow, deps.Vouchers = operatortest.BuilderAccount{}, operatortest.RichPayers{}
				inspect.HooksOf(deps).Builders = w.toBuilder(i)
				if s.blockBytes > 0 {
					deps.Start.Params.MaxPayload = uint64(4 * s.blockBytes)
				}
				// This node's configuration is complete, so the setting applies to the next one.
				w.setup.config["builders.price_per_kib_gwei"] = strconv.Itoa(wanPrices[(i+1)%len(wanPrices)])
			}, func(t *testing.T, w *wan) {
				m := w.startMarket()
				w.play("for=3")
				m.checkCongestion(s.blockBytes)
				if t.Failed() {
					return
				}
				m.checkLowestPrice()
				m.checkPayments()
				if era := w.status(0).Rank.Era; era != 0 {
					t.Errorf("the network is in era %d, so a fallback era began", era)
				}
			})
		})
	}
}

// wanMarket is a builder on the machine of node 0, and the bundles that were submitted to it.
type wanMarket struct {
	*wan
	builder *builders.Builder
	payer   *vouchers.Payer // The builder's.

	mu      sync.Mutex // Guards the fields below.
	serial  uint64
	sent    map[types.Hash]time.Time // When each measured transaction was submitted.
	bundles []types.Hash
}

// toBuilder returns a transport from the machine of node i to the builder.
func (w *wan) toBuilder(i int) http.RoundTripper {
	return &http.Transport{DialContext: func(ctx context.Context, _, _ string) (net.Conn, error) {
		return w.hosts[i].Dial(ctx, w.hosts[0].Addr().String()+":8800")
	}}
}

// newBuilder returns a builder that takes paid bundles, and its account.
func (w *wan) newBuilder(url string, tables builders.Tables) (*builders.Builder, *vouchers.Payer) {
	dir := filepath.Join(os.Getenv(operatortest.DirVariable), "builder")
	payer, err := vouchers.OpenPayer(dir, operatortest.RichPayers{}.Contract(), operatortest.BuilderAccount{})
	w.must(err)
	payee, err := vouchers.OpenPayee(vouchers.PayeeConfig{Dir: dir, Self: operatortest.BuilderAccount{}.Address(),
		Deposits: operatortest.RichPayers{}, Now: time.Now})
	w.must(err)
	return builders.NewBuilder(builders.BuilderConfig{URL: url, Domain: w.start.Domain, Tables: tables,
		Account: operatortest.BuilderAccount{}, MaxBytes: 1 << 20, Pool: mempool.DefaultLimits(), Bundles: 1000,
		Now: time.Now, Payments: &builders.Payments{Payer: payer, Payee: payee, MarginPercent: 10}}), payer
}

func (w *wan) startMarket() *wanMarket {
	b, payer := w.newBuilder(wanBuilderURL, w)
	listener, err := w.hosts[0].Listen(w.hosts[0].Addr().String() + ":8800")
	w.must(err)
	ctx := w.t.Context()
	go func() { w.must(builders.NewServer(b, listener, zerolog.Nop()).Run(ctx)) }()
	go func() {
		for h := types.Height(1); w.nodes[0].Progress.AwaitIndexed(ctx, h) == nil; h++ {
			block, txs := w.transactionsAt(h)
			b.NoteDecided(&block.Words)
			w.must(b.NoteTransactions(&block.Words, payload.Hashes(txs)))
		}
	}()
	return &wanMarket{wan: w, builder: b, payer: payer, sent: map[types.Hash]time.Time{}}
}

func (w *wan) transactionsAt(h types.Height) (b *types.Block, txs []payload.Transaction) {
	b, err := w.nodes[0].Disk.BlockAt(h)
	w.must(err)
	data, err := w.nodes[0].Data.Retrieve(w.t.Context(), b)
	w.must(err)
	for tx := range payload.All(data.Payload, data.Namespaces) {
		txs = append(txs, tx)
	}
	return b, txs
}

// submitter returns the client of a new account on the machine of node 0.
func (m *wanMarket) submitter(ns byte) *bundles.Client {
	key, err := crypto.ToECDSA(append(make([]byte, 31), ns))
	m.must(err)
	payer, err := vouchers.OpenPayer(filepath.Join(os.Getenv(operatortest.DirVariable), "payer", strconv.Itoa(int(ns))),
		operatortest.RichPayers{}.Contract(), vouchers.Key(key))
	m.must(err)
	c, err := bundles.New(bundles.Config{URL: wanBuilderURL, Payer: payer,
		HTTP: &http.Client{Transport: m.toBuilder(0)}})
	m.must(err)
	return c
}

// transaction returns a new transaction that takes size bytes of a payload, and records the time if it is measured.
func (m *wanMarket) transaction(ns types.NamespaceID, size int) payload.Transaction {
	m.mu.Lock()
	defer m.mu.Unlock()
	m.serial++
	tx := payload.Transaction{Namespace: ns, Data: make([]byte, size-payload.PrefixSize)}
	binary.BigEndian.PutUint64(tx.Data, m.serial)
	if ns == nsPreconfer || ns == nsDuty {
		m.sent[tx.Hash()] = time.Now()
	}
	return tx
}

func (m *wanMarket) bid(c *bundles.Client, tx payload.Transaction, bid bundles.Bid) types.Hash {
	id, err := c.Submit(m.t.Context(), []payload.Transaction{tx}, bid)
	m.must(err)
	m.mu.Lock()
	defer m.mu.Unlock()
	m.bundles = append(m.bundles, id)
	return id
}

// checkCongestion adds a preconfer, duty transactions and a payer that bids for more than all space to the spam.
func (m *wanMarket) checkCongestion(blockBytes int) {
	preconfer, whale, end := m.submitter(nsPreconfer), m.submitter(nsWhale), time.Now().Add(4*time.Second)
	var senders sync.WaitGroup
	for interval, send := range map[time.Duration]func(){
		200 * time.Millisecond: func() {
			m.bid(preconfer, m.transaction(nsPreconfer, 400), bundles.Bid{GweiPerKiB: 400})
		},
		300 * time.Millisecond: func() { m.must(m.nodes[3].Proposer.SubmitDuty(m.transaction(nsDuty, 200))) },
		time.Millisecond: func() {
			m.bid(whale, m.transaction(nsWhale, 15_000), bundles.Bid{GweiPerKiB: 300, Blocks: 16})
		},
	} {
		senders.Go(func() {
			for ; time.Now().Before(end); time.Sleep(interval) {
				send()
			}
		})
	}
	first := m.nodes[0].Progress.IndexedHeight()
	if r := m.play("for=7"); r.Throughput > m.setup.offeredKB/2 {
		m.t.Errorf("the chain orders %.0f kB/s, so the spam is less than twice its capacity", r.Throughput)
	}
	senders.Wait()
	for began := time.Now(); !m.areMeasuredFinal() && time.Since(began) < 20*time.Second; {
		m.play("for=1")
	}
	m.play("for=1") // A transaction is indexed before its block's height is.
	m.checkBlocks(first+1, m.nodes[0].Progress.IndexedHeight(), blockBytes)
}

func (m *wanMarket) areMeasuredFinal() bool {
	for hash := range m.sent {
		if _, err := m.nodes[0].Disk.Transaction(hash); err != nil {
			return false
		}
	}
	return true
}

func (m *wanMarket) checkBlocks(first, last types.Height, blockBytes int) {
	var times []time.Time
	slowest, total := map[types.NamespaceID]time.Duration{}, map[types.NamespaceID]int{}
	for h := first; h <= last; h++ {
		b, txs := m.transactionsAt(h)
		times = append(times, time.UnixMilli(int64(b.Header.TimestampMs)))
		paid := 0
		for _, tx := range txs {
			if total[tx.Namespace] += tx.Size(); tx.Namespace == nsPreconfer || tx.Namespace == nsWhale {
				paid += tx.Size()
			}
			if at, measured := m.sent[tx.Hash()]; measured {
				delete(m.sent, tx.Hash())
				slowest[tx.Namespace] = max(slowest[tx.Namespace], times[len(times)-1].Sub(at))
				if i := len(times) - 1 - preconfirmationLag; i >= 0 && times[i].After(at.Add(preconfirmationGrace)) {
					m.t.Errorf("a transaction of namespace %d was included too late, in block %d", tx.Namespace, h)
				}
			}
		}
		kept := blockBytes / 2
		if b.Slot.View%4 == 0 { // On slow links, only these views are for sale, and they have a smaller free part.
			kept /= 2
		}
		// The next transaction of the spam may not have fit.
		if free := int(b.Header.PayloadSize) - paid; paid > 0 && free < kept-m.setup.txBytes {
			m.t.Errorf("block %d has %d paid bytes, and only %d free ones", h, paid, free)
		}
	}
	m.t.Logf("bytes by namespace: %v; longest wait of a preconfirmation: %v, of a duty transaction: %v", total,
		slowest[nsPreconfer], slowest[nsDuty])
	if len(m.sent) > 0 || total[nsPreconfer] == 0 || total[nsDuty] == 0 || total[nsWhale] == 0 {
		m.t.Errorf("%d measured transactions are not final, or a namespace got no space", len(m.sent))
	}
	if spam := total[0] + total[1] + total[2] + total[3]; spam < total[nsWhale] {
		m.t.Errorf("the free transactions got %d bytes, which is less than half", spam)
	}
}

// checkLowestPrice bids the lowest price that the builder reports, and waits for the leader that accepts it.
func (m *wanMarket) checkLowestPrice() {
	patient := m.submitter(nsPatient)
	prices, err := patient.Prices(m.t.Context())
	for began := time.Now(); err == nil && len(prices.Leaders) < len(wanPrices) && time.Since(began) < time.Minute; {
		m.play("for=1")
		prices, err = patient.Prices(m.t.Context())
	}
	m.must(err)
	cheapest := prices.Leaders[0]
	id := m.bid(patient, m.transaction(nsPatient, 2048),
		bundles.Bid{GweiPerKiB: cheapest.BidGweiPerKiB, Blocks: bundles.MaxBlocks})
	status := bundles.Status{State: bundles.Pending}
	for began := time.Now(); status.Height == 0 && time.Since(began) < time.Minute; {
		m.play("for=1")
		status, err = patient.Status(m.t.Context(), id)
		m.must(err)
	}
	if status.State != bundles.Included || status.ChargedGwei != 20 {
		m.t.Fatalf("got %+v, want 2 KiB to be included for 20 gwei", status)
	}
	b, _ := m.transactionsAt(status.Height)
	if leader := m.start.Tables[0].Operator(b.Header.Proposer); leader != m.members[2].Operator ||
		leader != cheapest.Operator {
		m.t.Errorf("%s included the bundle, but %s has the lowest price", leader, m.members[2].Operator)
	}
}

// checkPayments checks that the operators received the charged bids, less the builder's margin. They can
// receive more, because the builder pays again after a view that failed.
func (m *wanMarket) checkPayments() {
	var fees, received uint64
	for _, id := range m.bundles {
		status, _ := m.builder.BundleStatus(id)
		fees += status.ChargedGwei - status.ChargedGwei/10
	}
	for _, node := range m.nodes {
		received += node.Vouchers.ReceivedGwei()
	}
	if fees == 0 || received < fees || m.payer.SignedGwei() < received {
		m.t.Errorf("the fees are %d gwei, the builder signed for %d, and operators received %d", fees,
			m.payer.SignedGwei(), received)
	}
}

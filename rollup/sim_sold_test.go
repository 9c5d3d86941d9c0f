package rollup

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/rollup/derive"
)

const (
	simSoldBlocks  = 320 // number of sequencer blocks during which faults are injected
	simPeriod      = 4   // rounds
	simRight       = 1<<8 | 1
	simCoverGwei   = 10
	simMaxLossGwei = 2 * 5 * simCoverGwei
)

var simSale = &derive.Sale{Marketplace: common.Address{0x5a}, Seller: common.Address{0x5e}, Namespace: 77,
	RoundZero: simStartSecond, RoundSeconds: 4}

// TestSimulatedNodesAgreeOnSoldRounds adds sold rounds to the faults of TestSimulatedNodesAgree. One preconfer runs the
// real code, and crashes and is censored. The other one lies. The test also checks that the first never contradicts
// itself or exceeds its limit on losses, that receipts hold if their promise counts, and that no tie is split.
func TestSimulatedNodesAgreeOnSoldRounds(t *testing.T) {
	var total soldCounts
	quick := uint64(1)
	if testsize.SecondTier() {
		quick = 4
	}
	seeds := testsize.Of(t, "ROLLUP_SEEDS", 12, quick)
	for seed := range seeds {
		t.Run(fmt.Sprintf("seed=%d", seed), func(t *testing.T) { newSoldSimulation(t, seed, &total).run() })
	}
	t.Logf("%+v", total)
	if total.runs >= 4 && min(total.kept, total.broken, total.ties, total.crashes, total.lostGwei) == 0 {
		t.Error("the seeds did not cover every kind of event")
	}
}

// soldCounts states how often the simulation reached each kind of event.
type soldCounts struct{ runs, kept, broken, ties, crashes, outages, lostGwei int }

type soldSimulation struct {
	*simulation
	counts            *soldCounts
	market            *market.Marketplace
	nowMs             uint64
	censorship        bool // the seed allows leaders to drop the marketplace's messages
	censored          int  // the remaining sequencer blocks in which they do
	honest, liar      *simAccount
	wallet            *simAccount // sends its transactions to the preconfers
	preconfer         *Preconfer  // runs on nodes[0]; nodes[1] and nodes[2] serve wallets, and later nodes do not
	record            string
	signed            map[[2]uint64]*market.Preconfirmation // by the honest preconfer, by round and number
	lies              map[uint64]market.Preconfirmation     // the position of the liar's next message in each round
	shown             []shownReceipt
	ties              [][]common.Hash // in the order of rollups
	reference         *market.Stream  // reads every block, and forgets nothing
	walletNodeCrashed bool
	settling          bool // no more forced transactions are sent, because the run could end before they are final
}

// newSoldSimulation uses the seed to choose the version of the rules, the number of rollups, censorship and outages.
func newSoldSimulation(t *testing.T, seed uint64, counts *soldCounts) *soldSimulation {
	s := &soldSimulation{counts: counts, nowMs: 1000 * simStartSecond, censorship: seed/2%2 == 1,
		record: t.TempDir() + "/record", signed: map[[2]uint64]*market.Preconfirmation{},
		lies: map[uint64]market.Preconfirmation{}}
	s.simulation = &simulation{t: t, random: rand.New(rand.NewPCG(seed, 1)), finalized: map[uint64][]common.Hash{},
		withdrawn: new(big.Int), l1: simL1{entries: map[common.Address][]registry.Entry{}}}
	s.user, s.depositor, s.wallet = s.newAccount(1), s.newAccount(2), s.newAccount(3)
	s.honest, s.liar = s.newAccount(4), s.newAccount(5)
	rules := derive.Rules{Version: derive.Version2, FeeRecipient: common.Address{0xfe}, Sale: simSale}
	if seed%5%2 == 1 {
		rules.Version, rules.Sale = derive.Version3, new(*simSale)
		rules.Sale.Padded = true
	}
	if seed%3 == 2 {
		rules.Silence = 1 + s.random.Uint64N(2)
	}
	members, half := testPartners[:2-seed%2], new(big.Int).Rsh(simGenesisWei, 1)
	for i, own := range members {
		g, err := NewGenesis(own.ChainID, Terms{Namespace: types.NamespaceID(own.ChainID), Contract: own.Contract,
			L1Chain: simL1Chain, Partners: slices.Concat(members[:i], members[i+1:]), Rules: rules}, derive.Cursor{},
			simStartSecond, map[common.Address]*big.Int{s.user.address: half, s.wallet.address: half})
		ok(t, err)
		g.Ethereum.GasLimit = 600_000 // so that the preconfirmed section is sometimes full
		s.rollups = append(s.rollups, g)
	}
	for i, g := range s.rollups {
		ok(t, g.LinkPartners(slices.Concat(s.rollups[:i], s.rollups[i+1:])...))
	}
	s.market = marketOf(&s.rollups[0].Terms)
	s.reference = market.NewStream(s.market, func(round, l1 uint64) (market.Holding, error) {
		h, _, err := s.holding(t.Context(), round, simL1Ref(l1))
		return h, err
	})
	return s
}

// holding implements marketSource. A period is settled shortly before it begins, and some periods are not sold.
func (s *soldSimulation) holding(_ context.Context, round uint64, at types.L1Ref) (market.Holding, uint64, error) {
	period := round / simPeriod
	begins := period * simPeriod * uint64(s.market.Round) / simSlotSeconds
	h := market.Holding{Holder: types.Address(s.honest.address), Right: simRight, SettledAt: begins - min(begins, 4)}
	if round%3 == 0 {
		h.Holder = types.Address(s.liar.address)
	}
	if period%5 == 4 || at.Number < h.SettledAt {
		h = market.Holding{}
	}
	return h, simPeriod, nil
}

func (*soldSimulation) checkBond(context.Context, types.Address, uint64) error { return nil }

func (s *soldSimulation) now() time.Time { return time.UnixMilli(int64(s.nowMs)) }

func (s *soldSimulation) addNode(g *Genesis) {
	n := s.newNode(g)
	n.sold.holders.source = s
	s.nodes = append(s.nodes, n)
}

// joinLate adds a node. It may start like one after a state sync, which has the finalized blocks and nothing else.
func (s *soldSimulation) joinLate() {
	source := s.nodes[0]
	s.addNode(source.genesis)
	if n := s.nodes[len(s.nodes)-1]; !s.chance(3) {
		for i, c := range source.chains {
			for block := range number(source.own().CurrentFinalBlock()) {
				_, err := n.chains[i].InsertChain(gethtypes.Blocks{c.GetBlockByNumber(block + 1)})
				ok(s.t, err)
			}
		}
		n.stop()
		n.start()
		n.sold.holders.source = s
	}
}

func (s *soldSimulation) run() {
	s.addNode(s.rollups[0])
	s.addNode(s.rollups[0])
	s.addNode(s.rollups[len(s.rollups)-1])
	s.addNode(s.anyRollup())
	s.startPreconfer()
	join := s.random.IntN(simSoldBlocks)
	for block := range simSoldBlocks {
		if block == join {
			s.joinLate()
		}
		s.injectFaults()
		s.nextBlock()
		for i, n := range s.nodes {
			if !s.chance(8) && (i < 3 || s.chance(10)) {
				s.catchUp(n)
			}
		}
		s.runPreconfer()
		s.lie()
		s.resubmit()
	}
	s.settleSold()
	s.checkPromises()
	s.counts.runs++
}

func (s *soldSimulation) injectFaults() {
	atRisk, _ := s.preconfer.covers()
	if s.censored = max(s.censored-1, 0); s.censorship && s.censored == 0 && atRisk > 0 && s.chance(15) {
		s.censored = 35 + s.random.IntN(40)
	}
	if s.unposted = max(s.unposted-1, 0); s.chance(100) {
		s.unposted = 20 + s.random.IntN(60)
	}
	if s.chance(150) { // a leader moves the timestamp ahead, or the sequencer halts
		s.nowMs += 1000 * s.random.Uint64N(8)
	}
	for i, n := range s.nodes {
		if !s.chance(200) {
			continue
		}
		n.crash()
		n.sold.holders.source = s
		if i == 0 {
			s.counts.crashes++
			s.startPreconfer()
		}
		s.walletNodeCrashed = s.walletNodeCrashed || i == 1 || i == 2
	}
	if s.chance(12) {
		s.submit()
	}
}

// nextBlock adds a sequencer block with some of the waiting transactions, and the L1 blocks that are due.
func (s *soldSimulation) nextBlock() {
	s.nowMs += 50 + s.random.Uint64N(350)
	for simL1Time(s.l1.head+1) <= s.nowMs/1000 {
		s.l1.final = s.l1.head
		s.l1.head++
		if s.chance(4) && !s.settling {
			s.useInbox()
		}
		if s.unposted == 0 && s.l1.lastCheckpoint() < s.sequencer.tip() {
			s.postCheckpoint(s.sequencer.tip())
		}
	}
	b := simBlock{timestampMs: s.nowMs, l1: s.l1.final}
	s.mempool = slices.DeleteFunc(s.mempool, func(tx payload.Transaction) bool {
		if tx.Namespace == simSale.Namespace && s.censored > 0 {
			return true
		}
		include := tx.Namespace != simSale.Namespace || !s.chance(3)
		if include {
			b.transactions = append(b.transactions, tx)
		}
		return include
	})
	s.sequencer = append(s.sequencer, b)
	ok(s.t, s.reference.Next(market.Block{Second: s.nowMs / 1000, L1: b.l1,
		Bytes: s.marketNamespace(s.sequencer.tip()).Bytes}))
}

func (s *soldSimulation) marketNamespace(height types.Height) *client.Namespace {
	b := s.sequencer.namespace(height, simSale.Namespace)
	for _, tx := range b.Transactions {
		b.Bytes = append(b.Bytes, tx.Data...)
	}
	return b
}

func (s *soldSimulation) publish(messages ...[]byte) {
	pieces := s.market.Pack(messages...)
	if s.market.Padded && len(pieces) > 0 && s.chance(3) { // a forger is faster, with a damaged copy
		forged := slices.Clone(pieces[0])
		forged[len(forged)-1-s.random.IntN(len(forged)-market.Padding+1)] ^= 1
		pieces = slices.Insert(pieces, 0, forged)
	}
	for _, data := range pieces {
		s.mempool = append(s.mempool, payload.Transaction{Namespace: simSale.Namespace, Data: data})
	}
}

// catchUp does what Node.follow does, until the node has to wait.
func (s *soldSimulation) catchUp(n *simNode) {
	n.readL1(s.l1.final)
	for {
		progressed, err := n.step(s.t.Context())
		ok(s.t, err)
		if progressed {
			continue
		}
		height, err := n.missingHeight()
		ok(s.t, err)
		if height > s.sequencer.tip() {
			break
		}
		namespaces := []*client.Namespace{s.marketNamespace(height)}
		for _, c := range n.chains {
			namespaces = append(namespaces, s.sequencer.namespace(height, c.genesis.Terms.Namespace))
		}
		ok(s.t, n.blocks.put(namespaces))
	}
	s.checkFinalized(n)
}

// settleSold ends all faults and stops the preconfers. Every node must then finalize the same blocks.
func (s *soldSimulation) settleSold() {
	s.censored, s.unposted, s.settling = 0, 0, true
	for end := s.nowMs + 1000*uint64(market.AnnounceAhead+4)*uint64(s.market.Round); s.nowMs < end; {
		s.nextBlock()
		s.resubmit()
	}
	s.l1.head++
	s.postCheckpoint(s.sequencer.tip())
	s.l1.final = s.l1.head
	for _, n := range s.nodes {
		n.checked = 0 // make checkFinalized compare the node's entire chain again
		s.catchUp(n)
		if final := n.own().CurrentFinalBlock(); final.Time+2 < s.nowMs/1000 {
			s.t.Fatalf("a node finalized up to second %d, want %d", final.Time, s.nowMs/1000-1)
		}
	}
	s.counts.outages += len(s.rollups[0].Terms.Silences(s.checkpoints(), s.l1.final))
	if s.rollups[0].Terms.Silence == 0 && !s.executedAll(s.nodes[0]) {
		s.t.Fatal("a public or forced transaction was not executed")
	}
}

func (s *soldSimulation) checkpoints() []derive.Checkpoint {
	out := []derive.Checkpoint{{}}
	for _, c := range s.l1.checkpoints {
		out = append(out, derive.Checkpoint{Height: c.Height, L1: c.L1.Number})
	}
	return out
}

// counted reports whether a preconfirmation counts, according to a reader that has seen the entire chain.
func (s *soldSimulation) counted(p *market.Preconfirmation) bool {
	final := s.reference.Round(p.Round).Final()
	return int(p.Number) < len(final) && final[p.Number].Signature == p.Signature
}

func (s *soldSimulation) checkPromises() {
	lost := 0
	for _, p := range s.signed {
		if !s.counted(p) {
			lost += 2 * int(p.CoverGwei)
		}
	}
	if s.counts.lostGwei += lost; lost > simMaxLossGwei {
		s.t.Errorf("the preconfer can lose %d gwei, but its limit is %d", lost, simMaxLossGwei)
	}
	for _, shown := range s.shown {
		switch {
		case !s.counted(shown.promise):
			s.counts.broken++
			if shown.honest && !s.censorship && !s.walletNodeCrashed && s.rollups[0].Terms.Silence == 0 {
				s.t.Errorf("a shown promise was broken without censorship: %+v", shown.promise)
			}
		case s.rollups[0].Terms.Silence == 0: // an outage rolls back preconfirmed transactions too
			s.counts.kept++
			ok(s.t, shown.compare(s.nodes[0]))
		}
	}
	for _, hashes := range s.ties {
		first, second := finalReceipt(s.nodes[0], 0, hashes[0]), finalReceipt(s.nodes[0], 1, hashes[1])
		if first == nil && second == nil {
			continue
		}
		s.counts.ties++
		if first == nil || second == nil || first.Status+second.Status != 2 ||
			first.BlockNumber.Cmp(second.BlockNumber) != 0 {
			s.t.Errorf("a tie was split: %+v and %+v", first, second)
		}
	}
}

var errReceiptChanged = errors.New("a receipt changed although its preconfirmation counts")

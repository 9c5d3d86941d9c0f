package main

import (
	"context"
	"fmt"
	"math/big"
	"net/http"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/IETHPOSDeposit"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/avs/marketplace"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/marketplace/marketview"
	"github.com/espresso-avs/espresso/internal/app/marketplace/trade"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

func init() { registerSpending(marketplaceSpending()) }

// trader is one account that is the only operator, seller, buyer, validator and user of a marketplace.
type trader struct {
	soloNetwork
	contract *marketplace.Contract
	node     *apitest.Node
	round    uint64 // The round that the account takes, and in which it signs preconfirmations.
	kept     *market.Preconfirmation
}

// currentNode reports a recent decision, although the test's clock runs in the past. A slasher whose only source is
// stale fails its health check.
type currentNode struct{ *apitest.Node }

func (n currentNode) Status() api.Status {
	status := n.Node.Status()
	status.LastDecide = time.Now()
	return status
}

func marketplaceSpending() spendingGroup {
	m := new(trader)
	status := "marketplace status --group 1 $ON"
	return spendingGroup{name: "marketplace", ownChain: m.startChain, rows: []spendingRow{
		{command: "marketplace deploy", args: "$ON --period 40 --lead 20 --dispute 1h", transactions: 2,
			before: m.startNetwork, after: m.open},
		{command: "marketplace group", args: "$ON --seller $ACCOUNT --bond 1",
			after: showing("marketplace group $ON --seller $ACCOUNT --bond 1.0", "Group 1 has these terms")},
		{command: "marketplace join", args: "$ON --group 1 --reserve 5", before: m.endBidding},
		{command: "marketplace reserve", args: "$ON --reserve 0.5", after: m.endBidding},
		{command: "marketplace bond", args: "$ON --amount 10", after: showing(status, "bond  10 ETH")},
		{command: "marketplace bid", args: "$ON --group 1 --amount 4", before: m.rejectsBadInput,
			after: showing(status, "4 ETH for")},
		{command: "marketplace settle", args: "$ON --group 1", before: m.endBidding, after: showing(status, ": won")},
		{command: "marketplace appoint", args: "$ON --agent $ACCOUNT",
			before: showing("marketplace unbond $ON", "has paid for rounds until")},
		{command: "marketplace take", before: m.addValidator, after: showing(status, "owed  4.11 ETH"),
			args: "$ON --seller $ACCOUNT --beacon $BEACON --preconfer-url https://example.org --max-price 0.11"},
		{command: "marketplace fine", args: "$ON --seller $ACCOUNT --url $NODE --round $ROUND", before: m.publishRound,
			after: showing(status, "owed  4.66 ETH")},
		{command: "marketplace answer", args: "$ON --url $NODE --preconfer $ACCOUNT --round $ROUND --number 0",
			before: func(w *spendingWorld) {
				w.fails("marketplace challenge $ON --url $NODE --preconfirmation $KEPT", "was kept")
				w.do("marketplace challenge --broadcast $ON --url $NODE --preconfirmation $KEPT --number 0")
			}},
		{command: "marketplace contradict", args: "$ON --preconfirmation $KEPT --other $OTHER", before: m.runSlasher,
			after: m.runFullNode},
		{command: "marketplace challenge", args: "$ON --url $NODE --preconfirmation $OTHER",
			after: showing("marketplace challenge $ON --url $NODE --preconfirmation $OTHER", "has been credited")},
		{command: "marketplace leave", args: "$ON", after: showing("marketplace leave $ON", "Nothing to do")},
		{command: "marketplace unbond", args: "$ON", after: showing("marketplace withdraw $ON", "notice period")},
		{command: "marketplace withdraw", args: "$ON", transactions: 2,
			before: func(w *spendingWorld) { w.check(w.l1.Skip(4 * time.Hour)) },
			after: func(w *spendingWorld) {
				w.shows(status, "owed  0 ETH\n  bond  0 ETH")
				m.sellByLottery(w)
			}},
	}}
}

func (m *trader) startChain(w *spendingWorld) *devl1.L1 {
	l1 := devl1test.Start(w.t, devl1.Config{BlockTime: -1, Fast: true, Seed: "marketplace", SlotSeconds: 12})
	w.d = deployDev(w.t, l1, deploy.DevConfig{
		Delays: deploy.Delays{Deallocation: 2000, Configuration: 1, Withdrawal: 2000}})
	w.check(w.d.Save(w.path("deployment.json")))
	return l1
}

func (m *trader) startNetwork(w *spendingWorld) {
	m.register(w)
	w.do("deploy start --broadcast $ON --min-total 1")
	w.use(m.account)
	w.mine(int(w.l1.Finality()))
	_, table, err := schema.ParseStakeTable([]byte(w.do("client table --rpc $RPC --deployment @deployment.json")))
	w.check(err)
	m.table = table
	chain := w.startSequencer(table, m.key)
	m.node = apitest.NewNode(chain, mempool.DefaultLimits())
	server, err := api.New(currentNode{m.node}, prometheus.NewRegistry(), zerolog.Nop(), time.Now, api.DefaultLimits())
	w.check(err)
	w.vars["NODE"] = w.serve(server.Handler())
	w.fails("marketplace status $ON", "names no marketplace")
}

func (m *trader) open(w *spendingWorld) {
	var err error
	w.d, err = deploy.Load(w.path("deployment.json"))
	w.check(err)
	m.contract, err = marketplace.Open(w.t.Context(), w.l1.Client(), w.d.ChainID, w.d.Marketplace)
	w.check(err)
	w.fails("marketplace deploy $ON", "already has a marketplace")
}

// fails runs a command that must return an error with the given text.
func (w *spendingWorld) fails(line, want string) {
	w.t.Helper()
	w.l1Link.behave()
	if out, err := w.runContext(w.t.Context(), line); err == nil || !strings.Contains(err.Error(), want) {
		w.t.Errorf("%.80s: got %v, want %q\n%s", line, err, want, out)
	}
}

func (m *trader) rejectsBadInput(w *spendingWorld) {
	for line, want := range map[string]string{
		"bid --group 1 --amount 0.4":                      "reserve prices of the bundle add up to 0.5 ETH",
		"bid --group 2 --amount 1":                        "group 2 does not exist",
		"bid --group 4294967297 --amount 1":               "too large",
		"bid --group 1 --amount 1 --period 4000000000":    "bidding is open for period",
		"settle --group 1":                                "has no bids",
		"contradict --preconfirmation 0x1234 --other 0xz": "malformed",
		"take --seller $ACCOUNT --beacon $BEACON --max-price 1 --preconfer-url https://a:b@example.org": "password",
	} {
		w.fails("marketplace "+line+" $ON", want)
	}
}

func (m *trader) now(w *spendingWorld) uint64 {
	head, err := w.l1.Client().HeaderByNumber(w.t.Context(), nil)
	w.check(err)
	return head.Time
}

func (m *trader) skipTo(w *spendingWorld, second uint64) {
	w.check(w.l1.Skip(time.Duration(second-m.now(w)) * time.Second))
}

func (m *trader) endBidding(w *spendingWorld) {
	m.skipTo(w, m.contract.BiddingEnds(m.contract.OpenAt(m.now(w))))
}

// addValidator creates the only validator, which proposes in every slot. The first round of the sold period is then the
// first one that can be taken.
func (m *trader) addValidator(w *spendingWorld) {
	d, err := beaconchain.SignDeposit(big.NewInt(1), beaconchain.Credentials(1, w.address()), 32e9, devl1.GenesisFork)
	w.check(err)
	deposits, err := IETHPOSDeposit.NewIETHPOSDeposit(devl1.DepositContract, w.l1.Client())
	w.check(err)
	opts := w.transactor()
	opts.Value = new(big.Int).Mul(big.NewInt(32), big.NewInt(1e18))
	w.mined(deposits.Deposit(opts, d.Pubkey[:], d.Credentials[:], d.Signature[:], d.Root()))
	w.mine(1)
	m.round = m.contract.FirstRound(m.contract.OpenAt(m.now(w)) - 1)
	w.vars["ROUND"] = fmt.Sprint(m.round)
	m.takeNamesFirstUnsoldRound(w)
}

// takeNamesFirstUnsoldRound tries to take a round of a seller that has sold none.
func (m *trader) takeNamesFirstUnsoldRound(w *spendingWorld) {
	first := func() uint64 { return m.contract.RoundAt(m.now(w)) + marketplace.TakeAhead + 2 }
	seller, before := common.Address{1}.Hex(), first()
	w.l1Link.behave()
	_, err := w.runContext(w.t.Context(),
		"marketplace take $ON --beacon $BEACON --preconfer-url https://example.org --max-price 1 --seller "+seller)
	for round := before; round <= first(); round++ { // A block of the next round may be mined during the command.
		if err != nil && strings.Contains(err.Error(), fmt.Sprintf("round %d of %s has no holder", round, seller)) {
			return
		}
	}
	w.t.Errorf("got %v, want an error that names round %d", err, before)
}

func (m *trader) sign(w *spendingWorld, digest types.Hash) types.AccountSignature {
	signature, err := crypto.Sign(digest[:], m.account)
	w.check(err)
	signature[crypto.RecoveryIDOffset] += 27
	return types.AccountSignature(signature)
}

// promise signs the first preconfirmation of a round.
func (m *trader) promise(w *spendingWorld, round uint64, body string) *market.Preconfirmation {
	p := &market.Preconfirmation{Round: round, Payee: types.Address{0xab}, CoverGwei: 1e7, Data: []byte(body),
		Body: types.Keccak([]byte(body))}
	p.Signature = m.sign(w, p.Digest(m.contract.Domain))
	return p
}

// publish appends blocks with one timestamp. The first one contains the messages.
func (m *trader) publish(second uint64, blocks int, messages ...[]byte) {
	var txs []payload.Transaction
	for _, data := range m.contract.Messages().Pack(messages...) {
		txs = append(txs, payload.Transaction{Namespace: m.contract.Namespace, Data: data})
	}
	m.node.Do(func(c *apitest.Chain) {
		amendBlocks(c, func(b *types.Block) { b.Header.TimestampMs = 1000 * second })
		for c.Append(txs...); blocks > 1; blocks-- {
			c.Append()
		}
	})
}

// publishRound announces a different preconfer for the round that was taken, keeps one promise, and posts a checkpoint.
func (m *trader) publishRound(w *spendingWorld) {
	a := market.Announcement{Right: marketplace.Right(1, 1), Round: m.round, Preconfer: types.Address{1}}
	a.Signature = m.sign(w, a.Digest(m.contract.Domain))
	m.kept = m.promise(w, m.round, "kept")
	w.vars["KEPT"] = fmt.Sprintf("0x%x", m.kept.Encode())
	w.vars["OTHER"] = fmt.Sprintf("%X", m.promise(w, m.round, "other").Encode())
	m.publish(m.contract.Start(m.round-1), 1, a.Encode())
	m.publish(m.contract.Start(m.round), 1, m.kept.Encode())
	m.publish(m.contract.Start(m.round+2), market.Lag+3)
	m.node.Do(func(c *apitest.Chain) { w.postCheckpoint(c, m.table, c.Tip()) })
	m.skipTo(w, m.contract.Start(m.round+2))
	w.mine(int(w.l1.Finality()))
}

// runSlasher publishes a contradiction for the previous round, and runs a slasher until it has paid both covers.
func (m *trader) runSlasher(w *spendingWorld) {
	a, b := m.promise(w, m.round-1, "a"), m.promise(w, m.round-1, "b")
	m.publish(m.contract.Start(m.round+2), 2, a.Encode(), b.Encode())
	w.use(w.newAccount())
	defer w.use(m.account)
	w.configure("slasher", "operators: [$NODE]\n")
	w.l1Link.behave()
	// The slasher is only healthy if its source has a recent block. That block must come last, because the slasher
	// begins to read at the round of the newest block.
	catchUp := sync.OnceFunc(func() { m.publish(uint64(time.Now().Unix()), 3) })
	service := spendingService{done: func(w *spendingWorld) bool {
		owed, err := m.contract.Owed(w.t.Context(), nil, common.Address{0xab})
		w.check(err)
		if owed.Int64() != 2e16 {
			return false
		}
		catchUp()
		_, metrics := getText("http://" + w.vars["LISTEN"] + "/metrics")
		return strings.Contains(metrics, "espresso_marketplace_broken_rounds 0") &&
			strings.Contains(metrics, `espresso_marketplace_transactions_total{action="contradict"} 1`)
	}}
	out, err := service.run(w.t.Context(), w, "slasher run --broadcast --config @slasher.yaml", false, false)
	if err != nil {
		w.t.Fatalf("%v\n%s", err, out)
	}
}

// runFullNode checks that a full node serves the group and the broken promises for its web page.
func (m *trader) runFullNode(w *spendingWorld) {
	w.mine(int(w.l1.Finality()))
	w.l1Link.behave()
	w.vars["LISTEN"] = freeAddress(w.t)
	w.write("node.yaml", w.expand("data_dir: node\ndeployment: deployment.json\nl1_rpc: [$RPC]\noperators: [$NODE]\n"+
		"api: {listen: $LISTEN}\nlog_level: error\n"))
	ctx, stop := context.WithCancel(w.t.Context())
	ended := make(chan error, 1)
	go func() {
		defer close(ended)
		_, err := w.runContext(ctx, "node --config @node.yaml")
		ended <- err
	}()
	defer func() { stop(); <-ended }()
	var status int
	var body string
	untilOrEnded(w.t, ended, func() bool {
		status, body = getText("http://" + w.vars["LISTEN"] + marketview.Path)
		return status != 0 && status != http.StatusServiceUnavailable
	})
	if view := decode[marketview.Market](w.t, body); status != http.StatusOK || view.Group == nil ||
		view.Group.Sellers[0].Seller != w.address() || view.DataPrice != nil ||
		!slices.ContainsFunc(view.Disputes, func(d marketview.MarketDispute) bool {
			return d.Kind == "contradicted" && d.Round == m.round
		}) {
		w.t.Errorf("the full node responded with status %d: %s", status, body)
	}
}

// sellByLottery sells a period to two buyers, of which neither reaches the reserve price alone.
func (m *trader) sellByLottery(w *spendingWorld) {
	run := func(line string) trade.Plan {
		out := w.do("marketplace " + line + " --broadcast --json $ON")
		return decode[trade.Plan](w.t, out[strings.Index(out, "{"):])
	}
	group := fmt.Sprint(" --group ", run("group --seller $ACCOUNT --bond 0 --lottery").Group)
	run("join --reserve 3.5" + group)
	m.endBidding(w)
	seller, period := w.address(), run("bid --amount 3"+group).Period
	w.use(w.newAccount())
	w.fails("marketplace bid --amount 1 --max-price 3.4 $ON"+group, "the bid cannot win")
	if summary := run("bid --amount 1" + group).Summary; !strings.Contains(summary, "at most 7 ETH for all 40 rounds") {
		w.t.Errorf("the bid is reported as %q", summary)
	}
	m.endBidding(w)
	if summary := run("settle" + group).Summary; !strings.Contains(summary, "4 ETH for "+seller.Hex()+": won") {
		w.t.Errorf("the settlement is reported as %q", summary)
	}
	rounds := map[common.Address]int{}
	for round := m.contract.FirstRound(period); round < m.contract.FirstRound(period+1); round++ {
		h, err := m.contract.Holding(w.t.Context(), nil, seller, round)
		w.check(err)
		rounds[h.Holder]++
	}
	if small := rounds[w.address()]; small < 7 || small > 13 || rounds[seller] != 40-small {
		w.t.Errorf("tickets of 3 ETH and 1 ETH won these rounds: %v", rounds)
	}
}

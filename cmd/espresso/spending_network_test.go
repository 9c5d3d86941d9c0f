package main

import (
	"crypto/ecdsa"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyManager"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/market"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/resume"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// EigenLayer releases slashed tokens after 50,400 blocks, which take too long to mine. For the tests of this package,
// that constant is replaced by spendingWindow in the StrategyManager's bytecode, where it is the operand of a PUSH2.
func init() {
	code := &StrategyManager.StrategyManagerMetaData.Bin
	*code = strings.ReplaceAll(*code, fmt.Sprintf("61%04x", 50_400), fmt.Sprintf("61%04x", spendingWindow))
}

// soloNetwork is a sequencer with one operator, whose key the test holds.
type soloNetwork struct {
	account *ecdsa.PrivateKey
	key     *bls.SecretKey
	table   *committee.Committee
	blocks  []*types.Block // from the genesis block
}

// networkSpending returns the commands that need a running sequencer, which it starts on the shared L1 chain. These
// commands must be tested first, because their operator must be the only one. At the end, that operator leaves.
func networkSpending() spendingGroup {
	n := new(soloNetwork)
	return spendingGroup{name: "network", rows: []spendingRow{
		{command: "deploy start", args: "$ON --min-total 1", transactions: anyTransactions, before: n.register},
		{command: "market settle", args: "$ON --url $NODE --height 1", before: n.finalizeBlockWithFee},
		{command: "market collect", args: "$ON"},
		{command: "deploy reader", args: "$ON"},
		{command: "deploy view", args: "$ON"},
		{command: "deploy record", args: "$ON --url $NODE --view $VIEW", before: func(w *spendingWorld) {
			_, view, _ := strings.Cut(w.do("deploy view --broadcast $ON"), "\nLightClientView ")
			w.vars["VIEW"] = strings.TrimSpace(view)
		}},
		{command: "slasher submit", args: "--config @slasher.yaml @first", before: func(w *spendingWorld) {
			w.configure("slasher", "")
			n.signTwice(w, "first", evidence.TwoVotes)
		}, after: showing("slasher list --config @slasher.yaml", "final")},
		{command: "slasher run", args: "--config @slasher.yaml", before: n.storeEvidence,
			service: &spendingService{done: func(w *spendingWorld) bool {
				out, _ := w.runContext(w.t.Context(), "slasher list --config @slasher.yaml")
				return strings.Count(out, "final") == 2
			}}},
		{command: "steward collect", args: "$ON", transactions: 2, before: mining(spendingWindow + 1),
			after: showing("steward collect $ON", "nothing to transfer")},
		{command: "aggregator resume", args: "--config @aggregator.yaml", transactions: 2, before: n.endorseRecovery,
			after: func(w *spendingWorld) { w.do("operator deregister --broadcast $ON") }},
	}}
}

func (n *soloNetwork) register(w *spendingWorld) {
	n.key = w.newBLS("bls.json")
	w.mint(100)
	w.do("operator register --broadcast $ON --deposit 40 --magnitude 0.5" + withBLS)
	// `steward collect` looks at the slashes in operator set 1.
	w.do("operator register --broadcast $ON --set 1 --deposit 40 --magnitude 0.5")
	n.account = w.key
	w.use(w.l1.Account(0).Key)
}

// finalizeBlockWithFee serves a sequencer chain on $NODE in whose block 1 the account pays a builder's fee, and proves
// that block final on L1.
func (n *soloNetwork) finalizeBlockWithFee(w *spendingWorld) {
	w.use(n.account)
	w.mine(int(w.l1.Finality()))
	w.do("market deposit --broadcast $ON --amount 1")
	_, table, err := schema.ParseStakeTable([]byte(w.do("client table --rpc $RPC --deployment @deployment.json")))
	w.check(err)
	domain, account := w.d.Domain(), types.Address(w.address())
	chain := w.startSequencer(table, n.key)
	amendBlocks(chain, func(b *types.Block) {
		b.Header.FeeAccount, b.Header.FeeGwei = account, 1000
		digest := market.OfferOf(&b.Words, account).Digest(domain)
		signature, err := crypto.Sign(digest[:], w.key)
		w.check(err)
		signature[crypto.RecoveryIDOffset] += 27
		b.Builder = (*types.AccountSignature)(signature)
	})
	for range 3 {
		chain.Append()
	}
	w.postCheckpoint(chain, table, 1)
	n.blocks = chain.Blocks
	node, err := api.New(apitest.NewNode(chain, mempool.DefaultLimits()), prometheus.NewRegistry(), zerolog.Nop(),
		time.Now, api.DefaultLimits())
	w.check(err)
	w.vars["NODE"] = w.serve(node.Handler())
}

func (w *spendingWorld) serve(handler http.Handler) (url string) {
	server := httptest.NewServer(handler)
	w.group.Cleanup(server.Close)
	return server.URL
}

// configure writes the configuration file of a service that pays from the account. It relies on the default timeout.
func (w *spendingWorld) configure(service, more string) {
	w.vars["LISTEN"] = freeAddress(w.t)
	w.write(service+".yaml", w.expand(`data_dir: `+service+`
deployment: deployment.json
l1_rpc: [$RPC]
account: {keystore: $KEYSTORE, password_file: password, confirmations: 1, poll: 20ms}
poll: 100ms
listen: $LISTEN
log_level: error
`+more))
}

// signTwice writes the evidence that the operator signed two votes or two proposals for one slot to a file. The two
// slasher commands under test need different kinds, because each kind is slashed only once per epoch.
func (n *soloNetwork) signTwice(w *spendingWorld, file string, kind evidence.Kind) {
	sign := func(block byte) evidence.SignedStatement {
		slot := types.Slot{View: 5}
		var s types.Statement = types.Proposal{Slot: slot, Block: types.Hash{block}}
		if kind == evidence.TwoVotes {
			s = types.Vote{Slot: slot, Block: types.Hash{block}, Justify: types.Rank{View: 4}}
		}
		return evidence.SignedStatement{Statement: s, Signers: types.NewBitmap(0),
			Sig: n.key.Sign(w.d.Domain().Digest(s))}
	}
	e, err := evidence.New(w.d.Domain(), kind, 0, sign(1), sign(2))
	w.check(err)
	w.write(file, fmt.Sprintf("0x%x\n", e.Encode()))
}

// storeEvidence leaves unprocessed evidence in the slasher's store, by submitting it from an account without ETH.
func (n *soloNetwork) storeEvidence(w *spendingWorld) {
	n.signTwice(w, "second", evidence.TwoProposals)
	w.l1Link.behave()
	defer w.l1Link.drain(w)()
	_, err := w.runContext(w.t.Context(), "slasher submit --broadcast --config @slasher.yaml @second")
	if err == nil || !strings.Contains(err.Error(), "insufficient funds") {
		w.t.Fatalf("submitting from an empty account: %v", err)
	}
}

// endorseRecovery serves the operator's signature on the statement that restarts the L1 light client. All stake tables
// have expired by now.
func (n *soloNetwork) endorseRecovery(w *spendingWorld) {
	head, err := w.l1.Client().HeaderByNumber(w.t.Context(), nil)
	w.check(err)
	w.mine(int(w.l1.Finality()))
	l1, err := chain.New(chain.Config{URLs: []string{w.l1.HTTP()}, ChainID: w.d.ChainID})
	w.check(err)
	defer l1.Close()
	table, err := resume.CurrentTable(w.t.Context(), l1, w.d) // The slashes have changed the operator's weight.
	w.check(err)
	anchor, err := registry.LatestAnchor(w.t.Context(), l1, w.d)
	w.check(err)
	node := http.NewServeMux()
	resumed := n.serveLaterBlock(node, anchor.Params.First(2))
	s := types.Resume{Epoch: 2, Height: resumed.Height, Block: resumed.Hash(),
		Table: table.Commitment(), NextTable: table.Commitment(),
		L1: types.L1Ref{Number: head.Number.Uint64(), Hash: types.Hash(head.Hash())}}
	signed := schema.NewResumption(s,
		map[types.Address]types.Signature{types.Address(w.address()): n.key.Sign(w.d.Domain().Digest(s))})
	node.Handle("/", jsonResponse(signed))
	url := w.serve(node)
	w.configure("aggregator", "operators: ["+url+"]\nevery: {blocks: 10, time: 1s}\n")
}

// serveLaterBlock returns a block that extends the light client's block 1, and serves the headers and the path that
// prove this.
func (n *soloNetwork) serveLaterBlock(node *http.ServeMux, height types.Height) *types.Words {
	leaves, tree := make([]types.Hash, height), types.EmptyTree()
	leaves[0], leaves[1] = n.blocks[0].Hash(), n.blocks[1].Hash()
	for _, leaf := range leaves {
		tree = tree.Append(leaf)
	}
	later := &types.Words{Height: height, Slot: types.Slot{Epoch: 2, View: 1}}
	later.Header.TreeRoot = tree.Root()
	for _, block := range []*types.Words{&n.blocks[1].Words, later} {
		node.Handle(fmt.Sprint("/v0/availability/header/", uint64(block.Height)), jsonResponse(schema.NewHeader(block)))
	}
	node.Handle(fmt.Sprint("/v0/checkpoint/1/below/", uint64(height)),
		jsonResponse(map[string]any{"path": types.TreeProof(leaves, 1)}))
	return later
}

func jsonResponse(body any) http.HandlerFunc {
	return func(out http.ResponseWriter, _ *http.Request) { json.NewEncoder(out).Encode(body) }
}

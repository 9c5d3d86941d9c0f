package rollup

import (
	"context"
	"math/big"
	"net"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/params"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/blobchaintest"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/rollup/derive"
)

const testSilence = 5

// world is an Ethereum chain with the real contracts and a sequencer, both advanced by the test.
type world struct {
	*avstest.Fixture
	t        *testing.T
	seq      *apitest.Chain
	op       *blobchaintest.Operator
	server   *httptest.Server
	genesis  *Genesis
	contract *bindings.Rollup
	signer   *bind.TransactOpts
	named    uint64 // the L1 block that new sequencer headers refer to
	nonce    uint64
}

func ok(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func newWorld(t *testing.T) *world {
	w := &world{Fixture: avstest.New(t, avstest.Options{Operators: 1}), t: t}
	table, err := w.Start.Committee(0)
	ok(t, err)
	w.seq = apitest.Start(t, w.Start.Domain, table, []*bls.SecretKey{w.Key(0)})
	// The light client only accepts blocks that extend its own genesis block.
	w.seq.Blocks[0], w.seq.Certs[0] = w.Start.Block, types.HandOverQC(0, w.Start.Block.Hash())
	w.seq.Amend = w.setTreeRoot
	w.op = blobchaintest.On(t, w.seq)
	w.server = httptest.NewServer(w.op.Handler(w.op))
	t.Cleanup(w.server.Close)
	t.Cleanup(w.server.CloseClientConnections)
	w.signer, err = w.L1.Signer(0)
	ok(t, err)
	w.named = w.head().Number.Uint64()
	at, tx, contract, err := bindings.DeployRollup(w.signer, w.L1.Client(), w.Deployment.EspressoAVS,
		w.Deployment.PermissionController, []common.Address{w.L1.Account(1).Address}, big.NewInt(1), common.Address{})
	w.mine(tx, err)
	w.contract = contract
	w.genesis, err = NewGenesis(4242, Terms{Namespace: 4242, Contract: at, L1Chain: w.L1.ChainID(),
		Rules: derive.Rules{Silence: testSilence}}, derive.Cursor{L1: w.named}, 0,
		map[common.Address]*big.Int{w.L1.Account(2).Address: big.NewInt(params.Ether)})
	ok(t, err)
	return w
}

// setTreeRoot makes a new sequencer block commit to the earlier ones.
func (w *world) setTreeRoot(b *types.Block) {
	tree := types.EmptyTree()
	for _, earlier := range w.seq.Blocks {
		tree = tree.Append(earlier.Hash())
	}
	b.Header.TreeRoot = tree.Root()
}

func (w *world) head() *gethtypes.Header {
	h, err := w.L1.Client().HeaderByNumber(w.t.Context(), nil)
	ok(w.t, err)
	return h
}

// mine mines the block that includes a transaction.
func (w *world) mine(tx *gethtypes.Transaction, err error) {
	w.t.Helper()
	ok(w.t, err)
	avstest.Until(w.t, func() bool {
		pending, err := w.L1.Client().PendingNonceAt(w.t.Context(), w.signer.From)
		return err == nil && pending > tx.Nonce()
	})
	w.Mine(w.t, 1)
	receipt, err := w.L1.Client().TransactionReceipt(w.t.Context(), tx.Hash())
	if err != nil || receipt.Status != gethtypes.ReceiptStatusSuccessful {
		w.t.Fatalf("the transaction was not mined successfully: %v", err)
	}
}

// deposit sends one ether to the inbox.
func (w *world) deposit() {
	paying := *w.signer
	paying.Value = big.NewInt(params.Ether)
	w.mine(w.contract.Deposit(&paying, common.Address{0xdd}))
}

// sequence puts a transfer into a final sequencer block, whose timestamp is just after that of Ethereum's newest block.
func (w *world) sequence() {
	tx := gethtypes.MustSignNewTx(w.L1.Account(2).Key, gethtypes.LatestSignerForChainID(big.NewInt(4242)),
		&gethtypes.DynamicFeeTx{ChainID: big.NewInt(4242), Nonce: w.nonce, GasTipCap: common.Big1,
			GasFeeCap: big.NewInt(1e10), Gas: params.TxGas, To: &common.Address{0xee}, Value: common.Big1})
	w.nonce++
	raw, err := tx.MarshalBinary()
	ok(w.t, err)
	if w.genesis.Terms.Blobs {
		batch, err := (&submitter{labeled: true}).encode([]pendingTx{{from: w.L1.Account(2).Address, raw: raw}},
			time.Unix(0, 0))
		ok(w.t, err)
		raw = w.op.Reference(max(w.seq.Tip(), 4)-3, string(batch)) // a late node must search earlier blocks for it
	}
	ms := (w.head().Time + 1) * 1000
	w.op.Do(func(c *apitest.Chain) {
		c.Amend = func(b *types.Block) {
			b.Header.TimestampMs, b.Header.L1.Number = ms, w.named
			w.setTreeRoot(b)
		}
		c.Append(payload.Transaction{Namespace: w.genesis.Terms.Namespace, Data: raw})
		c.Append()
	})
}

// tick orders a transfer and mines one L1 block, optionally with a checkpoint of the newest sequencer block.
func (w *world) tick(checkpoint bool) {
	w.sequence()
	if !checkpoint {
		w.Mine(w.t, 1)
		return
	}
	final, _ := w.seq.Checkpoint(w.seq.Tip())
	call, err := calldata.Checkpoint(w.seq.Domain, w.seq.Committee, final)
	ok(w.t, err)
	var chain []types.Words
	for _, b := range w.seq.Blocks {
		chain = append(chain, b.Words)
	}
	w.mine(chaintest.Extend(w.t, w.L1.Client(), w.signer, w.Deployment.LightClient, call, chain))
}

type running struct {
	*Node
	url  string
	stop func()
}

func (w *world) run(dir, l1URL string) running { return w.runIn(context.Background(), dir, l1URL) }

func (w *world) runIn(ctx context.Context, dir, l1URL string) running {
	t := w.t
	log := zerolog.New(zerolog.NewTestWriter(t)).Level(zerolog.WarnLevel)
	l1, err := chain.New(chain.Config{URLs: []string{l1URL}, ChainID: w.L1.ChainID(), Interval: 20 * time.Millisecond})
	ok(t, err)
	from := Sources{Log: log,
		Verifier: client.NewFollower(client.NewChain(w.seq.Domain, w.Start.Params, w.seq.Table(0)))}
	from.Nodes, err = client.New([]string{w.server.URL}, client.WithPause(20*time.Millisecond))
	ok(t, err)
	from.Ethereum, err = NewEthereum(l1, w.Deployment, w.genesis, log)
	ok(t, err)
	n, err := Open(Config{DataDir: dir, Listen: "127.0.0.1:0"}, w.genesis, from)
	ok(t, err)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	ok(t, err)
	ctx, cancel := context.WithCancel(ctx)
	done := make(chan struct{})
	go func() {
		defer close(done)
		if err := n.Run(ctx, listener); ctx.Err() == nil {
			t.Errorf("the node ended: %v", err)
		}
	}()
	stop := func() { cancel(); <-done; l1.Close() }
	t.Cleanup(stop)
	return running{n, "http://" + listener.Addr().String(), stop}
}

func (r running) cursor() derive.Cursor {
	at, _ := derive.CursorOf(r.chain.BlockChain().CurrentBlock())
	return at
}

// awaitTip waits until a node has derived the newest sequencer block.
func (w *world) awaitTip(n running) {
	w.t.Helper()
	avstest.Until(w.t, func() bool { return n.cursor().Height == w.seq.Tip() })
}

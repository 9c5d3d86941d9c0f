package aggregator_test

import (
	"bytes"
	"cmp"
	"context"
	"math/big"
	"path/filepath"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/tablecheck"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
)

// epochBlocks is the minimum epoch length, so that a test can cover several epochs.
const epochBlocks = 16

var params = types.Params{EpochBlocks: epochBlocks}

// testChain is a sequencer chain that the test's operators certify, on top of a real L1.
type testChain struct {
	*avstest.Fixture
	blocks  []types.Words        // Indexed by height, starting at genesis.
	next    types.Hash           // The commitment to the stake table of future epochs.
	later   *committee.Committee // That stake table, if it is not the first one.
	l1      types.L1Ref          // The L1 block that headers refer to.
	clockMs uint64               // The earliest timestamp of a new block.
}

func newTestChain(t *testing.T) *testChain {
	t.Helper()
	return newTestChainWith(t, 0)
}

// newTestChainWith sets the slashable window, in L1 blocks. A stake table is valid for half of it.
func newTestChainWith(t *testing.T, window uint32) *testChain {
	t.Helper()
	return newTestChainOf(t, avstest.Options{Window: window})
}

// onBothLightClients runs a test with the strict light client, and with the one that takes the released calls.
func onBothLightClients(t *testing.T, test func(*testing.T, *testChain)) {
	for _, name := range []string{"Strict", "Plain"} {
		t.Run(name, func(t *testing.T) {
			test(t, newTestChainOf(t, avstest.Options{PlainCheckpoints: name == "Plain"}))
		})
	}
}

func newTestChainOf(t *testing.T, o avstest.Options) *testChain {
	t.Helper()
	o.Operators, o.EpochBlocks = 4, cmp.Or(o.EpochBlocks, epochBlocks)
	w := &testChain{Fixture: avstest.New(t, o)}
	w.blocks = []types.Words{w.Start.Block.Words}
	first, err := w.Start.Committee(0)
	if err != nil {
		t.Fatal(err)
	}
	w.next = first.Commitment()
	return w
}

// height returns the height of the latest block that has a finality proof.
func (tc *testChain) height() types.Height { return types.Height(max(0, len(tc.blocks)-2)) }

// grow appends n recent blocks in consecutive views, so that each block finalizes its parent. A block that the method
// skip appends comes after a gap in the views, so it finalizes nothing.
func (tc *testChain) grow(t testing.TB, n int) {
	t.Helper()
	at, err := tc.Chain.Finalized(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	head, err := tc.L1.Client().HeaderByNumber(t.Context(), nil)
	if err != nil {
		t.Fatal(err)
	}
	tc.l1, tc.clockMs = at, max(tc.clockMs, head.Time*1000)
	for range n {
		tc.blocks = append(tc.blocks, tc.child(1))
	}
}

func (tc *testChain) skip() { tc.blocks = append(tc.blocks, tc.child(2)) }

func (tc *testChain) child(views types.View) types.Words {
	tree := types.EmptyTree()
	for _, h := range tc.hashes(types.Height(len(tc.blocks))) {
		tree = tree.Append(h)
	}
	return tc.childWith(views, tree)
}

// childWith returns the next block, given the tree of all blocks so far.
func (tc *testChain) childWith(views types.View, tree types.Tree) types.Words {
	last := &tc.blocks[len(tc.blocks)-1]
	height := last.Height + 1
	epoch := tc.Start.Params.EpochOf(height)
	b := types.Words{
		Slot: types.Slot{Epoch: epoch, View: last.Slot.View + views}, Height: height, Parent: last.Hash(),
		Justify: last.Slot,
		Header: types.Header{TimestampMs: max(last.Header.TimestampMs+1, tc.clockMs), L1: tc.l1,
			Payload: types.Hash{1}},
	}
	b.Header.TreeRoot = tree.Root()
	if epoch != last.Slot.Epoch { // This is the first block of the next epoch.
		b.Slot.View, b.Justify = 1, types.HandOverSlot(epoch)
	}
	if height == tc.Start.Params.Root(epoch) {
		b.Header.NextTable, b.Header.CoinSeed = tc.next, types.Hash{1}
	}
	return b
}

// hashes returns the hashes of the blocks below a height.
func (tc *testChain) hashes(below types.Height) (out []types.Hash) {
	for i := range tc.blocks[:below] {
		out = append(out, tc.blocks[i].Hash())
	}
	return out
}

// checkpoint returns the finality proof of a height. It only exists if the child is from the next view of the same
// epoch.
func (tc *testChain) checkpoint(t testing.TB, h types.Height, without ...types.OperatorIndex) (*types.Checkpoint,
	bool) {
	t.Helper()
	c := &types.Checkpoint{Parent: tc.blocks[h], Child: tc.blocks[h+1]}
	if c.Child.Slot.Epoch != c.Parent.Slot.Epoch || c.Child.Slot.View != c.Parent.Slot.View+1 {
		return nil, false
	}
	c.Cert = tc.certify(t, &c.Child, without...)
	return c, true
}

func (tc *testChain) certify(t testing.TB, b *types.Words, without ...types.OperatorIndex) types.QC {
	t.Helper()
	q := types.QC{Slot: b.Slot, Block: b.Hash(), Justify: b.Justify.Rank()}
	absent := types.NewBitmap(without...)
	var sigs []types.Signature
	for i := range tc.Start.Table {
		if o := types.OperatorIndex(i); !absent.Has(o) {
			q.Signers = q.Signers.With(o)
			sigs = append(sigs, tc.Key(o).Sign(tc.Start.Domain.Digest(q.Vote())))
		}
	}
	sum, err := bls.Aggregate(sigs)
	if err != nil {
		t.Fatal(err)
	}
	q.Sig = sum
	return q
}

// honestOperator serves valid proofs, signed by all operators except those in without.
type honestOperator struct {
	t       testing.TB
	w       *testChain
	without []types.OperatorIndex
}

func (o *honestOperator) String() string { return "operator" }

func (o *honestOperator) Latest(context.Context) (*types.Checkpoint, error) {
	for h := o.w.height(); h > 0; h-- {
		if c, ok := o.w.checkpoint(o.t, h, o.without...); ok {
			return c, nil
		}
	}
	return nil, aggregator.ErrNotFound
}

func (o *honestOperator) Final(_ context.Context, h types.Height) (*aggregator.Proof, error) {
	for top := h; top <= o.w.height(); top++ {
		if c, ok := o.w.checkpoint(o.t, top, o.without...); ok {
			return &aggregator.Proof{Block: o.w.blocks[h], Between: o.w.blocks[min(h+1, top):top], Checkpoint: c}, nil
		}
	}
	return nil, aggregator.ErrNotFound
}

func (o *honestOperator) Header(_ context.Context, h types.Height) (*types.Words, error) {
	if int(h) >= len(o.w.blocks) {
		return nil, aggregator.ErrNotFound
	}
	return &o.w.blocks[h], nil
}

func (o *honestOperator) Path(_ context.Context, h, anchor types.Height) ([]types.Hash, error) {
	return types.TreeProof(o.w.hashes(anchor), uint64(h)), nil
}

// Table returns the same members for every epoch.
func (o *honestOperator) Table(_ context.Context, e types.Epoch) (*committee.Committee, error) {
	if o.w.later != nil {
		return o.w.later.WithEpoch(e, types.Hash{}), nil
	}
	c, err := o.w.Start.Committee(0)
	if err != nil {
		return nil, err
	}
	return c.WithEpoch(e, types.Hash{}), nil
}

// flakyClient is an Ethereum client that can drop transactions.
type flakyClient struct {
	*ethclient.Client
	drop    bool
	failure error
	sent    int
	// midRead runs once, before a contract call. That call then returns the latest state instead of the requested one.
	midRead func()
}

func (f *flakyClient) HeaderByNumber(ctx context.Context, n *big.Int) (*gethtypes.Header, error) {
	if f.failure != nil {
		return nil, f.failure
	}
	return f.Client.HeaderByNumber(ctx, n)
}

func (f *flakyClient) SendTransaction(ctx context.Context, tx *gethtypes.Transaction) error {
	if f.drop {
		return nil
	}
	f.sent++
	return f.Client.SendTransaction(ctx, tx)
}

// process simulates the process of one aggregator.
type process struct {
	t          testing.TB
	w          *testChain
	dir        string
	account    int
	wire       *flakyClient
	sources    []aggregator.Source
	tables     operatorapi.TableSource
	set        aggregator.Settings
	budget     *big.Int       // Fee budget of one checkpoint in wei, or nil for the default.
	remote     common.Address // The light client on a second chain, or zero.
	poster     *poster.Poster
	posts      func(aggregator.Poster) aggregator.Poster // Optionally wraps the transaction manager.
	checker    *tablecheck.Checker                       // Optional.
	aggregator *aggregator.Aggregator
	log        bytes.Buffer // The aggregator's log.
}

func (tc *testChain) newProcess(t testing.TB, sources ...aggregator.Source) *process {
	t.Helper()
	p := &process{
		t: t, w: tc, dir: t.TempDir(), account: tc.Payer(), wire: &flakyClient{Client: tc.L1.Client()},
		sources: sources, tables: &honestOperator{t: t, w: tc},
		set: aggregator.Settings{Policy: aggregator.Policy{Blocks: 10, Time: 12 * time.Second}, Poll: time.Millisecond,
			Timeout: time.Minute},
	}
	if len(sources) == 0 {
		p.sources = []aggregator.Source{&honestOperator{t: t, w: tc}}
	}
	return p
}

func (p *process) address() common.Address { return p.w.L1.Account(p.account).Address }

// start starts the aggregator from its state on disk.
func (p *process) start() {
	p.t.Helper()
	var err error
	p.poster, err = poster.Open(poster.Config{Journal: filepath.Join(p.dir, "posts.json"), Confirmations: 2,
		BumpAfter: 2, MaxCost: p.budget}, p.wire,
		poster.FromKey(p.w.L1.Account(p.account).Key), zerolog.Nop())
	if err != nil {
		p.t.Fatal(err)
	}
	var posts aggregator.Poster = p.poster
	if p.posts != nil {
		posts = p.posts(posts)
	}
	p.set.State = filepath.Join(p.dir, "state.json")
	p.aggregator, err = aggregator.New(p.set, aggregator.Deps{
		Domain: p.w.Start.Domain, Genesis: p.w.Start.Committee,
		Tables: []operatorapi.TableSource{p.tables}, Sources: p.sources,
		L1: p.wire, LightClient: cmp.Or(p.remote, p.w.Deployment.LightClient), Remote: p.remote != common.Address{},
		Poster: posts, Log: zerolog.New(zerolog.SyncWriter(&p.log)),
		Metrics: aggregator.NewMetrics(), TableCheck: p.checker,
	})
	if err != nil {
		p.t.Fatal(err)
	}
	p.aggregator.StopClock()
}

// kill discards all state that was only in memory.
func (p *process) kill() {
	p.t.Helper()
	if p.poster == nil {
		return
	}
	if err := p.poster.Close(); err != nil {
		p.t.Error(err)
	}
	p.poster = nil
}

// step runs one step of the aggregator and of its transaction manager.
func (p *process) step() {
	p.t.Helper()
	p.decide()
	p.send()
}

func (p *process) decide() {
	p.t.Helper()
	if err := p.aggregator.Step(p.t.Context()); err != nil {
		p.t.Fatal(err)
	}
}

func (p *process) send() {
	p.t.Helper()
	if err := p.poster.Step(p.t.Context()); err != nil {
		p.t.Fatal(err)
	}
}

func (p *process) steps(n int) {
	p.t.Helper()
	for range n {
		p.w.Mine(p.t, 1)
		p.step()
	}
	if err := p.aggregator.Step(p.t.Context()); err != nil {
		p.t.Fatal(err)
	}
}

func (p *process) nonce() uint64 { return p.w.Nonce(p.t, p.account) }

// price returns the current gas price, in wei.
func (tc *testChain) price(t testing.TB) *big.Int {
	t.Helper()
	price, err := tc.L1.Client().SuggestGasPrice(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return price
}

// final reads the finalized height directly from the light client.
func (tc *testChain) final(t testing.TB) types.Height {
	t.Helper()
	lc, err := bindings.NewLightClientCaller(tc.Deployment.LightClient, tc.L1.Client())
	if err != nil {
		t.Fatal(err)
	}
	f, err := lc.Finalized(&bind.CallOpts{Context: t.Context()})
	if err != nil {
		t.Fatal(err)
	}
	h := types.Height(f.Height)
	if h > 0 && types.Hash(f.BlockHash) != tc.blocks[h].Hash() {
		t.Fatalf("L1 calls another block of height %d final", h)
	}
	return h
}

// table reads an epoch's stake table commitment from the light client.
func (tc *testChain) table(t testing.TB, e types.Epoch) types.Hash {
	t.Helper()
	lc, err := bindings.NewLightClientCaller(tc.Deployment.LightClient, tc.L1.Client())
	if err != nil {
		t.Fatal(err)
	}
	h, err := lc.TableOf(&bind.CallOpts{Context: t.Context()}, uint64(e))
	if err != nil {
		t.Fatal(err)
	}
	return h
}

func (tc *testChain) wantFinal(t testing.TB, h types.Height) {
	t.Helper()
	if got := tc.final(t); got != h {
		t.Fatalf("L1 calls height %d final, want %d", got, h)
	}
}

// tableExpiry returns the last L1 block in which an epoch's stake table is valid.
func (tc *testChain) tableExpiry(t testing.TB, e types.Epoch) uint64 {
	t.Helper()
	lc, err := bindings.NewLightClientCaller(tc.Deployment.LightClient, tc.L1.Client())
	if err != nil {
		t.Fatal(err)
	}
	age, err := lc.EpochAge(&bind.CallOpts{Context: t.Context()}, uint64(e))
	if err != nil || !age.Known {
		t.Fatalf("table of epoch %d: %+v, %v", e, age, err)
	}
	return age.Expires
}

func (tc *testChain) head(t testing.TB) uint64 {
	t.Helper()
	n, err := tc.L1.Client().BlockNumber(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return n
}

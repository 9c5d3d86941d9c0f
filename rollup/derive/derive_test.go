package derive_test

import (
	"context"
	"crypto/ecdsa"
	"math/big"
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/consensus/beacon"
	"github.com/ethereum/go-ethereum/consensus/ethash"
	"github.com/ethereum/go-ethereum/core"
	"github.com/ethereum/go-ethereum/core/rawdb"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
)

func account(i byte) *ecdsa.PrivateKey {
	key, err := crypto.ToECDSA(common.LeftPadBytes([]byte{i}, 32))
	if err != nil {
		panic(err)
	}
	return key
}

func addressOf(key *ecdsa.PrivateKey) common.Address { return crypto.PubkeyToAddress(key.PublicKey) }

func rules() *params.ChainConfig {
	c := *params.AllDevChainProtocolChanges
	c.BogotaTime = nil
	return &c
}

var testRules = derive.Rules{Deadline: 60, Silence: 20}

// rollup is a test chain together with the Pipeline that derives its blocks.
type rollup struct {
	t     testing.TB
	chain *core.BlockChain
	next  *derive.Pipeline
	inbox derive.Inbox
	rules derive.Rules
}

// newRollup returns a version 1 rollup on which accounts 1 and 2 have 1 ETH each.
func newRollup(t testing.TB, gasLimit uint64, inbox derive.Inbox) *rollup {
	t.Helper()
	genesis := &core.Genesis{Config: rules(), GasLimit: gasLimit, Difficulty: common.Big0, BaseFee: big.NewInt(1e9),
		ExtraData: derive.Cursor{}.Extra(), Alloc: core.SystemContractAllocs()}
	for i := byte(1); i <= 2; i++ {
		genesis.Alloc[addressOf(account(i))] = gethtypes.Account{Balance: big.NewInt(params.Ether)}
	}
	chain, err := core.NewBlockChain(rawdb.NewMemoryDatabase(), genesis, beacon.New(ethash.NewFaker()),
		core.DefaultConfig().WithArchive(true))
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(chain.Stop)
	return &rollup{t, chain, derive.New(testRules, chain, inbox), inbox, testRules}
}

// take passes a sequencer block to the pipeline, and inserts the resulting block. It returns its inputs.
func (r *rollup) take(b *client.Namespace) *derive.Attributes {
	r.t.Helper()
	a, err := r.next.Next(r.t.Context(), b)
	if err != nil {
		r.t.Fatal(err)
	}
	if a == nil {
		return nil
	}
	block, err := derive.Build(r.t.Context(), r.chain, a)
	if err == nil {
		_, err = r.chain.InsertChain(gethtypes.Blocks{block})
	}
	if err != nil {
		r.t.Fatalf("block from height %d: %v", b.Height, err)
	}
	return a
}

// restart creates a new pipeline, and passes it the blocks that it needs up to a height.
func (r *rollup) restart(stream []*client.Namespace, upTo types.Height) {
	r.t.Helper()
	r.next = derive.New(r.rules, r.chain, r.inbox)
	first, err := r.next.First()
	if err != nil {
		r.t.Fatal(err)
	}
	for _, b := range stream {
		if b.Height >= first && b.Height <= upTo {
			r.take(b)
		}
	}
}

func (r *rollup) transactionsOf(number uint64) (nonces []uint64) {
	for _, tx := range r.chain.GetBlockByNumber(number).Transactions() {
		nonces = append(nonces, tx.Nonce())
	}
	return nonces
}

func (r *rollup) balance(a common.Address) uint64 {
	r.t.Helper()
	head := r.chain.CurrentBlock()
	state, err := r.chain.StateAt(head.Root, head.Number, head.Time)
	if err != nil {
		r.t.Fatal(err)
	}
	return state.GetBalance(a).Uint64()
}

// receiver returns an address that is not a precompiled contract.
func receiver(i byte) *common.Address { return &common.Address{0: 0xee, 19: i} }

// transfer returns a transaction that sends 1 wei to a receiver.
func transfer(t testing.TB, from *ecdsa.PrivateKey, nonce uint64, to byte) []byte {
	t.Helper()
	tx, err := gethtypes.SignNewTx(from, gethtypes.LatestSigner(rules()), &gethtypes.DynamicFeeTx{
		ChainID: rules().ChainID, Nonce: nonce, GasTipCap: common.Big1, GasFeeCap: big.NewInt(1e10), Gas: params.TxGas,
		To: receiver(to), Value: common.Big1})
	if err != nil {
		t.Fatal(err)
	}
	raw, err := tx.MarshalBinary()
	if err != nil {
		t.Fatal(err)
	}
	return raw
}

// sequenced returns a sequencer block with a timestamp.
func sequenced(height, ms uint64, txs ...[]byte) *client.Namespace {
	b := &client.Namespace{Height: types.Height(height), Block: types.Keccak([]byte{byte(height)}), TimestampMs: ms}
	for _, tx := range txs {
		b.Transactions = append(b.Transactions, payload.Transaction{Data: tx})
	}
	return b
}

func TestPipelineClosesOneBlockPerSecond(t *testing.T) {
	r := newRollup(t, 30_000_000, derive.NoInbox)
	for h, ms := range []uint64{10_000, 10_400, 10_999, 11_000, 14_700, 14_900} {
		r.take(sequenced(uint64(h+1), ms))
	}
	var times []uint64
	for n := range r.chain.CurrentBlock().Number.Uint64() {
		times = append(times, r.chain.GetHeaderByNumber(n+1).Time)
	}
	if want := []uint64{10, 11, 14}; !slices.Equal(times, want) {
		t.Fatalf("blocks at seconds %v, want %v", times, want)
	}
	if got := r.chain.CurrentBlock().MixDigest; got != common.Hash(types.Keccak([]byte{5})) {
		t.Errorf("PREVRANDAO is %s, not the closing block's hash", got)
	}
}

func TestBuildExecutesAnEarlyTransactionAfterItsPredecessor(t *testing.T) {
	r, one, two := newRollup(t, 30_000_000, derive.NoInbox), account(1), account(2)
	r.take(sequenced(1, 10_000, transfer(t, one, 2, 9), transfer(t, one, 1, 9), transfer(t, two, 0, 9)))
	if got := r.transactionsOf(1); !slices.Equal(got, []uint64{0}) {
		t.Fatalf("block 1 has nonces %v, want only the other account's transaction", got)
	}
	r.take(sequenced(2, 11_000, transfer(t, one, 0, 9), transfer(t, two, 1, 9)))
	block := r.chain.GetBlockByNumber(2)
	if got := r.transactionsOf(2); !slices.Equal(got, []uint64{0, 1, 2, 1}) {
		t.Fatalf("block 2 has nonces %v, want 0 1 2 of one account, then 1 of the other: %v", got, block.Hash())
	}
}

func TestBuildSkipsInvalidTransactions(t *testing.T) {
	r, one := newRollup(t, 30_000_000, derive.NoInbox), account(1)
	good := transfer(t, one, 0, 9)
	batch, err := (&derive.Batch{Salt: 7, Transactions: [][]byte{{1, 2, 3}, good, transfer(t, one, 1, 9)}}).Encode()
	if err != nil {
		t.Fatal(err)
	}
	r.take(sequenced(1, 10_000, nil, []byte{0}, []byte{0, 0xff}, []byte("hello"), transfer(t, account(3), 0, 9), batch,
		good))
	if got := r.transactionsOf(1); !slices.Equal(got, []uint64{0, 1}) {
		t.Fatalf("nonces %v, want 0 and 1 once", got)
	}
}

func TestVersion1DropsTransactionsAfterTheRetryWindow(t *testing.T) {
	r, one := newRollup(t, 2*params.TxGas, derive.NoInbox), account(1)
	var txs [][]byte
	for nonce := range uint64(2*derive.RetryWindow + 3) {
		txs = append(txs, transfer(t, one, nonce, 9))
	}
	r.take(sequenced(1, 10_000, txs...))
	for h := uint64(2); h <= derive.RetryWindow+3; h++ {
		r.take(sequenced(h, 9_000+1_000*h))
	}
	if got := r.balance(*receiver(9)); got != 2*derive.RetryWindow {
		t.Fatalf("%d transfers were executed, want %d: two a block, in %d blocks", got, 2*derive.RetryWindow,
			derive.RetryWindow)
	}
}

// entries returns an inbox with one entry per L1 block, starting with 101. A block's time equals its number.
func entries(list ...derive.Entry) derive.Inbox {
	return func(_ context.Context, due derive.Due) (out []derive.Entry, err error) {
		for i, e := range list {
			e.Number, e.L1, e.Seconds = uint64(i), uint64(101+i), uint64(101+i)
			if due.Has(&e) {
				out = append(out, e)
			}
		}
		return out, nil
	}
}

func TestBuildExecutesInboxEntriesFirstAndOnce(t *testing.T) {
	forced := derive.Decode(transfer(t, account(2), 0, 8))[0]
	r := newRollup(t, 30_000_000, entries(derive.Entry{To: *receiver(7), AmountGwei: 5},
		derive.Entry{}, derive.Entry{Transaction: forced}, derive.Entry{To: *receiver(7), AmountGwei: 1}))
	for h, l1 := range []uint64{100, 101, 103, 103, 90, 104} {
		b := sequenced(uint64(h+1), 10_000+1_000*uint64(h), transfer(t, account(1), uint64(h), 9))
		b.L1.Number = l1
		r.take(b)
	}
	if got := r.balance(*receiver(7)); got != 6*params.GWei {
		t.Errorf("deposits gave %d wei, want 6 gwei", got)
	}
	if got := r.chain.GetBlockByNumber(3).Transactions(); len(got) != 2 || got[0].Hash() != forced.Hash() {
		t.Errorf("block 3 has %d transactions, and the forced one is not first", len(got))
	}
	at, err := derive.CursorOf(r.chain.CurrentBlock())
	if want := (derive.Cursor{Height: 6, L1: 104, Entry: 4}); err != nil || at != want {
		t.Errorf("the chain ends at %+v, %v, want %+v", at, err, want)
	}
}

// One of two nodes restarts after every sequencer block. Both must derive the same blocks, which shows that pending
// transactions and inbox entries are not lost with a node's memory.
func TestPipelineDerivesTheSameBlocksAfterEveryRestart(t *testing.T) {
	forAllVersions(t, testRestarts)
}

func testRestarts(t *testing.T, newRollup constructor) {
	var list []derive.Entry
	for i := range 12 {
		list = append(list, derive.Entry{Transaction: derive.Decode(transfer(t, account(2), uint64(i), 8))[0]})
	}
	const blocks = 50
	steady := newRollup(t, 3*params.TxGas, entries(list...))
	restarted := newRollup(t, 3*params.TxGas, entries(list...))
	var stream []*client.Namespace
	for h := uint64(1); h <= blocks; h++ {
		b := sequenced(h, 10_000+300*h)
		if h <= 20 { // submit the transactions of each pair in reverse nonce order
			b = sequenced(h, 10_000+300*h, transfer(t, account(1), (h-1)^1, 9))
		}
		b.L1.Number = 100 + h/2
		stream = append(stream, b)
	}
	for _, b := range stream {
		steady.take(b)
		restarted.restart(stream, b.Height)
	}
	if a, b := steady.chain.CurrentBlock(), restarted.chain.CurrentBlock(); a.Hash() != b.Hash() {
		t.Fatalf("blocks %d %s and %d %s", a.Number, a.Root, b.Number, b.Root)
	}
	if got := steady.balance(*receiver(9)) + steady.balance(*receiver(8)); got != 32 {
		t.Fatalf("%d transfers were executed, want 20 sequenced and 12 forced", got)
	}
}

// Inbox entries must be included once their deadline has passed, even if the sequencer keeps referring to an old L1
// block.
func TestPipelineIncludesEntriesAfterTheDeadline(t *testing.T) {
	r := newRollup(t, 30_000_000, entries(derive.Entry{To: *receiver(7), AmountGwei: 1},
		derive.Entry{To: *receiver(7), AmountGwei: 1}))
	// The blocks have the timestamps 160 to 163, and the two entries have the timestamps 101 and 102.
	for h, want := range []uint64{0, 1, 2, 2} {
		b := sequenced(uint64(h+1), 160_000+1_000*uint64(h))
		b.L1.Number = 50
		r.take(b)
		if got := r.balance(*receiver(7)); got != want*params.GWei {
			t.Errorf("after block %d there are %d wei, want %d gwei", h+1, got, want)
		}
	}
}

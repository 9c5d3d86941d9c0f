package statesync

import (
	"context"
	"errors"
	"math/big"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/consensus/beacon"
	"github.com/ethereum/go-ethereum/consensus/ethash"
	"github.com/ethereum/go-ethereum/core"
	"github.com/ethereum/go-ethereum/core/rawdb"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/ethdb"
	"github.com/ethereum/go-ethereum/rlp"
	"github.com/ethereum/go-ethereum/rpc"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/eth/evmnode"
)

const length = 12

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// fixture is a chain in which each block deploys a contract that has code and storage, and emits a log.
type fixture struct {
	t       *testing.T
	genesis *core.Genesis
	blocks  []*types.Block // from block 1
	api     *API
}

func newFixture(t *testing.T) *fixture {
	key, err := crypto.GenerateKey()
	check(t, err)
	f := &fixture{t: t, genesis: &core.Genesis{Config: evmnode.OsakaRules(7), Difficulty: new(big.Int),
		GasLimit: 30_000_000, BaseFee: big.NewInt(1), Alloc: core.SystemContractAllocs()}}
	f.genesis.Alloc[crypto.PubkeyToAddress(key.PublicKey)] = types.Account{Balance: big.NewInt(1e18)}
	// sstore(0, number); log0(0, 0); mstore(0, number); return(0, 32)
	create := common.FromHex("435f55" + "5f5fa0" + "435f52" + "60205ff3")
	_, f.blocks, _ = core.GenerateChainWithGenesis(f.genesis, beacon.New(ethash.NewFaker()), length,
		func(i int, b *core.BlockGen) {
			b.AddTx(types.MustSignNewTx(key, b.Signer(), &types.DynamicFeeTx{Nonce: uint64(i), Gas: 200_000,
				GasFeeCap: big.NewInt(100), Data: create}))
			b.AddWithdrawal(&types.Withdrawal{Address: common.Address{byte(i), 1}, Amount: 5})
		})
	db := rawdb.NewMemoryDatabase()
	_, err = f.open(db).InsertChain(f.blocks)
	check(t, err)
	f.api = NewAPI(db)
	return f
}

func (f *fixture) open(db ethdb.Database) *core.BlockChain {
	config := core.DefaultConfig().WithArchive(true).WithStateScheme(rawdb.HashScheme)
	config.SnapshotLimit, config.TrieCleanLimit = 0, 0
	chain, err := core.NewBlockChain(db, f.genesis, beacon.New(ethash.NewFaker()), config)
	check(f.t, err)
	f.t.Cleanup(chain.Stop)
	return chain
}

func (f *fixture) emptyDatabase() ethdb.Database {
	db := rawdb.NewMemoryDatabase()
	f.open(db).Stop()
	return db
}

// source serves the fixture in small parts, and can change its responses.
type source struct {
	api      *API
	block    func(*Block)
	preimage func([]byte) []byte
	served   func()
}

// Blocks is sync_blocks.
func (s source) Blocks(genesis, hash common.Hash, count uint64) ([]Block, error) {
	blocks, err := s.api.Blocks(genesis, hash, min(count, 3))
	if s.block != nil && err == nil {
		s.block(&blocks[len(blocks)-1])
	}
	s.served()
	return blocks, err
}

// Preimages is sync_preimages.
func (s source) Preimages(genesis common.Hash, hashes []common.Hash) ([][]byte, error) {
	items, err := s.api.Preimages(genesis, hashes[:min(len(hashes), 8)])
	if s.preimage != nil && err == nil {
		items[0] = s.preimage(items[0])
	}
	s.served()
	return items, err
}

func (f *fixture) serve(s source) string {
	if s.api = f.api; s.served == nil {
		s.served = func() {}
	}
	server := rpc.NewServer()
	check(f.t, server.RegisterName(Namespace, s))
	web := httptest.NewServer(server)
	f.t.Cleanup(web.Close)
	return web.URL
}

// copyTo downloads the chain up to head, given the state root of the block anchor.
func (f *fixture) copyTo(ctx context.Context, db ethdb.Database, anchor, head uint64, urls ...string) error {
	d := NewDownload(db, NewSources(urls, 0, zerolog.Nop()), func(Progress) {})
	parent, err := d.Parent(ctx, anchor, f.blocks[anchor-1].Root())
	if err != nil {
		return err
	}
	header, err := d.Ancestor(ctx, parent, head)
	if err != nil {
		return err
	}
	if err := errors.Join(d.Blocks(ctx, header), d.State(ctx, header.Root)); err != nil {
		return err
	}
	batch := db.NewBatch()
	d.SetHead(batch, header)
	return batch.Write()
}

// expectComplete checks that a database has all data up to head, and can execute the remaining blocks.
func (f *fixture) expectComplete(db ethdb.Database, head uint64) {
	t, chain := f.t, f.open(db)
	t.Helper()
	want := f.blocks[head-1].Hash()
	if chain.CurrentBlock().Hash() != want || chain.CurrentFinalBlock().Hash() != want {
		t.Fatalf("the head is block %d, want %d", chain.CurrentBlock().Number, head)
	}
	if chain.GetHeaderByNumber(head+1) != nil {
		t.Error("the canonical chain continues after its head")
	}
	state, err := chain.State()
	check(t, err)
	for _, b := range f.blocks[:head] {
		receipt, _, number, _ := rawdb.ReadCanonicalReceipt(db, b.Transactions()[0].Hash(), f.genesis.Config)
		if receipt == nil || number != b.NumberU64() || len(receipt.Logs) != 1 {
			t.Fatalf("block %d has the receipt %+v", b.Number(), receipt)
		}
		want, contract := common.BigToHash(b.Number()), receipt.ContractAddress
		if common.BytesToHash(state.GetCode(contract)) != want || state.GetState(contract, common.Hash{}) != want {
			t.Errorf("the contract of block %d is incomplete: %v", b.Number(), state.Error())
		}
	}
	_, err = chain.InsertChain(f.blocks[head:])
	check(t, err)
}

// edit changes a value in its RLP encoding.
func edit[T any](t *testing.T, raw []byte, change func(*T)) []byte {
	var value T
	err := rlp.DecodeBytes(raw, &value)
	change(&value)
	out, encodeErr := rlp.EncodeToBytes(&value)
	if err = errors.Join(err, encodeErr); err != nil {
		t.Error(err)
	}
	return out
}

func TestDownloadRejectsChangedDataAndUsesAnotherSource(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	honest := f.serve(source{})
	for name, faulty := range map[string]source{
		"extra data": {block: func(b *Block) {
			b.Header = edit(t, b.Header, func(h *types.Header) { h.Extra = []byte{1} })
		}},
		"time": {block: func(b *Block) { b.Header = edit(t, b.Header, func(h *types.Header) { h.Time++ }) }},
		"transaction": {block: func(b *Block) {
			b.Body = edit(t, b.Body, func(b *types.Body) { b.Transactions[0] = types.NewTx(&types.DynamicFeeTx{}) })
		}},
		"deposit": {block: func(b *Block) {
			b.Body = edit(t, b.Body, func(b *types.Body) { b.Withdrawals[0].Amount++ })
		}},
		"log": {block: func(b *Block) {
			b.Receipts = edit(t, b.Receipts, func(r *[]*types.ReceiptForStorage) { (*r)[0].Logs = nil })
		}},
		"no receipts": {block: func(b *Block) { b.Receipts = rlp.EmptyList }},
		"state":       {preimage: func(data []byte) []byte { return append([]byte{0}, data...) }},
	} {
		db, url := f.emptyDatabase(), f.serve(faulty)+"/secret-key"
		err := f.copyTo(t.Context(), db, 10, 9, url)
		if err == nil || !strings.Contains(err.Error(), "no source") || strings.Contains(err.Error(), "secret-key") {
			t.Fatalf("%s: %v", name, err)
		}
		check(t, f.copyTo(t.Context(), db, 10, 9, url, honest))
		f.expectComplete(db, 9)
	}
}

func TestDownloadResumesWithAnotherRoot(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	var requests, stopAt atomic.Int64
	var stop atomic.Pointer[context.CancelFunc]
	url := f.serve(source{served: func() {
		if requests.Add(1) == stopAt.Load() {
			(*stop.Load())()
		}
	}})
	check(t, f.copyTo(t.Context(), f.emptyDatabase(), 10, 9, url))
	total := requests.Load()
	for i := int64(1); i <= total; i += 2 {
		db := f.emptyDatabase()
		ctx, cancel := context.WithCancel(t.Context())
		stop.Store(&cancel)
		requests.Store(0)
		stopAt.Store(i)
		if err := f.copyTo(ctx, db, 10, 9, url); !errors.Is(err, context.Canceled) {
			t.Fatalf("interrupted at request %d: %v", i, err)
		}
		cancel()
		// Resume with a target block that is lower than, equal to or higher than the interrupted attempt's block 9.
		head := uint64(7 + i%5)
		stopAt.Store(0)
		requests.Store(0)
		check(t, f.copyTo(t.Context(), db, length, head, url))
		f.expectComplete(db, head)
	}
}

func TestDownloadDoesNotFetchStoredDataAgain(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	db := f.emptyDatabase()
	check(t, f.copyTo(t.Context(), db, 10, 9, f.serve(source{})))
	d := NewDownload(db, NewSources(nil, 0, zerolog.Nop()), func(Progress) {})
	check(t, errors.Join(d.Blocks(t.Context(), f.blocks[8].Header()), d.State(t.Context(), f.blocks[8].Root())))
}

func TestAPIOnlyServesStateAndBlocksOfItsChains(t *testing.T) {
	t.Parallel()
	f := newFixture(t)
	genesis, other := f.genesis.ToBlock().Hash(), common.Hash{1}
	check(t, f.api.chains[genesis].Put(other[:], []byte("another record")))
	if items, err := f.api.Preimages(genesis, []common.Hash{other}); err == nil {
		t.Errorf("served %q", items)
	}
	if _, err := f.api.Blocks(other, f.blocks[0].Hash(), 1); err == nil {
		t.Error("served a block for an unknown chain")
	}
	if blocks, err := f.api.Blocks(genesis, f.blocks[2].Hash(), 1<<60); len(blocks) != 4 {
		t.Errorf("served %d blocks: %v", len(blocks), err)
	}
}

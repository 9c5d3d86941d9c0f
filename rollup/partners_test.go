package rollup

import (
	"crypto/ecdsa"
	"math/big"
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
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// testPartners are the chains 1001 and 1002. Each uses its chain id as its namespace.
var testPartners = []Partner{{1001, common.Address{1}, "1001.json"}, {1002, common.Address{2}, "1002.json"}}

// partnerGenesis returns the genesis of one of testPartners, in which an account has 10 ETH.
func partnerGenesis(t *testing.T, i int, rich common.Address) *Genesis {
	t.Helper()
	own, other := testPartners[i], testPartners[1-i]
	g, err := NewGenesis(own.ChainID, Terms{Namespace: types.NamespaceID(own.ChainID), Contract: own.Contract,
		L1Chain: 1, Partners: []Partner{other}}, derive.Cursor{}, 0,
		map[common.Address]*big.Int{rich: new(big.Int).Mul(big.NewInt(10), big.NewInt(params.Ether))})
	if err != nil {
		t.Fatal(err)
	}
	return g
}

// pair holds two partner rollups, which are derived together so that ETH can move between them within one block.
type pair struct {
	t         *testing.T
	key       *ecdsa.PrivateKey
	chains    []*core.BlockChain
	pipelines []*derive.Pipeline
	height    types.Height
}

func newPair(t *testing.T) *pair {
	t.Helper()
	key, err := crypto.ToECDSA(common.LeftPadBytes([]byte{7}, 32))
	if err != nil {
		t.Fatal(err)
	}
	p := &pair{t: t, key: key}
	for i := range testPartners {
		chain, err := core.NewBlockChain(rawdb.NewMemoryDatabase(), partnerGenesis(t, i, p.owner()).Ethereum,
			beacon.New(ethash.NewFaker()), core.DefaultConfig().WithArchive(true))
		if err != nil {
			t.Fatal(err)
		}
		t.Cleanup(chain.Stop)
		p.chains = append(p.chains, chain)
		p.pipelines = append(p.pipelines, derive.New(derive.Rules{}, chain, derive.NoInbox))
	}
	return p
}

func (p *pair) owner() common.Address { return crypto.PubkeyToAddress(p.key.PublicKey) }

// send returns a signed transaction that sends ETH to another chain through a rollup's Outbox contract.
func (p *pair) send(on int, nonce uint64, chain uint64, to common.Address, ether int64) []byte {
	p.t.Helper()
	abi, err := bindings.OutboxMetaData.GetAbi()
	if err != nil {
		p.t.Fatal(err)
	}
	data, err := abi.Pack("send", new(big.Int).SetUint64(chain), to)
	if err != nil {
		p.t.Fatal(err)
	}
	id := p.chains[on].Config().ChainID
	tx, err := gethtypes.SignNewTx(p.key, gethtypes.LatestSignerForChainID(id), &gethtypes.DynamicFeeTx{ChainID: id,
		Nonce: nonce, GasTipCap: common.Big1, GasFeeCap: big.NewInt(1e10), Gas: 200_000, To: &OutboxAddress,
		Value: new(big.Int).Mul(big.NewInt(ether), big.NewInt(params.Ether)), Data: data})
	if err != nil {
		p.t.Fatal(err)
	}
	raw, err := tx.MarshalBinary()
	if err != nil {
		p.t.Fatal(err)
	}
	return raw
}

// take derives the next block of both partners from a sequencer block with these transactions in their namespaces.
func (p *pair) take(txs ...[]byte) {
	p.t.Helper()
	p.height++
	var sides []derive.Side
	for i, pipeline := range p.pipelines {
		b := &client.Namespace{Height: p.height, TimestampMs: uint64(p.height) * 1000}
		if txs[i] != nil {
			b.Transactions = []payload.Transaction{{Data: txs[i]}}
		}
		a, err := pipeline.Next(p.t.Context(), b)
		if err != nil || a == nil {
			p.t.Fatalf("side %d: %v, %v", i, a, err)
		}
		sides = append(sides, derive.Side{Chain: p.chains[i], Attributes: a})
	}
	blocks, err := derive.BuildTogether(p.t.Context(), sides)
	if err != nil {
		p.t.Fatal(err)
	}
	for i, b := range blocks {
		if _, err := p.chains[i].InsertChain(gethtypes.Blocks{b}); err != nil {
			p.t.Fatal(err)
		}
	}
}

// want checks an account's balance on both partners, in ETH.
func (p *pair) want(a common.Address, ether ...int64) {
	p.t.Helper()
	for i, want := range ether {
		head := p.chains[i].CurrentBlock()
		state, err := p.chains[i].StateAt(head.Root, head.Number, head.Time)
		if err != nil {
			p.t.Fatal(err)
		}
		got := new(big.Int).Div(state.GetBalance(a).ToBig(), big.NewInt(params.Ether))
		if got.Int64() != want {
			p.t.Errorf("block %d: %s has %s ether on chain %d, want %d", head.Number, a, got, 1001+i, want)
		}
	}
}

// ETH that is burned on one rollup is minted on the other in the same block, in both directions.
func TestPartnersTransferETHWithinOneBlock(t *testing.T) {
	p, guest, other := newPair(t), common.Address{0xee}, common.Address{0xef}
	p.take(p.send(0, 0, 1002, guest, 2), p.send(1, 0, 1001, other, 3))
	p.want(guest, 0, 2)
	p.want(other, 3, 0)
	p.want(OutboxAddress, 2, 3)
	p.take(nil, nil)
	p.want(guest, 0, 2)
}

func TestPartnersOnlyMintWhatWasBurned(t *testing.T) {
	p, guest := newPair(t), common.Address{0xee}
	move := p.send(0, 0, 1002, guest, 2)
	p.take(nil, move)                          // no effect: it is only in the receiving rollup's namespace
	p.take(p.send(0, 0, 1002, guest, 11), nil) // more than the balance
	p.take(p.send(0, 0, 1003, guest, 1), nil)  // not a partner, so the call reverts
	p.take(p.send(0, 0, 1002, guest, 1), move) // the reverted call used this nonce
	p.take(p.send(0, 1, 1002, guest, 1), nil)  // succeeds
	p.take(p.send(0, 1, 1002, guest, 1), nil)  // a duplicate
	p.want(guest, 0, 1)
	p.want(OutboxAddress, 1, 0)
}

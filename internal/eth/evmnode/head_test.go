package evmnode

import (
	"crypto/ecdsa"
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/params"
)

func TestThePendingNonceIsNotBehindTheHead(t *testing.T) {
	config := *params.AllDevChainProtocolChanges
	genesis := &core.Genesis{Config: &config, Difficulty: new(big.Int), GasLimit: 30_000_000, BaseFee: big.NewInt(1),
		Alloc: core.SystemContractAllocs()}
	here, elsewhere := richAccount(t, genesis), richAccount(t, genesis)
	n, err := Open(Settings{Name: "test", Genesis: genesis})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := n.Close(); err != nil {
			t.Error(err)
		}
	})
	client := ethclient.NewClient(n.Server.Client())
	defer client.Close()

	// The pool blocks until every subscriber has received an event. The first channel signals that the transaction has
	// arrived. The second is never read, which keeps the pool from processing the next block.
	heard, deaf := make(chan core.NewTxsEvent, 1), make(chan core.NewTxsEvent)
	defer n.TxPool().SubscribeTransactions(heard, false).Unsubscribe()
	defer n.TxPool().SubscribeTransactions(deaf, false).Unsubscribe()
	if err := client.SendTransaction(t.Context(), firstTransfer(&config, here)); err != nil {
		t.Fatal(err)
	}
	<-heard
	_, blocks, _ := core.GenerateChainWithGenesis(genesis, n.Engine(), 1, func(_ int, b *core.BlockGen) {
		b.AddTx(firstTransfer(&config, elsewhere))
	})
	if _, err := n.BlockChain().InsertChain(blocks); err != nil {
		t.Fatal(err)
	}

	for where, key := range map[string]*ecdsa.PrivateKey{"in the pool": here, "in the head": elsewhere} {
		if nonce, err := client.PendingNonceAt(t.Context(), crypto.PubkeyToAddress(key.PublicKey)); nonce != 1 {
			t.Errorf("with a transaction %s the pending nonce is %d, want 1: %v", where, nonce, err)
		}
	}
	nonce, err := client.NonceAt(t.Context(), crypto.PubkeyToAddress(elsewhere.PublicKey), common.Big0)
	if nonce != 0 || err != nil {
		t.Errorf("the nonce in the genesis block is %d, want 0: %v", nonce, err)
	}
}

func richAccount(t *testing.T, genesis *core.Genesis) *ecdsa.PrivateKey {
	t.Helper()
	key, err := crypto.GenerateKey()
	if err != nil {
		t.Fatal(err)
	}
	genesis.Alloc[crypto.PubkeyToAddress(key.PublicKey)] = types.Account{Balance: big.NewInt(params.Ether)}
	return key
}

func firstTransfer(config *params.ChainConfig, from *ecdsa.PrivateKey) *types.Transaction {
	fee := big.NewInt(params.GWei)
	return types.MustSignNewTx(from, types.LatestSigner(config), &types.DynamicFeeTx{ChainID: config.ChainID,
		To: &common.Address{1}, Gas: params.TxGas, GasTipCap: fee, GasFeeCap: fee})
}

package rollup

import (
	"bytes"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io/fs"
	"math/big"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/encrypted"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/encryptedtest"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/rollup/derive"
)

var protections = []client.Protection{{Encrypted: true}, {FairOrder: true}, {Encrypted: true, FairOrder: true}}

func TestGenesisCommitsToItsProtection(t *testing.T) {
	plain := newTestGenesisV2(t)
	if text := genesisText(t, plain); strings.Contains(text, "encrypted") || strings.Contains(text, "fair_order") {
		t.Error("a genesis without these features has their keys")
	}
	hashes := map[common.Hash]bool{plain.Ethereum.Mixhash: true}
	for _, protection := range protections {
		p := testParams()
		p.Terms.Encrypted, p.Terms.FairOrder = protection.Encrypted, protection.FairOrder
		g, err := BuildGenesis(p)
		ok(t, err)
		parsed, err := ParseGenesis([]byte(genesisText(t, g)))
		ok(t, err)
		if parsed.protection() != protection || hashes[g.Ethereum.Mixhash] {
			t.Errorf("%+v was read as %+v, or has the mixHash of another genesis", protection, parsed.protection())
		}
		hashes[g.Ethereum.Mixhash] = true
		p.Terms.Sale = &derive.Sale{Marketplace: common.Address{3}, Seller: common.Address{4}, RoundSeconds: 12}
		_, err = BuildGenesis(p)
		wantError(t, err, "put its own ahead of them")
	}
}

// protectedWorld is a world whose sequencer has reached an epoch with an encryption key. The test performs the duties
// of the operators.
type protectedWorld struct {
	*world
	keys  *encryptedtest.Committee
	scope encrypted.Scope
	ms    uint64 // the timestamp of new sequencer blocks
}

func newProtectedWorld(t *testing.T, p client.Protection) *protectedWorld {
	w := &protectedWorld{world: newWorld(t), ms: uint64(time.Now().Unix()) * 1000}
	w.genesis.Terms.Silence, w.genesis.Terms.Encrypted, w.genesis.Terms.FairOrder = 0, p.Encrypted, p.FairOrder
	w.useVersion2()
	w.scope = encrypted.Scope{Separator: w.seq.Domain.Separator(), Namespace: 4242, Fair: p.FairOrder}
	w.keys = encryptedtest.New(t, w.scope.Separator, 2, 1)
	w.Start.Params.EpochBlocks = 16
	w.op.Do(func(c *apitest.Chain) {
		c.Epochs.EpochBlocks = 16
		c.Amend = func(b *types.Block) {
			b.Header.TimestampMs, b.Header.L1.Number = w.ms, w.named
			w.setTreeRoot(b)
		}
		for h := 1; h <= 34; h++ {
			if h == 19 {
				c.AppendDealing(w.keys.Dealing.Encode())
			} else {
				c.Append()
			}
		}
	})
	return w
}

// order adds a sequencer block in a new second, and returns its height. The next block makes it final.
func (w *protectedWorld) order(txs ...[]byte) (h types.Height) {
	var all []payload.Transaction
	for _, data := range txs {
		all = append(all, payload.Transaction{Namespace: 4242, Data: data})
	}
	w.op.Do(func(c *apitest.Chain) {
		w.ms += 1000
		h = c.Append(all...).Height
	})
	return h
}

// submitted waits until the rollup node has submitted a batch to the operator, and takes it out of the mempool.
func (w *protectedWorld) submitted() (data []byte) {
	avstest.Until(w.t, func() bool {
		for _, tx := range w.op.TakePending() {
			data = tx.Data
		}
		return data != nil
	})
	return data
}

func (w *protectedWorld) quorum(timeMs uint64, s types.Statement) fair.Group {
	return fair.Group{TimeMs: timeMs, Signers: w.seq.Everybody(), Sig: w.seq.Sign(s, w.seq.Everybody())}
}

func (w *protectedWorld) list(timeMs uint64, tx []byte) []byte {
	l := fair.List{Epoch: 1, Transactions: [][]byte{tx}} // a list from the previous epoch is still valid
	l.Groups = []fair.Group{w.quorum(timeMs, fair.Received{Epoch: 1, Namespace: 4242, Transactions: l.Hash(),
		TimeMs: timeMs})}
	return l.Encode(0)
}

func (w *protectedWorld) cutOff(timeMs uint64) []byte {
	c := fair.CutOff{WindowMs: fair.WindowMs, Group: w.quorum(timeMs, fair.Complete{Epoch: 2, Namespace: 4242,
		TimeMs: timeMs, WindowMs: fair.WindowMs})}
	return c.Encode(0)
}

// payment returns the user's first transaction. Of two such transactions, only the one that is ordered first runs.
func (w *protectedWorld) payment(memo string) (*gethtypes.Transaction, []byte) {
	tx := gethtypes.MustSignNewTx(w.L1.Account(2).Key, gethtypes.LatestSignerForChainID(big.NewInt(4242)),
		&gethtypes.DynamicFeeTx{ChainID: big.NewInt(4242), GasTipCap: big.NewInt(1e9), GasFeeCap: big.NewInt(1e10),
			Gas: 50_000, To: &common.Address{0xee}, Value: common.Big1, Data: []byte(memo)})
	raw, err := tx.MarshalBinary()
	ok(w.t, err)
	return tx, raw
}

// A wallet sends a transaction to a node. A rival transaction is sent later, and is readable earlier. The node restarts
// while the wallet's transaction waits for its cut-off and for its key.
func TestProtectedRollupKeepsAWalletsTransactionInPlace(t *testing.T) {
	const secret = "a memo that must stay secret"
	for _, p := range protections {
		t.Run(fmt.Sprintf("%+v", p), func(t *testing.T) {
			w, dir := newProtectedWorld(t, p), t.TempDir()
			n := w.run(dir, w.L1.HTTP())
			wallet, err := ethclient.Dial(n.url)
			ok(t, err)
			defer wallet.Close()
			tx, _ := w.payment(secret)
			_, rival := w.payment("rival")
			ok(t, wallet.SendTransaction(t.Context(), tx))
			sent, isFair := fair.CutSubmission(w.submitted())
			if isFair != p.FairOrder || bytes.Contains(sent, []byte(secret)) == p.Encrypted {
				t.Fatalf("the node submitted the batch without its protection")
			}
			checkPoolIsHidden(t, n, tx)
			restart := func() {
				w.order()
				avstest.Until(t, func() bool { return n.passed.Load() == uint64(w.seq.Tip()) })
				n.stop()
				if p.Encrypted {
					checkNotOnDisk(t, dir, secret)
				}
				n = w.run(dir, w.L1.HTTP())
			}
			var position types.Height
			if p.FairOrder {
				w.order(rival, w.list(60, rival), w.list(40, sent))
				restart()
				position = w.order(w.cutOff(100))
			} else {
				position = w.order(sent, rival)
			}
			complete := position
			if p.Encrypted {
				restart()
				complete = w.order(w.keys.Keys(w.scope, position, [][]byte{sent})...)
			}
			w.order()
			w.order()
			w.checkExecuted(tx, position, complete, n, w.run(t.TempDir(), w.L1.HTTP()))
		})
	}
}

// checkExecuted requires that all nodes have tx in the same block. The sequencer block at position must have closed
// that block, and its cursor must have the height complete.
func (w *protectedWorld) checkExecuted(tx *gethtypes.Transaction, position, complete types.Height, nodes ...running) {
	for _, n := range nodes {
		w.awaitTip(n)
		found, _ := n.own().GetCanonicalTransaction(tx.Hash())
		if found == nil {
			w.t.Fatal("the wallet's transaction did not run")
		}
		at, err := derive.CursorOf(n.own().GetHeaderByHash(found.BlockHash))
		if err != nil || at.Done != position || at.Height != complete {
			w.t.Errorf("its block has the cursor %+v, want Done %d and Height %d: %v", at, position, complete, err)
		}
		if n.own().CurrentBlock().Hash() != nodes[0].own().CurrentBlock().Hash() {
			w.t.Error("the nodes derived different blocks")
		}
	}
}

// checkPoolIsHidden requires that no JSON-RPC method reveals a pending transaction, its hash or its effect.
func checkPoolIsHidden(t *testing.T, n running, tx *gethtypes.Transaction) {
	t.Helper()
	c, err := rpc.Dial("ws" + strings.TrimPrefix(n.url, "http"))
	ok(t, err)
	defer c.Close()
	from, err := gethtypes.Sender(gethtypes.LatestSignerForChainID(tx.ChainId()), tx)
	ok(t, err)
	for method, args := range map[string][]any{"txpool_content": nil, "txpool_contentFrom": {from},
		"txpool_inspect": nil, "eth_newPendingTransactionFilter": {true}, "eth_subscribe": {"newPendingTransactions"},
		"eth_resend": {map[string]any{"from": from}}} {
		wantError(t, c.Call(nil, method, args...), "pending transactions are private")
	}
	for method, args := range map[string][]any{"eth_getBlockByNumber": {"pending", true},
		"eth_getBlockReceipts": {"pending"}, "eth_pendingTransactions": nil, "debug_traceBlockByNumber": {"pending"},
		"eth_getTransactionByBlockNumberAndIndex": {"pending", "0x0"}} {
		var result json.RawMessage
		_ = c.Call(&result, method, args...) // an error reveals nothing either
		if bytes.Contains(result, []byte(hex.EncodeToString(tx.Hash().Bytes()))) {
			t.Errorf("%s reveals the pending transaction", method)
		}
	}
	wallet := ethclient.NewClient(c)
	balance, err := wallet.PendingBalanceAt(t.Context(), *tx.To())
	ok(t, err)
	nonce, err := wallet.PendingNonceAt(t.Context(), from)
	ok(t, err)
	if balance.Sign() != 0 || nonce != 1 {
		t.Errorf("the pending balance is %v and the pending nonce %d, want 0 and 1", balance, nonce)
	}
}

func checkNotOnDisk(t *testing.T, dir, secret string) {
	t.Helper()
	ok(t, filepath.WalkDir(dir, func(path string, entry fs.DirEntry, err error) error {
		if err != nil || entry.IsDir() {
			return err
		}
		content, err := os.ReadFile(path)
		if bytes.Contains(content, []byte(secret)) {
			t.Errorf("%s has the plaintext before its key is final", path)
		}
		return err
	}))
}

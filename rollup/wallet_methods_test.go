package rollup

import (
	"cmp"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/rlp"
	"github.com/ethereum/go-ethereum/rpc"
)

// walletCall is a call that follows a preconfirmed receipt.
type walletCall struct {
	call    string // the method and its parameters, with the placeholders of prepareCalls
	waits   bool   // it only returns when the receipt's block is final
	differs string // the fields that may have changed by then, or wholeResult
	fails   string // a part of the expected error
	own     bool   // the first port does not have the same result
}

const wholeResult = "*"

var walletCalls = []walletCall{
	// The open block.
	{call: `eth_blockNumber`},
	{call: `eth_getBalance $sender,"latest"`},
	{call: `eth_getCode $contract,"latest"`},
	{call: `eth_getStorageAt $contract,"0x0","latest"`},
	{call: `eth_getTransactionCount $sender,"latest"`},
	{call: `eth_getTransactionCount $sender,"pending"`},
	{call: `eth_call $call`},
	{call: `eth_call $call,"pending",null,null`},
	{call: `eth_estimateGas $call`},
	{call: `eth_fillTransaction $call`, differs: "maxFeePerGas maxPriorityFeePerGas hash raw"},
	{call: `eth_fillTransaction $unsigned`},
	{call: `eth_fillTransaction {"from":1}`, fails: "invalid argument"},
	{call: `eth_getTransactionReceipt $tx`, differs: "blockHash"},
	{call: `eth_getTransactionByHash $tx`, differs: "blockHash"},
	{call: `eth_getTransactionByHash $legacy`, differs: "blockHash"},
	{call: `eth_getTransactionByHash $replaced`},
	{call: `eth_sendRawTransaction $usedNonce`, fails: "nonce too low"},
	{call: `eth_sendRawTransactionSync $usedNonce`, fails: "nonce too low"},
	{call: `espresso_sendTiedTransactions $tie`, own: true},
	{call: `espresso_getPreconfirmation $tx`, own: true},

	// The receipt's block, by its number.
	{call: `eth_getBalance $sender,$number`, waits: true},
	{call: `eth_getCode $contract,{"blockNumber":$number}`, waits: true},
	{call: `eth_getStorageAt $contract,"0x0",$number`, waits: true},
	{call: `eth_getTransactionCount $sender,$number`, waits: true},
	{call: `eth_call $call,$number`, waits: true},
	{call: `eth_estimateGas $call,$number`, waits: true},
	{call: `eth_getBlockByNumber $number,true`, waits: true},
	{call: `eth_getBlockReceipts $number`, waits: true},
	{call: `eth_getBlockTransactionCountByNumber $number`, waits: true},
	{call: `eth_getTransactionByBlockNumberAndIndex $number,"0x0"`, waits: true},
	{call: `eth_getRawTransactionByBlockNumberAndIndex $number,"0x0"`, waits: true},
	{call: `eth_getUncleByBlockNumberAndIndex $number,"0x0"`, waits: true},
	{call: `eth_getUncleCountByBlockNumber $number`, waits: true},
	{call: `eth_getLogs {"fromBlock":"0x1","toBlock":$number}`, waits: true},
	{call: `debug_traceBlockByNumber $number`, waits: true},

	// The latest state, in methods that only know final blocks.
	{call: `eth_call $call,"latest",null,{"gasLimit":"0xffffff"}`, waits: true},
	{call: `eth_estimateGas $call,"latest",null,{"gasLimit":"0xffffff"}`, waits: true},
	{call: `eth_simulateV1 {"blockStateCalls":[{"calls":[$call]}]}`, waits: true},
	{call: `eth_createAccessList $call`, waits: true},
	{call: `eth_getProof $contract,["0x0"],"latest"`, waits: true},
	{call: `eth_getStorageValues {$contract:[$zero]},"latest"`, waits: true},
	{call: `eth_getBlockByNumber "latest",false`, waits: true},
	{call: `eth_getHeaderByNumber "latest"`, waits: true},
	{call: `eth_getRawTransactionByHash $tx`, waits: true},
	{call: `eth_getLogs {}`, waits: true},
	{call: `eth_getFilterLogs $filter`, waits: true, own: true},
	{call: `eth_getFilterChanges $filter`, waits: true, own: true},
	{call: `eth_feeHistory "0x2","latest",[50]`, waits: true},
	{call: `eth_baseFee`, waits: true},
	{call: `eth_blobBaseFee`, waits: true},
	{call: `eth_config`, waits: true},
	{call: `eth_capabilities`, waits: true},
	{call: `eth_pendingTransactions`, waits: true},
	{call: `debug_traceCall $call,"latest"`, waits: true},
	{call: `debug_traceTransaction $tx`, waits: true},
	{call: `txpool_content`, waits: true},
	{call: `txpool_contentFrom $sender`, waits: true},
	{call: `txpool_inspect`, waits: true},
	{call: `txpool_status`, waits: true},

	// Older blocks.
	{call: `eth_getBalance $sender,"0x1"`},
	{call: `eth_getBlockByNumber "0x1",false`},
	{call: `eth_getBlockByNumber "safe",false`, differs: wholeResult},
	{call: `eth_getProof $sender,[],$oldHash`},
	{call: `eth_feeHistory "0x1","0x1",[]`},
	{call: `eth_getLogs {"fromBlock":"earliest","toBlock":"0x1"}`},
	{call: `eth_getLogs {"blockHash":$oldHash}`},
	{call: `eth_getBlockByHash $oldHash,true`},
	{call: `eth_getHeaderByHash $oldHash`},
	{call: `eth_getBlockTransactionCountByHash $oldHash`},
	{call: `eth_getTransactionByBlockHashAndIndex $oldHash,"0x0"`},
	{call: `eth_getRawTransactionByBlockHashAndIndex $oldHash,"0x0"`},
	{call: `debug_traceBlockByHash $oldHash`},
	{call: `eth_getUncleByBlockHashAndIndex $oldHash,"0x0"`, waits: true},
	{call: `eth_getUncleCountByBlockHash $oldHash`, waits: true},
	{call: `debug_intermediateRoots $oldHash`, waits: true},
	{call: `debug_traceBlock $oldBlock`, waits: true},

	// The node, and its suggestions for fees.
	{call: `eth_chainId`},
	{call: `eth_accounts`},
	{call: `net_version`},
	{call: `net_listening`},
	{call: `net_peerCount`},
	{call: `web3_clientVersion`},
	{call: `web3_sha3 "0x01"`},
	{call: `rpc_modules`, own: true},
	{call: `eth_syncing`, differs: "currentBlock highestBlock"},
	{call: `espresso_status`, differs: "block finalized sequencer_height checkpoint l1_block"},
	{call: `eth_gasPrice`, differs: wholeResult},
	{call: `eth_maxPriorityFeePerGas`, differs: wholeResult},

	// Filters and subscriptions, whose ids are random.
	{call: `eth_newFilter {}`, differs: wholeResult},
	{call: `eth_newBlockFilter`, differs: wholeResult},
	{call: `eth_newPendingTransactionFilter`, differs: wholeResult},
	{call: `eth_uninstallFilter "0x1"`},
	{call: `eth_subscribe "newHeads"`, differs: wholeResult},
	{call: `eth_subscribe "logs",{}`, differs: wholeResult},
	{call: `eth_subscribe "newPendingTransactions"`, differs: wholeResult},
	{call: `eth_subscribe "transactionReceipts"`, differs: wholeResult},
	{call: `eth_subscribe "syncing"`, differs: wholeResult},
	{call: `eth_unsubscribe "0x1"`, fails: "not found"},
	{call: `debug_subscribe "traceChain",$number,$number`, waits: true, fails: "needs to come after"},

	// Methods that always fail, because the node has no keys, no bad blocks and no access to files.
	{call: `eth_sendTransaction $call`, waits: true, fails: "unknown account"},
	{call: `eth_sign $sender,"0x01"`, waits: true, fails: "unknown account"},
	{call: `eth_signTransaction $unsigned`, waits: true, fails: "unknown account"},
	{call: `eth_resend $unsigned`, waits: true, fails: "not found"},
	{call: `debug_traceBadBlock $oldHash`, waits: true, fails: "not found"},
	{call: `debug_traceBlockFromFile "block"`, waits: true, fails: "disabled"},
	{call: `debug_standardTraceBlockToFile $oldHash`, waits: true, fails: "disabled"},
	{call: `debug_standardTraceBadBlockToFile $oldHash`, waits: true, fails: "disabled"},

	// go-ethereum registers this method by accident. Its parameter is a Go channel, which JSON cannot encode.
	{call: `eth_subscribeSyncStatus null`, waits: true, fails: "missing value"},
	{call: `eth_subscribeSyncStatus {}`, waits: true, fails: "invalid argument"},
}

// The list of methods comes from go-ethereum's registry, so it includes those that a new version adds.
func TestWalletCallsCoverEveryMethod(t *testing.T) {
	server := reflect.ValueOf(newWalletWorld(t).node.seller.server).Elem().FieldByName("rpc").Elem()
	var served []string
	for namespace, service := range server.FieldByName("services").FieldByName("services").Seq2() {
		for name := range service.FieldByName("callbacks").Seq() {
			served = append(served, namespace.String()+"_"+name.String()+" ")
		}
		for name := range service.FieldByName("subscriptions").Seq() {
			served = append(served, fmt.Sprintf("%s_subscribe %q", namespace.String(), name.String()))
		}
	}
	if t.Logf("the port serves %d methods and subscriptions", len(served)); len(served) == 0 {
		t.Fatal("no methods were found")
	}
	for _, prefix := range served {
		if !slices.ContainsFunc(walletCalls, func(c walletCall) bool { return strings.HasPrefix(c.call+" ", prefix) }) {
			t.Errorf("walletCalls lacks %s", prefix)
		}
	}
}

// walletTransport is one way to send a call.
type walletTransport struct {
	scheme string
	batch  string // another call in the same batch, or empty
}

func TestWalletPortRespondsAfterAReceiptAsAfterFinality(t *testing.T) {
	for name, transport := range map[string]walletTransport{
		"HTTP":                                {"http", ""},
		"HTTP batch":                          {"http", `eth_chainId`},
		"WebSocket":                           {"ws", ""},
		"WebSocket batch with a subscription": {"ws", `eth_subscribe "newHeads"`},
	} {
		t.Run(name, transport.compareCalls)
	}
}

func (tr walletTransport) compareCalls(t *testing.T) {
	var barrier observedBarrier
	w := newWalletWorld(t, barrier.install)
	before, after := w.prepareCalls()
	block := w.api.barrier.newest()
	var comparisons []func()
	for _, c := range walletCalls {
		if tr.scheme == "http" && strings.Contains(c.call, "subscribe") {
			continue
		}
		result := func(client *rpc.Client, values *strings.Replacer) string {
			for {
				got := c.summarize(tr.send(client, values.Replace(c.call)))
				// go-ethereum passes the logs of a block to its filters in the background.
				if !strings.Contains(c.call, "FilterChanges") || got != "[]" || w.api.barrier.head() < block {
					return got
				}
			}
		}
		var early string
		client := w.dial(tr.scheme)
		done, waits := barrier.start(func() { early = result(client, before) })
		comparisons = append(comparisons, func() {
			<-done
			if waits != c.waits || strings.HasPrefix(early, "error") != (c.fails != "") ||
				!strings.Contains(early, c.fails) {
				t.Errorf("%+v: waited: %v, result: %.300s", c, waits, early)
			}
			if late := result(client, after); early != late {
				t.Errorf("%s:\nafter the receipt: %s\nafter finality:    %s", c.call, early, late)
			}
			if first := result(w.first, after); !c.own && early != first {
				t.Errorf("%s:\nafter the receipt: %s\non the first port: %s", c.call, early, first)
			}
		})
	}
	w.finalize()
	close(barrier.stopped)
	ok(t, w.api.barrier.syncPool()) // for the first port
	for _, compare := range comparisons {
		compare()
	}
}

// send makes a call that is written as in walletCalls.
func (tr walletTransport) send(client *rpc.Client, call string) (result any, err error) {
	var batch []rpc.BatchElem
	for _, text := range []string{tr.batch, call} {
		method, params, _ := strings.Cut(text, " ")
		element := rpc.BatchElem{Method: method, Result: new(any)}
		if err := json.Unmarshal([]byte("["+params+"]"), &element.Args); err != nil {
			return nil, err
		}
		batch = append(batch, element)
	}
	if batch[1].Result = &result; tr.batch == "" {
		err = client.Call(&result, batch[1].Method, batch[1].Args...)
	} else {
		err = client.BatchCall(batch)
	}
	return result, cmp.Or(err, batch[0].Error, batch[1].Error)
}

// summarize returns a response as text, without the values that may differ.
func (c walletCall) summarize(result any, err error) string {
	switch {
	case err != nil:
		return "error: " + err.Error()
	case c.differs == wholeResult:
		return fmt.Sprintf("%T", result)
	}
	maskFields(result, strings.Fields(c.differs))
	return fmt.Sprint(result)
}

func maskFields(value any, fields []string) {
	switch value := value.(type) {
	case []any:
		for _, item := range value {
			maskFields(item, fields)
		}
	case map[string]any:
		for key, item := range value {
			if maskFields(item, fields); slices.Contains(fields, key) {
				value[key] = "masked"
			}
		}
	}
}

// storingContract stores 42 and emits a log when it is deployed. A call returns the stored value.
var storingContract = common.FromHex("602a5f555f5fa0675f545f5260205ff35f5260086018f3")

// prepareCalls has transactions preconfirmed, and returns the values of the placeholders in walletCalls. The two sets
// have separate filters, because polling a filter empties it.
func (w *walletWorld) prepareCalls() (before, after *strings.Replacer) {
	var filters [2]json.RawMessage
	for i := range filters {
		ok(w.t, w.port.Call(&filters[i], "eth_newFilter", struct{}{}))
	}
	sender, old := w.wallet.address, w.node.own().GetBlockByNumber(1)
	var replaced common.Hash
	ok(w.t, w.first.Call(&replaced, "eth_sendRawTransaction", w.payment(w.wallet, 0, 1)))
	receipt := w.preconfirm(w.signTx(w.wallet, gethtypes.DynamicFeeTx{Data: storingContract}))
	legacy, err := gethtypes.MustSignNewTx(w.wallet.key, w.api.signer,
		&gethtypes.LegacyTx{Nonce: 1, To: &sender, Gas: 21_000, GasPrice: receipt.EffectiveGasPrice}).MarshalBinary()
	ok(w.t, err)
	legacyHash := w.preconfirm(legacy).TxHash
	ok(w.t, w.port.Call(nil, "espresso_sendTiedTransactions", w.signTie(2)))
	oldBlock, err := rlp.EncodeToBytes(old)
	ok(w.t, err)
	var pairs []string
	for name, value := range map[string]any{
		"$sender":    sender,
		"$contract":  receipt.ContractAddress,
		"$call":      map[string]any{"from": sender, "to": receipt.ContractAddress},
		"$unsigned":  map[string]any{"from": sender, "to": sender, "nonce": "0x9", "gas": "0xffff", "gasPrice": "0x1"},
		"$tx":        receipt.TxHash,
		"$legacy":    legacyHash,
		"$replaced":  replaced,
		"$usedNonce": w.payment(w.wallet, 1, 2),
		"$tie":       w.signTie(2),
		"$number":    (*hexutil.Big)(receipt.BlockNumber),
		"$oldHash":   old.Hash(),
		"$oldBlock":  hexutil.Bytes(oldBlock),
		"$zero":      common.Hash{},
	} {
		raw, err := json.Marshal(value)
		ok(w.t, err)
		pairs = append(pairs, name, string(raw))
	}
	return strings.NewReplacer(append(pairs, "$filter", string(filters[0]))...),
		strings.NewReplacer(append(pairs, "$filter", string(filters[1]))...)
}

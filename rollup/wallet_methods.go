package rollup

import (
	"encoding/json"
	"math"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core"
	"github.com/ethereum/go-ethereum/rpc"
)

// allShown is the result of neededBlock for a call that depends on every receipt that the port has shown.
const allShown = math.MaxUint64

// neededBlock returns the newest block that must be final before the wallet port executes a call. A method that is not
// listed needs all shown blocks, so one that a new version of go-ethereum adds is correct without a change here.
func neededBlock(chain *core.BlockChain, method string, params json.RawMessage) uint64 {
	switch method {
	case // walletAPI and promiseAPI serve these from the open block.
		"eth_blockNumber", "eth_getTransactionByHash", "eth_getTransactionReceipt", "eth_fillTransaction",
		"eth_sendRawTransaction", "eth_sendRawTransactionSync", "espresso_sendTiedTransactions",
		"espresso_getPreconfirmation",
		// These describe the node, and must also respond while the sequencer has halted.
		"eth_chainId", "eth_accounts", "eth_syncing", "net_version", "net_listening", "net_peerCount",
		"web3_clientVersion", "web3_sha3", "rpc_modules", "espresso_status",
		// These are suggestions from recent blocks, which wallets request before each transaction.
		"eth_gasPrice", "eth_maxPriorityFeePerGas",
		// A filter that was installed late would miss the events of transactions that the client sends meanwhile.
		"eth_subscribe", "eth_unsubscribe", "eth_newFilter", "eth_newBlockFilter", "eth_newPendingTransactionFilter",
		"eth_uninstallFilter",
		// Only a final block has a hash.
		"eth_getBlockByHash", "eth_getHeaderByHash", "eth_getBlockTransactionCountByHash", "debug_traceBlockByHash",
		"eth_getTransactionByBlockHashAndIndex", "eth_getRawTransactionByBlockHashAndIndex":
		return 0
	case "eth_getBalance", "eth_getCode", "eth_getTransactionCount":
		return param[blockTag](params, 1).neededUnlessOpen()
	case "eth_getStorageAt":
		return param[blockTag](params, 2).neededUnlessOpen()
	case "eth_call", "eth_estimateGas":
		if blockOverrides := param[json.RawMessage](params, 3); blockOverrides != nil {
			return param[blockTag](params, 1).needed()
		}
		return param[blockTag](params, 1).neededUnlessOpen()
	}
	return neededForHistory(chain, method, params)
}

// neededForHistory implements neededBlock for the methods that only know final blocks. It lets requests for old blocks
// pass, because an indexer could otherwise only make one request per second on a busy port.
func neededForHistory(chain *core.BlockChain, method string, params json.RawMessage) uint64 {
	switch method {
	case "eth_getBlockByNumber", "eth_getHeaderByNumber", "eth_getBlockReceipts", "debug_traceBlockByNumber",
		"eth_getBlockTransactionCountByNumber", "eth_getTransactionByBlockNumberAndIndex",
		"eth_getRawTransactionByBlockNumberAndIndex":
		return param[blockTag](params, 0).needed()
	case "eth_feeHistory", "eth_simulateV1", "eth_createAccessList", "eth_getStorageValues", "debug_traceCall":
		return param[blockTag](params, 1).needed()
	case "eth_getProof":
		return param[blockTag](params, 2).needed()
	case "eth_getLogs":
		if query := param[logRange](params, 0); query != nil {
			return query.needed()
		}
	case "eth_getRawTransactionByHash", "debug_traceTransaction":
		if hash := param[common.Hash](params, 0); hash != nil {
			if at, _ := chain.GetCanonicalTransaction(*hash); at != nil {
				return at.BlockIndex
			}
		}
	}
	return allShown
}

// estimatesFees reports whether a batch only requests blocks to estimate fees. Before each transaction, ethers sends
// these three methods together, and only reads the block's base fee. Like the two suggestions, that may come from the
// last final block. A further request for a block is the application's own, so the batch then waits as usual.
func estimatesFees(calls map[string]int) bool {
	return calls["eth_getBlockByNumber"] <= min(calls["eth_gasPrice"], calls["eth_maxPriorityFeePerGas"])
}

// readsLatestHeader reports whether a call requests the latest block without its full transactions.
func readsLatestHeader(method string, params json.RawMessage) bool {
	if method != "eth_getBlockByNumber" {
		return false
	}
	tag, full := param[blockTag](params, 0), param[bool](params, 1)
	return tag != nil && tag.number == rpc.LatestBlockNumber && full != nil && !*full
}

// param returns one of a call's first four parameters. It returns nil if the parameter is missing, null or invalid.
func param[T any](params json.RawMessage, index int) (value *T) {
	var list [4]json.RawMessage
	if json.Unmarshal(params, &list) != nil || json.Unmarshal(list[index], &value) != nil {
		return nil
	}
	return value
}

// needed returns the newest block to which the parameter can refer, or 0 if that block is final by definition.
func (t *blockTag) needed() uint64 {
	if t.isOpen() {
		return allShown
	}
	return uint64(max(t.number, 0))
}

// neededUnlessOpen is like needed, for a method that can read the open block.
func (t *blockTag) neededUnlessOpen() uint64 {
	if t.isOpen() {
		return 0
	}
	return t.needed()
}

// logRange is the part of a log filter that selects blocks.
type logRange struct {
	BlockHash *common.Hash `json:"blockHash"`
	FromBlock *blockTag    `json:"fromBlock"`
	ToBlock   *blockTag    `json:"toBlock"`
}

func (r *logRange) needed() uint64 {
	if r.BlockHash != nil {
		return 0
	}
	return max(r.FromBlock.needed(), r.ToBlock.needed())
}

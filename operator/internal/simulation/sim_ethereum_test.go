package simulation

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"math/big"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/rpc"
	"github.com/ethereum/go-ethereum/trie"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// The Ethereum of a scenario is about twenty times as fast as the real one, so that short faults have the effects of
// long ones.
const (
	simL1Address  = "ethereum.test:8545"
	simL1Block    = 2 * time.Second
	simL1Finality = 4  // The distance from the head to the finalized block.
	simL1States   = 16 // The number of blocks whose state a pruning node serves.
	simL1Window   = 100_800
)

// simL1Settings describes an Ethereum and the deployment on it. Distances are in L1 blocks.
type simL1Settings struct {
	blockTime    time.Duration
	poll         time.Duration // How often nodes check for a new block, or 0 for their default.
	finality     int           // The shortest distance from the head to the finalized block.
	finalityStep int           // The number of blocks that become final together.
	states       int           // The number of blocks whose state is served, or 0 for all.
	window       uint64
	params       types.Params
	joiners      int // The first operators, which are not in the genesis table.
}

// simEthereum is a model of Ethereum behind real JSON-RPC, so that nodes read it with their own code. It only has the
// contract functions that nodes need in order to start and to vote.
type simEthereum struct {
	w          *wan
	deployment *deploy.Deployment
	simL1Settings

	mu        sync.Mutex // Guards the fields below.
	blocks    []*simL1State
	byHash    map[common.Hash]*simL1State
	next      simL1State // The block that is being built.
	finalized int
	faults    map[string]int // The number of events of each kind that are in progress.
}

// simL1State is a block and the state after it.
type simL1State struct {
	header     *gethtypes.Header
	logs       []*gethtypes.Log
	members    map[common.Address]committee.Member
	checkpoint registry.Finality
	tables     []types.Hash // The commitments that the light client has, by epoch.
}

// newSimEthereum starts the light client in block 2, and sets w.start.
func newSimEthereum(w *wan, c simL1Settings) *simEthereum {
	e := &simEthereum{w: w, deployment: newSimDeployment(w), simL1Settings: c, faults: map[string]int{},
		byHash: map[common.Hash]*simL1State{}}
	e.next.members = map[common.Address]committee.Member{}
	e.mine()
	e.mine()
	e.startLightClient(w.members[c.joiners:])
	for e.finalized < 2 {
		e.mine()
	}
	go func() {
		for range time.Tick(c.blockTime) {
			e.change(e.mine)
		}
	}()
	return e
}

func (e *simEthereum) change(f func()) {
	e.mu.Lock()
	defer e.mu.Unlock()
	f()
}

func (e *simEthereum) mine() {
	if e.faults["l1-stall"] > 0 {
		return
	}
	b, number := e.next, len(e.blocks)
	b.members, e.next.logs = maps.Clone(b.members), nil
	b.header = &gethtypes.Header{Number: big.NewInt(int64(number)), Time: uint64(time.Now().Unix()),
		Difficulty: new(big.Int), Bloom: b.receipts()[0].Bloom,
		ReceiptHash: gethtypes.DeriveSha(b.receipts(), trie.NewStackTrie(nil))}
	if number > 0 {
		b.header.ParentHash = e.blocks[number-1].header.Hash()
	}
	for i, l := range b.logs {
		l.BlockNumber, l.BlockHash, l.Index = uint64(number), b.header.Hash(), uint(i)
	}
	e.blocks, e.byHash[b.header.Hash()] = append(e.blocks, &b), &b
	if e.faults["l1-no-finality"] == 0 {
		e.finalized = max(0, number-e.finality) / e.finalityStep * e.finalityStep
	}
}

func (b *simL1State) receipts() gethtypes.Receipts {
	r := &gethtypes.Receipt{Status: gethtypes.ReceiptStatusSuccessful, Logs: b.logs}
	r.Bloom = gethtypes.CreateBloom(r)
	return gethtypes.Receipts{r}
}

type simRPCRequest struct {
	ID     json.RawMessage
	Method string
	Params [2]json.RawMessage
}

func (e *simEthereum) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body) // An incomplete body is invalid JSON.
	var response any
	e.change(func() {
		var one simRPCRequest
		var batch []simRPCRequest
		switch {
		case e.faults["l1-unreachable"] > 0:
		case json.Unmarshal(body, &one) == nil:
			response = e.respond(one)
		case json.Unmarshal(body, &batch) == nil:
			var list []any
			for _, request := range batch {
				list = append(list, e.respond(request))
			}
			response = list
		}
	})
	if response == nil {
		w.WriteHeader(http.StatusBadGateway)
		return
	}
	_ = json.NewEncoder(w).Encode(response)
}

func (e *simEthereum) respond(r simRPCRequest) map[string]any {
	result, err := e.execute(r)
	if err != nil {
		return map[string]any{"jsonrpc": "2.0", "id": r.ID,
			"error": map[string]any{"code": -32000, "message": err.Error()}}
	}
	return map[string]any{"jsonrpc": "2.0", "id": r.ID, "result": result}
}

func (e *simEthereum) execute(r simRPCRequest) (any, error) {
	switch r.Method {
	case "eth_chainId":
		return hexutil.Uint64(e.deployment.ChainID), nil
	case "eth_blockNumber":
		return hexutil.Uint64(len(e.blocks) - 1), nil
	case "eth_syncing":
		return false, nil
	case "eth_getBlockByNumber", "eth_getBlockByHash":
		return e.block(r.Params[0]).header, nil
	case "eth_getBlockReceipts":
		return e.block(r.Params[0]).receipts(), nil
	case "eth_getLogs":
		return e.filterLogs(r.Params[0])
	case "eth_call", "eth_getCode":
		b := e.block(r.Params[1])
		if b.header == nil || e.states > 0 && int(b.header.Number.Int64())+e.states < len(e.blocks) {
			return nil, errors.New("historical state is not available")
		}
		if r.Method == "eth_getCode" {
			return simContractCode(), nil
		}
		return e.call(b, r.Params[0])
	}
	return nil, fmt.Errorf("the method %s does not exist", r.Method)
}

// block finds a block by number, tag or hash. The result has no header if there is none.
func (e *simEthereum) block(raw json.RawMessage) *simL1State {
	var at rpc.BlockNumberOrHash
	err := json.Unmarshal(raw, &at)
	switch number, _ := at.Number(); {
	case err != nil || int(number) >= len(e.blocks):
		return &simL1State{}
	case at.BlockHash != nil:
		return cmp.Or(e.byHash[*at.BlockHash], &simL1State{})
	case number == rpc.FinalizedBlockNumber:
		return e.blocks[e.finalized]
	case number < 0:
		return e.blocks[len(e.blocks)-1]
	default:
		return e.blocks[number]
	}
}

func (e *simEthereum) filterLogs(raw json.RawMessage) ([]*gethtypes.Log, error) {
	var q struct {
		FromBlock, ToBlock hexutil.Uint64
		Topics             [1][]common.Hash
	}
	found, err := []*gethtypes.Log{}, json.Unmarshal(raw, &q)
	for number := int(q.FromBlock); number <= min(int(q.ToBlock), len(e.blocks)-1); number++ {
		for _, l := range e.blocks[number].logs {
			if len(q.Topics[0]) == 0 || slices.Contains(q.Topics[0], l.Topics[0]) {
				found = append(found, l)
			}
		}
	}
	return found, err
}

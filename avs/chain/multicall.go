package chain

import (
	"context"
	"fmt"
	"strings"
	"sync"

	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/crypto"
)

// Multicall3 executes many calls in one. It has the same address on Ethereum and its testnets. Its code hash is
// verified before use, because a different contract at that address could falsify the stake table.
var (
	multicallAddress = common.HexToAddress("0xcA11bde05977b3631167028862bE2a173976CA11")
	multicallCode    = common.HexToHash("0xd5c15df687b16f2ff992fc8d767b4216323184a2bbc6ee2f9c398c318e770891")
)

const multicallABI = `[{"type":"function","name":"aggregate3","stateMutability":"payable",
"inputs":[{"name":"calls","type":"tuple[]","components":[
	{"name":"target","type":"address"},{"name":"allowFailure","type":"bool"},{"name":"callData","type":"bytes"}]}],
"outputs":[{"name":"returnData","type":"tuple[]","components":[
	{"name":"success","type":"bool"},{"name":"returnData","type":"bytes"}]}]}]`

var multicall = sync.OnceValues(func() (abi.ABI, error) { return abi.JSON(strings.NewReader(multicallABI)) })

// MaxGathered is the maximum number of calls that are combined into one eth_call. The calls are small view functions,
// so their total gas stays far below the limit of nodes.
const MaxGathered = 150

// Whether Multicall3 is deployed on the chain.
const (
	multicallUnknown = iota
	multicallPresent
	multicallAbsent
)

// hasMulticall reports whether Multicall3 is deployed. The result is cached.
func (v View) hasMulticall(ctx context.Context) (bool, error) {
	if known := v.chain.multicall.Load(); known != multicallUnknown {
		return known == multicallPresent, nil
	}
	code, err := v.CodeAt(ctx, multicallAddress, nil)
	if err != nil {
		return false, fmt.Errorf("check for Multicall3: %w", err)
	}
	there := crypto.Keccak256Hash(code) == multicallCode
	if there {
		v.chain.multicall.Store(multicallPresent)
	} else {
		v.chain.multicall.Store(multicallAbsent)
	}
	return there, nil
}

// callAggregated executes calls through Multicall3 and stores their results in out. It returns the indexes of calls
// that reverted without data. Those must be repeated individually, because the other calls may have used up their gas.
func (v View) callAggregated(ctx context.Context, calls []Call, out []Result) (alone []int, err error) {
	contract, err := multicall()
	if err != nil {
		return nil, err
	}
	type inner struct {
		Target       common.Address
		AllowFailure bool
		CallData     []byte
	}
	list := make([]inner, len(calls))
	for i, c := range calls {
		list[i] = inner{c.To, true, c.Data}
	}
	data, err := contract.Pack("aggregate3", list)
	if err != nil {
		return nil, fmt.Errorf("encode %d calls: %w", len(calls), err)
	}
	raw, err := v.callOne(ctx, Call{To: multicallAddress, Data: data})
	if err != nil {
		return nil, err
	}
	var got []struct {
		Success    bool
		ReturnData []byte
	}
	if err := contract.UnpackIntoInterface(&got, "aggregate3", raw); err != nil || len(got) != len(calls) {
		return nil, fmt.Errorf("%d results for %d calls: %w", len(got), len(calls), err)
	}
	for i, g := range got {
		switch {
		case g.Success:
			out[i].Data = g.ReturnData
		case len(g.ReturnData) >= 4:
			out[i].Err = &revertError{text: "execution reverted", data: hexutil.Encode(g.ReturnData)}
		default:
			alone = append(alone, i)
		}
	}
	return alone, nil
}

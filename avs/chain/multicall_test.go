package chain_test

import (
	"encoding/json"
	"sync/atomic"
	"testing"

	geth "github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/revert"
)

// gathered and ungathered are Multicall3's call and result types.
type gathered struct {
	Target       common.Address
	AllowFailure bool
	CallData     []byte
}

type ungathered struct {
	Success    bool
	ReturnData []byte
}

// multicall simulates the contract, which the embedded chain lacks, by executing the calls one at a time.
func multicall(t *testing.T, l1 *devl1.L1, input []byte) []byte {
	t.Helper()
	tuples := func(parts ...abi.ArgumentMarshaling) abi.Arguments {
		kind, err := abi.NewType("tuple[]", "", parts)
		if err != nil {
			t.Fatal(err)
		}
		return abi.Arguments{{Type: kind}}
	}
	part := func(name, kind string) abi.ArgumentMarshaling { return abi.ArgumentMarshaling{Name: name, Type: kind} }
	in := tuples(part("Target", "address"), part("AllowFailure", "bool"), part("CallData", "bytes"))
	values, err := in.Unpack(input[4:])
	if err != nil {
		t.Fatal(err)
	}
	calls := *abi.ConvertType(values[0], new([]gathered)).(*[]gathered)
	answers := make([]ungathered, len(calls))
	for i, c := range calls {
		out, err := l1.Client().CallContract(t.Context(), geth.CallMsg{To: &c.Target, Data: c.CallData}, big(10))
		answers[i] = ungathered{err == nil, out}
		if err != nil {
			answers[i].ReturnData, _ = revert.Data(err)
		}
	}
	out, err := tuples(part("Success", "bool"), part("ReturnData", "bytes")).Pack(answers)
	if err != nil {
		t.Fatal(err)
	}
	return out
}

func TestCallAllUsesMulticall(t *testing.T) {
	l1, _ := ethereum(t, "a")
	p, asked := newProvider(t, l1.HTTP()), new(atomic.Int32)
	p.behave(func(method string, params []json.RawMessage, result json.RawMessage) json.RawMessage {
		var call struct {
			To    common.Address
			Input hexutil.Bytes
		}
		if method != "eth_call" || json.Unmarshal(params[0], &call) != nil {
			return result
		}
		asked.Add(1)
		if call.To != chain.Multicall3 {
			return result
		}
		out, err := json.Marshal(hexutil.Bytes(multicall(t, l1, call.Input)))
		if err != nil {
			t.Error(err)
		}
		return out
	}, nil)
	c, _, _ := newReader(t, chain.Config{URLs: []string{p.URL}})
	c.TrustMulticall()
	answeredInOrder(t, l1, c)
	if n := asked.Load(); n != 2 {
		t.Errorf("%d requests for 157 calls", n)
	}
}

package rollup

import (
	"fmt"
	"math/big"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/rollup/derive"
)

func TestMulticallHasTheStandardSelectors(t *testing.T) {
	abi, err := bindings.Multicall3MetaData.GetAbi()
	ok(t, err)
	for name, want := range map[string]string{
		"aggregate": "0x252dba42", "aggregate3": "0x82ad56cb", "aggregate3Value": "0x174dea71",
		"blockAndAggregate": "0xc3077fa9", "tryAggregate": "0xbce38bd7", "tryBlockAndAggregate": "0x399542e9",
		"getBasefee": "0x3e64a696", "getBlockHash": "0xee82ac5e", "getBlockNumber": "0x42cbb15c",
		"getChainId": "0x3408e470", "getCurrentBlockCoinbase": "0xa8b0574e", "getCurrentBlockDifficulty": "0x72425d9d",
		"getCurrentBlockGasLimit": "0x86d516e8", "getCurrentBlockTimestamp": "0x0f28c97d",
		"getEthBalance": "0x4d2301cc", "getLastBlockHash": "0x27e86d6e",
	} {
		if got := hexutil.Encode(abi.Methods[name].ID); got != want {
			t.Errorf("%s has the selector %s, want %s", name, got, want)
		}
	}
}

func TestNewGenesisContainsAWorkingMulticall(t *testing.T) {
	t.Parallel()
	payer, payee := common.Address{0xaa}, common.Address{0xbb}
	g, err := BuildGenesis(GenesisParams{ChainID: 77, Balances: map[common.Address]*big.Int{payer: big.NewInt(9)},
		Terms: Terms{Namespace: 5, L1Chain: 1, Rules: derive.Rules{FeeRecipient: common.Address{0xfe}}}})
	ok(t, err)
	chain, err := openChain(Config{Listen: "127.0.0.1:0"}, "chain", g, nil)
	ok(t, err)
	defer func() { ok(t, chain.Close()) }()
	node := ethclient.NewClient(chain.Server.Client())
	defer node.Close()
	abi, err := bindings.Multicall3MetaData.GetAbi()
	ok(t, err)
	balance, err := abi.Pack("getEthBalance", payee)
	ok(t, err)
	expect := func(want string, value int64, method string, args ...any) {
		t.Helper()
		data, err := abi.Pack(method, args...)
		ok(t, err)
		raw, err := node.CallContract(t.Context(),
			ethereum.CallMsg{From: payer, To: &multicallAddress, Value: big.NewInt(value), Data: data}, nil)
		var results []any
		if err == nil {
			results, err = abi.Unpack(method, raw)
		}
		if got := fmt.Sprint(results, err); !strings.Contains(got, want) {
			t.Errorf("%s returned %s, want %s", method, got, want)
		}
	}
	// Multicall3 is also the target of the calls. A call to it without data fails, which gives the test a failing call.
	at := multicallAddress
	zero, five := fmt.Sprint(make([]byte, 32)), fmt.Sprint(common.Hash{31: 5}.Bytes())
	good, bad := bindings.Multicall3Call{Target: at, CallData: balance}, bindings.Multicall3Call{Target: at}
	expect("[0 ["+zero+"]]", 0, "aggregate", []bindings.Multicall3Call{good})
	expect("call failed", 0, "aggregate", []bindings.Multicall3Call{good, bad})
	expect("call failed", 0, "blockAndAggregate", []bindings.Multicall3Call{bad})
	expect("call failed", 0, "tryAggregate", true, []bindings.Multicall3Call{bad})
	expect("{false []} {true "+zero, 0, "tryBlockAndAggregate", false, []bindings.Multicall3Call{bad, good})
	expect("{false []}", 0, "aggregate3", []bindings.Multicall3Call3{{Target: at, AllowFailure: true}})
	expect("call failed", 0, "aggregate3", []bindings.Multicall3Call3{{Target: at}})
	pay := []bindings.Multicall3Call3Value{{Target: payee, Value: big.NewInt(5)},
		{Target: at, Value: new(big.Int), CallData: balance}}
	expect("{true "+five, 5, "aggregate3Value", pay)
	expect("value mismatch", 6, "aggregate3Value", pay)
	expect("[77]", 0, "getChainId")
}

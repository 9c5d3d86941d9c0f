package derive_test

import (
	"math/big"
	"math/rand/v2"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// The expected hashes must never change, because the nodes of running rollups would then derive different chains.
// Release 0.2.0 computed the hash in this test.
func TestVersion1DerivesTheBlocksOfTheRelease(t *testing.T) {
	checkFixedInput(t, newRollup, "0x21c816e78ef97026219fe855e01b8ce6736970f754db4e1eae3c7a49b6182ed3")
}

func TestVersion2DerivesUnchangedBlocks(t *testing.T) {
	checkFixedInput(t, newRollupV2, "0xa7d1085176f5d6053473e71ff0bbd53d2b504ccba674fefd042f76626bfa34e5")
}

// checkFixedInput derives a chain from a fixed input, and checks the hash of its last block. The input covers the cases
// that the two versions of the rules treat differently: full blocks, transactions that are out of order, underpriced or
// short of gas, a forced transaction after its deposit, and catching up after a sequencer outage.
func checkFixedInput(t *testing.T, newRollup constructor, want string) {
	r := newRollup(t, 5*params.TxGas, entries(
		derive.Entry{To: addressOf(account(3)), AmountGwei: 1e9},
		derive.Entry{Transaction: derive.Decode(transfer(t, account(3), 0, 8))[0]},
		derive.Entry{Transaction: derive.Decode(transfer(t, account(3), 0, 7))[0]}))
	random := rand.New(rand.NewPCG(1, 2))
	var stream []*client.Namespace
	for h := uint64(1); h <= 100; h++ {
		var txs [][]byte
		for range 4 {
			tx := &gethtypes.DynamicFeeTx{ChainID: rules().ChainID, Nonce: h/3 + random.Uint64()%4, Gas: params.TxGas,
				GasFeeCap: big.NewInt(1e11), GasTipCap: common.Big1, To: receiver(9), Value: big.NewInt(int64(h))}
			switch random.Uint64() % 8 {
			case 0:
				tx.Gas--
			case 1:
				tx.GasFeeCap = common.Big1
			}
			key := account(1 + byte(random.Uint64()%2))
			raw, err := gethtypes.MustSignNewTx(key, gethtypes.LatestSigner(rules()), tx).MarshalBinary()
			if err != nil {
				t.Fatal(err)
			}
			txs = append(txs, raw, transfer(t, key, h/3, 6))
		}
		b := sequenced(h, 1_985_000+500*h, txs...)
		b.L1.Number = map[bool]uint64{false: 90, true: 102}[h > 4] + h/90
		stream = append(stream, b)
	}
	r.restart(stream, 30)
	r.applyOutage(derive.Silence{Cut: 20, First: 100, Last: 101})
	r.restart(stream, 100)
	if r.balance(*receiver(9)) == 0 || r.balance(*receiver(6)) == 0 {
		t.Error("no transactions were executed")
	}
	if got := r.chain.CurrentBlock().Hash().Hex(); got != want {
		t.Errorf("the last block is %s, want %s", got, want)
	}
}

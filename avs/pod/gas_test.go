package pod_test

import (
	"math/big"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	"github.com/ethereum/go-ethereum/params"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/pod"
)

// replay executes a step again with its gas limit, on the state before its block. It first sets a storage slot of a
// contract, as if other accounts' transactions had come first.
func (w *world) replay(s pod.Step, contract common.Address, slot, value int64) error {
	w.Helper()
	tx, _, err := w.l1.Client().TransactionByHash(w.Context(), *s.Tx)
	must(w, err)
	call := map[string]any{"from": w.cfg.Wallet.Address, "to": tx.To(), "gas": hexutil.Uint64(tx.Gas()),
		"value": (*hexutil.Big)(tx.Value()), "input": hexutil.Bytes(tx.Data())}
	storage := map[common.Hash]common.Hash{common.BigToHash(big.NewInt(slot)): common.BigToHash(big.NewInt(value))}
	return w.l1.Client().Client().CallContext(w.Context(), new(hexutil.Bytes), "eth_call", call,
		hexutil.Uint64(s.Block-1), map[common.Address]any{contract: map[string]any{"stateDiff": storage}})
}

func TestDepositHasGasForAnyDepositCount(t *testing.T) {
	t.Parallel()
	const countSlot = 32
	w := newWorld(t)
	p := w.open()
	w.restake(p, 1, 32e9, 1, 2)
	// Credentials of type 1 go through the EigenPodManager, and those of type 2 directly to the deposit contract.
	for kind := byte(1); kind <= 2; kind++ {
		result, err := p.Deposit(w.Context(), w.file(p, kind, 32e9, int64(2+kind)), true)
		must(t, err)
		if err := w.replay(result.Steps[0], devl1.DepositContract, countSlot, 1<<31-1); err != nil {
			t.Errorf("a deposit of type %d fails if it completes a large subtree: %v", kind, err)
		}
	}
}

func TestRequestExitHasGasForAnyPlaceInTheQueue(t *testing.T) {
	t.Parallel()
	const tailSlot = 3
	w := newWorld(t)
	p := w.open()
	keys := w.restake(p, 1, 32e9, 1, 2, 3, 4, 5, 6, 7, 8)
	w.mineEpochs(2)
	// The second transaction is estimated with the storage slots that the first one has used.
	w.confirms("it exits")(p.RequestExit(w.Context(), w.node, keys[:4], 0, true))
	result, err := p.RequestExit(w.Context(), w.node, keys[4:], 0, true)
	must(t, err)
	if err := w.replay(result.Steps[0], params.WithdrawalQueueAddress, tailSlot, 16); err != nil {
		t.Errorf("the requests fail after 16 others: %v", err)
	}
}

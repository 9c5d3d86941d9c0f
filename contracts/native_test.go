package contracts_test

import (
	"math/big"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPod"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/EigenPodManager"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/calldata"
	avs "github.com/espresso-avs/espresso/core/types"
)

// restake gives an operator native stake, by putting ETH in its EigenPod and completing an EigenPod checkpoint.
func (w *fixture) restake(op operator, ether *big.Int) {
	w.t.Helper()
	pods, err := EigenPodManager.NewEigenPodManager(w.core.EigenPodManager, w.client)
	must(w.t, err)
	tx, err := pods.CreatePod(op.TransactOpts)
	w.sent("create a pod", tx, err)
	at, err := pods.GetPod(w.call(), op.From)
	must(w.t, err)
	pod, err := EigenPod.NewEigenPod(at, w.client)
	must(w.t, err)
	rich := *op.TransactOpts
	rich.Value = ether
	tx, err = pod.Receive(&rich)
	w.sent("ether to the pod", tx, err)
	tx, err = pod.StartCheckpoint(op.TransactOpts, true)
	w.sent("checkpoint of the pod", tx, err)
}

// Slashed native ETH stays locked in the EigenPod, so the reporter's reward is paid from other funds in the treasury.
func TestSlasherSlashesNativeETHAndPaysReporter(t *testing.T) {
	w, native := newFixture(t, 1), []common.Address{deploy.NativeETH}
	op := w.prepare(1, 0)
	w.restake(op, ether(32_000))
	tx, err := w.allocation.ModifyAllocations(op.TransactOpts, op.From,
		[]AllocationManager.IAllocationManagerTypesAllocateParams{half(w.setZero(), native)})
	w.sent("allocate", tx, err)
	w.registerKey(op)
	tx, err = w.join(op, "here")
	w.sent("join", tx, err)
	w.wantWeight(op, 16e9)

	finder := signer(t, w.l1, 40)
	votes := w.twoVotes(op, avs.Slot{View: 3})
	id := calldata.EvidenceID(calldata.KindTwoVotes, avs.Address(op.From), avs.Slot{View: 3})
	w.commit(finder, id, calldata.SignaturesHash(votes.Proof.SigA, votes.Proof.SigB), finder.From, avs.Hash{})
	tx, err = w.proveVotes(w.owner, votes)
	w.sent("E1", tx, err)
	w.wantWeight(op, 14.4e9)
	left, err := w.delegation.GetWithdrawableShares(w.call(), op.From, native)
	if err != nil || left.WithdrawableShares[0].Cmp(ether(30_400)) != 0 {
		t.Errorf("the operator can withdraw %v of 32 ETH, %v, want 30.4", left.WithdrawableShares, err)
	}
	tx, err = w.claimVotes(finder, votes, finder.From, avs.Hash{})
	w.sent("claim", tx, err)
	must(t, w.l1.Mine(claimBlocks))
	tx, err = w.slasher.Settle(finder, id)
	w.sent("settle", tx, err)
	w.wantOwed(finder.From, ether(80)) // 5% of 1.6 ETH.
}

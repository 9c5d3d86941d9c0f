package pod_test

import (
	"math/big"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/pod"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/testutil/chaintest"
)

func eth(n int64) *big.Int { return new(big.Int).Mul(big.NewInt(n), big.NewInt(1e18)) }

// call sends a contract call from an account, and waits until it has succeeded.
func (w *world) call(account int, to common.Address, meta *bind.MetaData, method string, args ...any) {
	w.Helper()
	parsed, err := meta.GetAbi()
	must(w, err)
	signer, err := w.l1.Signer(account)
	must(w, err)
	signer.Context = w.Context()
	client := w.l1.Client()
	tx, err := bind.NewBoundContract(to, *parsed, client, client, client).Transact(signer, method, args...)
	must(w, err)
	w.succeeds(tx)
}

// queued returns the amounts of the owner's queued withdrawals.
func (w *world) queued() (wei []*big.Int) {
	w.Helper()
	s, err := w.open().Status(w.Context(), nil)
	must(w, err)
	for _, withdrawal := range s.Withdrawing {
		wei = append(wei, withdrawal.Wei.Int())
	}
	return wei
}

// fundPod restakes ETH that is sent directly to the pod, which must have no validators.
func (w *world) fundPod(p *pod.Pod, wei *big.Int) {
	w.Helper()
	_, err := p.Create(w.Context(), true)
	must(w, err)
	w.transact(5, p.Address, wei, nil)
	_, err = p.Checkpoint(w.Context(), pod.Source{Node: w.node}, true)
	must(w, err)
}

func TestWithdrawQueuesTheETHThatRemainsAfterSlashes(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	p, d := w.open(), w.cfg.Deployment
	keys := w.restake(p, 2, 64e9, 1)
	w.join(ctx)
	// Account 0 becomes the slasher and takes a quarter. The beacon chain then takes an eighth.
	w.call(0, d.EspressoAVS, bindings.EspressoAVSMetaData, "updateSlasher", uint32(0), w.l1.Account(0).Address)
	must(t, w.l1.Mine(2))
	w.call(0, d.AllocationManager, AllocationManager.AllocationManagerMetaData, "slashOperator", d.EspressoAVS,
		AllocationManager.IAllocationManagerTypesSlashingParams{Operator: w.cfg.Wallet.Address,
			Strategies: []common.Address{pod.Strategy}, WadsToSlash: []*big.Int{big.NewInt(25e16)}})
	w.l1.SlashValidator(keys[0], 8e9)
	must(t, w.l1.Mine(2))
	_, err := p.Checkpoint(ctx, pod.Source{Node: w.node}, true)
	must(t, err)
	w.counts("after both slashes", 42_000)

	steps, err := p.Withdraw(ctx, eth(21), true)
	w.did(steps, err, pod.Queue)
	if got := w.queued(); len(got) != 1 || got[0].Cmp(eth(21)) != 0 {
		t.Errorf("queued %v wei, want 21 ETH", got)
	}
	w.counts("after the withdrawal", 21_000)
}

func TestWithdrawCompletesAWithdrawalOfETHAndTokens(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	p, d, account := w.open(), w.cfg.Deployment, w.cfg.Wallet.Address
	strategy := chaintest.TokenStrategy(d)
	w.fundPod(p, eth(3))
	w.call(owner, d.Token, bindings.DevTokenMetaData, "mint", account, eth(5))
	w.call(owner, d.Token, bindings.DevTokenMetaData, "approve", d.StrategyManager, eth(5))
	w.call(owner, d.StrategyManager, StrategyManager.StrategyManagerMetaData, "depositIntoStrategy", strategy, d.Token,
		eth(5))
	w.call(owner, d.DelegationManager, DelegationManager.DelegationManagerMetaData, "queueWithdrawals",
		[]DelegationManager.IDelegationManagerTypesQueuedWithdrawalParams{{
			Strategies: []common.Address{strategy, pod.Strategy}, DepositShares: []*big.Int{eth(5), eth(3)}}})

	must(t, w.l1.Mine(1))
	status, err := p.Status(ctx, nil)
	if err != nil || len(status.Withdrawing) != 1 || status.Withdrawing[0].Wei.Int().Cmp(eth(3)) != 0 {
		t.Fatalf("the status is %+v: %v", status, err)
	}
	must(t, w.l1.Mine(int(status.Withdrawing[0].Ready-1-status.Block)))
	steps, err := p.Withdraw(ctx, nil, true)
	w.did(steps, err) // Nodes estimate gas at the newest block, in which the delay has not passed yet.
	must(t, w.l1.Mine(1))
	steps, err = p.Withdraw(ctx, nil, true)
	w.did(steps, err, pod.Complete)
	token, err := bindings.NewDevTokenCaller(d.Token, w.l1.Client())
	must(t, err)
	if balance, err := token.BalanceOf(nil, account); err != nil || balance.Cmp(eth(5)) != 0 {
		t.Errorf("the owner has %v of the token: %v", balance, err)
	}
	if left, err := w.l1.Client().BalanceAt(ctx, p.Address, nil); err != nil || left.Sign() != 0 {
		t.Errorf("the pod still has %v wei: %v", left, err)
	}
}

func TestWithdrawPaysWhatItCanAndReportsTheRest(t *testing.T) {
	t.Parallel()
	w, ctx := newWorld(t), t.Context()
	p := w.open()
	w.fundPod(p, eth(3))
	w.restake(p, 1, 32e9, 1)
	// The pod pays whole gwei, so it can pay the second withdrawal.
	for _, amount := range []*big.Int{eth(10), new(big.Int).Add(eth(3), common.Big1)} {
		steps, err := p.Withdraw(ctx, amount, true)
		w.did(steps, err, pod.Queue)
	}
	must(t, w.l1.Mine(201))
	steps, err := p.Withdraw(ctx, nil, true)
	w.refuses(err, "a withdrawal of 10 ETH is due, but the pod can only pay 0 ETH")
	w.did(steps, nil, pod.Complete)
	if got := w.queued(); len(got) != 1 || got[0].Cmp(eth(10)) != 0 {
		t.Errorf("%v wei are still queued, want 10 ETH", got)
	}
}

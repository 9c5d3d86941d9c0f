package main

// This file holds what happens to an operator without its commands.

import (
	"fmt"
	"math/big"
	"slices"
	"strings"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/DelegationManager"
	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/StrategyManager"
	"github.com/ethereum/go-ethereum/accounts/abi"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
)

// chooseStake gives the operator its first stake, which may be none.
func (w *lifeWorld) chooseStake() {
	kinds := oneOf(w, "pod", "pod", "token", "token", "delegated", "pod token", "pod token", "token delegated",
		"pod delegated", "pod token delegated", "nothing")
	w.count("stake: "+kinds, true)
	if w.oneIn(3) {
		w.becomeOperator(oneOf[uint32](w, 3, 9, 25))
	}
	if strings.Contains(kinds, "pod") {
		w.restakeValidators(lifeOperator, "", oneOf(w, []uint64{32}, []uint64{32}, []uint64{32, 32}, []uint64{50})...)
	}
	for _, s := range w.tokenStrategies() {
		if strings.Contains(kinds, "token") && (s.set == 1 || w.oneIn(2)) {
			w.mint(s, w.self, weiOf(oneOf(w, 25.0, 45, 100, 100)))
			if w.oneIn(2) || s.set == noSet {
				w.depositDirectly(lifeOperator, s, oneOf(w, 10.0, 40, 64.5))
			}
		}
	}
	if strings.Contains(kinds, "delegated") {
		w.delegate()
	}
	w.checkStatus("")
}

// becomeOperator registers the account in EigenLayer, as an operator of other AVSs has already done.
func (w *lifeWorld) becomeOperator(delay uint32) {
	if !orPanic(w.delegation.IsOperator(nil, w.self)) {
		w.record("the account registers in EigenLayer with an allocation delay of %d", delay)
		w.mined(w.delegation.RegisterAsOperator(w.signer(lifeOperator), common.Address{}, delay, ""))
	}
}

func (w *lifeWorld) mint(s lifeStrategy, to common.Address, wei *big.Int) {
	w.record("%s receives %v %s", to, wholeTokens(wei), s.symbol)
	w.mined(orPanic(bindings.NewDevToken(s.token, w.l1.Client())).Mint(w.signer(lifeAdmin), to, wei))
}

// depositDirectly deposits new tokens without a command.
func (w *lifeWorld) depositDirectly(account int, s lifeStrategy, tokens float64) {
	staker, wei := w.signer(account), weiOf(tokens)
	w.mint(s, staker.From, wei)
	w.record("it deposits them")
	w.mined(orPanic(bindings.NewDevToken(s.token, w.l1.Client())).Approve(staker, w.d.StrategyManager, wei))
	manager := orPanic(StrategyManager.NewStrategyManager(w.d.StrategyManager, w.l1.Client()))
	w.mined(manager.DepositIntoStrategy(staker, s.address, s.token, wei))
}

// restakeValidators creates an account's pod with one validator for each amount of ETH. flags select the account.
func (w *lifeWorld) restakeValidators(account int, flags string, amounts ...uint64) {
	w.mustRun("operator pod create --broadcast " + flags)
	w.writeDeposits(account, amounts...)
	w.mustRun("operator pod stake --deposit-data deposit_data.json --broadcast " + flags)
	w.mustRun(fmt.Sprintf("operator pod verify --proofs verify%d.json --broadcast %s", account, flags))
}

// writeDeposits writes deposit_data.json with new validators for an account's pod, as a deposit tool would.
func (w *lifeWorld) writeDeposits(account int, amounts ...uint64) {
	pod := orPanic(w.pods.GetPod(nil, w.l1.Account(account).Address))
	var entries []beaconchain.DepositEntry
	for _, ether := range amounts {
		kind := byte(1)
		if ether > 32 {
			kind = 2 // Only a compounding validator can hold more.
		}
		w.deposits++
		d := orPanic(beaconchain.SignDeposit(big.NewInt(w.deposits), beaconchain.Credentials(kind, pod), ether*1e9,
			devl1.GenesisFork))
		entries = append(entries, beaconchain.DepositEntry{Deposit: *d, Fork: devl1.GenesisFork})
		if account == lifeOperator {
			w.validators = append(w.validators, d.Pubkey)
		}
	}
	w.record("deposit_data.json gets validators with %v ETH", amounts)
	w.shell.write("deposit_data.json", string(orPanic(beaconchain.WriteDeposits(entries...))))
}

func (w *lifeWorld) delegate() {
	w.becomeOperator(0)
	account, s := w.accounts, oneOf(w, w.acceptedStrategies()...)
	if orPanic(w.allocation.GetMaxMagnitude(nil, w.self, s.address)) > 0 { // Otherwise, EigenLayer rejects the stake.
		w.accounts++
		if s.isNative() {
			w.restakeValidators(account, w.keystoreFlags(account), oneOf[uint64](w, 32, 70))
		} else {
			w.depositDirectly(account, s, oneOf(w, 7.0, 40, 55.5, 500))
		}
		w.record("account %d delegates its %s", account, s.symbol)
		w.mined(w.delegation.DelegateTo(w.signer(account), w.self,
			DelegationManager.ISignatureUtilsMixinTypesSignatureWithExpiry{Expiry: new(big.Int)}, [32]byte{}))
		w.delegators = append(w.delegators, account)
	}
	w.happened("delegation")
}

// happened counts an event, and checks the status after it.
func (w *lifeWorld) happened(event string) lifeStatus {
	w.count("event: "+event, true)
	return w.checkStatus("")
}

func (w *lifeWorld) undelegate() {
	i := w.rand.IntN(len(w.delegators))
	delegator := w.signer(w.delegators[i])
	w.record("account %d undelegates", w.delegators[i])
	w.mined(w.delegation.Undelegate(delegator, delegator.From))
	w.delegators = slices.Delete(w.delegators, i, i+1)
	w.happened("undelegation")
}

// slash submits two proposals for one slot to the AVS's slasher. The block number serves as the epoch, because only one
// offense per epoch is punished.
func (w *lifeWorld) slash() {
	domain, slot := w.d.Domain(), types.Slot{Epoch: types.Epoch(w.head()), View: 1}
	a, b := types.Proposal{Slot: slot, Block: types.Hash{1}}, types.Proposal{Slot: slot, Block: types.Hash{2}}
	c := calldata.TwoProposals(domain, types.Address(w.self), w.key.Public(), a, b, w.key.Sign(domain.Digest(a)),
		w.key.Sign(domain.Digest(b)))
	if w.now.sets[0].slashableUntil == w.now.block || w.now.sets[1].slashableUntil == w.now.block ||
		len(w.now.holding(func(h lifeHolding) bool { return h.here.effectBlock == w.now.block+1 })) > 0 {
		w.passTime() // The next block may have nothing left to slash.
		return
	}
	w.record("this AVS slashes the operator")
	slasher := orPanic(bindings.NewEquivocationSlasher(w.d.Slasher, w.l1.Client()))
	receipt := w.mined(slasher.ProveProposals(w.signer(lifeAdmin), c.Operator, c.Slot, c.A, c.B, c.Proof))
	for _, log := range receipt.Logs {
		if slashed, err := w.allocation.ParseOperatorSlashed(*log); err == nil {
			w.slashes = append(w.slashes, lifeSlash{log.BlockNumber, int(slashed.OperatorSet.Id)})
		}
	}
	w.count("event: slash after leaving", !w.now.sets[0].member)
	if status := w.slashed("slash"); !slices.ContainsFunc(status.Steps, func(step lifeStep) bool {
		return step.Command == "" && strings.Contains(step.Text, "slashed") &&
			strings.Contains(step.Text, fmt.Sprint(w.now.block))
	}) {
		w.fault("no step reports the slash: %q", status.Next)
	}
}

// slashed is like happened, and also records the native ETH that the operator has lost.
func (w *lifeWorld) slashed(event string) lifeStatus {
	was := w.now.holding(func(h lifeHolding) bool { return h.strategy.isNative() })[0]
	status := w.happened(event)
	is := w.now.in(was.strategy)
	w.slashedETH += was.own + was.queued - is.own - is.queued
	return status
}

// createOtherAVS creates an operator set with all strategies. Its registrar returns true for every call.
func (w *lifeWorld) createOtherAVS() {
	avs := w.signer(lifeOtherAVS)
	registrar, tx, _, err := bind.DeployContract(avs, abi.ABI{},
		common.FromHex("69600160005260206000f3600052600a6016f3"), w.l1.Client())
	w.mined(tx, err)
	w.mined(w.allocation.UpdateAVSMetadataURI(avs, avs.From, ""))
	w.mined(w.allocation.SetAVSRegistrar(avs, avs.From, registrar))
	set := AllocationManager.IAllocationManagerTypesCreateSetParams{}
	for _, s := range w.strategies {
		set.Strategies = append(set.Strategies, s.address)
	}
	w.mined(w.allocation.CreateOperatorSets(avs, avs.From,
		[]AllocationManager.IAllocationManagerTypesCreateSetParams{set}))
}

// allocateElsewhere changes an allocation to the other AVS. It never takes all of native ETH, so that the operator can
// always reach the minimum weight.
func (w *lifeWorld) allocateElsewhere() {
	operator, h := w.signer(lifeOperator), oneOf(w, append(w.now.holding(lifeHolding.hasStake), w.now.holdings...)...)
	if !orPanic(w.allocation.IsMemberOfOperatorSet(nil, w.self, w.otherSet())) {
		sets := AllocationManager.IAllocationManagerTypesRegisterParams{
			Avs:            w.otherSet().Avs,
			OperatorSetIds: []uint32{0},
		}
		w.mined(w.allocation.RegisterForOperatorSets(operator, w.self, sets))
	}
	percent := oneOf[uint64](w, 0, 30, 30, 70, 70, 100)
	if h.strategy.isNative() {
		percent = min(percent, 70)
	}
	magnitude := min(h.maximum/100*percent, h.elsewhere.current+h.free)
	if h.elsewhere.pending == 0 && magnitude != h.elsewhere.current {
		w.record("the operator allocates %d of %s to the other AVS", magnitude, h.strategy.symbol)
		change := []AllocationManager.IAllocationManagerTypesAllocateParams{{
			OperatorSet:   w.otherSet(),
			Strategies:    []common.Address{h.strategy.address},
			NewMagnitudes: []uint64{magnitude},
		}}
		w.mined(w.allocation.ModifyAllocations(operator, w.self, change))
		w.count("event: allocation to another AVS", true)
	}
	w.checkStatus("")
}

func (w *lifeWorld) slashElsewhere() {
	s, share := oneOf(w, w.now.holding(lifeHolding.isAllocatedElsewhere)...).strategy, oneOf(w, 0.07, 0.5, 1)
	w.record("the other AVS slashes %v of its allocation of %s", share, s.symbol)
	w.mined(w.allocation.SlashOperator(w.signer(lifeOtherAVS), w.otherSet().Avs,
		AllocationManager.IAllocationManagerTypesSlashingParams{
			Operator: w.self, Strategies: []common.Address{s.address}, WadsToSlash: []*big.Int{weiOf(share)},
		}))
	w.slashed("slash by another AVS")
}

func (w *lifeWorld) raiseSharePrice() {
	s := oneOf(w, w.tokenStrategies()...)
	w.mint(s, s.address, weiOf(1+100*w.rand.Float64()))
	w.happened("share price")
}

func (w *lifeWorld) startEjection() {
	w.record("the AVS admin starts an ejection")
	w.mined(w.avs.StartEjection(w.signer(lifeAdmin), w.self, "offline"))
	w.happened("ejection started")
}

func (w *lifeWorld) completeEjection() {
	w.mineUntil(w.now.ejection + 1)
	w.record("the operator is ejected")
	w.mined(w.avs.CompleteEjection(w.signer(lifeAdmin), w.self))
	w.happened("ejection")
}

// passTime mines a few blocks, or stops near the end of a delay.
func (w *lifeWorld) passTime() {
	s := w.now
	ends := []uint64{s.block + 3, s.block + lifeWindow/2, s.block + lifeWindow + 2, s.sets[0].slashableUntil}
	for _, h := range s.holdings {
		ends = append(ends, h.here.effectBlock)
	}
	for _, withdrawal := range s.withdrawals {
		ends = append(ends, withdrawal.ready)
	}
	ends = slices.DeleteFunc(ends, func(block uint64) bool { return block <= s.block+1 })
	w.mineUntil(oneOf(w, ends...) + oneOf[uint64](w, 0, 1, 2) - 1)
	w.happened("time")
}

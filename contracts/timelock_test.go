package contracts_test

import (
	"math/big"
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	avs "github.com/espresso-avs/espresso/core/types"
)

// The EIP-1967 storage slots of a proxy.
var (
	adminSlot          = common.HexToHash("0xb53127684a568b3173ae13b9f8a6016e243e63b6e8ee1178d6a717850b5d6103")
	implementationSlot = common.HexToHash("0x360894a13ba1a3210667c828492db98dca3e2076cc3735a920a3ca505d382bbc")
)

func (w *fixture) slot(at common.Address, slot common.Hash) common.Address {
	w.t.Helper()
	raw, err := w.client.StorageAt(w.t.Context(), at, slot, nil)
	must(w.t, err)
	return common.BytesToAddress(raw)
}

// change is a call that only the owner can make.
type change struct {
	name string
	to   common.Address
	data []byte
}

func (w *fixture) change(name string, to common.Address, meta *bind.MetaData, args ...any) change {
	w.t.Helper()
	parsed, err := meta.GetAbi()
	must(w.t, err)
	data, err := parsed.Pack(name, args...)
	must(w.t, err)
	return change{name, to, data}
}

// Upgrades and changes of strategies or the slasher go through a timelock that is longer than the period in which stake
// remains slashable. Only the timelock's proposer can schedule them, and it cannot shorten the delay, so existing
// evidence can be executed first.
func TestTimelockDelaysDangerousChanges(t *testing.T) {
	const window = 40
	o := options(1, 0, window)
	o.NoTimelock = false
	w := newFixtureOf(t, o)
	op, stranger := w.enroll(1, 100), signer(t, w.l1, 40)
	lock, err := bindings.NewTimelockController(w.timelockAt, w.client)
	must(t, err)
	delay, err := lock.GetMinDelay(w.call())
	if err != nil || delay.Uint64() <= window {
		t.Fatalf("a delay of %v seconds, %v", delay, err)
	}
	next, tx, _, err := bindings.DeployEspressoAVS(w.owner, w.client, w.core.AllocationManager, w.core.KeyRegistrar,
		w.core.PermissionController, w.core.RewardsCoordinator, w.lightClientAt)
	w.sent("deploy another implementation", tx, err)
	changes := []change{
		w.change("upgradeAndCall", w.slot(w.avsAt, adminSlot), bindings.ProxyAdminMetaData, w.avsAt, next, []byte{}),
		w.change("updateSlasher", w.avsAt, bindings.EspressoAVSMetaData, uint32(0), stranger.From),
		w.change("removeStrategies", w.avsAt, bindings.EspressoAVSMetaData, uint32(0), w.strategies),
	}
	none, salt := [32]byte{}, avs.Keccak([]byte("salt"))
	for _, c := range changes {
		if _, err := w.client.CallContract(t.Context(), ethereum.CallMsg{From: w.owner.From, To: &c.to, Data: c.data},
			nil); err == nil || revertName(err) != "OwnableUnauthorizedAccount" {
			t.Errorf("%s by the deployer: %v", c.name, err)
		}
		tx, err := lock.Schedule(stranger, c.to, new(big.Int), c.data, none, salt, delay)
		w.wantRevert("AccessControlUnauthorizedAccount", tx, err)
		tx, err = lock.Schedule(w.owner, c.to, new(big.Int), c.data, none, salt, big.NewInt(window))
		w.wantRevert("TimelockInsufficientDelay", tx, err)
		tx, err = lock.Schedule(w.owner, c.to, new(big.Int), c.data, none, salt, delay)
		w.sent("schedule", tx, err)
		tx, err = lock.Execute(w.owner, c.to, new(big.Int), c.data, none, salt)
		w.wantRevert("TimelockUnexpectedOperationState", tx, err)
	}
	must(t, w.l1.Mine(window)) // The period for slashing ends before the timelock does.
	tx, err = lock.Execute(w.owner, changes[2].to, new(big.Int), changes[2].data, none, salt)
	w.wantRevert("TimelockUnexpectedOperationState", tx, err)
	tx, err = w.proveVotes(w.owner, w.twoVotes(op, avs.Slot{View: 3}))
	w.sent("E1 while the changes wait", tx, err)
	w.wantMagnitudes(op, 4.5e17)

	must(t, w.l1.Mine(int(delay.Int64()))) // Each block takes at least one second.
	for _, c := range changes {
		tx, err = lock.Execute(stranger, c.to, new(big.Int), c.data, none, salt)
		w.sent(c.name, tx, err)
	}
	if got := w.slot(w.avsAt, implementationSlot); got != next {
		t.Errorf("the implementation is %s, want %s", got, next)
	}
	must(t, w.l1.Mine(3)) // EigenLayer has its own delay, which is 126,000 blocks on mainnet.
	if s, err := w.allocation.GetSlasher(w.call(), w.setZero()); err != nil || s != stranger.From {
		t.Errorf("the slasher is %s, %v", s, err)
	}
	if list, err := w.allocation.GetStrategiesInOperatorSet(w.call(), w.setZero()); err != nil ||
		!slices.Equal(list, []common.Address{deploy.NativeETH}) {
		t.Errorf("strategies %v, %v", list, err)
	}
}

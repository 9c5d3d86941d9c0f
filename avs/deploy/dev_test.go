package deploy_test

import (
	"strings"
	"testing"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
)

func TestDevWithStoresParametersOnL1(t *testing.T) {
	l1, signer := chain(t)
	p := types.Params{EpochBlocks: 100, RootLag: 7, BeaconSteps: 11, MinWeight: 13, MaxPayload: 17 << 10, DADraws: 19,
		DAPercent: 67}
	pace := deploy.ChainTiming{Block: 100 * time.Millisecond, L1Block: time.Second, Finality: 2}
	delays := deploy.DelaysFor(p, pace)
	d, err := deploy.DevWith(t.Context(), l1.Client(), signer, deploy.DevConfig{Params: p, Delays: delays})
	if err != nil {
		t.Fatal(err)
	}
	light, err := bindings.NewLightClientCaller(d.LightClient, l1.Client())
	if err != nil {
		t.Fatal(err)
	}
	opts := &bind.CallOpts{Context: t.Context()}
	if got, err := light.Parameters(opts); err != nil || got != deploy.ChainParameters(p) {
		t.Errorf("parameters on chain %+v, %v", got, err)
	}
	if got, err := light.Window(opts); err != nil || got.Uint64() != uint64(delays.Withdrawal) {
		t.Errorf("window on chain %v, %v, want %d", got, err, delays.Withdrawal)
	}
	am, err := AllocationManager.NewAllocationManagerCaller(d.AllocationManager, l1.Client())
	if err != nil {
		t.Fatal(err)
	}
	if got, err := am.DEALLOCATIONDELAY(opts); err != nil || got != delays.Deallocation {
		t.Errorf("deallocation delay on chain %d, %v", got, err)
	}
}

func TestDevWithRejectsInvalidParametersBeforeSending(t *testing.T) {
	l1, signer := chain(t)
	if _, err := deploy.DevWith(t.Context(), l1.Client(), signer,
		deploy.DevConfig{Params: types.Params{EpochBlocks: 3}}); err == nil {
		t.Fatal("deployed")
	}
	if nonce, err := l1.Client().NonceAt(t.Context(), signer.From, nil); err != nil || nonce != 0 {
		t.Fatalf("%d transactions, %v", nonce, err)
	}
}

// A stake table is read from an L1 block that is at most RootLag plus the finality delay older than the sequencer block
// that fixes the table. It is used until the end of the epoch after the next.
func TestDelaysForCoversTwoEpochs(t *testing.T) {
	p := types.DefaultParams()
	pace := deploy.ChainTiming{Block: 250 * time.Millisecond, L1Block: time.Second, Finality: 2}
	d := deploy.DelaysFor(p, pace)
	if err := d.CheckWindow(p, pace); err != nil {
		t.Error(err)
	}
	read := uint64(10_000)
	made := read + p.RootLag + pace.Finality
	over := made + uint64(p.Last(2)-p.Root(0))/4 // There are four sequencer blocks per L1 block.
	if expires := read + uint64(d.Withdrawal)/2; over >= expires || over+60 < expires {
		t.Errorf("used until L1 block %d, expires at %d", over, expires)
	}
	d.Withdrawal -= 2
	if err := d.CheckWindow(p, pace); err == nil || !strings.Contains(err.Error(), "shorter epochs") {
		t.Errorf("a window that is too short: %v", err)
	}
	if err := deploy.ShortDelays.CheckWindow(p, pace); err != nil {
		t.Errorf("the defaults do not fit each other at four blocks a second: %v", err)
	}
}

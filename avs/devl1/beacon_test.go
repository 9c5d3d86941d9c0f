package devl1_test

import (
	"math/big"
	"os"
	"path/filepath"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/IETHPOSDeposit"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/beaconchain"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/internal/testutil/released"
)

// stake deposits 32 ETH of account 0 through the deposit contract.
func stake(t *testing.T, l1 *devl1.L1, secret int64, fork [4]byte) beaconchain.Pubkey {
	t.Helper()
	signer, err := l1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	d, err := beaconchain.SignDeposit(big.NewInt(secret), beaconchain.Credentials(1, signer.From), 32e9, fork)
	if err != nil {
		t.Fatal(err)
	}
	contract, err := IETHPOSDeposit.NewIETHPOSDeposit(devl1.DepositContract, l1.Client())
	if err != nil {
		t.Fatal(err)
	}
	signer.Value = new(big.Int).Mul(big.NewInt(32), big.NewInt(1e18))
	tx, err := contract.Deposit(signer, d.Pubkey[:], d.Credentials[:], d.Signature[:], d.Root())
	if err != nil {
		t.Fatal(err)
	}
	if err := l1.Mine(1); err != nil {
		t.Fatal(err)
	}
	if receipt, err := l1.Client().TransactionReceipt(t.Context(), tx.Hash()); err != nil || receipt.Status != 1 {
		t.Fatalf("deposit: %+v, %v", receipt, err)
	}
	return d.Pubkey
}

// registry returns an execution block, and the state of the beacon block whose root that execution block contains
// (EIP-4788).
func registry(t *testing.T, l1 *devl1.L1, number *big.Int) (*types.Header, *beaconchain.State) {
	t.Helper()
	head, err := l1.Client().HeaderByNumber(t.Context(), number)
	if err != nil {
		t.Fatal(err)
	}
	node, err := beaconchain.NewNode(l1.Beacon(), nil)
	if err != nil {
		t.Fatal(err)
	}
	_, state, err := node.Block(t.Context(), beaconchain.Root(*head.ParentBeaconRoot))
	if err != nil {
		t.Fatal(err)
	}
	return head, state
}

// Validators must survive a restart, and earlier blocks must remain provable.
func TestBeaconChainSurvivesRestart(t *testing.T) {
	cfg := manual()
	cfg.DataDir = t.TempDir()
	first, err := devl1.Start(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	stake(t, first, 5, devl1.GenesisFork)
	stake(t, first, 6, [4]byte{}) // This deposit is signed for mainnet, so its ETH is lost.
	if err := first.Mine(1); err != nil {
		t.Fatal(err)
	}
	before, old := registry(t, first, nil)
	if err := first.Close(); err != nil {
		t.Fatal(err)
	}
	second := start(t, cfg)
	if err := second.Mine(3); err != nil {
		t.Fatal(err)
	}
	if _, state := registry(t, second, before.Number); state.Root() != old.Root() {
		t.Error("the state of a block from before the restart is another one")
	}
	_, state := registry(t, second, nil)
	if found := state.Withdrawing(second.Account(0).Address); len(found) != 1 || found[0].Balance != 32e9 {
		t.Errorf("%d validators, want the one whose signature is right: %+v", len(found), found)
	}
}

// A deposit whose block was reorged out must be applied once, in the block that finally includes it.
func TestReorgAppliesDepositOnce(t *testing.T) {
	cfg := manual()
	cfg.Finality = 8
	l1 := start(t, cfg)
	if err := l1.Mine(3); err != nil {
		t.Fatal(err)
	}
	stake(t, l1, 7, devl1.GenesisFork)
	if err := l1.Reorg(2); err != nil {
		t.Fatal(err)
	}
	if err := l1.Mine(1); err != nil {
		t.Fatal(err)
	}
	_, state := registry(t, l1, nil)
	if found := state.Withdrawing(l1.Account(0).Address); len(found) != 1 || found[0].Balance != 32e9 {
		t.Errorf("validators: %+v", found)
	}
}

// Execution blocks contain the roots of old beacon states, so a newer version must derive exactly the same states.
func TestBeaconStatesOfReleasedDevnetsKeepTheirRoots(t *testing.T) {
	validators := 0
	for _, r := range released.All {
		dir := r.Unpack(t, "l1")
		if _, err := os.Stat(filepath.Join(dir, "beacon.json")); err != nil {
			continue // this release had no validators
		}
		l1 := start(t, devl1.Config{BlockTime: -1, Accounts: 12, DataDir: dir})
		_, before := registry(t, l1, nil) // verifies the state against the root that the release wrote
		if err := l1.Mine(2); err != nil {
			t.Fatal(err)
		}
		if _, after := registry(t, l1, nil); after.Validator(0) != before.Validator(0) {
			t.Errorf("%s: the validator changed from %+v to %+v", r.Release, before.Validator(0), after.Validator(0))
		}
		validators++
	}
	if validators == 0 {
		t.Error("no released devnet has a validator")
	}
}

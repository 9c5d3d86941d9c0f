package deploy_test

import (
	"bytes"
	"context"
	"errors"
	"math/big"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
)

// beginCore records that the deployment of a private copy of EigenLayer has started.
func beginCore(t *testing.T, l1 *devl1.L1, signer *bind.TransactOpts) deploy.CoreConfig {
	t.Helper()
	file := filepath.Join(t.TempDir(), "new", "deployment.json")
	begun, err := deploy.Begin(t.Context(), l1.Client(), file, l1.ChainID(), signer.From, nil)
	if err != nil {
		t.Fatal(err)
	}
	return deploy.CoreConfig{Window: 1000, Begun: begun}
}

// sendRaw sends a transaction under the account's next nonce, without a check.
func sendRaw(t *testing.T, l1 *devl1.L1, signer *bind.TransactOpts, tx types.DynamicFeeTx) *types.Transaction {
	t.Helper()
	var err error
	if tx.Nonce, err = l1.Client().NonceAt(t.Context(), signer.From, nil); err != nil {
		t.Fatal(err)
	}
	tx.ChainID, tx.GasTipCap, tx.GasFeeCap = new(big.Int).SetUint64(l1.ChainID()), big.NewInt(1e9), big.NewInt(1e11)
	signed, err := signer.Signer(signer.From, types.NewTx(&tx))
	if err == nil {
		err = l1.Client().SendTransaction(t.Context(), signed)
	}
	if err != nil {
		t.Fatal(err)
	}
	return signed
}

func TestResumeFailsIfANonceWasLost(t *testing.T) {
	l1, signer := chain(t)
	for name, instead := range map[string]func(planned []byte) types.DynamicFeeTx{
		"the creation ran out of gas": func(planned []byte) types.DynamicFeeTx {
			return types.DynamicFeeTx{Data: planned, Gas: 200_000}
		},
		"a transfer": func([]byte) types.DynamicFeeTx {
			return types.DynamicFeeTx{To: &common.Address{7}, Gas: 21_000}
		},
		"a different version of the contract": func(planned []byte) types.DynamicFeeTx {
			selector := crypto.Keccak256([]byte("unpauser()"))[:4]
			return types.DynamicFeeTx{Data: bytes.ReplaceAll(planned, selector, []byte{1, 2, 3, 4}), Gas: 2_000_000}
		},
		// This creates a contract whose code is a Keccak hash, so it matches none of the planned contracts.
		"a different contract": func([]byte) types.DynamicFeeTx {
			return types.DynamicFeeTx{Data: common.FromHex("60205f205f5260205ff3"), Gas: 200_000}
		},
	} {
		cfg := beginCore(t, l1, signer)
		_, steps, err := deploy.PlanPrivateCore(t.Context(), l1.Client(), signer.From, cfg)
		if err != nil {
			t.Fatal(err)
		}
		devl1test.Mined(t, l1, sendRaw(t, l1, signer, instead(steps[0].Data)))
		err = devl1test.Within(t.Context(), devl1test.Limit, func(ctx context.Context) error {
			_, err := deploy.DeployerFor(l1.Client(), signer).PrivateCore(ctx, cfg)
			return err
		})
		if !errors.Is(err, deploy.ErrCannotResume) || !strings.Contains(err.Error(), "PauserRegistry") {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func TestDeployerStopsWaitingAndResumesWithThePendingTransaction(t *testing.T) {
	l1, signer := chain(t)
	cfg := beginCore(t, l1, signer)
	if err := l1.Fast(false); err != nil {
		t.Fatal(err)
	}
	for range 2 { // the second run waits for the transaction of the first
		impatient := deploy.DeployerFor(dial(t, l1), signer)
		impatient.WaitLimit = 300 * time.Millisecond
		if _, err := impatient.PrivateCore(t.Context(), cfg); !errors.Is(err, context.DeadlineExceeded) {
			t.Fatalf("on a chain without blocks: %v", err)
		}
	}
	if err := l1.Fast(true); err != nil {
		t.Fatal(err)
	}
	d, err := deploy.DeployerFor(l1.Client(), signer).PrivateCore(t.Context(), cfg)
	if err != nil {
		t.Fatal(err)
	}
	again, err := deploy.DeployerFor(l1.Client(), signer).PrivateCore(t.Context(), cfg)
	if err != nil || again.CoreAddresses != d.CoreAddresses || again.Redistributing[0] != d.Redistributing[0] {
		t.Fatalf("a finished deployment resumed as %+v, %v", again, err)
	}
	if sent, err := l1.Client().NonceAt(t.Context(), signer.From, nil); err != nil || sent != 32 {
		t.Errorf("%d transactions, %v; want 26 for the core, 2 tokens, 2 strategies and 2 for the pods", sent, err)
	}
}

package enroll_test

import (
	"math/big"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/revert"
	"github.com/espresso-avs/espresso/core/bls"
	core "github.com/espresso-avs/espresso/core/types"
)

// Each of these common mistakes must be rejected with an explanation before anything is sent.
func TestRunRejectsMistakesBeforeSending(t *testing.T) {
	w := newTestChain(t)
	w.mint(t, 1, stake)
	w.run(t, w.config(t, 1))
	poor := devl1.NewAccount("nobody funded this", 0)
	for _, c := range []struct {
		name    string
		prepare func() // Sets up the mistake. Its changes to the chain persist for later test cases.
		edit    func(*enroll.Config)
		want    string
	}{
		{"no tokens", nil, func(*enroll.Config) {}, "send tokens to it"},
		{"no stake", nil, func(c *enroll.Config) { c.Deposit = nil }, "a weight of 0 ETH"},
		{"somebody else's key", nil, func(c *enroll.Config) { c.BLS = blsKey(t, 1) }, "a key only once"},
		{"another key", nil, func(c *enroll.Config) {
			c.Wallet, c.BLS = enroll.FromKey(w.l1.Account(1).Key),
				blsKey(t, 9)
		}, "another BLS key registered"},
		{"no ether", func() { w.mintTo(t, poor.Address, stake) }, func(c *enroll.Config) {
			c.Wallet = enroll.FromKey(poor.Key)
		}, "has 0 ETH and needs"},
		{"strategy outside the set", nil, func(c *enroll.Config) { c.Strategy = w.deployment.EspressoAVS }, "strategy"},
		{"below the minimum", func() {
			w.mint(t, 2, stake)
			w.send(t, func(o *bind.TransactOpts) (*types.Transaction, error) {
				return w.avs(t).SetMinimumStake(o, 200e9)
			})
		}, func(*enroll.Config) {}, "of 100 ETH, but the AVS requires 200 ETH"},
		{"full set", func() {
			w.send(t, func(o *bind.TransactOpts) (*types.Transaction, error) { return w.avs(t).SetMinimumStake(o, 0) })
			w.send(t, func(o *bind.TransactOpts) (*types.Transaction, error) { return w.avs(t).SetCapacity(o, 1) })
		}, func(*enroll.Config) {}, "full with 1 of 1"},
	} {
		t.Run(c.name, func(t *testing.T) {
			if c.prepare != nil {
				c.prepare()
			}
			cfg := w.config(t, 2)
			c.edit(&cfg)
			op, before := w.operator(t, cfg), nonce(t, w, cfg.Wallet.Address)
			_, err := op.Run(t.Context(), true)
			if err == nil || !strings.Contains(err.Error(), c.want) {
				t.Fatalf("got %v, want %q", err, c.want)
			}
			if nonce(t, w, cfg.Wallet.Address) != before {
				t.Fatal("something was sent")
			}
		})
	}
}

func TestRunExplainsContractRevert(t *testing.T) {
	w := newTestChain(t)
	w.mint(t, 1, stake)
	cfg := w.config(t, 1)
	cfg.BLS = mismatchedKey{blsKey(t, 1), blsKey(t, 2)}
	if _, err := w.operator(t, cfg).Run(t.Context(), true); err == nil || !strings.Contains(err.Error(),
		"does not verify under its public key") {
		t.Fatalf("wrong proof of possession: %v", err)
	}
	// The stake falls below the minimum after the registration is planned, but before the operator joins.
	cfg = w.config(t, 1)
	cfg.Observe = func(e enroll.Event) {
		if e.State == enroll.Sending && e.Step.Kind == enroll.Join {
			w.send(t, func(o *bind.TransactOpts) (*types.Transaction, error) {
				return w.avs(t).SetMinimumStake(o, 200e9)
			})
		}
	}
	_, err := w.operator(t, cfg).Run(t.Context(), true)
	if !revert.Is(err, "StakeBelowMinimum") || !strings.Contains(err.Error(),
		"has 100000000000 gwei of slashable stake, but 200000000000 are required") {
		t.Fatalf("got %v", err)
	}
}

func TestNewReportsAllConfigurationErrors(t *testing.T) {
	_, err := enroll.New(nil, enroll.Config{Socket: strings.Repeat("x", 256), Magnitude: enroll.FullMagnitude + 1,
		Deposit: big.NewInt(-1)})
	for _, want := range []string{"deployment is missing", "account is missing", "at most 255", "negative",
		"more than all"} {
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q in it", err, want)
		}
	}
}

// mismatchedKey reports one public key and signs with a different key.
type mismatchedKey struct{ shown, used *bls.SecretKey }

func (m mismatchedKey) Public() *bls.PublicKey          { return m.shown.Public() }
func (m mismatchedKey) Sign(d core.Hash) core.Signature { return m.used.Sign(d) }

package enroll_test

import (
	"context"
	"errors"
	"math/big"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/core/bls"
	core "github.com/espresso-avs/espresso/core/types"
)

// lyingChain returns a false digest for the BLS key's registration signature. Such a digest could be that of a
// consensus message.
type lyingChain struct{ *ethclient.Client }

func (c lyingChain) CallContract(ctx context.Context, call ethereum.CallMsg, block *big.Int) ([]byte, error) {
	asked := crypto.Keccak256([]byte("getBN254KeyRegistrationMessageHash(address,(address,uint32),bytes)"))[:4]
	if strings.HasPrefix(string(call.Data), string(asked)) {
		return crypto.Keccak256([]byte("a vote")), nil
	}
	return c.Client.CallContract(ctx, call, block)
}

// signCounter counts the requests to sign.
type signCounter struct {
	*bls.SecretKey
	signed *int
}

func (s signCounter) Sign(d core.Hash) core.Signature {
	*s.signed++
	return s.SecretKey.Sign(d)
}

func TestRunDoesNotSignDigestFromRPC(t *testing.T) {
	w := newTestChain(t)
	w.mint(t, 1, stake)
	cfg, signed := w.config(t, 1), 0
	cfg.BLS = signCounter{blsKey(t, 1), &signed}
	op, err := enroll.New(lyingChain{w.client}, cfg)
	if err != nil {
		t.Fatal(err)
	}
	if _, err := op.Run(t.Context(), true); err == nil || !strings.Contains(err.Error(), "not signed") {
		t.Fatalf("got %v", err)
	}
	if signed != 0 {
		t.Fatal("the key signed something")
	}
}

// A transaction that passes estimation and then reverts on chain must be reported as an error with the reason.
func TestRunReportsRevertedTransaction(t *testing.T) {
	w := newTestChain(t)
	w.mint(t, 1, stake)
	cfg := w.config(t, 1)
	sign := cfg.Wallet.Sign
	var joining bool
	cfg.Observe = func(e enroll.Event) { joining = e.Step.Kind == enroll.Join }
	cfg.Wallet.Sign = func(ctx context.Context, id *big.Int, tx *types.Transaction) (*types.Transaction, error) {
		// The gas of the Join step has already been estimated. Raise the minimum stake now, so that the transaction
		// reverts on chain.
		if joining {
			w.send(t, func(o *bind.TransactOpts) (*types.Transaction, error) {
				return w.avs(t).SetMinimumStake(o, 200e9)
			})
		}
		return sign(ctx, id, tx)
	}
	done, err := w.operator(t, cfg).Run(t.Context(), true)
	if err == nil || !strings.Contains(err.Error(), "reverted in block") || !strings.Contains(err.Error(),
		"StakeBelowMinimum") {
		t.Fatalf("did %s, %v", kinds(done), err)
	}
}

// staleChain is a load balancer that serves the head from a lagging node, and nonces from an up-to-date one.
type staleChain struct {
	*ethclient.Client
	head *uint64 // The head to report, or 0 for no lag.
}

func (c staleChain) BlockNumber(ctx context.Context) (uint64, error) {
	if *c.head != 0 {
		return *c.head, nil
	}
	return c.Client.BlockNumber(ctx)
}

// A deposit that is mined but not yet visible must not be made again.
func TestRunNeverDepositsTwiceOnStaleState(t *testing.T) {
	w := newTestChain(t)
	w.mint(t, 1, new(big.Int).Mul(stake, big.NewInt(3)))
	cfg, stop, before := w.config(t, 1), errors.New("killed"), uint64(0)
	cfg.Observe = func(e enroll.Event) {
		if e.State == enroll.Done && e.Step.Kind == enroll.Deposit {
			before = e.Step.Block - 1
		}
	}
	sign, calls := cfg.Wallet.Sign, 0
	cfg.Wallet.Sign = func(ctx context.Context, id *big.Int, tx *types.Transaction) (*types.Transaction, error) {
		if calls++; calls > 3 {
			return nil, stop
		}
		return sign(ctx, id, tx)
	}
	if _, err := w.operator(t, cfg).Run(t.Context(), true); !errors.Is(err, stop) {
		t.Fatal(err)
	}
	again := w.config(t, 1)
	ctx, cancel := context.WithCancel(t.Context())
	sent := 0
	sign = again.Wallet.Sign
	again.Wallet.Sign = func(ctx context.Context, id *big.Int, tx *types.Transaction) (*types.Transaction, error) {
		sent++
		cancel()
		return sign(ctx, id, tx)
	}
	tries := 0
	again.Observe = func(e enroll.Event) {
		if e.State != enroll.Sending {
			return
		}
		if e.Step.Kind != enroll.Deposit && tries == 0 {
			t.Errorf("the stale view should plan the deposit again, it plans %s", e.Step.Kind)
		}
		if tries++; tries == 3 {
			before = 0
		}
	}
	op, err := enroll.New(staleChain{w.client, &before}, again)
	if err != nil {
		t.Fatal(err)
	}
	_, err = op.Run(ctx, true)
	if !errors.Is(err, context.Canceled) || sent != 1 || tries != 4 {
		t.Fatalf("sent %d transactions after %d tries, %v", sent, tries, err)
	}
	if s, err := w.operator(t, w.config(t, 1)).Status(t.Context()); err != nil || s.Deposited.Cmp(stake) != 0 {
		t.Fatalf("deposited %v, want %v (%v)", s.Deposited, stake, err)
	}
}

func TestDialComparesRPCs(t *testing.T) {
	w := newTestChain(t)
	other, err := devl1.Start(t.Context(), devl1.Config{BlockTime: -1, Seed: "another chain with the same id"})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := other.Close(); err != nil {
			t.Error(err)
		}
	})
	if err := other.Mine(5); err != nil {
		t.Fatal(err)
	}
	garbage := httptest.NewServer(http.HandlerFunc(func(rw http.ResponseWriter, _ *http.Request) {
		if _, err := rw.Write([]byte("<html>")); err != nil {
			t.Error(err)
		}
	}))
	t.Cleanup(garbage.Close)
	dead := "http://127.0.0.1:1/secret-key"
	for name, c := range map[string]struct {
		urls     []string
		chain    uint64
		warnings int
		fault    string
	}{
		"one":         {[]string{w.l1.HTTP()}, devl1.DefaultChainID, 0, ""},
		"twice":       {[]string{w.l1.HTTP(), w.l1.WS()}, devl1.DefaultChainID, 0, ""},
		"one is dead": {[]string{dead, w.l1.HTTP()}, devl1.DefaultChainID, 1, ""},
		"garbage":     {[]string{garbage.URL, w.l1.HTTP()}, devl1.DefaultChainID, 1, ""},
		"none":        {[]string{dead, garbage.URL}, devl1.DefaultChainID, 0, "no Ethereum RPC can be used"},
		"wrong chain": {[]string{w.l1.HTTP()}, 1, 0, "the deployment file is for chain 1"},
		"forked":      {[]string{w.l1.HTTP(), other.HTTP()}, devl1.DefaultChainID, 0, "disagree about block"},
		"no url":      {nil, 1, 0, "no Ethereum RPC can be used"},
	} {
		t.Run(name, func(t *testing.T) {
			client, warnings, err := enroll.Dial(t.Context(), c.urls, c.chain)
			if client != nil {
				defer client.Close()
			}
			if c.fault == "" && (err != nil || len(warnings) != c.warnings) {
				t.Fatalf("got %v, %v", warnings, err)
			}
			if c.fault != "" && (err == nil || !strings.Contains(err.Error(), c.fault)) {
				t.Fatalf("got %v, want %q", err, c.fault)
			}
			for _, w := range append(warnings, err) {
				if w != nil && strings.Contains(w.Error(), "secret-key") {
					t.Errorf("the message tells the API key: %v", w)
				}
			}
		})
	}
}

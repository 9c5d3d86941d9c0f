package chain_test

import (
	"context"
	"encoding/json"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	geth "github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/devl1"
)

func TestResumeRejectsDifferentFinalizedHistory(t *testing.T) {
	l1, _ := ethereum(t, "a")
	path := filepath.Join(t.TempDir(), "l1.position")
	first, _, _ := newReader(t, chain.Config{URLs: []string{l1.HTTP()}})
	if err := first.Resume(path); err != nil {
		t.Fatal(err)
	}
	finalized(t, first, at(t, l1, 8))
	mine(t, l1, 70)
	finalized(t, first, at(t, l1, 78))

	unanimous, _, _ := newReader(t, chain.Config{URLs: []string{l1.HTTP()}})
	if err := unanimous.Resume(path); err != nil {
		t.Fatal(err)
	}
	finalized(t, unanimous, at(t, l1, 78))
	mine(t, l1, 120) // The headers of these blocks do not fit in one request, so the ancestry check needs several.
	finalized(t, unanimous, at(t, l1, 198))

	other, _ := ethereum(t, "b")
	mine(t, other, 300)
	changed, _, _ := newReader(t, chain.Config{URLs: []string{other.HTTP()}})
	if err := changed.Resume(path); err != nil {
		t.Fatal(err)
	}
	if ref, err := changed.Finalized(t.Context()); !errors.Is(err, chain.ErrConflict) || !strings.Contains(err.Error(),
		"remove "+path) {
		t.Fatalf("another history: %v, %v", ref, err)
	}
}

// An RPC endpoint that is behind the finalized block stored on disk must not make the Chain store an older one.
func TestResumeNeverMovesPositionBack(t *testing.T) {
	l1, _ := ethereum(t, "a")
	path := filepath.Join(t.TempDir(), "l1.position")
	first, _, _ := newReader(t, chain.Config{URLs: []string{l1.HTTP()}})
	if err := first.Resume(path); err != nil {
		t.Fatal(err)
	}
	finalized(t, first, at(t, l1, 8))
	behind := newProvider(t, l1.HTTP())
	old, err := json.Marshal(rawBlock(t, l1, "0x5"))
	if err != nil {
		t.Fatal(err)
	}
	behind.behave(func(method string, params []json.RawMessage, result json.RawMessage) json.RawMessage {
		if method == "eth_getBlockByNumber" && string(params[0]) == `"finalized"` {
			return old
		}
		return result
	}, nil)
	again, _, _ := newReader(t, chain.Config{URLs: []string{behind.URL}})
	if err := again.Resume(path); err != nil {
		t.Fatal(err)
	}
	finalized(t, again, at(t, l1, 8))
}

// After a development chain is reset, the error must name the file to remove, even if the new chain is shorter.
func TestResumeExplainsShorterChain(t *testing.T) {
	l1, _ := ethereum(t, "a")
	path := filepath.Join(t.TempDir(), "l1.position")
	first, _, _ := newReader(t, chain.Config{URLs: []string{l1.HTTP()}})
	if err := first.Resume(path); err != nil {
		t.Fatal(err)
	}
	mine(t, l1, 10)
	finalized(t, first, at(t, l1, 18))
	fresh, _ := ethereum(t, "b")
	again, _, _ := newReader(t, chain.Config{URLs: []string{fresh.HTTP()}, MaxLag: 3})
	if err := again.Resume(path); err != nil {
		t.Fatal(err)
	}
	finalized(t, again, at(t, l1, 18))
	dropped(t, again, 0, "18 was already finalized; only if this is a development chain that was reset, remove "+path)
}

func TestResumeReportsInvalidPositionFile(t *testing.T) {
	l1, _ := ethereum(t, "a")
	path := filepath.Join(t.TempDir(), "l1.position")
	first, _, _ := newReader(t, chain.Config{URLs: []string{l1.HTTP()}})
	if err := first.Resume(path); err != nil {
		t.Fatal(err)
	}
	finalized(t, first, at(t, l1, 8))
	good, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	flipped := append([]byte(nil), good...)
	flipped[30] ^= 1
	newer := append([]byte(nil), good...)
	newer[8] = 9
	for want, raw := range map[string][]byte{"damaged": flipped, "truncated": good[:20], "version 9": newer} {
		if err := os.WriteFile(path, raw, 0o600); err != nil {
			t.Fatal(err)
		}
		c, _, _ := newReader(t, chain.Config{URLs: []string{l1.HTTP()}})
		if err := c.Resume(path); err == nil || !strings.Contains(err.Error(), want) || !strings.Contains(err.Error(),
			"remove the file") {
			t.Errorf("%s: %v", want, err)
		}
	}
	if err := os.WriteFile(path, good, 0o600); err != nil {
		t.Fatal(err)
	}
	c, _, _ := newReader(t, chain.Config{URLs: []string{l1.HTTP()}, ChainID: 1})
	if err := c.Resume(path); err == nil || !strings.Contains(err.Error(), "for chain 31337") {
		t.Errorf("another chain: %v", err)
	}
}

// The provider returns the correct finalized block, but ancestors from a different chain.
func TestFinalizedVerifiesAncestors(t *testing.T) {
	l1, _ := ethereum(t, "a")
	other, _ := ethereum(t, "b")
	p := newProvider(t, l1.HTTP())
	forged, err := json.Marshal(rawBlock(t, other, "0x9"))
	if err != nil {
		t.Fatal(err)
	}
	c, _, _ := newReader(t, chain.Config{URLs: []string{p.URL}})
	finalized(t, c, at(t, l1, 8))
	mine(t, l1, 10)
	p.behave(func(method string, params []json.RawMessage, result json.RawMessage) json.RawMessage {
		if method == "eth_getBlockByNumber" && string(params[0]) == `"0x9"` {
			return forged
		}
		return result
	}, nil)
	if ref, err := c.Finalized(t.Context()); !errors.Is(err, chain.ErrUnavailable) {
		t.Fatalf("finalized %v over a broken chain, %v", ref, err)
	}
	dropped(t, c, 0, "is not the parent")

	helped, _, _ := newReader(t, chain.Config{URLs: []string{p.URL, l1.HTTP(), newProvider(t, l1.HTTP()).URL}})
	helped.Trust(at(t, l1, 8))
	finalized(t, helped, at(t, l1, 18))
	dropped(t, helped, 0, "is not the parent")
}

// An endpoint must be dropped for a false response even if that arrives after the quorum.
func TestChainDropsEndpointForLateFalseResponse(t *testing.T) {
	l1, _ := ethereum(t, "a")
	late := newProvider(t, l1.HTTP())
	release := make(chan struct{})
	late.behave(func(method string, _ []json.RawMessage, result json.RawMessage) json.RawMessage {
		if method != "eth_call" {
			return result
		}
		<-release
		return json.RawMessage(`"0x0000000000000000000000000000000000000000000000000000000000000063"`)
	}, nil)
	c, _, _ := newReader(t, chain.Config{URLs: []string{late.URL, l1.HTTP(), newProvider(t, l1.HTTP()).URL},
		Timeout: time.Minute})
	supply, err := caller(t, c.At(at(t, l1, 10)), l1).TotalSupply(&bind.CallOpts{Context: t.Context()})
	if err != nil || supply.Int64() != 7 {
		t.Fatalf("supply %v, %v", supply, err)
	}
	close(release)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	look := time.NewTicker(time.Millisecond)
	defer look.Stop()
	for c.Endpoints()[0].Live {
		select {
		case <-look.C:
		case <-ctx.Done():
			t.Fatal("the late liar stays")
		}
	}
	dropped(t, c, 0, "disagrees with the quorum")
}

func TestCallAllReturnsResultsInOrder(t *testing.T) {
	l1, _ := ethereum(t, "a")
	c, _, _ := newReader(t, chain.Config{URLs: []string{l1.HTTP(), newProvider(t, l1.HTTP()).URL}})
	answeredInOrder(t, l1, c)
}

func answeredInOrder(t *testing.T, l1 *devl1.L1, c *chain.Chain) {
	t.Helper()
	balance := func(who common.Address) []byte {
		return append(common.FromHex("0x70a08231"), common.LeftPadBytes(who[:], 32)...)
	}
	declined := append(common.FromHex("0xa9059cbb"), make([]byte, 64)...) // This transfers more than the balance.
	declined[35], declined[67] = 1, 0xff
	var calls []chain.Call
	for i := range 3*chain.MaxBatch + 7 {
		data := balance(common.Address{byte(i)})
		switch i % 50 {
		case 3:
			data = balance(l1.Account(0).Address)
		case 4:
			data = declined
		}
		calls = append(calls, chain.Call{To: tokenAddress(l1), Data: data})
	}
	got, err := c.At(at(t, l1, 10)).CallAll(t.Context(), calls)
	if err != nil || len(got) != len(calls) {
		t.Fatalf("%d answers, %v", len(got), err)
	}
	for i, r := range got {
		data, reverted := chain.Reverted(r.Err)
		switch i % 50 {
		case 3:
			if r.Err != nil || new(bigInt).SetBytes(r.Data).Int64() != 7 {
				t.Errorf("call %d: %x, %v", i, r.Data, r.Err)
			}
		case 4:
			if !reverted || len(data) != 4+32 {
				t.Errorf("call %d: %v", i, r.Err)
			}
		default:
			if r.Err != nil || len(r.Data) != 32 || new(bigInt).SetBytes(r.Data).Sign() != 0 {
				t.Errorf("call %d: %x, %v", i, r.Data, r.Err)
			}
		}
	}
	if _, reverted := chain.Reverted(geth.NotFound); reverted {
		t.Error("an error of another kind is taken for a fact about the chain")
	}
}

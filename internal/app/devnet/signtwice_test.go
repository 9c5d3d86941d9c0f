package devnet

import (
	"io"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
)

func TestSignTwiceRejectsRealStake(t *testing.T) {
	for name, d := range map[string]*deploy.Deployment{
		"no test token":        {ChainID: 11155111},
		"mainnet with a token": {ChainID: 1, Token: common.Address{1}},
	} {
		if err := SignTwice(t.Context(), DoubleSignConfig{Deployment: d}); err == nil ||
			!strings.Contains(err.Error(), "real stake") {
			t.Errorf("%s: got %v", name, err)
		}
	}
}

func TestSignTwiceRejectsAChainThatIsShorterThanItsWindow(t *testing.T) {
	l1 := devl1test.Start(t, devl1.Config{BlockTime: -1, Fast: true, Accounts: 1})
	signer, err := l1.Signer(0)
	if err != nil {
		t.Fatal(err)
	}
	core, err := deploy.Core(t.Context(), l1.Client(), signer)
	if err != nil {
		t.Fatal(err)
	}
	if err := l1.Mine(int(l1.Finality())); err != nil {
		t.Fatal(err)
	}
	d := &deploy.Deployment{ChainID: l1.ChainID(), CoreAddresses: core, Token: common.Address{1}}
	drill := DoubleSignConfig{Deployment: d, RPC: []string{l1.HTTP()}, Out: io.Discard}
	if err := SignTwice(t.Context(), drill); err == nil ||
		!strings.Contains(err.Error(), "more than 1000 blocks") {
		t.Errorf("got %v", err)
	}
}

func TestSlashTimeoutCoversSlowFinality(t *testing.T) {
	// The finalized block of this chain is its genesis, which is devl1.GenesisAge old.
	l1 := devl1test.Start(t, devl1.Config{BlockTime: -1, Fast: true, Accounts: 1})
	reader, err := chain.New(chain.Config{URLs: []string{l1.HTTP()}, ChainID: l1.ChainID(), Interval: time.Second})
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	if timeout, err := (&Network{chain: reader}).slashTimeout(t.Context()); err != nil || timeout < 2*devl1.GenesisAge {
		t.Errorf("the timeout is %v, but finality takes %v: %v", timeout, devl1.GenesisAge, err)
	}
}

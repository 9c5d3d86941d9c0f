package deploy_test

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/deploy"
)

// killedBackend interrupts the run when it tries to send a transaction with a given nonce.
type killedBackend struct {
	deploy.Backend
	nonce uint64
	kill  context.CancelFunc
}

func (k *killedBackend) SendTransaction(ctx context.Context, tx *types.Transaction) error {
	if tx.Nonce() == k.nonce {
		k.kill()
		return context.Canceled
	}
	return k.Backend.SendTransaction(ctx, tx)
}

// laggingBackend returns an outdated pending nonce on every other request.
type laggingBackend struct {
	*ethclient.Client
	behind, asked uint64
}

func (l *laggingBackend) PendingNonceAt(ctx context.Context, account common.Address) (uint64, error) {
	nonce, err := l.Client.PendingNonceAt(ctx, account)
	l.asked++
	return nonce - l.asked%2*l.behind, err
}

// After a kill at any transaction, the next run must send only the remaining ones.
func TestAVSResumesInterruptedDeployment(t *testing.T) {
	l1, signer := chain(t)
	client := dial(t, l1)
	base, err := deploy.Dev(t.Context(), client, signer)
	if err != nil {
		t.Fatal(err)
	}
	config := deploy.AVSConfig{Core: base.CoreAddresses, Strategies: base.Strategies}
	for sent := 0; sent < 9; sent += 4 {
		file := filepath.Join(t.TempDir(), "deployment.json")
		begin := func(what string) (*deploy.Unfinished, error) {
			return deploy.Begin(t.Context(), client, file, base.ChainID, signer.From, []byte(what))
		}
		if config.Begun, err = begin("a"); err != nil {
			t.Fatal(err)
		}
		ctx, kill := context.WithCancel(t.Context())
		_, err := deploy.AVS(ctx, &killedBackend{client, config.Begun.Nonce + uint64(sent), kill}, signer, config)
		if kill(); !errors.Is(err, context.Canceled) {
			t.Fatalf("after %d transactions: %v", sent, err)
		}
		if _, err := begin("b"); err == nil || !strings.Contains(err.Error(), "another configuration") {
			t.Fatalf("another configuration: %v", err)
		}
		if err := l1.Mine(1); err != nil {
			t.Fatal(err)
		}
		before, err := client.PendingNonceAt(t.Context(), signer.From)
		if err != nil {
			t.Fatal(err)
		}
		if config.Begun, err = begin("a"); err != nil {
			t.Fatal(err)
		}
		d, err := deploy.AVS(t.Context(), &laggingBackend{Client: client, behind: uint64(sent / 4)}, signer, config)
		if err != nil {
			t.Fatal(err)
		}
		if err := d.Verify(t.Context(), client); err != nil || d.EspressoAVS == (common.Address{}) {
			t.Fatalf("after %d transactions: %v", sent, err)
		}
		after, err := client.PendingNonceAt(t.Context(), signer.From)
		if err != nil || before != config.Begun.Nonce+uint64(sent) || after != config.Begun.Nonce+10 {
			t.Fatalf("nonces %d, %d, %d after %d transactions, %v", config.Begun.Nonce, before, after, sent, err)
		}
		if err := config.Begun.Done(file); err != nil {
			t.Fatal(err)
		}
		if _, err := os.Stat(file + ".unfinished"); !errors.Is(err, os.ErrNotExist) {
			t.Fatal("the note is still there")
		}
	}
}

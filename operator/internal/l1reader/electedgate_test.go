package l1reader

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"net/http/httptest"
	"sync/atomic"
	"testing"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/chain"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/operator/vault/remote"
)

func (c contracts) CheckSlashers(ctx context.Context, at types.L1Ref) error {
	return CheckSlashers(ctx, c.Chain, c.deployment, at)
}

// failingSigner returns err for every statement.
type failingSigner struct{ err error }

func (s failingSigner) Sign(types.Statement) (types.Signature, error) {
	return types.Signature{}, s.err
}

// hideAuditor returns the URL of a proxy that removes the function AUDITOR from all code while hidden is set.
func hideAuditor(t *testing.T, upstream string, hidden *atomic.Bool) string {
	t.Helper()
	push := []byte("63" + types.Keccak([]byte("AUDITOR()")).Short())
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		response, err := http.Post(upstream, "application/json", r.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadGateway)
			return
		}
		defer response.Body.Close()
		body, _ := io.ReadAll(response.Body)
		if hidden.Load() {
			body = bytes.ReplaceAll(body, push, nil)
		}
		_, _ = w.Write(body)
	}))
	t.Cleanup(proxy.Close)
	return proxy.URL
}

func TestElectedGateNeedsCurrentSlasherAndSigner(t *testing.T) {
	w := avstest.New(t, avstest.Options{Operators: 1})
	var oldSlasher atomic.Bool
	l1, err := chain.New(chain.Config{ChainID: w.L1.ChainID(),
		URLs: []string{hideAuditor(t, w.L1.HTTP(), &oldSlasher)}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(l1.Close)
	gate := NewElectedGate(contracts{l1, w.Deployment}, nil, zerolog.Nop())
	if gate.Check(t.Context()) == nil {
		t.Error("ready before any L1 block is finalized")
	}
	for _, c := range []struct {
		oldSlasher   bool
		signer, want error
	}{{true, nil, errOutdatedSlasher}, {false, remote.ErrProtocol, remote.ErrProtocol}, {false, nil, nil}} {
		oldSlasher.Store(c.oldSlasher)
		gate.signer = failingSigner{c.signer}
		w.Mine(t, 3)
		final, err := l1.Finalized(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		gate.NoteFinalized(final)
		if err := gate.Check(t.Context()); !errors.Is(err, c.want) {
			t.Errorf("got %v, want %v", err, c.want)
		}
	}
}

package daemon

import (
	"context"
	"errors"
	"math/big"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"os"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/avs/signer/kmstest"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// switchable returns the URL of a server that returns 404 until up is set.
func switchable(t *testing.T, h http.Handler) (_ string, up *atomic.Bool) {
	up = new(atomic.Bool)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if up.Load() {
			h.ServeHTTP(w, r)
		} else {
			http.NotFound(w, r)
		}
	}))
	t.Cleanup(server.Close)
	return server.URL, up
}

func startWithAccount(t *testing.T, s *poster.Settings) string {
	return startService(t, KindSlasher, func(ctx context.Context, r *Runner) error {
		_, err := r.openAccount(ctx, s, true)
		r.ServeHealth()
		return err
	})
}

func TestServiceWaitsForKMSButRejectsAnUnknownKey(t *testing.T) {
	key, err := crypto.GenerateKey()
	must(t, err)
	kmstest.Start(t, &key.PublicKey, key)
	if _, err := new(Runner).openAccount(t.Context(), &poster.Settings{KMSKey: "alias/other"}, false); !needsUser(err) {
		t.Errorf("an unknown key: %v", err)
	}
	kms, err := httpx.Parse(os.Getenv("AWS_ENDPOINT_URL"))
	must(t, err)
	url, up := switchable(t, httputil.NewSingleHostReverseProxy(kms))
	t.Setenv("AWS_ENDPOINT_URL", url)
	address := startWithAccount(t, &poster.Settings{KMSKey: kmstest.Alias})
	awaitUnhealthy(t, address, "waiting for AWS KMS", "404")
	up.Store(true)
	awaitResponse(t, address+"/healthz", http.StatusOK)
}

type accountList []common.Address

func (l accountList) Accounts() []common.Address { return l }

func TestIdleServiceReportsItsWeb3Signer(t *testing.T) {
	server, account := rpc.NewServer(), common.Address{0xaa}
	must(t, server.RegisterName("eth", accountList{account}))
	url, up := switchable(t, server)
	address := startWithAccount(t, &poster.Settings{Web3Signer: url, Address: account.Hex()})
	awaitUnhealthy(t, address, "waiting for Web3Signer", "404")
	up.Store(true)
	awaitResponse(t, address+"/healthz", http.StatusOK)
	address = startWithAccount(t, &poster.Settings{Web3Signer: url, Address: common.Address{0xbb}.Hex()})
	awaitUnhealthy(t, address, "has not loaded the key")
}

func TestWithSignTimeoutEndsARequestThatHangs(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		sign := WithSignTimeout(func(ctx context.Context, _ *big.Int, _ *types.Transaction) (*types.Transaction,
			error) {
			return nil, clock.Sleep(ctx, time.Minute)
		})
		if _, err := sign(t.Context(), nil, nil); !errors.Is(err, context.DeadlineExceeded) {
			t.Errorf("got %v", err)
		}
	})
}

package daemon

import (
	"context"
	"errors"
	"io"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/devl1"
	"github.com/espresso-avs/espresso/avs/devl1/devl1test"
	"github.com/espresso-avs/espresso/internal/avstest"
	"github.com/espresso-avs/espresso/operator/p2p"
)

func TestProbeIsUnhealthyWhileTheServiceWaitsForEthereum(t *testing.T) {
	listen, err := p2p.Loopback()
	if err != nil {
		t.Fatal(err)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error, 1)
	go func() {
		ended <- withProbe(ctx, listen, func(ctx context.Context, _ func(http.Handler)) error {
			<-ctx.Done()
			return nil
		})
	}()
	awaitUnhealthy(t, listen, "l1_rpc")
	stop()
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
}

// awaitUnhealthy waits until /healthz returns 503 with all of the reasons.
func awaitUnhealthy(t *testing.T, listen string, reasons ...string) {
	t.Helper()
	avstest.Until(t, func() bool {
		response, err := http.Get("http://" + listen + "/healthz")
		if err != nil {
			return false
		}
		defer response.Body.Close()
		body, _ := io.ReadAll(response.Body)
		return response.StatusCode == http.StatusServiceUnavailable &&
			!slices.ContainsFunc(reasons, func(r string) bool { return !strings.Contains(string(body), r) })
	})
}

func TestAccountHealthReportsAnEmptyAccountAndAFailedRound(t *testing.T) {
	listen, err := p2p.Loopback()
	if err != nil {
		t.Fatal(err)
	}
	l1, empty := devl1test.Start(t, devl1.Config{BlockTime: -1}), common.Address{0xee}
	done, ended := make(chan struct{}), make(chan error, 1)
	go func() {
		ended <- WithAccountHealth(t.Context(), listen, l1.Client(), empty,
			func(_ context.Context, report func(error)) error {
				report(errors.New("the beacon node is syncing"))
				<-done
				return nil
			})
	}()
	awaitUnhealthy(t, listen, "insufficient funds: account "+empty.Hex(), "the beacon node is syncing")
	close(done)
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
}

func TestHealthReportsAFailedRoundWithoutAnAccount(t *testing.T) {
	listen, err := p2p.Loopback()
	if err != nil {
		t.Fatal(err)
	}
	done, ended := make(chan struct{}), make(chan error, 1)
	go func() {
		ended <- WithHealth(t.Context(), listen, func(_ context.Context, report func(error)) error {
			report(errors.New("no operator responds"))
			<-done
			return nil
		})
	}()
	awaitUnhealthy(t, listen, "no operator responds")
	close(done)
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
}

package daemon

import (
	"context"
	"io"
	"net/http"
	"strings"
	"testing"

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
	var response *http.Response
	avstest.Until(t, func() bool {
		response, err = http.Get("http://" + listen + "/healthz")
		return err == nil
	})
	body, _ := io.ReadAll(response.Body)
	response.Body.Close()
	if response.StatusCode != http.StatusServiceUnavailable || !strings.Contains(string(body), "l1_rpc") {
		t.Errorf("status %d: %s", response.StatusCode, body)
	}
	stop()
	if err := <-ended; err != nil {
		t.Fatal(err)
	}
}

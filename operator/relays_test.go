package operator

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/cocoa"
)

// knownTables gives a relay the network's stake tables, which it would normally read from L1.
type knownTables struct{ w *cluster }

func (k knownTables) Committee(e types.Epoch) (*committee.Committee, bool) {
	for _, c := range k.w.start.Tables {
		if c.Epoch() == e {
			return c, true
		}
	}
	return nil, false
}

// relayedProposal reports whether the relay has received a proposal.
func relayedProposal(t *testing.T, relay string) bool {
	t.Helper()
	resp, err := http.Get("http://" + relay + "/metrics")
	if err != nil {
		t.Fatal(err)
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil {
		t.Fatal(err)
	}
	return !strings.Contains(string(text), "espresso_cocoa_proposals_total 0\n")
}

// Large payloads are distributed through a relay. If the relay goes offline, they must still arrive without any view
// failing.
func TestNodeDistributesLargePayloadWithOrWithoutRelay(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	const address = serverAddress
	configure := func(c *Config) { c.Relays = []string{"http://" + address} }
	runCluster(t, 4, configure, func(t *testing.T, w *cluster) {
		cfg := cocoa.DefaultConfig()
		cfg.URL, cfg.Listen, cfg.DataDir, cfg.MaxPayload = "http://"+address, address, t.TempDir(),
			w.start.Params.MaxPayload
		relay, err := cocoa.New(cfg, cocoa.Deps{Domain: w.start.Domain, Tables: knownTables{w}, Now: time.Now,
			Log: zerolog.Nop()})
		if err != nil {
			t.Fatal(err)
		}
		ctx, stop := context.WithCancel(t.Context())
		done := make(chan error, 1)
		go func() { done <- relay.Run(ctx) }()
		w.runAll()
		w.await(0, 1)
		decide := func(k int) {
			t.Helper()
			large := strings.Repeat(fmt.Sprintf("payload %d ", k), 30_000)
			at := w.awaitTransaction(2, w.submit(k%4, 5, large))
			b, err := w.nodes[2].disk.BlockAt(at)
			if err != nil {
				t.Fatal(err)
			}
			data, err := w.nodes[2].data.Retrieve(t.Context(), b)
			if err != nil || !strings.Contains(string(data.Payload), large) {
				t.Fatalf("payload %d at height %d: %v", k, at, err)
			}
		}
		for k := range 4 {
			decide(k)
		}
		if up, all := w.nodes[0].relays.Up(); up != 1 || all != 1 {
			t.Errorf("%d of %d relays are up", up, all)
		}
		// An operator that the leader cannot reach directly can get its proposals from the relay.
		w.stop(3)
		for k := 0; !relayedProposal(t, address); k++ {
			w.awaitTransaction(2, w.submit(2, 1, fmt.Sprint("to somebody out of reach ", k)))
		}
		w.run(3)
		stop()
		if err := <-done; err != nil && !errors.Is(err, context.Canceled) {
			t.Fatal(err)
		}
		for k := range 4 {
			decide(4 + k)
		}
	})
}

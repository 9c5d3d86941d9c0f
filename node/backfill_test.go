package node_test

import (
	"errors"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/internal/testutil/encryptedtest"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/operator/api"
)

func TestFullNodeBackfillsAMissingDealing(t *testing.T) {
	c, operator := operators(t, epochBlocks+2)
	committee := encryptedtest.New(t, c.Domain.Separator(), 2, 5, 5, 5, 9)
	c.AppendDealing(committee.Dealing.Encode())
	for len(c.Blocks) < 2*epochBlocks+5 {
		c.Append()
	}
	limits := api.DefaultLimits()
	limits.Rate, limits.Burst = 1e6, 1<<20
	routes := handler(t, operator, limits)
	var available atomic.Bool
	upstream := serveHandler(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !available.Load() && strings.Contains(r.URL.Path, "/dealing/") {
			http.Error(w, `{"reason":"unavailable"}`, http.StatusServiceUnavailable)
			return
		}
		routes.ServeHTTP(w, r)
	}))
	withArchives(t, func(t *testing.T, open func() archive.Archive) {
		kept := open()
		t.Cleanup(func() { _ = kept.Close() })
		url, stop := "", func() {}
		for range 2 { // The node finds the gap again after a restart.
			stop()
			url, stop = start(t, c, kept, node.Keep{}, upstream)
			awaitHealth(t, url, "the encryption key of epoch 2 is missing")
		}
		available.Store(true)
		waitUntil(t, func() error {
			if status, body := get(url + "/healthz"); status != http.StatusOK {
				return errors.New(body)
			}
			return nil
		})
		stop()
		available.Store(false)
		url, _ = start(t, c, kept, node.Keep{}, upstream)
		v := client.Trust(c.Domain, c.Epochs, c.Table(0))
		if key, err := await(t, url, c.Tip()).EncryptionKey(t.Context(), v, 2); err != nil || *key != committee.Public {
			t.Fatalf("wrong key, or %v", err)
		}
	})
}

package client_test

import (
	"errors"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/testutil/blobchaintest"
	"github.com/espresso-avs/espresso/operator/httplimit/pipetest"
)

// The first node streams blocks promptly, but sends each blob just before the timeout. A block with two tiny blobs
// causes a bulk request.
func TestFollowBlobsLeavesANodeThatSendsBlobsSlowly(t *testing.T) {
	for _, perBlock := range []int{1, 2} {
		synctest.Test(t, func(t *testing.T) {
			o := blobchaintest.New(t, 1)
			order := func(text string) types.Height {
				var references [][]byte
				for i := range perBlock {
					references = append(references, o.Reference(1, fmt.Sprint(text, i)))
				}
				return o.Order(references...)
			}
			first, honest, listener := order("first"), o.Handler(o), pipetest.New()
			serveUntilEnd(t, listener, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if r.Host == "slow" && strings.Contains(r.URL.Path, "/blob") {
					_ = clock.Sleep(r.Context(), 9*time.Second)
				}
				honest.ServeHTTP(w, r)
			}))
			c, err := client.New([]string{"http://slow", "http://fast"}, client.WithHTTP(listener.Client()))
			if err != nil {
				t.Fatal(err)
			}
			began, want := time.Now(), 3*time.Second
			err = c.FollowBlobs(t.Context(), trustOf(o), first, 42, func(b *client.Namespace) error {
				if len(b.Transactions) == 0 {
					return nil
				}
				if took := time.Since(began); took > want || len(b.Transactions) != perBlock {
					t.Errorf("height %d: got %d of %d blobs after %v", b.Height, len(b.Transactions), perBlock, took)
				}
				if b.Height > first {
					return errEnough
				}
				began, want = time.Now(), time.Second // The reader must now avoid the slow node.
				order("second")
				return nil
			})
			if !errors.Is(err, errEnough) {
				t.Error(err)
			}
		})
	}
}

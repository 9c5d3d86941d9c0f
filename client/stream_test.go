package client_test

import (
	"encoding/json"
	"errors"
	"net/http"
	"sync/atomic"
	"testing"
	"testing/synctest"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/httplimit/pipetest"
)

// A program may learn a table in its callback, and need not lock it.
func TestFollowDoesNotCallTablesDuringTheCallback(t *testing.T) {
	c := chain(t)
	proofs := []*schema.NamespaceProof{proofOf(t, c, 1, 42), proofOf(t, c, 2, 42)}
	synctest.Test(t, func(t *testing.T) {
		listener := pipetest.New()
		serveUntilEnd(t, listener, http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
			for _, proof := range proofs {
				_ = json.NewEncoder(w).Encode(schema.NamespaceData{Proof: proof})
			}
		}))
		nodes, err := client.New([]string{"http://node"}, client.WithHTTP(listener.Client()))
		if err != nil {
			t.Fatal(err)
		}
		var calls atomic.Int32
		v := client.NewVerifier(c.Domain, func(types.Epoch) (*committee.Committee, error) {
			calls.Add(1)
			return c.Committee, nil
		})
		var seen []int32
		err = nodes.Follow(t.Context(), v, 1, 42, func(*client.Namespace) error {
			synctest.Wait()
			if seen = append(seen, calls.Load()); len(seen) == len(proofs) {
				return errEnough
			}
			return nil
		})
		if !errors.Is(err, errEnough) || seen[0] == seen[1] {
			t.Errorf("Tables was called %v times by the end of each callback (%v), want a call in between", seen, err)
		}
	})
}

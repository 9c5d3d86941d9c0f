package slasher

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evidencesource"
)

// modelNode is the API of a node without evidence, in the state that its value names.
type modelNode string

func (n modelNode) RoundTrip(r *http.Request) (*http.Response, error) {
	w := httptest.NewRecorder()
	status := schema.Status{Operator: types.Address{1}, Height: uint64(time.Now().Unix())}
	switch n {
	case "refuses":
		return nil, errors.New("connection refused")
	case "hangs":
		<-r.Context().Done()
		return nil, r.Context().Err()
	case "404":
		w.WriteHeader(http.StatusNotFound)
	case "stale":
		status.Height = 7
	case "syncing": // It keeps deciding old blocks.
		status.Height -= 3600
	case "other network":
		status.ChainID = 2
	case "released full node":
		status.Operator = types.Address{}
	case "relay", "relay without operators":
		status.Operator = types.Address{}
		w.Header().Set(evidencesource.AgeHeader, map[bool]string{true: "1", false: "120"}[n == "relay"])
	}
	if strings.HasSuffix(r.URL.Path, "/status") {
		json.NewEncoder(w).Encode(status)
	} else if strings.Contains(r.URL.Path, "/header/") {
		newest := types.Words{Header: types.Header{TimestampMs: 1000 * status.Height}}
		json.NewEncoder(w).Encode(schema.NewHeader(&newest))
	} else {
		w.WriteString("[]")
	}
	return w.Result(), nil
}

// healthWith returns the health of a slasher that has polled the nodes for three minutes.
func healthWith(t *testing.T, nodes ...modelNode) (err error) {
	synctest.Test(t, func(t *testing.T) {
		s := &Slasher{set: Settings{Timeout: 5 * time.Second}, d: Deps{Poster: troubledPoster{}}}
		for _, n := range nodes {
			s.d.Sources = append(s.d.Sources,
				Node{&operatorapi.Node{URL: "http://user:s3cret@node.invalid", Client: &http.Client{Transport: n}}})
		}
		s.operators = newOperators(s.set, s.d)
		for range 3 {
			time.Sleep(time.Minute)
			s.pollOperators(t.Context())
		}
		err = s.Health()
	})
	return err
}

func TestSlasherNeedsOneNodeThatWouldHaveNewEvidence(t *testing.T) {
	for bad, reason := range map[modelNode]string{
		"refuses": "connection refused", "hangs": "deadline", "404": "not found", "stale": "has no block of the last",
		"syncing": "has no block of the last", "other network": "another network",
		"released full node": "relays no evidence", "relay without operators": "relays no evidence",
	} {
		if got := fmt.Sprint(healthWith(t, bad)); !strings.Contains(got, reason) || strings.Contains(got, "s3cret") {
			t.Errorf("%s: %s, want %q", bad, got, reason)
		}
		if err := errors.Join(healthWith(t, bad, "operator"), healthWith(t, "relay", bad)); err != nil {
			t.Errorf("%s and a good node: %v", bad, err)
		}
	}
}

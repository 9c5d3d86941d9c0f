package slasher_test

import (
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
	"github.com/espresso-avs/espresso/slashing/evidence"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// If a third of 14,000 operators sign two certificates, a node has 4,667 cases with two large bitmaps each.
func TestNodeReadsTheNewestEvidenceOfALargeCommittee(t *testing.T) {
	encode := func(view types.View) api.Evidence {
		vote := func(block byte) evidence.SignedStatement {
			return evidence.SignedStatement{Signers: types.NewBitmap(0, types.MaxOperators-1),
				Statement: types.Vote{Slot: types.Slot{View: view}, Block: types.Hash{block}}}
		}
		return api.Evidence{Bytes: (&evidence.Evidence{Kind: evidence.TwoVotes, A: vote(1), B: vote(2)}).Encode()}
	}
	node := apitest.NewNode(apitest.NewChain(t, 1, 1), mempool.DefaultLimits())
	node.Cases = append(slices.Repeat([]api.Evidence{encode(1)}, 4666), encode(2))
	s, err := api.New(node, prometheus.NewRegistry(), zerolog.Nop(), time.Now, api.DefaultLimits())
	if err != nil {
		t.Fatal(err)
	}
	server := httptest.NewServer(s.Handler())
	defer server.Close()
	source := slasher.Node{Node: &operatorapi.Node{URL: server.URL, Client: http.DefaultClient}}
	cases, err := source.Evidence(t.Context())
	if err != nil || len(cases) != 1024 || cases[1023].Slot().View != 2 {
		t.Fatalf("%d cases, %v", len(cases), err)
	}
}

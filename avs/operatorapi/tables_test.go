package operatorapi_test

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"encoding/json"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

func table(t *testing.T, epoch types.Epoch, weight types.Weight) *committee.Committee {
	t.Helper()
	var rows []committee.Member
	for i := range 4 {
		k, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{byte(i), 7}))
		if err != nil {
			t.Fatal(err)
		}
		rows = append(rows, committee.Member{Operator: types.Address{byte(i + 1)}, Key: k.Public(), Weight: weight})
	}
	c, err := committee.New(epoch, types.Hash{1}, rows)
	if err != nil {
		t.Fatal(err)
	}
	return c
}

// api starts an operator that serves the same table for every epoch.
func api(t *testing.T, c *committee.Committee, asked *int) *operatorapi.Node {
	t.Helper()
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		*asked++
		if c == nil || !strings.HasPrefix(r.URL.Path, "/v0/node/stake-table/") {
			http.NotFound(w, r)
			return
		}
		_ = json.NewEncoder(w).Encode(schema.NewStakeTable(types.Domain{ChainID: 1}, types.Params{EpochBlocks: 16}, c))
	}))
	t.Cleanup(s.Close)
	return &operatorapi.Node{URL: s.URL, Client: s.Client()}
}

func TestTablesRequiresCommitmentOnL1(t *testing.T) {
	genesis, right, wrong := table(t, 0, 10), table(t, 5, 11), table(t, 5, 12)
	held := map[types.Epoch]types.Hash{5: right.Commitment()}
	first := func(e types.Epoch) (*committee.Committee, error) { return genesis.WithEpoch(e, types.Hash{}), nil }
	l1 := func(_ context.Context, e types.Epoch) (types.Hash, error) { return held[e], nil }
	asked := 0
	tables := operatorapi.NewTables(first, l1, api(t, nil, &asked), api(t, wrong, &asked))
	for _, e := range []types.Epoch{5, 6} { // Epoch 6 is not on L1.
		if _, err := tables.Committee(t.Context(), e); !errors.Is(err, operatorapi.ErrNoTable) {
			t.Fatalf("epoch %d: %v", e, err)
		}
	}
	if c, err := tables.Committee(t.Context(), 1); err != nil || c.Commitment() != genesis.Commitment() ||
		c.Epoch() != 1 {
		t.Fatalf("genesis table: %v", err)
	}
	tables = operatorapi.NewTables(first, l1, api(t, wrong, &asked), api(t, right, &asked))
	asked = 0
	for range 3 {
		c, err := tables.At(t.Context())(5)
		if err != nil || c.Commitment() != right.Commitment() || c.Epoch() != 5 {
			t.Fatal(err)
		}
	}
	if asked != 2 {
		t.Errorf("%d questions for one table", asked)
	}
	broken := operatorapi.NewTables(first, func(context.Context, types.Epoch) (types.Hash, error) {
		return types.Hash{}, errors.New("no route")
	}, api(t, right, &asked))
	if _, err := broken.Committee(t.Context(), 5); err == nil || errors.Is(err, operatorapi.ErrNoTable) {
		t.Errorf("L1 is away: %v", err)
	}
}

func TestGetLimitsResponseSize(t *testing.T) {
	s := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/gone" {
			http.NotFound(w, r)
			return
		}
		_, _ = fmt.Fprint(w, strings.Repeat("x", 101))
	}))
	t.Cleanup(s.Close)
	n := &operatorapi.Node{URL: s.URL + "/", Client: s.Client()}
	if _, err := n.Get(t.Context(), "/long", 100); err == nil {
		t.Error("an answer above the limit was read")
	}
	if b, err := n.Get(t.Context(), "/long", 101); err != nil || len(b) != 101 {
		t.Errorf("%d bytes, %v", len(b), err)
	}
	if _, err := n.Get(t.Context(), "/gone", 100); !errors.Is(err, operatorapi.ErrNothing) {
		t.Errorf("404: %v", err)
	}
	if _, err := n.Table(t.Context(), 3); err == nil {
		t.Error("nonsense is a table")
	}
}

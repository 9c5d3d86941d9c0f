package typescript_test

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// vectors holds a node's responses by path, and the Go client's results for them.
type vectors struct {
	Table   schema.StakeTable          `json:"table"`
	Answers map[string]json.RawMessage `json:"answers"`
	Cases   []vector                   `json:"cases"`
}

type vector struct {
	Height       types.Height         `json:"height"`
	Namespace    types.NamespaceID    `json:"namespace"`
	Block        schema.BlockHash     `json:"block"`
	Transactions []schema.Transaction `json:"transactions"`
	Names        []schema.TxHash      `json:"names"`
}

const far = types.NamespaceID(1<<63 + 1) // too large for a JavaScript number

// chain returns a chain of four epochs. Two operators leave after epoch 1, and the weights change after epoch 2.
func chain(t *testing.T) *apitest.Chain {
	t.Helper()
	c := apitest.NewChain(t, 3, 5, 5, 5, 5)
	c.Epochs.EpochBlocks = types.MinEpochBlocks
	genesis := c.Table(0).Members()
	heavier := genesis[1]
	heavier.Weight = 50
	for e, members := range map[types.Epoch][]committee.Member{2: {genesis[1], genesis[2]}, 3: {genesis[0], heavier}} {
		next, err := committee.New(e, types.Hash{byte(e)}, members)
		if err != nil {
			t.Fatal(err)
		}
		c.Tables[e] = next
	}
	tx := func(ns types.NamespaceID, data []byte) payload.Transaction {
		return payload.Transaction{Namespace: ns, Data: data}
	}
	c.Append(tx(7, []byte("seven")), tx(42, []byte("hello")), tx(42, nil), tx(42, []byte("world")),
		tx(far, []byte{0xff}))
	c.Append()
	c.Append(tx(7, apitest.Bytes("before", 2_500)), tx(42, apitest.Bytes("long", 9_000)),
		tx(43, apitest.Bytes("behind", 700)))
	c.SkipView() // After the skipped view, block 3 can only be proven final through a later block.
	c.AppendGarbled(tx(42, []byte("lost")))
	delete(c.Sound, c.Append(tx(42, apitest.Bytes("uncertified", 3_000))).Header.Payload)
	for len(c.Blocks) <= 3*types.MinEpochBlocks+4 {
		c.Append(tx(42, []byte(fmt.Sprint("block ", len(c.Blocks)))))
	}
	return c
}

// recorder records the responses of a handler.
func recorder(into map[string]json.RawMessage, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		r.URL.RawQuery = "" // The vectors hold complete responses, with their lists of transactions.
		answer := httptest.NewRecorder()
		next.ServeHTTP(answer, r)
		if answer.Code == http.StatusOK {
			into[r.URL.Path] = bytes.TrimSpace(answer.Body.Bytes())
		}
		w.WriteHeader(answer.Code)
		_, _ = io.Copy(w, answer.Body)
	})
}

func TestVectors(t *testing.T) {
	c := chain(t)
	s, err := api.New(apitest.NewNode(c, mempool.DefaultLimits()), prometheus.NewRegistry(), zerolog.Nop(), time.Now,
		api.DefaultLimits())
	if err != nil {
		t.Fatal(err)
	}
	out := vectors{Table: schema.NewStakeTable(c.Domain, c.Epochs, c.Table(0)), Answers: map[string]json.RawMessage{}}
	web := httptest.NewServer(recorder(out.Answers, s.Handler()))
	defer web.Close()
	nodes, err := client.New([]string{web.URL})
	if err != nil {
		t.Fatal(err)
	}
	v := client.Trust(c.Domain, c.Epochs, c.Table(0))
	for _, at := range []struct {
		h  types.Height
		ns types.NamespaceID
	}{{0, 42}, {1, 42}, {1, 7}, {1, far}, {1, 8}, {2, 42}, {3, 42}, {3, 43}, {4, 42}, {5, 42}, {6, 42},
		{3*types.MinEpochBlocks + 1, 42}} {
		n, err := nodes.Verified(t.Context(), v, at.h, at.ns)
		if err != nil {
			t.Fatal(err)
		}
		one := vector{Height: at.h, Namespace: at.ns, Block: schema.BlockHash(n.Block),
			Transactions: []schema.Transaction{}, Names: []schema.TxHash{}}
		for _, tx := range n.Transactions {
			one.Transactions = append(one.Transactions, schema.NewTransaction(tx))
			one.Names = append(one.Names, schema.TxHash(tx.Hash()))
		}
		out.Cases = append(out.Cases, one)
	}
	hello := payload.Transaction{Namespace: 42, Data: []byte("hello")}
	if _, err := nodes.FinalByServer(t.Context(), hello.Hash()); err != nil {
		t.Fatal(err)
	}
	raw, err := json.MarshalIndent(out, "", " ")
	if err != nil {
		t.Fatal(err)
	}
	compare(t, "testdata/vectors.json", append(raw, '\n'))
}

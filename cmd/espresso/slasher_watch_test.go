package main

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"sync/atomic"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

func TestSlasherWatchOnceChecksItsSources(t *testing.T) {
	c := newSlasherFixture(t)
	var newest atomic.Uint64
	node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		block := &types.Words{Header: types.Header{TimestampMs: newest.Load()}}
		json.NewEncoder(w).Encode(map[string]any{
			"/v0/evidence":              []schema.Evidence{},
			"/v0/status":                schema.Status{ChainID: c.d.ChainID, AVS: c.d.Domain().AVS, Member: true},
			"/v0/availability/header/0": schema.NewHeader(block),
		}[r.URL.Path])
	}))
	defer node.Close()
	config, err := os.ReadFile(c.path("slasher.yaml"))
	c.check(err)
	c.write("slasher.yaml", fmt.Sprintf("%soperators: [%s]\n", config, node.URL))
	c.want(exitRuntimeError, "has no block of the last", "watch", "--once", "--operator", c.operator.Hex())
	newest.Store(uint64(time.Now().UnixMilli()))
	c.want(0, "", "watch", "--once", "--operator", c.operator.Hex())
}

package node_test

import (
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/internal/httpx/httpxtest"
	"github.com/espresso-avs/espresso/node"
	"github.com/espresso-avs/espresso/operator/api"
)

func TestNodeServesSecondClientWhileFirstIsAtItsLimit(t *testing.T) {
	c, operator := operators(t, 3)
	cfg := node.DefaultConfig()
	cfg.Operators, cfg.API.Streams = []string{serve(t, operator)}, api.DefaultLimits().AllStreams
	url, _ := startWith(t, cfg, node.Trust{Domain: c.Domain, Params: c.Epochs, Table: c.Table(0)}, disk(t))
	await(t, url, 1)
	stream := httpxtest.Get("/v0/availability/stream/headers/1")
	httpxtest.CheckRequestLimit(t, strings.TrimPrefix(url, "http://"), stream, cfg.API.Streams)
}

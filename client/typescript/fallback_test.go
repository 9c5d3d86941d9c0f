package typescript_test

import (
	"encoding/json"
	"net/http/httptest"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/finality"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// recordHeights records what the Go client needs for some heights, from genesis and from a checkpoint at height 40.
func recordHeights(t *testing.T, c *apitest.Chain, heights ...types.Height) map[string]any {
	t.Helper()
	s, err := api.New(apitest.NewNode(c, mempool.DefaultLimits()), prometheus.NewRegistry(), zerolog.Nop(), time.Now,
		api.DefaultLimits())
	if err != nil {
		t.Fatal(err)
	}
	answers, anchor := map[string]json.RawMessage{}, client.Anchor{Height: 40, Block: c.Blocks[40].Hash()}
	web := httptest.NewServer(recorder(answers, s.Handler()))
	defer web.Close()
	nodes, err := client.New([]string{web.URL})
	if err != nil {
		t.Fatal(err)
	}
	for _, chain := range []*client.Chain{client.NewChain(c.Domain, c.Epochs, c.Table(0)),
		client.NewChainAt(c.Domain, c.Epochs, anchor)} {
		for _, h := range heights {
			if _, err := nodes.Verified(t.Context(), client.NewFollower(chain), h, 42); err != nil {
				t.Fatal(err)
			}
		}
	}
	return map[string]any{"answers": answers, "heights": heights, "anchor": anchor.Block,
		"genesis": schema.NewStakeTable(c.Domain, c.Epochs, c.Table(0))}
}

func TestFallbackVectors(t *testing.T) {
	c, distant := apitest.FallbackChain(t, 4, "real"), apitest.NewChain(t, 1, 1)
	distant.Epochs.EpochBlocks = types.MaxEpochBlocks
	for h := range 530 {
		distant.Fallback = h < 525
		distant.Append()
	}
	invalid := map[string]*schema.Finality{} // A quorum has signed each of them.
	for name, change := range map[string]func(parent, child *types.Words){
		"the commit of a lane": func(p, child *types.Words) { *p, *child = *child, c.Blocks[66].Words },
		"no handover":          func(p, child *types.Words) { child.Justify = p.Slot },
		"another height":       func(_, child *types.Words) { child.Height++ },
		"a skipped epoch":      func(p, _ *types.Words) { p.Slot.Epoch-- },
		"a closing parent":     func(p, _ *types.Words) { p.Header.Flags |= types.FlagClosing },
	} {
		p := &types.Checkpoint{Parent: c.Blocks[64].Words, Child: c.Blocks[65].Words}
		change(&p.Parent, &p.Child)
		p.Child.Parent = p.Parent.Hash()
		p.Cert = c.Certify(&p.Child, c.Everybody())
		invalid[name] = schema.NewFinality(&finality.Proof{Block: p.Parent, Checkpoint: p})
	}
	raw, err := json.Marshal(map[string]any{"epochs": recordHeights(t, c, 9, 36, 64), "invalid": invalid,
		"forged": recordHeights(t, apitest.FallbackChain(t, 3, "forged"), 36), "distant": recordHeights(t, distant, 5)})
	if err != nil {
		t.Fatal(err)
	}
	compare(t, "testdata/fallback.json", append(raw, '\n'))
}

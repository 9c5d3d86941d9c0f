package overview

import (
	"encoding/json"
	"math/big"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/position"
	"github.com/espresso-avs/espresso/internal/eth/position/nextsteps"
	"github.com/espresso-avs/espresso/operator"
)

func TestReadReportsTheNodeAndTheNextStep(t *testing.T) {
	self := types.Address{1}
	outdated := schema.Upgrade{Outdated: true, Release: &schema.Release{Version: "v9", Deadline: "2030-01-01"}}
	for name, c := range map[string]struct {
		node   schema.Status
		reason string
		want   []string
	}{
		"voting": {schema.Status{Operator: self, Member: true, Epoch: 5}, "",
			[]string{"since epoch 5", "voting in epoch 5", "nothing to do"}},
		"leaf": {schema.Status{Operator: self, Member: true, Epoch: 5, Role: "leaf"}, "",
			[]string{"role         leaf, which"}},
		"waiting": {schema.Status{Operator: self, Epoch: 4}, "membership",
			[]string{"from epoch 5 on", "not voting", "nothing to do"}},
		"lost record": {schema.Status{Operator: self, Member: true, Epoch: 5}, "signing",
			[]string{"not voting", "signing: remedy"}},
		"outdated": {schema.Status{Operator: self, Member: true, Epoch: 5, Upgrade: outdated}, "protocol",
			[]string{"voting in epoch 5", `"v9" before 2030-01-01`}},
		"different operator": {schema.Status{Member: true, Epoch: 5}, "",
			[]string{"not running", "start the node before epoch 5"}},
	} {
		var health schema.Checks
		if c.reason != "" {
			health.Reasons = []schema.CheckReason{{Reason: c.reason, Detail: "remedy"}}
		}
		node := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			json.NewEncoder(w).Encode(map[string]any{"/v0/status": c.node, "/healthz": health}[r.URL.Path])
		}))
		cfg := operator.DefaultConfig()
		cfg.Key.Keystore, cfg.API.Listen = "bls.json", node.Listener.Addr().String()
		status := &enroll.Status{Operator: self.String(), Member: true, WeightGwei: 32e9,
			FirstVote: &enroll.FirstVote{Epoch: 5, Certain: true}, Position: &position.Position{
				Registration: position.Registration{WeightGwei: 32e9}, Sets: [2]position.Set{{Member: true}}}}
		text := Read(t.Context(), status, &deploy.Deployment{}, nil, &cfg, nextsteps.Options{}).String()
		node.Close()
		for _, want := range c.want {
			if !strings.Contains(text, want) || strings.Contains(text, "gwei") {
				t.Errorf("%s: want %q, and no amount in gwei:\n%s", name, want, text)
			}
		}
	}
}

func TestSumRewardsAddsEachTokenWithinThePeriod(t *testing.T) {
	reward := func(token byte, amount int64, block uint64) registry.Reward {
		return registry.Reward{Token: types.Address{token}, Symbol: string(token), Decimals: 1,
			Amount: big.NewInt(amount), L1Block: block}
	}
	rewards := []registry.Reward{reward('A', 15, 9), reward('B', 1, 8), reward('A', 10, 7), reward('A', 90, 6)}
	if got := sumRewards(7, rewards).String(); !strings.HasPrefix(got, "2.5 A and 0.1 B since block 7") {
		t.Error(got)
	}
	if got := sumRewards(0, nil).String(); !strings.HasPrefix(got, "unknown") {
		t.Errorf("without logs: %s", got)
	}
}

package main

import (
	"context"
	"encoding/json"
	"errors"
	"net/http"
	"testing"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
)

// The node's status counts down the waiting periods on Ethereum that the operator's commands have started.
func TestNodeStatusShowsTheOperatorsPendingDelays(t *testing.T) {
	t.Parallel()
	r := newProviderFixture(t)
	rpc := " --rpc " + r.world.L1.HTTP()
	name := r.join(t, rpc)
	r.must("operator withdrawal queue --amount 0.1 --broadcast --deployment @deployment.json --ecdsa-password-file " +
		"@password --ecdsa-keystore @" + name + rpc + " --strategy " + r.world.Strategy.Hex())
	r.world.Mine(t, finality+1)
	cfg, deps, eth := r.newUnregisteredNode(t, name+".bls", new(logBuffer))
	node, err := daemon.AwaitNode(t.Context(), cfg, deps, eth)
	if err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- node.Run(t.Context()) }()
	t.Cleanup(func() {
		if err := <-ended; err != nil && !errors.Is(err, context.Canceled) {
			t.Error(err)
		}
	})
	var a schema.Account
	avstest.Until(t, func() bool {
		answer, err := http.Get("http://" + node.API() + "/v0/explorer/account")
		if err != nil {
			return false
		}
		defer answer.Body.Close()
		return json.NewDecoder(answer.Body).Decode(&a) == nil && a.Complete
	})
	if d := a.Delays; len(d) != 1 || d[0].Kind != "withdrawal" || d[0].L1Block <= a.L1Block || d[0].Ends == 0 {
		t.Errorf("account %+v", a)
	}
}

package aggregator_test

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/aggregator"
	"github.com/espresso-avs/espresso/core/types"
)

// The subtests share one chain. Each continues where the previous one ended, with a new aggregator.
func TestAggregator(t *testing.T) { onBothLightClients(t, runScenarios) }

func runScenarios(t *testing.T, w *testChain) {
	for _, scenario := range []struct {
		name string
		test func(*testing.T, *testChain)
	}{
		{"AQuietChainCostsTwoRequestsABlock", aQuietChainCostsTwoRequestsABlock},
		{"CheckpointsReachL1", checkpointsReachL1},
		{"KilledBetweenPersistAndSendPostsOnce", killedBetweenPersistAndSendPostsOnce},
		{"NewerCheckpointSupersedesOneThatWaits", newerCheckpointSupersedesOneThatWaits},
		{"LiesOfOperatorsAreNotPosted", liesOfOperatorsAreNotPosted},
		{"AStallCausesOneWarning", aStallCausesOneWarning},
		{"SomebodyElsePostedIt", somebodyElsePostedIt},
		{"AnOrphanedCheckpointIsPostedAgain", anOrphanedCheckpointIsPostedAgain},
		{"NoEpochRootIsSkipped", noEpochRootIsSkipped},
		{"AfterAnOutageRootsTravelTogether", afterAnOutageRootsTravelTogether},
		{"ARootWhoseChildSkippedAViewIsAnAncestor", aRootWhoseChildSkippedAViewIsAnAncestor},
	} {
		t.Run(scenario.name, func(t *testing.T) { scenario.test(t, w) })
	}
}

// growTo extends the chain until the given height has a finality proof.
func (tc *testChain) growTo(t testing.TB, h types.Height) {
	t.Helper()
	tc.grow(t, max(0, int(h)+2-len(tc.blocks)))
}

// passInterval advances L1 time by the configured maximum time between two checkpoints.
func (p *process) passInterval() { p.w.Mine(p.t, 12) }

func checkpointsReachL1(t *testing.T, w *testChain) {
	p := w.newProcess(t, &honestOperator{t: t, w: w, without: []types.OperatorIndex{3}}) // operator 3 never signs
	p.start()
	defer p.kill()
	p.step() // Nothing is final yet.
	w.growTo(t, 2)
	p.step()
	p.steps(2)
	w.wantFinal(t, 2)
	s := p.aggregator.Stats()
	if s.Accepted != 1 || s.OnChain != 2 || s.InFlight != 0 || s.LastGas == 0 || s.LastCost.Sign() <= 0 ||
		s.Error != "" {
		t.Fatalf("stats %+v", s)
	}
	t.Logf("checkpoint with one non-signer: %d gas", s.LastGas)

	w.growTo(t, 4) // No checkpoint is due yet, because too few blocks and too little time have passed.
	p.step()
	p.steps(2)
	w.wantFinal(t, 2)
	p.passInterval()
	p.step()
	p.steps(2)
	w.wantFinal(t, 4)
	if p.aggregator.Stats().Accepted != 2 || p.nonce() != 2 {
		t.Fatalf("%d checkpoints with %d transactions", p.aggregator.Stats().Accepted, p.nonce())
	}
}

func killedBetweenPersistAndSendPostsOnce(t *testing.T, w *testChain) {
	p := w.newProcess(t)
	p.start()
	w.growTo(t, 6)
	p.passInterval()
	p.wire.drop = true // The transaction is signed and journaled, but never reaches the network.
	p.step()
	p.kill()
	p.wire.drop = false
	p.start()
	defer func() { p.kill() }()
	if p.nonce() != 0 {
		t.Fatal("the transaction was not lost")
	}
	p.step()
	p.steps(2)
	w.wantFinal(t, 6)
	p.kill()
	p.start()
	p.step()
	p.steps(3)
	if p.nonce() != 1 {
		t.Fatalf("paid %d times", p.nonce())
	}
}

func newerCheckpointSupersedesOneThatWaits(t *testing.T, w *testChain) {
	p := w.newProcess(t)
	p.start()
	defer p.kill()
	p.passInterval()
	p.wire.drop = true
	w.growTo(t, 8)
	p.step()
	w.growTo(t, 19) // The chain grows past the block of epoch 0 that fixes epoch 2's stake table.
	p.wire.drop = false
	p.step()
	p.steps(2)
	w.wantFinal(t, 19)
	if s := p.aggregator.Stats(); s.Accepted != 1 || s.Failed != 0 || p.nonce() != 1 {
		t.Fatalf("stats %+v with %d transactions", s, p.nonce())
	}
	if w.table(t, 2) != w.next {
		t.Fatal("the epoch root was skipped")
	}
}

// lyingOperator is an operator whose latest checkpoint the test controls.
type lyingOperator struct {
	*honestOperator
	latest func() (*types.Checkpoint, error)
}

func (l *lyingOperator) Latest(context.Context) (*types.Checkpoint, error) { return l.latest() }

func aStallCausesOneWarning(t *testing.T, w *testChain) {
	p := w.newProcess(t, &lyingOperator{&honestOperator{t: t, w: w}, func() (*types.Checkpoint, error) {
		return nil, errors.New("offline")
	}})
	p.start()
	defer p.kill()
	for range 5 {
		p.decide()
	}
	var levels []string
	for line := range strings.Lines(p.log.String()) {
		if strings.Contains(line, "cannot post checkpoints") {
			levels = append(levels, strings.Split(line, `"`)[3])
		}
	}
	if got := fmt.Sprint(levels); got != "[info warn]" {
		t.Errorf("five failed steps were logged as %s, want [info warn]:\n%s", got, &p.log)
	}
}

// One honest operator is enough, even if the others return false data, lag or do not respond.
func liesOfOperatorsAreNotPosted(t *testing.T, w *testChain) {
	lie := func(spoil func(c *types.Checkpoint)) aggregator.Source {
		return &lyingOperator{&honestOperator{t: t, w: w}, func() (*types.Checkpoint, error) {
			c, _ := w.checkpoint(t, w.height())
			c.Parent.Height += 3 // Raise the height, so that this checkpoint looks like the latest one.
			c.Child.Parent = c.Parent.Hash()
			spoil(c)
			return c, nil
		}}
	}
	p := w.newProcess(t,
		&lyingOperator{&honestOperator{t: t, w: w}, func() (*types.Checkpoint, error) {
			return nil, errors.New("no route")
		}},
		lie(func(*types.Checkpoint) {}), lie(func(c *types.Checkpoint) { c.Cert.Block = c.Child.Hash() }),
		lie(func(c *types.Checkpoint) {
			c.Cert.Block, c.Cert.Signers = c.Child.Hash(), types.NewBitmap(0, 1, 2, 3, 4, 5, 6, 7, 8)
		}))
	w.growTo(t, 21)
	p.start()
	p.passInterval()
	p.step()
	if s := p.aggregator.Stats(); s.Best != 0 || !strings.Contains(s.Error, "no operator returned a valid checkpoint") {
		t.Fatalf("stats %+v", s)
	}
	probe := httptest.NewRecorder()
	p.aggregator.Handler().ServeHTTP(probe, httptest.NewRequestWithContext(t.Context(), "GET", "/healthz", nil))
	if probe.Code != 503 {
		t.Errorf("healthy while no operator answers: %d", probe.Code)
	}
	p.kill()
	p.sources = append(p.sources, &honestOperator{t: t, w: w})
	p.start()
	defer p.kill()
	p.step()
	p.steps(2)
	w.wantFinal(t, 21)
	if p.nonce() != 1 {
		t.Fatalf("%d transactions", p.nonce())
	}
	for path, want := range map[string]string{"/healthz": "ok", "/stats": `"on_chain":21`,
		"/metrics": "espresso_aggregator_checkpoints_confirmed_total 1"} {
		probe := httptest.NewRecorder()
		p.aggregator.Handler().ServeHTTP(probe, httptest.NewRequestWithContext(t.Context(), "GET", path, nil))
		if probe.Code != 200 || !strings.Contains(probe.Body.String(), want) {
			t.Errorf("%s: %d %s", path, probe.Code, probe.Body)
		}
	}
}

func somebodyElsePostedIt(t *testing.T, w *testChain) {
	w.growTo(t, 23)
	one, other := w.newProcess(t), w.newProcess(t)
	one.start()
	defer one.kill()
	one.passInterval()
	one.step()
	one.steps(2)
	w.wantFinal(t, 23)
	other.start() // The second aggregator has no record of what the first one has posted.
	defer other.kill()
	other.passInterval()
	other.step()
	other.steps(2)
	if s := other.aggregator.Stats(); s.Failed != 0 || s.OnChain != 23 || other.nonce() != 0 {
		t.Fatalf("stats %+v with %d transactions", s, other.nonce())
	}
}

// An epoch root, the block that fixes a future stake table, is posted as soon as it has a finality proof. Any later
// block waits for it.
func noEpochRootIsSkipped(t *testing.T, w *testChain) {
	p := w.newProcess(t)
	p.start()
	defer p.kill()
	root := params.Root(params.EpochOf(w.final(t)))
	w.growTo(t, root)
	p.step()
	p.steps(2)
	w.wantFinal(t, root)
	if e := params.EpochOf(root) + 2; w.table(t, e) != w.next {
		t.Fatalf("L1 does not know the table of epoch %d", e)
	}
	if s := p.aggregator.Stats(); s.RootOf != params.EpochOf(root)+1 {
		t.Errorf("stats %+v", s)
	}
}

// After three epochs without a checkpoint, L1 lacks the stake table that verifies the latest certificates. One
// transaction must bring the light client up to date.
func afterAnOutageRootsTravelTogether(t *testing.T, w *testChain) {
	e := params.EpochOf(w.final(t))
	w.growTo(t, params.Last(e+3)+4)
	p := w.newProcess(t)
	// The transaction proves four blocks, so its fee budget is four times this amount. With a single budget, it would
	// wait for cheaper gas.
	p.budget = new(big.Int).Mul(w.price(t), big.NewInt(400_000))
	p.start()
	defer p.kill()
	p.step()
	p.steps(2)
	w.wantFinal(t, params.Last(e+3)+4)
	if p.nonce() != 1 {
		t.Errorf("%d transactions", p.nonce())
	}
	for k := e + 3; k <= e+5; k++ {
		if w.table(t, k) != w.next {
			t.Errorf("L1 does not know the table of epoch %d", k)
		}
	}
	t.Logf("three roots and a head: %d gas", p.aggregator.Stats().LastGas)
}

func aRootWhoseChildSkippedAViewIsAnAncestor(t *testing.T, w *testChain) {
	root := params.Root(params.EpochOf(w.final(t)))
	w.growTo(t, root-1) // The block that fixes the next stake table exists, but has no finality proof yet.
	w.skip()
	w.skip()
	w.grow(t, 2)
	if _, ok := w.checkpoint(t, root); ok {
		t.Fatal("the root can be proven directly: this test proves nothing")
	}
	p := w.newProcess(t)
	p.start()
	defer p.kill()
	p.step()
	p.steps(2)
	if got := w.final(t); got <= root {
		t.Fatalf("L1 calls height %d final, the root stands at %d: %+v", got, root, p.aggregator.Stats())
	}
	if e := params.EpochOf(root) + 2; w.table(t, e) != w.next {
		t.Errorf("L1 does not know the table of epoch %d", e)
	}
	if p.nonce() != 1 {
		t.Error(fmt.Sprint(p.nonce(), " transactions"))
	}
}

package hotshot_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

type ruleChange = func(*hotshot.Rules, hotshot.Config)

// overdueAuthor is a leaf with so little stake that its batches have a low priority.
const overdueAuthor = 12

// overdueNetwork returns 13 operators, of which 8 are hubs. Two leaves have most of the stake. The second round of
// overdue batches starts after 10 seconds.
func overdueNetwork(t *testing.T, playMs uint64) sim.Config {
	operators := operatorsOf(t, append(slices.Repeat([]types.Weight{1000}, 10), 1e5, 1e5, 1)...)
	return sim.Config{Operators: operators, HubsFrom: 1, NoSocket: []types.OperatorIndex{10, 11, overdueAuthor},
		Busy: true, Blocks: 3, DelayMs: 100, PlayMs: playMs}
}

// recordBatches appends the overdue batch of each final block to ordered.
func recordBatches(cfg *sim.Config, ordered *[]types.Hash) {
	cfg.Grown = func(_ uint64, d *hotshot.Decided) {
		if s, ok := d.Block.Overdue(); ok {
			*ordered = append(*ordered, s.Body.Payload)
		}
	}
}

// expectOrdered announces an honest author's batch, which must be ordered with exactly one change of hubs.
func expectOrdered(t *testing.T, cfg sim.Config, seed uint64, changes []ruleChange) string {
	var batch types.Hash
	var ordered []types.Hash
	recordBatches(&cfg, &ordered)
	script := cfg.Script
	cfg.Script = func(c *sim.Control) {
		if c.After(500, func() { batch = c.AnnounceOverdue(overdueAuthor) }); script != nil {
			script(c)
		}
	}
	switch res := runChanged(t, cfg, seed, changes); {
	case res.Violation != "":
		return res.Violation
	case !slices.Contains(ordered, batch):
		return fmt.Sprintf("censored: the batch is in none of %d blocks", res.Decided)
	case res.Era != 2:
		return fmt.Sprintf("wrong number of fallbacks: reached era %d", res.Era)
	}
	return ""
}

// firstLeaders returns the hubs that lead in era 0.
func firstLeaders(c *sim.Control) (leaders types.Bitmap) {
	for v := range types.View(200) {
		leaders = leaders.With(c.Leader(types.Slot{View: v + 1}))
	}
	return leaders
}

// slowLeadersCensor has leaders that only propose in two of every eight views, which is enough to count as progress.
// The view timeout is so long that the batch's round is no longer accepted when the leaves complain.
func slowLeadersCensor(t *testing.T, seed uint64, changes ...ruleChange) string {
	const tauMs = 4000
	cfg := overdueNetwork(t, 55*tauMs)
	cfg.TauMs, cfg.DelayMs = tauMs, tauMs/10
	cfg.Drop = func(d sim.Delivery) bool {
		p, ok := d.Message.(*types.ProposalMsg)
		return ok && p.Block.Slot.Era == 0 && (p.Block.Slot.View-1)%8 >= 2
	}
	return expectOrdered(t, cfg, seed, append(changes, hotshot.LeadersCensor))
}

// hubsOrderOwnBatches has hubs that ignore the leaf's batch, and order batches of their own in each round. They do not
// publish those. The run lasts into the third round, because a former hub is a leaf, so its last batch may win the
// round in which the hubs change.
func hubsOrderOwnBatches(t *testing.T, seed uint64, changes ...ruleChange) string {
	cfg := overdueNetwork(t, 48_000)
	var leaders types.Bitmap
	cfg.Drop = func(d sim.Delivery) bool {
		batch, ok := d.Message.(*types.OverdueMsg)
		return ok && (batch.Signer != overdueAuthor || leaders.Has(d.To))
	}
	cfg.Script = func(c *sim.Control) {
		leaders = firstLeaders(c)
		for hub := range leaders.All() {
			for ms := uint64(1000); ms < cfg.PlayMs; ms += 3000 {
				c.After(ms, func() { c.AnnounceOverdueOnce(hub, 0) })
			}
		}
	}
	return expectOrdered(t, cfg, seed, append(changes, hotshot.FirstHubsIgnorePriorities))
}

// honestHubsFollow has hubs and lanes that censor. The next hubs are honest, and need time to order the batch.
func honestHubsFollow(t *testing.T, seed uint64, changes ...ruleChange) string {
	return expectOrdered(t, overdueNetwork(t, 25_000), seed, append(changes, hotshot.FirstErasCensor))
}

// batchesPileUp announces the batches of three rounds while no proposal arrives. No batch may overtake an earlier one,
// because a stream of new batches could then make the leaves complain about honest hubs.
func batchesPileUp(t *testing.T, seed uint64, changes ...ruleChange) string {
	cfg := overdueNetwork(t, 8000)
	var announced, ordered []types.Hash
	recordBatches(&cfg, &ordered)
	cfg.Drop = func(d sim.Delivery) bool { return d.Message.Kind() == types.KindProposal && d.AtMs < 3000 }
	cfg.Script = func(c *sim.Control) {
		for i, age := range []uint64{1, 0, 2} {
			c.After(uint64(i+1)*500, func() {
				announced = append(announced, c.AnnounceOverdueOnce(overdueAuthor, age))
			})
		}
	}
	res := runChanged(t, cfg, seed, changes)
	if res.Violation == "" && !slices.Equal(ordered, announced) {
		return fmt.Sprintf("overtaken: ordered %v, want %v", ordered, announced)
	}
	return res.Violation
}

// batchesArriveLate announces two batches at the end of a round, which only reach the leaders in the next one. The
// leaders then reject the older batch, so the leaves may only wait for the newer one.
func batchesArriveLate(t *testing.T, seed uint64, changes ...ruleChange) string {
	cfg := overdueNetwork(t, 25_000)
	var leaders types.Bitmap
	var newer types.Hash
	var ordered []types.Hash
	recordBatches(&cfg, &ordered)
	cfg.Drop = func(d sim.Delivery) bool {
		_, isBatch := d.Message.(*types.OverdueMsg)
		return isBatch && leaders.Has(d.To) && d.AtMs < 12_000
	}
	cfg.Script = func(c *sim.Control) {
		leaders = firstLeaders(c)
		c.After(9000, func() {
			c.AnnounceOverdueOnce(overdueAuthor, 3)
			newer = c.AnnounceOverdueOnce(overdueAuthor, 1)
		})
	}
	switch res := runChanged(t, cfg, seed, changes); {
	case res.Violation != "":
		return res.Violation
	case res.Complaints > 0:
		return fmt.Sprintf("%d complaints about honest hubs", res.Complaints)
	case !slices.Equal(ordered, []types.Hash{newer}):
		return fmt.Sprintf("ordered %v, want only %v", ordered, newer)
	}
	return ""
}

// laneCarriesBatch checks that every sender of a lane's proposal could serve its payload, because the receiver fetches
// it from that sender.
func laneCarriesBatch(t *testing.T, seed uint64, changes ...ruleChange) string {
	cfg, problem := overdueNetwork(t, 20_000), ""
	machines := map[types.OperatorIndex]*hotshot.Machine{}
	cfg.Drop = func(d sim.Delivery) bool {
		if p, ok := d.Message.(*types.ProposalMsg); ok && p.Block.Slot.Lane != 0 && p.Block.Header.PayloadSize > 0 &&
			!machines[d.From].HasPayload(p.Block.Hash()) {
			problem = fmt.Sprintf("operator %d passes on slot %s without the payload", d.From, p.Block.Slot)
		}
		return false
	}
	other := expectOrdered(t, cfg, seed, append(changes, hotshot.LeadersCensor, hotshot.CollectMachines(machines)))
	return cmp.Or(problem, other)
}

// Each scenario must pass with the real rules, and fail with each of its mutants for the same seed.
func TestSimulatorKillsMutantsOfOverdueBatches(t *testing.T) {
	type mutants map[string]ruleChange
	for name, c := range map[string]struct {
		scenario gossipScenario
		want     string
		mutants  mutants
	}{
		"slow leaders censor": {slowLeadersCensor, "censored", mutants{
			"a complaint always needs 24 blocks": hotshot.WaitsForSlowLeaders,
			"counted batches expire":             hotshot.CountedBatchesExpire}},
		"hubs order their own batches": {hubsOrderOwnBatches, "censored", mutants{
			"any batch satisfies a round":      hotshot.AnyBatchSatisfies,
			"hubs have a priority like leaves": hotshot.HubsHavePriority}},
		"honest hubs follow": {honestHubsFollow, "wrong number of fallbacks", mutants{
			"the wait continues under new hubs": hotshot.BlamesNewHubs}},
		"batches pile up": {batchesPileUp, "overtaken", mutants{
			"the newest batch goes first": hotshot.NewestGoesFirst}},
		"batches arrive late": {batchesArriveLate, "complaints about honest hubs", mutants{
			"every round causes complaints": hotshot.AllRoundsCount}},
		"a lane carries a batch": {laneCarriesBatch, "without the payload", mutants{
			"the proposal is passed on first": hotshot.PassesOnBeforeFetch}},
	} {
		t.Run(name, func(t *testing.T) {
			for seed := range testsize.Of(t, "OVERDUE_SEEDS", 2, 1) {
				if problem := c.scenario(t, seed); problem != "" {
					t.Errorf("the real rules, seed %d: %s", seed, problem)
				}
				for broken, mutant := range c.mutants {
					if problem := c.scenario(t, seed, mutant); !strings.Contains(problem, c.want) {
						t.Errorf("%s, seed %d: the run ended with %q, want %q", broken, seed, problem, c.want)
					}
				}
			}
		})
	}
}

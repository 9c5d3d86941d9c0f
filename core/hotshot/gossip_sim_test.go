package hotshot_test

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/sim"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/knownfailures"
)

func operatorsOf(t *testing.T, weights ...types.Weight) *sim.Operators {
	operators, err := sim.NewOperators(weights...)
	if err != nil {
		t.Fatal(err)
	}
	return operators
}

// standbyNetwork returns 24 operators, of which 16 are hubs. The last four have most of the stake and no socket.
func standbyNetwork(t *testing.T) sim.Config {
	operators := operatorsOf(t, append(slices.Repeat([]types.Weight{1}, 20), 8, 8, 8, 8)...)
	return sim.Config{Operators: operators, HubsFrom: 1, NoSocket: []types.OperatorIndex{20, 21, 22, 23}, Busy: true,
		Blocks: 3, DelayMs: 50, GapTau: 100}
}

// gossipScenario runs the simulator with changed rules, and describes what went wrong.
type gossipScenario func(t *testing.T, seed uint64, changes ...func(*hotshot.Rules, hotshot.Config)) string

func runChanged(t *testing.T, cfg sim.Config, seed uint64, changes []func(*hotshot.Rules, hotshot.Config)) sim.Result {
	t.Helper()
	cfg.Honest = hotshot.Broken(func(r *hotshot.Rules, c hotshot.Config) {
		for _, change := range changes {
			change(r, c)
		}
	})
	res, err := sim.Run(cfg, seed)
	if err != nil || res.Excused {
		t.Fatalf("seed %d: %v, without a quorum: %t", seed, err, res.Excused)
	}
	return res
}

// allHubsStop needs one fallback era, after which new hubs lead.
func allHubsStop(t *testing.T, seed uint64, changes ...func(*hotshot.Rules, hotshot.Config)) string {
	cfg := standbyNetwork(t)
	cfg.Blocks, cfg.Script = 20, func(c *sim.Control) { c.After(1000, func() { c.StopHubs() }) }
	res := runChanged(t, cfg, seed, changes)
	if res.Violation == "" && (res.Era != 2 || res.GapMs > 40_000) {
		return fmt.Sprintf("slow: reached era %d, with a gap of %d ms", res.Era, res.GapMs)
	}
	return res.Violation
}

// faultyOperatorsComplain has twins with 31% of the stake, which complain about every era.
func faultyOperatorsComplain(t *testing.T, seed uint64, changes ...func(*hotshot.Rules, hotshot.Config)) string {
	cfg := standbyNetwork(t)
	cfg.Twins, cfg.SignAll, cfg.PlayMs = []types.OperatorIndex{20, 21}, true, 5000
	res := runChanged(t, cfg, seed, changes)
	if res.Violation == "" && res.Era != 0 {
		return "the era has ended"
	}
	return res.Violation
}

// timesOrdered announces one overdue batch, and returns how often it is ordered within the given time.
func timesOrdered(t *testing.T, cfg sim.Config, seed, ms uint64,
	changes ...func(*hotshot.Rules, hotshot.Config)) (count int, res sim.Result) {
	var batch types.Hash
	script := cfg.Script
	cfg.PlayMs, cfg.DelayMs, cfg.Script = ms, 100, func(c *sim.Control) {
		if c.After(500, func() { batch = c.AnnounceOverdue(23) }); script != nil {
			script(c)
		}
	}
	cfg.Grown = func(_ uint64, d *hotshot.Decided) {
		if d.Block.Header.Payload == batch {
			count++
		}
	}
	res = runChanged(t, cfg, seed, changes)
	return count, res
}

// allLeadersCensor needs a lane to order the overdue batch.
func allLeadersCensor(t *testing.T, seed uint64, changes ...func(*hotshot.Rules, hotshot.Config)) string {
	changes = append([]func(*hotshot.Rules, hotshot.Config){hotshot.LeadersCensor}, changes...)
	count, res := timesOrdered(t, standbyNetwork(t), seed, 30_000, changes...)
	if res.Violation == "" && count != 1 {
		return fmt.Sprintf("censored: the batch was ordered %d times", count)
	}
	return res.Violation
}

// gossipFails loses all messages until each operator's heaviest aggregate is its own complaint. All stakes are equal,
// and the first era commits nothing.
func gossipFails(t *testing.T, seed uint64, changes ...func(*hotshot.Rules, hotshot.Config)) string {
	cfg := sim.Config{Operators: operatorsOf(t, slices.Repeat([]types.Weight{1}, 16)...), HubsFrom: 1, Busy: true,
		Blocks: 1, DelayMs: 50}
	cfg.Drop = func(d sim.Delivery) bool {
		p, ok := d.Message.(*types.ProposalMsg)
		return d.AtMs < 16_000 || ok && p.Block.Slot.Era == 0
	}
	return runChanged(t, cfg, seed, changes).Violation
}

// timestampsFreeze has hubs whose clocks are an hour behind, so that they copy the parent's timestamp. A leaf's second
// batch needs a new round, which only a lane can start.
func timestampsFreeze(t *testing.T, seed uint64, changes ...func(*hotshot.Rules, hotshot.Config)) string {
	cfg := standbyNetwork(t)
	cfg.Operators = operatorsOf(t, append(slices.Repeat([]types.Weight{1}, 20), 1e5, 1e5, 1e5, 1e5)...)
	cfg.Script = func(c *sim.Control) {
		hourMs := uint64(3_600_000)
		for op := range types.OperatorIndex(20) {
			c.Skew(op, -hourMs)
		}
		c.After(100, func() { c.AnnounceOverdue(23) })
	}
	count, res := timesOrdered(t, cfg, seed, 35_000, changes...)
	if res.Violation == "" && count != 1 {
		return fmt.Sprintf("censored: the batch was ordered %d times", count)
	}
	return res.Violation
}

// hubsAreAbsent takes seven of the 20 operators with a socket offline. About six of those are hubs.
func hubsAreAbsent(t *testing.T, seed uint64, changes ...func(*hotshot.Rules, hotshot.Config)) string {
	cfg, failed := standbyNetwork(t), 0
	cfg.Down, cfg.Blocks = []types.OperatorIndex{0, 3, 6, 9, 12, 15, 18}, 40
	cfg.Grown = func(_ uint64, d *hotshot.Decided) {
		if b := d.Block; b.Height > 4 && b.TC != nil {
			failed++
		}
	}
	const runs = 3
	for k := range uint64(runs) {
		if res := runChanged(t, cfg, runs*seed+k, changes); res.Violation != "" {
			return res.Violation
		}
	}
	if failed > runs {
		return fmt.Sprintf("%d views failed after the fourth block, in %d runs", failed, runs)
	}
	return ""
}

// mostSocketsAreOffline leaves the four operators that were not among the first hubs. Most random draws then fail, but
// no later epoch may need more than two fallback eras.
func mostSocketsAreOffline(t *testing.T, seed uint64, changes ...func(*hotshot.Rules, hotshot.Config)) string {
	return laterEpochsEndBy(t, 4, seed, changes)
}

// laterEpochsEndBy stops the first hubs for good, and reports a later epoch that exceeds the given era.
func laterEpochsEndBy(t *testing.T, era types.Era, seed uint64, changes []func(*hotshot.Rules, hotshot.Config)) string {
	cfg, problem := standbyNetwork(t), ""
	cfg.EpochBlocks, cfg.Blocks, cfg.GapTau = 16, 60, 1000
	cfg.Script = func(c *sim.Control) { c.After(200, func() { c.StopHubs() }) }
	cfg.Grown = func(_ uint64, d *hotshot.Decided) {
		if s := d.Block.Slot; s.Era > 4 || s.Epoch > 0 && s.Era > era {
			problem = fmt.Sprintf("slow: epoch %d reached era %d", s.Epoch, s.Era)
		}
	}
	res := runChanged(t, cfg, seed, changes)
	return cmp.Or(res.Violation, problem)
}

// sampleDeals runs into the third epoch. Two twins may name a dealing that does not exist.
func sampleDeals(t *testing.T, seed uint64, changes ...func(*hotshot.Rules, hotshot.Config)) string {
	cfg := sim.Config{Operators: operatorsOf(t, 1, 1, 1, 1, 1, 1, 1), HubsFrom: 1, Busy: true, EpochBlocks: 32,
		Blocks: 66, DelayMs: 100, Twins: []types.OperatorIndex{0, 1}}
	return runChanged(t, cfg, seed, changes).Violation
}

// ethereumIsOffline needs a lane to propose the epoch root.
func ethereumIsOffline(t *testing.T, seed uint64, changes ...func(*hotshot.Rules, hotshot.Config)) string {
	p := sim.Provider{OfflineAt: 1, OfflineMs: 60_000}
	cfg := sim.Config{Operators: operatorsOf(t, 1, 1, 1, 1), HubsFrom: 1, Busy: true, EpochBlocks: 16, Blocks: 14,
		DelayMs: 50, Providers: map[types.OperatorIndex]sim.Provider{0: p, 1: p, 2: p, 3: p}}
	res := runChanged(t, cfg, seed, changes)
	if res.Violation == "" && (res.Era == 0 || res.GapMs > 12_000) {
		return fmt.Sprintf("slow: reached era %d, with a gap of %d ms", res.Era, res.GapMs)
	}
	return res.Violation
}

func TestFallbackOverGossipSurvivesFaultyHubs(t *testing.T) {
	for name, scenario := range map[string]gossipScenario{
		"all hubs stop": allHubsStop, "faulty operators complain": faultyOperatorsComplain,
		"all leaders censor": allLeadersCensor, "gossip fails": gossipFails, "Ethereum is offline": ethereumIsOffline,
		"timestamps freeze": timestampsFreeze, "hubs are absent": hubsAreAbsent, "a sample deals": sampleDeals,
		"most sockets are offline": mostSocketsAreOffline,
	} {
		for seed := range uint64(3) {
			if problem := scenario(t, seed); problem != "" {
				t.Errorf("%s, seed %d: %s", name, seed, problem)
			}
		}
	}
}

func TestOfflineHubsCauseNoStallInLaterEpochs(t *testing.T) {
	var err error
	if problem := laterEpochsEndBy(t, 0, 0, nil); problem != "" {
		err = errors.New(problem)
	}
	knownfailures.Expect(t, "offline-first-hubs", "slow: epoch", err)
}

func TestSimulatorKillsMutantsOfGossip(t *testing.T) {
	for name, c := range map[string]struct {
		mutant   func(*hotshot.Rules, hotshot.Config)
		scenario gossipScenario
		want     string
	}{
		"too few complaints end the era": {hotshot.ThirdEndsEra, faultyOperatorsComplain, "times out era"},
		"complaints do not end the era":  {hotshot.NothingEndsEra, allHubsStop, "liveness"},
		"the hubs stay":                  {hotshot.KeepsHubs, allHubsStop, "slow"},
		"every operator has a lane":      {hotshot.AllHaveLanes, allHubsStop, "has no lane"},
		"the coin waits for dead lanes":  {hotshot.WaitsForLanes, allHubsStop, "liveness"},
		"omission causes no complaint":   {hotshot.IgnoresOmission, allLeadersCensor, "censored"},
		"lanes omit overdue batches":     {hotshot.LanesCensor, allLeadersCensor, "censored"},
		"a failed root is no reason":     {hotshot.WaitsAtRoot, ethereumIsOffline, "slow"},
		"all members certify the coin":   {hotshot.AllBuildCoin, coinsAreLost, "a certificate at once"},
		"ties are not broken":            {hotshot.KeepsTies, gossipFails, "liveness"},
		"old timestamps are progress":    {hotshot.OldBlocksCount, timestampsFreeze, "censored"},
		"elections ignore the tosses":    {hotshot.ElectsDrawnLane, allHubsStop, "but the coin elects"},
		"no block lists absent hubs":     {hotshot.NeverListsAbsent, hubsAreAbsent, "views failed"},
		"any block lists absent hubs":    {hotshot.AlwaysListsAbsent, hubsAreAbsent, "lists absent hubs"},
		"draws ignore who is offline":    {hotshot.ForgetsWhoSigned, mostSocketsAreOffline, "slow"},
		"any hub offers a dealing":       {hotshot.AnyHubOffers, sampleDeals, "offers a dealing"},
		"any view names a dealing":       {hotshot.NamesInEveryView, sampleDeals, "names a dealing"},
		"voters lack the dealing":        {hotshot.VotesWithoutDealing, sampleDeals, "never dealt"},
	} {
		t.Run(name, func(t *testing.T) {
			var problem string
			for seed := uint64(0); seed < 20 && !strings.Contains(problem, c.want); seed++ {
				problem = c.scenario(t, seed, c.mutant)
			}
			if !strings.Contains(problem, c.want) {
				t.Errorf("the last run ended with %q, want %q", problem, c.want)
			}
		})
	}
}

// Twins announce two batches per round, and keep announcing the one that lost.
func TestHonestHubsOrderOverdueBatchesWithoutComplaints(t *testing.T) {
	cfg := standbyNetwork(t)
	cfg.Twins = []types.OperatorIndex{20}
	cfg.Script = func(c *sim.Control) { c.After(20_000, func() { c.AnnounceOverdue(20) }) }
	if count, res := timesOrdered(t, cfg, 1, 50_000); count != 1 || res.Complaints != 0 || res.Violation != "" {
		t.Fatalf("the batch was ordered %d times, with %d complaints and the violation %q", count, res.Complaints,
			res.Violation)
	}
}

package newrollup

import (
	"encoding/json"
	"math/big"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/rollup"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// mainnetTiming returns a network with a checkpoint every minute, on which stake stays slashable for 14 days.
func mainnetTiming() Network {
	return Network{L1Chain: mainnet, SlotSeconds: 12, Finality: 96, CheckpointInterval: 5, SlashableWindow: 100_800,
		StartL1Block: 24_000_000, StartHeight: 500, StartTime: 1_790_000_000}
}

func validParams() Params {
	return Params{Chains: []Chain{NewChain(0, 9001, 77)}, Attesters: []common.Address{{1}, {2}, {3}, {4}},
		Guardian: common.Address{5}, FeeRecipient: common.Address{6}}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// The default delays must match those that docs/rollups/rollups.md lists.
func TestNewPlanDefaultsOnMainnet(t *testing.T) {
	plan, err := NewPlan(validParams(), mainnetTiming())
	must(t, err)
	guide, err := os.ReadFile("../../../docs/rollups/rollups.md")
	must(t, err)
	for i, want := range []string{"1h", "5h", "1d", "4d", "14d"} {
		d := plan.Delays.List()[i]
		got := FormatDuration(plan.Network.Duration(d.Blocks))
		if got != want || !d.Default {
			t.Errorf("--%s defaults to %s, want %s", d.Flag, got, want)
		}
		row := "| `--" + d.Flag + "` | " + got + " | " + FormatDuration(plan.Network.Duration(d.MinBlocks)) + " |"
		if !strings.Contains(string(guide), row) {
			t.Errorf("docs/rollups/rollups.md lacks the row %q", row)
		}
		if text := plan.Explain(); !strings.Contains(text, d.Meaning) || !strings.Contains(text, d.Rule) {
			t.Errorf("the plan does not explain --%s:\n%s", d.Flag, text)
		}
	}
	if plan.AttestInterval() != time.Hour || len(plan.Warnings) > 0 {
		t.Errorf("the attest interval is %v, and the warnings are %q", plan.AttestInterval(), plan.Warnings)
	}
}

func TestNewPlanDefaultsAreValidOnEveryNetwork(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for range 100 {
		n := mainnetTiming()
		n.SlotSeconds, n.Finality = 1+random.Uint64N(12), 1+random.Uint64N(128)
		n.CheckpointInterval = 1 + random.Uint64N(300)
		n.SlashableWindow = 2*n.latency() + random.Uint64N(1<<random.UintN(18))
		plan, err := NewPlan(validParams(), n)
		if err != nil {
			t.Fatalf("%+v: %v", n, err)
		}
		// The bridge contract's constructor requires a positive delay before withdrawals (Exit). The delays until the
		// bridge counts as stalled and until new attesters take over must be at least twice as long.
		if d := plan.Delays; d.Exit.Blocks == 0 || min(d.Stall.Blocks, d.Replacement.Blocks) < 2*d.Exit.Blocks {
			t.Fatalf("%+v gives %+v", n, d)
		}
	}
}

func TestNewPlanRejectsInconsistentValues(t *testing.T) {
	for want, change := range map[string]func(*Params, *Network){
		"--deadline 10m is too short":         func(p *Params, _ *Network) { p.Delays.Deadline = 10 * time.Minute },
		"--outage 30m is too short":           func(p *Params, _ *Network) { p.Delays.Outage = 30 * time.Minute },
		"--outage 15d is too long":            func(p *Params, _ *Network) { p.Delays.Outage = 15 * day },
		"--exit-delay 1m is too short":        func(p *Params, _ *Network) { p.Delays.Exit = time.Minute },
		"--exit-delay 400d is too long":       func(p *Params, _ *Network) { p.Delays.Exit = 400 * day },
		"--stall-delay 1d is too short":       func(p *Params, _ *Network) { p.Delays.Stall = day },
		"--replacement-delay 1d is too short": func(p *Params, _ *Network) { p.Delays.Replacement = day },
		"--replacement-delay 3d is too short": func(p *Params, _ *Network) {
			p.Delays.Outage, p.Delays.Replacement = 2*day, 3*day
		},
		"fewer than two recent checkpoints": func(_ *Params, n *Network) { n.CheckpointInterval = 0 },
		"the last checkpoint is 1d old":     func(_ *Params, n *Network) { n.CheckpointAge = 7200 },
		"chain id 0 is invalid":             func(p *Params, _ *Network) { p.Chains[0].ID = 0 },
		"chain id 11155111 belongs to":      func(p *Params, _ *Network) { p.Chains[0].ID = 11155111 },
		"chain id 9001 belongs to":          func(_ *Params, n *Network) { n.L1Chain = 9001 },
		"chain id 9001 is used twice": func(p *Params, _ *Network) {
			p.Chains = append(p.Chains, NewChain(1, 9001, 1))
		},
		"namespace 77 is used twice": func(p *Params, _ *Network) {
			p.Chains = append(p.Chains, NewChain(1, 9002, 77))
		},
		"is listed twice":             func(p *Params, _ *Network) { p.Attesters[3] = p.Attesters[0] },
		"mainnet requires at least 4": func(p *Params, _ *Network) { p.Attesters = p.Attesters[:3] },
		"--guardian":                  func(p *Params, _ *Network) { p.Guardian = common.Address{} },
		"--fee-recipient":             func(p *Params, _ *Network) { p.FeeRecipient = common.Address{} },
		"gasLimit":                    func(p *Params, _ *Network) { p.GasLimit = 21_000 },
		"system contract": func(p *Params, _ *Network) {
			p.Balances = map[common.Address]*big.Int{rollup.OutboxAddress: common.Big1}
		},
	} {
		p, n := validParams(), mainnetTiming()
		change(&p, &n)
		if _, err := NewPlan(p, n); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("want an error with %q, got %v", want, err)
		}
	}
}

func TestNewPlanWarnsOfFewAttestersOnATestnet(t *testing.T) {
	p, n := validParams(), mainnetTiming()
	p.Attesters, n.L1Chain = p.Attesters[:1], 11155111
	plan, err := NewPlan(p, n)
	must(t, err)
	if !strings.Contains(plan.Explain(), "can take all funds") {
		t.Errorf("there is no warning in:\n%s", plan.Explain())
	}
}

// An interrupted run continues with the plan from the journal, so that plan must give the same files.
func TestOutputWritesFilesThatANodeLoads(t *testing.T) {
	p := validParams()
	p.Chains, p.Submitters = append(p.Chains, NewChain(1, 9002, 78)), []common.Address{{8}}
	p.Balances = map[common.Address]*big.Int{{7}: big.NewInt(3e18)}
	planned, err := NewPlan(p, mainnetTiming())
	must(t, err)
	raw, err := json.Marshal(planned)
	must(t, err)
	var plan Plan
	must(t, json.Unmarshal(raw, &plan))
	contracts := []common.Address{{0xa}, {0xb}}
	genesis, err := plan.buildGenesis(contracts)
	must(t, err)
	want, err := planned.buildGenesis(contracts)
	must(t, err)

	out := Output{
		Dir:            filepath.Join(t.TempDir(), "a: #b"),
		DeploymentPath: "../../../config-files/deployments/devnet.json",
		Listen:         "[::1]:8645",
		L1RPC:          []string{"https://l1.example/v2?key=a#b"},
		Operators:      []string{"http://operator.example"},
	}
	out.Deployment, err = deploy.Load(out.DeploymentPath)
	must(t, err)
	must(t, out.Check(p.Chains))
	must(t, out.Prepare())
	must(t, out.Write([]Created{{Chain: p.Chains[0], Genesis: genesis[0]}, {Chain: p.Chains[1], Genesis: genesis[1]}}))
	for i, name := range []string{"rollup.yaml", "rollup-9002.yaml"} {
		cfg, err := rollup.LoadConfig(filepath.Join(out.Dir, name))
		must(t, err)
		g, err := rollup.LoadGenesis(cfg.Genesis)
		must(t, err)
		if g.Ethereum.ToBlock().Hash() != want[i].Ethereum.ToBlock().Hash() || g.Terms.Version != derive.Version3 ||
			g.Terms.Contract != contracts[i] || len(g.Partners) != 1 ||
			g.Terms.Deadline != 3600 || g.Terms.Silence != 1500 {
			t.Errorf("%s has the terms %+v", name, g.Terms)
		}
		if !slices.Equal(cfg.L1RPC, out.L1RPC) || cfg.Listen != []string{"[::1]:8645", "[::1]:8646"}[i] {
			t.Errorf("%s has %+v", name, cfg)
		}
	}
	if plan.Backing.Cmp(big.NewInt(3e18)) != 0 {
		t.Errorf("the backing is %s wei, want 3 ETH", plan.Backing)
	}
	if err := out.Check(p.Chains); err == nil || !strings.Contains(err.Error(), "already exists") {
		t.Errorf("a second rollup in the same directory: %v", err)
	}
}

func TestParseDuration(t *testing.T) {
	for text, want := range map[string]time.Duration{"90s": 90 * time.Second, "14d": 14 * day, "1.5D": 36 * time.Hour,
		" 1d12h ": 36 * time.Hour, "": 0, "0": 0, "300": 0, "-1h": 0, "1d-1h": 0, "d": 0, "NaNd": 0, "1 day": 0} {
		got, err := ParseDuration(text)
		if got != want || (err == nil) != (want > 0) {
			t.Errorf("%q: got %v, %v", text, got, err)
		}
		if again, _ := ParseDuration(FormatDuration(want)); again != want {
			t.Errorf("%v is formatted as %s", want, FormatDuration(want))
		}
	}
}

package devnet

import (
	"net"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

func TestSampleConfigHasTheDefaults(t *testing.T) {
	cfg, err := LoadConfig(filepath.Join("..", "..", "..", "config-files", "devnet.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	if want := DefaultConfig(); cfg != want {
		t.Fatalf("the file has %+v, the defaults are %+v", cfg, want)
	}
}

func TestValidateRejectsWhatHubsDoNotSupport(t *testing.T) {
	for want, change := range map[string]func(*Config){
		"--encrypted or --front-run, because": func(c *Config) { c.Rollup, c.Encrypted = true, true },
		"--fair-order, because":               func(c *Config) { c.Rollup, c.FairOrder = true, true },
		"--market, because":                   func(c *Config) { c.Market = true },
		"has no DA committee":                 func(c *Config) { c.Processes, c.For, c.Kill = true, 1, killCommittee },
	} {
		cfg := DefaultConfig()
		if change(&cfg); cfg.Validate() != nil {
			t.Fatal(cfg.Validate())
		}
		cfg.Hubs = true
		if err := cfg.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestKillHubsLeavesAQuorumWithSockets(t *testing.T) {
	cfg := DefaultConfig()
	cfg.PrepareKillHubs()
	cfg.Hubs, cfg.Processes, cfg.Kill = true, true, killHubs
	for cfg.Operators = 1; cfg.Operators <= 50; cfg.Operators++ {
		n, err := cfg.Operators, cfg.Validate()
		if want := n >= 12 && n <= 16 || n >= 20; want != (err == nil) {
			t.Errorf("%d operators: %v", n, err)
		}
		if err != nil {
			continue
		}
		stakes := map[bool]float64{}
		for i := range n {
			stake, _ := cfg.firstStake(i).Float64()
			stakes[cfg.hasSocket(i)] += stake
		}
		if cfg.dialable() < cfg.hubSeats()+2 || 2*stakes[true] >= stakes[false] {
			t.Errorf("%d of %d operators have a socket, and the stakes are %v", cfg.dialable(), n, stakes)
		}
	}
}

func TestChoosePortsRejectsPortsInUse(t *testing.T) {
	l, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer l.Close()
	cfg := DefaultConfig()
	cfg.L1Port, cfg.APIPort = 1, l.Addr().(*net.TCPAddr).Port
	if err := cfg.ChoosePorts(); err == nil || !strings.Contains(err.Error(), "api-port") {
		t.Fatalf("%v", err)
	}
}

func TestOnlyChoosePortsSelectsTheDocumentedRollupPort(t *testing.T) {
	cfg := DefaultConfig()
	if cfg.RollupPort != 0 {
		t.Errorf("the default is port %d, want any free port", cfg.RollupPort)
	}
	cfg.L1Port, cfg.Operators = 1, 0 // Do not open any port, because other tests may be about to use it.
	if err := cfg.ChoosePorts(); err != nil || cfg.RollupPort != 8645 {
		t.Errorf("chose port %d, %v", cfg.RollupPort, err)
	}
}

func TestCheckMachineLimitsOperatorsAtTheDefaultSpeed(t *testing.T) {
	cfg := DefaultConfig()
	if err := cfg.CheckMachine(1); err != nil {
		t.Errorf("four operators: %v", err)
	}
	cfg.Operators = 50
	if err := cfg.CheckMachine(2); err == nil || !strings.Contains(err.Error(), "can run 16") {
		t.Errorf("fifty operators on two cores: %v", err)
	}
	if cfg.Timeout = time.Minute; cfg.CheckMachine(2) != nil {
		t.Error("a longer view timeout was rejected")
	}
}

// Each block that is mined in advance adds one second to Ethereum's clock. If the clock were in the future afterward,
// no operator could vote for the first block.
func TestL1AgeCoversTheBlocksMinedInAdvance(t *testing.T) {
	for _, block := range []time.Duration{100 * time.Millisecond, 500 * time.Millisecond, time.Second,
		12 * time.Second} {
		cfg := DefaultConfig()
		cfg.BlockTime, cfg.Finality = block, 128
		if made := time.Duration(cfg.chain().Delays.Withdrawal) * time.Second; cfg.l1Age() < made+10*time.Minute {
			t.Errorf("blocks of %v: Ethereum begins %v ago and has %v of blocks before it starts", block, cfg.l1Age(),
				made)
		}
	}
}

func TestValidateRejectsUnusableProtectionSettings(t *testing.T) {
	for want, change := range map[string]func(*Config){
		"require --rollup":                 func(c *Config) { c.Encrypted = true },
		"cannot be combined with --censor": func(c *Config) { c.Rollup, c.FairOrder, c.Censor = true, true, true },
		"front-run: cannot be combined":    func(c *Config) { c.FrontRun, c.Processes = true, true },
	} {
		cfg := DefaultConfig()
		change(&cfg)
		if err := cfg.Validate(); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
}

func TestValidateRejectsScenariosThatNeedOtherSets(t *testing.T) {
	for want, change := range map[string]func(*Config){
		"sample-sets: cannot be combined with --upgrade-from": func(c *Config) { c.UpgradeFrom = "old" },
		"both --churn and --amsterdam":                        func(c *Config) { c.Churn, c.Amsterdam = true, true },
	} {
		cfg := DefaultConfig()
		cfg.Processes = true
		if change(&cfg); cfg.Validate() != nil {
			t.Fatal(cfg.Validate())
		}
		if cfg.SampleSets = true; cfg.Validate() == nil || !strings.Contains(cfg.Validate().Error(), want) {
			t.Errorf("got %v, want an error with %q", cfg.Validate(), want)
		}
	}
}

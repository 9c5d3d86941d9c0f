package main

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/app/deployconfig"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
)

// The sample configuration only lacks the values that each deployer must choose.
func TestDeployExample(t *testing.T) {
	cfg, err := deployconfig.Load(filepath.Join("..", "..", "config-files", "deploy.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := cfg.AVS(new(deploy.Deployment)); err == nil || !strings.Contains(err.Error(), "proposer") ||
		!strings.Contains(err.Error(), "steward") || strings.Count(err.Error(), "\n") != 2 {
		t.Fatalf("the example: %v", err)
	}
	cfg.Proposer, cfg.Steward = common.Address{1}, common.Address{2}
	if want, err := cfg.AVS(new(deploy.Deployment)); err != nil || want.MinimumStake != 32e9 ||
		want.Share.Int64() != 1e17 || len(want.Redistributing) != 1 {
		t.Fatalf("%+v, %v", want, err)
	}
}

// deployExample returns the sample configuration, completed with the timelock's proposer, the AVS admin and the given
// strategy.
func deployExample(t *testing.T, strategy common.Address) string {
	t.Helper()
	example, err := os.ReadFile(filepath.Join("..", "..", "config-files", "deploy.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	zero := common.Address{}.Hex()
	return strings.NewReplacer(
		`proposer: "`+zero, `proposer: "`+common.Address{1}.Hex(),
		`steward: "`+zero, `steward: "`+common.Address{2}.Hex(),
		"0xbeaC0eeEeeeeEEeEeEEEEeeEEeEeeeEeeEEBEaC0", strategy.Hex(),
		"0x93c4b944D05dfe6df7645A86cd2206016c51564D", strategy.Hex(),
	).Replace(string(example))
}

// checkStrictSetting checks that the sample selects the strict light client, and that a file without the setting
// selects the plain one, with a warning.
func checkStrictSetting(s *shell, sample, account string) {
	s.t.Helper()
	for config, strict := range map[string]bool{sample: true,
		strings.Replace(sample, "strict_checkpoints: true", "", 1): false} {
		s.write("setting.yaml", config)
		out, notes, err := s.run("deploy --config @setting.yaml" + account)
		if err != nil || strings.Contains(out, "create StrictLightClient") != strict ||
			strings.Contains(notes, "Set strict_checkpoints") == strict {
			s.t.Errorf("strict is %t: %v\n%s%s", strict, err, notes, out)
		}
	}
}

// Starting from a chain that only has EigenLayer, the commands alone must deploy the AVS and start its light client.
// The timelock's delay must be longer than the period in which stake can still be slashed.
func TestDeployLeadsToAStartedLightClient(t *testing.T) {
	t.Parallel()
	s := newShell(t)
	s.must("keys new --kind ecdsa --keystore @eth.json --password-file @password")
	s.must("keys new --kind bls --keystore @bls.json --password-file @password")
	l1 := s.chainFor("eth.json")
	d, err := deploy.Load(s.path("deployment.json"))
	if err != nil {
		t.Fatal(err)
	}
	bare := deploy.Deployment{ChainID: d.ChainID, CoreAddresses: d.CoreAddresses, Strategies: d.Strategies,
		Token: d.Token}
	if err := bare.Save(s.path("deployment.json")); err != nil {
		t.Fatal(err)
	}
	config := deployExample(t, d.Strategies[0])
	s.write("deploy.yaml", config)
	s.write("hasty.yaml", strings.Replace(config, "delay: 0s", "delay: 10m", 1))

	account := " --rpc " + l1.HTTP() +
		" --deployment @deployment.json --ecdsa-keystore @eth.json --ecdsa-password-file @password"
	s.refused("deploy --config @hasty.yaml"+account, "exceed the slashable window of 1000 blocks")
	if out := s.must("deploy --config @deploy.yaml" + account); !strings.Contains(out, "create TimelockController") ||
		!strings.Contains(out, "Nothing was sent") {
		t.Fatalf("the plan: %s", out)
	}
	checkStrictSetting(s, config, account)
	if out := s.must("deploy --config @deploy.yaml --broadcast" + account); !strings.Contains(out,
		"Operators can register now") {
		t.Fatalf("deploy printed %s", out)
	}
	s.refused("deploy --config @deploy.yaml --broadcast"+account, "has an EspressoAVS already")
	s.refused("deploy start --min-total 32"+account, "register operators first")
	s.must("operator register --broadcast --bls-keystore @bls.json --bls-password-file @password --socket " +
		"/ip4/127.0.0.1/tcp/9470 --deposit 40" + account)
	s.refused("deploy start --min-total 41"+account, "wait for more stake")
	if out := s.must("deploy start --min-total 40" + account); !strings.Contains(out, "1 operators with 40 ETH") ||
		!strings.Contains(out, "Nothing was sent") {
		t.Fatalf("the start would: %s", out)
	}
	if out := s.must("deploy start --min-total 40 --broadcast" + account); !strings.Contains(out,
		"the chain has started") {
		t.Fatalf("start printed %s", out)
	}
	if out := s.must("deploy view" + account); !strings.Contains(out, "Nothing was sent") {
		t.Fatalf("the view would: %s", out)
	}
	out := s.must("deploy view --broadcast" + account)
	view, err := bindings.NewLightClientView(common.HexToAddress(strings.Fields(out)[1]), l1.Client())
	if err != nil {
		t.Fatal(err)
	}
	if final, err := view.FinalizedState(nil); err != nil || final.BlockHeight != 0 {
		t.Fatalf("%s: %+v, %v", out, final, err)
	}
}

func TestDeployAndTimelockWarnIfAWeightIsNotTheSharePrice(t *testing.T) {
	s, w, on := newTimelockShellWith(t, avstest.Options{Window: 1000})
	on += " --ecdsa-password-file @password --ecdsa-keystore @proposer.json"
	liquid := w.Deployment.Redistributing[0]
	const warning = "is worth 1.2500 LST, but has a weight of 1.0000 ETH. A deposit of 1 LST therefore weighs 0.8000"
	check := func(command string, want bool) {
		t.Helper()
		_, notes, err := s.run(command + on)
		if err != nil || strings.Contains(notes, warning) != want || strings.Contains(notes, "share price") != want {
			t.Errorf("%s: %v\n%s", command, err, notes)
		}
	}
	check("timelock propose --capacity 9 --weight 1 --update-strategy "+liquid.Hex(), true)
	check("timelock propose --weight 1.25 --update-strategy "+liquid.Hex(), false)

	bare := deploy.Deployment{ChainID: w.Deployment.ChainID, CoreAddresses: w.Deployment.CoreAddresses}
	if err := bare.Save(s.path("deployment.json")); err != nil {
		t.Fatal(err)
	}
	s.write("deploy.yaml", deployExample(t, liquid))
	check("deploy --config @deploy.yaml", true)
}

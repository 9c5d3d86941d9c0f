package main

import (
	"io"
	"math/big"
	"os"
	"os/signal"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/internal/app/devnet"
)

// The scenario itself fails unless each step has the promised effect on the chains. This test checks that all steps
// ran, that the right accounts gained and lost, and that each participant acted through processes of its own.
func TestDevnetMarketWithProcesses(t *testing.T) {
	if os.Getenv("MARKET_TEST") == "" {
		t.Skip("it takes minutes; run it with `make market-test`")
	}
	cfg := devnet.DefaultConfig()
	cfg.JSON, cfg.Market, cfg.Processes, cfg.For, cfg.DataDir = true, true, true, time.Second, t.TempDir()
	cfg.SampleSets = true
	out := &events{watch: func(e map[string]any) {
		if e["event"] != "summary" {
			t.Log(e)
		}
	}}
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt) // so that Ctrl-C also stops the child processes
	defer stop()
	if err := liveDevnet(ctx, cfg, out); err != nil {
		t.Fatal(err)
	}
	for _, step := range []string{"bundle", "fee", "summary", "sale", "failed_swap", "swap", "taken", "proposer_round",
		"contradiction", "withheld", "false_challenge", "balances", "proven"} {
		if !out.has(step) {
			t.Fatalf("the event %s is missing; skipped: %q", step, out.values("skipped", "reason"))
		}
	}
	checkMarketGains(t, out)
	checkMarketProcesses(t, out)
}

func checkMarketGains(t *testing.T, out *events) {
	t.Helper()
	ether := func(text any) *big.Rat {
		amount, ok := new(big.Rat).SetString(text.(string))
		if !ok {
			t.Fatalf("%q is not an amount", text)
		}
		return amount
	}
	gains, sum := map[string]*big.Rat{}, ether(out.last(t, "balances")["burned_eth"])
	for i, name := range out.values("balance", "name") {
		gains[name] = ether(out.values("balance", "gain_eth")[i])
		sum.Add(sum, gains[name])
	}
	if sum.Sign() != 0 {
		t.Errorf("the gains and the burned amount total %s ETH, want 0", sum.FloatString(18))
	}
	for name, sign := range map[string]int{"seller-1": 1, "seller-2": 1, "slasher": 1, "buyer": -1, "cheater": -1,
		"proposer": -1} {
		if gains[name].Sign() != sign {
			t.Errorf("%s gained %s ETH, want the sign %d", name, gains[name].FloatString(6), sign)
		}
	}
	for user, step := range map[string]string{"carol": "contradiction", "dave": "withheld"} {
		if cover := ether(out.last(t, step)["cover_eth"]); cover.Sign() <= 0 || gains[user].Cmp(cover) != 0 {
			t.Errorf("%s gained %s ETH, want the cover of %s", user, gains[user].FloatString(6), cover.FloatString(6))
		}
	}
	sale := out.last(t, "sale")
	if singles := ether(sale["single_bid_eth"]); ether(sale["price_eth"]).Cmp(singles.Add(singles, singles)) < 0 {
		t.Errorf("the bundle cost less than the two single bids: %v", sale)
	}
}

func checkMarketProcesses(t *testing.T, out *events) {
	t.Helper()
	for _, e := range out.all {
		if e["event"] == "command" && (e["pid"] == nil || e["pid"] == float64(os.Getpid())) {
			t.Errorf("a command ran in the devnet's process: %v", e)
		}
	}
	actors := append(out.values("command", "participant"), out.values("process", "program")...)
	for _, name := range strings.Fields(`seller-1 seller-2 buyer buyer-preconfer rival-1 rival-2 cheater proposer
		proposer-preconfer alice bob carol dave trader builder slasher rollup-4251 rollup-4252 rollup-4253`) {
		if !slices.Contains(actors, name) {
			t.Errorf("%s ran no process", name)
		}
	}
}

func TestDevnetCheatRejectsADeploymentWithRealStake(t *testing.T) {
	d, err := deploy.Load("../../config-files/deployments/devnet.json")
	if err != nil {
		t.Fatal(err)
	}
	d.ChainID = 1
	file := t.TempDir() + "/deployment.json"
	if err := d.Save(file); err != nil {
		t.Fatal(err)
	}
	err = thisProgram(nil).Command(t.Context(), io.Discard, "devnet", "cheat", "promise", "--round", "1",
		"--namespace", "1", "--transaction", "0x", "--deployment", file, "--url", "unused", "--rpc", "unused",
		"--ecdsa-keystore", "unused")
	if err == nil || !strings.Contains(err.Error(), "would cost a real bond") {
		t.Errorf("got %v, want an error about the real bond", err)
	}
}

func TestDevnetWalletRejectsFlagsThatDoNotMatch(t *testing.T) {
	for want, args := range map[string]string{
		"--transaction must be given once": "send-tie --rpc a --rpc b --transaction 0x01",
		"--payload must be given once":     "send-bundle --url a --namespace 1 --namespace 2 --payload 0x",
	} {
		err := thisProgram(nil).Command(t.Context(), io.Discard, strings.Fields("devnet wallet "+args)...)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", args, err, want)
		}
	}
}

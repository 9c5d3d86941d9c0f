package main

import (
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/internal/app/devnet"
)

// The scenario itself fails unless the reserved rollup is unaffected. This test checks that it paid, that the flood
// was strong enough to harm the other rollup, and that the participants were processes.
func TestDevnetFloodOnlyHarmsTheRollupWithoutAReservation(t *testing.T) {
	if os.Getenv("FLOOD_TEST") == "" {
		t.Skip("it takes over a minute; run it with `make flood-test`")
	}
	cfg, end := devnet.DefaultConfig(), make(chan time.Time, 1)
	cfg.JSON, cfg.Flood, cfg.Processes, cfg.DataDir, cfg.End = true, true, true, t.TempDir(), end
	results, done := make(chan map[string]any, 2), make(chan error, 1)
	out := &events{watch: func(e map[string]any) {
		if e["event"] == "flooded_rollup" {
			t.Log(e)
			results <- e
		}
	}}
	ctx, stop := signal.NotifyContext(t.Context(), os.Interrupt) // so that Ctrl-C also stops the child processes
	defer stop()
	go func() {
		done <- devnet.Run(ctx, cfg, thisProgram(out))
		close(results)
	}()
	reserved, free := <-results, <-results
	if free != nil {
		checkSubmitPaysOnce(t, cfg.DataDir, out.values("endpoint", "api")[2])
	}
	end <- time.Now()
	if err := <-done; err != nil {
		t.Fatal(err)
	}
	if reserved["paid_gwei"] == 0.0 || free["accepted"] == free["submitted"] {
		t.Errorf("got %v and %v", reserved, free)
	}
	flood, proven := out.last(t, "flood"), out.last(t, "proven")
	if t.Log(flood, out.last(t, "verified"), proven); proven["transactions"] != flood["accepted"] {
		t.Error("the final verification did not cover the flood")
	}
	if !slices.Contains(out.values("process", "program"), "rollup-reserved") || out.last(t, "command")["pid"] == nil {
		t.Error("a participant did not run as a process")
	}
}

// checkSubmitPaysOnce uses the rollup team's deposit at an operator from which its node does not buy.
func checkSubmitPaysOnce(t *testing.T, dir, seller string) {
	file := filepath.Join(dir, "reservation.yaml")
	os.WriteFile(file, fmt.Appendf(nil, `{deployment: deployment.json, reservation: {operators: [%q], kb_per_second: 1,
  keystore: rollup-reserved/account.json, password_file: rollup-reserved/account.password,
  max_price_per_mb_gwei: 1000, limit_gwei: 10000}}`, seller), 0o600)
	for i, step := range [][2]string{
		{"--dry-run", "of which 600 gwei would be due"},
		{"--wait=1m", "signed vouchers for 600 gwei"},
		{"--wait=1m", "height"},
		{"--dry-run", "of which 0 gwei would be due"},
	} {
		text, code := runWords(t, "client", "submit", "--reservation", file, "--namespace", "9000", "--text",
			fmt.Sprint(i), step[0])
		if code != 0 || !strings.Contains(text, step[1]) || strings.Contains(text, "without the reservation") ||
			strings.Contains(text, "signed") != (i == 1) {
			t.Errorf("step %d exited with %d, and should print %q:\n%s", i, code, step[1], text)
		}
	}
}

func TestDevnetFloodRejectsAnythingButItsOwnLocalNetwork(t *testing.T) {
	f := newClientFixture(t)
	d, err := deploy.Load("../../config-files/deployments/devnet.json")
	if err != nil {
		t.Fatal(err)
	}
	os.Mkdir(filepath.Join(f.dir, "operator-0"), 0o700)
	expect := func(listen, want string) {
		f.write("deployment.json", d)
		f.write("operator-0/operator.yaml", map[string]any{"data_dir": "data", "deployment": "../deployment.json",
			"l1_rpc": []string{f.url}, "api": map[string]any{"listen": listen},
			"key": map[string]any{"keystore": "key", "password_file": "password"}})
		if _, err := devnet.Flood(t.Context(), f.dir, 0); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	address := strings.TrimPrefix(f.url, "http://")
	expect(address, "belongs to another network")
	expect(strings.Replace(address, "127.0.0.1", "0.0.0.0", 1), "loopback")
	d.ChainID++
	expect(address, "not the directory of a devnet")
}

package main

import (
	"bytes"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/app/devnet"
)

// Every service runs in its own process. The devnet deposits and withdraws, kills all operators, forces a transaction
// through Ethereum, and restarts the operators. It stops the aggregator, so that the rollup node must post the finality
// proofs to L1 itself. Finally, it kills and restarts the rollup node, and compares its blocks with those of a new
// node.
func TestRollupNodesAgreeAfterOutagesAndARestart(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	sent, done := rollupTransfer{}, make(chan error, 1)
	out := &events{watch: func(e map[string]any) {
		if e["event"] != "rollup" {
			return
		}
		go func() {
			var output bytes.Buffer
			app := newApp()
			app.Writer = &output
			key := filepath.Join(dir, "keys", "builder")
			err := app.RunContext(t.Context(), []string{"espresso", "rollup", "send", "--rpc", e["rpc"].(string),
				"--ecdsa-keystore", key + ".json", "--ecdsa-password-file", key + ".password", "--broadcast", "--json",
				"--to", "0x1111111111111111111111111111111111111111", "--amount", "0.5"})
			if err == nil {
				err = json.Unmarshal(output.Bytes(), &sent)
			}
			done <- err
		}()
	}}
	runDevnet(t, out, func(c *devnet.Config) {
		c.Processes, c.Rollup, c.Halt, c.For, c.DataDir = true, true, true, 8*time.Second, dir
		c.BlockTime = time.Second // with faster blocks, Ethereum's clock would run ahead of the sequencer's
	})
	if err := <-done; err != nil || !sent.Sent || sent.Block == 0 {
		t.Errorf("the transfer: %+v, %v", sent, err)
	}
	out.last(t, "test_account")
	out.last(t, "bridge")
	out.last(t, "outlasted")
	out.last(t, "spoken_for")
	if proven := out.last(t, "rollup_proven"); proven["blocks"].(float64) < 5 {
		t.Errorf("too few blocks were compared: %v", proven)
	}
}

// Two linked (partner) rollups run on operators that censor one account. ETH must move between the rollups within one
// block, and the censored account's transaction must be executed when it is submitted through Ethereum. At the end, a
// new node must derive the same blocks.
func TestRollupMovesETHToPartnerAndResistsCensorship(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	done, end := make(chan error, 1), make(chan time.Time, 1)
	results := map[string]crossingResult{}
	out := &events{watch: func(e map[string]any) {
		if e["event"] == "rollup" {
			go func() {
				done <- runCrossings(t, dir, e["rpc"].(string), results)
				end <- time.Now()
			}()
		}
	}}
	runDevnet(t, out, func(c *devnet.Config) {
		c.Rollup, c.Partner, c.Censor, c.End, c.DataDir, c.BlockTime = true, true, true, end, dir, time.Second
	})
	if err := <-done; err != nil {
		t.Error(err)
	}
	t.Logf("%+v", results)
	for _, event := range []string{"moved", "uncensored", "rollup_proven"} {
		t.Log(out.last(t, event))
	}
}

// runCrossings runs each bridge command as a user would, and stores the results in results.
func runCrossings(t *testing.T, dir, rpc string, results map[string]crossingResult) error {
	deployed, err := os.ReadFile(filepath.Join(dir, "rollup", "rollup.yaml"))
	if err != nil {
		return err
	}
	_, l1, _ := strings.Cut(string(deployed), "l1_rpc:")
	l1 = strings.Trim(strings.Fields(l1)[1], `"'`)
	key := filepath.Join(dir, "keys", "builder")
	for _, command := range []string{"deposit --amount 2",
		"force --amount 0.25 --to 0x1111111111111111111111111111111111111111",
		"move --amount 0.5 --to-chain 4243", "withdraw --amount 1"} {
		var output bytes.Buffer
		app := newApp()
		app.Writer, app.ErrWriter = &output, io.Discard
		name, _, _ := strings.Cut(command, " ")
		args := append([]string{"espresso", "rollup"}, strings.Fields(command)...)
		args = append(args, "--rpc", rpc, "--l1-rpc", l1, "--ecdsa-keystore", key+".json", "--ecdsa-password-file",
			key+".password", "--broadcast", "--json")
		if err := app.RunContext(t.Context(), args); err != nil {
			return fmt.Errorf("%s: %w", command, err)
		}
		var result crossingResult
		if err := json.Unmarshal(output.Bytes(), &result); err != nil || !result.Sent || len(result.Steps) == 0 {
			return fmt.Errorf("%s printed %s: %w", command, output.String(), err)
		}
		results[name] = result
	}
	return nil
}

func TestRollupSendNamesTheInvalidFlag(t *testing.T) {
	for flags, want := range map[string]string{
		"--to 0x12 --amount 1": "--to",
		"--to 0x1111111111111111111111111111111111111111 --amount much": "--amount",
		"--to 0x1111111111111111111111111111111111111111 --amount 1":    "--ecdsa-keystore",
	} {
		args := append([]string{"espresso", "rollup", "send"}, strings.Fields(flags)...)
		err := newApp().RunContext(t.Context(), args)
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: %v does not name %s", flags, err, want)
		}
	}
}

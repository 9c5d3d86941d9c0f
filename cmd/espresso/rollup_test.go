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

// Four operators, a rollup on them, and every program a process. The devnet moves ether in and out, kills all
// operators, forces a transaction through Ethereum, and starts them again. It ends the aggregator, whose work the
// rollup's node takes over. Then it kills the rollup's node with SIGKILL, starts it again, and lets another node derive
// the same blocks from nothing. The transfer is that of docs/rollups.md.
func TestARollupsNodesAgreeAfterAKillAndFromNothing(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	sent, done := rollupTransfer{}, make(chan error, 1)
	out := &events{watch: func(e map[string]any) {
		if e["event"] != "rollup" {
			return
		}
		go func() {
			var said bytes.Buffer
			app := newApp()
			app.Writer = &said
			key := filepath.Join(dir, "keys", "builder")
			err := app.RunContext(t.Context(), []string{"espresso", "rollup", "send", "--rpc", e["rpc"].(string),
				"--ecdsa-keystore", key + ".json", "--ecdsa-password-file", key + ".password", "--broadcast", "--json",
				"--to", "0x1111111111111111111111111111111111111111", "--amount", "0.5"})
			if err == nil {
				err = json.Unmarshal(said.Bytes(), &sent)
			}
			done <- err
		}()
	}}
	cfg := testDevnet(func(c *devnet.Config) {
		c.Processes, c.Rollup, c.Halt, c.For, c.DataDir = true, true, true, 8*time.Second, dir
		c.BlockTime = time.Second // more blocks than seconds, and Ethereum's clock runs ahead of the sequencer's
	})
	if err := liveDevnet(t.Context(), cfg, out); err != nil {
		t.Fatal(err)
	}
	if err := <-done; err != nil || !sent.Sent || sent.Block == 0 {
		t.Errorf("the transfer: %+v, %v", sent, err)
	}
	out.last(t, "bridge")
	out.last(t, "outlasted")
	out.last(t, "spoken_for")
	if proven := out.last(t, "rollup_proven"); proven["blocks"].(float64) < 5 {
		t.Errorf("too little was compared: %v", proven)
	}
}

// Two rollups on one sequencer, whose operators leave out an account of the first: ether moves between the two within a
// block, and the account gets in through Ethereum. The commands are those of docs/rollups.md. In the end another node
// derives the same from nothing.
func TestRollupsMoveEtherAndOutlastCensors(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	done, end := make(chan error, 1), make(chan time.Time, 1)
	said := map[string]crossingResult{}
	out := &events{watch: func(e map[string]any) {
		if e["event"] == "rollup" {
			go func() {
				done <- runCrossings(t, dir, e["rpc"].(string), said)
				end <- time.Now()
			}()
		}
	}}
	cfg := testDevnet(func(c *devnet.Config) {
		c.Rollup, c.Partner, c.Censor, c.End, c.DataDir, c.BlockTime = true, true, true, end, dir, time.Second
	})
	if err := liveDevnet(t.Context(), cfg, out); err != nil {
		t.Fatal(err)
	}
	if err := <-done; err != nil {
		t.Error(err)
	}
	t.Logf("%+v", said)
	for _, event := range []string{"moved", "uncensored", "rollup_proven"} {
		t.Log(out.last(t, event))
	}
}

// runCrossings runs the commands that move ether, as a user does.
func runCrossings(t *testing.T, dir, rpc string, said map[string]crossingResult) error {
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
		var answer bytes.Buffer
		app := newApp()
		app.Writer, app.ErrWriter = &answer, io.Discard
		name, _, _ := strings.Cut(command, " ")
		args := append([]string{"espresso", "rollup"}, strings.Fields(command)...)
		args = append(args, "--rpc", rpc, "--l1-rpc", l1, "--ecdsa-keystore", key+".json", "--ecdsa-password-file",
			key+".password", "--broadcast", "--json")
		if err := app.RunContext(t.Context(), args); err != nil {
			return fmt.Errorf("%s: %w", command, err)
		}
		var result crossingResult
		if err := json.Unmarshal(answer.Bytes(), &result); err != nil || !result.Sent || len(result.Steps) == 0 {
			return fmt.Errorf("%s said %s: %w", command, answer.String(), err)
		}
		said[name] = result
	}
	return nil
}

func TestATransferOnTheRollupNamesWhatIsWrong(t *testing.T) {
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

package main

import (
	"fmt"
	"path/filepath"
	"runtime/debug"
	"slices"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
)

// The size of the large devnet with hubs.
const (
	largeOperators = 32
	largeEpochs    = 4 // whole epochs with hubs
	largeEpoch     = types.MinEpochBlocks
)

// The 16 leaves have no listener, and receive half of the load. The last one signs twice in an epoch with hubs.
// HUBS_SEED selects the accounts. Keys and timing differ in every run.
func TestDevnetWithHubsRuns32OperatorsAndSlashesALeaf(t *testing.T) {
	testsize.FullOnly(t)
	seed := testsize.Of(t, "HUBS_SEED", 1, 1)
	t.Log("HUBS_SEED is", seed)
	if groups := committee.GroupCount(largeOperators); groups != 4 {
		t.Fatalf("the operators form %d groups", groups)
	}
	defer debug.SetGCPercent(debug.SetGCPercent(400)) // Match the production setting in internal/app/daemon.
	end, dir := make(chan time.Time), t.TempDir()
	cfg := testDevnet(func(c *devnet.Config) {
		c.Hubs, c.DoubleSign, c.SampleSets, c.Operators, c.Load = true, true, false, largeOperators, 8
		c.Seed, c.DataDir, c.End = fmt.Sprint("hubs ", seed), dir, end
		// The network is slow, because all nodes and their Ethereum share one machine.
		c.Epoch, c.Interval, c.Timeout = largeEpoch, 1500*time.Millisecond, 8*time.Second
		c.BlockTime, c.EveryT = 8*time.Second, 16*time.Second
	})
	d := runAlongside(t, dir, func(out *events) error {
		out.watch = func(e map[string]any) {
			switch e["event"] {
			case "roles":
				t.Logf("%.0f ms: epoch %v, most peers %v", e["at_ms"], e["epoch"], e["most_peers"])
			case "first_block", "hubs", "double_sign", "slashed", "proven", "hubs_proven":
				t.Log(e)
			}
		}
		return liveDevnet(t.Context(), cfg, out)
	})
	d.await("hubs")
	first := types.Epoch(d.last(t, "hubs")["epoch"].(float64))
	d.until("the last epoch", time.Second, func() bool {
		return d.last(t, "roles")["epoch"].(float64) >= float64(first+largeEpochs)
	})
	d.await("slashed")
	checkSlashedLeaf(d, first)
	checkLeavesEarn(d, checkHubBlocks(d, first))
	close(end)
	if <-d.ended; d.err != nil {
		t.Fatal(d.err)
	}

	if got := checkHubsDevnet(t, d.events, dir, largeOperators); got < largeEpochs {
		t.Errorf("all nodes reported their roles in only %d epochs with hubs", got)
	}
	if got := d.last(t, "proven"); got["refused"] != 0.0 || got["resubmitted"] != 0.0 {
		t.Errorf("transactions were rejected or lost: %v", got)
	}
	if got := d.last(t, "hubs_proven"); got["epochs"].(float64) < largeEpochs {
		t.Errorf("too few epochs have a checkpoint: %v", got)
	}
}

// checkSlashedLeaf checks that the slashed operator is a leaf, that it signed twice in an epoch with hubs, and that the
// evidence has reached it.
func checkSlashedLeaf(d *runningDevnet, first types.Epoch) {
	t, leaf := d.t, d.nodesBetween(largeOperators-1, largeOperators)
	status, err := leaf.Status(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	slashed := d.last(t, "slashed")
	if part := slashed["part"].(float64); part < 0.099 || part > 0.101 || status.Role != "leaf" ||
		slashed["operator"] != status.Operator.String() {
		t.Errorf("%s is a %s, and the slash is %v", status.Operator, status.Role, slashed)
	}
	var cases []schema.Evidence
	if err := leaf.Get(t.Context(), "/v0/evidence", &cases); err != nil || len(cases) == 0 {
		t.Fatalf("the leaf has no evidence: %v", err)
	}
	for _, c := range cases {
		if c.Operator != status.Operator || c.Slot.Epoch < first {
			t.Errorf("unexpected evidence against %s in slot %+v", c.Operator, c.Slot)
		}
	}
}

// checkHubBlocks checks that the epochs from first on have hubs, and that each has ordered transactions. It returns
// their blocks.
func checkHubBlocks(d *runningDevnet, first types.Epoch) (all []schema.BlockSummary) {
	t, archive := d.t, d.nodesBetween(0, 1)
	params := types.Params{EpochBlocks: largeEpoch}
	var total uint64
	for e := first; e < first+largeEpochs; e++ {
		var blocks []schema.BlockSummary
		var header *schema.Header
		d.until("an epoch's blocks", time.Second, func() bool {
			var err error
			header, err = archive.Header(t.Context(), params.Last(e))
			return err == nil && archive.Get(t.Context(),
				fmt.Sprintf("/v0/explorer/blocks/%d/%d", params.First(e), params.Last(e)+1), &blocks) == nil
		})
		var txs uint64
		for _, b := range blocks {
			txs += b.Transactions
		}
		if words := header.Words(); !words.WithHubs() || txs == 0 || len(blocks) != largeEpoch {
			t.Fatalf("epoch %d has %d blocks and %d transactions, and ends with %+v", e, len(blocks), txs, words)
		}
		t.Logf("epoch %d has %d transactions, and ends in view %d", e, txs, blocks[largeEpoch-1].View)
		all, total = append(all, blocks...), total+txs
	}
	// The load goes to each operator in turn.
	if total < 2*largeOperators {
		t.Errorf("the epochs with hubs have only %d transactions", total)
	}
	var gaps []uint64
	for i := range all[1:] {
		gaps = append(gaps, all[i+1].Timestamp-all[i].Timestamp)
	}
	slices.Sort(gaps)
	t.Logf("%d transactions; the median time between blocks is %d ms, and the longest is %d ms", total,
		gaps[len(gaps)/2], gaps[len(gaps)-1])
	return all
}

// checkLeavesEarn measures the participation in the blocks as `espresso admin rewards` does. It checks that each leaf
// would get at least 90% of the reward for signing all of them.
func checkLeavesEarn(d *runningDevnet, blocks []schema.BlockSummary) {
	t, s, nodes := d.t, newShell(d.t), d.nodesBetween(0, largeOperators)
	deployment := filepath.Join(d.dir, "deployment.json")
	s.write("table.json", s.must("client table --rpc "+d.rpc()+" --deployment "+deployment))
	verifier, err := client.TrustFile(s.path("table.json"))
	if err != nil {
		t.Fatal(err)
	}
	// The last blocks are left out, because their full certificates may still be collected.
	blocks = blocks[:len(blocks)-largeEpoch/2]
	from, to := time.UnixMilli(int64(blocks[0].Timestamp)), time.UnixMilli(int64(blocks[len(blocks)-1].Timestamp))
	p, err := nodes.Participation(t.Context(), verifier, from, to, len(blocks))
	if err != nil {
		t.Fatal(err)
	}
	least := 1.0
	for i := largeOperators / 2; i < largeOperators-1; i++ { // The last leaf's weight changes with its slash.
		status, err := d.nodesBetween(i, i+1).Status(t.Context())
		if err != nil {
			t.Fatal(err)
		}
		least = min(least, float64(p.Signed[status.Operator])/float64(p.Blocks)/(float64(100+5*i)*1e9))
	}
	t.Logf("%d of %d blocks have a full certificate; each leaf earns at least %.0f%% of its full reward", p.Full,
		p.Blocks, 100*least)
	if least < 0.9 {
		t.Error("a leaf earns too little")
	}
}

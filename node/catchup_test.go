package node_test

import (
	"context"
	"encoding/json"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"runtime/debug"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/daemon"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/node/postgres"
	"github.com/espresso-avs/espresso/node/postgres/pgtest"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

// runAsNode is an environment variable with the path of a configuration file. If it is set, the test binary runs as a
// node, which a test can kill.
const runAsNode = "TEST_RUN_AS_NODE"

func TestMain(m *testing.M) {
	if config := os.Getenv(runAsNode); config != "" {
		err := daemon.Node(context.Background(), config, func(error) { os.Exit(3) })
		_, _ = fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
	os.Exit(m.Run())
}

// The node syncs into an empty PostgreSQL database while the chain grows. Run this with NODE_BLOCKS=10000 to reproduce
// the measurement in docs/internals/performance.md.
func TestANodeKilledTwiceCatchesUpAndServes(t *testing.T) {
	testsize.Slow(t)
	count := int(testsize.Of(t, "NODE_BLOCKS", 600, 100))
	database := pgtest.Start(t).New(t)
	c := apitest.NewChain(t, 1, 5, 5, 5, 5)
	c.Epochs = types.Params{EpochBlocks: 600}
	extend := func(c *apitest.Chain) {
		h := len(c.Blocks)
		c.Append(tx(7, fmt.Sprintf("%-200d", h)), tx(42, fmt.Sprintf("%-200d", h)), tx(42, fmt.Sprintf("%-300d", h)))
	}
	for range count {
		extend(c)
	}
	// Collect garbage less often, so that scanning the in-memory chain does not slow down the node.
	defer debug.SetGCPercent(debug.SetGCPercent(800))
	op := apitest.NewNode(c, mempool.DefaultLimits())
	config, url := processConfig(t, c, serve(t, op))
	began := time.Now()
	for _, part := range []int{count / 4, count / 2} {
		process := startProcess(t, config, database)
		await(t, url, types.Height(part))
		_ = process.Process.Kill()
		_ = process.Wait()
	}
	startProcess(t, config, database)
	nodes := await(t, url, types.Height(count-1))
	t.Logf("%d blocks kept after %s, two kills among them", count, time.Since(began).Round(time.Millisecond))
	v := client.NewFollower(client.NewChain(c.Domain, c.Epochs, c.Table(0)))
	for _, h := range []types.Height{1, types.Height(count / 4), types.Height(count / 2), types.Height(count - 1)} {
		if got, err := nodes.Verified(t.Context(), v, h, 42); err != nil || len(got.Transactions) != 2 {
			t.Fatalf("height %d: %+v, %v", h, got, err)
		}
	}
	ctx, stop := context.WithCancel(t.Context())
	var growing sync.WaitGroup
	growing.Go(func() {
		for tick := time.Tick(250 * time.Millisecond); ctx.Err() == nil; <-tick {
			op.Do(extend)
		}
	})
	last := time.Duration(count) * 2 * time.Millisecond
	load(t, url, count, 200, last, func(h int) string {
		return fmt.Sprintf("/v0/availability/header/%d", h)
	}, func(h int) string {
		return fmt.Sprintf("/v0/availability/block/%d", h)
	}, func(h int) string {
		return fmt.Sprintf("/v0/availability/block/%d/namespace/42", h)
	}, func(h int) string {
		return "/v0/availability/transaction/hash/" + schema.TxHash(tx(7, fmt.Sprintf("%-200d", h)).Hash()).String()
	})
	load(t, url, count, 20, last/4, func(h int) string {
		return fmt.Sprintf("/v1/availability/block/%d/%d/namespace/42", h, min(h+10, count))
	})
	stop()
	growing.Wait()
}

// processConfig writes the files of a node that follows an operator.
func processConfig(t *testing.T, c *apitest.Chain, operator string) (config, url string) {
	t.Helper()
	dir := t.TempDir()
	table, err := json.Marshal(schema.NewStakeTable(c.Domain, c.Epochs, c.Table(0)))
	if err != nil {
		t.Fatal(err)
	}
	address := freeAddress(t)
	text := fmt.Sprintf("data_dir: data\nstake_table: table.json\noperators: [%q]\npostgres: {enabled: true}\n"+
		"api: {listen: %q, burst: 100000, rate_per_second: 100000}\nlog_level: warn\n", operator, address)
	config = filepath.Join(dir, "node.yaml")
	for path, content := range map[string][]byte{config: []byte(text), filepath.Join(dir, "table.json"): table} {
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return config, "http://" + address
}

func startProcess(t *testing.T, config, database string) *exec.Cmd {
	t.Helper()
	cmd := exec.Command(os.Args[0])
	cmd.Env = append(os.Environ(), runAsNode+"="+config, postgres.EnvURL+"="+database)
	cmd.Stderr = os.Stderr
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	})
	return cmd
}

// load sends the given requests in turn, at a fixed rate and for random heights. It logs the latencies, measured from
// when each request was due.
func load(t *testing.T, url string, count, perSecond int, last time.Duration, questions ...func(h int) string) {
	t.Helper()
	client := &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 64}}
	defer client.CloseIdleConnections()
	took := make([]time.Duration, int(last.Seconds()*float64(perSecond)))
	var all sync.WaitGroup
	began := time.Now()
	for i := range took {
		path := questions[i%len(questions)](1 + rand.IntN(count-1))
		due := began.Add(time.Duration(i) * time.Second / time.Duration(perSecond))
		<-time.After(time.Until(due))
		all.Go(func() {
			response, err := client.Get(url + path)
			if err != nil {
				t.Error(err)
				return
			}
			defer response.Body.Close()
			if _, err := io.Copy(io.Discard, response.Body); err != nil || response.StatusCode != http.StatusOK {
				t.Errorf("%s: %s, %v", path, response.Status, err)
			}
			took[i] = time.Since(due)
		})
	}
	all.Wait()
	slices.Sort(took)
	if n := len(took); n > 0 {
		t.Logf("%d answers at %d a second: p50 %s, p99 %s, slowest %s", n, perSecond, took[n/2], took[n*99/100],
			took[n-1])
	}
}

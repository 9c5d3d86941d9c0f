//go:build unix

package launchtest

import (
	"fmt"
	"math/big"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/rpc"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
	"github.com/espresso-avs/espresso/rollup"
)

// TestRollupGuide follows docs/rollups/rollups.md. The guide starts the network itself, so the test only chooses the
// ports and checks the results.
func TestRollupGuide(t *testing.T) {
	if os.Getenv("ROLLUP_TEST") == "" {
		t.Skip("takes several minutes: run `make rollup-test`")
	}
	bin, dir, port := buildBinary(t), t.TempDir(), freePorts(t)
	defer showLogs(t, dir)
	sh := startShell(t, dir, []string{"PATH=" + bin + string(os.PathListSeparator) + os.Getenv("PATH"),
		"HOME=" + t.TempDir(), "XDG_STATE_HOME=", fmt.Sprint("L1_PORT=", port), fmt.Sprint("API_PORT=", port+1),
		fmt.Sprint("RPC_PORT=", port+10)})
	checked := false
	runSteps(t, sh, readGuide(t, "rollups/rollups.md"), func(note string) {
		if note != "check the results" {
			t.Fatalf("unknown test comment in the guide: %q", note)
		}
		checkBridge(t, dir, dial(t, fmt.Sprint("127.0.0.1:", port)))
		checkNodesAgree(t, dir, "rollup", "attester5", "from-state", "from-archive")
		checked = true
	})
	if !checked {
		t.Error("the guide does not ask for the results to be checked")
	}
}

// checkBridge reads the results from Ethereum, so that they do not depend on what the commands printed.
func checkBridge(t *testing.T, dir string, l1 *ethclient.Client) {
	genesis, err := rollup.LoadGenesis(filepath.Join(dir, "rollup", "genesis.json"))
	must(t, err)
	bridge, err := bindings.NewRollupBridgeCaller(genesis.Terms.Contract, l1)
	must(t, err)
	attesters, err := bridge.Attesters(nil)
	must(t, err)
	for i, want := range []bool{false, false, true, true, true, true} {
		info, err := keystore.Inspect(filepath.Join(dir, "net", fmt.Sprint("operator-", i), "account.json"))
		must(t, err)
		if got := slices.Contains(attesters, common.HexToAddress(info.Public)); got != want {
			t.Errorf("operator %d is an attester: %t, want %t", i, got, want)
		}
	}
	for id := range int64(2) {
		if paid, err := bridge.Withdrawn(nil, big.NewInt(id)); err != nil || !paid {
			t.Errorf("withdrawal %d was not paid: %v", id, err)
		}
	}
	// The guide deposits 3 ETH, and withdraws 1 ETH and 0.5 ETH.
	balance, err := l1.BalanceAt(t.Context(), genesis.Terms.Contract, nil)
	if err != nil || balance.Cmp(big.NewInt(1.5e18)) != 0 {
		t.Errorf("the bridge holds %v wei, want 1.5 ETH: %v", balance, err)
	}
}

// checkNodesAgree waits until every node has the first node's finalized block, and compares its hash.
func checkNodesAgree(t *testing.T, dir string, names ...string) {
	var nodes []*ethclient.Client
	for _, name := range names {
		cfg, err := rollup.LoadConfig(filepath.Join(dir, name, "rollup.yaml"))
		must(t, err)
		nodes = append(nodes, dial(t, cfg.Listen))
	}
	want, err := nodes[0].HeaderByNumber(t.Context(), big.NewInt(int64(rpc.FinalizedBlockNumber)))
	must(t, err)
	for i, node := range nodes {
		avstest.Until(t, func() bool {
			head, err := node.BlockNumber(t.Context())
			return err == nil && head >= want.Number.Uint64()
		})
		got, err := node.HeaderByNumber(t.Context(), want.Number)
		must(t, err)
		if got.Hash() != want.Hash() {
			t.Errorf("block %d is %s on %s, and %s on %s", want.Number, got.Hash(), names[i], want.Hash(), names[0])
		}
	}
}

func dial(t *testing.T, address string) *ethclient.Client {
	t.Helper()
	client, err := ethclient.DialContext(t.Context(), "http://"+address)
	must(t, err)
	t.Cleanup(client.Close)
	return client
}

package api_test

import (
	"context"
	"math/big"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/crypto"
	"github.com/ethereum/go-ethereum/rlp"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/api/apitest"
)

const browserMarkup = `<img src=x onerror="document.title='it ran'"><b id=bold>`

// renderPage opens a URL in a browser that cannot reach any other host, and returns the resulting DOM without the
// script and the style. It fails the test if the browser parsed browserMarkup.
func renderPage(t *testing.T, url string) string {
	t.Helper()
	testsize.Slow(t)
	browser := testsize.Tool(t, "chromium")
	args := []string{
		"--headless", "--disable-gpu", "--disable-quic", "--no-first-run", "--disable-background-networking",
		"--disable-component-update", "--disable-sync", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1",
		"--user-data-dir=" + t.TempDir(), "--virtual-time-budget=8000", "--force-prefers-reduced-motion", "--dump-dom",
	}
	if os.Geteuid() == 0 {
		args = append(args, "--no-sandbox") // Chromium does not start as root with its sandbox
	}
	ctx, stop := context.WithTimeout(t.Context(), 4*time.Minute)
	defer stop()
	page, err := exec.CommandContext(ctx, browser, append(args, url)...).Output()
	if err != nil {
		t.Fatalf("%s: %v", browser, err)
	}
	dom := regexp.MustCompile(`(?s)<script.*</script>|<style>.*</style>`).ReplaceAllString(string(page), "")
	for _, bad := range []string{"<img", "<b id", "<title>it ran", "NaN", "undefined"} {
		if i := strings.Index(dom, bad); i >= 0 {
			t.Errorf("the page contains %q after: %s", bad, dom[max(0, i-300):i])
		}
	}
	return dom
}

// rollupBatch returns a rollup batch with a transfer of 1.5 ETH, and the transfer's hash and sender.
func rollupBatch(t *testing.T) (batch, hash, sender string) {
	t.Helper()
	key, err := crypto.HexToECDSA(strings.Repeat("11", 32))
	if err != nil {
		t.Fatal(err)
	}
	transfer := gethtypes.MustSignNewTx(key, gethtypes.LatestSignerForChainID(big.NewInt(4242)),
		&gethtypes.DynamicFeeTx{To: &common.Address{7}, Value: big.NewInt(15e17)})
	raw, err := transfer.MarshalBinary()
	if err != nil {
		t.Fatal(err)
	}
	encoded, err := rlp.EncodeToBytes([]any{uint64(1), [][]byte{[]byte(browserMarkup), raw}})
	if err != nil {
		t.Fatal(err)
	}
	return "\x00" + string(encoded), transfer.Hash().Hex(), strings.ToLower(crypto.PubkeyToAddress(key.PublicKey).Hex())
}

func TestExplorerInBrowser(t *testing.T) {
	data, ethereumHash, sender := rollupBatch(t)
	w, text, batch := start(t, limits()), tx(42, browserMarkup), tx(4242, data)
	batchHash, checkpointTx := schema.TxHash(batch.Hash()).String(), types.Hash{0xcc}
	w.node.Do(func(c *apitest.Chain) {
		c.Append(text, batch) // block 5
		c.Append()
		c.Append()
		w.node.State.Name, w.node.State.Operator, w.node.State.Member = browserMarkup, types.Address{}, false
		w.node.State.LatencyP50, w.node.State.LatencyP99 = 0, 0 // like a full node
		w.node.OnL1.Checkpoints = []schema.L1Checkpoint{
			{Height: 2, L1Block: 70, Tx: types.Hash{0xaa}}, {Height: 6, L1Block: 77, Tx: checkpointTx},
		}
	})
	for _, view := range []struct {
		name, path string
		want       []string
	}{
		{"text payload", "tx/" + schema.TxHash(text.Hash()).String(), []string{"<bdi>&lt;img src=x onerror="}},
		{"Ethereum hash", "tx/" + ethereumHash, []string{
			sender, "1.5 ETH", batchHash, `href="#/block/5"`, "in Ethereum block 77", checkpointTx.String(), ">4242<",
		}},
		{"batch", "tx/" + batchHash, []string{
			"Batch of 2 rollup transactions", `href="#/tx/` + ethereumHash + `/5"`, "1 entry on this page could not",
		}},
		{"overview of a full node", "", []string{
			"full node", "Batch of 2 rollup transactions", `href="#/block/5"`, checkpointTx.String(), ">4242<",
		}},
	} {
		t.Run(view.name, func(t *testing.T) {
			dom := renderPage(t, w.base+"/#/"+view.path)
			for _, want := range view.want {
				if !strings.Contains(dom, want) {
					t.Errorf("the page does not contain %q:\n%s", want, dom)
				}
			}
		})
	}
}

func TestExplorerInBrowserPaginatesOperators(t *testing.T) {
	testsize.Slow(t)
	chain := apitest.NewChain(t, 1, slices.Repeat([]types.Weight{5}, 300)...)
	for range 3 {
		chain.Append()
	}
	w := start(t, limits(), func(api.Node) api.Node { return apitest.NewNode(chain, mempool.Limits{}) })
	last := chain.Committee.Operator(299).String()
	for _, path := range []string{"operators", "block/1"} {
		dom := renderPage(t, w.base+"/#/"+path)
		if !strings.Contains(dom, "1 to 250 of 300") || strings.Contains(dom, last) {
			t.Errorf("%s does not show the first page only:\n%.3000s", path, dom)
		}
	}
	if dom := renderPage(t, w.base+"/#/operator/"+last); !strings.Contains(dom, "0 of the last 1 block") {
		t.Errorf("the totals of an operator on the second page are missing:\n%s", dom)
	}
}

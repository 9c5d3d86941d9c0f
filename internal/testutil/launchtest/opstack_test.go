//go:build unix

package launchtest

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"math/big"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"testing"

	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"
	"github.com/ethereum/go-ethereum/rpc"
)

// The guide's accounts, and the start of the calldata that holds a commitment of the alt-DA server.
var (
	opInbox          = common.HexToAddress("0xff00000000000000000000000000000000000901")
	opRecipient      = common.HexToAddress("0xa11ce")
	commitmentPrefix = []byte{0x01, 0x01, 0x45}
)

var settingsWarning = regexp.MustCompile(`.*(permanently keeps|puts overlap).*`)

// opChain is one run of docs/rollups/op-stack.md. Its checks do not depend on what the guide's commands print.
type opChain struct {
	t                               *testing.T
	dir                             string
	l1Port, apiPort, daPort, opPort int
	heights                         []uint64 // of the inputs that a verifier needs for the transfer
}

func TestOPStackGuide(t *testing.T) {
	programs := os.Getenv("OP_PROGRAMS")
	if programs == "" {
		t.Skip("takes several minutes: run `make op-test`")
	}
	repository, err := filepath.Abs("../../..")
	must(t, err)
	port := freePorts(t)
	c := &opChain{t: t, dir: t.TempDir(), l1Port: port, apiPort: port + 1, daPort: port + 8, opPort: port + 10}
	defer showLogs(t, c.dir)
	sh := startShell(t, c.dir, []string{"PATH=" + buildBinary(t) + ":" + programs + ":" + os.Getenv("PATH"),
		"HOME=" + t.TempDir(), "XDG_STATE_HOME=", "REPO=" + repository, fmt.Sprint("L1_PORT=", c.l1Port),
		fmt.Sprint("API_PORT=", c.apiPort), fmt.Sprint("DA_PORT=", c.daPort), fmt.Sprint("OP_PORT=", c.opPort)})
	checks := map[string]func(){
		"record the commitments":               c.recordCommitments,
		"check that the operators have pruned": c.checkPruned,
		"check the verifiers":                  c.checkVerifiers,
		"check the fallback":                   c.checkFallback,
	}
	runSteps(t, sh, readGuide(t, "rollups/op-stack.md"), func(note string) {
		if checks[note] == nil {
			t.Fatalf("unknown or repeated test comment in the guide: %q", note)
		}
		checks[note]()
		delete(checks, note)
	})
	for note := range checks {
		t.Errorf("the guide lacks the test comment %q", note)
	}
}

// node returns the op-geth of the sequencer (0) or of a verifier.
func (c *opChain) node(n int) *ethclient.Client {
	return dial(c.t, fmt.Sprint("127.0.0.1:", c.opPort+3*n))
}

// batches returns the calldata of the batcher's transactions on Ethereum.
func (c *opChain) batches() (calldata [][]byte) {
	l1 := dial(c.t, fmt.Sprint("127.0.0.1:", c.l1Port))
	head, err := l1.BlockNumber(c.t.Context())
	must(c.t, err)
	for number := range head + 1 {
		block, err := l1.BlockByNumber(c.t.Context(), new(big.Int).SetUint64(number))
		must(c.t, err)
		for _, tx := range block.Transactions() {
			if tx.To() != nil && *tx.To() == opInbox {
				calldata = append(calldata, tx.Data())
			}
		}
	}
	return calldata
}

// recordCommitments runs once the transfer is safe, and checks that Ethereum has nothing but commitments.
func (c *opChain) recordCommitments() {
	for _, data := range c.batches() {
		if len(data) != 52 || !bytes.HasPrefix(data, commitmentPrefix) {
			c.t.Fatalf("op-batcher posted %x, which is not a commitment", data)
		}
		c.heights = append(c.heights, binary.BigEndian.Uint64(data[12:]))
	}
	if len(c.heights) == 0 {
		c.t.Fatal("op-batcher has posted nothing")
	}
}

// checkPruned checks that the operators that the servers use have none of the inputs up to the transfer.
func (c *opChain) checkPruned() {
	for _, height := range c.heights {
		for n := 1; n <= 3; n++ {
			c.expectStatus(c.apiPort+n, fmt.Sprintf("/v0/availability/block/%d/namespace/901", height), http.StatusGone)
		}
	}
	c.t.Logf("operators 1 to 3 have pruned the inputs at heights %d", c.heights)
}

func (c *opChain) checkVerifiers() {
	for n := range 2 {
		c.checkHead(n+1, rpc.SafeBlockNumber, 1e18)
		c.expectStatus(c.daPort+n, "/healthz", http.StatusOK)
		log, err := os.ReadFile(filepath.Join(c.dir, fmt.Sprintf("altda-%d.log", n)))
		must(c.t, err)
		if line := settingsWarning.Find(log); line != nil {
			c.t.Errorf("server %d warns about the guide's settings: %s", n, line)
		}
	}
}

func (c *opChain) checkFallback() {
	c.checkHead(2, rpc.FinalizedBlockNumber, 3e18)
	if !slices.ContainsFunc(c.batches(), func(data []byte) bool { return bytes.HasPrefix(data, []byte{0}) }) {
		c.t.Error("op-batcher has posted no frames to Ethereum")
	}
}

// checkHead checks that a verifier's safe or finalized block is the sequencer's, and has the recipient's balance.
func (c *opChain) checkHead(n int, tag rpc.BlockNumber, wei int64) {
	verifier := c.node(n)
	head, err := verifier.HeaderByNumber(c.t.Context(), big.NewInt(int64(tag)))
	must(c.t, err)
	want, err := c.node(0).HeaderByNumber(c.t.Context(), head.Number)
	must(c.t, err)
	balance, err := verifier.BalanceAt(c.t.Context(), opRecipient, head.Number)
	must(c.t, err)
	if head.Hash() != want.Hash() || balance.Cmp(big.NewInt(wei)) != 0 {
		c.t.Errorf("verifier %d has the %s block %s with a balance of %d wei, want %s and %d", n, tag, head.Hash(),
			balance, want.Hash(), wei)
	}
}

func (c *opChain) expectStatus(port int, path string, want int) {
	url := fmt.Sprint("http://127.0.0.1:", port, path)
	response, err := http.Get(url)
	must(c.t, err)
	defer response.Body.Close()
	if response.StatusCode != want {
		c.t.Errorf("%s: got status %d, want %d", url, response.StatusCode, want)
	}
}

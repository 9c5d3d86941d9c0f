//go:build unix

package launchtest

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
)

// TestReplacementGuide follows docs/start/replacing-devnet.md, with the older release whose binary REPLACE_TEST names.
func TestReplacementGuide(t *testing.T) {
	if os.Getenv("REPLACE_TEST") == "" {
		t.Skip("takes several minutes: run `make replace-test OLD=/path/to/binary`")
	}
	bin, port := buildBinary(t), freePorts(t)
	r := &replacement{t: t, dir: t.TempDir(), l1: dial(t, fmt.Sprint("127.0.0.1:", port))}
	defer showLogs(t, r.dir)
	var err error
	r.node, err = client.New([]string{fmt.Sprint("http://127.0.0.1:", port+1)})
	must(t, err)
	sh := startShell(t, r.dir, []string{"PATH=" + bin + string(os.PathListSeparator) + os.Getenv("PATH"),
		"HOME=" + t.TempDir(), "XDG_STATE_HOME=", "OLD=" + os.Getenv("REPLACE_TEST"), fmt.Sprint("L1_PORT=", port),
		fmt.Sprint("API_PORT=", port+1)})
	checks := map[string]func(){
		"build a proof for the old light client": r.buildProof,
		"verify the proof in the successor":      r.verifyProof,
		"exits with code 1":                      func() {},
		"check the contracts":                    r.checkContracts,
	}
	runSteps(t, sh, readGuide(t, "start/replacing-devnet.md"), func(note string) {
		if checks[note] == nil {
			t.Fatalf("unknown test comment in the guide: %q", note)
		}
		checks[note]()
		delete(checks, note)
	})
	for note := range checks {
		t.Errorf("the guide lacks the test comment %q", note)
	}
}

// replacement is one run of the guide. It reads the results from Ethereum, so that they do not depend on what the
// commands printed.
type replacement struct {
	t    *testing.T
	dir  string
	l1   *ethclient.Client
	node *client.Client

	d     *deploy.Deployment
	block types.Hash                      // the hash of block 1, which the old release produced
	proof bindings.ILightClientBlockProof // proves that block to the old light client
}

func (r *replacement) lightClient(address common.Address) *bindings.LightClient {
	light, err := bindings.NewLightClient(address, r.l1)
	must(r.t, err)
	return light
}

func (r *replacement) successor() *bindings.LightClient {
	current, err := r.d.CurrentLightClient(&bind.CallOpts{Context: r.t.Context()}, r.l1)
	must(r.t, err)
	if current == r.d.LightClient {
		r.t.Fatal("the light client was not replaced")
	}
	return r.lightClient(current)
}

func (r *replacement) buildProof() {
	t, ctx := r.t, r.t.Context()
	var err error
	r.d, err = deploy.Load(filepath.Join(r.dir, "net", "deployment.json"))
	must(t, err)
	old := r.lightClient(r.d.LightClient)
	final, err := old.Finalized(nil)
	must(t, err)
	first, err := r.node.Header(ctx, 1)
	must(t, err)
	anchor, err := r.node.Header(ctx, types.Height(final.Height))
	must(t, err)
	ancestry, err := r.node.Ancestry(ctx, 1, types.Height(final.Height))
	must(t, err)
	firstWords, anchorWords := first.Words(), anchor.Words()
	r.block = firstWords.Hash()
	for entry := range uint64(64) {
		r.proof = calldata.Below(entry, &anchorWords, ancestry.Path)
		valid, err := old.VerifyBlock(nil, 1, r.block, r.proof)
		if must(t, err); valid {
			return
		}
	}
	t.Fatal("the old light client accepts no proof of block 1")
}

func (r *replacement) verifyProof() {
	if valid, err := r.successor().VerifyBlock(nil, 1, r.block, r.proof); err != nil || !valid {
		r.t.Errorf("the successor rejects a proof that was built for the old light client: %v", err)
	}
}

func (r *replacement) checkContracts() {
	t := r.t
	takeover, err := r.successor().Predecessor(nil)
	must(t, err)
	for name, light := range map[string]*bindings.LightClient{"old": r.lightClient(r.d.LightClient),
		"new": r.successor()} {
		final, err := light.Finalized(nil)
		must(t, err)
		t.Logf("the %s light client is at height %d, and the takeover was at %d", name, final.Height, takeover.Height)
		if final.Height <= takeover.Height {
			t.Errorf("the %s light client has received no checkpoint since the takeover", name)
		}
	}
	current, err := r.d.CurrentSlasher(&bind.CallOpts{Context: t.Context()}, r.l1)
	must(t, err)
	before, after := r.onlyConviction(r.d.Slasher), r.onlyConviction(current)
	if before.EvidenceId == after.EvidenceId || before.Operator != after.Operator {
		t.Errorf("the slashers punished %x and %x, want two offenses of one operator", before.EvidenceId,
			after.EvidenceId)
	}
	manager, err := AllocationManager.NewAllocationManagerCaller(r.d.AllocationManager, r.l1)
	must(t, err)
	left, err := manager.GetMaxMagnitudes0(nil, after.Operator, r.d.Strategies)
	if must(t, err); slices.Min(left) != 81e16 { // The operator has stake in only one of the strategies.
		t.Errorf("the operator has the magnitudes %d left, want 81%% after two slashes of 10%%", left)
	}
}

// onlyConviction returns the one offense that a slasher contract has punished.
func (r *replacement) onlyConviction(slasher common.Address) (found *bindings.EquivocationSlasherConvicted) {
	filterer, err := bindings.NewEquivocationSlasherFilterer(slasher, r.l1)
	must(r.t, err)
	events, err := filterer.FilterConvicted(&bind.FilterOpts{Start: r.d.DeployedAtBlock}, nil, nil, nil)
	must(r.t, err)
	count := 0
	for ; events.Next(); count++ {
		found = events.Event
	}
	if count != 1 {
		r.t.Fatalf("the slasher %s punished %d offenses, want 1: %v", slasher, count, events.Error())
	}
	return found
}

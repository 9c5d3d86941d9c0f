//go:build unix

package launchtest

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/AllocationManager"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/contracts/bindings"
)

// window is the number of L1 blocks for which stake stays slashable in the deployment of docs/admin/launch.md.
const window = 1000

func TestLaunchGuide(t *testing.T) {
	if os.Getenv("LAUNCH_TEST") == "" {
		t.Skip("takes several minutes: run `make launch-test`")
	}
	bin := buildBinary(t)
	for name, start := range map[string]func(*testing.T) *ethereum{"anvil": startAnvil, "amsterdam": startAmsterdam} {
		t.Run(name, func(t *testing.T) {
			t.Parallel() // The guide mostly waits for blocks.
			followGuide(t, bin, start(t))
		})
	}
}

// buildBinary builds espresso, and returns the directory that contains it.
func buildBinary(t *testing.T) string {
	t.Helper()
	bin := t.TempDir()
	build := exec.CommandContext(t.Context(), "go", "build", "-o", filepath.Join(bin, "espresso"),
		"../../../cmd/espresso")
	if output, err := build.CombinedOutput(); err != nil {
		t.Fatalf("build the binary: %v\n%s", err, output)
	}
	return bin
}

// launch is one run of the guide.
type launch struct {
	t       *testing.T
	dir     string // the reader's working directory
	l1      *ethereum
	sh      *shell
	apiPort int // Operator N serves its API on this port + N.
}

func followGuide(t *testing.T, bin string, l1 *ethereum) {
	repository, err := filepath.Abs("../../..")
	must(t, err)
	l := newLaunch(t, bin, repository, l1)
	runSteps(t, l.sh, readGuide(t, "admin/launch.md"), l.prepare)
	l.checkContracts()
}

// newLaunch opens the reader's shell, with the binary in the directory bin and the sample files of a checkout.
func newLaunch(t *testing.T, bin, repository string, l1 *ethereum) *launch {
	port := freePorts(t)
	l := &launch{t: t, dir: t.TempDir(), l1: l1, apiPort: port + 5}
	l.sh = startShell(t, l.dir, []string{"PATH=" + bin + string(os.PathListSeparator) + os.Getenv("PATH"),
		"HOME=" + t.TempDir(), "XDG_STATE_HOME=", "REPO=" + repository, "RPC=" + l1.url,
		fmt.Sprint("P2P_PORT=", port), fmt.Sprint("API_PORT=", l.apiPort)})
	t.Cleanup(func() { showLogs(t, l.dir) })
	must(t, l1.mine(window)) // EigenLayer cannot slash on a chain that is shorter than its window
	return l
}

// run executes commands that no guide lists in the reader's shell.
func (l *launch) run(purpose, format string, args ...any) {
	l.t.Helper()
	runSteps(l.t, l.sh, []step{{heading: purpose, commands: fmt.Sprintf(format, args...)}}, nil)
}

// runSteps runs a guide's commands and compares their output. It calls prepare for each test comment in the guide.
func runSteps(t *testing.T, sh *shell, steps []step, prepare func(note string)) {
	t.Helper()
	for _, s := range steps {
		if slices.Contains(s.notes, "not run") {
			continue
		}
		for _, note := range s.notes {
			prepare(note)
		}
		began := time.Now()
		output, err := sh.run(t, s.commands, slices.Contains(s.notes, "exits with code 1"))
		t.Logf("%s (%v)\n%s\n%s", s.heading, time.Since(began).Round(time.Second), s.commands, output)
		if err != nil {
			sh.failure = fmt.Sprintf("%s%s: %v. The step's output ends with:\n%s", lastProblems(sh.dir), s.heading,
				err, lastLines(output, 3))
			t.Fatalf("%s: %v", s.heading, err)
		}
		if line := missingLine(output, s.output); line != "" {
			t.Errorf("%s: the guide shows a line that the commands did not print: %s", s.heading, line)
		}
	}
}

// prepare does what a <!-- test: ... --> comment in the guide asks for.
func (l *launch) prepare(note string) {
	switch note {
	case "fund the accounts":
		files, err := filepath.Glob(filepath.Join(l.dir, "keys", "*.address"))
		must(l.t, err)
		var accounts []common.Address
		for _, file := range files {
			accounts = append(accounts, l.address(strings.TrimSuffix(filepath.Base(file), ".address")))
		}
		l.l1.fund(l.t, accounts)
	case "Ethereum follows the wall clock":
		must(l.t, l.l1.useWallClock())
	case "the delay passes":
		timelock, err := bindings.NewTimelockControllerCaller(l.deployment().Timelock, l.l1.client)
		must(l.t, err)
		seconds, err := timelock.GetMinDelay(nil)
		must(l.t, err)
		must(l.t, l.l1.skip(time.Duration(seconds.Int64())*time.Second))
	case "exits with code 1":
	default:
		l.t.Fatalf("unknown test comment in the guide: %q", note)
	}
}

// checkContracts reads the results from Ethereum, so that they do not depend on what the commands printed.
func (l *launch) checkContracts() {
	t, d := l.t, l.deployment()
	manager, err := AllocationManager.NewAllocationManagerCaller(d.AllocationManager, l.l1.client)
	must(t, err)
	members, err := manager.GetMembers(nil, AllocationManager.OperatorSet{Avs: d.EspressoAVS})
	must(t, err)
	for i, want := range []uint64{1e18, 1e18, 1e18, 9e17} {
		operator := l.address(fmt.Sprint("operator", i+1))
		left, err := manager.GetMaxMagnitude(nil, operator, d.Strategies[0])
		must(t, err)
		if !slices.Contains(members, operator) || left != want {
			t.Errorf("operator %d, %s: magnitude %d, want %d; members %v", i+1, operator, left, want, members)
		}
	}
	light, err := bindings.NewLightClientCaller(d.LightClient, l.l1.client)
	must(t, err)
	final, err := light.Finalized(nil)
	must(t, err)
	epoch, err := light.CurrentEpoch(nil)
	must(t, err)
	t.Logf("the light client is at height %d in epoch %d", final.Height, epoch)
	if final.Height == 0 || epoch == 0 {
		t.Error("the light client has not passed an epoch root")
	}
	avs, err := bindings.NewEspressoAVSCaller(d.EspressoAVS, l.l1.client)
	must(t, err)
	if minimum, err := avs.MinimumStake(nil); err != nil || minimum != 16e9 {
		t.Errorf("the minimum stake is %d gwei after the timelock operation: %v", minimum, err)
	}
}

func (l *launch) deployment() *deploy.Deployment {
	d, err := deploy.Load(filepath.Join(l.dir, "deployment.json"))
	must(l.t, err)
	return d
}

func (l *launch) address(name string) common.Address {
	text, err := os.ReadFile(filepath.Join(l.dir, "keys", name+".address"))
	must(l.t, err)
	return common.HexToAddress(strings.TrimSpace(string(text)))
}

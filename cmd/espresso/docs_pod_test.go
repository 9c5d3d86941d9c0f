package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// Following the commands in docs/operators/eigenpods.md, a validator with 32 ETH restakes through a real EigenPod,
// votes, signs twice and loses the configured share of its stake.
func TestTheDocumentedWayOfAValidator(t *testing.T) {
	t.Parallel()
	d := startDevnet(t, joinable)
	rpc, api := d.rpc(), d.api()
	ports := strings.NewReplacer("http://127.0.0.1:8545", rpc, "8760", freePort(t), "0.0.0.0", "127.0.0.1", "9470",
		freePort(t))
	home := beside(t, d.dir)
	useDeploymentOf(t, d.dir, home)

	script := validatorScript(t, rpc, api)
	shell := exec.CommandContext(d.context(), "bash", "-c", ports.Replace(strings.Join(script, "\n")))
	shell.Dir = home
	shell.Env = append(os.Environ(), "PROGRAM="+os.Args[0])
	said, err := shell.CombinedOutput()
	for _, want := range []string{"32 ETH, restaked", "10.00 % of its allocation"} {
		if err != nil || !strings.Contains(string(said), want) {
			t.Fatalf("want %q: %v\n%s", want, err, said)
		}
	}
}

// joinable configures a cheap devnet whose epochs take a few seconds. Its two operators keep a quorum while others join
// with 32 ETH each.
func joinable(c *devnet.Config) {
	c.Operators, c.Load, c.Epoch, c.BlockTime = 2, 2, types.MinEpochBlocks, 500*time.Millisecond
}

// validatorScript returns the lines of a shell script with the documented commands for a devnet.
func validatorScript(t *testing.T, rpc, api string) []string {
	t.Helper()
	script := []string{`espresso() { "$PROGRAM" "$@"; }`, "set -e"}
	for _, command := range commandsUnder(t, "### Try it first") {
		// Skip the documented registration, because it stakes the devnet's token instead of a validator's ETH.
		if !strings.HasPrefix(command, "espresso operator register") {
			script = append(script, command)
		}
	}
	run := script[len(script)-1]
	// Hold back the last command, which runs the node, until the operator has been registered.
	script = script[:len(script)-1]
	for _, command := range slices.Concat(commandsIn(t, "operators/eigenpods.md", "## Before you start"),
		commandsIn(t, "operators/eigenpods.md", "## Restake a validator")) {
		switch {
		case strings.Contains(command, "https://…"), strings.Contains(command, ":5052"):
			continue // This command is for a public chain.
		case strings.HasPrefix(command, "espresso devnet sign-twice"):
			// Start the node in its own process group. espresso is a shell function here, so the binary is a child of a
			// subshell.
			script = append(script, "set -m", run+" > node.log 2>&1 &", "trap 'kill -- -$!' EXIT",
				command+" --rpc "+rpc+" --url "+api)
		default:
			script = append(script, command)
		}
	}
	return script
}

// freeAddress returns an unused address on which a process can listen later.
func freeAddress(t *testing.T) string {
	t.Helper()
	address, err := p2p.Loopback()
	if err != nil {
		t.Fatal(err)
	}
	return address
}

func freePort(t *testing.T) string {
	t.Helper()
	return strings.TrimPrefix(freeAddress(t), "127.0.0.1:")
}

// beside prepares the working directory of the operator guide, with the deployment files and the keys of a devnet.
func beside(t *testing.T, network string) string {
	t.Helper()
	home := filepath.Join(t.TempDir(), "mine")
	if err := os.CopyFS(filepath.Join(home, "deployments"), os.DirFS("../../config-files/deployments")); err != nil {
		t.Fatal(err)
	}
	if err := os.CopyFS(filepath.Join(home, "keys"), os.DirFS(filepath.Join(network, "keys"))); err != nil {
		t.Fatal(err)
	}
	private, _ := filepath.Glob(filepath.Join(home, "keys", "*"))
	for _, file := range private { // CopyFS makes the copies readable by other users.
		if err := os.Chmod(file, 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return home
}

// useDeploymentOf replaces the deployment file in the guide's working directory with that of a devnet, as a user of
// --sample-sets must.
func useDeploymentOf(t *testing.T, network, home string) {
	t.Helper()
	(&shell{t, home}).write("deployments/devnet.json", (&shell{t, network}).read("deployment.json"))
}

// commandsUnder returns the commands that docs/operators/operator.md shows under a heading.
func commandsUnder(t *testing.T, heading string) []string {
	t.Helper()
	return commandsIn(t, "operators/operator.md", heading)
}

// commandsIn returns the commands that a page in docs shows under a heading.
func commandsIn(t *testing.T, page, heading string) (out []string) {
	t.Helper()
	raw, err := os.ReadFile("../../docs/" + page)
	if err != nil {
		t.Fatal(err)
	}
	_, text, found := strings.Cut(string(raw), heading+"\n")
	if !found {
		t.Fatalf("docs/%s has no %q", page, heading)
	}
	text, _, _ = strings.Cut(text, "\n#")
	for _, line := range strings.Split(text, "\n") {
		code, indented := strings.CutPrefix(line, "    ")
		switch last := len(out) - 1; {
		case !indented:
		case strings.HasPrefix(code, " "): // This line continues the previous command.
			out[last] += "\n" + code
		default:
			out = append(out, code)
		}
	}
	return out
}

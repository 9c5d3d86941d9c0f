package main

import (
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// The devnet's slasher is killed as soon as it starts, so the user's slasher submits the evidence. The user then signs
// twice with the key of another operator, whose node stops. The devnet must continue in both cases.
func TestDevnetAcceptsTheUsersSlasherAndRestartsAStoppedOperator(t *testing.T) {
	testsize.Slow(t)
	t.Parallel()
	s := &shell{t, t.TempDir()}
	cfg := testDevnet(func(c *devnet.Config) {
		c.DataDir, c.Processes, c.DoubleSign, c.Interval = s.dir, true, true, 250*time.Millisecond
	})
	d := runAlongside(t, s.dir, func(out *events) error {
		out.mu.Lock()
		out.watch = func(e map[string]any) {
			if e["event"] == "process" && e["program"] == "slasher" {
				syscall.Kill(int(e["pid"].(float64)), syscall.SIGKILL)
			}
		}
		out.mu.Unlock()
		return liveDevnet(t.Context(), cfg, out)
	})
	s.write("mine.yaml", fmt.Sprintf("data_dir: mine\ndeployment: deployment.json\nl1_rpc: [%s]\noperators: [%s]\n"+
		"account: {keystore: keys/slasher.json, password_file: keys/slasher.password}\nlisten: %s\n", d.rpc(), d.api(),
		freeAddress(t)))
	user := newUserMachine(t, s.dir, d.rpc())
	user.startNode("espresso slasher run --config mine.yaml --broadcast")
	d.await("refused_again")
	account, err := keystore.Inspect(s.path("keys/slasher.json"))
	if got := d.last(t, "slashed")["slasher"].(string); err != nil || !strings.EqualFold(got, account.Public) {
		t.Errorf("the slash is attributed to %s, want %s: %v", got, account.Public, err)
	}

	user.enter("espresso devnet sign-twice --deployment deployment.json --bls-keystore operator-1/bls.json "+
		"--bls-password-file operator-1/bls.password --rpc "+d.rpc()+" --url "+d.api(), "slashed")
	node, err := client.New(d.values("endpoint", "api")[1:2])
	if err != nil {
		t.Fatal(err)
	}
	d.until("the restart of the stopped operator", 100*time.Millisecond, func() bool {
		if !slices.Contains(d.values("acknowledged", "operator"), "operator-1") {
			return false
		}
		_, err := node.Height(t.Context())
		return err == nil
	})
}

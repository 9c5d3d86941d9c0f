package main

import (
	"math/big"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/internal/app/onboard"
	"github.com/espresso-avs/espresso/internal/app/overview"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// newWorkstation returns the machine of "2. Register" in the operator guide. It has one of the devnet's accounts, and
// the proof of possession from a server.
func newWorkstation(t *testing.T, d *runningDevnet, server *shell, account string) *userMachine {
	network := &shell{t, d.dir}
	on := strings.NewReplacer("on=(", "", ")", " --ecdsa-password-file password", "https://…", d.rpc()).
		Replace(commandsUnder(t, "### 2. Register")[0])
	m := newUserMachine(t, t.TempDir(), d.rpc(), `"${on[@]}"`, on, "http://127.0.0.1:5052", d.rpc())
	m.write("deployment.json", network.read("deployment.json"))
	m.write("operator.json", network.read("keys/"+account+".json"))
	m.write("password", network.read("keys/"+account+".password"))
	m.write("proof.json", server.read("proof.json"))
	return m
}

// setUpServer runs "1. Set up the server" for one of the devnet's accounts.
func setUpServer(t *testing.T, d *runningDevnet, account string) *movingNode {
	info, err := keystore.Inspect(filepath.Join(d.dir, "keys", account+".json"))
	root := absolutePath(t.TempDir())
	m := &movingNode{t: t, d: d, root: root, layout: onboard.Layout{Dir: root}, api: freeAddress(t),
		socket: freeAddress(t)}
	m.check(err)
	m.enter("mkdir espresso && cp "+filepath.Join(d.dir, "deployment.json")+" espresso", "")
	m.layout.Dir = filepath.Join(root, "espresso")
	local := strings.NewReplacer("--systemd", "--api-listen "+m.api, "http://127.0.0.1:8545", d.rpc(),
		"0x…", info.Public, "node.example.org:9470", m.socket)
	m.enter(local.Replace(commandsUnder(t, "### 1. Set up the server")[0]), "pod create")
	return m
}

// manage runs a command of docs/operators/stake.md, with the flags that a workstation needs.
func (m *userMachine) manage(heading string, i int, want string) {
	m.t.Helper()
	m.enter(commandsIn(m.t, "operators/stake.md", heading)[i]+` "${on[@]}"`, want)
}

func (m *userMachine) status() overview.Overview {
	m.t.Helper()
	out, err := m.command(`espresso operator status --json "${on[@]}"`).Output()
	if err != nil {
		m.t.Fatal(err)
	}
	return decode[overview.Overview](m.t, string(out))
}

// Two operators follow the manual on the sample's sets, with a process for every command. A validator joins, votes,
// moves to another machine, leaves and gets its ETH back. A holder of only the liquid token joins and leaves meanwhile.
func TestOperatorGuideLeadsFromJoiningUntilTheStakeIsBack(t *testing.T) {
	testsize.FullOnly(t) // It waits four minutes for the slashable window.
	t.Parallel()
	d := startDevnet(t, func(c *devnet.Config) {
		joinable(c)
		c.Interval = 250 * time.Millisecond
	})
	chain, server := openDevnetChain(d), setUpServer(t, d, "operator")
	validator := newWorkstation(t, d, &shell{t, server.layout.Dir}, "operator")
	validator.write("deposit_data.json", (&shell{t, d.dir}).read("keys/deposit_data.json"))
	for _, line := range commandsUnder(t, "#### With validators") {
		validator.enter(line)
	}
	holder := joinAndLeaveWithTheToken(t, d)
	server.runUntil("the first vote", server.isVoting)
	server.move("### Move a node in its own directory", server.layout.Dir)

	before := validator.status()
	validator.manage("### Leave", 0, "keep the node running")
	server.enter("espresso operator status", "start the node again")
	const eth = "### Get validators' ETH back"
	validator.manage(eth, 0, "")
	windowEnd := validator.status().Position.Sets[0].SlashableUntil
	server.runUntil("the end of the node's duty", func() bool {
		// The window can last longer than a devnet may go without a step, so each of its blocks counts as one.
		if block, err := chain.eth.BlockNumber(t.Context()); err == nil && block <= windowEnd {
			d.reached.Store(block, true)
		}
		health, _ := doctor.NodeHealth(t.Context(), server.api)
		return len(health.Reasons) > 0 && strings.Contains(health.Reasons[0].Detail, "can be turned off")
	})
	d.until("the validator's ETH in the pod", time.Second, func() bool {
		balance, err := chain.eth.BalanceAt(t.Context(), before.Position.Pod.Address, nil)
		return err == nil && balance.Cmp(big.NewInt(1e18)) > 0
	})
	validator.manage(eth, 1, "")
	validator.manage(eth, 2, "")
	validator.manage(eth, 3, "32 ETH")
	after := validator.status()
	gained := new(big.Int).Sub(after.EtherWei, before.EtherWei)
	if tenths := gained.Div(gained, big.NewInt(1e17)).Int64(); tenths < 319 || len(after.Steps) > 0 {
		t.Errorf("the validator got %v tenths of an ETH back after gas, and must still %q", tenths, after.Next)
	}

	holder.manage("### Get tokens back", 0, "80 LST")
	steps := holder.status().Steps
	holder.enter(steps[len(steps)-1].Command+` "${on[@]}"`, "available immediately")
	end := holder.status()
	token := end.Position.Strategy(chain.Redistributing[0])
	if wallet := token.Unit.Format(token.Wallet.Int); wallet != "80 LST" || len(end.Steps) > 0 {
		t.Errorf("the holder has %v of 80 tokens, and must still %q", wallet, end.Next)
	}
}

// joinAndLeaveWithTheToken leaves while a deallocation is pending, so the rest of the allocation needs a later step.
func joinAndLeaveWithTheToken(t *testing.T, d *runningDevnet) *userMachine {
	m := newWorkstation(t, d, &shell{t, setUpServer(t, d, "builder").layout.Dir}, "builder")
	m.enter(`espresso deploy mint --amount 80 --broadcast "${on[@]}"`)
	m.enter(commandsUnder(t, "#### With a liquid staking token")[0], "40 LST slashable", "and operator set 1")
	m.enter(`espresso operator stake --deposit 80 --broadcast "${on[@]}"`)
	m.enter(commandsUnder(t, "#### With delegated or existing stake")[0], "50.00 %")
	if s := m.status(); s.WeightGwei < s.MinimumWeightGwei {
		t.Fatalf("the holder has not joined: %q", s.Next)
	}
	m.manage("### Leave", 0, "deallocate the stake")
	return m
}

package main

import (
	"bytes"
	"math/big"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/avs/enroll"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/internal/app/devnet"
	"github.com/espresso-avs/espresso/internal/app/doctor"
	"github.com/espresso-avs/espresso/operator/vault/keystore"
)

// userMachine runs the lines of the operator guide as separate processes, in its own directory and with its own ports.
type userMachine struct {
	*shell
	local *strings.Replacer
	api   string
}

func newUserMachine(t *testing.T, dir, rpc string, replace ...string) *userMachine {
	api, socket := freeAddress(t), freeAddress(t)
	return &userMachine{&shell{t, dir}, strings.NewReplacer(append(replace, "http://127.0.0.1:8545", rpc,
		"127.0.0.1:8760", api, "--systemd", "--api-listen "+api, "127.0.0.1:9470", socket,
		"node.example.org:9470", socket, "\\\n", "")...), api}
}

func (m *userMachine) command(line string) *exec.Cmd {
	cmd := exec.CommandContext(m.t.Context(), os.Args[0], strings.Fields(m.local.Replace(line))[1:]...)
	cmd.Dir = m.dir
	return cmd
}

func (m *userMachine) enter(line string, want ...string) {
	m.t.Helper()
	out, err := m.command(line).CombinedOutput()
	m.t.Logf("%s\n%s", line, out)
	if err != nil || slices.ContainsFunc(want, func(part string) bool { return !bytes.Contains(out, []byte(part)) }) {
		m.t.Fatalf("%s: error %v, want the output %q", line, err, want)
	}
}

func (m *userMachine) startNode(line string) {
	m.t.Helper()
	node, log := m.command(line), new(bytes.Buffer)
	node.Stderr = log
	if err := node.Start(); err != nil {
		m.t.Fatal(err)
	}
	m.t.Cleanup(func() {
		if _ = node.Wait(); m.t.Failed() {
			m.t.Log(log)
		}
	})
}

// awaitVote waits until the node is healthy and has recorded a signature.
func (m *userMachine) awaitVote(d *runningDevnet) {
	m.t.Helper()
	d.until("the node's first vote", time.Second, func() bool {
		state, _ := readVaultState(m.path("vault"))
		if health, _ := doctor.NodeHealth(m.t.Context(), m.api); health.Status != "ok" || state.Highest == nil {
			return false
		}
		out, _ := m.command("espresso operator status").Output()
		return bytes.Contains(out, []byte("voting in epoch"))
	})
}

// Two operators follow the guide on a running network. One uses a single machine, and the other keeps its Ethereum key
// on a workstation, to which it copies only the proof of possession. The guide and the samples in config-files are
// written for a devnet without --sample-sets.
func TestInitRegisterAndRunProduceAVotingNode(t *testing.T) {
	t.Parallel()
	d := startDevnet(t, func(c *devnet.Config) {
		joinable(c)
		c.SampleSets = false
	})
	dir, rpc := d.dir, d.rpc()
	checkSampleConfigs(t, dir)
	openDevnetChain(d).checkLightClient()
	network, guide := &shell{t, dir}, commandsUnder(t, "### Try it first")
	if len(guide) != 3 {
		t.Fatalf("the guide needs %d commands: %q", len(guide), guide)
	}
	single := newUserMachine(t, beside(t, dir), rpc)
	single.enter(guide[0], "disk space", "espresso operator register --config operator.yaml")
	single.enter("espresso operator status", "`espresso operator register --strategy")
	single.enter(guide[1], "done: 6 steps")
	single.startNode(guide[2])

	second := fundSecondOperator(network, rpc)
	server := newUserMachine(t, t.TempDir(), rpc, "0x…", second.Hex())
	server.write("deployment.json", network.read("deployment.json"))
	server.enter(commandsUnder(t, "### 1. Set up the server")[0], "--proof proof.json")
	workstation := newWorkstation(t, d, server.shell, "builder")
	workstation.enter(commandsUnder(t, "#### With a liquid staking token")[0], "done: 6 steps")
	server.enter("espresso operator status", "start the node")
	server.startNode(guide[2])

	single.awaitVote(d)
	server.awaitVote(d)
	server.enter("espresso operator report", strings.ToLower(second.Hex()))
	single.enter("espresso operator pod create", "Nothing was sent")
	checkGenesisOperatorStatus(single)
}

// checkGenesisOperatorStatus checks that the status of a genesis operator estimates no start for its first epoch.
func checkGenesisOperatorStatus(m *userMachine) {
	_, table, err := schema.ParseStakeTable([]byte(m.must(m.local.Replace(
		"client table --rpc http://127.0.0.1:8545 --deployment @deployment.json"))))
	if err != nil {
		m.t.Fatal(err)
	}
	line := "operator status --config @operator.yaml --operator " + table.Members()[0].Operator.String()
	m.prints(line, "since epoch 0\n")
	if first := decode[enroll.Status](m.t, m.must(line+" --json")).FirstVote; first.FromBlock != 0 {
		m.t.Errorf("epoch 0 has begun, but its start is estimated: %+v", first)
	}
}

// fundSecondOperator gives the devnet's spare builder account 40 tokens to stake, and returns its address.
func fundSecondOperator(network *shell, rpc string) common.Address {
	check := func(err error) {
		if network.t.Helper(); err != nil {
			network.t.Fatal(err)
		}
	}
	password, err := keystore.ReadPasswordFile(network.path("keys/admin.password"))
	check(err)
	key, err := keystore.LoadECDSA(network.path("keys/admin.json"), password)
	check(err)
	account, err := keystore.Inspect(network.path("keys/builder.json"))
	check(err)
	d, err := deploy.Load(network.path("deployment.json"))
	check(err)
	client, err := ethclient.Dial(rpc)
	check(err)
	defer client.Close()
	admin, err := bind.NewKeyedTransactorWithChainID(key, new(big.Int).SetUint64(d.ChainID))
	check(err)
	token, err := bindings.NewDevToken(d.Token, client)
	check(err)
	to := common.HexToAddress(account.Public)
	tx, err := token.Mint(admin, to, new(big.Int).Mul(big.NewInt(40), big.NewInt(1e18)))
	check(err)
	_, err = bind.WaitMined(network.t.Context(), client, tx)
	check(err)
	return to
}

package ethereumtest

import (
	"os"
	"regexp"
	"strconv"
	"strings"

	"github.com/espresso-avs/espresso/contracts/bindings"
)

// node is an operator's node.
type node struct {
	*terminal
	socket, api string
	status      command
}

// initNode runs an `operator init` command of the guide with this test's addresses.
func (s *scenario) initNode(m *terminal, c command) {
	port, api := freePort(s.t), "127.0.0.1:"+freePort(s.t)
	n := &node{terminal: m, socket: "127.0.0.1:" + port, api: "http://" + api,
		status: s.operatorGuide.next("operator status")}
	m.run(c.with("--deployment", "deployment.json").with("--l1-rpc", s.l1.url).with("--socket", n.socket).
		with("--p2p-listen", n.socket).with("--api-listen", api))
	s.nodes = append(s.nodes, n)
}

// initStaker sets up the first operator, which chooses the network's timing.
func (s *scenario) initStaker() {
	s.initNode(s.staker.terminal, s.operatorGuide.next("operator init")+" --view-timeout 2s --l1-delay 2s")
}

// startSequencer adds tokens to the staker's stake, and starts the chain with that one operator and an aggregator.
func (s *scenario) startSequencer() {
	s.staker.run(`espresso deploy mint --amount 32 "${on[@]}" --broadcast`)
	s.staker.run(s.operatorGuide.next("operator register"))
	s.l1.meetWallClock()
	s.admin.run(commandf(`espresso deploy start --min-total %d "${on[@]}" --broadcast`, proposerStake+32))
	s.l1.finalize()
	sample, err := os.ReadFile("../../../config-files/aggregator.yaml")
	must(s.t, err)
	s.admin.write("aggregator.yaml", []byte(strings.NewReplacer(
		"deployments/devnet.json", "deployment.json",
		"keys/aggregator.", "keys/operator.",
		"http://127.0.0.1:8545", s.l1.url,
		"http://127.0.0.1:8770", s.nodes[0].api,
		"127.0.0.1:8780", "127.0.0.1:"+freePort(s.t),
		"time: 60s", "time: 5s",
	).Replace(string(sample))))
	s.services = append(s.services, s.staker.start("operator", s.operatorGuide.next("operator run")),
		s.admin.start("aggregator", "espresso aggregator run --config aggregator.yaml"))
	s.requireProgress()
}

// join follows the guide's variant with a server and a workstation.
func (s *scenario) join() {
	s.newcomer.run(`espresso deploy mint --amount 64 "${on[@]}" --broadcast`)
	s.initNode(s.server,
		s.operatorGuide.next("operator init").without("--systemd").with("--operator", s.newcomer.Address.Hex()))
	s.newcomer.write("proof.json", s.server.read("proof.json"))
	s.newcomer.run(s.operatorGuide.next("operator register").with("--deposit", "64"))
	s.newcomer.run(s.operatorGuide.next("operator register")) // It halves the allocation.
	s.services = append(s.services, s.server.start("operator", "espresso operator run"))
	s.l1.finalize()
	s.requireProgress()
}

func (s *scenario) checkOperators() {
	for _, n := range s.nodes {
		until(s.t, "a healthy node", func() bool {
			_, err := fetch(s.t.Context(), n.api+"/healthz", nil)
			return err == nil
		})
		n.run(n.status, "votes since epoch", "node voting")
	}
	// The exit code also depends on this machine's disk and load.
	s.server.expect(anyCode, "espresso operator doctor", "ok ethereum", "ok contracts", "ok registration", "ok peers")
}

// restartWithoutFinality restarts all services after geth has pruned the state of the finalized block.
func (s *scenario) restartWithoutFinality() {
	s.l1.setAttesting(false)
	s.l1.skipBlocks("the last attestations to take effect", slotsPerEpoch)
	finalized := s.l1.finalized()
	s.requireProgress()
	s.l1.skipUntil("geth to prune the finalized state", func() bool { return !s.l1.servesFinalizedState() })

	s.stopServices()
	for _, service := range s.services {
		service.start()
	}
	s.requireProgress()
	if now := s.l1.finalized(); now != finalized || s.l1.servesFinalizedState() {
		s.t.Fatalf("the finalized state was available: the finalized block was %d, and is now %d", finalized, now)
	}

	s.l1.setAttesting(true)
	s.l1.finalize()
	s.requireProgress()
}

func (s *scenario) stopServices() {
	for _, service := range s.services {
		service.stop()
	}
}

// requireProgress waits until every operator has voted, a client has verified a new transaction, and the light client
// has entered a new epoch.
func (s *scenario) requireProgress() {
	light, err := bindings.NewLightClientCaller(s.deployment.LightClient, s.l1.client)
	must(s.t, err)
	first, err := light.CurrentEpoch(nil)
	must(s.t, err)
	for _, n := range s.nodes {
		before := n.votes()
		until(s.t, "a vote of the node at "+n.api, func() bool { return n.votes() > before })
	}
	api := s.nodes[0].api
	tx := s.admin.run(commandf("espresso client submit --url %s --namespace 42 --text %d", api, s.l1.head()))
	s.admin.run(commandf("espresso client final --tx %s --by proof --url %s --rpc %s --deployment deployment.json",
		tx, api, s.l1.url), "final at height")
	until(s.t, "a new epoch in the light client", func() bool {
		epoch, err := light.CurrentEpoch(nil)
		must(s.t, err)
		return epoch > first
	})
}

var votesMetric = regexp.MustCompile(`(?m)^consensus_votes_total (\d+)$`)

// votes returns the number of votes since the node's start, or 0 if it does not serve its API.
func (n *node) votes() int {
	metrics, err := fetch(n.t.Context(), n.api+"/v0/status/metrics", nil)
	match := votesMetric.FindSubmatch(metrics)
	if err != nil || match == nil {
		return 0
	}
	count, err := strconv.Atoi(string(match[1]))
	must(n.t, err)
	return count
}

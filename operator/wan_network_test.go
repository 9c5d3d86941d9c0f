package operator

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"runtime"
	"runtime/debug"
	"runtime/pprof"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/testutil/simnet"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault"
)

// wanDirVariable holds the directory for the nodes' data. It is only set in the process that runs a simulation.
const wanDirVariable = "WAN_PROCESS_DIR"

// wan is a cluster of real nodes on simulated wide-area links, in virtual time. Computation and disk access take no
// virtual time, so the results show what bandwidth and delays allow, on any machine.
type wan struct {
	*cluster
	setup   wanSettings
	current atomic.Pointer[wanSettings] // The settings of the running phase.
	views   []*apiView
	load    wanLoad
	blobs   wanBlobs
	change  func(w *wan, i int, deps *Dependencies) // Changes a node before it starts. It may be nil.
	// period replaces the slashable window as the shortest retention period. It is the first value of that setting.
	period uint64
}

// runWAN starts a simulated network with the given settings, and calls test once all nodes have indexed a block. A test
// can only call it once. The test runs again in a new process, because libraries keep timers and channels in global
// pools, which virtual and real time cannot share.
func runWAN(t *testing.T, settings string, test func(t *testing.T, w *wan)) {
	t.Helper()
	runWANWith(t, settings, nil, test)
}

// runWANWith is like runWAN, but lets the caller change the dependencies of each node.
func runWANWith(t *testing.T, settings string, change func(w *wan, i int, deps *Dependencies),
	test func(t *testing.T, w *wan)) {
	t.Helper()
	if os.Getenv(wanDirVariable) == "" {
		runInNewProcess(t)
		return
	}
	runInVirtualTime(t, func(t *testing.T) { test(t, newWAN(t, settings, change)) })
}

// runInVirtualTime calls test, and then ends the process.
func runInVirtualTime(t *testing.T, test func(t *testing.T)) {
	debug.SetGCPercent(400) // Match the production setting in internal/app/daemon.
	debug.SetMemoryLimit(6 << 30)
	exit := make(chan int)
	go exitAfterProfile(t, exit)
	synctest.Test(t, func(t *testing.T) {
		defer func() { // Exiting is much cheaper than stopping every node.
			if failure := recover(); failure != nil {
				t.Errorf("panic: %v\n%s", failure, debug.Stack())
			}
			exit <- map[bool]int{true: 1}[t.Failed()]
			<-exit
		}()
		test(t)
	})
}

func runInNewProcess(t *testing.T, env ...string) {
	t.Helper()
	pattern := "^" + strings.ReplaceAll(regexp.QuoteMeta(t.Name()), "/", "$/^") + "$"
	args := []string{"-test.v", "-test.run", pattern}
	if deadline, ok := t.Deadline(); ok { // Time out first, so that the stacks of the nodes are printed.
		args = append(args, "-test.timeout", (time.Until(deadline) * 9 / 10).String())
	}
	process := exec.CommandContext(t.Context(), os.Args[0], args...)
	// The process inherits the -cpu flag. It exits without cleaning up, so its temporary files also go into dir.
	dir := t.TempDir()
	process.Env = slices.Concat(os.Environ(), []string{fmt.Sprint("GOMAXPROCS=", runtime.GOMAXPROCS(0))}, env,
		[]string{wanDirVariable + "=" + dir, "GOTMPDIR=" + dir})
	process.Stdout = t.Output()
	process.Stderr = process.Stdout
	if err := process.Run(); err != nil {
		t.Fatalf("the simulation failed: %v", err)
	}
}

// exitAfterProfile ends the process with the code that it receives. If WAN_PROFILE names a file, it writes a CPU
// profile there.
func exitAfterProfile(t *testing.T, exit <-chan int) {
	if path := os.Getenv("WAN_PROFILE"); path != "" {
		file, err := os.Create(path)
		if err == nil {
			err = pprof.StartCPUProfile(file)
		}
		if err != nil {
			t.Log("no CPU profile:", err)
		}
	}
	code := <-exit
	pprof.StopCPUProfile()
	os.Exit(code)
}

// newWANHosts creates the links, the keys and the data directories. It starts no node.
func newWANHosts(t *testing.T, text string) *wan {
	setup, err := defaultWANSettings().with(text)
	if err != nil {
		t.Fatal(err)
	}
	n := setup.operators
	w := &wan{setup: setup, views: make([]*apiView, n), cluster: &cluster{t: t,
		nodes: make([]*Node, n), stops: make([]context.CancelFunc, n), done: make([]chan error, n)}}
	w.start.Domain = types.Domain{ChainID: 31337, AVS: types.Address{0xe5}}
	w.period, _ = strconv.ParseUint(setup.config["storage.retention_l1_blocks"], 10, 64) // It is 0 if unset.
	w.links = simnet.New(setup.delay)
	go w.links.Run(t.Context())
	for i := range n {
		w.addOperator(i, w.links.AddHost(setup.uplink(i)))
	}
	return w
}

func newWAN(t *testing.T, text string, change func(w *wan, i int, deps *Dependencies)) *wan {
	w := newWANHosts(t, text)
	setup, n := w.setup, w.setup.operators
	w.change = change
	w.createGenesis()
	w.passEpochs()
	if setup.relayMbit > 0 {
		w.startRelay(setup.relayMbit)
	}
	w.apply(setup)
	began := time.Now()
	for slices.ContainsFunc(w.nodes, func(node *Node) bool {
		return node != nil && (node.network.Connected() < n-setup.down-1 || node.progress.IndexedHeight() < 1)
	}) {
		if time.Sleep(50 * time.Millisecond); time.Since(began) > 2*time.Minute {
			t.Fatal("the nodes did not connect and decide a block within two minutes")
		}
	}
	return w
}

// createGenesis starts the chain with all operators, and with the epoch length and the protocol of the settings.
func (w *wan) createGenesis() {
	p := types.DefaultParams()
	p.EpochBlocks, p.BeaconSteps = uint64(w.setup.epochBlocks), 1_000
	if w.setup.daDraws > 0 {
		p.DADraws = uint32(w.setup.daDraws)
	}
	w.start.Protocol = types.Protocol(w.setup.protocol)
	w.setGenesis(p, w.setup.operators)
}

func (w *wan) must(err error) {
	w.t.Helper()
	if err != nil {
		w.t.Fatal(err)
	}
}

// addOperator creates the keys and the data directory of operator i.
func (w *wan) addOperator(i int, host *simnet.Host) {
	if w.setup.tls == 0 {
		host.SkipTLS()
	}
	key, err := bls.NewSecretKey(rand.NewChaCha8([32]byte{1, byte(i), byte(i >> 8)}))
	w.must(err)
	dir := filepath.Join(os.Getenv(wanDirVariable), strconv.Itoa(i))
	_, err = p2p.LoadIdentity(filepath.Join(dir, "identity"))
	w.must(err)
	id, err := p2p.ReadID(filepath.Join(dir, "identity"))
	w.must(err)
	w.must(vault.Init(filepath.Join(dir, "vault"), key, w.start.Domain))
	w.keys, w.dirs, w.hosts = append(w.keys, key), append(w.dirs, dir), append(w.hosts, host)
	w.members = append(w.members, committee.Member{Operator: types.Address{0xa0, byte(i >> 8), byte(i)},
		Key: key.Public(), Weight: w.setup.stake(i)})
	socket := fmt.Sprintf("/ip4/%s/tcp/9470", host.Addr())
	if w.setup.bareSockets == 0 {
		socket += "/p2p/" + id
	}
	w.start.Sockets = append(w.start.Sockets, socket)
}

// apply changes the uplinks and the faults, and starts or stops nodes.
func (w *wan) apply(s wanSettings) {
	w.current.Store(&s)
	for i, host := range w.hosts {
		host.SetUplink(s.uplink(i))
		if s.amongLast(i, s.down) {
			w.stop(i)
		} else if w.nodes[i] == nil {
			w.run(i)
		}
	}
}

// config returns the configuration of node i. TestHarnessesUseTheSampleConfiguration lists how it differs from the
// sample.
func (w *wan) config(i int) Config {
	cfg := newOperatorConfig()
	cfg.DataDir, cfg.Key.Vault, cfg.Key.Doppelganger = w.dirs[i], filepath.Join(w.dirs[i], "vault"), 0
	cfg.P2P.Listen, cfg.API.Listen = []string{w.hosts[i].Addr().String() + ":9470"}, "127.0.0.1:0"
	cfg.Storage.CacheMB, cfg.Consensus.L1Delay = 4, 2*time.Second // The simulated L1 has a block every second.
	if w.setup.relayMbit > 0 {
		cfg.Relays = []string{wanRelayURL}
	}
	w.must(w.setup.configure(&cfg))
	return cfg
}

// run starts node i with the default configuration.
func (w *wan) run(i int) {
	cfg := w.config(i)
	key, err := openOrObserve(cfg.Key.Vault, w.keys[i], w.start.Domain)
	w.must(err)
	deps := Dependencies{Start: w.start, L1: w.l1, Members: w.members, Keeper: key, Now: time.Now, Log: zerolog.Nop(),
		TreeFrom: w.setup.treeFrom, simulation: simulation{network: w.hosts[i], promisedPeriod: w.period}}
	if i < w.setup.logs {
		deps.Log = zerolog.New(os.Stdout).Level(zerolog.InfoLevel).With().Timestamp().Int("node", i).Logger()
	}
	if w.setup.pairings == 0 {
		deps.simulation.crypto = withoutPairings{}
		deps.simulation.members = func(m p2p.Members) p2p.Members { return anyPeer{m} }
	} else { // Shared tables would share their prepared keys, which hides CPU time.
		deps.Start.Tables = []*committee.Committee{ownTable(w.start.Tables[0]), ownTable(w.start.Tables[1])}
	}
	w.injectFaults(i, &deps)
	if w.change != nil {
		w.change(w, i, &deps)
	}
	node, err := New(cfg, deps)
	w.must(err)
	w.must(node.listener.Close()) // Virtual time would stop while a goroutine waits on a real socket.
	node.listener, err = w.hosts[i].Listen(w.hosts[i].Addr().String() + ":8770")
	w.must(err)
	ctx, stop := context.WithCancel(context.WithValue(context.Background(), simHostKey{}, w.hosts[i]))
	done := make(chan error, 1)
	w.nodes[i], w.views[i], w.stops[i], w.done[i] = node, node.newAPIView(), stop, done
	go func() {
		err := errors.Join(node.Run(ctx), key.Close())
		if ctx.Err() == nil {
			w.t.Errorf("node %d stopped by itself: %v", i, err)
		}
		done <- err
	}()
}

// openOrObserve opens a vault as `espresso operator run` does, which only observes if the safety record is lost.
func openOrObserve(dir string, key *bls.SecretKey, domain types.Domain) (*vault.Vault, error) {
	v, err := vault.Open(dir, key, domain)
	if errors.Is(err, vault.ErrNoRecord) {
		return vault.Observe(dir, key, domain)
	}
	return v, err
}

// withoutPairings accepts every signature, because pairings would take most of a simulation's CPU time.
type withoutPairings struct{ verify.BLS }

func (withoutPairings) Verify(...verify.Claim) error { return nil }

// anyPeer admits a peer without verifying its signature, for the same reason.
type anyPeer struct{ p2p.Members }

func (anyPeer) Verify(types.Address, types.PeerAuth, types.Signature) error { return nil }

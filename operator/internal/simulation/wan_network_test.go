package simulation

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"net"
	"os"
	"path/filepath"
	"runtime/debug"
	"slices"
	"strconv"
	"sync/atomic"
	"testing"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/testutil/simdisk"
	"github.com/espresso-avs/espresso/internal/testutil/simnet"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault"
)

// memoryPerLink raises the memory limit for a large network. The garbage collector would otherwise run all the time.
const memoryPerLink = 660 << 10

// wan is a cluster of real nodes on simulated wide-area links, in virtual time. Computation and disk access only
// take the time that the settings charge for them, so the results are the same on any machine.
type wan struct {
	t       testing.TB
	start   operator.Start
	members []committee.Member
	keys    []*bls.SecretKey
	dirs    []string
	l1      *operatortest.ChangingL1
	links   *simnet.Network
	hosts   []*simnet.Host
	nodes   []*inspect.Node // A node is nil while it is stopped.
	stops   []context.CancelFunc
	done    []chan error

	machines []*machine
	inboxes  []*inbox

	setup   wanSettings
	current atomic.Pointer[wanSettings] // The settings of the running phase.
	views   []*inspect.View
	load    wanLoad
	blobs   wanBlobs
	change  func(w *wan, i int, deps *operator.Dependencies) // Changes a node before it starts. It may be nil.
	// period replaces the slashable window as the shortest retention period. It is the first value of that setting.
	period uint64
}

// runWAN starts a simulated network with the given settings, and calls test once all nodes have indexed a block. A test
// can only call it once. The test runs again in a new process.
func runWAN(t *testing.T, settings string, test func(t *testing.T, w *wan)) {
	t.Helper()
	runWANWith(t, settings, nil, test)
}

// runWANWith is like runWAN, but lets the caller change the dependencies of each node.
func runWANWith(t *testing.T, settings string, change func(w *wan, i int, deps *operator.Dependencies),
	test func(t *testing.T, w *wan)) {
	t.Helper()
	if os.Getenv(operatortest.DirVariable) == "" {
		operatortest.RunInNewProcess(t)
		return
	}
	runWatched(t, func(t *testing.T) { test(t, newWAN(t, settings, change)) })
}

// newWANHosts creates the links, the keys and the data directories. It starts no node.
func newWANHosts(t *testing.T, text string) *wan {
	setup, err := defaultWANSettings().with(text)
	if err != nil {
		t.Fatal(err)
	}
	n := setup.operators
	w := &wan{setup: setup, views: make([]*inspect.View, n), t: t,
		nodes: make([]*inspect.Node, n), stops: make([]context.CancelFunc, n), done: make([]chan error, n)}
	w.start.Domain = types.Domain{ChainID: 31337, AVS: types.Address{0xe5}}
	w.period, _ = strconv.ParseUint(setup.config["storage.retention_l1_blocks"], 10, 64) // It is 0 if unset.
	w.links = simnet.New(setup.delay)
	go w.links.Run(t.Context())
	for i := range n {
		w.addOperator(i, w.links.AddHost(setup.uplink(i)))
	}
	return w
}

func newWAN(t *testing.T, text string, change func(w *wan, i int, deps *operator.Dependencies)) *wan {
	w := newWANHosts(t, text)
	setup, n := w.setup, w.setup.operators
	w.change = change
	debug.SetMemoryLimit(max(debug.SetMemoryLimit(-1), int64(n*n)*memoryPerLink))
	if setup.pairings == 0 { // Real syncs only matter where the CPU time is measured.
		simdisk.SkipSyncs()
	}
	w.createGenesis()
	w.l1 = operatortest.NewChangingL1(w.members, w.start.Sockets, w.members)
	w.l1.Every = time.Second
	if setup.relayMbit > 0 {
		w.startRelay(setup.relayMbit)
	}
	w.apply(setup)
	began := time.Now()
	for slices.ContainsFunc(w.nodes, func(node *inspect.Node) bool {
		return node != nil && (setup.hubsFrom == 0 && node.Network.Connected() < n-setup.down-1 ||
			node.Progress.IndexedHeight() < 1)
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

// setGenesis puts the first n operators into the genesis stake table, which runs the protocol in w.start.
func (w *wan) setGenesis(p types.Params, n int) {
	w.start.Params, w.start.Window = p, operatortest.Window
	w.start.Genesis, w.start.Tables = operatortest.Genesis(w.t, w.start.Protocol, w.members[:n])
	if w.start.HubsFrom = uint16(w.setup.hubsFrom); w.start.HubsFrom > 0 {
		dialable := committee.HubCandidates(w.start.HubsFrom, n, committee.Dialable(w.start.Sockets[:n]))
		for e, c := range w.start.Tables {
			w.start.Tables[e] = c.WithTerms(committee.Terms{Expires: c.Expires(), Protocol: c.Protocol(),
				Dialable: dialable})
		}
	}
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
	dir := filepath.Join(os.Getenv(operatortest.DirVariable), strconv.Itoa(i))
	_, err = p2p.LoadIdentity(filepath.Join(dir, "identity"))
	w.must(err)
	id, err := p2p.ReadID(filepath.Join(dir, "identity"))
	w.must(err)
	w.must(vault.Init(filepath.Join(dir, "vault"), key, w.start.Domain))
	w.keys, w.dirs, w.hosts = append(w.keys, key), append(w.dirs, dir), append(w.hosts, host)
	w.machines, w.inboxes = append(w.machines, &machine{}), append(w.inboxes, &inbox{})
	if w.machines[i].setHardware(w.setup.hardware); !w.setup.isFree() {
		w.machines[i].meterDisk(dir, "store")
	}
	w.members = append(w.members, committee.Member{Operator: types.Address{0xa0, byte(i >> 8), byte(i)},
		Key: key.Public(), Weight: w.setup.stake(i)})
	socket := fmt.Sprintf("/ip4/%s/tcp/9470", host.Addr())
	if w.setup.bareSockets == 0 {
		socket += "/p2p/" + id
	}
	if w.setup.amongLast(i, w.setup.closed) {
		socket = ""
	}
	w.start.Sockets = append(w.start.Sockets, socket)
}

// apply changes the links and the faults, and starts or stops nodes.
func (w *wan) apply(s wanSettings) {
	w.must(errorIf(w.setup.isFree() && !s.isFree(), "a phase can only set cpu or sync if the network does"))
	w.current.Store(&s)
	for i, host := range w.hosts {
		w.machines[i].setHardware(s.hardware)
		host.SetUplink(s.uplink(i))
		host.SetDownlink(s.downMbit)
		if s.amongLast(i, s.down) {
			w.stop(i)
		} else if w.nodes[i] == nil {
			w.run(i)
		}
	}
}

// config returns the configuration of node i. TestHarnessesUseTheSampleConfiguration lists how it differs from the
// sample.
func (w *wan) config(i int) operator.Config {
	cfg := newOperatorConfig()
	cfg.DataDir, cfg.Key.Vault, cfg.Key.Doppelganger = w.dirs[i], filepath.Join(w.dirs[i], "vault"), 0
	cfg.P2P.Listen, cfg.API.Listen = []string{w.hosts[i].Addr().String() + ":9470"}, "127.0.0.1:0"
	if w.setup.amongLast(i, w.setup.closed) {
		cfg.P2P.Listen = nil
	}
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
	deps := operator.Dependencies{Start: w.start, L1: w.l1, Members: w.members, Keeper: key, Now: time.Now,
		Log: zerolog.Nop(), TreeFrom: w.setup.treeFrom}
	hooks := inspect.HooksOf(&deps)
	hooks.Network, hooks.PromisedPeriod = w.hosts[i], w.period
	if i < w.setup.logs {
		deps.Log = zerolog.New(os.Stdout).Level(zerolog.InfoLevel).With().Timestamp().Int("node", i).Logger()
	}
	if w.setup.pairings == 0 {
		hooks.Crypto = withoutPairings{}
		hooks.Members = func(m p2p.Members) p2p.Members { return anyPeer{m} }
	} else { // Shared tables would share their prepared keys, which hides CPU time.
		deps.Start.Tables = []*committee.Committee{operatortest.OwnTable(w.start.Tables[0]),
			operatortest.OwnTable(w.start.Tables[1])}
	}
	w.injectFaults(i, &deps)
	if w.change != nil {
		w.change(w, i, &deps)
	}
	if !w.setup.isFree() {
		deps.Keeper = meteredSigner{deps.Keeper.(simKeeper), w.machines[i]}
	}
	w.wrapHooks(i, hooks)
	deps.Listen = func() net.Listener { // Virtual time would stop while a goroutine waits on a real socket.
		listener, err := w.hosts[i].Listen(w.hosts[i].Addr().String() + ":8770")
		w.must(err)
		return listener
	}
	node, err := operator.New(cfg, deps)
	w.must(err)
	parts := inspect.PartsOf(node)
	ctx, stop := context.WithCancel(context.WithValue(context.Background(), simHostKey{}, w.hosts[i]))
	done := make(chan error, 1)
	w.nodes[i], w.views[i], w.stops[i], w.done[i] = parts, parts.NewView(), stop, done
	go func() {
		err := errors.Join(node.Run(ctx), key.Close())
		if ctx.Err() == nil {
			w.t.Errorf("node %d stopped by itself: %v", i, err)
		}
		done <- err
	}()
}

// wrapHooks connects node i to its machine and its inbox.
func (w *wan) wrapHooks(i int, hooks *inspect.Hooks) {
	if !w.setup.isFree() {
		w.machines[i].meter(hooks)
	}
	hooks.Network = interceptedNetwork{hooks.Network, w.inboxes[i].intercept}
}

func (w *wan) stop(i int) {
	w.t.Helper()
	if w.nodes[i] == nil {
		return
	}
	w.stops[i]()
	if err := <-w.done[i]; err != nil {
		w.t.Errorf("node %d: %v", i, err)
	}
	w.nodes[i] = nil
}

// status returns the progress of node i.
func (w *wan) status(i int) (s api.Status) {
	w.nodes[i].Progress.FillStatus(&s)
	return s
}

// Committee returns a genesis stake table.
func (w *wan) Committee(e types.Epoch) (*committee.Committee, bool) {
	if int(e) < len(w.start.Tables) {
		return w.start.Tables[e], true
	}
	return nil, false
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

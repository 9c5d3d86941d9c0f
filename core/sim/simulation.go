package sim

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// startMs is the initial value of the virtual clock, and the timestamp of the genesis block.
const startMs = 1_700_000_000_000

// Simulation is the state of one run.
type Simulation struct {
	cfg        Config
	rng        *rand.Rand
	nowMs      uint64
	frame      []byte // Reusable buffer for the last encoded message.
	gstMs      uint64
	queue      queue
	seq        uint64
	scheme     scheme
	params     types.Params
	protocol   types.Protocol // Protocol version of epoch 0.
	l1         l1Chain
	epochs     map[types.Epoch]*epoch
	planned    map[types.Epoch]*committee.Committee       // Stake tables that finalized blocks have fixed.
	tables     map[types.Hash]*committee.Committee        // Stake tables by commitment.
	read       map[[2]uint64]*committee.Committee         // Stake tables by epoch and L1 block.
	kept       map[[2]uint64]bool                         // Whether that epoch and L1 block keep the previous table.
	dialables  map[*committee.Committee]types.OperatorSet // The results of dialable.
	beacons    map[types.Hash][]byte
	dealt      map[types.Epoch]*epochDealings
	coins      map[types.Hash]committee.Coin // Common coins by their hash in headers.
	verifier   *verify.Verifier
	checks     verify.Config                                // Configuration of verifier.
	costs      *costMeter                                   // Nil if processing takes no time.
	verified   map[types.Hash]verify.Verified[*types.Block] // Cache of verified fetched blocks.
	domain     types.Domain
	separator  types.Hash
	digests    map[types.Statement]types.Hash // Cache of recent digests.
	genesis    *types.Block
	replicas   []*replica
	byOperator []*replica          // See replicaOf.
	offline    types.OperatorIndex // The operator that goes offline if Config.Away is set.
	loss       float64
	double     float64
	crash      float64
	slowMs     uint64
	chaos      chaos
	load       float64      // Fraction of payload requests that find transactions.
	links      *linkModel   // Nil unless Config.Links is set.
	timed      *timedFaults // Nil unless Config.TimedFaults is set.
	oracle     oracle
	trace      trace
	res        Result
	proposed   map[types.Hash]uint64 // Time at which each block was proposed.
}

// Run runs the simulation for a configuration and seed. A violated invariant is reported in the result, not as an
// error.
func Run(cfg Config, seed uint64) (Result, error) {
	w, err := newSimulation(cfg, seed)
	if err != nil {
		return Result{}, err
	}
	w.runEvents()
	w.oracle.checkProofs()
	w.links.reportGossip()
	w.res.VirtualMs = w.nowMs - startMs
	w.res.Trace = uint64(w.trace)
	if w.res.Fork = w.oracle.fork != ""; w.res.Fork {
		w.violate("%s", w.oracle.fork) // The run may have ended before Config.AfterForkMs had passed.
	}
	w.res.Decided = w.oracle.highest()
	if len(cfg.Twins) > 0 && w.res.Fork {
		w.res.Convicted = w.oracle.received.offenders()
	}
	return w.res, nil
}

func newSimulation(cfg Config, seed uint64) (*Simulation, error) {
	if cfg.TauMs == 0 {
		cfg.TauMs = tauMs
	}
	if cfg.GapTau == 0 {
		cfg.GapTau = 60
	}
	if cfg.HubsFrom != 0 || cfg.SelectHubs != nil {
		cfg.Protocol = max(cmp.Or(cfg.Protocol, types.ProtocolLatest), types.ProtocolHubs)
	}
	if cfg.DrawProviders && cfg.EpochBlocks > 0 {
		cfg.Providers = drawProviders(seed, len(cfg.Operators.members), cfg.EpochBlocks)
	}
	w := &Simulation{cfg: cfg, rng: rand.New(rand.NewPCG(seed, 0x657370726573736f)), nowMs: startMs, trace: traceStart,
		proposed: map[types.Hash]uint64{},
		epochs:   map[types.Epoch]*epoch{}, planned: map[types.Epoch]*committee.Committee{},
		tables: map[types.Hash]*committee.Committee{}, dialables: map[*committee.Committee]types.OperatorSet{},
		read: map[[2]uint64]*committee.Committee{}, kept: map[[2]uint64]bool{}, beacons: map[types.Hash][]byte{},
		dealt: map[types.Epoch]*epochDealings{}, coins: map[types.Hash]committee.Coin{},
		digests: map[types.Statement]types.Hash{}, verified: map[types.Hash]verify.Verified[*types.Block]{}}
	w.res.Seed, w.res.Effects = seed, make([]int, len(cfg.Operators.members))
	w.res.Upload = make([]int, len(cfg.Operators.members))
	if w.domain = cfg.Domain; w.domain == (types.Domain{}) {
		w.domain = types.Domain{ChainID: 1, AVS: types.Address{1}}
	}
	w.separator = w.domain.Separator()
	w.scheme = tokens{w}
	if cfg.RealKeys {
		w.scheme = realKeys{keys: cfg.Operators.keys}
	}
	if err := w.makeGenesis(seed); err != nil {
		return nil, err
	}
	newVerifier := cfg.Verifier
	if newVerifier == nil {
		newVerifier = verify.New
	}
	if cfg.Costs != nil {
		w.costs = &costMeter{costs: *cfg.Costs}
		w.scheme = meteredScheme{w.scheme, w.costs}
	}
	w.checks = verify.Config{Domain: w.domain, Genesis: w.genesis.Hash(), Committees: openedCommittees{w},
		Crypto: w.scheme, Params: w.params}
	w.verifier = newVerifier(w.checks)
	w.gstMs = startMs + cfg.ChaosMs
	w.load = w.drawLoad()
	w.chaos.clocks = rand.New(rand.NewPCG(seed, 0x636c6f636b73))
	if cfg.TimedFaults {
		w.timed = newTimedFaults(w, seed)
	}
	w.oracle = newOracle(w)
	w.startReplicas()
	return w, w.startLinks()
}

// drawLoad returns the fraction of payload requests that find transactions.
func (si *Simulation) drawLoad() float64 {
	switch {
	case si.cfg.Quiet:
		return 0
	case si.cfg.Busy:
		return 1
	}
	return pick(si.rng, 0.1, 0.3, 0.8)
}

// makeGenesis creates the genesis block, the stake tables of epochs 0 and 1, and the stake changes on L1.
func (si *Simulation) makeGenesis(seed uint64) error {
	cfg := &si.cfg
	si.params = types.DefaultParams()
	si.params.EpochBlocks, si.params.BeaconSteps = types.MaxEpochBlocks, beaconSteps
	if cfg.EpochBlocks > 0 {
		si.params.EpochBlocks = cfg.EpochBlocks
	}
	table, err := cfg.Operators.tableOf(cfg.Operators.weights)
	if err != nil {
		return err
	}
	at, leaders := l1Ref(l1Start), types.Keccak([]byte(fmt.Sprint("leaders ", seed)))
	si.genesis = types.Genesis(types.GenesisParams{L1: at, TimestampMs: startMs, Table: table.Commitment(),
		Seed: leaders, EmptyPayload: types.Keccak([]byte("empty"))})
	expires := ^uint64(0)
	if cfg.WindowL1 > 0 {
		expires = l1Start + cfg.WindowL1
	}
	if si.protocol = cfg.Protocol; si.protocol == 0 {
		// The second bit of the seed selects the protocol, because the lowest bit selects whether there is a jointly
		// generated common coin.
		si.protocol = []types.Protocol{types.ProtocolBase, types.ProtocolLatest}[seed/2%2]
	}
	terms := committee.Terms{ReadAt: at, Expires: expires, CoinSeed: leaders, Protocol: si.protocol,
		Dialable: committee.HubCandidates(cfg.HubsFrom, table.N(), si.dialable(table))}
	// Production has no jointly generated common coin in epoch 0. Odd seeds get one anyway, because most runs never
	// leave that epoch.
	if seed%2 == 1 && !cfg.UndealtCoins {
		if _, terms.Coin, err = si.newCoin(table, 0, 0); err != nil {
			return fmt.Errorf("deal the first coin: %w", err)
		}
	}
	si.epochs[0] = si.newEpoch(table.WithEpoch(0, leaders).WithTerms(terms))
	si.planned[0], si.planned[1] = table, table.WithEpoch(1, leaders)
	si.tables[table.Commitment()] = table
	si.l1 = l1Chain{operators: cfg.Operators}
	bad := map[types.OperatorIndex]bool{}
	for _, op := range slices.Concat(cfg.Twins, cfg.Down) {
		bad[op] = true
	}
	if cfg.Away {
		si.offline = si.pickOffline(bad)
		bad[si.offline] = true
	}
	if cfg.Churn {
		si.l1.planChanges(si.rng, bad, 4*3600)
	}
	return nil
}

// pickOffline returns an honest operator without which the others still have a quorum.
func (si *Simulation) pickOffline(bad map[types.OperatorIndex]bool) types.OperatorIndex {
	weights, from := si.cfg.Operators.weights, si.rng.IntN(len(si.cfg.Operators.weights))
	for i := range weights {
		op := types.OperatorIndex((from + i) % len(weights))
		if bad[op] || weights[op] == 0 {
			continue
		}
		bad[op] = true
		ok := isTolerable(weights, bad)
		delete(bad, op)
		if ok {
			return op
		}
	}
	return types.OperatorIndex(len(weights)) // No operator qualifies.
}

// startReplicas creates one replica for each online operator, and two for a twin, a Byzantine operator that uses its
// key in both.
func (si *Simulation) startReplicas() {
	si.byOperator = make([]*replica, len(si.cfg.Operators.members))
	for i := range si.cfg.Operators.members {
		op := types.OperatorIndex(i)
		if slices.Contains(si.cfg.Down, op) {
			continue
		}
		twin := slices.Contains(si.cfg.Twins, op)
		si.addReplica(op, twin, fmt.Sprintf("%d", i))
		si.byOperator[op] = si.replicas[len(si.replicas)-1]
		if twin {
			si.addReplica(op, twin, fmt.Sprintf("%d'", i))
		}
	}
}

func (si *Simulation) addReplica(op types.OperatorIndex, twin bool, name string) {
	r := &replica{w: si, op: op, twin: twin, name: hotshot.Peer(name), id: len(si.replicas),
		peer: hotshot.PeerOf(si.cfg.Operators.members[op].Operator), timers: map[hotshot.TimerKind]uint64{},
		era: types.Rank{View: 1}, tipMs: startMs} // That is no era, so noteEra sets the role.
	r.disk, r.provider = newDisk(si.genesis.Hash()), provider{Provider: si.cfg.Providers[op]}
	si.replicas = append(si.replicas, r)
}

// maxEvents returns the number of events after which a run is aborted.
func (si *Simulation) maxEvents() int {
	blocks := si.cfg.Blocks
	if si.links != nil {
		blocks += si.links.NewHubBlocks
	}
	return 2_000_000 + 2_000*blocks*len(si.replicas) + int(si.cfg.PlayMs)
}

func (si *Simulation) runEvents() {
	if si.cfg.ChaosMs > 0 && si.cfg.ChaosFrom == 0 {
		si.beginChaos()
	} else {
		si.loss, si.crash = si.cfg.Loss, si.cfg.Restarts
	}
	for _, r := range si.replicas {
		si.after(si.rng.Uint64N(10), r.boot)
		si.after(si.rng.Uint64N(l1Tick), r.pollL1)
	}
	si.startOutages(0)
	if si.cfg.Away {
		si.takeOneOffline()
	}
	if si.cfg.Script != nil {
		si.cfg.Script(&Control{si})
	}
	for si.res.Violation == "" && si.res.Steps < si.maxEvents() {
		e, ok := si.queue.pop()
		if !ok || e.at > si.oracle.deadline() {
			if si.res.Excused = !si.hasQuorumWithout(nil); si.res.Excused {
				return // The working operators lack a quorum, or a gateway.
			}
			si.violate("liveness: no new block within %d view timeouts after GST: %s", si.cfg.GapTau,
				si.oracle.heights())
			return
		}
		si.nowMs = e.at
		si.res.Steps++
		e.do()
		if si.nowMs >= si.gstMs && si.oracle.satisfied(si.cfg.Blocks) {
			return
		}
	}
	if si.res.Violation == "" {
		si.violate("liveness: the run did not finish within %d events", si.res.Steps)
	}
}

// takeOneOffline takes one honest operator offline for three epochs.
func (si *Simulation) takeOneOffline() {
	i := slices.IndexFunc(si.replicas, func(r *replica) bool { return r.op == si.offline })
	if i < 0 {
		return
	}
	r := si.replicas[i]
	si.after(si.rng.Uint64N(5*si.cfg.TauMs), func() {
		since := si.res.Epoch
		si.addLineOf(r, "goes away", "")
		r.away = true
		r.crash()
		var back func()
		back = func() {
			if si.res.Epoch < since+3 {
				si.after(si.cfg.TauMs, back)
				return
			}
			r.away = false
			si.addLineOf(r, "comes back", "after %d epochs", si.res.Epoch-since)
			r.boot()
		}
		si.after(si.cfg.TauMs, back)
	})
}

func (si *Simulation) violate(format string, args ...any) {
	if si.res.Violation == "" {
		si.res.Violation = fmt.Sprintf(format, args...)
		si.addLine("", "VIOLATION", "%s", si.res.Violation)
	}
}

// trace is an FNV-1a hash of all events, in order.
type trace uint64

const traceStart trace = 0xcbf29ce484222325

func (si *Simulation) addToTrace(parts ...uint64) {
	for _, p := range parts {
		for range 8 {
			si.trace = (si.trace ^ trace(p&0xff)) * 0x100000001b3
			p >>= 8
		}
	}
}

// digest returns the signing digest of a statement, using a cache.
func (si *Simulation) digest(s types.Statement) types.Hash {
	d, known := si.digests[s]
	if !known {
		if len(si.digests) > 256 {
			clear(si.digests)
		}
		d = types.Digest(si.separator, s)
		si.digests[s] = d
	}
	return d
}

func pick[T any](rng *rand.Rand, of ...T) T { return of[rng.IntN(len(of))] }

// after calls do after ms milliseconds of virtual time.
func (si *Simulation) after(ms uint64, do func()) {
	si.seq++
	si.queue.push(event{si.nowMs + ms, si.seq, do})
}

package sim

import (
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// startMs is the virtual clock's first reading, and the genesis block's time.
const startMs = 1_700_000_000_000

// Simulation is one schedule.
type Simulation struct {
	cfg       Config
	rng       *rand.Rand
	nowMs     uint64
	frame     []byte // the last on the wire
	gstMs     uint64
	queue     queue
	seq       uint64
	scheme    scheme
	params    types.Params
	protocol  types.Protocol // of epoch 0
	l1        l1Chain
	epochs    map[types.Epoch]*epoch
	planned   map[types.Epoch]*committee.Committee // tables that a decided root fixed
	tables    map[types.Hash]*committee.Committee  // by commitment
	read      map[[2]uint64]*committee.Committee   // by epoch and L1 block
	kept      map[[2]uint64]bool                   // whose reading keeps the table before
	beacons   map[types.Hash][]byte
	dealt     map[types.Epoch]*epochDealings
	coins     map[types.Hash]committee.Coin // by the hash that a header names
	verifier  *verify.Verifier
	checks    verify.Config                                // of verifier
	costs     *costMeter                                   // nil: work takes no time
	verified  map[types.Hash]verify.Verified[*types.Block] // that somebody fetched
	domain    types.Domain
	separator types.Hash
	digests   map[types.Statement]types.Hash // of what was signed last: most sign the same
	genesis   *types.Block
	replicas  []*replica
	offline   types.OperatorIndex // Config.Away: who goes
	loss      float64
	double    float64
	crash     float64
	slowMs    uint64
	chaos     chaos
	load      float64 // share of payload requests that find something to order
	oracle    oracle
	trace     trace
	res       Result
	proposed  map[types.Hash]uint64 // when
}

// Run plays the schedule that a seed draws from a configuration.
func Run(cfg Config, seed uint64) (Result, error) {
	w, err := newSimulation(cfg, seed)
	if err != nil {
		return Result{}, err
	}
	w.play()
	w.res.VirtualMs = w.nowMs - startMs
	w.res.Trace = uint64(w.trace)
	w.res.Fork = w.oracle.fork
	w.res.Decided = w.oracle.highest()
	if len(cfg.Twins) > 0 && w.res.Fork {
		w.res.Convicted = w.oracle.received.convict()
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
	if cfg.DrawProviders && cfg.EpochBlocks > 0 {
		cfg.Providers = drawProviders(seed, len(cfg.Operators.members), cfg.EpochBlocks)
	}
	w := &Simulation{cfg: cfg, rng: rand.New(rand.NewPCG(seed, 0x657370726573736f)), nowMs: startMs, trace: traceStart,
		proposed: map[types.Hash]uint64{},
		epochs:   map[types.Epoch]*epoch{}, planned: map[types.Epoch]*committee.Committee{},
		tables: map[types.Hash]*committee.Committee{},
		read:   map[[2]uint64]*committee.Committee{}, kept: map[[2]uint64]bool{}, beacons: map[types.Hash][]byte{},
		dealt: map[types.Epoch]*epochDealings{}, coins: map[types.Hash]committee.Coin{},
		digests: map[types.Statement]types.Hash{}, verified: map[types.Hash]verify.Verified[*types.Block]{}}
	w.res.Seed, w.res.Effects = seed, make([]int, len(cfg.Operators.members))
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
	switch {
	case cfg.Quiet:
	case cfg.Busy:
		w.load = 1
	default:
		w.load = pick(w.rng, 0.1, 0.3, 0.8)
	}
	w.chaos.clocks = rand.New(rand.NewPCG(seed, 0x636c6f636b73))
	w.oracle = newOracle(w)
	w.startReplicas()
	return w, nil
}

// makeGenesis makes genesis, the tables of epochs 0 and 1, and what happens to stake on the L1.
func (w *Simulation) makeGenesis(seed uint64) error {
	cfg := &w.cfg
	w.params = types.DefaultParams()
	w.params.EpochBlocks, w.params.BeaconSteps = types.MaxEpochBlocks, beaconSteps
	if cfg.EpochBlocks > 0 {
		w.params.EpochBlocks = cfg.EpochBlocks
	}
	table, err := cfg.Operators.tableOf(cfg.Operators.weights)
	if err != nil {
		return err
	}
	at, leaders := l1Ref(l1Start), types.Keccak([]byte(fmt.Sprint("leaders ", seed)))
	w.genesis = types.Genesis(types.GenesisParams{L1: at, TimestampMs: startMs, Table: table.Commitment(),
		Seed: leaders, EmptyPayload: types.Keccak([]byte("empty"))})
	expires := ^uint64(0)
	if cfg.WindowL1 > 0 {
		expires = l1Start + cfg.WindowL1
	}
	if w.protocol = cfg.Protocol; w.protocol == 0 {
		w.protocol = []types.Protocol{types.ProtocolBase, types.ProtocolLatest}[seed/2%2] // the coin goes with seed%2
	}
	terms := committee.Terms{ReadAt: at, Expires: expires, CoinSeed: leaders, Protocol: w.protocol}
	if seed%2 == 1 && !cfg.UndealtCoins { // at genesis nobody had dealt; but most schedules end in epoch 0
		if _, terms.Coin, err = w.newCoin(table, 0, 0); err != nil {
			return fmt.Errorf("deal the first coin: %w", err)
		}
	}
	w.epochs[0] = w.newEpoch(table.WithEpoch(0, leaders).WithTerms(terms))
	w.planned[0], w.planned[1] = table, table.WithEpoch(1, leaders)
	w.tables[table.Commitment()] = table
	w.l1 = l1Chain{operators: cfg.Operators}
	bad := map[types.OperatorIndex]bool{}
	for _, op := range slices.Concat(cfg.Twins, cfg.Down) {
		bad[op] = true
	}
	if cfg.Away {
		w.offline = w.pickOffline(bad)
		bad[w.offline] = true
	}
	if cfg.Churn {
		w.l1.planChanges(w.rng, bad, 4*3600)
	}
	return nil
}

// pickOffline is an honest operator that the others can do without.
func (w *Simulation) pickOffline(bad map[types.OperatorIndex]bool) types.OperatorIndex {
	weights, from := w.cfg.Operators.weights, w.rng.IntN(len(w.cfg.Operators.weights))
	for i := range weights {
		op := types.OperatorIndex((from + i) % len(weights))
		if bad[op] || weights[op] == 0 {
			continue
		}
		bad[op] = true
		ok := sound(weights, bad)
		delete(bad, op)
		if ok {
			return op
		}
	}
	return types.OperatorIndex(len(weights)) // nobody
}

// startReplicas starts a replica for every operator that is up, two for a twin.
func (w *Simulation) startReplicas() {
	for i := range w.cfg.Operators.members {
		op := types.OperatorIndex(i)
		if slices.Contains(w.cfg.Down, op) {
			continue
		}
		twin := slices.Contains(w.cfg.Twins, op)
		w.addReplica(op, twin, fmt.Sprintf("%d", i))
		if twin {
			w.addReplica(op, twin, fmt.Sprintf("%d'", i))
		}
	}
}

func (w *Simulation) addReplica(op types.OperatorIndex, twin bool, name string) {
	r := &replica{w: w, op: op, twin: twin, name: hotshot.Peer(name), id: len(w.replicas),
		timers: map[hotshot.TimerKind]uint64{}}
	r.disk, r.provider = newDisk(w.genesis.Hash()), provider{Provider: w.cfg.Providers[op]}
	w.replicas = append(w.replicas, r)
}

// maxEvents ends a schedule that runs away.
func (w *Simulation) maxEvents() int {
	return 2_000_000 + 2_000*w.cfg.Blocks*len(w.replicas) + int(w.cfg.PlayMs)
}

func (w *Simulation) play() {
	if w.cfg.ChaosMs > 0 {
		w.loss = pick(w.rng, 0, 0.02, 0.1, 0.3)
		w.double = pick(w.rng, 0, 0.05)
		w.crash = pick(w.rng, 0, 0, 0.002, 0.01)
		w.slowMs = pick(w.rng, uint64(20), w.cfg.TauMs/4, w.cfg.TauMs)
		w.chaos.views = w.rng.IntN(2) == 0
		w.keepPartitioning()
		w.after(w.cfg.ChaosMs, w.stabilise)
	} else {
		w.loss, w.crash = w.cfg.Loss, w.cfg.Restarts
	}
	for _, r := range w.replicas {
		w.after(w.rng.Uint64N(10), r.boot)
		w.after(w.rng.Uint64N(l1Tick), r.lookAtL1)
	}
	w.startOutages(0)
	if w.cfg.Away {
		w.takeOneOffline()
	}
	if w.cfg.Script != nil {
		w.cfg.Script(&Control{w})
	}
	for w.res.Violation == "" && w.res.Steps < w.maxEvents() {
		e, ok := w.queue.pop()
		if !ok || e.at > w.oracle.deadline() {
			if !w.canSpare(nil) {
				return // L1 gave nodes that are out more stake than the protocol can do without
			}
			w.violate("liveness: no new block within %d tau after GST: %s", w.cfg.GapTau, w.oracle.heights())
			return
		}
		w.nowMs = e.at
		w.res.Steps++
		e.do()
		if w.nowMs >= w.gstMs && w.oracle.satisfied(w.cfg.Blocks) {
			return
		}
	}
	if w.res.Violation == "" {
		w.violate("liveness: %d events and no end", w.res.Steps)
	}
}

// takeOneOffline takes one honest operator off for three epochs.
func (w *Simulation) takeOneOffline() {
	i := slices.IndexFunc(w.replicas, func(r *replica) bool { return r.op == w.offline })
	if i < 0 {
		return
	}
	r := w.replicas[i]
	w.after(w.rng.Uint64N(5*w.cfg.TauMs), func() {
		since := w.res.Epoch
		w.addLineOf(r, "goes away", "")
		r.away = true
		r.crash()
		var back func()
		back = func() {
			if w.res.Epoch < since+3 {
				w.after(w.cfg.TauMs, back)
				return
			}
			r.away = false
			w.addLineOf(r, "comes back", "after %d epochs", w.res.Epoch-since)
			r.boot()
		}
		w.after(w.cfg.TauMs, back)
	})
}

func (w *Simulation) violate(format string, args ...any) {
	if w.res.Violation == "" {
		w.res.Violation = fmt.Sprintf(format, args...)
		w.addLine("", "VIOLATION", "%s", w.res.Violation)
	}
}

// trace is FNV-1a over everything that happened, in order.
type trace uint64

const traceStart trace = 0xcbf29ce484222325

func (w *Simulation) addToTrace(parts ...uint64) {
	for _, p := range parts {
		for range 8 {
			w.trace = (w.trace ^ trace(p&0xff)) * 0x100000001b3
			p >>= 8
		}
	}
}

// digest is what a key signs of a statement.
func (w *Simulation) digest(s types.Statement) types.Hash {
	d, known := w.digests[s]
	if !known {
		if len(w.digests) > 256 {
			clear(w.digests)
		}
		d = types.Digest(w.separator, s)
		w.digests[s] = d
	}
	return d
}

func pick[T any](rng *rand.Rand, of ...T) T { return of[rng.IntN(len(of))] }

// after runs a deed in virtual time.
func (w *Simulation) after(ms uint64, do func()) {
	w.seq++
	w.queue.push(event{w.nowMs + ms, w.seq, do})
}

package simulation

import (
	"cmp"
	"context"
	"encoding/binary"
	"errors"
	"math/rand/v2"
	"os"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/core/mempool"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/app/deployconfig"
	"github.com/espresso-avs/espresso/internal/httpx"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/internal/inspect"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
	"github.com/espresso-avs/espresso/operator/vault"
)

// The files rehearsal*_test.go run whole nodes with the values of a launch on mainnet. See
// docs/internals/simulation.md.

const (
	// Each node has one core, because the beacon may need the second one.
	rehearsalNetwork = "n=4,skew=0.7,cpu=1,cores=1,sync=3,mbit=25,tls=1"

	rehearsalTxBytes  = 2000
	rehearsalInterval = 200 * time.Millisecond // Between two transactions.
	squaringTime      = 1610 * time.Nanosecond // 1.4 µs, plus 15% for the proof. See core/beacon/doc.go.
	// slowBeaconSteps is the length of a VDF whose squarings wait in virtual time.
	slowBeaconSteps = 2040
)

// rehearsal is a network with the sample deployment and the sample configuration.
type rehearsal struct {
	*simNetwork
	shorten    time.Duration // The divisor for the epochs, the beacon and the phases. It is 1 in the real rehearsal.
	beaconTime time.Duration
	began      time.Time
	submitted  uint64      // The number of transactions, each of which starts with its own number.
	due        []time.Time // When each transaction that no node has accepted yet was created.
	retries    int         // The number of rejected submissions in this phase.
	epoch      types.Epoch
	epochs     []rehearsalEpoch
}

// rehearsalPhase describes the conditions of one part of the run, and the service that users must get under them.
type rehearsalPhase struct {
	name     string
	idle     bool
	impaired bool          // If set, nodes may be unhealthy, and fallback eras may occur.
	delivery time.Duration // The limit for each transaction, and for the time between two blocks.
}

func TestRehearsal(t *testing.T) {
	if os.Getenv("REHEARSAL") == "" {
		t.Skip("run `make rehearsal-test`")
	}
	if os.Getenv(operatortest.DirVariable) == "" {
		operatortest.RunInNewProcess(t, "GOMAXPROCS=1", "NO_PROXY=*")
		return
	}
	runtime.MemProfileRate = memorySampleBytes
	runWatched(t, func(t *testing.T) { newRehearsal(t).run() })
}

// run covers six epochs under load. The fallback eras include the root and the end of epoch 2, and Ethereum has no
// finality at the next two roots.
func (r *rehearsal) run() {
	p, load := &r.start.Params, rehearsalPhase{name: "load", delivery: 3 * time.Second}
	impaired := func(name string, delivery time.Duration) rehearsalPhase {
		return rehearsalPhase{name: name, impaired: true, delivery: delivery}
	}
	r.play(load, r.untilHeight(p.Root(2)-20))

	r.blockLeaders(func(*types.Block) bool { return true })
	first := r.height() + 3 // Earlier proposals may already have arrived.
	hourIsOver := after(time.Hour / r.shorten)
	r.play(impaired("fallback eras", simRecoveryLimit), func() bool { return hourIsOver() && r.epoch > 2 })
	r.checkOnlyLanes(first)
	r.filterMessages(nil)
	r.play(impaired("recovery", simRecoveryLimit), after(time.Minute))
	r.play(load, r.untilHeight(p.Last(3)-types.Height(p.EpochBlocks/4)))

	r.ethereum.change(func() { r.ethereum.faults["l1-no-finality"]++ })
	r.play(impaired("no finality", simDeliveryLimit), after(time.Hour/r.shorten))
	r.ethereum.change(func() { r.ethereum.faults["l1-no-finality"]-- })
	r.play(impaired("recovery", simDeliveryLimit), after(2*time.Minute))
	r.play(load, r.untilHeight(p.First(max(6, r.epoch+1))+8))
	// The first fallback era allocates buffers for larger blocks, which stay in use.
	r.checkMemory("since epoch 3", r.epochs[3].memory, r.epochs[len(r.epochs)-1].memory)

	r.play(load, after(time.Minute))
	beforeIdling := readMemory()
	r.play(rehearsalPhase{name: "idle", idle: true, delivery: load.delivery}, after(30*time.Minute/r.shorten))
	r.play(load, after(time.Minute))
	r.checkMemory("across the idle phase", beforeIdling, readMemory())
	r.checkTables()
	r.checkBeacon()
	r.readFromGenesis()
}

// mainnet returns mainnet's Ethereum, with the parameters that `espresso deploy` selects there for the sample.
func mainnet(w *wan) simL1Settings {
	s := simL1Settings{blockTime: 12 * time.Second, finality: 64, finalityStep: 32, states: 128, window: simL1Window}
	sample, err := deployconfig.Load("../../../config-files/deploy.yaml")
	w.must(err)
	s.params, err = sample.Parameters(deploy.Conditions{Window: simL1Window, L1Block: s.blockTime,
		Finality: uint64(s.finality + s.finalityStep)})
	w.must(err)
	return s
}

func newRehearsal(t *testing.T) *rehearsal {
	w, shorten := newWANHosts(t, rehearsalNetwork), testsize.Of(t, "SHORTEN", 1, 1)
	settings := mainnet(w)
	p := &settings.params
	t.Logf("the sample's parameters are %+v; durations are divided by %d", *p, shorten)
	r := &rehearsal{shorten: time.Duration(shorten), beaconTime: time.Duration(p.BeaconSteps/shorten) * squaringTime,
		began: time.Now()}
	p.EpochBlocks, p.BeaconSteps = p.EpochBlocks/shorten, slowBeaconSteps
	r.simNetwork = newSimNetwork(w, settings)
	for i := range r.nodes {
		r.startNode(i)
	}
	r.until("healthy nodes", func() bool { return r.height() > 2 && r.checkHealth() == nil })
	return r
}

// startNode only changes the directories and the addresses of the sample configuration.
func (r *rehearsal) startNode(i int) {
	cfg, own := newOperatorConfig(), r.config(i)
	cfg.DataDir, cfg.Key.Vault, cfg.P2P.Listen = own.DataDir, own.Key.Vault, own.P2P.Listen
	cfg.API.Listen = strings.TrimPrefix(r.apiURL(i), "http://")
	key, err := vault.Open(cfg.Key.Vault, r.keys[i], r.start.Domain)
	r.must(err)
	deps := operator.Dependencies{Keeper: meteredSigner{key, r.machines[i]}, Log: nodeLog(i)}
	inspect.HooksOf(&deps).SquaringDelay = r.beaconTime / slowBeaconSteps
	ctx := context.WithValue(r.t.Context(), simHostKey{}, r.hosts[i])
	node, err := r.openNode(ctx, i, cfg, r.dialEthereum(deps.Log, httpx.SharedTransport), deps)
	r.must(err)
	r.nodes[i] = inspect.PartsOf(node)
	r.views[i] = r.nodes[i].NewView()
	go func() { r.t.Errorf("node %d stopped: %v", i, node.Run(ctx)) }()
}

// height returns the newest height that all nodes serve.
func (r *rehearsal) height() types.Height {
	return slices.MinFunc(r.views, func(a, b *inspect.View) int { return cmp.Compare(a.Tip(), b.Tip()) }).Tip()
}

func (r *rehearsal) blockAt(h types.Height) *types.Block {
	b, err := r.nodes[0].Disk.BlockAt(h)
	r.must(err)
	return b
}

func (r *rehearsal) untilHeight(h types.Height) func() bool {
	return func() bool { return r.height() >= h }
}

func after(d time.Duration) func() bool {
	end := time.Now().Add(d)
	return func() bool { return !time.Now().Before(end) }
}

// play runs a phase until it is done.
func (r *rehearsal) play(phase rehearsalPhase, done func() bool) {
	began, first, used := time.Now(), r.height(), r.totalUsage()
	height, advanced, slowest := first, began, time.Duration(0)
	for step := time.Duration(0); !done(); step += rehearsalInterval {
		if !phase.idle {
			r.submit(phase)
		}
		time.Sleep(rehearsalInterval)
		if r.height() > height {
			height, advanced = r.height(), time.Now()
		}
		if slowest = max(slowest, time.Since(advanced), r.longestWait()); slowest > phase.delivery {
			r.t.Fatalf("%s, at %v: a block or a transaction has taken %v", phase.name, r.status(0).Rank, slowest)
		}
		if !phase.impaired && step%(5*time.Second) == 0 {
			r.must(r.checkHealth())
		}
		if step%time.Minute == 0 {
			r.useEthereum()
		}
		if height > r.start.Params.Last(r.epoch)+4 {
			r.noteEpoch(phase)
		}
	}
	took, used := time.Since(began), r.totalUsage().plus(-1, used)
	nodeSeconds := took.Seconds() * float64(len(r.nodes))
	r.t.Logf("%s: %d blocks in %v, until %v; the longest wait was %v; %d retries; per node: %.1f%% of a core and "+
		"%.0f syncs/s", phase.name, height-first, took, r.status(0).Rank, slowest, r.retries,
		100*used.CPU.Seconds()/nodeSeconds, float64(used.Syncs)/nodeSeconds)
	r.retries = 0
}

// submit sends the transactions that are due to one node after another. In an impaired phase, a node may respond that
// it is busy. The user then retries, and that time counts toward the transaction's limit.
func (r *rehearsal) submit(phase rehearsalPhase) {
	for r.due = append(r.due, time.Now()); len(r.due) > 0; r.due = r.due[1:] {
		entry, data := int(r.submitted)%len(r.nodes), make([]byte, rehearsalTxBytes)
		binary.BigEndian.PutUint64(data, r.submitted)
		_, _ = rand.NewChaCha8([32]byte(data)).Read(data[8:])
		hash, err := r.views[entry].Submit(r.t.Context(), payload.Transaction{Namespace: 1, Data: data})
		var rejection *mempool.Refusal
		if phase.impaired && errors.As(err, &rejection) && rejection.Reason == mempool.Busy {
			r.retries++
			return
		}
		r.must(err)
		r.submitted++
		r.load.pending = append(r.load.pending, wanSample{hash, entry, r.due[0]})
	}
}

// longestWait returns the age of the oldest transaction that its entry node has not indexed.
func (r *rehearsal) longestWait() time.Duration {
	for l := &r.load; len(l.pending) > 0; l.pending = l.pending[1:] {
		if tx := l.pending[0]; !r.knowsFinal(r.nodes[tx.entry], tx.hash) {
			return time.Since(tx.at)
		}
	}
	if len(r.due) > 0 {
		return time.Since(r.due[0])
	}
	return 0
}

// useEthereum posts a checkpoint, and delegates more stake to the smallest operator.
func (r *rehearsal) useEthereum() {
	e, smallest := r.ethereum, &r.members[len(r.members)-1]
	e.postCheckpoint(r.height(), r.blockAt)
	smallest.Weight += 100
	e.change(func() { e.next.members[common.Address(smallest.Operator)] = *smallest })
}

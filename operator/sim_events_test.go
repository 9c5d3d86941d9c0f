package operator

import (
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/vault"
)

// simActions holds the events of a scenario. An action returns when its event is over.
var simActions = map[string]func(*sim, simEvent){
	"join":           onEachNode((*simOperator).join),
	"leave":          onEachNode((*simOperator).leave),
	"rotate-key":     onEachNode((*simOperator).rotateKey),
	"crash":          onEachNode((*simOperator).restart),
	"restart":        onEachNode((*simOperator).restart),
	"lose-store":     onEachNode((*simOperator).loseStore),
	"partition":      onEachNode((*simOperator).separate),
	"slow-indexer":   onEachNode(func(o *simOperator, e simEvent) { o.s.during(e, o.slow.Store) }),
	"full-disk":      onEachNode(func(o *simOperator, e simEvent) { o.s.during(e, o.diskFull.Store) }),
	"upgrade":        (*sim).upgrade,
	"no-checkpoints": func(s *sim, e simEvent) { s.sleepSeconds(e.For) },
	"l1-stall":       (*sim).impairEthereum,
	"l1-unreachable": (*sim).impairEthereum,
	"l1-no-finality": (*sim).impairEthereum,
	"load":           (*sim).submitLoad,
	"flood":          (*sim).flood,
	"bad-batches":    onEachNode((*simOperator).sendBadBatches),
	"bad-blobs":      onEachNode((*simOperator).sendBadBlobs),
	"client":         (*sim).startClient,
	"full-node":      (*sim).startFullNode,
	"archive":        (*sim).startFullNode,
}

// onEachNode applies an action to all nodes of an event at the same time.
func onEachNode(action func(*simOperator, simEvent)) func(*sim, simEvent) {
	return func(s *sim, e simEvent) {
		var all sync.WaitGroup
		for _, i := range e.Nodes {
			all.Go(func() { s.withTurn(func() { action(s.operators[i], e) }) })
		}
		s.withoutTurn(all.Wait)
	}
}

// during turns a fault on for the duration of an event.
func (s *sim) during(e simEvent, set func(on bool)) {
	set(true)
	s.noteDisruption()
	s.sleepSeconds(e.For)
	set(false)
	s.noteDisruption()
}

func (s *sim) impairEthereum(e simEvent) {
	s.during(e, func(on bool) {
		s.ethereum.change(func() { s.ethereum.faults[e.Do] += map[bool]int{true: 1, false: -1}[on] })
	})
}

func (s *sim) isEthereumImpaired() bool {
	return s.active["l1-stall"]+s.active["l1-unreachable"]+s.active["l1-no-finality"] > 0
}

func (s *sim) upgrade(simEvent) {
	s.ethereum.change(func() {
		s.ethereum.emit(s.ethereum.deployment.EspressoAVS, bindings.EspressoAVSMetaData, "ReleaseNotice",
			[]common.Hash{{1}}, registry.VersionWith("v1.0.0", types.ProtocolLatest), uint64(time.Now().Unix()), "")
	})
	s.sleepUntil(func() bool { return s.currentTable().Protocol() == types.ProtocolLatest })
}

// setRegistered changes the operator set, and waits until that transaction is in a block.
func (o *simOperator) setRegistered(registered bool) {
	e, address := o.s.ethereum, common.Address(o.member.Operator)
	e.change(func() {
		if e.next.members[address] = o.member; !registered {
			delete(e.next.members, address)
		}
	})
	o.s.sleepUntil(func() (mined bool) {
		e.change(func() { _, in := e.blocks[len(e.blocks)-1].members[address]; mined = in == registered })
		return mined
	})
}

func (o *simOperator) isMember() bool {
	_, in := o.s.currentTable().Index(o.member.Operator)
	return in
}

func (o *simOperator) join(simEvent) {
	o.setRegistered(true)
	o.switchOn()
	o.s.sleepUntil(o.isMember)
}

// deregister returns one epoch after the operator's last one.
func (o *simOperator) deregister() {
	o.setRegistered(false)
	o.s.sleepUntil(func() bool { return !o.isMember() })
	left := o.s.currentTable().Epoch()
	o.s.sleepUntil(func() bool { return o.s.currentTable().Epoch() > left })
}

// leave keeps the node running if the event has no duration. Otherwise it switches the node off too early, but only
// once operator 0 has all payloads, so that no data is lost. No operator has whole blobs, so those rule that out.
func (o *simOperator) leave(e simEvent) {
	if o.deregister(); e.For > 0 && !o.s.hasTraffic(simBlobs) {
		o.s.sleepSeconds(e.For)
		o.s.expect(simRunLimit, func() error { return o.s.readPayloads(o.s.operators[0].url(), 1, math.MaxInt) })
		o.switchOff(false)
	}
}

// rotateKey leaves, and joins with a new key. The node keeps its old key for the duration of the event.
func (o *simOperator) rotateKey(e simEvent) {
	s := o.s
	o.deregister()
	key, err := bls.NewSecretKey(rand.NewChaCha8(o.key.Public().Hash()))
	s.must(err)
	o.member.Key = key.Public()
	o.setRegistered(true)
	s.sleepSeconds(e.For)
	o.switchOff(false)
	s.sleep(time.Second)
	o.key, o.cfg.Key.Vault, o.synced = key, o.cfg.Key.Vault+"-new", false
	s.must(vault.Init(o.cfg.Key.Vault, key, s.start.Domain))
	o.switchOn()
	s.sleepUntil(o.isMember)
}

func (o *simOperator) restart(e simEvent) {
	o.switchOff(e.Do == "crash")
	o.s.sleepSeconds(e.For)
	o.switchOn()
}

// loseStore follows "Remove the store" in docs/operators/storage.md. It skips an operator with a third of the stake,
// because the protocol does not promise to survive the loss of that much data.
func (o *simOperator) loseStore(e simEvent) {
	table := o.s.currentTable()
	if i, in := table.Index(o.member.Operator); in && table.Member(i).Weight >= table.Blocking() {
		o.s.counts[e.Do]--
		return
	}
	o.switchOff(false)
	o.s.sleepSeconds(e.For)
	o.s.must(os.RemoveAll(filepath.Join(o.cfg.DataDir, "store")))
	o.synced = false
	o.switchOn()
}

// sendBadBatches does not count as a disruption, because the other operators must not suffer from it.
func (o *simOperator) sendBadBatches(e simEvent) {
	o.faultyUntil = time.Now().Add(time.Duration(e.For) * time.Second)
	o.fault.Store(1 + o.s.random.Int32N(int32(authorFaults)-1))
	o.s.sleepSeconds(e.For)
	o.fault.Store(int32(authorHonest))
}

func (o *simOperator) separate(e simEvent) {
	o.s.during(e, func(on bool) {
		o.zone = map[bool]int{true: 1}[on]
		o.s.hosts[o.index].SetZone(o.zone)
	})
}

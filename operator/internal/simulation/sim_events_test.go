package simulation

import (
	"strings"
	"sync"
	"time"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/internal/operatortest"
)

// simActions holds the events of a scenario. An action returns when its event is over.
var simActions = map[string]func(*sim, simEvent){
	"join":             onEachNode((*simOperator).join),
	"leave":            onEachNode((*simOperator).leave),
	"turn-off":         onEachNode((*simOperator).turnOff),
	"abandon":          onEachNode((*simOperator).abandon),
	"rotate-key":       onEachNode((*simOperator).rotateKey),
	"crash":            onEachNode((*simOperator).restart),
	"restart":          onEachNode((*simOperator).restart),
	"lose-store":       oneAfterAnother((*simOperator).loseStore),
	"lose-disk":        oneAfterAnother((*simOperator).loseDisk),
	"damage":           oneAfterAnother((*simOperator).damage),
	"overload":         onEachNode((*simOperator).overload),
	"fallback":         (*sim).forceFallback,
	"move":             oneAfterAnother((*simOperator).move),
	"lower-retention":  onEachNode((*simOperator).lowerRetention),
	"partition":        onEachNode((*simOperator).separate),
	"offline":          onEachNode((*simOperator).takeOffline),
	"dead-connections": onEachNode((*simOperator).dropConnections),
	"stalled-disk":     onEachNode((*simOperator).stallDisk),
	"slow-indexer":     onEachNode(func(o *simOperator, e simEvent) { o.s.during(e, o.slow.Store) }),
	"full-disk":        onEachNode(func(o *simOperator, e simEvent) { o.s.during(e, o.diskFull.Store) }),
	"upgrade":          (*sim).upgrade,
	"hubs-on":          (*sim).turnHubsOn,
	"hubs-off":         (*sim).turnHubsOff,
	"crash-hubs":       (*sim).crashHubs,
	"censor":           onEachNode((*simOperator).censor),
	"no-checkpoints":   func(s *sim, e simEvent) { s.sleepSeconds(e.For) },
	"l1-stall":         (*sim).impairEthereum,
	"l1-unreachable":   (*sim).impairEthereum,
	"l1-no-finality":   (*sim).impairEthereum,
	"load":             (*sim).submitLoad,
	"flood":            (*sim).flood,
	"bad-batches":      onEachNode((*simOperator).sendBadBatches),
	"bad-blobs":        onEachNode((*simOperator).sendBadBlobs),
	"junk":             onEachNode((*simOperator).sendJunk),
	"client":           (*sim).startClient,
	"full-node":        (*sim).startFullNode,
	"archive":          (*sim).startFullNode,
}

// simFaults lists the events that are not part of normal operation.
var simFaults = strings.Fields(`abandon bad-batches bad-blobs censor crash crash-hubs damage dead-connections fallback
	flood full-disk junk l1-no-finality l1-stall l1-unreachable lose-disk lose-store no-checkpoints offline overload
	partition restart slow-indexer stalled-disk`)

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
	s.updateExcuses()
	s.sleepSeconds(e.For)
	set(false)
}

func (s *sim) impairEthereum(e simEvent) {
	s.during(e, func(on bool) {
		s.ethereum.change(func() { s.ethereum.faults[e.Do] += map[bool]int{true: 1, false: -1}[on] })
	})
}

func (s *sim) isEthereumImpaired() bool {
	return s.active["l1-stall"]+s.active["l1-unreachable"]+s.active["l1-no-finality"] > 0
}

// simRelease holds the admin's latest choices.
type simRelease struct {
	protocol types.Protocol
	hubsFrom uint16 // The committee size at which hubs start, or 0 if the admin has not chosen one.
}

func (s *sim) announceRelease() {
	version := registry.VersionWith("v1.0.0", s.release.protocol)
	if s.release.hubsFrom != 0 {
		version = registry.VersionWithHubs("v1.0.0", max(s.release.protocol, types.ProtocolHubs), s.release.hubsFrom)
	}
	s.ethereum.change(func() {
		s.ethereum.emit(s.ethereum.deployment.EspressoAVS, bindings.EspressoAVSMetaData, "ReleaseNotice",
			[]common.Hash{{1}}, version, uint64(time.Now().Unix()), "")
	})
}

func (s *sim) upgrade(simEvent) {
	s.release.protocol = operatortest.NewestProtocol
	s.announceRelease()
	s.sleepUntil(func() bool { return s.currentTable().Protocol() == operatortest.NewestProtocol })
}

func (o *simOperator) restart(e simEvent) {
	o.switchOff(e.Do == "crash")
	o.s.sleepSeconds(e.For)
	o.switchOn()
}

// sendBadBatches lasts until the node has sent a batch wrongly. It excuses no node, because the other operators must
// not suffer from it.
func (o *simOperator) sendBadBatches(e simEvent) {
	s := o.s
	o.faultyUntil = time.Now().Add(simRunLimit)
	o.fault.Store(1 + s.random.Int32N(int32(authorFaults)-1))
	s.sleepSeconds(e.For)
	s.sleepUntil(func() bool { return s.badBatches.Load() > 0 })
	o.fault.Store(int32(authorHonest))
	o.faultyUntil = time.Now()
}

func (o *simOperator) separate(e simEvent) {
	o.s.during(e, func(on bool) {
		o.zone = map[bool]int{true: 1}[on]
		o.s.hosts[o.index].SetZone(o.zone)
	})
}

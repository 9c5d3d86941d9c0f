package rollup

import (
	"errors"

	"github.com/ethereum/go-ethereum/consensus/beacon"
	"github.com/ethereum/go-ethereum/consensus/ethash"
	"github.com/ethereum/go-ethereum/core"
	"github.com/ethereum/go-ethereum/core/rawdb"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/deploy"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/blob"
)

// simNode is a node's real deriver, L1 reader and go-ethereum chains. The simulation replaces only the goroutines that
// feed them, so that a seed determines the order of all events.
type simNode struct {
	*deriver
	sim      *simulation
	genesis  *Genesis
	disks    []*simDisk
	provider *simProvider
	checked  uint64 // the last finalized block that the test has checked since the node started

	lastDelivery delivery      // the state of the download on an encrypted rollup
	blobReaders  []blob.Reader // the same on a rollup with blobs, for each chain
}

func (s *simulation) newNode(g *Genesis) *simNode {
	n := &simNode{sim: s, genesis: g, provider: &simProvider{l1: &s.l1}}
	for range g.withPartners() {
		n.disks = append(n.disks, newSimDisk())
	}
	n.start()
	s.t.Cleanup(n.stop)
	return n
}

func (n *simNode) start() {
	t := n.sim.t
	var chains []derivedChain
	for i, g := range n.genesis.withPartners() {
		chain, err := core.NewBlockChain(rawdb.NewDatabase(n.disks[i]), g.Ethereum, beacon.New(ethash.NewFaker()),
			&core.BlockChainConfig{ArchiveMode: true, StateScheme: rawdb.HashScheme, NoPrefetch: true,
				TxLookupLimit: -1})
		ok(t, errors.Join(err, n.disks[i].SyncKeyValue()))
		chains = append(chains, derivedChain{BlockChain: chain, genesis: g, db: n.disks[i]})
	}
	l1, err := NewEthereum(nil, &deploy.Deployment{ChainID: simL1Chain}, n.genesis, zerolog.Nop())
	ok(t, err)
	l1.source = n.provider
	n.deriver, err = newDeriver(chains, l1, zerolog.Nop())
	ok(t, err)
	n.checked, n.lastDelivery, n.blobReaders = 0, delivery{}, make([]blob.Reader, len(chains))
}

func (n *simNode) stop() {
	if n.deriver != nil {
		for _, c := range n.chains {
			c.Stop()
		}
	}
}

// crash restarts the node. Each of its databases independently loses some of its newest writes.
func (n *simNode) crash() {
	for i, disk := range n.disks {
		var err error
		n.disks[i], err = disk.afterCrash(n.sim.random)
		ok(n.sim.t, err)
	}
	n.stop()
	n.start()
}

// readL1 reads Ethereum up to a finalized block. Only a provider that has pruned logs may cause an error.
func (n *simNode) readL1(final uint64) {
	err := n.l1.read(n.sim.t.Context(), simL1Ref(final))
	if n.provider.oldest == 0 || !errors.Is(err, errSimProvider) && !errors.Is(err, errInboxMismatch) {
		ok(n.sim.t, err)
	}
}

// run does what Node.follow does, until the node has to wait or has used up its steps. The operators serve at most the
// given number of blocks.
func (n *simNode) run(steps, downloads int) {
	t := n.sim.t
	for range steps {
		progressed, err := n.step(t.Context())
		if errors.Is(err, errL1Unavailable) && n.provider.offline {
			return
		}
		ok(t, err)
		n.sim.checkFinalized(n)
		if progressed {
			continue
		}
		height, err := n.missingHeight()
		ok(t, err)
		if downloads--; downloads < 0 || height > n.sim.sequencer.tip() {
			return
		}
		if n.genesis.Terms.Encrypted {
			if !n.readEncrypted(height) {
				return
			}
			continue
		}
		var namespaces []*client.Namespace
		for _, c := range n.chains {
			namespaces = append(namespaces, n.sim.sequencer.namespace(height, c.genesis.Terms.Namespace))
		}
		if n.genesis.Terms.Blobs {
			n.readBlobs(namespaces)
		}
		ok(t, n.blocks.put(namespaces))
	}
}

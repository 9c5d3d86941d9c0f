package sim_test

import (
	"fmt"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// node is a state machine with an event loop, for the benchmark. Nodes share no state, so each verifies every message.
type node struct {
	index    types.OperatorIndex
	key      *bls.SecretKey
	machine  *hotshot.Machine
	verifier *verify.Verifier
	record   *os.File // Nil if the record is only kept in memory.
	inbox    chan frame
	cluster  *cluster
	name     hotshot.Peer
}

type cluster struct {
	domain  types.Domain
	nodes   []*node
	decided chan types.Height
	stop    chan struct{}
	wg      sync.WaitGroup
}

func newCluster(b *testing.B, n int, disk bool) *cluster {
	c := &cluster{domain: types.Domain{ChainID: 1, AVS: types.Address{1}}, decided: make(chan types.Height, 1024),
		stop: make(chan struct{})}
	members := make([]committee.Member, n)
	keys := make([]*bls.SecretKey, n)
	for i := range members {
		seed := types.Keccak([]byte{byte(i)})
		seed[0] = 0
		key, err := bls.SecretKeyFromBytes(seed[:])
		if err != nil {
			b.Fatal(err)
		}
		keys[i] = key
		members[i] = committee.Member{Operator: types.Address{byte(i + 1)}, Key: key.Public(), Weight: 1}
	}
	genesis := types.Genesis(types.GenesisParams{TimestampMs: uint64(time.Now().UnixMilli()),
		EmptyPayload: types.Keccak([]byte("empty"))})
	params := types.DefaultParams()
	params.EpochBlocks = types.MaxEpochBlocks
	for i := range n {
		table, err := committee.New(0, types.Hash{1}, members)
		if err != nil {
			b.Fatal(err)
		}
		terms := committee.Terms{Expires: table.Expires(), Protocol: types.ProtocolLatest}
		committees := verify.FixedCommittees{table.WithTerms(terms)}
		nd := &node{index: types.OperatorIndex(i), key: keys[i], cluster: c, inbox: make(chan frame, 4096),
			name: hotshot.Peer(fmt.Sprint(i))}
		nd.verifier = verify.New(verify.Config{Domain: c.domain, Genesis: genesis.Hash(), Committees: committees,
			Crypto: verify.BLS{}, Params: params})
		nd.machine, err = hotshot.New(hotshot.Config{Operator: members[i].Operator, Genesis: genesis,
			Committees: committees, Crypto: verify.BLS{}, Params: params, TauMs: 5000, Protocol: types.ProtocolLatest},
			hotshot.DiskState{Record: hotshot.NewRecord(genesis.Hash())})
		if err != nil {
			b.Fatal(err)
		}
		if disk {
			if nd.record, err = os.Create(filepath.Join(b.TempDir(), "record")); err != nil {
				b.Fatal(err)
			}
		}
		c.nodes = append(c.nodes, nd)
	}
	for _, nd := range c.nodes {
		c.wg.Add(1)
		go nd.run(b)
	}
	return c
}

func (c *cluster) close() {
	close(c.stop)
	c.wg.Wait()
}

func (nd *node) run(b *testing.B) {
	defer nd.cluster.wg.Done()
	nd.step(b, hotshot.Start{})
	for {
		select {
		case l := <-nd.inbox:
			e, err := hotshot.Decode(nd.verifier, l.bytes)
			if err != nil {
				b.Errorf("node %d: %v", nd.index, err)
				return
			}
			nd.input(b, hotshot.Input{From: l.from, Event: e})
		case <-nd.cluster.stop:
			return
		}
	}
}

func (nd *node) step(b *testing.B, e hotshot.Event) { nd.input(b, hotshot.Input{Event: e}) }

func (nd *node) input(b *testing.B, in hotshot.Input) {
	in.NowMs = uint64(time.Now().UnixMilli())
	effects, err := nd.machine.Step(in)
	if err != nil {
		b.Errorf("node %d: %v", nd.index, err)
		return
	}
	for _, e := range effects {
		nd.do(b, e)
	}
}

func (nd *node) do(b *testing.B, e hotshot.Effect) {
	switch e := e.(type) {
	case hotshot.Persist:
		if nd.record != nil {
			if _, err := nd.record.WriteAt(hotshot.EncodeRecord(e.Record), 0); err != nil {
				b.Error(err)
			}
			if err := nd.record.Sync(); err != nil {
				b.Error(err)
			}
		}
	case hotshot.Sign:
		nd.step(b, hotshot.Signed{Statement: e.Statement, Sig: nd.key.Sign(nd.cluster.domain.Digest(e.Statement))})
	case hotshot.Send:
		bytes := types.EncodeMessage(e.Message)
		for _, i := range e.To {
			nd.post(nd.cluster.nodes[i], bytes)
		}
	case hotshot.Broadcast:
		bytes := types.EncodeMessage(e.Message)
		for _, p := range nd.cluster.nodes {
			if p != nd {
				nd.post(p, bytes)
			}
		}
	case hotshot.BuildPayload:
		p := hotshot.Payload{Slot: e.Slot, Parent: e.Parent, Size: 1, Commitment: types.Hash{1},
			Namespaces: []types.Namespace{{ID: 1, End: 1, Count: 1}}}
		nd.step(b, p)
	case hotshot.ObtainShares:
		nd.step(b, hotshot.SharesAvailable{Block: e.Hash})
	case hotshot.Certify:
		answer, err := e.Answer(nd.verifier)
		if err != nil {
			b.Error(err)
		}
		nd.step(b, answer)
	case hotshot.Decide:
		if nd.index == 0 {
			select {
			case nd.cluster.decided <- e.Blocks[len(e.Blocks)-1].Block.Height:
			case <-nd.cluster.stop:
			}
		}
	}
}

func (nd *node) post(to *node, bytes []byte) {
	select {
	case to.inbox <- frame{nd.name, bytes}:
	case <-nd.cluster.stop:
	}
}

// BenchmarkViews finalizes b.N blocks with real signatures, with all nodes in one process on an in-memory network (see
// docs/internals/performance.md).
func BenchmarkViews(b *testing.B) {
	for _, n := range []int{4, 7, 16} {
		for _, disk := range []bool{false, true} {
			b.Run(fmt.Sprintf("n=%d/fsync=%v", n, disk), func(b *testing.B) {
				c := newCluster(b, n, disk)
				defer c.close()
				<-c.decided
				b.ResetTimer()
				var first, last types.Height
				for first = <-c.decided; last < first+types.Height(b.N); {
					last = <-c.decided
				}
				b.ReportMetric(float64(last-first)/b.Elapsed().Seconds(), "views/s")
			})
		}
	}
}

// frame is a received message that has not been decoded or verified yet.
type frame struct {
	from  hotshot.Peer
	bytes []byte
}

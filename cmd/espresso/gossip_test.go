package main

import (
	"context"
	"crypto/rand"
	"errors"
	"net/http"
	"os"
	"path/filepath"
	"strconv"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum/common"
	"github.com/libp2p/go-libp2p/core/crypto"
	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/avs/poster"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/testutil/avstest"
	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/operator"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/vault"
	"github.com/espresso-avs/espresso/slashing/cases"
	"github.com/espresso-avs/espresso/slashing/slasher"
)

// keySigner signs any statement without slashing protection, as the holder of a compromised key would.
type keySigner struct {
	key    *bls.SecretKey
	domain types.Domain
}

func (k keySigner) Sign(s types.Statement) (types.Signature, error) {
	return k.key.Sign(k.domain.Digest(s)), nil
}

// gossipNetwork has four real nodes, further operators whose keys are compromised, and a slasher that polls the nodes.
type gossipNetwork struct {
	*avstest.Fixture
	t      *testing.T
	first  *client.Client
	stored *cases.Store
	payer  common.Address // The slasher's account.
}

// A compromised key signs two votes for one slot and sends them to real nodes. The slasher fetches the evidence,
// commits and reveals, and the slashing is executed within three L1 blocks. L1 only mines a block once the slasher has
// sent its transactions, so the load on the machine does not matter. To mine every 2 seconds instead, and start one run
// in each block, use:
//
//	GOSSIP_RUNS=100 go test ./cmd/espresso -run TestSlasherSlashesFromTwoGossipedVotes -v
func TestSlasherSlashesFromTwoGossipedVotes(t *testing.T) {
	t.Parallel()
	runs, clock := 2, false
	if n, err := strconv.Atoi(os.Getenv("GOSSIP_RUNS")); err == nil {
		runs, clock = n, true
	}
	w := newGossipNetwork(t, runs)
	began := map[types.Hash]uint64{}
	if clock {
		w.mineByClock(runs, began)
	} else {
		for i := range runs {
			id, head := w.forgeVotes(i)
			began[id] = head
			for _, sent := range []cases.State{cases.Committed, cases.Revealed} {
				avstest.Until(t, func() bool { return w.state(id) == sent && w.posted() })
				w.Mine(t, 1)
			}
			avstest.Until(t, func() bool { return w.state(id) == cases.Included })
		}
	}
	histogram := map[uint64]int{}
	for id, head := range began {
		c, _ := w.stored.Case(id)
		histogram[c.Block-head]++
		if took := c.Block - head; took > 3 {
			t.Errorf("case %s was slashed %d blocks after the votes were sent", id.Short(), took)
		}
	}
	t.Logf("%d runs; L1 blocks from the votes to the slash, and how often: %v", len(began), histogram)
}

// mineByClock mines an L1 block every 2 seconds, and starts one run of the double-vote scenario in each block.
func (g *gossipNetwork) mineByClock(runs int, began map[types.Hash]uint64) {
	done := make(chan struct{})
	blocks := make(chan struct{}, 1)
	go func() {
		tick := time.NewTicker(2 * time.Second)
		defer tick.Stop()
		for {
			select {
			case <-done:
				return
			case <-tick.C:
			}
			if err := g.L1.Mine(1); err != nil {
				g.t.Error(err)
			}
			select {
			case blocks <- struct{}{}:
			default:
			}
		}
	}()
	defer close(done)
	for i := range runs {
		<-blocks
		id, head := g.forgeVotes(i)
		began[id] = head
	}
	avstest.Until(g.t, func() bool {
		for id := range began {
			if s := g.state(id); s != cases.Included && s != cases.Final {
				return false
			}
		}
		return true
	})
}

func (g *gossipNetwork) state(id types.Hash) cases.State {
	c, _ := g.stored.Case(id)
	return c.State
}

// posted reports whether L1 has a pending transaction from the slasher. The evidence store cannot show this, because it
// records a transaction before it is sent.
func (g *gossipNetwork) posted() bool {
	mined, err := g.L1.Client().NonceAt(g.t.Context(), g.payer, nil)
	if err != nil {
		return false
	}
	pending, err := g.L1.Client().PendingNonceAt(g.t.Context(), g.payer)
	return err == nil && pending > mined
}

func newGossipNetwork(t *testing.T, victims int) *gossipNetwork {
	t.Helper()
	testsize.Slow(t)
	const nodes = 4
	var sockets []string
	for range nodes {
		s, err := p2p.Loopback()
		if err != nil {
			t.Fatal(err)
		}
		sockets = append(sockets, s)
	}
	w := &gossipNetwork{t: t, Fixture: avstest.New(t, avstest.Options{Operators: nodes + victims, Small: victims,
		Sockets: sockets, Window: uint32(300 + 10*victims)})}
	ctx, stop := context.WithCancel(context.WithoutCancel(t.Context()))
	ended := make(chan error, nodes+1)
	var sources []slasher.Source
	var urls []string
	for i, socket := range sockets {
		url := w.node(ctx, i+1, socket, ended)
		urls = append(urls, url)
		sources = append(sources, slasher.Node{Node: &operatorapi.Node{URL: url,
			Client: &http.Client{Timeout: 5 * time.Second}}})
	}
	w.slasher(ctx, sources, ended)
	t.Cleanup(func() {
		stop()
		for range nodes + 1 {
			if err := <-ended; err != nil && !errors.Is(err, context.Canceled) {
				t.Error(err)
			}
		}
	})
	var err error
	if w.first, err = client.New(urls); err != nil {
		t.Fatal(err)
	}
	avstest.Until(t, func() bool {
		h, err := w.first.Height(ctx)
		return err == nil && h > 0
	})
	return w
}

// node runs the operator of an L1 account until ctx ends, and returns the URL of its API.
func (g *gossipNetwork) node(ctx context.Context, account int, socket string, ended chan<- error) string {
	g.t.Helper()
	key := g.Keys[types.Address(g.L1.Account(account).Address)]
	cfg := operator.DefaultConfig()
	cfg.Name, cfg.DataDir = "node-"+strconv.Itoa(account), g.t.TempDir()
	cfg.P2P.Listen, cfg.API.Listen = []string{socket}, "127.0.0.1:0"
	cfg.Consensus.L1Delay, cfg.Consensus.MinBlockInterval, cfg.Key.Doppelganger, cfg.Storage.CacheMB = 0,
		200*time.Millisecond, 0, 4
	dir := filepath.Join(cfg.DataDir, "vault")
	if err := vault.Init(dir, key, g.Start.Domain); err != nil {
		g.t.Fatal(err)
	}
	signer, err := vault.Open(dir, key, g.Start.Domain)
	if err != nil {
		g.t.Fatal(err)
	}
	start, err := operator.FromRegistry(g.Start)
	if err != nil {
		g.t.Fatal(err)
	}
	node, err := operator.New(cfg, operator.Dependencies{Start: start, L1: operator.NewEthereum(g.Chain, g.Deployment),
		Members: g.Start.Table, Keeper: signer,
		Version: "test", Now: time.Now, Log: zerolog.Nop()})
	if err != nil {
		g.t.Fatal(err)
	}
	go func() { ended <- errors.Join(node.Run(ctx), signer.Close()) }()
	return "http://" + node.API()
}

// slasher runs a slasher that claims rewards, with the devnet's timing for 2-second L1 blocks.
func (g *gossipNetwork) slasher(ctx context.Context, sources []slasher.Source, ended chan<- error) {
	g.t.Helper()
	dir := g.t.TempDir()
	var err error
	if g.stored, err = cases.Open(filepath.Join(dir, "docket")); err != nil {
		g.t.Fatal(err)
	}
	account := g.L1.Account(g.Payer())
	g.payer = account.Address
	p, err := poster.Open(poster.Config{Journal: filepath.Join(dir, "posts.json"), MaxInFlight: slasher.MaxInFlight,
		Poll: 500 * time.Millisecond}, g.L1.Client(),
		poster.FromKey(account.Key), zerolog.Nop())
	if err != nil {
		g.t.Fatal(err)
	}
	s, err := slasher.New(slasher.Settings{Broadcast: true, Reward: true, Poll: 2 * time.Second,
		Timeout: 5 * time.Second}, slasher.Deps{
		Domain: g.Start.Domain, Genesis: g.Start.Committee, L1: g.L1.Client(), Docket: g.stored, Poster: p,
		Sources: sources, Log: zerolog.Nop(),
		Contracts: slasher.Contracts{Slasher: g.Deployment.Slasher, AllocationManager: g.Deployment.AllocationManager,
			LightClient: g.Deployment.LightClient, Since: g.Deployment.DeployedAtBlock},
	})
	if err != nil {
		g.t.Fatal(err)
	}
	go func() { ended <- errors.Join(s.Run(ctx), p.Close(), g.stored.Close()) }()
}

// forgeVotes connects with a victim's key and sends every node two votes for one slot. It returns the ID under which
// the slasher stores the evidence, and the L1 head at that moment.
func (g *gossipNetwork) forgeVotes(victim int) (id types.Hash, head uint64) {
	g.t.Helper()
	address := types.Address(g.L1.Account(5 + victim).Address)
	thief := keySigner{g.Keys[address], g.Start.Domain}
	table, err := g.Start.Committee(0)
	if err != nil {
		g.t.Fatal(err)
	}
	ctx, leave := context.WithCancel(g.t.Context())
	network := g.connect(thief, address)
	gone := make(chan struct{})
	go func() {
		defer close(gone)
		_ = network.Run(ctx) // Run only returns when the context ends.
	}()
	defer func() {
		leave()
		<-gone
	}()
	avstest.Until(g.t, func() bool { return network.Connected() == 4 })
	status, err := g.first.Status(ctx)
	if err != nil {
		g.t.Fatal(err)
	}
	if head, err = g.L1.Client().BlockNumber(ctx); err != nil {
		g.t.Fatal(err)
	}
	index, _ := table.Index(address)
	slot := types.Slot{Era: status.Era, View: status.View + 8}
	for block := byte(1); block <= 2; block++ {
		vote := types.Vote{Slot: slot, Block: types.Hash{block}, Justify: types.Rank{Era: slot.Era,
			View: slot.View - 1}}
		m := &types.VoteMsg{Signed: types.Signed[types.Vote]{Body: vote, Signer: index}}
		m.Sig, _ = thief.Sign(vote)
		network.Broadcast(p2p.ClassConsensus, types.EncodeMessage(m))
	}
	avstest.Until(g.t, func() bool { // The sender can disconnect once the slasher has the evidence.
		for _, c := range g.stored.Cases() {
			if c.Operator == address {
				id = c.ID
			}
		}
		return !id.IsZero()
	})
	return id, head
}

// connect creates a peer with the compromised key, without a node or slashing protection.
func (g *gossipNetwork) connect(thief keySigner, self types.Address) *p2p.Network {
	g.t.Helper()
	identity, _, err := crypto.GenerateEd25519Key(rand.Reader)
	if err != nil {
		g.t.Fatal(err)
	}
	table, err := g.Start.Committee(0)
	if err != nil {
		g.t.Fatal(err)
	}
	members := p2p.NewCommittees(g.Start.Domain, self)
	members.Set(table)
	n, err := p2p.New(p2p.Config{Listen: []string{"127.0.0.1:0"}, Identity: identity, Domain: g.Start.Domain,
		Operator: self, Signer: thief,
		Members: members, Handler: func(context.Context, types.Address, p2p.Class, []byte) error { return nil },
		Log: zerolog.Nop(),
		Topics: []p2p.Topic{{Name: "evidence", MaxSize: 4096,
			Validate: func(context.Context, types.Address, []byte) error { return nil }}}})
	if err != nil {
		g.t.Fatal(err)
	}
	var peers []p2p.Peer
	for account := 1; account <= 4; account++ {
		operator := types.Address(g.L1.Account(account).Address)
		i, _ := table.Index(operator)
		peers = append(peers, p2p.Peer{Operator: operator, Socket: g.Start.Sockets[i]})
	}
	if err := n.SetPeers(peers); err != nil {
		g.t.Fatal(err)
	}
	return n
}

package epochs

import (
	"context"
	"errors"
	"time"

	"github.com/rs/zerolog"
	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/cocoa/client"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/store"
)

// Network connects this node to the other operators. It is implemented by *p2p.Network.
type Network interface {
	p2p.Requester
	p2p.Registrar
	SetPeers([]p2p.Peer) error
	Cut(operator types.Address, reason p2p.Reason, detail string)
}

// Config holds the settings and dependencies of Epochs.
type Config struct {
	Tables    *Tables
	Genesis   []*committee.Committee // The stake tables of epochs 0 and 1.
	Sockets   []string               // The sockets of the operators in those tables.
	Tip       types.Epoch            // The epoch of the newest decided block.
	Separator types.Hash             // The chain's EIP-712 domain separator.
	Params    types.Params
	Window    uint64 // How many L1 blocks stake stays slashable for. A stake table expires after half of that.
	Keys      *KeyCache
	L1        TableSource
	Disk      *store.Store
	Data      *availability.Layer
	Relays    *client.Client // Nil if no relay is configured.
	Network   Network
	Admitted  *p2p.Committees
	Peers     func() []types.Address // Returns the connected operators.
	Verifier  *verify.Verifier
	Sign      func(types.Statement) (types.Signature, error)
	Dir       string        // The directory for the VDF checkpoint.
	Retry     time.Duration // The retry interval for setting up an epoch's common coin.
	Refresh   time.Duration // How often the operator set is read from L1.
	Now       func() time.Time
	Log       zerolog.Logger
	// SetGossipTopics receives the topics that this node must subscribe to. It must not block, and may be nil.
	SetGossipTopics func(topics []string)
	// SquaringDelay is added to each squaring of the VDF, so that a simulation can give a short VDF the duration of a
	// long one. It is zero in a real node.
	SquaringDelay time.Duration
}

// New loads the epochs that this node already knows, and sets the network's peers. It also registers the handlers that
// serve stake tables, the proofs that start epochs (handovers) and the data of common coins (dealings).
func New(cfg Config) (*Epochs, error) {
	cfg.L1 = savedSource{cfg.L1, cfg.Disk}
	e := &Epochs{
		params: cfg.Params, window: cfg.Window, l1: cfg.L1, disk: cfg.Disk, tables: cfg.Tables, data: cfg.Data,
		requester: cfg.Network, peers: cfg.Peers, verifier: cfg.Verifier, relays: cfg.Relays, keys: cfg.Keys,
		peerManager: newPeerManager(cfg.Tables, cfg.Admitted, cfg.Network, cfg.L1, cfg.Refresh, cfg.Log),
		log:         cfg.Log, now: cfg.Now,
	}
	e.peerManager.active, e.peerManager.setTopics = e.activeTables, cfg.SetGossipTopics
	e.beacon = e.newBeaconEvaluator(&cfg)
	e.coins = e.newDealer(&cfg)
	e.peerManager.learnSockets(cfg.Genesis[0].Members(), cfg.Sockets)
	if err := e.openKnown(cfg.Genesis, cfg.Sockets, cfg.Tip); err != nil {
		return nil, err
	}
	e.restorePeers(cfg.Tip)
	e.peerManager.applyPeers()
	cfg.Network.Handle(protoTable, func(_ context.Context, _ p2p.Caller, b []byte) ([]byte, error) {
		return e.serveTable(b)
	})
	cfg.Network.Handle(protoHandOver, func(_ context.Context, _ p2p.Caller, b []byte) ([]byte, error) {
		return e.serveHandOver(b)
	})
	serveDealings(e.coins, cfg.Network)
	e.serveHistory(cfg.Network)
	return e, nil
}

// Run follows the operator set on L1, and computes the random seeds and common coins of future epochs, until ctx ends.
// It passes the results to the state machine through deliver.
func (e *Epochs) Run(ctx context.Context, deliver func(context.Context, hotshot.Event) error) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return e.peerManager.run(ctx, e.storeRegistrations) })
	group.Go(func() error { return e.FollowTopology(ctx) })
	group.Go(func() error { return e.beacon.run(ctx, deliver) })
	group.Go(func() error { return e.coins.Run(ctx, deliver) })
	return group.Wait()
}

// EvaluateBeacon makes the node work on the decided chain's open beacon input, in the background.
func (e *Epochs) EvaluateBeacon(hotshot.EvaluateBeacon) { e.beacon.wake() }

// DealCoin starts the operators' joint setup of the next epoch's common coin.
func (e *Epochs) DealCoin(d hotshot.DealCoin) { e.coins.Deal(d) }

// FetchDealing starts fetching the data of a common coin (its dealing) that a header references. It looks up the
// header's proposer to ask it first, because the proposal may have arrived through a relay.
func (e *Epochs) FetchDealing(f hotshot.FetchDealing) {
	leader, _ := e.tables.Operator(f.Epoch-1, f.By)
	e.coins.Search(f, leader)
}

// NoteDecided handles newly decided blocks, which can start or end the work on the beacon. It reads them from the
// store, and ignores its argument.
func (e *Epochs) NoteDecided([]byte) { e.beacon.wake() }

// NoteFinalized records the latest finalized L1 block without blocking.
func (e *Epochs) NoteFinalized(ref types.L1Ref) { e.peerManager.noteFinalized(ref) }

// RegisteredMembers returns the operator set that was last read from L1.
func (e *Epochs) RegisteredMembers() []committee.Member { return e.peerManager.registeredMembers() }

// StoredMembers returns the members of the stored stake tables for the epochs around tip.
func StoredMembers(disk *store.Store, tip types.Epoch, keys *KeyCache) (members []committee.Member, err error) {
	for n := max(2, tip-min(tip, recentEpochs)); n <= tip+2; n++ {
		_, r, err := readEpochRecord(disk, n, keys)
		if errors.Is(err, store.ErrNotFound) {
			continue
		}
		if err != nil {
			return nil, err
		}
		members = append(members, r.members...)
	}
	return members, nil
}

package epochs

import (
	"context"
	"errors"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/cocoa/client"
	"github.com/espresso-avs/espresso/operator/dealer"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/store"
)

// requestInterval is the retry interval for data that the state machine needs from L1 or from peers.
const requestInterval = 500 * time.Millisecond

// Epochs provides the committees of upcoming epochs (docs/internals/protocol.md, section 5). It reads and stores the
// stake table that a block near the end of each epoch (the epoch root) commits to. It loads an epoch once its table and
// random seed are fixed, and serves this data to peers.
type Epochs struct {
	params      types.Params
	window      uint64 // How long stake stays slashable after an operator leaves, in L1 blocks.
	l1          TableSource
	disk        *store.Store
	tables      *Tables
	data        *availability.Layer
	requester   p2p.Requester
	peers       func() []types.Address // Returns the connected operators.
	verifier    *verify.Verifier
	peerManager *peerManager
	relays      *client.Client // Nil if no relay is configured.
	keys        *KeyCache
	coins       *dealer.Dealer
	beacon      *beaconEvaluator
	now         func() time.Time
	log         zerolog.Logger

	genesis   []*committee.Committee // The stake tables of epochs 0 and 1.
	addMu     sync.Mutex             // Held while an epoch is opened or closed, which updates several components.
	upcoming  upcomingCache
	searching atomic.Bool // Set while the proof that starts an epoch (a handover) is being fetched.
}

// OpenEpoch returns the job that executes a hotshot.OpenEpoch effect. The job fetches the epoch's stake table and coin
// if necessary, stores them durably, and makes the committee available.
func (e *Epochs) OpenEpoch(o hotshot.OpenEpoch) func(context.Context) (hotshot.Event, error) {
	if o.Plan.Dialable != "" {
		e.coins.Stop() // This epoch may have no round that would end the previous one.
	}
	return func(ctx context.Context) (hotshot.Event, error) {
		if _, known := e.tables.Table(o.Plan.Epoch); !known {
			r, err := e.findTable(ctx, o.Plan.Table)
			if err != nil {
				return nil, err
			}
			begun := epochRecord{table: o.Plan.Table, seed: o.Seed, coinSeed: o.Plan.CoinSeed, coin: o.Plan.Coin,
				l1: o.Plan.L1, protocol: o.Plan.Protocol, dialable: o.Plan.Dialable}
			if begun.offline, err = e.offlineIn(&o, r.members); err != nil {
				return nil, err
			}
			if err := e.obtainDealing(ctx, &begun); err != nil {
				return nil, err
			}
			c, err := e.buildCommittee(o.Plan.Epoch, &begun, r)
			if err != nil {
				return nil, err
			}
			if err := e.disk.PutTable(o.Plan.Epoch, begun.encode()); err != nil {
				return nil, err
			}
			if err := e.addCommittee(c); err != nil {
				return nil, err
			}
			e.peerManager.learnSockets(r.members, r.sockets)
			e.peerManager.applyPeers()
		}
		return hotshot.EpochOpened{Epoch: o.Plan.Epoch}, nil
	}
}

// offlineIn returns committee.Terms.Offline for an epoch that is being opened.
func (e *Epochs) offlineIn(o *hotshot.OpenEpoch, members []committee.Member) (_ types.OperatorSet, err error) {
	if o.Missed == "" {
		return "", nil
	}
	previous, isOpen := e.tables.Table(o.Plan.Epoch - 1)
	if !isOpen {
		if previous, err = e.storedCommittee(o.Plan.Epoch - 1); err != nil {
			return "", err
		}
	}
	return committee.Offline(members, o.Plan.Dialable, previous, o.Missed), nil
}

// buildCommittee returns an epoch's committee. Its table expires after half the slashable window, so that no vote stays
// valid for longer than its stake is slashable.
func (e *Epochs) buildCommittee(epoch types.Epoch, o *epochRecord, r *decodedTable) (*committee.Committee, error) {
	c, err := r.committee(epoch, o.seed)
	if err != nil {
		return nil, err
	}
	terms := committee.Terms{ReadAt: o.l1, Expires: o.l1.Number + e.window/2, CoinSeed: o.coinSeed,
		Protocol: o.protocol, Dialable: o.dialable, Offline: o.offline}
	switch {
	case o.coin.IsZero():
	case o.dialable != "":
		terms.Late = e.coins.LateCoin(epoch, r.members, o.coin)
	default:
		if terms.Coin, err = e.coins.Coin(epoch, r.members, o.coin); err != nil {
			return nil, err
		}
	}
	return c.WithTerms(terms), nil
}

// addCommittee makes a committee available to all components. It also unloads old epochs, so that memory use does not
// grow with the chain.
func (e *Epochs) addCommittee(c *committee.Committee) error {
	e.addMu.Lock()
	defer e.addMu.Unlock()
	var self availability.Membership
	self.Index, self.Member = c.Index(e.tables.self)
	if err := e.data.Open(c.Epoch(), c.Weights(), self); err != nil {
		return err
	}
	if e.relays != nil {
		if err := e.relays.Open(c.Epoch(), c.Weights(), self.Index, self.Member); err != nil {
			return err
		}
	}
	e.tables.add(c) // This comes last, so that every other component already knows any epoch in the tables.
	for _, over := range e.tables.closeOld() {
		e.data.Close(over.Epoch())
		if e.relays != nil {
			e.relays.Close(over.Epoch())
		}
		e.peerManager.retireMembers(over, e.window)
	}
	return nil
}

// openKnown loads the genesis epochs, and the epochs that were in memory before a restart.
func (e *Epochs) openKnown(genesis []*committee.Committee, sockets []string, tip types.Epoch) error {
	e.genesis = genesis
	for _, c := range genesis {
		if err := e.storeTable(c.Commitment(), &tableRows{c.Members(), sockets}); err != nil {
			return err
		}
		if err := e.addCommittee(c); err != nil {
			return err
		}
	}
	e.tables.loadStored = e.reopenEpoch
	return e.restoreEpochs(tip)
}

// reopenEpoch loads an old epoch from the store again, and connects to its members so that they can be asked for its
// data.
func (e *Epochs) reopenEpoch(n types.Epoch) (*committee.Committee, error) {
	c, err := e.storedCommittee(n)
	if err != nil {
		return nil, err
	}
	if err := e.addCommittee(c); err != nil {
		return nil, err
	}
	e.peerManager.applyPeers()
	return c, nil
}

// restoreEpochs opens the stored epochs around tip.
func (e *Epochs) restoreEpochs(tip types.Epoch) error {
	for n := max(2, tip-min(tip, recentEpochs)); n <= tip+2; n++ {
		c, err := e.storedCommittee(n)
		if errors.Is(err, store.ErrNotFound) {
			continue
		}
		if err != nil {
			return err
		}
		if err := e.addCommittee(c); err != nil {
			return err
		}
	}
	return nil
}

// storedCommittee loads an epoch's committee from the store.
func (e *Epochs) storedCommittee(n types.Epoch) (*committee.Committee, error) {
	if int(n) < len(e.genesis) {
		return e.genesis[n], nil
	}
	o, r, err := readEpochRecord(e.disk, n, e.keys)
	if err != nil {
		return nil, err
	}
	e.peerManager.learnSockets(r.members, r.sockets)
	return e.buildCommittee(n, o, r)
}

package consensus

import (
	"context"
	"errors"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/p2p"
	"github.com/espresso-avs/espresso/operator/progress"
	"github.com/espresso-avs/espresso/operator/store"
)

// protoTip is the protocol for requesting a peer's latest certificate. The request is empty.
var protoTip = p2p.Protocol{Name: "tip", MaxRequest: 0, MaxResponse: types.MaxMessage, Timeout: time.Second,
	Concurrent: 16, PerPeer: 1, Rate: 5}

// followInterval is how often a node that receives no consensus messages polls for the latest certificate.
const followInterval = time.Second

// follower keeps a node in sync while it is not in the committee. That applies to a new operator before its first
// epoch, and to one that has left but still serves shares and its API. The follower has to poll, because consensus
// messages are only sent to the committee. A member also polls until it has found its current hubs.
type follower struct {
	disk      *store.Store
	tables    *epochs.Tables
	progress  *progress.Progress
	requester p2p.Requester
	peers     func() []types.Address
	verifier  *verify.Verifier
	now       func() time.Time
	deliver   func(context.Context, hotshot.Input) error
}

// run polls a random source at each interval until ctx ends.
func (f *follower) run(ctx context.Context) error {
	for {
		if err := clock.Sleep(ctx, followInterval); err != nil {
			return err
		}
		if f.tables.Membership(f.progress.Epoch()).Member && !f.isBehind() {
			continue // An active member receives everything directly.
		}
		peers := f.sources()
		if len(peers) == 0 {
			continue
		}
		if err := f.requestTip(ctx, peers[rand.IntN(len(peers))]); err != nil {
			return err
		}
	}
}

// isBehind reports whether the node may lack the latest blocks. With hubs, that includes a node that is deciding old
// blocks, because the hubs that it knows send it nothing.
func (f *follower) isBehind() bool {
	if f.progress.IsStale(4 * followInterval) {
		return true
	}
	if f.tables.Hubs(f.progress.Epoch()) == nil {
		return false
	}
	tip, err := f.disk.BlockAt(f.disk.Tip().Height)
	return err != nil || f.now().Sub(time.UnixMilli(int64(tip.Header.TimestampMs))) >= 4*followInterval
}

// sources returns the connected members, because another follower's certificate is at least one poll old. It returns
// all peers if the node has no new blocks, because the members that it knows may have left.
func (f *follower) sources() []types.Address {
	peers := f.peers()
	com, ok := f.tables.Table(f.progress.Epoch())
	if !ok || f.progress.IsStale(4*followInterval) {
		return peers
	}
	members := slices.DeleteFunc(slices.Clone(peers), func(a types.Address) bool {
		_, member := com.Index(a)
		return !member
	})
	if len(members) == 0 {
		return peers
	}
	return members
}

// requestTip passes a peer's latest certificate to the state machine. If the certificate is from an unknown epoch, it
// passes an event that reports the node as behind.
func (f *follower) requestTip(ctx context.Context, to types.Address) error {
	frame, err := f.requester.Request(ctx, to, protoTip, nil)
	if err != nil || len(frame) == 0 {
		return ctx.Err()
	}
	event, err := hotshot.Decode(f.verifier, frame)
	if err != nil {
		return nil // The response is invalid. The next poll picks a peer again.
	}
	return f.deliver(ctx, hotshot.Input{From: hotshot.PeerOf(to), Event: event})
}

// serveTip returns the certificate that committed the newest decided block. The response is empty if that certificate
// cannot be verified on its own.
func serveTip(disk *store.Store) ([]byte, error) {
	tip := disk.Tip()
	if tip == nil {
		return nil, errors.New("no decided block")
	}
	if tip.Child == nil || tip.Cert.Slot.Lane != 0 {
		return nil, nil
	}
	return types.EncodeMessage(&types.QCMsg{QC: tip.Cert}), nil
}

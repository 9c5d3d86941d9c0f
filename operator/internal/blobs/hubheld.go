package blobs

import (
	"context"
	"encoding/binary"
	"errors"
	"slices"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// This file lets a member that has missed a blob fetch its share from a hub, instead of downloading the whole blob.

// heldID returns the name under which a hub stores the share of a member. No blob has that commitment.
func heldID(id blob.ID, member types.OperatorIndex) blob.ID {
	return blob.ID{Epoch: id.Epoch, Commitment: types.Keccak([]byte("espresso/blob/held"), id.Commitment[:],
		binary.BigEndian.AppendUint32(nil, uint32(member)))}
}

// hold stores the k-th share of a request if it is valid and fits. Otherwise the member needs the ordinary repair.
func (s *Service) hold(ctx context.Context, q *groupRequest, k int) {
	if s.Data.VerifyShareOf(ctx, q.Receipt, q.members[k], q.shares[k]) != nil {
		return
	}
	err := s.keep(heldID(q.ID(), q.members[k]), q.Receipt, heldAccount, q.percent, q.shares[k])
	if err != nil && !errors.Is(err, api.ErrBlobQuota) && !errors.Is(err, api.ErrBlobBusy) {
		s.warn(err, "failed to store a blob's share for an offline operator; check the disk")
	}
}

func (s *Service) serveHeld(_ context.Context, _ p2p.Caller, request []byte) ([]byte, error) {
	id, err := decodeID(request)
	if err != nil {
		return nil, err
	}
	if share, _ := s.Store.Share(id); share != nil { // An unreadable share counts as missing.
		return share, nil
	}
	return nil, p2p.ErrNotFound
}

// fetchHeld returns this node's verified share of a blob, or nil if no hub of that time provides it.
func (s *Service) fetchHeld(ctx context.Context, r blob.Receipt) []byte {
	com, self, err := s.committeeOf(ctx, r.Epoch, s.Self)
	if err != nil || com.Hubs() == nil {
		return nil
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	holders, protocol := s.holders(ctx, com, self, r.From), protoHeld
	protocol.MaxResponse = s.Data.MaxShares(r.Epoch, self, self+1)
	shares := make(chan []byte, len(holders))
	for _, hub := range holders {
		go func() {
			share, err := s.Network.Request(ctx, com.Operator(hub), protocol, encodeID(heldID(r.ID(), self)))
			if err != nil || s.Data.VerifyShare(ctx, r, share) != nil {
				share = nil
			}
			shares <- share
		}()
	}
	for range holders {
		if share := <-shares; share != nil {
			return share
		}
	}
	return nil
}

// holders returns the other operators that were the hubs of this node's group just before the block at height from.
func (s *Service) holders(ctx context.Context, com *committee.Committee, self types.OperatorIndex,
	from types.Height) []types.OperatorIndex {
	group := com.Hubs().GroupOf(self)
	list := slices.Clone(com.Hubs().InEra(0).Of(group))
	for _, h := range []types.Height{from - 1, from} {
		if b, err := s.Chain.Block(ctx, h); err == nil && s.Params.EpochOf(h) == com.Epoch() {
			list = append(list, com.Hubs().InEra(b.Slot.Era).Of(group)...)
		}
	}
	slices.Sort(list)
	return slices.DeleteFunc(slices.Compact(list), func(i types.OperatorIndex) bool { return i == self })
}

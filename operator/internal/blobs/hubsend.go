package blobs

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/api"
)

// This file is an author's part in an epoch with hubs.

const (
	// groupRequests is the number of requests that an author has open at hubs, for free blobs and for reserved ones. A
	// leaf dials those hubs, and has 32 places for such connections.
	groupRequests = 16
	// queuedGroups is the number of groups that the free blobs of an author may wait for together. With more, each
	// blob of a steady load would spend its whole timeout waiting for those requests.
	queuedGroups = 8 * groupRequests
	// hubsAfterQuorum is the number of a group's hubs that must have tried to reach a member, even if the blob does not
	// need its receipt. One faulty hub could otherwise make all members of its group download the whole blob.
	hubsAfterQuorum = 2
	// lateGroups replaces lateShares. It allows for two silent hubs in a group.
	lateGroups = 30 * time.Second
)

// groupReceipts is the verified result of one groupRequest.
type groupReceipts struct {
	signers, full types.Bitmap
	sig           types.Signature
}

// collectFromHubs returns a reference as soon as a quorum has signed. It keeps sending for a while, as collect does.
func (s *Service) collectFromHubs(ctx context.Context, com *committee.Committee, d dispersal) ([]byte, error) {
	d.onSend()
	sending, stop := context.WithCancel(context.WithoutCancel(ctx))
	began, groups := time.Now(), com.Hubs().Groups()
	results := make(chan groupReceipts, groups*committee.HubsPerGroup) // No sender blocks.
	var senders sync.WaitGroup
	var hasQuorum atomic.Bool
	for g := range groups {
		senders.Go(func() { s.sendToGroup(sending, com, d, g, &hasQuorum, results) })
	}
	go func() {
		senders.Wait()
		close(results)
	}()
	ref, err := s.awaitGroups(ctx, com, d.Receipt, results)
	if err != nil {
		stop()
		return nil, err
	}
	hasQuorum.Store(true)
	time.AfterFunc(lateGroups+lateFactor*time.Since(began), stop)
	return ref.Encode(com.N()), nil
}

// sendToGroup sends one hub of a group after the other the shares of the members that have not signed yet. The results
// therefore do not overlap.
func (s *Service) sendToGroup(ctx context.Context, com *committee.Committee, d dispersal, group int,
	hasQuorum *atomic.Bool, results chan<- groupReceipts) {
	var missing []types.OperatorIndex
	for i, end := com.Hubs().Members(group); i < end; i++ {
		missing = append(missing, i)
	}
	responded := 0
	for _, hub := range s.hubsInTurn(com, group, d.Commitment) {
		if len(missing) == 0 || responded >= hubsAfterQuorum && hasQuorum.Load() || ctx.Err() != nil {
			return
		}
		slots := s.groupSlots[d.reserved]
		if slots.Acquire(ctx, 1) != nil {
			return
		}
		began := time.Now()
		got, err := s.askHub(ctx, com, d, hub, missing)
		if slots.Release(1); err != nil {
			// A hub that reads slowly extends its timeout, possibly until the submission has failed.
			if ctx.Err() == nil || time.Since(began) > groupProtocol(d.reserved).Timeout {
				s.failedHubs.add(hub)
			}
			continue
		}
		results <- got
		responded, missing = responded+1, slices.DeleteFunc(missing, got.signers.Has)
	}
}

// hubsInTurn returns a group's hubs in an order that differs between blobs. This node comes first, because that saves
// an upload, and the hubs that have recently failed come last.
func (s *Service) hubsInTurn(com *committee.Committee, group int, commitment types.Hash) []types.Address {
	var self, working, failed []types.Address
	seats := com.Hubs().Of(group)
	for k := range seats {
		switch hub := com.Operator(seats[(int(commitment[0])+k)%len(seats)]); {
		case hub == s.Self:
			self = append(self, hub)
		case s.failedHubs.has(hub):
			failed = append(failed, hub)
		default:
			working = append(working, hub)
		}
	}
	return slices.Concat(self, working, failed)
}

// askHub sends a hub the shares of some members, and verifies the sum of their receipts.
func (s *Service) askHub(ctx context.Context, com *committee.Committee, d dispersal, hub types.Address,
	members []types.OperatorIndex) (got groupReceipts, err error) {
	q := groupRequest{Receipt: d.Receipt, percent: d.percent, members: members}
	for _, i := range members {
		q.shares = append(q.shares, d.share(i))
	}
	var raw []byte
	if hub == s.Self {
		raw, err = s.Pass(ctx, s.Self, q.encode(), d.reserved)
	} else {
		raw, err = s.Network.Request(ctx, hub, groupProtocol(d.reserved), q.encode())
	}
	if err != nil {
		return got, err
	}
	response, err := decodeGroupResponse(raw, len(members))
	if err != nil {
		return got, err
	}
	for k, result := range response.results {
		switch result {
		case memberSigned:
			got.signers = got.signers.With(members[k])
		case memberFull:
			got.full = got.full.With(members[k])
		}
	}
	if got.sig = response.sig; got.signers.Count() == 0 {
		return got, nil
	}
	return got, s.verifySum(com, d.Receipt, got.signers, got.sig)
}

func (s *Service) verifySum(com *committee.Committee, r blob.Receipt, signers types.Bitmap, sig types.Signature) error {
	return s.sums.Verify(verify.Claim{Committee: com, Signers: signers, Digest: types.Digest(s.Separator, r),
		Sig: sig})
}

// awaitGroups adds up results until a quorum has signed. It fails once all hubs have been tried.
func (s *Service) awaitGroups(ctx context.Context, com *committee.Committee, r blob.Receipt,
	results <-chan groupReceipts) (ref *blob.Reference, err error) {
	var signers, full types.Bitmap
	var sigs []types.Signature
	var signed types.Weight
	for signed < com.Quorum() {
		select {
		case got, open := <-results:
			if !open {
				return nil, explainShortfall(com, signers, full)
			}
			if full = full.Or(got.full); got.signers.Count() > 0 {
				signers, sigs = signers.Or(got.signers), append(sigs, got.sig)
			}
			for i := range got.signers.All() {
				signed += com.Member(i).Weight
			}
		case <-ctx.Done():
			return nil, fmt.Errorf("%w: only %d of %d operators signed in time", api.ErrBlobBusy, signers.Count(),
				com.N())
		}
	}
	sig, err := s.Crypto.Aggregate(sigs)
	return &blob.Reference{Receipt: r, Sig: sig, Signers: signers}, err
}

// explainShortfall returns the error for a blob whose signers are not a quorum.
func explainShortfall(com *committee.Committee, signers, full types.Bitmap) error {
	var failed, withoutQuota types.Weight
	for i := range types.OperatorIndex(com.N()) {
		if !signers.Has(i) {
			if failed += com.Member(i).Weight; full.Has(i) {
				withoutQuota += com.Member(i).Weight
			}
		}
	}
	if 2*withoutQuota >= failed {
		return fmt.Errorf("%w: too many operators have no space left for this node's blobs", api.ErrBlobQuota)
	}
	return fmt.Errorf("%w: the hubs returned no receipts for a third of the stake; ordinary transactions do not "+
		"depend on those hubs", api.ErrBlobBusy)
}

package blobs

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// This file is a hub's part in collecting receipts.

const (
	// A hub waits for the members of a group for minPassTime, plus the time that their shares take at passRate bytes
	// per second, and at most for maxPassTime.
	minPassTime = 2 * time.Second
	maxPassTime = 5 * time.Second
	passRate    = 256 << 10
	// Once half of the bytes have receipts, the others get as much time again, plus stragglerTime. A silent member
	// therefore does not delay every blob by the whole timeout.
	stragglerTime = time.Second
	// epochWait is how long a request waits for the start of its epoch, which the author may have seen first.
	epochWait = time.Second
)

// Pass responds to an author's groupRequest. It sends the members their shares, holds the shares of those that do not
// sign, and returns the sum of the valid receipts.
func (s *Service) Pass(ctx context.Context, author types.Address, request []byte, reserved bool) ([]byte, error) {
	q, err := decodeGroupRequest(request)
	if err != nil {
		return nil, err
	}
	com, group, err := s.checkGroupRequest(ctx, author, q)
	if err != nil {
		return nil, err
	}
	q.percent = uint8(int(q.percent) / s.countRequest(passKey{q.Epoch, group, author}))
	responses := s.askMembers(ctx, com, q, reserved)
	valid := s.validReceipts(com, q.Receipt, slices.DeleteFunc(slices.Clone(responses), func(got response) bool {
		return got.err != nil || s.forgers.has(com.Operator(got.from))
	}))
	sigs := map[types.OperatorIndex]types.Signature{}
	for _, got := range valid {
		sigs[got.from] = got.sig
	}
	out := groupResponse{results: make([]byte, len(responses))}
	for k, got := range responses {
		if _, signed := sigs[got.from]; signed {
			out.results[k] = memberSigned
		} else if errors.Is(got.err, api.ErrBlobQuota) {
			out.results[k] = memberFull
		}
		if got.err != nil && com.Operator(got.from) != s.Self {
			s.hold(ctx, q, k)
		}
	}
	if len(sigs) > 0 {
		out.sig, err = s.Crypto.Aggregate(slices.Collect(maps.Values(sigs)))
	}
	return out.encode(), err
}

// checkGroupRequest fails unless the author is a member, the receipt is current, and this node serves all recipients.
func (s *Service) checkGroupRequest(ctx context.Context, author types.Address,
	q *groupRequest) (_ *committee.Committee, group int, _ error) {
	s.awaitEpoch(ctx, q.Epoch)
	com, _, err := s.committeeOf(ctx, q.Epoch, author)
	if err := errors.Join(err, q.Check(), s.checkWindow(q.Receipt)); err != nil {
		return nil, 0, err
	}
	if self, member := com.Index(s.Self); member && com.Hubs() != nil {
		group, ok := com.Hubs().GroupOfAll(types.NewBitmap(q.members...))
		if ok && slices.Contains(com.Hubs().Of(group), self) {
			return com, group, nil
		}
	}
	return nil, 0, fmt.Errorf("%w: operator %s is not a hub of these operators", api.ErrBlobBusy, s.Self)
}

// awaitEpoch waits briefly if the chain has hubs, and has not reached epoch e.
func (s *Service) awaitEpoch(ctx context.Context, e types.Epoch) {
	if e > s.Params.EpochOf(s.Chain.Tip()+1) && s.hasHubs() {
		ctx, cancel := context.WithTimeout(ctx, epochWait)
		defer cancel()
		_ = s.Chain.Await(ctx, s.Params.Last(e-1)) // The caller then fails to get the stake table.
	}
}

// maxGroupRequest returns the length of the largest request for a group that this node serves in the epoch of the next
// block, or in one next to that.
func (s *Service) maxGroupRequest() int {
	now, most := s.Params.EpochOf(s.Chain.Tip()+1), 0
	for e := now - min(now, 1); e <= now+1; e++ {
		com, self, err := s.committeeOf(context.Background(), e, s.Self) //nolint:forbidigo // it only reads local data
		if err != nil || com.Hubs() == nil {
			continue
		}
		for _, group := range com.Hubs().Serves(self) {
			first, end := com.Hubs().Members(group)
			most = max(most, int(end-first)*shareHeader+s.Data.MaxShares(e, first, end))
		}
	}
	return requestHeader + 4 + most
}

// askMembers returns one response for each member of a request, in the same order. It dials no member. It sends no
// invalid share, because a tiny request could otherwise cause one request for each member.
func (s *Service) askMembers(ctx context.Context, com *committee.Committee, q *groupRequest,
	reserved bool) []response {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	responses, ended := make([]response, len(q.members)), make(chan int, len(q.members))
	sent, total := make([]int, len(q.members)), 0 // The bytes that use the uplink.
	for k, i := range q.members {
		to := com.Operator(i)
		if to != s.Self && s.Connected(to) && s.Data.VerifyShareOf(ctx, q.Receipt, i, q.shares[k]) == nil {
			sent[k], total = len(q.shares[k]), total+len(q.shares[k])
		}
		go func() {
			defer func() { ended <- k }()
			got := response{from: i, err: api.ErrBlobBusy}
			if to == s.Self {
				got.sig, got.err = s.accept(ctx, s.Self, q.Receipt, q.shares[k], q.percent)
			} else if sent[k] > 0 {
				got = s.request(ctx, dispersal{Receipt: q.Receipt, reserved: reserved, percent: q.percent,
					share: func(types.OperatorIndex) []byte { return q.shares[k] }}, i, to, false)
			}
			responses[k] = got
		}()
	}
	began, limit := time.Now(), min(maxPassTime, minPassTime+time.Duration(total)*time.Second/passRate)
	timeout := time.AfterFunc(limit, stop)
	defer timeout.Stop()
	signed := 0
	for range q.members {
		if k := <-ended; responses[k].err == nil && 2*signed <= total {
			if signed += sent[k]; 2*signed > total {
				timeout.Reset(min(limit-time.Since(began), time.Since(began)+stragglerTime))
			}
		}
	}
	return responses
}

// validReceipts returns the responses whose signatures are valid. It only divides the list if its sum is invalid.
func (s *Service) validReceipts(com *committee.Committee, r blob.Receipt, list []response) []response {
	if len(list) == 0 {
		return nil
	}
	sigs := map[types.OperatorIndex]types.Signature{}
	for _, got := range list {
		sigs[got.from] = got.sig
	}
	if sum, err := s.aggregate(r, sigs); err == nil && s.verifySum(com, r, sum.Signers, sum.Sig) == nil {
		return list
	}
	if len(list) == 1 {
		s.forgers.add(com.Operator(list[0].from))
		return nil
	}
	return slices.Concat(s.validReceipts(com, r, list[:len(list)/2]), s.validReceipts(com, r, list[len(list)/2:]))
}

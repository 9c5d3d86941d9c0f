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
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/p2p"
)

const (
	// After a quorum has signed, the remaining shares are still sent for lateShares, plus lateFactor times as long as
	// the quorum took. They share the uplink with later blobs, and an operator that misses its share has to download
	// the whole blob. TestLateSharesArriveDuringAnOverload fails with a factor of 1.
	lateShares = 3 * time.Second
	lateFactor = 5
	// relayUploads is the number of concurrent uploads, which is what a relay allows by default.
	relayUploads = 2
)

// dispersal is an encoded blob whose receipts are to be collected.
type dispersal struct {
	blob.Receipt
	share    func(types.OperatorIndex) []byte
	data     []byte // the blob, or nil if no relay is to be used
	reserved bool
	percent  uint8 // the part of this node's quota that may be in use afterward, on each disk
	onSend   func()
}

// response is one operator's signature, which is not verified yet, or the reason why there is none.
type response struct {
	from types.OperatorIndex
	sig  types.Signature
	err  error
}

// Collect sends each operator its share of an encoded blob, and returns the reference without submitting it.
func (s *Service) Collect(ctx context.Context, r blob.Receipt, share func(types.OperatorIndex) []byte) ([]byte, error) {
	return s.collect(ctx, dispersal{Receipt: r, share: share, percent: wholeQuota, onSend: func() {}})
}

func (s *Service) collect(ctx context.Context, d dispersal) ([]byte, error) {
	com, self, err := s.committeeOf(ctx, d.Epoch, s.Self)
	if err != nil {
		return nil, err
	}
	if com.Hubs() != nil {
		return s.collectFromHubs(ctx, com, d)
	}
	// This node's own share comes first, so that a blob beyond the quota is rejected before anything is sent.
	own, err := s.accept(ctx, s.Self, d.Receipt, d.share(self), d.percent)
	if err != nil {
		return nil, err
	}
	d.onSend()
	responses, relayed := make(chan response, com.N()), s.relay(ctx, d)
	responses <- response{from: self, sig: own}
	sending, stop := context.WithCancel(context.WithoutCancel(ctx))
	began := time.Now()
	go askQuorumFirst(com, self, !relayed && d.Size >= smallBlob, func(i types.OperatorIndex) error {
		got := s.request(sending, d, i, com.Operator(i), relayed)
		responses <- got
		return got.err
	})
	ref, err := s.awaitQuorum(ctx, com, d.Receipt, responses)
	if err != nil {
		stop()
		return nil, err
	}
	time.AfterFunc(lateShares+lateFactor*time.Since(began), stop)
	return ref.Encode(com.N()), nil
}

// askQuorumFirst calls ask concurrently for all other operators. If the shares are large, it starts with just enough
// operators for a quorum, whose receipts then arrive after two thirds of the upload. It replaces those that fail. It
// asks the rest after the first receipt, because the requests take turns at the uplink, and so end at about the same
// time. The first group always includes an honest operator, so silent ones cannot keep the rest waiting.
func askQuorumFirst(com *committee.Committee, self types.OperatorIndex, large bool,
	ask func(types.OperatorIndex) error) {
	var asked types.Weight // The stake of the operators that were asked, and have not failed.
	ended := make(chan response, com.N())
	for k, waits := 1, large; k < com.N(); k++ {
		for waits && asked+com.Member(self).Weight >= com.Quorum() && asked > com.Total()-com.Quorum() {
			got := <-ended
			asked, waits = asked-com.Member(got.from).Weight, got.err != nil
		}
		i := types.OperatorIndex((int(self) + k) % com.N())
		asked += com.Member(i).Weight
		go func() { ended <- response{from: i, err: ask(i)} }()
	}
}

// relay uploads a blob to a relay, and reports whether one has accepted it. Reserved blobs are sent directly, because
// they would wait for the uploads of other blobs.
func (s *Service) relay(ctx context.Context, d dispersal) bool {
	if s.Upload == nil || d.data == nil || d.reserved || s.uploads.Acquire(ctx, 1) != nil {
		return false
	}
	defer s.uploads.Release(1)
	return s.Upload(ctx, d.Receipt, d.data) == nil
}

// request gets one operator's receipt. It sends the share unless the operator has received it from the relay.
func (s *Service) request(ctx context.Context, d dispersal, i types.OperatorIndex, to types.Address,
	relayed bool) response {
	protocol, raw, err := receiptProtocol(d.reserved), []byte(nil), p2p.ErrNotFound
	if relayed {
		raw, err = s.Network.Request(ctx, to, protocol, encodeRequest(d.Receipt, d.percent, nil))
	}
	if errors.Is(err, p2p.ErrNotFound) {
		raw, err = s.Network.Request(ctx, to, protocol, encodeRequest(d.Receipt, d.percent, d.share(i)))
	}
	if err == nil && len(raw) == 0 {
		err = api.ErrBlobQuota
	}
	out := response{from: i, err: err}
	copy(out.sig[:], raw)
	return out
}

// awaitQuorum returns a reference as soon as a quorum has signed, and an error as soon as that has become impossible.
// It only verifies single signatures after their aggregate has turned out to be invalid.
func (s *Service) awaitQuorum(ctx context.Context, com *committee.Committee, r blob.Receipt,
	responses <-chan response) (*blob.Reference, error) {
	var signed, failed, full types.Weight
	var unverified []response
	var last error
	sigs, digest := map[types.OperatorIndex]types.Signature{}, types.Digest(s.Separator, r)
	check := func(signers types.Bitmap, sig types.Signature) error {
		return s.Crypto.Verify(verify.Claim{Committee: com, Signers: signers, Digest: digest, Sig: sig})
	}
	for com.Total()-failed >= com.Quorum() {
		var got response
		select {
		case got = <-responses:
		case <-ctx.Done():
			return nil, fmt.Errorf("%w: only %d of %d operators signed in time", api.ErrBlobBusy, len(sigs), com.N())
		}
		weight := com.Member(got.from).Weight
		if got.err != nil {
			if failed, last = failed+weight, got.err; errors.Is(last, api.ErrBlobQuota) {
				full += weight
			}
			continue
		}
		sigs[got.from], unverified = got.sig, append(unverified, got)
		if signed += weight; signed < com.Quorum() {
			continue
		}
		if ref, err := s.aggregate(r, sigs); err == nil && check(ref.Signers, ref.Sig) == nil {
			return ref, nil
		}
		for _, one := range unverified {
			if err := check(types.NewBitmap(one.from), one.sig); err != nil {
				delete(sigs, one.from)
				weight := com.Member(one.from).Weight
				signed, failed, last = signed-weight, failed+weight, err
			}
		}
		unverified = nil
		if signed >= com.Quorum() {
			return s.aggregate(r, sigs)
		}
	}
	if 2*full >= failed {
		return nil, fmt.Errorf("%w: too many operators have no space left for this node's blobs", api.ErrBlobQuota)
	}
	s.warn(last, "failed to collect the receipts for a blob")
	return nil, fmt.Errorf("%w: operators with a third of the stake did not sign", api.ErrBlobBusy)
}

func (s *Service) aggregate(r blob.Receipt, sigs map[types.OperatorIndex]types.Signature) (*blob.Reference, error) {
	sig, err := s.Crypto.Aggregate(slices.Collect(maps.Values(sigs)))
	return &blob.Reference{Receipt: r, Sig: sig, Signers: types.NewBitmap(slices.Collect(maps.Keys(sigs))...)}, err
}

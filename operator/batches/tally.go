package batches

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/internal/twohop"
)

// tally collects the signatures for one batch of this node.
type tally struct {
	com       verify.Committee
	stakes    twohop.Stakes
	digest    types.Hash
	header    types.Hash // the ID of the pieces' header, or zero if the batch is only sent whole
	self      types.OperatorIndex
	certified chan *types.AvailabilityCert // receives the certificate, once

	mu       sync.Mutex // guards the fields below
	shares   map[types.OperatorIndex]types.Signature
	weight   types.Weight // the stake of the operators in shares
	answered types.Bitmap // the operators that have sent a valid or invalid signature
	done     bool
}

// newTally returns a tally that holds this node's own signature.
func (ex *Exchange) newTally(com verify.Committee, digest types.Hash, self types.OperatorIndex) *tally {
	t := &tally{com: com, stakes: stakesOf(com), digest: digest, self: self,
		certified: make(chan *types.AvailabilityCert, 1), shares: map[types.OperatorIndex]types.Signature{}}
	if own, err := ex.cfg.Signer.Sign(batch.Statement(com.Epoch(), digest)); err == nil {
		ex.addSignature(t, self, own)
	} else { // a remote signer may be offline, and the other signatures may be enough
		ex.cfg.Log.Warn().Err(err).Stringer("batch", digest).Msg(
			"failed to sign the storage receipt for a batch of transactions that this node created")
	}
	return t
}

func stakesOf(com verify.Committee) twohop.Stakes {
	return twohop.Stakes{Weights: com.Weights(), Quorum: com.Quorum(), Hubs: isHubs(com)}
}

// await returns the certificate, or nil if there is none within the timeout or ctx ends.
func (t *tally) await(ctx context.Context, timeout time.Duration) *types.AvailabilityCert {
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case cert := <-t.certified:
		return cert
	case <-timer.C:
	case <-ctx.Done():
	}
	return nil
}

func (t *tally) hasAnswered(i types.OperatorIndex) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.answered.Has(i)
}

// addSignature adds a signature to the tally. Reaching the quorum costs one pairing, or more if a signature is invalid.
func (ex *Exchange) addSignature(t *tally, from types.OperatorIndex, sig types.Signature) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.done || t.answered.Has(from) {
		return
	}
	weights := t.stakes.Weights
	t.shares[from], t.answered = sig, t.answered.With(from)
	if t.weight += weights[from]; t.weight < t.com.Quorum() {
		return
	}
	statement := batch.Statement(t.com.Epoch(), t.digest)
	list := make([]types.Signed[types.Availability], 0, len(t.shares))
	for i := range t.answered.All() {
		if sig, ok := t.shares[i]; ok {
			list = append(list, types.Signed[types.Availability]{Body: statement, Signer: i, Sig: sig})
		}
	}
	cert, bad := ex.certifier.Sum(t.com, list)
	for _, s := range bad {
		delete(t.shares, s.Signer)
		t.weight -= weights[s.Signer]
		ex.cfg.Log.Warn().Uint32("operator", uint32(s.Signer)).Msg(
			"a peer sent an invalid signature as its receipt for a batch of transactions")
	}
	if cert != nil {
		t.done = true
		t.certified <- cert
	}
}

// certify sends a whole batch to all operators until it has a certificate or its epoch ends, and then announces the
// certificate. It returns only errors of the disk.
func (ex *Exchange) certify(ctx context.Context, com verify.Committee, digest types.Hash, b *batch.Batch,
	encoded []byte) error {
	cert, stop := ex.sendWhole(ctx, ex.newTally(com, digest, b.Author.Operator), encoded)
	defer stop() // operators that lack the batch after the announcement fetch it
	if cert == nil {
		return nil
	}
	err := ex.storeVerified(cert)
	ex.announceCertificate(ctx, com, b.Author.Operator, cert)
	return err
}

// sendWhole sends a batch to every operator that has not signed it, and returns its certificate. That is nil if all
// requests end without one. The remaining requests continue until the caller calls stop.
func (ex *Exchange) sendWhole(ctx context.Context, t *tally,
	encoded []byte) (cert *types.AvailabilityCert, stop func()) {
	ctx, cancel := context.WithCancel(ctx)
	var requests sync.WaitGroup
	places, ended := make(chan struct{}, ex.cfg.Asking), make(chan struct{})
	for to := range othersAfter(t.com, t.self) {
		if !t.hasAnswered(to) {
			requests.Go(func() { ex.disperseTo(ctx, t, to, encoded, places) })
		}
	}
	go func() {
		requests.Wait()
		close(ended)
	}()
	select {
	case cert = <-t.certified:
	case <-ended:
		select {
		case cert = <-t.certified:
		default:
		}
	}
	return cert, func() {
		cancel()
		<-ended
	}
}

// disperseTo sends a batch to one operator, and retries until it responds with a signature.
func (ex *Exchange) disperseTo(ctx context.Context, t *tally, to types.OperatorIndex, encoded []byte,
	places chan struct{}) {
	for retry := backoff.New(ex.cfg.Pause, 64*ex.cfg.Pause); ; {
		select {
		case places <- struct{}{}:
		case <-ctx.Done():
			return
		}
		response, err := ex.cfg.Network.Ask(ctx, Disperse, t.com.Epoch(), to, encoded)
		<-places
		if err == nil && len(response) == len(types.Signature{}) {
			ex.addSignature(t, to, types.Signature(response))
			return
		}
		if _, closed := ex.acceptingCommittee(t.com.Epoch()); closed != nil || !ex.isPending(t.digest) {
			return // the epoch has ended (see EnterEpoch), or all transactions are final
		}
		if retry.Wait(ctx) != nil {
			return
		}
	}
}

// announceRestored announces a certificate from before a restart, until a quorum has it or its batch is not pending.
// This node may have stopped before the first announcement. No other leader could then order the batch, while this node
// rejects its transactions as duplicates, and may not lead for a long time. The first wait lets the node connect, and
// drop the batches that became final while it was stopped.
func (ex *Exchange) announceRestored(ctx context.Context, com verify.Committee, self types.OperatorIndex,
	cert *types.AvailabilityCert) {
	for clock.Sleep(ctx, announceAgain) == nil && ex.isPending(cert.Payload) {
		if ex.announceCertificate(ctx, com, self, cert) >= com.Quorum() {
			return
		}
	}
}

// announceCertificate sends a certificate to every operator, with a few retries. It returns the weight of those that
// have it, including this node. An operator that misses it learns of the batch from a later proposal.
func (ex *Exchange) announceCertificate(ctx context.Context, com verify.Committee, self types.OperatorIndex,
	cert *types.AvailabilityCert) types.Weight {
	encoded, weights := batch.EncodeCertificate(cert), com.Weights()
	var reached atomic.Uint64
	var announcements errgroup.Group
	announcements.SetLimit(ex.cfg.Asking)
	for i := range com.N() {
		if to := types.OperatorIndex(i); to != self {
			announcements.Go(func() error {
				retry := backoff.New(ex.cfg.Pause, 64*ex.cfg.Pause)
				for range announceAttempts {
					if _, err := ex.cfg.Network.Ask(ctx, Announce, cert.Epoch, to, encoded); err == nil {
						reached.Add(uint64(weights[to]))
						break
					}
					if retry.Wait(ctx) != nil {
						break
					}
				}
				return nil
			})
		}
	}
	_ = announcements.Wait() // announcements are best effort
	return weights[self] + types.Weight(reached.Load())
}

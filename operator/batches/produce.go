package batches

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// produce makes batches of what the pool lends: at once after a pause, a bounded number without a certificate.
func (x *Exchange) produce(ctx context.Context, group *errgroup.Group) error {
	pace, gathered := time.NewTimer(0), time.NewTimer(0)
	defer pace.Stop()
	defer gathered.Stop()
	for {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-pace.C:
		}
		x.resumeCertifying(ctx, group)
		made, err := x.makeBatch(ctx, group)
		if err != nil {
			return err
		}
		if made {
			gathered.Reset(x.cfg.Gather)
		} else {
			select {
			case <-ctx.Done():
				return ctx.Err()
			case <-x.cfg.Filled:
			case <-x.freed:
			case <-gathered.C:
			}
		}
		pace.Reset(x.cfg.Linger)
	}
}

// resumeCertifying certifies what a former process of this node had not.
func (x *Exchange) resumeCertifying(ctx context.Context, group *errgroup.Group) {
	x.mu.Lock()
	list := x.uncertified
	x.uncertified = nil
	x.mu.Unlock()
	for _, k := range list {
		com, err := x.acceptingCommittee(k.batch.Author.Epoch)
		if err != nil {
			continue // it expires with its epoch
		}
		if self, ok := com.Index(x.cfg.Self); !ok || self != k.batch.Author.Operator {
			continue // its author's business
		}
		group.Go(func() error { return x.certify(ctx, com, k.digest, k.batch, k.batch.Encode()) })
	}
}

// makeBatch makes a batch, if there is anything to put into it and a place for one more without a certificate.
func (x *Exchange) makeBatch(ctx context.Context, group *errgroup.Group) (bool, error) {
	e, ok := x.current()
	com, known := x.cfg.Committees.Committee(e)
	if !ok || !known {
		return false, nil
	}
	self, member := com.Index(x.cfg.Self)
	author := batch.Author{Epoch: e, Operator: self}
	if !member || x.hasBacklog(author) || x.canWait(author) && !x.cfg.Pool.Fills(x.cfg.Bytes, batch.MaxTxs) {
		return false, nil
	}
	select {
	case x.making <- struct{}{}:
	case <-ctx.Done():
		return false, ctx.Err()
	}
	b, digest, encoded, err := x.compose(com.Protocol(), author)
	if b == nil || err != nil {
		<-x.making
		return false, err
	}
	group.Go(func() error {
		defer func() { <-x.making }()
		return x.certify(ctx, com, digest, b, encoded)
	})
	return true, nil
}

// hasBacklog reports whether so much of this node waits that one more batch would cost everybody a write and be ordered
// no earlier. Where many authors take turns, a third of the bound is enough to miss none, and the pause makes batches
// large. The others' batches alone stop nobody: whoever pauses for them has its users wait longest.
func (x *Exchange) hasBacklog(a batch.Author) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	own, bound := x.pool.Backlog(a), x.cfg.Backlog
	return own >= bound || 3*own >= bound && x.pool.CertifiedBytes()-own >= 2*bound
}

// canWait reports whether this node has a batch in line, and has just made it or leaders have more than they can order.
// Then the next one goes when it is full, or when that one is decided: signatures, pairings and fsyncs cost the same
// for a small one, and the slower they make the chain, the less a node accepts and the smaller its batches get.
func (x *Exchange) canWait(a batch.Author) bool {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.pool.Backlog(a) > 0 && (time.Since(x.composed) < x.cfg.Gather || x.pool.CertifiedBytes() >= x.cfg.Backlog)
}

// compose lends transactions, lays them out and has them on disk; nil when there is nothing to do.
func (x *Exchange) compose(p types.Protocol,
	a batch.Author) (b *batch.Batch, digest types.Hash, encoded []byte, err error) {
	txs, hashes := x.fitNamespaces(x.cfg.Pool.Lend(x.cfg.Bytes, batch.MaxTxs))
	if len(txs) == 0 {
		return nil, digest, nil, nil
	}
	x.mu.Lock()
	x.composed = time.Now()
	x.seq = max(x.seq+1, uint64(x.composed.UnixMicro())) // ascending over restarts, too
	seq := x.seq
	x.mu.Unlock()
	b, err = batch.MakeHashed(p, a, seq, txs, hashes)
	if err != nil {
		return nil, digest, nil, fmt.Errorf("batch of %d transactions: %w", len(txs), err)
	}
	encoded, digest = b.Encode(), b.Digest()
	if err := x.admit(digest, b, encoded); err != nil {
		var refusal *batch.Refusal
		if errors.As(err, &refusal) { // this node has too much waiting: its users wait, too
			x.cfg.Pool.Reclaim(b.Hashes())
			return nil, digest, nil, nil
		}
		return nil, digest, nil, err
	}
	return b, digest, encoded, nil
}

// fitNamespaces keeps what fits the namespaces of one batch, in the memory of the lists, and gives the rest back.
func (x *Exchange) fitNamespaces(txs []payload.Transaction,
	hashes []types.Hash) (fit []payload.Transaction, names []types.Hash) {
	rows := map[types.NamespaceID]bool{}
	fit, names = txs[:0], hashes[:0]
	var back []types.Hash
	for i, tx := range txs {
		if !rows[tx.Namespace] && len(rows) == batch.MaxRows {
			back = append(back, hashes[i])
			continue
		}
		rows[tx.Namespace] = true
		fit, names = append(fit, tx), append(names, hashes[i])
	}
	if len(back) > 0 {
		x.cfg.Pool.Reclaim(back)
	}
	return fit, names
}

// admit has a batch on disk and then in the pool. A *batch.Refusal says why not.
func (x *Exchange) admit(digest types.Hash, b *batch.Batch, encoded []byte) error {
	if err := x.checkRoom(digest, b); err != nil {
		return err
	}
	if err := x.disk.put(digest, encoded); err != nil {
		return err
	}
	x.mu.Lock()
	err := x.pool.Add(digest, b)
	x.mu.Unlock()
	var refusal *batch.Refusal
	if errors.As(err, &refusal) && refusal.Reason != batch.Known { // others came in between
		return errors.Join(err, x.disk.drop(digest))
	}
	return err
}

func (x *Exchange) checkRoom(digest types.Hash, b *batch.Batch) error {
	x.mu.Lock()
	defer x.mu.Unlock()
	return x.pool.CheckRoom(digest, b)
}

// tally is the signatures under one batch. mu guards all of it.
type tally struct {
	mu     sync.Mutex
	shares map[types.OperatorIndex]types.Signature
	bad    types.Bitmap
	done   bool
}

// certify spreads a batch until its certificate is there or its epoch is over, and then tells everybody. Errors are of
// the disk.
func (x *Exchange) certify(ctx context.Context, com verify.Committee, digest types.Hash, b *batch.Batch,
	encoded []byte) error {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	t := &tally{shares: map[types.OperatorIndex]types.Signature{}}
	finished := make(chan *types.AvailabilityCert, 1)
	if own, err := x.cfg.Signer.Sign(batch.Statement(com.Epoch(), digest)); err == nil {
		x.addSignature(com, digest, t, b.Author.Operator, own, finished)
	} else { // a remote signer may be away; the others' signatures may suffice
		x.cfg.Log.Warn().Err(err).Stringer("batch", digest).Msg("own batch not signed")
	}
	var asking sync.WaitGroup
	places := make(chan struct{}, x.cfg.Asking)
	for i := range com.N() {
		if to := types.OperatorIndex(i); to != b.Author.Operator {
			asking.Go(func() { x.disperseTo(ctx, com, digest, to, encoded, places, t, finished) })
		}
	}
	go func() {
		asking.Wait()
		close(finished)
	}()
	cert, ok := <-finished
	if !ok { // nobody is left to ask
		return nil
	}
	err := x.storeVerified(cert)
	x.announceCertificate(ctx, com, b.Author.Operator, cert)
	stop() // whoever does not have the batch by now asks for it
	<-finished
	return err
}

// disperseTo sends a batch to one operator until it answers with its signature.
func (x *Exchange) disperseTo(ctx context.Context, com verify.Committee, digest types.Hash, to types.OperatorIndex,
	encoded []byte, places chan struct{}, t *tally,
	finished chan *types.AvailabilityCert) {
	for pause := x.cfg.Pause; ; pause = min(2*pause, 64*x.cfg.Pause) {
		select {
		case places <- struct{}{}:
		case <-ctx.Done():
			return
		}
		answer, err := x.cfg.Network.Ask(ctx, Disperse, com.Epoch(), to, encoded)
		<-places
		if err == nil && len(answer) == len(types.Signature{}) {
			x.addSignature(com, digest, t, to, types.Signature(answer), finished)
			return
		}
		_, closed := x.acceptingCommittee(com.Epoch())
		if b, _ := x.get(digest); closed != nil || b == nil {
			return // the epoch is over and its transactions come back with Enter, or all of them are decided
		}
		if !sleep(ctx, pause) {
			return
		}
	}
}

// addSignature adds a signature up; the one that completes the quorum pays for one pairing, and for more only when a
// signature is bad.
func (x *Exchange) addSignature(com verify.Committee, digest types.Hash, t *tally, from types.OperatorIndex,
	sig types.Signature, finished chan *types.AvailabilityCert) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.done || t.bad.Has(from) {
		return
	}
	t.shares[from] = sig
	var signers types.Bitmap
	for i := range t.shares {
		signers = signers.With(i)
	}
	if weight, err := com.Weight(signers); err != nil || weight < com.Quorum() {
		return
	}
	statement := batch.Statement(com.Epoch(), digest)
	list := make([]types.Signed[types.Availability], 0, len(t.shares))
	for i := range signers.All() {
		list = append(list, types.Signed[types.Availability]{Body: statement, Signer: i, Sig: t.shares[i]})
	}
	cert, bad := x.certifier.Sum(com, list)
	for _, s := range bad {
		delete(t.shares, s.Signer)
		t.bad = t.bad.With(s.Signer)
		x.cfg.Log.Warn().Uint32("operator", uint32(s.Signer)).Msg("bad signature under a batch")
	}
	if cert != nil {
		t.done = true
		finished <- cert
	}
}

// announceCertificate tells every operator of a certificate, a few times where it does not get through: later,
// references tell.
func (x *Exchange) announceCertificate(ctx context.Context, com verify.Committee, self types.OperatorIndex,
	cert *types.AvailabilityCert) {
	encoded := batch.EncodeCertificate(cert)
	var telling errgroup.Group
	telling.SetLimit(x.cfg.Asking)
	for i := range com.N() {
		if to := types.OperatorIndex(i); to != self {
			telling.Go(func() error {
				for pause, try := x.cfg.Pause, 0; try < announcing; pause, try = 2*pause, try+1 {
					if _, err := x.cfg.Network.Ask(ctx, Announce, cert.Epoch, to, encoded); err == nil ||
						!sleep(ctx, pause) {
						return nil
					}
				}
				return nil
			})
		}
	}
	_ = telling.Wait() // nobody depends on it
}

// sleep waits, or gives up with the context.
func sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-ctx.Done():
		return false
	case <-timer.C:
		return true
	}
}

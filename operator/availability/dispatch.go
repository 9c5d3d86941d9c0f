package availability

import (
	"context"
	"errors"
	"fmt"
	"sync"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/tiramisu/mascarpone"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/core/verify"
)

// Pusher sends a push, which carries payload data ahead of its proposal, to an operator of an epoch. It returns the
// response of that operator's Dispatcher.Receive.
type Pusher interface {
	Push(ctx context.Context, epoch types.Epoch, to types.OperatorIndex, body []byte, limit int) ([]byte, error)
}

// Signer signs statements with the operator's BLS key.
type Signer interface {
	Sign(types.Statement) (types.Signature, error)
}

// DispatcherConfig holds the settings and dependencies of a Dispatcher.
type DispatcherConfig struct {
	Self       types.Address
	Domain     types.Domain
	Committees verify.Committees
	Crypto     verify.Crypto
	Signer     Signer
	Pusher     Pusher
	// Mascarpone returns an epoch's DA committee, the small group of operators that stores whole payloads, or false if
	// there is none.
	Mascarpone func(types.Epoch) (*mascarpone.Committee, bool)
	// LeadsSoon reports whether an operator is the leader of the given view, and that view is near. Only such an
	// operator can make this node store and sign whole payloads. It must not block.
	LeadsSoon func(types.Slot, types.OperatorIndex) bool
	// Sync flushes the layer's store to disk. It is called before every signature.
	Sync func() error
	// Budget is the most bytes of whole payloads to upload to the DA committee without a relay (default 8 MiB). If the
	// speed of the uplink is known, the limit is also a quarter of a second of it.
	Budget uint64
	Pushes int // operators that are sent their data concurrently (default 64)
}

// Dispatcher sends payloads before their blocks are proposed, and acts as a member of the DA committee, which stores
// whole payloads (docs/internals/tiramisu.md, "Mascarpone"). The next leader prepares its payload during the previous
// view, so that the shares and the DA certificate are ready when it proposes. Shares that were not delivered in time
// are sent with the proposal, and a proposal is valid without a DA certificate. Dispatcher is safe for concurrent use.
type Dispatcher struct {
	cfg       DispatcherConfig
	layer     *Layer
	certifier *Certifier

	// guards taken and slots
	mu    sync.Mutex
	taken map[types.Slot]types.Hash // the commitment of the only whole payload that is accepted for each view
	slots []types.Slot              // the keys of taken, oldest first
}

// maxTaken is the number of views for which a Dispatcher remembers the whole payload that it accepted.
const maxTaken = 256

// NewDispatcher returns a Dispatcher that stores its data in layer.
func NewDispatcher(cfg DispatcherConfig, layer *Layer) *Dispatcher {
	setDefault(&cfg.Budget, wholeBudget)
	setDefault(&cfg.Pushes, 64)
	return &Dispatcher{cfg: cfg, layer: layer, certifier: NewCertifier(cfg.Domain, cfg.Crypto),
		taken: map[types.Slot]types.Hash{}}
}

// Prepared is an encoded payload that is being sent before its block is proposed.
type Prepared struct {
	*Dispersal
	Slot     types.Slot
	whole    *Data
	document []byte // the payload and its namespace table in wire format, set only during Send

	// guards cert
	mu   sync.Mutex
	cert *types.AvailabilityCert
	done chan struct{} // closed when the certificate is complete or can no longer be formed
	once sync.Once
}

// DA returns the certificate that the data availability committee has stored the payload, or nil if it has not been
// formed.
func (p *Prepared) DA() *types.AvailabilityCert {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.cert
}

// Done returns a channel that is closed when the DA certificate is complete or can no longer be formed. A leader waits
// for at most a fraction of the view timeout, and then proposes without the certificate.
func (p *Prepared) Done() <-chan struct{} { return p.done }

func (p *Prepared) finish(cert *types.AvailabilityCert) {
	p.once.Do(func() {
		p.mu.Lock()
		p.cert = cert
		p.mu.Unlock()
		close(p.done)
	})
}

// Prepare encodes a payload for a slot that this node will lead, and stores it with this node's share. The result's
// Claim and Namespaces go into the block. The caller must not modify data afterward, and should call Send next. When
// the block is proposed, Layer.Dispersed returns the prepared shares.
func (d *Dispatcher) Prepare(ctx context.Context, slot types.Slot, data []byte,
	table []types.Namespace) (*Prepared, error) {
	dispersal, err := d.layer.Disperse(ctx, slot.Epoch, data, table)
	if err != nil {
		return nil, err
	}
	return &Prepared{Dispersal: dispersal, Slot: slot, whole: &Data{Payload: data, Namespaces: table},
		done: make(chan struct{})}, nil
}

// Send distributes a prepared payload. The relay sends each operator its share, or Send does so directly if there is no
// working relay. Members of the DA committee get the whole payload if the budget allows. Send returns when all
// operators have responded or ctx ends, and the caller should cancel ctx when the view is over. A failed delivery only
// affects latency.
func (d *Dispatcher) Send(ctx context.Context, p *Prepared) error {
	defer p.finish(nil)
	com, ok := d.cfg.Committees.Committee(p.Epoch)
	if !ok || p.Claim.Empty() || d.layer.hubs(p.Epoch) != nil { // Hubs get the payload with its proposal.
		return nil
	}
	upload, stop := context.WithCancel(ctx)
	relayed, uploaded := d.relay(upload, p)
	defer func() {
		stop() // cancel the upload to the relay, which is useless once all shares were sent directly
		<-uploaded
		p.document = nil
	}()
	s := &sending{d: d, p: p, com: com, relayed: relayed}
	if self, ok := com.Index(d.cfg.Self); ok {
		s.self = self
	}
	if err := s.begin(); err != nil {
		return err
	}
	group, sending := errgroup.WithContext(ctx)
	group.SetLimit(d.cfg.Pushes)
	for _, to := range s.order() {
		group.Go(func() error { return s.push(sending, to) })
	}
	if err := group.Wait(); err != nil && ctx.Err() == nil {
		return err
	}
	return nil // all operators have responded, or the view is over
}

// relay uploads the encoded payload and reports whether the relay accepted it. If the upload takes longer than its
// recent p95 latency, relay returns false so that shares are sent directly, and the upload continues in the background.
// The channel is closed when the upload ends.
func (d *Dispatcher) relay(ctx context.Context, p *Prepared) (relayed bool, ended <-chan struct{}) {
	done, taken := make(chan struct{}), make(chan bool, 1)
	to := source{0, RelayIndex}
	if d.layer.cfg.Relay == nil || !d.layer.reputations.isTrusted(to) {
		close(done)
		return false, done
	}
	p.document = encodePayload(p.whole)
	go func() {
		defer close(done)
		began := time.Now()
		err := d.layer.cfg.Relay.Put(ctx, p.Epoch, p.Claim.Commitment, p.document)
		if err == nil {
			d.layer.sample(toRelay, time.Since(began))
			d.layer.reputations.clearPenalty(to)
			p.ackAll()
		}
		taken <- err == nil
	}()
	timer := time.NewTimer(d.layer.hedge(toRelay))
	defer timer.Stop()
	select {
	case relayed = <-taken:
		if relayed {
			return true, done
		}
	case <-timer.C:
	case <-ctx.Done():
		return false, done
	}
	d.layer.reputations.penalize(to, slowPenalty)
	return false, done
}

// sending is the state of one call to Send.
type sending struct {
	d       *Dispatcher
	p       *Prepared
	com     verify.Committee
	self    types.OperatorIndex
	relayed bool
	members *mascarpone.Committee
	whole   pushKind // how DA committee members get the whole payload, or 0 if they only get shares

	// guards tally
	mu    sync.Mutex
	tally *mascarpone.Tally
}

// begin decides whether the DA committee, which stores whole payloads, is sent the payload or only shares. It adds this
// node's signature if it is a member.
func (s *sending) begin() error {
	members, ok := s.d.cfg.Mascarpone(s.p.Epoch)
	if !ok {
		return nil
	}
	others := uint64(len(members.Members()))
	if members.Has(s.self) {
		others--
	}
	switch {
	case s.relayed:
		s.whole = pushReference
	case others*s.p.Claim.Size <= s.d.layer.uploadBudget(s.d.cfg.Budget):
		s.whole = pushWhole
		if p := s.p; p.document == nil {
			p.document = encodePayload(p.whole)
		}
	default:
		return nil // whole payloads exceed the budget, so send only shares
	}
	s.members, s.tally = members, mascarpone.NewTally(members, s.p.Claim.Commitment)
	if !members.Has(s.self) {
		return nil
	}
	sig, err := s.d.attest(types.Availability{Epoch: s.p.Epoch, Payload: s.p.Claim.Commitment})
	if err != nil {
		return err
	}
	s.signed(s.self, sig)
	return nil
}

// order returns the operators in the order in which they are sent their data, with the members of the DA committee
// first.
func (s *sending) order() []types.OperatorIndex {
	var first, rest []types.OperatorIndex
	for i := range types.OperatorIndex(s.com.N()) {
		switch {
		case i == s.self:
		case s.tally != nil && s.members.Has(i):
			first = append(first, i)
		case !s.relayed:
			rest = append(rest, i)
		}
	}
	return append(first, rest...)
}

// push sends one operator its share or the payload. An unreachable operator is not an error.
func (s *sending) push(ctx context.Context, to types.OperatorIndex) error {
	m := push{Kind: pushShare, Slot: s.p.Slot, Claim: s.p.Claim}
	member := s.tally != nil && s.members.Has(to)
	if member {
		m.Kind = s.whole
	}
	if m.Kind == pushWhole {
		m.Body = s.p.document
	}
	body := m.encode()
	if m.Kind == pushShare {
		body = s.p.appendShare(body, to)
	}
	s.p.mark(to, true)
	raw, err := s.d.cfg.Pusher.Push(ctx, s.p.Epoch, to, body, MaxPushAnswer)
	if err != nil {
		s.p.mark(to, false)
		return nil //nolint:nilerr // the operator gets its share with the proposal
	}
	taken, sig, err := decodePushResponse(raw)
	if err != nil {
		s.d.layer.cfg.Report(s.p.Epoch, to, &Refusal{Malformed, err})
	}
	s.p.mark(to, taken)
	if member && sig != nil {
		s.signed(to, *sig)
	}
	return nil
}

// signed adds a member's signature, and forms the certificate once there are enough valid ones.
func (s *sending) signed(i types.OperatorIndex, sig types.Signature) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.tally.Add(i, sig)
	for s.tally.Ready() && s.p.DA() == nil {
		cert, bad := s.d.certifier.Sum(s.com, s.tally.Shares())
		if cert != nil {
			s.p.finish(cert)
			return
		}
		if len(bad) == 0 {
			return
		}
		for _, share := range bad {
			s.tally.Drop(share.Signer)
			s.d.layer.cfg.Report(s.p.Epoch, share.Signer, &Refusal{BadSignature, errBadSignature})
		}
	}
}

var errBadSignature = errors.New("invalid signature")

// attest syncs the store, and then signs that this node has verified the whole payload against its commitment.
func (d *Dispatcher) attest(a types.Availability) (types.Signature, error) {
	if err := d.cfg.Sync(); err != nil {
		return types.Signature{}, fmt.Errorf("sync payload %s: %w", a.Payload.Short(), err)
	}
	sig, err := d.cfg.Signer.Sign(a)
	if err != nil {
		return types.Signature{}, fmt.Errorf("sign availability of %s: %w", a.Payload.Short(), err)
	}
	return sig, nil
}

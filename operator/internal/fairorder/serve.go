package fairorder

import (
	"context"
	"fmt"
	"time"

	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

const (
	requestTimeout = 2 * time.Second
	// listRate is the limit on a peer's lists per second. It is twice the rate at which an operator creates them.
	listRate       = 2 * 1000 / fair.TickMs
	signatureBytes = 8 + len(types.Signature{})
)

// These are the requests between operators. Versions up to 0.2.0 do not serve them.
var (
	// ProtocolStamp requests a signature of fair.Received. The request is epoch u64 ‖ namespace u64 ‖ hash, and the
	// response is time u64 ‖ signature.
	ProtocolStamp = p2p.Protocol{Name: "fair-stamp", MaxRequest: 8 + 8 + 32, MaxResponse: signatureBytes,
		Timeout: requestTimeout, Concurrent: 256, PerPeer: 32, Rate: listRate}
	// ProtocolList delivers a list. The request is namespace u64 ‖ list, and the response is empty.
	ProtocolList = p2p.Protocol{Name: "fair-list", MaxRequest: 8 + fair.MaxListBytes, MaxResponse: 1,
		Timeout: requestTimeout, Concurrent: 128, PerPeer: 32, Rate: listRate}
	// ProtocolCutOff requests a signature of fair.Complete. The request is epoch u64 ‖ namespace u64 ‖ time u64, and
	// the response is time u64 ‖ signature. The peer responds as soon as it may sign.
	ProtocolCutOff = p2p.Protocol{Name: "fair-cutoff", MaxRequest: 8 + 8 + 8, MaxResponse: signatureBytes,
		Timeout: requestTimeout, Concurrent: 256, PerPeer: 32, Rate: listRate}
)

// Handle registers the handlers for other operators' requests. Call it before the network runs.
func (s *Service) Handle(register func(p2p.Protocol, p2p.Serve)) {
	register(ProtocolStamp, s.serveStamp)
	register(ProtocolList, s.serveList)
	register(ProtocolCutOff, s.serveCutOff)
}

// serveStamp signs the time at which the hash of a list arrived.
func (s *Service) serveStamp(_ context.Context, _ p2p.Caller, request []byte) ([]byte, error) {
	r := types.NewReader(request)
	statement := fair.Received{Epoch: types.Epoch(r.U64()), Namespace: types.NamespaceID(r.U64()),
		Transactions: r.Hash(), TimeMs: roundUp(s.nowMs(), fair.TickMs)}
	if err := r.Finish(); err != nil {
		return nil, err
	}
	return s.sign(statement.Epoch, statement.TimeMs, statement)
}

// serveList verifies a list and holds it until it is final.
func (s *Service) serveList(_ context.Context, from p2p.Caller, request []byte) ([]byte, error) {
	r := types.NewReader(request)
	id := types.NamespaceID(r.U64())
	if r.Err() != nil || r.Len() > s.cfg.MaxBytes {
		return nil, fmt.Errorf("the list is missing, or is larger than %d bytes", s.cfg.MaxBytes)
	}
	l, err := fair.DecodeList(request[8:])
	if err != nil {
		return nil, err
	}
	// Encoding it again adds the salt. A list that then exceeds the limit could never be submitted.
	data := l.Encode(0)
	size := len(data)
	if len(s.padded(data)) > s.cfg.MaxBytes {
		return nil, fmt.Errorf("the list is larger than %d bytes", s.cfg.MaxBytes)
	}
	com, err := s.committee(l.Epoch)
	if err == nil {
		err = s.verifier(id).List(com, l)
	}
	if err != nil {
		return nil, err
	}
	stamp := l.Stamp()
	s.mu.Lock()
	defer s.mu.Unlock()
	if s.heldBytes[from.Operator]+size > maxHeldBytes || s.placesOf(from.Operator, id) >= namespaceQuota(com.N()) {
		return nil, errFull
	}
	s.hold(s.open(id), stamp, &pendingList{List: l, sender: from.Operator, bytes: size})
	return nil, nil
}

// serveCutOff signs a cut-off once its window has passed and the lists that arrived in time are final.
func (s *Service) serveCutOff(ctx context.Context, _ p2p.Caller, request []byte) ([]byte, error) {
	r := types.NewReader(request)
	statement := fair.Complete{Epoch: types.Epoch(r.U64()), Namespace: types.NamespaceID(r.U64()), TimeMs: r.U64(),
		WindowMs: fair.WindowMs}
	if err := r.Finish(); err != nil {
		return nil, err
	}
	if t := statement.TimeMs; t%fair.CutOffMs != 0 || t > s.nowMs()+uint64(requestTimeout.Milliseconds()) {
		return nil, fmt.Errorf("the time of the cut-off is in the future, or is not a multiple of %d ms", fair.CutOffMs)
	}
	for end := statement.TimeMs + fair.WindowMs; ; {
		s.mu.Lock()
		now, blocked, changed := s.nowMs(), s.namespaces[statement.Namespace].blocks(statement.TimeMs), s.changed
		s.mu.Unlock()
		var windowEnd <-chan time.Time
		if now <= end {
			windowEnd = time.After(time.Duration(end+1-now) * time.Millisecond)
		} else if !blocked {
			return s.sign(statement.Epoch, statement.TimeMs, statement)
		}
		select {
		case <-ctx.Done():
			return nil, ctx.Err()
		case <-windowEnd:
		case <-changed:
		}
	}
}

// sign returns the response to a request for a signature.
func (s *Service) sign(e types.Epoch, timeMs uint64, statement types.Statement) ([]byte, error) {
	if _, err := s.committee(e); err != nil {
		return nil, err
	}
	s.signing.Lock()
	sig, err := s.cfg.Sign(statement)
	s.signing.Unlock()
	if err != nil {
		s.metrics.failures.WithLabelValues("sign").Inc()
		return nil, fmt.Errorf("the signer failed, or is an older release: %w", err)
	}
	w := types.Writer{}
	w.U64(timeMs)
	w.Raw(sig[:])
	return w.Bytes(), nil
}

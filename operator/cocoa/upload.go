package cocoa

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strconv"
	"time"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/operator/cocoa/cache"
	"github.com/espresso-avs/espresso/operator/cocoa/wire"
)

// upload handles PUT /v1/payloads/{commitment}?epoch=7 from an operator of that epoch. It responds after it has encoded
// the payload for the epoch's committee, checked the commitment and queued the shares for the subscribers.
func (s *Server) upload(w http.ResponseWriter, r *http.Request) {
	// This comes first, because a relay with a stalled disk also stops learning the stake tables that it checks. A
	// write that fails does not block an upload, whose payload is then served from memory.
	if err := diskwatch.Check(r.Context()); err != nil && diskwatch.Stalled(r.Context()) > 0 {
		s.writeError(w, retryAfter(http.StatusServiceUnavailable, Busy, 5*time.Second, "%w", err))
		return
	}
	commitment, com, acct, ref := s.uploadRequest(r)
	if ref == nil {
		ref = s.receiveUpload(w, r, commitment, com, acct)
	}
	if ref != nil {
		s.writeError(w, ref)
	}
}

// uploadRequest parses an upload's URL, and looks up its sender and committee.
func (s *Server) uploadRequest(r *http.Request) (types.Hash, *committee.Committee, *account, *httpError) {
	acct, ref := writer(r)
	if ref != nil {
		return types.Hash{}, nil, nil, ref
	}
	var commitment types.Hash
	if err := commitment.UnmarshalText([]byte(r.PathValue("commitment"))); err != nil {
		return types.Hash{}, nil, nil, newError(http.StatusBadRequest, BadRequest, "read commitment: %w", err)
	}
	com, ref := s.member(r, acct)
	return commitment, com, acct, ref
}

// member returns the committee of the epoch in the query, or an error if the operator is not in it.
func (s *Server) member(r *http.Request, acct *account) (*committee.Committee, *httpError) {
	e, err := strconv.ParseUint(r.URL.Query().Get(wire.ParamEpoch), 10, 64)
	if err != nil {
		return nil, newError(http.StatusBadRequest, BadRequest, "read epoch: %w", err)
	}
	com, ok := s.tables.Committee(types.Epoch(e))
	if !ok {
		return nil, newError(http.StatusForbidden, UnknownEpoch, "the stake table of epoch %d is unknown", e)
	}
	if _, ok := com.Index(acct.operator); !ok {
		return nil, newError(http.StatusForbidden, NotMember, "operator %s is not in the stake table of epoch %d",
			acct.operator, e)
	}
	return com, nil
}

// receiveUpload reads and verifies a payload, pushes its shares and caches it.
func (s *Server) receiveUpload(w http.ResponseWriter, r *http.Request, commitment types.Hash, com *committee.Committee,
	acct *account) *httpError {
	size := r.ContentLength
	switch limit := wire.MaxDocument(s.cfg.MaxPayload); {
	case size < 0:
		return newError(http.StatusLengthRequired, NoLength, "an upload requires a Content-Length header")
	case size > limit:
		return newError(http.StatusRequestEntityTooLarge, Oversize,
			"upload of %d bytes exceeds this relay's limit of %d", size,
			limit)
	case s.hub.pushed(com.Epoch(), commitment):
		writeJSON(w, http.StatusOK, map[string]string{"status": "known"})
		return nil
	}
	at, leave, ref := s.startUpload(w, acct, size)
	if ref != nil {
		return ref
	}
	defer leave()
	raw, ref := s.readBody(r, at, size)
	if ref != nil {
		return ref
	}
	k, ref := s.encodeAndPush(r.Context(), raw, commitment, com, acct)
	if ref != nil {
		return ref
	}
	s.metrics.uploads.Inc()
	s.metrics.uploadBytes.Add(float64(size))
	s.documents.put(commitment, k)
	if err := s.files.Put(commitment, acct.operator, weightsOf(com), k.head(), k.raw); err != nil {
		s.log.Error().Err(err).Stringer("commitment", commitment).
			Msg("failed to store a payload on disk; subscribers have received it, and it is served from memory")
	}
	writeJSON(w, http.StatusCreated, map[string]string{"status": "pushed"})
	return nil
}

// weightsOf divides the disk cache in proportion to stake. Payloads of operators without stake are evicted first.
func weightsOf(com *committee.Committee) cache.Weigher {
	return func(operator types.Address) uint64 {
		if i, ok := com.Index(operator); ok {
			return uint64(com.Member(i).Weight)
		}
		return 0
	}
}

// startUpload charges an upload to the operator's rate limit and reserves a slot for it. The caller must call leave
// when the upload ends.
func (s *Server) startUpload(w http.ResponseWriter, acct *account,
	size int64) (at *activeUpload, leave func(), ref *httpError) {
	select {
	case acct.uploads <- struct{}{}:
	default:
		return nil, nil, retryAfter(http.StatusTooManyRequests, TooMany, time.Second,
			"limit exceeded: %d concurrent uploads per operator", cap(acct.uploads))
	}
	now := s.now()
	spend := acct.bytes.ReserveN(now, int(size))
	if wait := spend.DelayFrom(now); !spend.OK() || wait > 0 {
		ref = retryAfter(http.StatusTooManyRequests, TooMany, wait,
			"rate limit exceeded: %d bytes per second per operator",
			s.cfg.Writers.BytesPerSecond)
	} else {
		at, ref = s.uploads.start(acct, now, http.NewResponseController(w))
	}
	if ref != nil {
		spend.CancelAt(now)
		<-acct.uploads
		return nil, nil, ref
	}
	return at, func() {
		s.uploads.end(at)
		<-acct.uploads
	}, nil
}

// readBody reads a body whose size has already been checked. Each part must arrive at the minimum speed. The total time
// is unlimited, unless another operator needs the slot.
func (s *Server) readBody(r *http.Request, at *activeUpload, size int64) ([]byte, *httpError) {
	raw, got := make([]byte, size), 0
	for got < len(raw) {
		part := raw[got:min(len(raw), got+uploadPart)]
		err := s.uploads.await(at, time.Now().Add(s.cfg.Time.timeout(int64(len(part))))) // uses the real clock
		if err == nil {
			var n int
			n, err = io.ReadFull(r.Body, part)
			got += n
		}
		if err != nil {
			return nil, newError(http.StatusRequestTimeout, TooSlow, "received only %d of %d bytes: %w", got, size, err)
		}
	}
	if err := s.uploads.markReceived(at); err != nil {
		return nil, newError(http.StatusRequestTimeout, TooSlow, "%w", err)
	}
	return raw, nil
}

// encodeAndPush parses and encodes an uploaded payload, and pushes the shares if the commitment matches.
func (s *Server) encodeAndPush(ctx context.Context, raw []byte, commitment types.Hash, com *committee.Committee,
	acct *account) (*cachedDocument, *httpError) {
	doc, err := wire.DecodeDocument(raw, s.cfg.MaxPayload)
	switch {
	case errors.Is(err, payload.ErrTable):
		return nil, newError(http.StatusUnprocessableEntity, BadTable, "%w", err)
	case err != nil:
		return nil, newError(http.StatusBadRequest, BadRequest, "read document: %w", err)
	case len(doc.Payload) == 0:
		return nil, newError(http.StatusUnprocessableEntity, WrongData, "an empty payload cannot be uploaded")
	}
	c, err := s.codes.of(com)
	if err != nil {
		return nil, internalError(err)
	}
	k := &cachedDocument{doc: doc, raw: raw, code: c.params.Code}
	err = s.codes.encode(ctx, c, doc.Payload, payload.HashTable(doc.Namespaces),
		func(claim savoiardi.Claim, enc *savoiardi.Encoder) error {
			if claim.Commitment != commitment {
				return fmt.Errorf("%w: the payload has commitment %s in epoch %d", savoiardi.ErrClaim, claim.Commitment,
					com.Epoch())
			}
			k.roots = enc.ShardRoots()
			return s.push(c, claim, enc, acct.operator)
		})
	switch {
	case errors.Is(err, savoiardi.ErrClaim):
		return nil, newError(http.StatusUnprocessableEntity, WrongData, "%w", err)
	case ctx.Err() != nil:
		return nil, newError(http.StatusRequestTimeout, TooSlow, "%w", ctx.Err())
	case err != nil:
		return nil, internalError(fmt.Errorf("encode: %w", err))
	}
	return k, nil
}

// push queues each subscriber's share, except for the uploader, which already has it.
func (s *Server) push(c *code, claim savoiardi.Claim, enc *savoiardi.Encoder, from types.Address) error {
	for _, operator := range s.hub.operators() {
		i, ok := c.table.Index(operator)
		if !ok || operator == from {
			continue
		}
		n := c.params.ShareLen(i, claim.Size)
		frame, err := enc.AppendShare(wire.ShareFrame(c.table.Epoch(), claim, n), i)
		if err != nil {
			return fmt.Errorf("share of operator %d: %w", i, err)
		}
		s.metrics.count(s.hub.send(operator, frame))
	}
	s.hub.notePushed(c.table.Epoch(), claim.Commitment)
	return nil
}

// proposal handles POST /v1/proposals?epoch=7, and forwards a proposal to all subscribers of that epoch. It verifies
// the signature, so that the relay cannot be used to flood operators with forged proposals.
func (s *Server) proposal(w http.ResponseWriter, r *http.Request) {
	acct, ref := writer(r)
	if ref == nil {
		ref = s.relayProposal(w, r, acct)
	}
	if ref != nil {
		s.writeError(w, ref)
		return
	}
	w.WriteHeader(http.StatusNoContent)
}

func (s *Server) relayProposal(w http.ResponseWriter, r *http.Request, acct *account) *httpError {
	com, ref := s.member(r, acct)
	if ref != nil {
		return ref
	}
	size := r.ContentLength
	if size < 0 || size > types.MaxMessage {
		return newError(http.StatusRequestEntityTooLarge, Oversize, "proposal of %d bytes, limit %d", size,
			types.MaxMessage)
	}
	at, leave, ref := s.startUpload(w, acct, size)
	if ref != nil {
		return ref
	}
	defer leave()
	raw, ref := s.readBody(r, at, size)
	if ref != nil {
		return ref
	}
	m, err := types.DecodeMessage(raw)
	if err != nil {
		return newError(http.StatusUnprocessableEntity, BadProposal, "%w", err)
	}
	p, ok := m.(*types.ProposalMsg)
	if !ok || p.Epoch() != com.Epoch() || !com.Has(p.Block.Header.Proposer) || com.Member(p.Block.Header.Proposer).
		Operator != acct.operator {
		return newError(http.StatusUnprocessableEntity, BadProposal, "not a proposal by operator %s in epoch %d",
			acct.operator, com.Epoch())
	}
	if err := bls.Verify(com.Member(p.Block.Header.Proposer).Key, s.domain.Digest(p.Statement()), p.Sig); err != nil {
		return newError(http.StatusUnprocessableEntity, BadProposal, "%w", err)
	}
	frame := wire.AppendFrame(make([]byte, 0, wire.FrameHead+len(raw)), wire.KindProposal, raw)
	for _, operator := range s.hub.operators() {
		if _, ok := com.Index(operator); ok && operator != acct.operator {
			s.metrics.count(s.hub.send(operator, frame))
		}
	}
	s.metrics.proposals.Inc()
	return nil
}

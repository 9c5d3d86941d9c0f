package soundness

import (
	"context"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
)

const (
	wireVersion = 1
	maxBatch    = 64 // payloads in one request
	// answerBytes bounds the answer for one payload: kind, signers, signature.
	answerBytes = 1 + 2 + types.MaxOperators/8 + 1 + 64
)

// Bounds of the protocol.
const (
	MaxRequest = 1 + 4 + maxBatch*(8+32)
	MaxAnswer  = 1 + maxBatch*answerBytes
)

func answerLimit(n int) int { return 1 + n*answerBytes }

// The kinds of an answer for one payload.
const (
	answerNothing     = 0
	answerSignature   = 1 // the asked operator's own
	answerCertificate = 2
)

// answer is what an operator has for one payload; at most one is set.
type answer struct {
	sig  *types.Signature
	cert *types.AvailabilityCert
}

// encodeRequest is version u8 ‖ count u32 ‖ (epoch u64 ‖ payload).
func encodeRequest(list []types.Availability) []byte {
	w := types.Writer{}
	w.U8(wireVersion)
	w.U32(uint32(len(list)))
	for _, a := range list {
		w.U64(uint64(a.Epoch))
		w.Raw(a.Payload[:])
	}
	return w.Bytes()
}

func decodeRequest(b []byte) (list []types.Availability, err error) {
	r := types.NewReader(b)
	if v := r.U8(); v != wireVersion {
		r.Fail("request version %d", v)
	}
	for range r.Count(maxBatch, 8+32) {
		list = append(list, types.Availability{Epoch: types.Epoch(r.U64()), Payload: r.Hash()})
	}
	return list, r.Finish()
}

// encodeAnswer is version u8 ‖ for each payload of the request: kind u8 ‖ what the kind says.
func encodeAnswer(list []answer) []byte {
	w := types.Writer{}
	w.U8(wireVersion)
	for _, a := range list {
		switch {
		case a.cert != nil:
			w.U8(answerCertificate)
			w.Bitmap(a.cert.Signers)
			w.Raw(a.cert.Sig[:])
		case a.sig != nil:
			w.U8(answerSignature)
			w.Raw(a.sig[:])
		default:
			w.U8(answerNothing)
		}
	}
	return w.Bytes()
}

// decodeAnswer reads the answer to a request for these payloads.
func decodeAnswer(b []byte, list []types.Availability) ([]answer, error) {
	r := types.NewReader(b)
	if v := r.U8(); v != wireVersion {
		r.Fail("answer version %d", v)
	}
	out := make([]answer, len(list))
	for i, a := range list {
		switch kind := r.U8(); kind {
		case answerNothing:
		case answerSignature:
			out[i].sig = new(types.Signature)
			r.Raw(out[i].sig[:])
		case answerCertificate:
			out[i].cert = &types.AvailabilityCert{Epoch: a.Epoch, Payload: a.Payload, Signers: r.Bitmap()}
			r.Raw(out[i].cert.Sig[:])
		default:
			r.Fail("answer kind %d", kind)
		}
	}
	return out, r.Finish()
}

// Serve answers a peer: for every payload the certificate, else this node's own signature, else nothing. It signs
// nothing.
func (c *Collector) Serve(ctx context.Context, raw []byte) ([]byte, error) {
	list, err := decodeRequest(raw)
	if err != nil {
		return nil, &availability.Refusal{Reason: availability.Malformed, Err: err}
	}
	if err := c.closeAskedFor(list...); err != nil {
		return nil, err
	}
	out := make([]answer, len(list))
	for i, a := range list {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		if out[i].cert, err = c.cfg.Store.Soundness(a.Epoch, a.Payload); err != nil {
			return nil, err
		}
		if out[i].cert == nil {
			out[i].sig = c.ownSignature(a)
		}
	}
	return encodeAnswer(out), nil
}

// ownSignature is this node's signature under an open payload.
func (c *Collector) ownSignature(a types.Availability) *types.Signature {
	com, ok := c.cfg.Committees.Committee(a.Epoch)
	if !ok {
		return nil
	}
	self, member := com.Index(c.cfg.Self)
	c.mu.Lock()
	defer c.mu.Unlock()
	if t := c.open[a]; member && t != nil && t.signed {
		if sig, ok := t.sigs[self]; ok {
			return &sig
		}
	}
	return nil
}

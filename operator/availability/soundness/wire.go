package soundness

import (
	"context"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
)

const (
	wireVersion = 1
	maxBatch    = 64 // payloads in one request
	// responseBytes is the maximum size of the response for one payload: kind, signers and signature.
	responseBytes = 1 + 2 + types.MaxOperators/8 + 1 + 64
)

// These are the maximum sizes of a request and a response, in bytes.
const (
	MaxRequest = 1 + 4 + maxBatch*(8+32)
	MaxAnswer  = 1 + maxBatch*responseBytes
)

func responseLimit(n int) int { return 1 + n*responseBytes }

// These are the kinds of response for one payload.
const (
	kindNothing     = 0
	kindSignature   = 1 // the responder's own signature
	kindCertificate = 2
)

// response is an operator's signature or certificate for one payload. At most one field is set.
type response struct {
	sig  *types.Signature
	cert *types.AvailabilityCert
}

// encodeRequest returns version u8 ‖ count u32 ‖ (epoch u64 ‖ payload).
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

// encodeResponse returns version u8, followed by kind u8 ‖ data for each requested payload.
func encodeResponse(list []response) []byte {
	w := types.Writer{}
	w.U8(wireVersion)
	for _, a := range list {
		switch {
		case a.cert != nil:
			w.U8(kindCertificate)
			w.Bitmap(a.cert.Signers)
			w.Raw(a.cert.Sig[:])
		case a.sig != nil:
			w.U8(kindSignature)
			w.Raw(a.sig[:])
		default:
			w.U8(kindNothing)
		}
	}
	return w.Bytes()
}

// decodeResponse parses the response to a request for the payloads in list.
func decodeResponse(b []byte, list []types.Availability) ([]response, error) {
	r := types.NewReader(b)
	if v := r.U8(); v != wireVersion {
		r.Fail("response version %d", v)
	}
	out := make([]response, len(list))
	for i, a := range list {
		switch kind := r.U8(); kind {
		case kindNothing:
		case kindSignature:
			out[i].sig = new(types.Signature)
			r.Raw(out[i].sig[:])
		case kindCertificate:
			out[i].cert = &types.AvailabilityCert{Epoch: a.Epoch, Payload: a.Payload, Signers: r.Bitmap()}
			r.Raw(out[i].cert.Sig[:])
		default:
			r.Fail("response kind %d", kind)
		}
	}
	return out, r.Finish()
}

// Serve responds to a peer's request. For each payload, it returns the certificate if there is one, and otherwise this
// node's signature if that exists. It never creates a signature.
func (c *Collector) Serve(ctx context.Context, raw []byte) ([]byte, error) {
	list, err := decodeRequest(raw)
	if err != nil {
		return nil, &availability.Refusal{Reason: availability.Malformed, Err: err}
	}
	if err := c.aggregateRequested(list...); err != nil {
		return nil, err
	}
	out := make([]response, len(list))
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
	return encodeResponse(out), nil
}

// ownSignature returns this node's signature for a payload whose signatures are still being collected, or nil.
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

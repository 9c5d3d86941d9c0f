package availability

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

const wireVersion = 1

var errMalformed = types.ErrMalformed

// MaxAnswer is the maximum size of any response, which can be a whole payload or the largest share.
const MaxAnswer = 4*savoiardi.MaxPayload + 1

// MaxRequest is the maximum size of a request.
const MaxRequest = 2 + 8 + 32 + 4

// ProposalWithShare is the proposal that is sent to one operator. It holds the encoded types.ProposalMsg, the leader's
// note about the payload (batch.Note), and the operator's share. Share is nil if the payload is empty or the share was
// already sent.
type ProposalWithShare struct {
	Message []byte
	Note    []byte
	Whole   bool // Share holds the whole payload, because it is small (see AcceptWhole)
	Share   []byte
}

// EncodeProposal returns version u8 ‖ message length u32 ‖ message ‖ note length u32 ‖ note ‖ whole u8 ‖ share.
func EncodeProposal(p ProposalWithShare) []byte {
	w := types.Writer{}
	w.U8(wireVersion)
	w.Var(p.Message)
	w.Var(p.Note)
	w.Option(p.Whole)
	w.Raw(p.Share)
	return w.Bytes()
}

// DecodeProposal parses the output of EncodeProposal. It returns a *Refusal if b is malformed, or if the share exceeds
// limit bytes. Accept checks the share's exact length.
func DecodeProposal(b []byte, limit int) (ProposalWithShare, error) {
	r := types.NewReader(b)
	if v := r.U8(); v != wireVersion {
		r.Fail("share frame version %d", v)
	}
	p := ProposalWithShare{Message: r.Var(types.MaxMessage), Note: r.Var(batch.MaxNote), Whole: r.Option()}
	if r.Len() > limit {
		r.Fail("share of %d bytes, limit %d", r.Len(), limit)
	}
	if err := r.Err(); err != nil {
		return ProposalWithShare{}, reject(err)
	}
	if n := r.Len(); n > 0 {
		p.Share = b[len(b)-n:]
	}
	return p, nil
}

// requestKind identifies the data that is requested.
type requestKind uint8

const (
	kindShare   requestKind = 1 // the share of the operator in the Of field, from that operator or from the proposer
	kindPayload requestKind = 2 // the whole payload

	kindBadEncoding requestKind = 3 // the bad-encoding proof
)

// request is a request for the data of one payload. It includes the epoch, because shares depend on the committee.
type request struct {
	Kind requestKind
	key
	Of types.OperatorIndex
}

func encodeRequest(q request) []byte {
	w := types.Writer{}
	w.U8(wireVersion)
	w.U8(uint8(q.Kind))
	w.U64(uint64(q.Epoch))
	w.Raw(q.Commitment[:])
	w.U32(uint32(q.Of))
	return w.Bytes()
}

func readRequest(r *types.Reader) request {
	if v := r.U8(); v != wireVersion {
		r.Fail("request version %d", v)
	}
	return request{Kind: requestKind(r.U8()), key: key{types.Epoch(r.U64()), r.Hash()},
		Of: types.OperatorIndex(r.U32())}
}

func decodeRequest(b []byte) (request, error) {
	r := types.NewReader(b)
	q := readRequest(r)
	if q.Kind < kindShare || q.Kind > kindBadEncoding {
		r.Fail("request kind %d", q.Kind)
	}
	if q.Kind != kindShare && q.Of != 0 {
		r.Fail("request of kind %d names operator %d", q.Kind, q.Of)
	}
	return q, r.Finish()
}

// A response is the byte 1 followed by the data, or the single byte 0 if the peer does not have the data.

func found(data []byte) []byte {
	return append(append(make([]byte, 0, 1+len(data)), 1), data...)
}

func notFound() []byte { return []byte{0} }

// parseResponse returns the data in a response, or nil if the peer does not have it.
func parseResponse(b []byte) ([]byte, error) {
	switch {
	case len(b) == 1 && b[0] == 0:
		return nil, nil
	case len(b) > 1 && b[0] == 1:
		return b[1:], nil
	default:
		return nil, fmt.Errorf("%w: response of %d bytes", errMalformed, len(b))
	}
}

// table appends a namespace table.
func table(w *types.Writer, rows []types.Namespace) {
	w.U32(uint32(len(rows)))
	for _, n := range rows {
		w.U64(uint64(n.ID))
		w.U32(n.End)
		w.U32(n.Count)
	}
}

const rowBytes = 16

func readTable(r *types.Reader) (rows []types.Namespace) {
	for range r.Count(types.MaxNamespaces, rowBytes) {
		rows = append(rows, types.Namespace{ID: types.NamespaceID(r.U64()), End: r.U32(), Count: r.U32()})
	}
	return rows
}

// payloadResponseLimit returns the maximum encoded size of a payload of size bytes.
func payloadResponseLimit(size uint64) int { return 1 + 4 + rowBytes*types.MaxNamespaces + int(size) }

// encodePayload returns version u8 ‖ table ‖ payload. It includes the namespace table, because the one in the block is
// not covered by the block hash. The payload commitment covers both.
func encodePayload(d *Data) []byte { return appendPayload(nil, d) }

// payloadResponse is equivalent to found(encodePayload(d)), but copies the payload only once.
func payloadResponse(d *Data) []byte { return appendPayload([]byte{1}, d) }

func appendPayload(before []byte, d *Data) []byte {
	w := types.Writer{}
	w.U8(wireVersion)
	table(&w, d.Namespaces)
	head := w.Bytes()
	out := make([]byte, 0, len(before)+len(head)+len(d.Payload))
	return append(append(append(out, before...), head...), d.Payload...)
}

// decodePayload parses the output of encodePayload. The payload aliases b.
func decodePayload(b []byte) (*Data, error) {
	r := types.NewReader(b)
	if v := r.U8(); v != wireVersion {
		r.Fail("payload version %d", v)
	}
	d := &Data{Namespaces: readTable(r)}
	if err := r.Err(); err != nil {
		return nil, err
	}
	d.Payload = b[len(b)-r.Len():]
	return d, nil
}

package wire

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// Version is the first byte of every encoded payload, namespace proof and stream that a relay sends.
const Version = 1

// MediaType is the content type of a relay's encoded payloads, namespace proofs and streams.
const MediaType = "application/octet-stream"

// rowBytes is the size of one namespace table row: id u64 ‖ end u32 ‖ count u32.
const rowBytes = 16

// tableHead is the size of the version and the row count.
const tableHead = 1 + 4

// Document is a payload with its namespace table.
type Document struct {
	Namespaces []types.Namespace
	Payload    []byte
}

// Len returns the length of the encoded document.
func (d *Document) Len() int64 {
	return tableHead + rowBytes*int64(len(d.Namespaces)) + int64(len(d.Payload))
}

// MaxDocument returns the maximum length of an encoded document whose payload has the given size.
func MaxDocument(payload uint64) int64 {
	return tableHead + rowBytes*types.MaxNamespaces + int64(payload)
}

// Head returns the part of an encoded document that precedes the payload: version u8 ‖ row count u32 ‖ rows.
func Head(table []types.Namespace) []byte {
	w := types.Writer{}
	writeTable(&w, table)
	return w.Bytes()
}

// EncodeDocument returns the document's Head followed by its payload.
func EncodeDocument(d *Document) []byte {
	out := make([]byte, 0, d.Len())
	return append(append(out, Head(d.Namespaces)...), d.Payload...)
}

// DecodeDocument parses the output of EncodeDocument. It returns an error if b is malformed, the payload exceeds limit
// bytes, or the table fails payload.CheckTable. The payload aliases b.
func DecodeDocument(b []byte, limit uint64) (*Document, error) {
	if int64(len(b)) > MaxDocument(limit) {
		return nil, fmt.Errorf("%w: document of %d bytes, limit %d", types.ErrMalformed, len(b), MaxDocument(limit))
	}
	r := types.NewReader(b)
	d := &Document{Namespaces: readTable(r)}
	if err := r.Err(); err != nil {
		return nil, err
	}
	d.Payload = b[len(b)-r.Len():]
	if uint64(len(d.Payload)) > limit {
		return nil, fmt.Errorf("%w: payload of %d bytes, limit %d", types.ErrMalformed, len(d.Payload), limit)
	}
	if err := payload.CheckTable(d.Namespaces, uint64(len(d.Payload))); err != nil {
		return nil, err
	}
	return d, nil
}

// EncodeNamespace returns the response for one namespace: version u8 ‖ table ‖ proof.
func EncodeNamespace(table []types.Namespace, p *payload.Proof) []byte {
	return append(Head(table), payload.EncodeProof(p)...)
}

// DecodeNamespace parses the output of EncodeNamespace. Verify the result with payload.Verify.
func DecodeNamespace(b []byte) ([]types.Namespace, *payload.Proof, error) {
	r := types.NewReader(b)
	table := readTable(r)
	if err := r.Err(); err != nil {
		return nil, nil, err
	}
	p, err := payload.DecodeProof(b[len(b)-r.Len():])
	return table, p, err
}

func writeTable(w *types.Writer, table []types.Namespace) {
	w.U8(Version)
	w.U32(uint32(len(table)))
	for _, n := range table {
		w.U64(uint64(n.ID))
		w.U32(n.End)
		w.U32(n.Count)
	}
}

func readTable(r *types.Reader) []types.Namespace {
	if v := r.U8(); v != Version {
		r.Fail("version %d, want %d", v, Version)
	}
	n := r.Count(types.MaxNamespaces, rowBytes)
	table := make([]types.Namespace, 0, n)
	for range n {
		table = append(table, types.Namespace{ID: types.NamespaceID(r.U64()), End: r.U32(), Count: r.U32()})
	}
	return table
}

package twohop

import (
	"crypto/sha256"
	"fmt"
	"math/bits"

	"github.com/espresso-avs/espresso/core/mempool/batch"
	"github.com/espresso-avs/espresso/core/types"
)

const (
	version  = 1
	hashSize = len(types.Hash{})
	// idPrefix separates the hash of a header from every other hash.
	idPrefix = "espresso/batch-pieces/v1"
	// pieceAlignment divides the size of every piece. The erasure code requires that for more than 256 pieces.
	pieceAlignment = 64
	// MaxMessage is the maximum size of an encoded message.
	MaxMessage = batch.MaxEncoded/2 + 1024
)

// Header describes how the author of a batch has cut it into pieces.
type Header struct {
	Author batch.Author
	Digest types.Hash // The digest of the batch.
	Size   int        // The size of the encoded batch in bytes.
	Needed int        // The number of pieces that restore the batch. If it is 1, the only piece is the batch.
	Total  int        // The number of pieces that exist, including those for the retry round.
	Root   types.Hash // The Merkle root of all pieces.
}

// ID returns the hash of the header. Forwarded pieces and signatures refer to the header by it.
func (h *Header) ID() types.Hash {
	w := types.Writer{}
	w.Raw([]byte(idPrefix))
	h.write(&w)
	return sha256.Sum256(w.Bytes())
}

// PieceSize returns the size of each piece's data in bytes.
func (h *Header) PieceSize() int {
	if h.Needed == 1 {
		return h.Size
	}
	return divideUp(divideUp(h.Size, h.Needed), pieceAlignment) * pieceAlignment
}

// pathSize returns the size of each piece's Merkle path in bytes.
func (h *Header) pathSize() int { return hashSize * bits.Len(uint(h.Total-1)) }

func divideUp(a, b int) int { return (a + b - 1) / b }

func (h *Header) write(w *types.Writer) {
	w.U64(uint64(h.Author.Epoch))
	w.U32(uint32(h.Author.Operator))
	w.Raw(h.Digest[:])
	w.U32(uint32(h.Size))
	w.U16(uint16(h.Needed))
	w.U16(uint16(h.Total))
	w.Raw(h.Root[:])
}

func readHeader(r *types.Reader) (h Header) {
	h.Author = batch.Author{Epoch: types.Epoch(r.U64()), Operator: types.OperatorIndex(r.U32())}
	h.Digest, h.Size, h.Needed, h.Total, h.Root = r.Hash(), int(r.U32()), int(r.U16()), int(r.U16()), r.Hash()
	if h.Size < 1 || h.Size > batch.MaxEncoded || h.Needed < 1 || h.Needed > divideUp(h.Size, minPiece) ||
		h.Total < h.Needed || (h.Needed == 1) != (h.Total == 1) {
		r.Fail("%d bytes in %d of %d pieces", h.Size, h.Needed, h.Total)
	}
	return h
}

// Piece is one part of an erasure-coded batch. It is not trusted until Header.Verify has accepted it.
type Piece struct {
	Index int
	Body  []byte // The Merkle path, followed by the data. It is empty if a request has no piece.
}

// Kind is the type of a message.
type Kind uint8

// These are the kinds of message.
const (
	// KindRequest asks an operator to store and sign a batch. It can include a piece for that operator to forward.
	KindRequest Kind = iota + 1
	// KindPiece is a forwarded piece.
	KindPiece
	// KindSignature is the response to a request.
	KindSignature
	// KindCertificate announces that a quorum has signed a batch.
	KindCertificate
)

// Message is a message between two operators. Its kind determines which fields are set.
type Message struct {
	Kind        Kind
	Header      Header          // For KindRequest.
	ID          types.Hash      // For KindPiece and KindSignature.
	Piece       Piece           // For KindRequest and KindPiece.
	Signature   types.Signature // For KindSignature.
	Certificate []byte          // For KindCertificate, in the format of batch.EncodeCertificate.
}

// Encode returns version u8 ‖ kind u8, followed by the fields of that kind. A piece is index u16 ‖ path ‖ data.
func (m *Message) Encode() []byte {
	w := types.Writer{}
	w.Grow(128 + len(m.Piece.Body) + len(m.Certificate))
	w.U8(version)
	w.U8(uint8(m.Kind))
	switch m.Kind {
	case KindRequest:
		m.Header.write(&w)
	case KindPiece:
		w.Raw(m.ID[:])
	case KindSignature:
		w.Raw(m.ID[:])
		w.Raw(m.Signature[:])
	case KindCertificate:
		w.Raw(m.Certificate)
	}
	if len(m.Piece.Body) > 0 {
		w.U16(uint16(m.Piece.Index))
		w.Raw(m.Piece.Body)
	}
	return w.Bytes()
}

// Decode parses the output of Message.Encode, and returns an error for any other input. The result aliases b.
func Decode(b []byte) (Message, error) {
	if len(b) > MaxMessage {
		return Message{}, fmt.Errorf("%w: %d bytes, limit %d", types.ErrMalformed, len(b), MaxMessage)
	}
	r := types.NewReader(b)
	if v := r.U8(); v != version {
		r.Fail("unsupported message version %d", v)
	}
	m := Message{Kind: Kind(r.U8())}
	switch m.Kind {
	case KindRequest:
		if m.Header = readHeader(r); r.Len() == 0 {
			return m, r.Err()
		}
	case KindPiece:
		m.ID = r.Hash()
	case KindSignature:
		m.ID = r.Hash()
		r.Raw(m.Signature[:])
		return m, r.Finish()
	case KindCertificate:
		m.Certificate = b[len(b)-r.Len():]
		return m, r.Err()
	default:
		r.Fail("unknown message kind %d", m.Kind)
	}
	if m.Piece.Index = int(r.U16()); r.Len() == 0 {
		r.Fail("empty piece")
	}
	m.Piece.Body = b[len(b)-r.Len():]
	return m, r.Err()
}

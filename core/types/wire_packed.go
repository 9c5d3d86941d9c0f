package types

import "bytes"

// A proposal of an epoch with hubs is run-length encoded, because the time to upload it to hundreds of peers dominates
// a view. Its header has many unused fields, and its signers cluster because hubs serve their leaves in order.
//
// The encoding is a sequence of tokens. Each starts with a byte whose high bits are one of the tags below, and whose
// remaining bits are the number of decoded bytes minus one.
const (
	tagLiteral = 0x00 // up to maxLiteral bytes follow
	tagZeros   = 0x80 // up to maxRun bytes of 0x00
	tagOnes    = 0xc0 // up to maxRun bytes of 0xff

	maxLiteral = 128
	maxRun     = 64
	minRun     = 2 // Shorter runs are part of a literal, so the encoding adds at most about 1/maxLiteral.
)

// isPacked reports whether a message is run-length encoded on the wire.
func isPacked(m Message) bool {
	p, ok := m.(*ProposalMsg)
	return ok && p.Block.WithHubs()
}

// appendPacked appends the run-length encoding of raw to dst.
func appendPacked(dst, raw []byte) []byte {
	for len(raw) > 0 {
		n := runLength(raw)
		switch {
		case n < minRun:
			n = 1
			for n < min(len(raw), maxLiteral) && runLength(raw[n:]) < minRun {
				n++
			}
			dst = append(append(dst, tagLiteral|byte(n-1)), raw[:n]...)
		case raw[0] == 0:
			dst = append(dst, tagZeros|byte(n-1))
		default:
			dst = append(dst, tagOnes|byte(n-1))
		}
		raw = raw[n:]
	}
	return dst
}

// runLength returns the number of leading bytes of b that one run can encode. b must not be empty.
func runLength(b []byte) (n int) {
	for (b[0] == 0 || b[0] == 0xff) && n < min(len(b), maxRun) && b[n] == b[0] {
		n++
	}
	return n
}

// unpack replaces the unread bytes with their decoding. It fails unless they are the output of appendPacked for at most
// MaxMessage bytes.
func (r *Reader) unpack() {
	packed, raw := r.b, make([]byte, 0, 2*r.Len())
	for r.err == nil && r.Len() > 0 {
		tag, fill := r.U8(), byte(0)
		if tag < tagZeros {
			raw = append(raw, r.take(int(tag)+1)...)
		} else {
			if tag >= tagOnes {
				fill = 0xff
			}
			for range tag%maxRun + 1 {
				raw = append(raw, fill)
			}
		}
		if len(raw) > MaxMessage {
			r.Fail("the unpacked message exceeds the limit of %d bytes", MaxMessage)
		}
	}
	if r.err == nil && !bytes.Equal(appendPacked(make([]byte, 0, len(packed)), raw), packed) {
		r.Fail("the run-length encoding is not canonical")
	}
	r.b = raw
}

// proposalMsg reads a proposal. Each proposal has only one encoding, so it fails if the block requires the other one.
func (r *Reader) proposalMsg(packed bool) *ProposalMsg {
	if packed {
		r.unpack()
	}
	m := &ProposalMsg{Block: r.Block(), Sig: r.sig(), HandOver: option(r, r.handOver)}
	if isPacked(m) != packed {
		r.Fail("a proposal must be run-length encoded if its block has hubs, and only then")
	}
	return m
}

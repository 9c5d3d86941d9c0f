package types

// CanonicalVersion is the first byte of a block, certificate, checkpoint or handover that is stored, hashed or served
// to clients. It is independent of WireVersion, so that the wire format can change without making stored data
// unreadable.
const CanonicalVersion = 1

func (r *Reader) canonical() {
	if v := r.U8(); r.err == nil && v != CanonicalVersion {
		r.Fail("unsupported encoding version %d, want %d", v, CanonicalVersion)
	}
}

// EncodeHandOver returns the canonical encoding of a handover, the proof that an epoch has ended.
func EncodeHandOver(m *HandOverMsg) []byte {
	w := Writer{b: make([]byte, 0, 1024)}
	w.U8(CanonicalVersion)
	w.U8(uint8(KindHandOver))
	m.encode(&w)
	return w.Bytes()
}

// DecodeHandOver decodes the output of EncodeHandOver. Any other input returns an error that wraps ErrMalformed.
func DecodeHandOver(b []byte) (*HandOverMsg, error) {
	return decode(b, func(r *Reader) *HandOverMsg {
		if k := MessageKind(r.U8()); k != KindHandOver {
			r.Fail("message kind %d is not a handover", k)
			return nil
		}
		return &HandOverMsg{Epoch(r.U64()), *r.handOver()}
	})
}

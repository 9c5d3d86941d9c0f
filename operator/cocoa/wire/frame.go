package wire

import (
	"encoding/binary"
	"fmt"
	"io"

	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// Kind is the type of a frame in the push stream.
type Kind uint8

// These are the frame kinds. A stream is the Version byte, followed by frames of the form kind u8 ‖ length u32 ‖ body.
const (
	KindHeartbeat Kind = 0 // empty, and shows that the connection is alive
	KindProposal  Kind = 1 // an encoded types.ProposalMsg
	KindShare     Kind = 2 // epoch u64 ‖ commitment ‖ size u64 ‖ table hash ‖ the subscriber's own share
)

// FrameHead is the size of a frame's kind and length fields.
const FrameHead = 1 + 4

// shareHead is the size of the fields that precede the share in a frame's body.
const shareHead = 8 + 32 + 8 + 32

// MaxFrame returns the maximum size of a frame's body, given the maximum size of a share.
func MaxFrame(share int) int { return max(shareHead+share, types.MaxMessage) }

// Share is an operator's share, with the data that is needed to verify it before its block arrives.
type Share struct {
	Epoch types.Epoch
	Claim savoiardi.Claim
	Bytes []byte
}

// AppendFrame appends a complete frame to dst.
func AppendFrame(dst []byte, k Kind, body []byte) []byte {
	dst = append(dst, byte(k))
	dst = binary.BigEndian.AppendUint32(dst, uint32(len(body)))
	return append(dst, body...)
}

// ShareFrame returns the start of a frame for a share of n bytes. It has capacity for the share, so the caller can
// append that without copying.
func ShareFrame(epoch types.Epoch, c savoiardi.Claim, n int) []byte {
	dst := make([]byte, 0, FrameHead+shareHead+n)
	dst = append(dst, byte(KindShare))
	dst = binary.BigEndian.AppendUint32(dst, uint32(shareHead+n))
	dst = binary.BigEndian.AppendUint64(dst, uint64(epoch))
	dst = append(dst, c.Commitment[:]...)
	dst = binary.BigEndian.AppendUint64(dst, c.Size)
	return append(dst, c.Table[:]...)
}

// ReadFrame reads one frame with a body of at most limit bytes.
func ReadFrame(r io.Reader, limit int) (Kind, []byte, error) {
	var head [FrameHead]byte
	if _, err := io.ReadFull(r, head[:]); err != nil {
		return 0, nil, err
	}
	k, n := Kind(head[0]), binary.BigEndian.Uint32(head[1:])
	switch {
	case k > KindShare:
		return 0, nil, fmt.Errorf("%w: frame of kind %d", types.ErrMalformed, k)
	case k == KindHeartbeat && n != 0, k != KindHeartbeat && n == 0, uint64(n) > uint64(limit):
		return 0, nil, fmt.Errorf("%w: frame of kind %d with %d bytes, limit %d", types.ErrMalformed, k, n, limit)
	}
	body := make([]byte, n)
	if _, err := io.ReadFull(r, body); err != nil {
		return 0, nil, fmt.Errorf("read frame of %d bytes: %w", n, err)
	}
	return k, body, nil
}

// DecodeShare parses the body of a share frame, without verifying the share. The share aliases b.
func DecodeShare(b []byte) (Share, error) {
	r := types.NewReader(b)
	s := Share{Epoch: types.Epoch(r.U64())}
	s.Claim.Commitment, s.Claim.Size, s.Claim.Table = r.Hash(), r.U64(), r.Hash()
	if err := r.Err(); err != nil {
		return Share{}, err
	}
	if err := s.Claim.Check(); err != nil {
		return Share{}, err
	}
	if s.Claim.Empty() || r.Len() == 0 {
		return Share{}, fmt.Errorf("%w: frame without a share", types.ErrMalformed)
	}
	s.Bytes = b[len(b)-r.Len():]
	return s, nil
}

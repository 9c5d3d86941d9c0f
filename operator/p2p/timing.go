package p2p

import (
	"context"
	"encoding/binary"
	"fmt"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
)

// A node responds to a stream of this protocol with its Timing, as two big-endian numbers of nanoseconds. Readers
// ignore any further bytes, so that a later release can add values.
const (
	timingName  = "timing"
	timingBytes = 16
)

// Timing holds the consensus settings that operators agree on, but that are not stored on Ethereum.
type Timing struct {
	ViewTimeout time.Duration
	L1Delay     time.Duration
}

func (n *Network) serveTiming(_ context.Context, s network.Stream) {
	body := binary.BigEndian.AppendUint64(nil, uint64(n.cfg.Timing.ViewTimeout))
	body = binary.BigEndian.AppendUint64(body, uint64(n.cfg.Timing.L1Delay))
	if n.cfg.Timing == (Timing{}) || s.SetDeadline(time.Now().Add(reachTimeout)) != nil ||
		writeResponse(s, statusOK, body) != nil {
		reset(s)
		return
	}
	closeStream(s)
}

// Timing returns the settings that an operator reports, after checking that the peer holds the operator's BLS key. It
// returns ErrOlder if the operator runs version 0.3.0 or older.
func (v *Visitor) Timing(ctx context.Context, to Peer) (Timing, error) {
	ctx, cancel := context.WithTimeout(ctx, reachTimeout)
	defer cancel()
	id, err := v.connect(ctx, to)
	if err != nil {
		return Timing{}, err
	}
	defer func() { _ = v.host.Network().ClosePeer(id) }() // The visit is over, so the error does not matter.
	if err := v.readClock(ctx, id, to.Operator, new(Visit)); err != nil {
		return Timing{}, err
	}
	s, err := v.open(ctx, id, timingName)
	if err != nil {
		return Timing{}, err
	}
	defer reset(s)
	body, err := readResponse(s, maxText)
	if err != nil {
		return Timing{}, err
	}
	if len(body) < timingBytes {
		return Timing{}, fmt.Errorf("timing response has %d bytes, want at least %d", len(body), timingBytes)
	}
	return Timing{
		ViewTimeout: time.Duration(binary.BigEndian.Uint64(body)),
		L1Delay:     time.Duration(binary.BigEndian.Uint64(body[8:])),
	}, nil
}

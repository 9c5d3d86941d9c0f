package epochs

import (
	"context"
	"math/rand/v2"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/core/hotshot"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// FetchHandOver returns a job that fetches the handover into an epoch, which proves that the previous epoch's last
// block is final (Rule R12). The job asks the peer that revealed the epoch, and then the others in random order, until
// a response is valid. It does nothing if a search is already running, because the state machine retries.
func (e *Epochs) FetchHandOver(f hotshot.FetchHandOver) func(context.Context) (hotshot.Event, error) {
	w := types.Writer{}
	w.U64(uint64(f.Into))
	body := w.Bytes()
	return func(ctx context.Context) (hotshot.Event, error) {
		if !e.searching.CompareAndSwap(false, true) {
			return nil, nil
		}
		defer e.searching.Store(false)
		for _, to := range ShuffledPeers(f.From, e.peers()) {
			raw, err := e.requester.Request(ctx, to, protoHandOver, body)
			if err != nil || len(raw) == 0 {
				continue
			}
			m, _, err := e.verifier.Bytes(raw)
			if err != nil {
				e.log.Debug().Err(err).Stringer("operator", to).Msg(
					"a peer sent an invalid proof that the previous epoch has ended")
				continue
			}
			if h, ok := m.Value().(*types.HandOverMsg); ok && h.Into == f.Into {
				return hotshot.Received{Message: m}, nil
			}
		}
		return nil, ctx.Err()
	}
}

// ShuffledPeers returns first, if it is set, followed by the other peers in random order. The random order keeps a few
// slow peers from delaying every request.
func ShuffledPeers(first hotshot.Peer, peers []types.Address) []types.Address {
	out := slices.Clone(peers)
	rand.Shuffle(len(out), func(i, j int) { out[i], out[j] = out[j], out[i] })
	if a, ok := first.Operator(); ok {
		out = append([]types.Address{a}, slices.DeleteFunc(out, func(o types.Address) bool { return o == a })...)
	}
	return out
}

// serveHandOver returns the proof that starts the requested epoch, or an empty response if this node has none.
func (e *Epochs) serveHandOver(body []byte) ([]byte, error) {
	r := types.NewReader(body)
	into := types.Epoch(r.U64())
	if err := r.Finish(); err != nil {
		return nil, err
	}
	m, err := e.disk.HandOver(into)
	if err != nil {
		return orEmpty(nil, err)
	}
	return types.EncodeMessage(m), nil
}

// protoHandOver is the protocol for fetching a handover, which starts an epoch by proving that the previous epoch's
// last block is final.
var protoHandOver = p2p.Protocol{Name: "hand-over", MaxRequest: 8, MaxResponse: types.MaxMessage,
	Timeout: 3 * time.Second, Concurrent: 64, PerPeer: 2, Rate: 20}

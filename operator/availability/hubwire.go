package availability

import (
	"context"
	"fmt"

	"github.com/espresso-avs/espresso/core/types"
)

// MaxHubRequest is the size of a request to a HubServer.
const MaxHubRequest = MaxRequest + 3*8

// These request data from the operators in one group.
const (
	kindGroup     requestKind = 4 // their shares of a payload
	kindBlobGroup requestKind = 5 // their shares of a blob
	kindBlobProof requestKind = 6 // the proof that a blob is badly encoded, from any of them
)

// proofTag starts the response of a HubServer that has the proof of a bad encoding instead of the requested data.
const proofTag = 2

// hubRequest is a request to a HubServer. If it is for a group, the field Of is the number of that group.
type hubRequest struct {
	request
	// Height names the decided block with the payload, if the hub should fetch a payload that it lacks. Only leaves
	// set it, so that no request causes an endless chain of others.
	Height types.Height
	Now    types.Epoch // the epoch that the group belongs to
	Size   uint64      // the size of the payload, which bounds the group's shares
}

func (q hubRequest) encode() []byte {
	w := types.Writer{}
	w.Raw(encodeRequest(q.request))
	w.U64(uint64(q.Height))
	w.U64(uint64(q.Now))
	w.U64(q.Size)
	return w.Bytes()
}

func decodeHubRequest(b []byte) (q hubRequest, err error) {
	r := types.NewReader(b)
	q.request = readRequest(r)
	q.Height, q.Now, q.Size = types.Height(r.U64()), types.Epoch(r.U64()), r.U64()
	if q.Kind != kindShare && q.Kind != kindPayload && (q.Kind < kindGroup || q.Kind > kindBlobProof) {
		r.Fail("hub request kind %d", q.Kind)
	}
	return q, r.Finish()
}

// askHub sends one request to a HubServer. It returns either the requested data or the proof of a bad encoding. The
// error wraps ErrUnavailable if the hub has neither.
func (l *Layer) askHub(ctx context.Context, hub source, q hubRequest, limit int) (data, proof []byte, err error) {
	ctx, cancel := context.WithTimeout(ctx, l.patience(limit))
	defer cancel()
	leave, err := l.reputations.acquire(ctx, hub)
	if err != nil {
		return nil, nil, err
	}
	defer leave()
	raw, err := l.cfg.Topology.FetchFromHub(ctx, hub.epoch, hub.index, q.encode(), 1+limit)
	if err != nil {
		return nil, nil, fmt.Errorf("request to operator %d: %w", hub.index, err)
	}
	if len(raw) > 1 && raw[0] == proofTag {
		return nil, raw[1:], nil
	}
	if data, err = parseResponse(raw); err == nil && data == nil {
		err = fmt.Errorf("%w: operator %d does not have the data", ErrUnavailable, hub.index)
	}
	return data, nil, reject(err)
}

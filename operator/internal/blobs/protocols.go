package blobs

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/availability"
	"github.com/espresso-avs/espresso/operator/p2p"
)

const (
	// peerBytes is the memory that one peer's shares may occupy in each protocol.
	peerBytes = 8 << 20
	// requestHeader is the length of a request for a receipt without its share.
	requestHeader = blob.ReceiptSize + 1
)

// ProtoShare is the protocol for fetching shares. Its timeout allows for a large share on a slow uplink.
var ProtoShare = p2p.Protocol{Name: "blob-share", MaxRequest: availability.MaxRequest, MaxResponse: 4 * blob.MaxSize,
	Timeout: 30 * time.Second, Concurrent: 128, PerPeer: 16, Rate: 500, Turn: p2p.TurnBlobReads}

// receiptProtocol returns a protocol that Receive serves. Reserved blobs have their own, so that free ones cannot use
// up its limits. The response is the signature, or is empty if the author's quota is used up.
func receiptProtocol(reserved bool) p2p.Protocol {
	p := p2p.Protocol{Name: "blob-receipt", MaxRequest: 4 * blob.MaxSize, MaxResponse: len(types.Signature{}),
		Timeout: 10 * time.Second, Concurrent: 512, PerPeer: 32, Rate: 200, Turn: p2p.TurnBlobs}
	if reserved {
		p.Name, p.Turn = "blob-receipt-reserved", p2p.TurnReservedBlobs
	}
	return p
}

// encodeRequest returns receipt ‖ percent u8 ‖ share. The recipient only signs if the author then uses at most that
// percentage of its quota. The share is omitted if a relay has pushed it.
func encodeRequest(r blob.Receipt, percent uint8, share []byte) []byte {
	w := types.Writer{}
	w.Grow(requestHeader + len(share))
	r.Write(&w)
	w.U8(percent)
	w.Raw(share)
	return w.Bytes()
}

// Handle registers the handlers for receipts and shares. Call it before the network starts.
func (s *Service) Handle(network *p2p.Network) {
	requests := p2p.Sizes{PerPeer: peerBytes, MaxRequest: func() int { return requestHeader + s.Data.MaxShare() }}
	network.HandleSized(receiptProtocol(false), requests, s.Receive)
	network.HandleSized(receiptProtocol(true), requests, s.Receive)
	responses := p2p.Sizes{PerPeer: peerBytes,
		Response: func(request []byte) int { return s.Store.shareSize(s.Data.Requested(request)) }}
	network.HandleSized(ProtoShare, responses, func(ctx context.Context, _ p2p.Caller, request []byte) ([]byte, error) {
		return s.Data.Serve(ctx, request)
	})
}

package blobs

import (
	"context"
	"time"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/p2p"
)

const (
	// shareHeader is the length of the operator and the length prefix before each share of a groupRequest.
	shareHeader = 4 + 4
	idSize      = 8 + len(types.Hash{})
)

var (
	// protoHeld returns the share that a hub holds for an operator. The request is the result of heldID.
	protoHeld = p2p.Protocol{Name: "blob-held", MaxRequest: idSize, MaxResponse: 4 * blob.MaxSize,
		Timeout: 5 * time.Second, Concurrent: 64, PerPeer: 16, Rate: 200, Turn: p2p.TurnBlobReads}
	// protoLists returns the receipts of the valid references in a range of blocks.
	protoLists = p2p.Protocol{Name: "blob-lists", MaxRequest: 8 + 1, MaxResponse: 1 << 20, Timeout: 3 * time.Second,
		Concurrent: 128, PerPeer: 4, Rate: 100, Turn: p2p.TurnBlobReads}
	// protoReferences returns the references for one entry of such a list.
	protoReferences = p2p.Protocol{Name: "blob-references", MaxRequest: 8 + blob.ReceiptSize, MaxResponse: 1 << 20,
		Timeout: readTimeout, Concurrent: 64, PerPeer: 4, Rate: 50, Turn: p2p.TurnBlobReads}
)

// groupProtocol returns a protocol that Pass serves. A silent hub delays a blob by up to twice its timeout.
func groupProtocol(reserved bool) p2p.Protocol {
	p := p2p.Protocol{Name: "blob-group", MaxRequest: 4 * blob.MaxSize,
		MaxResponse: len(types.Signature{}) + types.MaxOperators, Timeout: maxPassTime + time.Second,
		Concurrent: 128, PerPeer: 32, Rate: 100, Turn: p2p.TurnBlobs}
	if reserved {
		p.Name, p.Turn = "blob-group-reserved", p2p.TurnReservedBlobs
	}
	return p
}

// HandleHubs registers the handlers that only a network with hubs needs. Call it before the network starts.
func (s *Service) HandleHubs(network *p2p.Network) {
	for _, reserved := range []bool{false, true} {
		network.HandleSized(groupProtocol(reserved), p2p.Sizes{PerPeer: peerBytes, MaxRequest: s.maxGroupRequest},
			func(ctx context.Context, from p2p.Caller, request []byte) ([]byte, error) {
				return s.Pass(ctx, from.Operator, request, reserved)
			})
	}
	network.HandleSized(protoHeld, p2p.Sizes{PerPeer: peerBytes, Response: func(request []byte) int {
		id, _ := decodeID(request) // serveHeld rejects a malformed request.
		return s.Store.shareSize(id)
	}}, s.serveHeld)
	network.Handle(protoLists, s.serveLists)
	network.Handle(protoReferences, s.serveReferences)
}

// groupRequest asks a hub for the receipts of some members of one group.
type groupRequest struct {
	blob.Receipt
	percent uint8
	members []types.OperatorIndex // In ascending order, and not empty.
	shares  [][]byte              // One for each member.
}

// encode returns receipt ‖ percent u8 ‖ count u32, and then operator u32 ‖ length u32 ‖ share for each member.
func (q *groupRequest) encode() []byte {
	size := requestHeader + 4
	for _, share := range q.shares {
		size += shareHeader + len(share)
	}
	w := types.Writer{}
	w.Grow(size)
	q.Write(&w)
	w.U8(q.percent)
	w.U32(uint32(len(q.members)))
	for k, i := range q.members {
		w.U32(uint32(i))
		w.Var(q.shares[k])
	}
	return w.Bytes()
}

func decodeGroupRequest(b []byte) (*groupRequest, error) {
	r := types.NewReader(b)
	q := &groupRequest{Receipt: blob.ReadReceipt(r), percent: r.U8()}
	for k := range r.Count(types.MaxOperators, shareHeader) {
		i, share := r.U32(), r.Var(len(b))
		if i >= types.MaxOperators || k > 0 && i <= uint32(q.members[k-1]) || len(share) == 0 {
			r.Fail("operator %d is out of order, or has no share", i)
		}
		q.members, q.shares = append(q.members, types.OperatorIndex(i)), append(q.shares, share)
	}
	if len(q.members) == 0 || q.percent > wholeQuota {
		r.Fail("%d shares for %d%% of the quota", len(q.members), q.percent)
	}
	return q, r.Finish()
}

// These are the results for one member in a groupResponse.
const (
	memberFailed = iota
	memberSigned
	memberFull // It has no quota left.
)

// groupResponse is the response to a groupRequest.
type groupResponse struct {
	sig     types.Signature // The sum of the receipts, or zero if there are none.
	results []byte          // One for each member of the request.
}

func (g groupResponse) encode() []byte { return append(g.sig[:], g.results...) }

func decodeGroupResponse(b []byte, members int) (groupResponse, error) {
	r, g := types.NewReader(b), groupResponse{results: make([]byte, members)}
	r.Raw(g.sig[:])
	r.Raw(g.results)
	for _, result := range g.results {
		if result > memberFull {
			r.Fail("unknown result %d", result)
		}
	}
	return g, r.Finish()
}

func encodeID(id blob.ID) []byte {
	w := types.Writer{}
	w.U64(uint64(id.Epoch))
	w.Raw(id.Commitment[:])
	return w.Bytes()
}

func decodeID(b []byte) (blob.ID, error) {
	r := types.NewReader(b)
	id := blob.ID{Epoch: types.Epoch(r.U64()), Commitment: r.Hash()}
	return id, r.Finish()
}

// heightRange is a request of protoLists. It has 1 to listBlocks heights.
type heightRange struct{ first, last types.Height }

func (q heightRange) encode() []byte {
	w := types.Writer{}
	w.U64(uint64(q.first))
	w.U8(uint8(q.last - q.first))
	return w.Bytes()
}

func decodeHeightRange(b []byte) (q heightRange, _ error) {
	r := types.NewReader(b)
	q.first = types.Height(r.U64())
	q.last = q.first + types.Height(r.U8())
	if q.first == 0 || q.last+1 <= q.first || q.last-q.first >= listBlocks {
		r.Fail("heights %d to %d", q.first, q.last)
	}
	return q, r.Finish()
}

// referenceQuery is a request of protoReferences.
type referenceQuery struct {
	height types.Height
	blob.Receipt
}

func (q referenceQuery) encode() []byte {
	w := types.Writer{}
	w.U64(uint64(q.height))
	q.Write(&w)
	return w.Bytes()
}

func decodeReferenceQuery(b []byte) (referenceQuery, error) {
	r := types.NewReader(b)
	q := referenceQuery{types.Height(r.U64()), blob.ReadReceipt(r)}
	return q, r.Finish()
}

// encodeLists returns known u8 for each height, followed by count u32 ‖ receipts if that is 1. A list that does not fit
// into a response counts as unknown.
func encodeLists(q heightRange, blocks segment) []byte {
	w := types.Writer{}
	for h := q.first; h <= q.last; h++ {
		list, known := blocks[h]
		known = known && len(w.Bytes())+4+len(list)*blob.ReceiptSize+listBlocks <= protoLists.MaxResponse
		if w.Option(known); known {
			w.U32(uint32(len(list)))
			for _, r := range list {
				r.Write(&w)
			}
		}
	}
	return w.Bytes()
}

func decodeLists(q heightRange, b []byte) (segment, error) {
	blocks, r := segment{}, types.NewReader(b)
	for h := q.first; h <= q.last && r.Err() == nil; h++ {
		if r.Option() {
			blocks[h] = make([]blob.Receipt, r.Count(len(b), blob.ReceiptSize))
			for i := range blocks[h] {
				blocks[h][i] = blob.ReadReceipt(r)
			}
		}
	}
	return blocks, r.Finish()
}

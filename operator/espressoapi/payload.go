package espressoapi

import (
	"context"
	"encoding/binary"
	"math"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// nsTable is Espresso's namespace table. It holds the number of entries, followed by each namespace's ID and end
// offset, all as little-endian uint32. Namespaces above 2^32-1 are omitted from both the table and the payload.
type nsTable struct {
	Bytes []byte `json:"bytes"`
}

// payloadData is a payload in Espresso's layout.
type payloadData struct {
	Raw   []byte  `json:"raw_payload"`
	Table nsTable `json:"ns_table"`
}

// countSize is the size of a namespace's transaction count, which only Espresso's layout stores in the payload. Both
// layouts use four more bytes per transaction.
const countSize = 4

func tableOf(rows []types.Namespace) nsTable {
	count, start, end := uint32(0), uint32(0), uint32(0)
	out := make([]byte, 4, 4+8*len(rows))
	for _, n := range rows {
		size := n.End - start
		start = n.End
		if n.ID > math.MaxUint32 {
			continue
		}
		count, end = count+1, end+countSize+size
		out = binary.LittleEndian.AppendUint32(out, uint32(n.ID))
		out = binary.LittleEndian.AppendUint32(out, end)
	}
	binary.LittleEndian.PutUint32(out, count)
	return nsTable{out}
}

// payloadOf converts a payload to Espresso's layout. Each namespace consists of its transaction count, the end offset
// of each transaction, and the transactions.
func payloadOf(raw []byte, rows []types.Namespace) payloadData {
	if len(raw) == 0 {
		rows = nil // the payload is empty, or was encoded incorrectly and counts as empty
	}
	out, start := make([]byte, 0, len(raw)+countSize*len(rows)), uint32(0)
	for _, n := range rows {
		part := raw[start:n.End]
		start = n.End
		if n.ID > math.MaxUint32 {
			continue
		}
		out = binary.LittleEndian.AppendUint32(out, n.Count)
		end := uint32(0)
		for tx := range payload.Transactions(part, n.Count) {
			end += uint32(len(tx))
			out = binary.LittleEndian.AppendUint32(out, end)
		}
		for tx := range payload.Transactions(part, n.Count) {
			out = append(out, tx...)
		}
	}
	return payloadData{out, tableOf(rows)}
}

type payloadResponse struct {
	Height    uint64             `json:"height"`
	BlockHash schema.BlockHash   `json:"block_hash"`
	Hash      schema.PayloadHash `json:"hash"`
	Size      uint64             `json:"size"`
	Data      payloadData        `json:"data"`
}

func (s *server) payloadResponse(ctx context.Context, b *types.Block) (any, error) {
	raw, err := s.node.Payload(ctx, b.Height)
	if err != nil {
		return nil, err
	}
	data := payloadOf(raw, b.Namespaces)
	return payloadResponse{uint64(b.Height), schema.BlockHash(b.Hash()), schema.PayloadHash(b.Header.Payload),
		uint64(len(data.Raw)), data}, nil
}

type blockResponse struct {
	Header       header           `json:"header"`
	Payload      payloadData      `json:"payload"`
	Hash         schema.BlockHash `json:"hash"`
	Size         uint64           `json:"size"`
	Transactions uint64           `json:"num_transactions"`
}

func (s *server) blockResponse(ctx context.Context, b *types.Block) (any, error) {
	raw, err := s.node.Payload(ctx, b.Height)
	if err != nil {
		return nil, err
	}
	out := blockResponse{Header: s.headerOf(b), Payload: payloadOf(raw, b.Namespaces), Hash: schema.BlockHash(b.Hash())}
	out.Size = uint64(len(out.Payload.Raw))
	for _, n := range b.Namespaces {
		out.Transactions += uint64(n.Count)
	}
	return out, nil
}

// common holds the parameters that all proofs for a payload share, apart from the commitment in the header.
type common struct {
	Code struct {
		K int `json:"k"`
		N int `json:"n"`
	} `json:"code"`
	PayloadSize uint64             `json:"payload_size"`
	Namespaces  []schema.Namespace `json:"namespaces"`
}

type commonResponse struct {
	Height    uint64             `json:"height"`
	BlockHash schema.BlockHash   `json:"block_hash"`
	Hash      schema.PayloadHash `json:"payload_hash"`
	Common    struct {
		Savoiardi common `json:"Savoiardi"`
	} `json:"common"`
}

func (s *server) vidCommon(ctx context.Context, b *types.Block) (any, error) {
	committee, err := s.node.Committee(ctx, b.Slot.Epoch)
	if err != nil {
		return nil, err
	}
	params, err := savoiardi.NewParams(committee.Weights())
	if err != nil {
		return nil, err
	}
	out := commonResponse{Height: uint64(b.Height), BlockHash: schema.BlockHash(b.Hash()),
		Hash: schema.PayloadHash(b.Header.Payload)}
	c := &out.Common.Savoiardi
	c.Code.K, c.Code.N = params.Code.K, params.Code.N
	c.PayloadSize, c.Namespaces = b.Header.PayloadSize, schema.NewNamespaces(b.Namespaces)
	return out, nil
}

package api

import (
	"context"
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/optional"
)

// decidedBlock returns the block at height h, or a 404 error if h is above the tip.
func (s *Server) decidedBlock(ctx context.Context, h types.Height) (*types.Block, error) {
	if h > s.node.Tip() {
		return nil, s.notDecided(h)
	}
	return s.node.Block(ctx, h)
}

func (s *Server) blockAtHeight(r *http.Request) (*types.Block, error) {
	h, err := heightOf(r)
	if err != nil {
		return nil, err
	}
	return s.decidedBlock(r.Context(), h)
}

func (s *Server) blockWithHash(r *http.Request) (*types.Block, error) {
	hash, err := blockHashOf(r)
	if err != nil {
		return nil, err
	}
	h, err := s.node.HeightOf(r.Context(), hash)
	if err != nil {
		return nil, err
	}
	return s.decidedBlock(r.Context(), h)
}

func headerOf(b *types.Block, err error) (any, error) {
	if err != nil {
		return nil, err
	}
	return schema.NewHeader(&b.Words), nil
}

// header also serves the block of a renewal, which may be above the tip of a halted chain. The strict light client
// only resumes with that header.
func (s *Server) header(r *http.Request) (any, error) {
	h, err := heightOf(r)
	if err != nil {
		return nil, err
	}
	if node, ok := s.node.(optional.PostedBlocks); ok && h > s.node.Tip() {
		if b := node.PostedBlock(h); b != nil {
			return headerOf(b, nil)
		}
	}
	return headerOf(s.decidedBlock(r.Context(), h))
}

func (s *Server) headerByHash(r *http.Request) (any, error) { return headerOf(s.blockWithHash(r)) }

func (s *Server) headers(r *http.Request) (any, error) {
	from, until, err := s.span(r, s.limits.Headers)
	if err != nil {
		return nil, err
	}
	out := []schema.Header{}
	for h := from; h < until; h++ {
		b, err := s.decidedBlock(r.Context(), h)
		if err != nil {
			return nil, err
		}
		out = append(out, schema.NewHeader(&b.Words))
	}
	return out, nil
}

func (s *Server) block(r *http.Request) (any, error) {
	b, err := s.blockAtHeight(r)
	if err != nil {
		return nil, err
	}
	return s.blockData(r.Context(), b)
}

func (s *Server) blockByHash(r *http.Request) (any, error) {
	b, err := s.blockWithHash(r)
	if err != nil {
		return nil, err
	}
	return s.blockData(r.Context(), b)
}

func (s *Server) blocks(r *http.Request) (any, error) {
	from, until, err := s.span(r, s.limits.Blocks)
	if err != nil {
		return nil, err
	}
	return &Range{From: from, Until: until, Element: func(ctx context.Context, b *types.Block) (any, error) {
		return s.blockData(ctx, b)
	}}, nil
}

func (s *Server) blockData(ctx context.Context, b *types.Block) (schema.Block, error) {
	p, err := s.payloadData(ctx, b)
	if err != nil {
		return schema.Block{}, err
	}
	out := schema.Block{Header: schema.NewHeader(&b.Words), Hash: schema.BlockHash(b.Hash()),
		Size: b.Header.PayloadSize, Payload: p}
	for _, n := range schema.Table(p.Namespaces) {
		out.NumTransactions += uint64(n.Count)
	}
	return out, nil
}

func (s *Server) payloadData(ctx context.Context, b *types.Block) (schema.Payload, error) {
	raw, err := s.node.Payload(ctx, b.Height)
	if err != nil {
		return schema.Payload{}, err
	}
	if b, err = WithTable(ctx, s.node, b); err != nil {
		return schema.Payload{}, err
	}
	if raw == nil {
		raw = []byte{} // "" in JSON, not null
	}
	return schema.Payload{Raw: raw, Namespaces: schema.NewNamespaces(b.Namespaces)}, nil
}

func (s *Server) payload(r *http.Request) (any, error) {
	b, err := s.blockAtHeight(r)
	if err != nil {
		return nil, err
	}
	return s.payloadOf(r.Context(), b)
}

func (s *Server) payloadByHash(r *http.Request) (any, error) {
	b, err := s.blockWithHash(r)
	if err != nil {
		return nil, err
	}
	return s.payloadOf(r.Context(), b)
}

func (s *Server) payloadOf(ctx context.Context, b *types.Block) (any, error) {
	p, err := s.payloadData(ctx, b)
	if err != nil {
		return nil, err
	}
	return schema.PayloadData{Height: uint64(b.Height), BlockHash: schema.BlockHash(b.Hash()),
		Hash: schema.PayloadHash(b.Header.Payload),
		Size: b.Header.PayloadSize, Data: p}, nil
}

func (s *Server) leaf(r *http.Request) (any, error) {
	b, err := s.blockAtHeight(r)
	if err != nil {
		return nil, err
	}
	return s.leafOf(r.Context(), b, true)
}

func (s *Server) leafByHash(r *http.Request) (any, error) {
	b, err := s.blockWithHash(r)
	if err != nil {
		return nil, err
	}
	return s.leafOf(r.Context(), b, true)
}

// leaves serves the encoded blocks ("leaves") from which a full node syncs. If this node is itself a full node, it must
// read the payloads of old blocks to verify their namespace tables. It stops verifying before the client would time
// out, because the client gets the tables again with the payloads.
func (s *Server) leaves(r *http.Request) (any, error) {
	from, until, err := s.span(r, s.limits.Headers)
	if err != nil {
		return nil, err
	}
	began := s.now()
	wait, err := queryFlag(r, "wait", false)
	if wait {
		err = s.sound.awaitRange(r.Context(), from, until)
	}
	if err != nil {
		return nil, err
	}
	return &Range{From: from, Until: until, Element: func(ctx context.Context, b *types.Block) (any, error) {
		return s.leafOf(ctx, b, s.now().Sub(began) < s.limits.Request/2)
	}}, nil
}

// leafOf returns the encoded block with two certificates, if they exist: the quorum certificate that its child carries
// for it, and the certificate that its payload is correctly encoded. The encoding omits the fields that the node has
// not verified.
func (s *Server) leafOf(ctx context.Context, b *types.Block, verifyTable bool) (out schema.Leaf, err error) {
	if verifyTable {
		if b, err = s.withTableIfKept(ctx, b); err != nil {
			return out, err
		}
	}
	if b, err = s.withCertificates(ctx, b); err != nil {
		return out, err
	}
	out = schema.Leaf{Header: schema.NewHeader(&b.Words), Hash: schema.BlockHash(b.Hash()),
		Bytes: types.EncodeBlock(b)}
	if b.Header.PayloadSize > 0 {
		sound, err := s.node.Soundness(ctx, b.Slot.Epoch, b.Header.Payload)
		if err != nil {
			return out, err
		}
		out.Soundness = schema.NewSoundness(sound)
	}
	if b.Height < s.node.Tip() {
		child, err := s.node.Block(ctx, b.Height+1)
		if err != nil {
			return out, err
		}
		qc := schema.NewCertificate(&child.Cert)
		out.QC = &qc
	}
	return out, nil
}

func (s *Server) limitsResponse(*http.Request) (any, error) {
	l := s.limits
	return schema.Limits{Headers: l.Headers, Blocks: l.Blocks, RangeBytes: l.RangeBytes, SubmitBytes: l.BodyBytes,
		TxBytes: l.TxBytes, Streams: l.Streams, Rate: l.Rate, Burst: l.Burst,
		BeaconSteps: s.node.Status().Params.BeaconSteps}, nil
}

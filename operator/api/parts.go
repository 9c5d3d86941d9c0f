package api

import (
	"context"
	"errors"
	"net/http"
	"strconv"
	"strings"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
)

// rowBytes is the maximum size of a namespace table row in JSON.
const rowBytes = 80

// parts returns selected namespaces of a range of blocks with their proofs, for clients that have already verified
// those blocks (package node). The response ends early if it gets too large or takes too long, but always has the first
// block. The client then continues at the next height. This bounds memory on both sides, and a slow reader does not
// delay others.
func (s *Server) parts(r *http.Request) (any, error) {
	from, until, err := s.span(r, s.limits.Headers)
	if err != nil {
		return nil, err
	}
	ids, err := namespacesOf(r)
	if err != nil {
		return nil, err
	}
	out, size, began := []schema.BlockParts{}, uint64(0), s.now()
	for h := from; h < until; h++ {
		b, err := s.node.Block(r.Context(), h)
		if err != nil {
			return nil, err
		}
		size += b.Header.PayloadSize
		if h > from && (size > uint64(s.limits.RangeBytes) || s.now().Sub(began) > s.limits.Request/4) {
			break
		}
		part, err := s.partsOf(r.Context(), b, ids)
		if h > from && errors.Is(err, ErrUnavailable) {
			break
		}
		if err != nil {
			return nil, err
		}
		size += uint64(len(part.Table)) * rowBytes
		for _, proof := range part.Proofs {
			size += uint64(len(proof))
		}
		out = append(out, part)
	}
	return out, nil
}

func (s *Server) partsOf(ctx context.Context, b *types.Block, ids []types.NamespaceID) (schema.BlockParts, error) {
	height := uint64(b.Height)
	b, err := WithTable(ctx, s.node, b)
	if errors.Is(err, ErrPruned) {
		return schema.BlockParts{Height: height, Table: schema.NewNamespaces(nil), Proofs: [][]byte{},
			Pruned: true}, nil
	}
	if err != nil {
		return schema.BlockParts{}, err
	}
	out := schema.BlockParts{Height: height, Table: schema.NewNamespaces(b.Namespaces), Proofs: [][]byte{}}
	if b.Header.PayloadSize == 0 {
		return out, nil
	}
	for _, id := range ids {
		proof, err := s.node.Prove(ctx, b.Height, id)
		switch {
		case errors.Is(err, ErrPruned):
			out.Proofs, out.Pruned = [][]byte{}, true
			return out, nil
		case errors.Is(err, ErrBadEncoding):
			out.Proofs = [][]byte{}
			return out, nil
		case err != nil:
			return out, err
		}
		out.Proofs = append(out.Proofs, payload.EncodeProof(proof))
	}
	return out, nil
}

// namespacesOf parses the path's comma-separated list of namespaces, which must be strictly ascending.
func namespacesOf(r *http.Request) (out []types.NamespaceID, err error) {
	const hint = "List them in ascending order, separated by commas, for example 7,42."
	list := strings.Split(r.PathValue("namespaces"), ",")
	if len(list) > schema.MaxParts {
		return nil, badRequest(hint, "%d namespaces, limit %d", len(list), schema.MaxParts)
	}
	for _, text := range list {
		n, err := strconv.ParseUint(text, 10, 64)
		if err != nil || strconv.FormatUint(n, 10) != text {
			return nil, badRequest(hint, "%q is not a number from 0 to 2^64-1", clip(text))
		}
		if id := types.NamespaceID(n); len(out) > 0 && id <= out[len(out)-1] {
			return nil, badRequest(hint, "namespace %d must be greater than the preceding %d", id, out[len(out)-1])
		} else {
			out = append(out, id)
		}
	}
	return out, nil
}

package api

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"strconv"
	"strings"

	"golang.org/x/sync/errgroup"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// One request can name maxBulkBlobs blobs of at most smallBlobBytes. It holds one slot of blobReads, because together
// they are no larger than one blob that an operator accepts by default.
const (
	maxBulkBlobs   = 32
	smallBlobBytes = 128 << 10
)

func (s *Server) serveBlobs(w http.ResponseWriter, r *http.Request) { s.serveBinary(w, r, s.openings) }

func (s *Server) openings(r *http.Request) (any, error) {
	h, badHeight := heightOf(r)
	ns, badNamespace := namespaceOf(r)
	indexes, badIndexes := parseIndexes(r.PathValue("indexes"))
	if err := s.checkBlobRead(h, errors.Join(badHeight, badNamespace, badIndexes)); err != nil {
		return nil, err
	}
	body, err := s.fetches.read(r.Context(), httpx.ClientOf(r.RemoteAddr), r.URL.Path,
		func(ctx context.Context) ([]byte, error) { return s.readSmallBlobs(ctx, h, ns, indexes) })
	return encoded(body), err
}

func parseIndexes(list string) (indexes []int, err error) {
	for text := range strings.SplitSeq(list, ",") {
		index, err := strconv.ParseUint(text, 10, 31)
		if err != nil || len(indexes) == maxBulkBlobs {
			return nil, badRequest("Separate the positions with commas.",
				"indexes %q is not a list of 1 to %d numbers", clip(list), maxBulkBlobs)
		}
		indexes = append(indexes, int(index))
	}
	return indexes, nil
}

// readSmallBlobs returns length u32 ‖ opening for each index. The length is zero unless the transaction refers to a
// small blob that this node can provide.
func (s *Server) readSmallBlobs(ctx context.Context, h types.Height, ns types.NamespaceID,
	indexes []int) ([]byte, error) {
	txs, err := s.transactionsAt(ctx, h, ns)
	if err != nil {
		return nil, err
	}
	var reads errgroup.Group
	openings := make([][]byte, len(indexes))
	for i, index := range indexes {
		if index >= len(txs) {
			continue
		}
		if ref, err := blob.Decode(txs[index]); err != nil || ref.Size > smallBlobBytes {
			continue
		}
		reads.Go(func() (err error) {
			defer recoverBlobRead(&err)
			if opening, err := s.blobs.Blob(ctx, h, ns, index); err == nil { // The other route reports the error.
				openings[i] = opening
			}
			return nil
		})
	}
	if err := reads.Wait(); err != nil {
		return nil, err
	}
	w := types.Writer{}
	for _, opening := range openings {
		w.Var(opening)
	}
	return w.Bytes(), nil
}

// transactionsAt returns the transactions of a namespace in a final block. A badly encoded payload has none.
func (s *Server) transactionsAt(ctx context.Context, h types.Height, ns types.NamespaceID) ([][]byte, error) {
	b, err := s.node.Block(ctx, h)
	if err == nil {
		b, err = WithTable(ctx, s.node, b)
	}
	if err != nil {
		return nil, err
	}
	proof, err := s.node.Prove(ctx, h, ns)
	if errors.Is(err, ErrBadEncoding) {
		return nil, nil
	} else if err != nil {
		return nil, err
	}
	return slices.Collect(payload.Of(b.Namespaces, ns, proof.Data)), nil
}

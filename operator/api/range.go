package api

import (
	"context"
	"errors"
	"net/http"
	"net/netip"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// Range is a JSON array with one element for each height in [From, Until). If a route returns a *Range, the server
// builds and writes it in chunks, so its memory use does not depend on the size of the range.
//
// An error in the first chunk gets a regular error response. After that the status has been sent, so the server closes
// the connection, and the client cannot mistake the partial response for a complete one.
type Range struct {
	From, Until types.Height
	// Element builds the element for one block.
	Element func(context.Context, *types.Block) (any, error)
	// Prefix and Suffix surround the array if it is part of a larger JSON value. Both are optional.
	Prefix string
	Suffix func(context.Context) ([]byte, error)
}

const (
	// chunkBytes is the size at which every chunk but the first ends. A chunk has at least one element.
	chunkBytes = 1 << 20
	// chunkRetry is the interval at which a chunk is retried while its data is temporarily unavailable.
	chunkRetry = 100 * time.Millisecond
)

// rangeWriter writes one Range to one client.
type rangeWriter struct {
	*Range
	server *Server
	client netip.Prefix
	next   types.Height // the first height that has not been written
	unread int64        // bytes of the current chunk that count against the memory limit for unsent responses
}

// writeRange writes a Range as the response. It returns an error only if it has not written anything.
func (s *Server) writeRange(w http.ResponseWriter, r *http.Request, list *Range) error {
	out := &rangeWriter{Range: list, server: s, client: httpx.ClientOf(r.RemoteAddr), next: list.From}
	// An error status can only be sent with the first chunk. That chunk is therefore large, so that most ranges with a
	// pruned block get the error status that clients act on.
	chunk, err := out.nextChunk(r.Context(), s.limits.RangeBytes/2)
	if err != nil {
		return err
	}
	w.Header().Set("Content-Type", "application/json")
	for err = out.write(w, chunk); err == nil && out.next < out.Until; err = out.write(w, chunk) {
		if chunk, err = out.awaitChunk(r.Context()); err != nil {
			if _, fault := httpErrorOf(err); fault != nil {
				s.log.Error().Err(fault).Str("path", r.URL.Path).Msg("api request failed after its response had begun")
			}
			break
		}
	}
	if err != nil {
		panic(http.ErrAbortHandler) //nolint:forbidigo // this is how a net/http handler closes the connection
	}
	return nil
}

// write sends a chunk, which then no longer counts against the memory limit for responses that clients have not read.
func (r *rangeWriter) write(w http.ResponseWriter, chunk [][]byte) error {
	defer r.server.unread.Release(r.client, r.unread)
	for _, piece := range chunk {
		if _, err := w.Write(piece); err != nil {
			return err
		}
	}
	return nil
}

// awaitChunk builds a later chunk. It retries temporary errors for a while, because they can no longer be reported.
func (r *rangeWriter) awaitChunk(ctx context.Context) ([][]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, r.server.limits.Request)
	defer cancel()
	for {
		chunk, err := r.nextChunk(ctx, min(chunkBytes, r.server.limits.RangeBytes/2))
		if !errors.Is(err, ErrUnavailable) || clock.Sleep(ctx, chunkRetry) != nil {
			return chunk, err
		}
	}
}

// nextChunk builds the next chunk with buildHeavy, which limits concurrency and charges the chunk to the memory budget
// for unread responses.
func (r *rangeWriter) nextChunk(ctx context.Context, limit int64) ([][]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, r.server.limits.Request)
	defer cancel()
	// buildHeavy may build the chunk twice. The second build must not cover more heights than the first.
	began, until := r.server.now(), r.Until
	chunk, charged, err := buildHeavy(ctx, r.server, r.client, func() (chunk [][]byte, size int64, err error) {
		chunk, until, err = r.buildChunk(ctx, until, limit, began)
		return chunk, sizeOf(chunk), err
	})
	if err != nil {
		return nil, err
	}
	r.next, r.unread = until, charged
	return chunk, nil
}

// buildChunk encodes elements until it reaches the height until, the size limit or half of the request timeout. It
// also returns the first height that the chunk does not contain.
func (r *rangeWriter) buildChunk(ctx context.Context, until types.Height, limit int64, began time.Time) (
	chunk [][]byte, h types.Height, err error) {
	if r.next == r.From {
		chunk = append(chunk, []byte(r.Prefix+"["))
	}
	h = r.next
	for size := int64(0); h < until; h++ {
		if h > r.next && (size >= limit || r.server.now().Sub(began) > r.server.limits.Request/2) {
			break
		}
		element, err := r.element(ctx, h)
		if err != nil {
			return nil, 0, err
		}
		if h > r.From {
			chunk = append(chunk, []byte{','})
		}
		chunk, size = append(chunk, element), size+int64(len(element))
	}
	if h == r.Until {
		end, err := r.end(ctx)
		if err != nil {
			return nil, 0, err
		}
		chunk = append(chunk, end)
	}
	return chunk, h, nil
}

func (r *rangeWriter) element(ctx context.Context, h types.Height) ([]byte, error) {
	b, err := r.server.node.Block(ctx, h)
	if err != nil {
		return nil, err
	}
	v, err := r.Element(ctx, b)
	if err != nil {
		return nil, err
	}
	return encode(v)
}

// end returns everything that follows the last element.
func (r *rangeWriter) end(ctx context.Context) ([]byte, error) {
	if r.Suffix == nil {
		return []byte{']'}, nil
	}
	suffix, err := r.Suffix(ctx)
	return append([]byte{']'}, suffix...), err
}

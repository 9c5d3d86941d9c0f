package api

import (
	"context"
	"net/http"
	"slices"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// Route is a route that another package adds to the API. It gets the same limits, metrics and error handling as the
// built-in routes. Exactly one of Answer, Stream and Same must be set.
type Route struct {
	Method, Path string
	Short        string // a second path that serves the same route, or empty
	// Word is a literal segment of Path that would conflict with a parameter of another route in http.ServeMux. The
	// segment is therefore registered as a parameter, and the handler checks that its value equals Word.
	Word   string
	Heavy  bool                             // the response contains payloads or proofs
	Answer func(*http.Request) (any, error) // returns the JSON value for a 200 response
	// Stream returns the function that builds each block's lines, for a stream that starts at the path's {height}.
	Stream func(*http.Request) (LineBuilder, error)
	// the path of a built-in route whose handler this route reuses
	Same    string
	Refusal func(status int, e schema.Error) any // formats errors, or nil for schema.Error
}

// Mount adds routes to the server. Call it before Serve.
func (s *Server) Mount(routes []Route) {
	for _, r := range routes {
		own := route{method: r.Method, path: r.Path, heavy: r.Heavy, answer: r.Answer, stream: r.Stream,
			httpError: r.Refusal}
		if r.Word != "" {
			own.word, own.answer = r.Word, onlyFor(r.Word, r.Answer)
		}
		if i := slices.IndexFunc(s.own, func(o route) bool { return o.path == r.Same }); i >= 0 {
			own.answer, own.raw = s.own[i].answer, s.own[i].raw
		}
		s.handle(own)
		if own.path = r.Short; own.path != "" {
			s.handle(own)
		}
	}
}

// onlyFor wraps a handler so that it returns 404 unless the path segment that the mux matched as a parameter equals
// word.
func onlyFor(word string, answer func(*http.Request) (any, error)) func(*http.Request) (any, error) {
	return func(r *http.Request) (any, error) {
		if r.PathValue(wordSegment) != word {
			return nil, noSuchPath()
		}
		return answer(r)
	}
}

// BadRequest returns an error that results in status 400, with the given hint and formatted message.
func BadRequest(hint, format string, args ...any) error { return badRequest(hint, format, args...) }

// NotKept returns a 410 response, for data that the node is not configured to store.
func NotKept(hint, what string) error {
	return httpErrorf(http.StatusGone, schema.ReasonPruned, hint, "%s", what)
}

// TooLong returns the error for a range that exceeds its limit.
func TooLong(what string) error { return tooLong(what) }

// Number parses a decimal path parameter. It returns a BadRequest error if the parameter is invalid.
func Number(r *http.Request, name string) (uint64, error) { return number(r, name) }

// BlockHash parses the path parameter {hash} as a block hash.
func BlockHash(r *http.Request) (types.Hash, error) { return blockHashOf(r) }

// PayloadHash parses a path parameter as a payload commitment.
func PayloadHash(r *http.Request, name string) (types.Hash, error) {
	var h schema.PayloadHash
	if err := h.UnmarshalText([]byte(r.PathValue(name))); err != nil {
		return types.Hash{}, badRequest("Use HASH~… or 0x and 64 hex digits.", "bad payload hash: %v", err)
	}
	return types.Hash(h), nil
}

// NotHere returns a 404 error for a feature that this chain does not have. The hint should name an alternative.
func NotHere(hint, what string) error { return notFound(hint, "%s", what) }

// TxHash parses the path parameter {hash} as a transaction hash.
func TxHash(r *http.Request) (types.Hash, error) { return txHashOf(r) }

// Decided returns the finalized block at height h. If h is above the tip, it returns a 404 error with the latest
// height.
func Decided(ctx context.Context, node Node, h types.Height) (*types.Block, error) {
	if tip := node.Tip(); h > tip {
		return nil, notDecided(h, tip)
	}
	return node.Block(ctx, h)
}

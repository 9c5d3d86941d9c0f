package api

import (
	"fmt"
	"net/http"
	"strconv"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// number parses a decimal path parameter. It rejects signs, spaces and leading zeros, so that each resource has exactly
// one URL.
func number(r *http.Request, name string) (uint64, error) {
	text := r.PathValue(name)
	n, err := strconv.ParseUint(text, 10, 64)
	if err != nil || strconv.FormatUint(n, 10) != text {
		return 0, badRequest("Use a decimal number, for example 42.", "%s %q is not a number from 0 to 2^64-1",
			name, clip(text))
	}
	return n, nil
}

func heightOf(r *http.Request) (types.Height, error) {
	n, err := number(r, "height")
	return types.Height(n), err
}

func namespaceOf(r *http.Request) (types.NamespaceID, error) {
	n, err := number(r, "namespace")
	return types.NamespaceID(n), err
}

func blockHashOf(r *http.Request) (types.Hash, error) {
	var h schema.BlockHash
	if err := h.UnmarshalText([]byte(r.PathValue("hash"))); err != nil {
		return types.Hash{}, badRequest("Use BLOCK~… or 0x and 64 hex digits.", "bad block hash: %v", err)
	}
	return types.Hash(h), nil
}

func txHashOf(r *http.Request) (types.Hash, error) {
	var h schema.TxHash
	if err := h.UnmarshalText([]byte(r.PathValue("hash"))); err != nil {
		return types.Hash{}, badRequest("Use TX~… or 0x and 64 hex digits.", "bad transaction hash: %v", err)
	}
	return types.Hash(h), nil
}

// span calls Span with the server's node.
func (s *Server) span(r *http.Request, limit int) (from, until types.Height, err error) {
	return Span(r, s.node, limit)
}

// Span parses the path's range [from, until). It returns an error if the range is reversed, has more than limit
// heights, or includes a block that is not final.
func Span(r *http.Request, node Node, limit int) (from, until types.Height, err error) {
	a, err := number(r, "from")
	if err != nil {
		return 0, 0, err
	}
	b, err := number(r, "until")
	if err != nil {
		return 0, 0, err
	}
	switch tip := uint64(node.Tip()); {
	case a > b:
		return 0, 0, badRequest("The range is from (inclusive) to until (exclusive).", "from %d is above until %d", a,
			b)
	case b-a > uint64(limit):
		return 0, 0, tooLong(fmt.Sprintf("%d heights, limit %d", b-a, limit))
	case b > a && b-1 > tip:
		return 0, 0, notDecided(types.Height(b-1), node.Tip())
	}
	return types.Height(a), types.Height(b), nil
}

func tooLong(what string) error {
	return httpErrorf(http.StatusBadRequest, schema.ReasonRange,
		"Request a smaller range, or use a stream. See /v0/availability/limits.", "range has %s", what)
}

// notDecided returns the error for a height that is not final yet.
func (s *Server) notDecided(h types.Height) error { return notDecided(h, s.node.Tip()) }

func notDecided(h, tip types.Height) error {
	return notFound("Retry later, or use a stream.", "height %d is not decided yet, the latest is %d", h, tip)
}

// clip truncates client input that is echoed in an error message.
func clip(text string) string {
	if len(text) > 40 {
		return text[:40] + "…"
	}
	return text
}

// queryFlag parses a query parameter that is true or false. It returns fallback if the parameter is absent.
func queryFlag(r *http.Request, name string, fallback bool) (bool, error) {
	switch text := r.URL.Query().Get(name); text {
	case "":
		return fallback, nil
	case "true", "false":
		return text == "true", nil
	default:
		return false, badRequest("Use true or false.", "invalid value %q for %s", clip(text), name)
	}
}

package api

import (
	"encoding/json"
	"errors"
	"io"
	"mime"
	"net/http"

	"github.com/espresso-avs/espresso/client/reserved"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// submit queues a transaction and responds with its hash. The transaction is not final yet.
func (s *Server) submit(w http.ResponseWriter, r *http.Request) {
	tx, err := ReadTransaction(w, r, s.limits.BodyBytes)
	ctx := r.Context()
	if err == nil && r.Header.Get(reserved.HeaderName) != "" {
		ctx, err = s.claim(r, tx.Hash())
	}
	if err == nil {
		var hash types.Hash
		if hash, err = s.node.Submit(ctx, tx); err == nil {
			err = writeJSON(w, http.StatusOK, schema.TxHash(hash))
		}
	}
	if err != nil {
		s.writeError(w, r, err)
	}
}

// ReadTransaction parses a submission's JSON body, which may have at most limit bytes. The writer w may be nil.
func ReadTransaction(w http.ResponseWriter, r *http.Request, limit int64) (payload.Transaction, error) {
	if kind, _, err := mime.ParseMediaType(r.Header.Get("Content-Type")); err != nil || kind != "application/json" {
		return payload.Transaction{}, httpErrorf(http.StatusUnsupportedMediaType, schema.ReasonContentType,
			"Send Content-Type: application/json.",
			"content type %q is not supported", clip(r.Header.Get("Content-Type")))
	}
	body, err := readBody(http.MaxBytesReader(w, r.Body, limit))
	if err != nil {
		return payload.Transaction{}, err
	}
	return parseTransaction(body)
}

// readBody reads a request's body. Its errors are suitable for writeError.
func readBody(body io.Reader) ([]byte, error) {
	data, err := io.ReadAll(body)
	if err == nil {
		return data, nil
	}
	if _, large := errors.AsType[*http.MaxBytesError](err); large || errors.Is(err, httpx.ErrBusy) {
		return nil, err
	}
	return nil, badRequest("Send the complete body.", "the body is truncated")
}

// parseTransaction parses {"namespace": n, "payload": "base64"}. Both fields are required, and no others are allowed.
func parseTransaction(body []byte) (payload.Transaction, error) {
	const hint = `Send {"namespace": 42, "payload": "aGVsbG8="}, the payload in standard base64.`
	var fields map[string]json.RawMessage
	if err := json.Unmarshal(body, &fields); err != nil {
		return payload.Transaction{}, badRequest(hint, "the body is not a JSON object: %v", err)
	}
	if len(fields) != 2 || fields["namespace"] == nil || fields["payload"] == nil {
		return payload.Transaction{}, badRequest(hint, "the body must have namespace and payload, and nothing else")
	}
	var ns *uint64
	if err := json.Unmarshal(fields["namespace"], &ns); err != nil || ns == nil {
		return payload.Transaction{}, badRequest(hint, "namespace is not a number from 0 to 2^64-1")
	}
	var data []byte
	if fields["payload"][0] != '"' {
		return payload.Transaction{}, badRequest(hint, "payload is not a string")
	}
	if err := json.Unmarshal(fields["payload"], &data); err != nil {
		return payload.Transaction{}, badRequest(hint, "payload is not standard base64")
	}
	return payload.Transaction{Namespace: types.NamespaceID(*ns), Data: data}, nil
}

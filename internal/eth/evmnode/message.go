package evmnode

import (
	"bytes"
	"encoding/json"
	"fmt"
)

// JSON-RPC error codes. The last two are defined in EIP-1474.
const (
	codeParse       = -32700
	codeInvalid     = -32600
	codeUnavailable = -32002
	codeLimit       = -32005
)

// call is one JSON-RPC request.
type call struct {
	Version string          `json:"jsonrpc,omitempty"`
	ID      json.RawMessage `json:"id,omitempty"`
	Method  string          `json:"method,omitempty"`
	Params  json.RawMessage `json:"params,omitempty"`
}

// message is one call or a batch. It is encoded again for go-ethereum, so that both see the same methods even if the
// original had duplicate keys.
type message struct {
	calls []call
	batch bool
}

// parseMessage decodes a message with at most limit calls.
func parseMessage(raw []byte, limit int) (message, *rejection) {
	if !json.Valid(raw) {
		return message{}, &rejection{code: codeParse, text: "parse error"}
	}
	m := message{batch: bytes.TrimSpace(raw)[0] == '['}
	decoder := json.NewDecoder(bytes.NewReader(raw))
	if m.batch {
		_, _ = decoder.Token() // the opening bracket
	}
	for decoder.More() {
		if len(m.calls) == limit {
			return m, &rejection{code: codeInvalid, limit: "batch",
				text: fmt.Sprintf("batch too large: the limit is %d calls", limit)}
		}
		var c call
		_ = decoder.Decode(&c) // a field of the wrong type stays empty, and go-ethereum reports an invalid request
		m.calls = append(m.calls, c)
	}
	if len(m.calls) == 0 {
		return message{}, &rejection{code: codeInvalid, text: "empty batch"}
	}
	return m, nil
}

func (m message) encode() []byte { return encodeAll(m.calls, m.batch) }

// errorResponse returns the same error for each call in the message.
func (m message) errorResponse(r *rejection) []byte {
	type failure struct {
		Code    int    `json:"code"`
		Message string `json:"message"`
	}
	type response struct {
		Version string          `json:"jsonrpc"`
		ID      json.RawMessage `json:"id"`
		Error   failure         `json:"error"`
	}
	out := make([]response, max(1, len(m.calls)))
	for i := range out {
		out[i] = response{Version: "2.0", Error: failure{r.code, r.text}}
		if i < len(m.calls) {
			out[i].ID = m.calls[i].ID
		}
	}
	return encodeAll(out, m.batch)
}

func encodeAll[T any](items []T, batch bool) []byte {
	var value any = items
	if !batch {
		value = items[0]
	}
	var out bytes.Buffer
	encoder := json.NewEncoder(&out)
	encoder.SetEscapeHTML(false)
	_ = encoder.Encode(value) // cannot fail, because the raw fields come from valid JSON
	return out.Bytes()
}

// rejection is a JSON-RPC error that the server returns without executing a call, or instead of its result.
type rejection struct {
	code  int
	text  string
	limit string // the configuration key of the exceeded limit, if any
	retry bool   // the same request can succeed later
}

func exceeded(limit, format string, args ...any) *rejection {
	return &rejection{code: codeLimit, limit: limit, text: fmt.Sprintf(format, args...)}
}

// Error returns the message.
func (r *rejection) Error() string { return r.text }

// ErrorCode returns the JSON-RPC error code.
func (r *rejection) ErrorCode() int { return r.code }

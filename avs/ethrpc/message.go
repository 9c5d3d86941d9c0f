package ethrpc

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
)

// call is one JSON-RPC request.
type call struct {
	Version string          `json:"jsonrpc"`
	ID      json.RawMessage `json:"id"`
	Method  string          `json:"method"`
	Params  json.RawMessage `json:"params,omitempty"`
}

// reply is the JSON-RPC response to one call. It has either a result, which may be null, or an error.
type reply struct {
	Version string          `json:"jsonrpc"`
	ID      json.RawMessage `json:"id"`
	Result  json.RawMessage `json:"result,omitempty"`
	Error   *rpcError       `json:"error,omitempty"`
}

func (r *reply) empty() bool { return r.Error == nil && r.Result == nil }

// rpcError is the error object of a JSON-RPC response.
type rpcError struct {
	Code    int             `json:"code"`
	Message string          `json:"message"`
	Data    json.RawMessage `json:"data,omitempty"`
}

// encodeCalls encodes several calls as a batch. A single call is not wrapped in a batch, because some providers do not
// support batches.
func encodeCalls(calls []call) ([]byte, error) {
	if len(calls) == 1 {
		return json.Marshal(calls[0])
	}
	return json.Marshal(calls)
}

// decodeCalls parses the request body of a go-ethereum client, which is either one call or a batch.
func decodeCalls(body []byte) (calls []call, batch bool, err error) {
	if isArray(body) {
		err = json.Unmarshal(body, &calls)
		return calls, true, err
	}
	calls = make([]call, 1)
	err = json.Unmarshal(body, &calls[0])
	return calls, false, err
}

// decodeReplies parses the response body of an endpoint, which is either one reply or a batch.
func decodeReplies(body []byte) (replies []reply, err error) {
	if isArray(body) {
		err = json.Unmarshal(body, &replies)
		return replies, err
	}
	replies = make([]reply, 1)
	if err := json.Unmarshal(body, &replies[0]); err != nil {
		return nil, err
	}
	if replies[0].empty() {
		return nil, errors.New("the response has neither a result nor an error")
	}
	return replies, nil
}

func isArray(body []byte) bool { return bytes.HasPrefix(bytes.TrimSpace(body), []byte("[")) }

// excerpt quotes the start of a response that is not JSON-RPC, for use in an error message.
func excerpt(body []byte) string {
	const enough = 200
	text := bytes.TrimSpace(body)
	if len(text) > enough {
		return fmt.Sprintf("%q…", text[:enough])
	}
	return fmt.Sprintf("%q", text)
}

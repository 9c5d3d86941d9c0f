package espressoapi

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"net/http"

	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/operator/api"
)

// Rollups' batch submitters that were written for Espresso can submit to block builders instead of nodes. On this
// chain, leaders can build their own payloads, so every operator serves the submission routes of a builder. The builder
// routes that Espresso's consensus uses have no equivalent.

// submitBatch submits a list of transactions in order. If one is malformed, none is submitted. If the node rejects one,
// the earlier ones remain queued. It is safe to send the whole list again.
func (s *server) submitBatch(r *http.Request) (any, error) {
	body, err := io.ReadAll(http.MaxBytesReader(nil, r.Body, s.limits.BodyBytes))
	if err != nil {
		return nil, err
	}
	var list []json.RawMessage
	if err := json.Unmarshal(body, &list); err != nil {
		return nil, api.BadRequest(`Send [{"namespace": 42, "payload": "aGVsbG8="}, …].`,
			"the body is not a JSON array")
	}
	var txs []payload.Transaction
	single := r.Clone(r.Context())
	for _, one := range list {
		single.Body = io.NopCloser(bytes.NewReader(one))
		tx, err := s.readTransaction(single)
		if err != nil {
			return nil, err
		}
		txs = append(txs, tx)
	}
	hashes := []any{}
	for _, tx := range txs {
		hash, err := s.queue(r.Context(), tx)
		if err != nil {
			return nil, err
		}
		hashes = append(hashes, hash)
	}
	return hashes, nil
}

// These are transaction states, spelled as in Espresso's builder API.
const (
	statePending = "Pending"
	stateUnknown = "Unknown"
)

// sequenced is the state of a decided transaction.
type sequenced struct {
	Sequenced struct {
		Leaf uint64 `json:"leaf"`
	} `json:"Sequenced"`
}

// submitted returns a transaction's state. It checks the mempool before the index, because a finalized transaction
// enters the index before it leaves the mempool. In this order, it cannot be missed in both.
func (s *server) submitted(r *http.Request) (any, error) {
	hash, err := api.TxHash(r)
	if err != nil {
		return nil, err
	}
	waits := s.node.Waits(hash)
	txPosition, err := s.node.Transaction(r.Context(), hash)
	switch {
	case err == nil:
		var out sequenced
		out.Sequenced.Leaf = uint64(txPosition.Height)
		return out, nil
	case !errors.Is(err, api.ErrNotFound):
		return nil, err
	case waits:
		return statePending, nil
	default:
		return stateUnknown, nil
	}
}

package ethereumtest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"testing"
)

// beaconNode reads the beacon chain without the client that is being tested.
type beaconNode struct {
	t   *testing.T
	url string
}

// request decodes the JSON response for a path. It sends a POST request unless body is nil.
func (b beaconNode) request(path string, body, result any) error {
	raw, err := fetch(b.t.Context(), b.url+path, body)
	if err != nil {
		return err
	}
	return json.Unmarshal(raw, result)
}

// readHead decodes a part of the head state.
func (b beaconNode) readHead(part string, data any) {
	must(b.t, b.request("/eth/v1/beacon/states/head/"+part, nil, &struct{ Data any }{data}))
}

// status returns a validator's status in the beacon API, or "" if the validator does not exist.
func (b beaconNode) status(key string) string {
	var validators []struct{ Status string }
	if b.readHead("validators?id="+key, &validators); len(validators) == 0 {
		return ""
	}
	return validators[0].Status
}

// queued returns the length of one of the state's queues.
func (b beaconNode) queued(queue string) int {
	var entries []any
	b.readHead(queue, &entries)
	return len(entries)
}

// forkEpoch returns the first epoch of the current fork.
func (b beaconNode) forkEpoch() uint64 {
	var fork struct {
		Epoch uint64 `json:"epoch,string"`
	}
	b.readHead("fork", &fork)
	return fork.Epoch
}

// fetch returns the body of a response with status 200. It posts body as JSON unless that is nil.
func fetch(ctx context.Context, url string, body any) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, stepLimit)
	defer cancel()
	method, content := http.MethodGet, new(bytes.Buffer)
	if body != nil {
		method = http.MethodPost
		if err := json.NewEncoder(content).Encode(body); err != nil {
			return nil, err
		}
	}
	request, err := http.NewRequestWithContext(ctx, method, url, content)
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }() // The body has been read.
	raw, err := io.ReadAll(response.Body)
	if err == nil && response.StatusCode != http.StatusOK {
		err = fmt.Errorf("%s: %s: %s", url, response.Status, raw)
	}
	return raw, err
}

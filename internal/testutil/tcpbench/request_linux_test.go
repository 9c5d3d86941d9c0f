package tcpbench

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
)

// apiClient sends single requests. Unlike the project's client, it never retries.
var apiClient = &http.Client{Transport: &http.Transport{MaxIdleConnsPerHost: 16}, Timeout: 10 * time.Second}

type apiResponse struct {
	status int
	body   []byte
}

func get(ctx context.Context, url string) (apiResponse, error) {
	return exchange(ctx, http.MethodGet, url, "", nil)
}

func post(ctx context.Context, url string, body []byte) (apiResponse, error) {
	return exchange(ctx, http.MethodPost, url, "application/json", body)
}

func exchange(ctx context.Context, method, url, contentType string, body []byte) (apiResponse, error) {
	request, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return apiResponse{}, err
	}
	request.Header.Set("Content-Type", contentType)
	response, err := apiClient.Do(request)
	if err != nil {
		return apiResponse{}, err
	}
	defer func() { _ = response.Body.Close() }()
	text, err := io.ReadAll(response.Body)
	return apiResponse{response.StatusCode, text}, err
}

// submission returns the body that submits a transaction.
func submission(namespace uint64, data []byte) []byte {
	body, _ := json.Marshal(schema.Transaction{Namespace: namespace, Payload: data})
	return body
}

// await polls until done returns true, and returns false if that takes longer than limit.
func await(limit time.Duration, done func() bool) bool {
	for deadline := time.Now().Add(limit); !done(); time.Sleep(50 * time.Millisecond) {
		if time.Now().After(deadline) {
			return false
		}
	}
	return true
}

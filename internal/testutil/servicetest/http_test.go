//go:build unix

package servicetest

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"log"
	"net/http"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/internal/clock"
)

// All servers are on loopback, and many lanes use the same ones at once.
var (
	transport = &http.Transport{MaxIdleConnsPerHost: 64, IdleConnTimeout: 4 * time.Second, DisableCompression: true}
	web       = &http.Client{Transport: transport}
)

// statusError is a response whose status is not 2xx.
type statusError struct {
	code int
	body []byte
}

func (e *statusError) Error() string { return fmt.Sprintf("status %d: %s", e.code, e.body) }

// fetch returns the body of a successful response. header holds pairs of a name and a value.
func fetch(ctx context.Context, via *http.Client, method, url string, body []byte, header ...string) ([]byte, error) {
	request, err := http.NewRequestWithContext(ctx, method, url, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	for pair := range slices.Chunk(header, 2) {
		request.Header.Set(pair[0], pair[1])
	}
	response, err := via.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if body, err = io.ReadAll(response.Body); err == nil && response.StatusCode/100 != 2 {
		err = &statusError{response.StatusCode, body}
	}
	return body, err
}

// decode parses the result of fetch.
func decode[T any](body []byte, err error) (out T, _ error) {
	if err == nil {
		err = json.Unmarshal(body, &out)
	}
	return out, err
}

func encode(v any) []byte {
	text, err := json.Marshal(v)
	if err != nil {
		panic(err)
	}
	return text
}

func respond(w http.ResponseWriter, status int, v any) {
	w.Header().Set("Content-Type", "application/json")
	w.WriteHeader(status)
	w.Write(encode(v))
}

// proxy forwards requests to the server with the given base URL.
func proxy(base string) http.Handler {
	target := &url.URL{Scheme: "http", Host: strings.TrimPrefix(base, "http://")}
	return &httputil.ReverseProxy{
		Rewrite: func(r *httputil.ProxyRequest) {
			r.SetURL(target)
			r.Out.Header.Del("Accept-Encoding") // Compression would only cost processor time.
		},
		Transport: transport,
		ErrorLog:  log.New(io.Discard, "", 0),
	}
}

// stream sends the lines that next returns, or an empty line as a heartbeat, until the client disconnects.
func stream(w http.ResponseWriter, r *http.Request, next func() []byte) {
	w.Header().Set("Content-Type", "application/x-ndjson")
	for err := error(nil); err == nil; err = clock.Sleep(r.Context(), 2*time.Second) {
		w.Write(append(next(), '\n'))
		http.NewResponseController(w).Flush()
	}
}

package beaconchain

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/internal/httpx"
)

// Limits of a beacon node's responses. A mainnet state had 280 MB in 2026.
const (
	maxState    = 2 << 30
	maxResponse = 256 << 20

	requestTimeout = 30 * time.Second // The timeout for every response except a beacon state.
	// stateStallTimeout is how long to wait for the next byte of a state. The node may have to replay blocks first.
	stateStallTimeout = 3 * time.Minute
	stateTimeout      = time.Hour // The timeout for a whole state, which is enough at 1 Mbit/s.
)

var (
	errStatus   = errors.New("HTTP") // The node responded with a status other than 200.
	errNotFound = fmt.Errorf("%w 404 Not Found", errStatus)
	errNoData   = errors.New(`the response has no "data" field`)
)

// json requests a small response and decodes it.
func (n *Node) json(ctx context.Context, path string, into any) error {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	resp, err := n.get(ctx, path, "application/json")
	if err != nil {
		return err
	}
	defer func() { _ = resp.Body.Close() }()
	raw, err := httpx.ReadAll(resp.Body, maxResponse)
	if err != nil {
		return err
	}
	return json.Unmarshal(raw, into)
}

// get requests a path, which may have a query. It returns an error unless the status is 200.
func (n *Node) get(ctx context.Context, path, accept string) (*http.Response, error) {
	resp, err := httpx.Open(ctx, nil, httpx.Request{URL: n.base, Path: path, Header: http.Header{"Accept": {accept}}})
	if err != nil {
		return nil, httpx.Cause(err)
	}
	if resp.StatusCode == http.StatusOK {
		return resp, nil
	}
	defer func() { _ = resp.Body.Close() }()
	text := bytes.TrimSpace(httpx.ErrorBody(resp.Body, 4096, n.base))
	if resp.StatusCode == http.StatusNotFound {
		return nil, fmt.Errorf("%w: %.200q", errNotFound, text)
	}
	return nil, fmt.Errorf("%w %d %s: %.200q", errStatus, resp.StatusCode, http.StatusText(resp.StatusCode), text)
}

// state downloads and parses a beacon state. It fails with context.DeadlineExceeded if the node stops sending.
func (n *Node) state(ctx context.Context, id string) (*State, error) {
	ctx, cancelTimeout := context.WithTimeout(ctx, stateTimeout)
	defer cancelTimeout()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	stalled := time.AfterFunc(n.stallTimeout, func() {
		cancel(fmt.Errorf("the beacon node sent no data for %s: %w", n.stallTimeout, context.DeadlineExceeded))
	})
	defer stalled.Stop()
	fork, raw, err := n.download(ctx, id, func(received, total int64) {
		stalled.Reset(n.stallTimeout)
		n.progress(received, total)
	})
	if err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	if err != nil {
		return nil, err
	}
	return ParseState(fork, raw)
}

func (n *Node) download(ctx context.Context, id string, progress func(int64, int64)) (string, []byte, error) {
	resp, err := n.get(ctx, "/eth/v2/debug/beacon/states/"+id, "application/octet-stream")
	if err != nil {
		return "", nil, err
	}
	defer func() { _ = resp.Body.Close() }()
	if kind := resp.Header.Get("Content-Type"); !strings.HasPrefix(kind, "application/octet-stream") {
		return "", nil, fmt.Errorf("the response is %q instead of SSZ", kind)
	}
	fork, body, err := forkOf(resp)
	if err != nil {
		return "", nil, err
	}
	raw, err := readAll(body, max(resp.ContentLength, 0), progress)
	if err != nil {
		return "", nil, fmt.Errorf("download the beacon state: %w", err)
	}
	return fork, raw, nil
}

// forkOf returns the fork of the state in a response, and a reader for the whole state. If a proxy has dropped the
// header with the fork's name, it detects the fork from the beginning of the state.
func forkOf(resp *http.Response) (fork string, body io.Reader, err error) {
	if fork = strings.ToLower(resp.Header.Get("Eth-Consensus-Version")); fork != "" {
		return fork, resp.Body, checkReadable(fork)
	}
	prefix := make([]byte, forkPrefix)
	if _, err = io.ReadFull(resp.Body, prefix); err == nil {
		if fork = detectFork(prefix); fork != "" {
			return fork, io.MultiReader(bytes.NewReader(prefix), resp.Body), nil
		}
		err = errors.New("its content is not a state of a known fork")
	}
	return "", nil, fmt.Errorf("the beacon node's response has no Eth-Consensus-Version header (if you use a proxy, "+
		"let it forward that header): %w", err)
}

// readAll reads a state and reports the progress after every read.
func readAll(from io.Reader, total int64, progress func(received, total int64)) ([]byte, error) {
	if total > maxState {
		return nil, fmt.Errorf("it has %d bytes, and the limit is %d", total, int64(maxState))
	}
	out := make([]byte, 0, max(total, 1<<20)+1)
	for {
		if len(out) == cap(out) {
			out = append(out, 0)[:len(out)]
		}
		n, err := from.Read(out[len(out):min(cap(out), len(out)+1<<20)])
		out = out[:len(out)+n]
		progress(int64(len(out)), total)
		if err == io.EOF {
			return out, nil
		}
		if err != nil {
			return nil, err
		}
		if len(out) > maxState {
			return nil, fmt.Errorf("it is larger than the limit of %d bytes", int64(maxState))
		}
	}
}

// Package operatorapi is the client for the parts of the operators' REST API that the aggregator and the slasher use.
// Operators are not trusted, so stake tables are only accepted if they match the commitment on L1.
package operatorapi

import (
	"bufio"
	"context"
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// ErrNothing means that the operator does not have the requested data, at least not yet.
var ErrNothing = errors.New("not found on the operator")

// ErrPruned means that the operator has pruned the requested data, or started from a later checkpoint.
var ErrPruned = errors.New("the operator does not keep such old data")

// Size limits of one response, in bytes.
const (
	MaxCheckpoint = 1 << 20 // Fits a checkpoint of the largest committee, in both hex and JSON.
	MaxTable      = 8 << 20
)

// Node is a client for one operator's REST API.
type Node struct {
	URL    string // The base URL, with or without /v0. It may contain credentials, so print String instead.
	Client *http.Client
}

// String returns the operator's URL without its credentials.
func (n *Node) String() string { return httpx.Redact(httpx.NodeBase(n.URL)) }

// open sends a GET request, and returns ErrNothing for status 404. The caller must close the body.
func (n *Node) open(ctx context.Context, request httpx.Request) (*http.Response, error) {
	request.URL = httpx.NodeBase(n.URL)
	response, err := httpx.Open(ctx, n.Client, request)
	if err != nil {
		return nil, fmt.Errorf("request to %s: %w", n, err)
	}
	if response.StatusCode == http.StatusOK {
		return response, nil
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode == http.StatusNotFound {
		return nil, ErrNothing
	}
	if response.StatusCode == http.StatusGone {
		return nil, fmt.Errorf("%s returned %s: %w", n, response.Status, ErrPruned)
	}
	return nil, fmt.Errorf("%s returned %s", n, response.Status)
}

// streamIdleTimeout is how long a stream may be idle. Nodes send an empty line every 15 seconds.
const streamIdleTimeout = time.Minute

// Lines reads the stream at path, and calls take with each non-empty line of at most limit bytes. It returns when the
// context or the stream ends, or when take returns an error.
func (n *Node) Lines(ctx context.Context, path string, limit int, take func(line []byte) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	idle := time.AfterFunc(streamIdleTimeout, cancel)
	defer idle.Stop()
	response, err := n.open(ctx, httpx.Request{Path: path, Stream: true})
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	lines := bufio.NewScanner(response.Body)
	lines.Buffer(nil, limit)
	for lines.Scan() {
		idle.Reset(streamIdleTimeout)
		if len(lines.Bytes()) == 0 {
			continue
		}
		if err := take(lines.Bytes()); err != nil {
			return err
		}
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("follow %s: %w", n, err)
	}
	return fmt.Errorf("%s ended its stream", n)
}

// Get returns the response to a GET request for path. It returns ErrNothing for status 404, and an error if the
// response exceeds limit bytes.
func (n *Node) Get(ctx context.Context, path string, limit int64) ([]byte, error) {
	response, err := n.open(ctx, httpx.Request{Path: path})
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()
	body, err := httpx.ReadAll(response.Body, limit)
	if err != nil {
		return nil, fmt.Errorf("read the response of %s: %w", n, err)
	}
	return body, nil
}

// Table requests the stake table of an epoch. The caller must verify it against a trusted commitment.
func (n *Node) Table(ctx context.Context, epoch types.Epoch) (*committee.Committee, error) {
	body, err := n.Get(ctx, fmt.Sprintf("/v0/node/stake-table/%d", epoch), MaxTable)
	if err != nil {
		return nil, err
	}
	_, c, err := schema.ParseStakeTable(body)
	if err != nil {
		return nil, fmt.Errorf("stake table of epoch %d from %s: %w", epoch, n, err)
	}
	return c, nil
}

// Path requests the Merkle proof that the block at height is an ancestor of the block at anchor, whose header commits
// to a tree of all earlier blocks (see types.VerifyTree).
func (n *Node) Path(ctx context.Context, height, anchor types.Height) ([]types.Hash, error) {
	body, err := n.Get(ctx, fmt.Sprintf("/v0/checkpoint/%d/below/%d", height, anchor), MaxCheckpoint)
	if err != nil {
		return nil, err
	}
	var a schema.Ancestry
	if err := json.Unmarshal(body, &a); err != nil {
		return nil, fmt.Errorf("read the response of %s: %w", n, err)
	}
	return a.Path, nil
}

// Block requests the decided block at a height, with its certificates.
func (n *Node) Block(ctx context.Context, height types.Height) (*types.Block, error) {
	body, err := n.Get(ctx, fmt.Sprintf("/v0/availability/leaf/%d", height), MaxTable)
	if err != nil {
		return nil, err
	}
	var leaf struct {
		Bytes schema.Hex `json:"bytes"`
	}
	if err := json.Unmarshal(body, &leaf); err != nil {
		return nil, fmt.Errorf("read the response of %s: %w", n, err)
	}
	b, err := types.DecodeBlock(leaf.Bytes)
	if err != nil {
		return nil, fmt.Errorf("block %d of %s: %w", height, n, err)
	}
	return b, nil
}

// Height requests the height of the newest decided block.
func (n *Node) Height(ctx context.Context) (h types.Height, err error) {
	body, err := n.Get(ctx, "/v0/status/block-height", 1<<10)
	if err != nil {
		return 0, err
	}
	if err := json.Unmarshal(body, &h); err != nil {
		return 0, fmt.Errorf("read the response of %s: %w", n, err)
	}
	return h, nil
}

// Hex decodes 0x-prefixed hex.
func Hex(text string) ([]byte, error) {
	raw, ok := strings.CutPrefix(strings.TrimSpace(text), "0x")
	if !ok {
		return nil, errors.New("expected 0x-prefixed hex")
	}
	return hex.DecodeString(raw)
}

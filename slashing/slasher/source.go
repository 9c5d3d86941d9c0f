package slasher

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/evidencesource/branches"
	"github.com/espresso-avs/espresso/slashing/evidence"
)

// Source is an operator that provides evidence and its view of the chain. It is not trusted, because the slasher
// verifies everything.
type Source interface {
	// Evidence returns the evidence that the operator has.
	Evidence(ctx context.Context) ([]*evidence.Evidence, error)
	// Follow calls handle with all evidence that the operator has, and then with each new piece as it arrives. It
	// returns when the context or the connection ends, or when handle returns an error.
	Follow(ctx context.Context, handle func(*evidence.Evidence) error) error
	// Latest returns the operator's latest checkpoint.
	Latest(ctx context.Context) (*types.Checkpoint, error)
	// Block returns the operator's decided block at a height, including its certificates.
	Block(ctx context.Context, height types.Height) (*types.Block, error)
	// Final returns a checkpoint that finalizes the block at a height, or a later block.
	Final(ctx context.Context, height types.Height) (*types.Checkpoint, error)
	// Path returns the Merkle proof that the block at height is an ancestor of the block at anchor, whose header
	// commits to a tree of all earlier blocks (see types.VerifyTree).
	Path(ctx context.Context, height, anchor types.Height) ([]types.Hash, error)
	String() string
}

// FallbackSource is a Source that also provides the commits of fallback eras, which are not checkpoints.
type FallbackSource interface {
	// FallbackCommit returns the operator's latest commit of an elected lane, with related certificates.
	FallbackCommit(ctx context.Context) (*types.Checkpoint, []types.Message, error)
}

var _ FallbackSource = Node{}

// Limits of one response from an operator.
const (
	maxResponseBytes = 8 << 20
	maxCases         = 1024
	maxLine          = 16 << 10 // One line of the evidence stream, which holds one piece of evidence in hex.
)

// Node implements Source with an operator's REST API.
type Node struct{ *operatorapi.Node }

// Evidence requests the newest cases from GET /v0/evidence. It only uses the binary encoding of each piece of evidence
// in the response, and ignores the other JSON fields.
func (n Node) Evidence(ctx context.Context) ([]*evidence.Evidence, error) {
	body, err := n.Get(ctx, fmt.Sprintf("/v0/evidence?limit=%d", maxCases), maxCases*maxLine)
	if err != nil {
		return nil, err
	}
	cases, err := decodeCases(body)
	if err != nil {
		return nil, fmt.Errorf("read the response of %s: %w", n, err)
	}
	return cases, nil
}

// Follow reads GET /v0/evidence/stream. It returns an error at the first line that cannot be decoded.
func (n Node) Follow(ctx context.Context, handle func(*evidence.Evidence) error) error {
	return n.Lines(ctx, "/v0/evidence/stream", maxLine, func(line []byte) error {
		var one struct {
			Bytes string `json:"bytes"`
		}
		if err := json.Unmarshal(line, &one); err != nil {
			return fmt.Errorf("read a line of %s: %w", n, err)
		}
		e, err := ParseEvidence(one.Bytes)
		if err != nil {
			return fmt.Errorf("read a line of %s: %w", n, err)
		}
		return handle(e)
	})
}

// Latest requests GET /v0/checkpoint/latest.
func (n Node) Latest(ctx context.Context) (*types.Checkpoint, error) {
	return n.checkpoint(ctx, "/v0/checkpoint/latest")
}

// Final requests GET /v0/checkpoint/{height}.
func (n Node) Final(ctx context.Context, height types.Height) (*types.Checkpoint, error) {
	return n.checkpoint(ctx, fmt.Sprintf("/v0/checkpoint/%d", height))
}

func (n Node) checkpoint(ctx context.Context, path string) (*types.Checkpoint, error) {
	body, err := n.Get(ctx, path, maxResponseBytes)
	if err != nil {
		return nil, err
	}
	var f schema.Finality
	if err := json.Unmarshal(body, &f); err != nil {
		return nil, fmt.Errorf("read the response of %s: %w", n, err)
	}
	return f.Checkpoint.Decode()
}

// FallbackCommit requests GET /v0/evidence/fallback.
func (n Node) FallbackCommit(ctx context.Context) (*types.Checkpoint, []types.Message, error) {
	body, err := n.Get(ctx, "/v0/evidence/fallback", maxResponseBytes)
	if err != nil {
		return nil, nil, err
	}
	var commit schema.FallbackCommit
	if err := json.Unmarshal(body, &commit); err != nil {
		return nil, nil, fmt.Errorf("read the response of %s: %w", n, err)
	}
	return commit.Decode()
}

// Block requests GET /v0/availability/leaf/{height}.
func (n Node) Block(ctx context.Context, height types.Height) (*types.Block, error) {
	return n.Node.Block(ctx, height)
}

// chainSource adds the requests that only the REST API offers to a Source.
type chainSource struct{ Source }

// Certificates implements branches.Node.
func (c chainSource) Certificates(ctx context.Context, h types.Height, committed types.Slot) ([]types.Message, error) {
	n, ok := c.Source.(Node)
	if !ok {
		return nil, errors.ErrUnsupported
	}
	return branches.Fetch(ctx, n.Node, h, committed)
}

// height requests GET /v0/status/block-height.
func (c chainSource) height(ctx context.Context) (h types.Height, err error) {
	n, ok := c.Source.(Node)
	if !ok {
		return 0, errors.ErrUnsupported
	}
	return n.Height(ctx)
}

// decodeCases decodes the last maxCases pieces of evidence in a response, which are the newest. It skips malformed
// ones, so that they cannot hide the others. It returns an error if all are malformed.
func decodeCases(body []byte) ([]*evidence.Evidence, error) {
	var response []struct {
		Bytes string `json:"bytes"`
	}
	if err := json.Unmarshal(body, &response); err != nil {
		return nil, err
	}
	var cases []*evidence.Evidence
	var errs []error
	response = response[max(0, len(response)-maxCases):]
	for i := range response {
		e, err := ParseEvidence(response[i].Bytes)
		if err != nil {
			errs = append(errs, fmt.Errorf("case %d: %w", i, err))
			continue
		}
		cases = append(cases, e)
	}
	if len(cases) == 0 {
		return nil, errors.Join(errs...)
	}
	return cases, nil
}

// ParseEvidence decodes single-operator evidence from 0x-prefixed hex.
func ParseEvidence(text string) (*evidence.Evidence, error) {
	b, err := operatorapi.Hex(text)
	if err != nil {
		return nil, fmt.Errorf("read evidence: %w", err)
	}
	return evidence.Decode(b)
}

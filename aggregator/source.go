package aggregator

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// Source provides finality proofs. It is not trusted, because the aggregator verifies every proof.
type Source interface {
	// Latest returns the latest checkpoint, or ErrNotFound if there is none yet.
	Latest(ctx context.Context) (*types.Checkpoint, error)
	// Final returns the finality proof of the block at a height, or ErrNotFound if that block is not final or has been
	// pruned.
	Final(ctx context.Context, height types.Height) (*Proof, error)
	// Path returns the Merkle proof that the block at height is an ancestor of the block at anchor, whose header
	// commits to a tree of all earlier blocks (see types.VerifyTree).
	Path(ctx context.Context, height, anchor types.Height) ([]types.Hash, error)
	String() string
}

// blockSource is a Source that also serves its decided blocks, from which the aggregator builds openings.
type blockSource interface {
	Height(ctx context.Context) (types.Height, error)
	Block(ctx context.Context, height types.Height) (*types.Block, error)
}

var (
	_ Source      = Node{}
	_ blockSource = Node{}
)

// ErrNotFound means that the source has no such checkpoint yet.
var ErrNotFound = operatorapi.ErrNothing

// Proof proves that Block is final. Block is either the checkpoint's parent, or an ancestor of that parent that is
// linked to it by Between or by Path.
type Proof struct {
	Block      types.Words
	Between    []types.Words // The blocks strictly between Block and the checkpoint's parent, in ascending order.
	Path       []types.Hash  // Alternatively, a Merkle proof that Block precedes the checkpoint's parent.
	Checkpoint *types.Checkpoint
}

// checkLinks verifies that the block is the checkpoint's parent or one of its ancestors.
func (p *Proof) checkLinks() error {
	if top := &p.Checkpoint.Parent; len(p.Path) > 0 {
		if !types.VerifyTree(top.Header.TreeRoot, uint64(top.Height), uint64(p.Block.Height), p.Block.Hash(), p.Path) {
			return fmt.Errorf("block %d is not in the tree of block %d", p.Block.Height, top.Height)
		}
		return nil
	}
	if p.Block.Hash() == p.Checkpoint.Parent.Hash() {
		if len(p.Between) != 0 {
			return fmt.Errorf("%d blocks between a block and itself", len(p.Between))
		}
		return nil
	}
	below := p.Block.Hash()
	for i := range p.Between {
		if p.Between[i].Parent != below || p.Between[i].Closing() {
			return fmt.Errorf("block %d of the path is not a child of the previous block", i)
		}
		below = p.Between[i].Hash()
	}
	if p.Checkpoint.Parent.Parent != below {
		return fmt.Errorf("the path does not lead to the checkpoint of height %d", p.Checkpoint.Parent.Height)
	}
	return nil
}

// Node implements Source and Endorser with an operator's REST API.
type Node struct{ *operatorapi.Node }

// Latest requests GET /v0/checkpoint/latest. It only uses the checkpoint's binary encoding in the response, and ignores
// the other JSON fields.
func (n Node) Latest(ctx context.Context) (*types.Checkpoint, error) {
	body, err := n.Get(ctx, "/v0/checkpoint/latest", operatorapi.MaxCheckpoint)
	if err != nil {
		return nil, err
	}
	c, err := decodeCheckpoint(body)
	if err != nil {
		return nil, fmt.Errorf("read the response of %s: %w", n, err)
	}
	return c, nil
}

// Final requests GET /v0/checkpoint/{height}.
func (n Node) Final(ctx context.Context, height types.Height) (*Proof, error) {
	body, err := n.Get(ctx, fmt.Sprintf("/v0/checkpoint/%d", height), operatorapi.MaxTable)
	if err != nil {
		return nil, err
	}
	p, err := decodeProof(body)
	if err == nil && p.Block.Height != height {
		err = fmt.Errorf("height %d", p.Block.Height)
	}
	if err != nil {
		return nil, fmt.Errorf("read the response of %s for height %d: %w", n, height, err)
	}
	return p, nil
}

// Resumption requests GET /v0/checkpoint/resume.
func (n Node) Resumption(ctx context.Context) (types.Resume, map[types.Address]types.Signature, error) {
	body, err := n.Get(ctx, "/v0/checkpoint/resume", operatorapi.MaxTable) // It has one signature per operator.
	if err != nil {
		return types.Resume{}, nil, err
	}
	var response schema.Resumption
	if err := json.Unmarshal(body, &response); err != nil {
		return types.Resume{}, nil, fmt.Errorf("read the response of %s: %w", n, err)
	}
	return response.Core()
}

func decodeCheckpoint(body []byte) (*types.Checkpoint, error) {
	var response struct {
		Checkpoint struct {
			Bytes string `json:"bytes"`
		} `json:"checkpoint"`
	}
	if err := json.Unmarshal(body, &response); err != nil {
		return nil, err
	}
	b, err := operatorapi.Hex(response.Checkpoint.Bytes)
	if err != nil {
		return nil, fmt.Errorf("checkpoint.bytes: %w", err)
	}
	return types.DecodeCheckpoint(b)
}

func decodeProof(body []byte) (*Proof, error) {
	var f schema.Finality
	if err := json.Unmarshal(body, &f); err != nil {
		return nil, err
	}
	if len(f.Path) > schema.MaxPath {
		return nil, fmt.Errorf("%d headers, limit %d", len(f.Path), schema.MaxPath)
	}
	c, err := f.Checkpoint.Decode()
	if err != nil {
		return nil, err
	}
	p := &Proof{Block: f.Header.Words(), Path: f.TreePath, Checkpoint: c}
	for i := 0; i+1 < len(f.Path); i++ { // The last element is the checkpoint's parent.
		p.Between = append(p.Between, f.Path[i].Words())
	}
	return p, p.checkLinks()
}

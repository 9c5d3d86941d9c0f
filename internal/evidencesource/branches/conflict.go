package branches

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// Halt is the error with which the consensus state machine stops if it sees a commit on another branch.
type Halt interface {
	error
	// Conflict calls visit with the height and the two QCs of that commit, and then with those of the machine's own
	// commit if it knows them. It returns the blocks that may not be stored yet.
	Conflict(visit func(types.Height, [2]types.QC)) []*types.Block
}

// Conflict is the response of GET /v0/evidence/conflict. It has the commit that has stopped a node, followed by the
// node's own commit unless that is only in its chain.
type Conflict []encodedCommit

type encodedCommit struct {
	Height uint64     `json:"height"`
	First  schema.Hex `json:"first"`
	Second schema.Hex `json:"second"`
}

// ConflictOf returns the commits of a Halt, and the blocks that the node must store for Select.
func ConflictOf(h Halt) (c Conflict, blocks []*types.Block) {
	blocks = h.Conflict(func(height types.Height, qcs [2]types.QC) {
		c = append(c, encodedCommit{uint64(height), types.EncodeMessage(&types.QCMsg{QC: qcs[0]}),
			types.EncodeMessage(&types.QCMsg{QC: qcs[1]})})
	})
	return c, blocks
}

// Commit decodes the commit that has stopped the node. Its Rival is the node's own.
func (c Conflict) Commit() (out *Commit, err error) {
	if len(c) == 0 || len(c) > 2 {
		return nil, fmt.Errorf("a conflict has %d commits", len(c))
	}
	out = &Commit{Height: types.Height(c[0].Height)}
	for _, raw := range []schema.Hex{c[0].Second, c[0].First} {
		m, err := types.DecodeMessage(raw)
		if err != nil {
			return nil, fmt.Errorf("decode a conflicting commit: %w", err)
		}
		q, ok := m.(*types.QCMsg)
		if !ok {
			return nil, fmt.Errorf("a conflicting commit has a %T instead of a QC", m)
		}
		out.Slot, out.Proof = q.Slot, append(out.Proof, q)
	}
	if len(c) == 2 {
		if out.Rival, err = c[1:].Commit(); err != nil {
			return nil, err
		}
	}
	return out, nil
}

// FetchConflict requests the commit that has stopped a node. It returns an error if there is none.
func FetchConflict(ctx context.Context, from *operatorapi.Node) (*Commit, error) {
	body, err := from.Get(ctx, "/v0/evidence/conflict", maxResponseBytes)
	if err != nil {
		return nil, err
	}
	var c Conflict
	if err := json.Unmarshal(body, &c); err != nil {
		return nil, fmt.Errorf("read the response of %s: %w", from, err)
	}
	return c.Commit()
}

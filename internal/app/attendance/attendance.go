// Package attendance reads from a node how often an operator signed and led, epoch by epoch.
//
// It believes the node, which is the operator's own. Who pays by what it says takes client.Participation, which proves
// each certificate.
package attendance

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// maxAnswers bounds what a report costs the node: of a longer span, it reads ranges that are evenly spread.
const maxAnswers = 400

// Report is what an operator did in a span of time.
type Report struct {
	Operator types.Address `json:"operator"`
	Epochs   []Epoch       `json:"epochs"` // oldest first
}

// Epoch counts blocks with their certificates. One closes at two thirds of the stake, so that an operator who misses
// none still stands in fewer than all.
type Epoch struct {
	Epoch  types.Epoch `json:"epoch"`
	Since  uint64      `json:"since_millis"` // the first of these blocks
	Member bool        `json:"member"`       // of the epoch's stake table
	Blocks uint64      `json:"blocks"`
	Signed uint64      `json:"signed"`
	Led    uint64      `json:"led"`

	index types.OperatorIndex
}

// Read looks at the blocks that were made since a time and that the node still has.
func Read(ctx context.Context, node *client.Client, operator types.Address, since time.Time) (*Report, error) {
	var limits schema.Limits
	if err := node.Get(ctx, "/v0/availability/limits", &limits); err != nil {
		return nil, err
	}
	tip, err := node.Height(ctx)
	if err != nil {
		return nil, err
	}
	first, err := firstSince(ctx, node, uint64(since.UnixMilli()), tip)
	if err != nil {
		return nil, err
	}
	r := &Report{Operator: operator, Epochs: []Epoch{}}
	size := types.Height(max(1, limits.Headers))
	step := size * max(1, (tip-first)/(size*maxAnswers)+1)
	for from := first; from < tip; from += step { // the tip's certificate is in no block yet
		blocks, err := summaries(ctx, node, from, min(from+size, tip))
		if err != nil {
			return nil, err
		}
		for _, b := range blocks {
			if err := r.count(ctx, node, &b); err != nil {
				return nil, err
			}
		}
	}
	return r, nil
}

func summaries(ctx context.Context, node *client.Client, from, until types.Height) ([]schema.BlockSummary, error) {
	var out []schema.BlockSummary
	err := node.Get(ctx, fmt.Sprintf("/v0/explorer/blocks/%d/%d", from, until), &out)
	return out, err
}

// firstSince is the first height whose block is there and was made at a time or later; the tip if none was.
func firstSince(ctx context.Context, node *client.Client, since uint64, tip types.Height) (types.Height, error) {
	low, high := types.Height(1), tip
	for low < high {
		middle := low + (high-low)/2
		blocks, err := summaries(ctx, node, middle, middle+1)
		if err != nil && !isGone(err) {
			return 0, err
		}
		if len(blocks) == 1 && blocks[0].Timestamp >= since {
			high = middle
		} else {
			low = middle + 1
		}
	}
	return low, nil
}

// isGone says that a node has pruned what it was asked for.
func isGone(err error) bool {
	var refused *client.Error
	return errors.As(err, &refused) && (refused.Status == http.StatusNotFound || refused.Status == http.StatusGone)
}

func (r *Report) count(ctx context.Context, node *client.Client, b *schema.BlockSummary) error {
	if len(r.Epochs) == 0 || r.Epochs[len(r.Epochs)-1].Epoch != b.Epoch {
		table, err := node.StakeTable(ctx, b.Epoch)
		if err != nil {
			return fmt.Errorf("stake table of epoch %d: %w", b.Epoch, err)
		}
		at := slices.IndexFunc(table.Members, func(m schema.Member) bool { return m.Operator == r.Operator })
		r.Epochs = append(r.Epochs, Epoch{Epoch: b.Epoch, Since: b.Timestamp, Member: at >= 0,
			index: types.OperatorIndex(max(0, at))})
	}
	e := &r.Epochs[len(r.Epochs)-1]
	e.Blocks++
	if e.Member && slices.Contains(b.Signers, uint32(e.index)) {
		e.Signed++
	}
	if e.Member && b.Proposer == e.index {
		e.Led++
	}
	return nil
}

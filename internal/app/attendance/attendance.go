// Package attendance counts how many blocks an operator signed and proposed in each epoch.
//
// It trusts the node that it queries, which should be the operator's own. To calculate payments, use
// client.Participation instead, because that verifies each certificate.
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

// maxRequests limits the load that a report puts on the node. For a longer period, Read samples evenly spaced ranges of
// blocks.
const maxRequests = 400

// Report is an operator's participation in a period of time.
type Report struct {
	Operator types.Address `json:"operator"`
	Epochs   []Epoch       `json:"epochs"` // Ordered from oldest to newest.
}

// Epoch holds the counts for one epoch. A certificate is complete at two thirds of the stake, so Signed is usually
// below Blocks even for an operator that never misses a vote. Rewards follow the full certificates instead, which
// include late votes.
type Epoch struct {
	Epoch  types.Epoch `json:"epoch"`
	Since  uint64      `json:"since_millis"` // The timestamp of the first counted block.
	Member bool        `json:"member"`       // Whether the operator is in the epoch's stake table.
	Blocks uint64      `json:"blocks"`
	Signed uint64      `json:"signed"`
	Led    uint64      `json:"led"`
	// Full is the number of sampled blocks with a full certificate, and InFull is the number of those that the operator
	// signed.
	Full   uint64 `json:"full"`
	InFull uint64 `json:"in_full"`

	index types.OperatorIndex
}

// Read returns the operator's participation in the blocks that were created at or after since and that the node has not
// pruned.
func Read(ctx context.Context, node *client.Client, operator types.Address, since time.Time) (*Report, error) {
	var limits schema.Limits
	if err := node.Get(ctx, "/v0/availability/limits", &limits); err != nil {
		return nil, err
	}
	tip, err := node.Height(ctx)
	if err != nil {
		return nil, err
	}
	r := &Report{Operator: operator, Epochs: []Epoch{}}
	first, err := r.firstSince(ctx, node, uint64(since.UnixMilli()), tip)
	if err != nil {
		return nil, err
	}
	size := types.Height(max(1, limits.Headers))
	step := size * max(1, (tip-first)/(size*maxRequests)+1)
	// The newest block is skipped, because the certificate that shows its signers only appears in the next block.
	for from := first; from < tip; from += step {
		blocks, err := r.summaries(ctx, node, from, min(from+size, tip))
		if err != nil {
			return nil, err
		}
		for _, b := range blocks {
			if err := r.count(ctx, node, &b); err != nil {
				return nil, err
			}
		}
		if err := r.countFull(ctx, node, from, min(from+size, tip)-1); err != nil {
			return nil, err
		}
	}
	return r, nil
}

// countFull counts the full certificates at the end of the heights from first to last. A node of an earlier release has
// none.
func (r *Report) countFull(ctx context.Context, node *client.Client, first, last types.Height) error {
	var response schema.FullCertificates
	if err := node.Get(ctx, fmt.Sprintf("/v0/checkpoint/full/%d", last), &response); isPruned(err) {
		return nil
	} else if err != nil {
		return err
	}
	list, err := response.Decode(last)
	if err != nil {
		return err
	}
	signed := map[types.Height]bool{} // A height can have several certificates.
	for _, c := range list {
		at := slices.IndexFunc(r.Epochs, func(e Epoch) bool { return e.Epoch == c.Parent.Slot.Epoch })
		if at < 0 || c.Parent.Height < first {
			continue
		}
		e := &r.Epochs[at]
		before, counted := signed[c.Parent.Height]
		if !counted {
			e.Full++
		}
		now := !before && e.Member && c.Cert.Signers.Has(e.index)
		if signed[c.Parent.Height] = before || now; now {
			e.InFull++
		}
	}
	return nil
}

// summaries requests blocks without their other signers. A node of an earlier release lists all of them.
func (r *Report) summaries(ctx context.Context, node *client.Client,
	from, until types.Height) ([]schema.BlockSummary, error) {
	var out []schema.BlockSummary
	err := node.Get(ctx, fmt.Sprintf("/v0/explorer/blocks/%d/%d?operator=%s", from, until, r.Operator), &out)
	return out, err
}

// firstSince returns the lowest height whose block is available and has a timestamp of at least since, in Unix
// milliseconds. It returns tip if there is none.
func (r *Report) firstSince(ctx context.Context, node *client.Client, since uint64,
	tip types.Height) (types.Height, error) {
	low, high := types.Height(1), tip
	for low < high {
		middle := low + (high-low)/2
		blocks, err := r.summaries(ctx, node, middle, middle+1)
		if err != nil && !isPruned(err) {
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

// isPruned reports whether err means that the node no longer has the requested block.
func isPruned(err error) bool {
	var response *client.Error
	return errors.As(err, &response) && (response.Status == http.StatusNotFound || response.Status == http.StatusGone)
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

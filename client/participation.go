package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// Participation measures how much each operator has taken part in consensus. An operator's stake is counted once for
// each sampled block if it signed that block's certificate, or a full certificate of the schema.FullWindow heights up
// to it. Full certificates include late votes, so the result does not depend on how far away an operator is. They come
// from several leaders and collectors, so none of those can leave an operator out.
type Participation struct {
	Blocks int                      // number of blocks sampled
	Signed map[types.Address]uint64 // summed stake in gwei, or zero if the operator signed nothing
	Full   int                      // number of sampled blocks for which a node had a full certificate
}

// maxSamples limits the load that one call to Participation puts on the nodes.
const maxSamples = 10_000

// Participation samples the certificates of up to samples blocks, evenly spread over the blocks with timestamps in
// [from, to), and verifies each certificate. It requests full certificates from all of the client's nodes. It returns
// an error if there are no such blocks, or if the result could still change because the chain has not advanced far
// enough.
func (c *Client) Participation(ctx context.Context, v *Verifier, from, to time.Time,
	samples int) (*Participation, error) {
	if samples < 1 || samples > maxSamples {
		return nil, fmt.Errorf("invalid sample count %d: must be between 1 and %d", samples, maxSamples)
	}
	top, err := c.Height(ctx)
	if err != nil {
		return nil, err
	}
	first, err := c.firstHeightSince(ctx, from, top)
	if err != nil {
		return nil, err
	}
	end, err := c.firstHeightSince(ctx, to, top)
	if err != nil {
		return nil, err
	}
	if end > top { // more blocks could still fall into the interval
		return nil, fmt.Errorf("no block was made since %s yet: retry when the chain has advanced",
			to.UTC().Format(time.DateTime))
	}
	if first >= end {
		return nil, fmt.Errorf("no block was made from %s to %s", from.UTC().Format(time.DateTime),
			to.UTC().Format(time.DateTime))
	}
	p := &Participation{Signed: map[types.Address]uint64{}}
	count := min(uint64(samples), uint64(end-first))
	full := &fullSigners{nodes: c, verifier: v, failures: make([]int, len(c.urls))}
	for k := range count {
		h := first + types.Height(k*uint64(end-first)/count)
		if err := c.withinRateLimit(ctx, func() error { return c.countSigners(ctx, full, p, h, top) }); err != nil {
			return nil, err
		}
	}
	return p, nil
}

// firstHeightSince returns the first height whose timestamp is t or later, or top+1 if there is none. It uses binary
// search, because timestamps never decrease. The nodes may lack old blocks, but need the last one before t.
func (c *Client) firstHeightSince(ctx context.Context, t time.Time, top types.Height) (types.Height, error) {
	low, high := types.Height(1), top+1
	var pruned error // The response for the height low-1, if no node has that block.
	for low < high {
		middle := low + (high-low)/2
		header, err := c.Header(ctx, middle)
		switch {
		case reportsPruned(err):
			low, pruned = middle+1, err
		case err != nil:
			return 0, err
		case header.Words().Header.TimestampMs >= uint64(t.UnixMilli()):
			high = middle
		default:
			low, pruned = middle+1, nil
		}
	}
	if pruned != nil {
		return 0, fmt.Errorf("no node has the blocks back to %s: add the URL of a node with a longer history: %w",
			t.UTC().Format(time.DateTime), pruned)
	}
	return low, nil
}

// reportsPruned reports whether any of the nodes that failed with err has pruned the requested data.
func reportsPruned(err error) bool {
	var all interface{ Unwrap() []error }
	if errors.As(err, &all) {
		return slices.ContainsFunc(all.Unwrap(), reportsPruned)
	}
	var response *Error
	return errors.As(err, &response) && response.Status == http.StatusGone
}

// sampledCertificate returns the verified QC that counts for a height, which is that of the next steady commit. If none
// is near, it is the block's own QC, because one distant certificate would otherwise decide the rewards of an epoch.
func (c *Client) sampledCertificate(ctx context.Context, v *Verifier, h, top types.Height) (*types.QC, error) {
	var proof *schema.Finality
	if err := c.tryNodes(ctx, func(ctx context.Context, base nodeURL) (err error) {
		proof, err = verifiedFinality(ctx, source{c, base}, v, h)
		return err
	}); err != nil {
		return nil, fmt.Errorf("height %d: %w", h, err)
	}
	checkpoint, err := proof.Checkpoint.Decode()
	if err != nil {
		return nil, fmt.Errorf("height %d: %w", h, err)
	}
	if len(proof.TreePath) > 0 {
		child, err := c.Blocks(ctx, v, h+1, h+2)
		if err != nil {
			return nil, err
		}
		if q := &child.Blocks[0].Cert; !q.Slot.IsHandOver() {
			return q, nil
		}
	}
	// Nodes can hold different certificates for the newest block. Only a certificate inside a block is canonical.
	if checkpoint.Parent.Height+2 > top {
		return nil, fmt.Errorf("height %d: its certificate is not in a finalized block yet: retry shortly", h)
	}
	return &checkpoint.Cert, nil
}

// verifiedFinality returns one node's valid proof of the block at height h.
func verifiedFinality(ctx context.Context, from source, v *Verifier, h types.Height) (*schema.Finality, error) {
	var proof schema.Finality
	if err := from.get(ctx, &proof, "/v0/checkpoint/%d", h); err != nil {
		return nil, err
	}
	if proof.Height != uint64(h) {
		return nil, unproven("%s: got a proof for height %d, want %d", from.base, proof.Height, h)
	}
	if err := v.fetchTables(ctx, from.nodes, from.base, &proof); err != nil {
		return nil, err
	}
	_, err := v.Finality(&proof)
	return &proof, err
}

func (c *Client) countSigners(ctx context.Context, full *fullSigners, p *Participation, h, top types.Height) error {
	cert, err := c.sampledCertificate(ctx, full.verifier, h, top)
	if err != nil {
		return err
	}
	table, err := full.verifier.tables(cert.Slot.Epoch)
	if err != nil {
		return err
	}
	late := full.upTo(ctx, h, cert.Slot.Epoch)
	if len(late) > 0 {
		p.Full++
	}
	for i := range types.OperatorIndex(table.N()) {
		m := table.Member(i)
		if cert.Signers.Has(i) || late[m.Operator] {
			p.Signed[m.Operator] += uint64(m.Weight)
		} else {
			p.Signed[m.Operator] += 0
		}
	}
	p.Blocks++
	return ctx.Err()
}

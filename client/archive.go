package client

import (
	"context"
	"errors"
	"net/http"

	"github.com/espresso-avs/espresso/client/schema"
)

// Archives returns an entry for each node that reports that it never prunes. The reports are not verified. It only
// fails if no node responds.
func (c *Client) Archives(ctx context.Context) (archives []schema.Archive, err error) {
	var errs []error
	nodes := c.group.Ordered()
	for _, node := range nodes {
		var status schema.Status
		if err := c.do(ctx, http.MethodGet, node.Endpoint, "/v0/status", nil, &status); err != nil {
			errs = append(errs, err)
		} else if status.Archive != nil {
			archives = append(archives, *status.Archive)
		}
	}
	if len(errs) == len(nodes) {
		return nil, errors.Join(errs...)
	}
	return archives, nil
}

// EpochBlocks returns the number of blocks in an epoch, or 0 if the verifier has fixed stake tables.
func (v *Verifier) EpochBlocks() uint64 {
	if v.chain == nil {
		return 0
	}
	return v.chain.params.EpochBlocks
}

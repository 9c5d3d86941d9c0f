package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"sort"
	"strconv"
	"strings"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
)

// This file finds out which blocks of a range one node has. A node can lack the first blocks, and any of the payloads.

func isPrunedResponse(err error) bool {
	response, ok := errors.AsType[*Error](err)
	return ok && response.Answer.Reason == schema.ReasonPruned
}

// requestParts returns a node's unverified responses for at least the first of some consecutive blocks. The blocks that
// precede the node's first one are marked as pruned.
func (c *Client) requestParts(ctx context.Context, base nodeURL, blocks []*types.Block,
	ids []types.NamespaceID) (responses []schema.BlockParts, err error) {
	var list []string
	for _, id := range ids {
		list = append(list, strconv.FormatUint(uint64(id), 10))
	}
	first := blocks[0].Height
	err = retryRateLimited(ctx, func() error {
		return c.download(ctx, base, fmt.Sprintf("/v0/availability/block/%d/%d/namespaces/%s", first,
			first+types.Height(len(blocks)), strings.Join(list, ",")), blocks, &responses)
	})
	if isPrunedResponse(err) {
		count, err := c.countBeforeFirst(ctx, base, blocks)
		responses = make([]schema.BlockParts, max(count, 1))
		for i := range responses {
			responses[i].Pruned = true
		}
		return responses, err
	}
	if err == nil && (len(responses) == 0 || len(responses) > len(blocks)) {
		err = unproven("got namespaces for %d blocks, want 1 to %d", len(responses), len(blocks))
	}
	return responses, err
}

// countBeforeFirst returns how many of some consecutive blocks precede a node's first block.
func (c *Client) countBeforeFirst(ctx context.Context, base nodeURL, blocks []*types.Block) (_ int, failure error) {
	has := func(i int) bool {
		err := retryRateLimited(ctx, func() error {
			path := fmt.Sprintf("/v0/availability/header/%d", blocks[i].Height)
			return c.do(ctx, http.MethodGet, base, path, nil, &schema.Header{})
		})
		if isPrunedResponse(err) {
			return false
		}
		failure = errors.Join(failure, err)
		return true
	}
	count := len(blocks)
	if has(count-1) && failure == nil {
		count = sort.Search(count-1, has)
	}
	return count, failure
}

// findPruned reports for each of some consecutive blocks whether a node has pruned its payload. It requests a single
// namespace for that, because that route marks pruned blocks instead of rejecting the range. The result is all false if
// the node is too old to have the route.
func (c *Client) findPruned(ctx context.Context, base nodeURL, blocks []*types.Block) (pruned []bool, _ error) {
	for len(pruned) < len(blocks) {
		responses, err := c.requestParts(ctx, base, blocks[len(pruned):], []types.NamespaceID{0})
		if lacksRoute(err) {
			return make([]bool, len(blocks)), nil
		} else if err != nil {
			return nil, err
		}
		for _, r := range responses {
			pruned = append(pruned, r.Pruned)
		}
	}
	return pruned, nil
}

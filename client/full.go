package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// After maxFullFailures failed requests in a row, a node is only asked for the full certificates of one sample in
// retryFullEvery. Otherwise an unreachable node would cost a timeout for every sample.
const (
	maxFullFailures = 3
	retryFullEvery  = 32
)

// maxLimitedTries is the number of times that withinRateLimit sends a request.
const maxLimitedTries = 8

// withinRateLimit calls request, and repeats it after the retry interval while a node's rate limit rejects it.
func (c *Client) withinRateLimit(ctx context.Context, request func() error) error {
	for try := 1; ; try++ {
		var response *Error
		err := request()
		if !errors.As(err, &response) || response.Status != http.StatusTooManyRequests || try == maxLimitedTries {
			return err
		}
		if err := clock.Sleep(ctx, c.retryInterval); err != nil {
			return err
		}
	}
}

// fullSigners finds the operators that signed full certificates, which include the votes that arrived late. It asks all
// nodes and combines their responses, so one honest node is enough to get an operator counted.
type fullSigners struct {
	nodes    *Client
	verifier *Verifier
	failures []int // samples in a row for which each node failed or was skipped
}

// upTo returns the operators that signed a valid full certificate in the schema.FullWindow heights up to top, in the
// given epoch or the one before it. The result is empty if no node has such a certificate.
func (f *fullSigners) upTo(ctx context.Context, top types.Height, epoch types.Epoch) map[types.Address]bool {
	signers := map[types.Address]bool{}
	for _, list := range f.fetch(ctx, top) {
		for _, c := range list {
			e := c.Parent.Slot.Epoch
			if e > epoch || epoch-e > 1 {
				continue
			}
			table, err := f.verifier.tables(e)
			if err != nil || c.Cert.Signers.Max() > types.OperatorIndex(table.N()) {
				continue
			}
			added := slices.DeleteFunc(slices.Collect(c.Cert.Signers.All()), func(i types.OperatorIndex) bool {
				return signers[table.Operator(i)]
			})
			if len(added) == 0 {
				continue // Most certificates have the same signers, so this saves most of the verification.
			}
			if c.IsOpening() || f.verifier.Checkpoint(c) != nil {
				break // The node is dishonest, so ignore the rest of its response.
			}
			for _, i := range added {
				signers[table.Operator(i)] = true
			}
		}
	}
	return signers
}

// fetch returns each node's unverified full certificates. The list of a node that fails is empty.
func (f *fullSigners) fetch(ctx context.Context, top types.Height) [][]*types.Checkpoint {
	lists := make([][]*types.Checkpoint, len(f.nodes.urls))
	var requests sync.WaitGroup
	for i, base := range f.nodes.urls {
		if f.failures[i] >= maxFullFailures && f.failures[i]%retryFullEvery != 0 {
			f.failures[i]++
			continue
		}
		requests.Go(func() {
			var response schema.FullCertificates
			err := f.nodes.withinRateLimit(ctx, func() error {
				return f.nodes.do(ctx, http.MethodGet, base, fmt.Sprintf("/v0/checkpoint/full/%d", top), nil, &response)
			})
			if err == nil {
				lists[i], err = response.Decode(top)
			}
			if f.failures[i]++; err == nil {
				f.failures[i] = 0
			}
		})
	}
	requests.Wait()
	return lists
}

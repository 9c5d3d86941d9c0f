package client

import (
	"context"
	"errors"
	"net/http"
	"slices"
	"sync"

	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/failover"
)

// maxCopies is the number of nodes to which Resubmit sends a transaction.
const maxCopies = 3

// SellerList is a Reservation that can send copies of a submission to several sellers. Package client/reservation
// implements it.
type SellerList interface {
	// Sellers returns the URLs of the sellers that can take the data now, the best first.
	Sellers(hash types.Hash, size int) []string
	// SendTo is like Reservation.Send, for the seller with this URL.
	SendTo(ctx context.Context, url string, hash types.Hash, size int, request ReservedRequest) error
}

// Resubmit is like Submit, for a transaction that is late. It sends the same bytes to three nodes at once, starting
// with the sellers of the client's reservation, so that a node which drops data cannot stop it. If a node fails, the
// next one gets its copy. All copies have the same hash, so honest leaders order one of them.
//
// Resubmit returns as soon as one node has accepted the transaction. The other copies then continue in the background,
// for at most the client's timeout. A fair submission only goes to one node, because each copy could be delivered.
func (c *Client) Resubmit(ctx context.Context, namespace types.NamespaceID, data []byte) (types.Hash, error) {
	if _, isFair := fair.CutSubmission(data); isFair {
		return c.Submit(ctx, namespace, data)
	}
	hash, submit, err := c.newSubmission(payload.Transaction{Namespace: namespace, Data: data})
	if err != nil {
		return hash, err
	}
	sends, hasSellers := c.copies(hash, c.chargedSize(data), submit)
	if err = c.sendCopies(ctx, sends); err != nil && hasSellers && ctx.Err() == nil {
		// A seller that rejects the reservation may still accept free data.
		err = c.tryNodes(ctx, func(ctx context.Context, base nodeURL) error { return submit(ctx, base, nil) })
	}
	return hash, c.countSubmission(err)
}

// copies returns a function for each node that can get a copy, the best first.
func (c *Client) copies(hash types.Hash, size int, submit submission) (sends []func(context.Context) error,
	hasSellers bool) {
	reserved := func(ctx context.Context, url string, header http.Header) error {
		return submit(ctx, nodeURL(url), header)
	}
	free := func(ctx context.Context, base nodeURL) error { return submit(ctx, base, nil) }
	var sellers []string
	if list, ok := c.reservation.(SellerList); ok {
		sellers = list.Sellers(hash, size)
		for _, url := range sellers {
			sends = append(sends, func(ctx context.Context) error {
				return list.SendTo(ctx, url, hash, size, reserved)
			})
		}
	} else if c.reservation != nil {
		sends = append(sends, func(ctx context.Context) error { return c.reservation.Send(ctx, hash, size, reserved) })
	}
	hasSellers = len(sends) > 0
	for _, node := range c.group.Ordered() {
		// A free copy that arrived first would make the seller reject the reserved one as a duplicate.
		if !slices.Contains(sellers, string(node.Endpoint)) {
			only := []*failover.Member[nodeURL]{node}
			sends = append(sends, func(ctx context.Context) error { return c.tryAmong(ctx, only, free) })
		}
	}
	return sends, hasSellers
}

// sendCopies calls the functions in order, until maxCopies of them have succeeded. It returns after the first success.
// The others must outlast the call, because the node that responds first may be the one that drops data.
func (c *Client) sendCopies(ctx context.Context, sends []func(context.Context) error) error {
	background, cancel := context.WithTimeout(context.WithoutCancel(ctx), c.timeout)
	queue, results := make(chan func(context.Context) error, len(sends)), make(chan error, len(sends))
	for _, send := range sends {
		queue <- send
	}
	close(queue)
	var running sync.WaitGroup
	for range maxCopies {
		running.Go(func() {
			for send := range queue {
				err := send(background)
				results <- err
				if rejection, ok := errors.AsType[*Error](err); err == nil || ok && isPermanent(rejection) {
					return
				}
			}
		})
	}
	go func() {
		running.Wait()
		close(results)
		cancel()
	}()
	var failures []error
	for {
		select {
		case <-ctx.Done():
			cancel()
			return errors.Join(append(failures, ctx.Err())...)
		case err, more := <-results:
			if !more {
				return errors.Join(failures...)
			}
			if err == nil {
				return nil
			}
			failures = append(failures, err)
		}
	}
}

package client

import (
	"context"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/failover"
)

// maxWitnesses limits the nodes at which one transaction is looked up.
const maxWitnesses = 5

// DeliveryWatcher is a Reservation that avoids operators which accept data and then drop it.
type DeliveryWatcher interface {
	// Watch is called after Send has succeeded for a transaction that can be looked up by its hash.
	Watch(hash types.Hash, check DeliveryCheck)
	// ReportOverdue implements Client.ReportOverdue.
	ReportOverdue(submitted time.Time)
}

// DeliveryCheck reports whether a transaction is still not final, although the chain has passed the time due. The first
// of the sellers has accepted it. known is false if no node can tell yet.
type DeliveryCheck func(ctx context.Context, sellers []string, due time.Time) (missing, known bool)

// ReportOverdue reports that data which was submitted at the given time has not arrived. The client then prefers its
// next node and its next seller for new data, unless it has already switched since that time. It does not find out
// which node was at fault, so send the overdue data itself with Resubmit.
func (c *Client) ReportOverdue(submitted time.Time) {
	if w, ok := c.reservation.(DeliveryWatcher); ok {
		w.ReportOverdue(submitted)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	if submitted.After(c.switched) {
		c.switched = time.Now()
		c.tryLast(c.group.Ordered()[0].Endpoint)
	}
}

// tryLast moves a node to the end of the client's list. It forgets which nodes were behind, because those would still
// come after it. Submissions have their own check for stale nodes.
func (c *Client) tryLast(base nodeURL) {
	if !slices.Contains(c.urls, base) {
		return
	}
	for _, m := range c.group.Ordered() {
		if c.group.SetBehind(m, false); m.Endpoint == base {
			c.group.Failed(m)
		}
	}
}

// deliveryCheck looks a transaction up at the sellers and at the client's nodes. Their responses have no proofs, so the
// majority decides. A tie counts for the seller, because one rival could otherwise disable its reservation.
func (c *Client) deliveryCheck(hash types.Hash) DeliveryCheck {
	return func(ctx context.Context, sellers []string, due time.Time) (missing, known bool) {
		witnesses, lead := c.witnesses(sellers), 0
		lookUp := func(ctx context.Context, base nodeURL) (bool, error) { return c.isMissing(ctx, base, hash, due) }
		for _, response := range failover.All(ctx, witnesses, witnesses.Ordered(), lookUp) {
			switch {
			case response.Err != nil:
			case response.Value:
				known, lead = true, lead+1
			default:
				known, lead = true, lead-1
			}
		}
		if lead > 0 {
			c.tryLast(nodeURL(sellers[0])) // It would drop free data too.
		}
		return lead > 0, known
	}
}

func (c *Client) witnesses(sellers []string) *failover.Group[nodeURL] {
	var all, distinct []nodeURL
	for _, url := range sellers {
		all = append(all, nodeURL(url))
	}
	for _, url := range append(all, c.urls...) {
		if len(distinct) < maxWitnesses && !slices.Contains(distinct, url) {
			distinct = append(distinct, url)
		}
	}
	return failover.Of(failover.Options{}, distinct, nil)
}

// isMissing reports whether a node's chain lacks a transaction. It returns an error if that chain ends before due.
func (c *Client) isMissing(ctx context.Context, base nodeURL, hash types.Hash, due time.Time) (bool, error) {
	newest, err := c.newestBlockTime(ctx, base)
	if err != nil {
		return false, err
	}
	var tx schema.TransactionState
	err = c.do(ctx, http.MethodGet, base, "/v0/explorer/transaction/"+schema.TxHash(hash).String(), nil, &tx)
	switch {
	case err != nil || tx.State == schema.StateDecided:
		return false, err
	case newest.Before(due):
		return false, fmt.Errorf("%s has no block after %v", base, due)
	}
	return true, nil
}

package altda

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
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/failover"
)

// retryInterval is the time between two rounds of attempts to store an OP Stack chain's batch data on the sequencer.
const retryInterval = 500 * time.Millisecond

var (
	errAbsent   = errors.New("the block that the commitment names is final and does not contain the input")
	errTooLarge = errors.New("the input is larger than the operators accept; lower op-batcher's --max-l1-tx-size-bytes")
)

// network stores and retrieves an OP Stack chain's batch data (its inputs) on the sequencer. It has one client per
// node, because a client with several nodes accepts the first node's claim that a request is invalid or that a
// transaction is queued.
type network struct {
	nodes    *failover.Group[*client.Client]
	verifier *client.Verifier
	all      *client.Client // only for requests that go to every node
	reserved *client.Client // submits through the reservation; nil if there is none
}

// tryEach calls try for one node after another until it succeeds, and otherwise returns every node's error. Each node
// gets an equal share of the timeout, so that an unresponsive node cannot use all of it.
func (n *network) tryEach(ctx context.Context, timeout time.Duration,
	try func(context.Context, *client.Client) error) []error {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var errs []error
	if _, err := failover.First(ctx, n.nodes, func(ctx context.Context, node *client.Client) (any, error) {
		errs = append(errs, try(ctx, node))
		return nil, errs[len(errs)-1]
	}); err == nil {
		return nil
	} else if len(errs) < len(n.nodes.Ordered()) {
		errs = append(errs, context.DeadlineExceeded) // for the nodes that were not tried
	}
	return errs
}

// watchNodes moves the nodes that do not respond behind all others, until ctx ends. The order of failures is not
// enough, because good nodes also fail if they have pruned a block, or if the chain has halted.
func (n *network) watchNodes(ctx context.Context) {
	latest := func(ctx context.Context, node *client.Client) (*schema.Finality, error) {
		ctx, cancel := context.WithTimeout(ctx, pollInterval)
		defer cancel()
		return node.Latest(ctx)
	}
	for {
		for _, response := range failover.All(ctx, n.nodes, n.nodes.Ordered(), latest) {
			n.nodes.SetBehind(response.From, response.Err != nil)
		}
		if clock.Sleep(ctx, pollInterval) != nil {
			return
		}
	}
}

// put submits an input and returns its commitment once a proof shows that it is in a final block. Submitting the same
// input again is safe, because nodes recognize duplicates.
func (n *network) put(ctx context.Context, timeout time.Duration, ns types.NamespaceID, input []byte) (commitment,
	error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	for retry := false; ; {
		var out commitment
		errs := n.tryEach(ctx, timeout, func(ctx context.Context, node *client.Client) error {
			hash, err := n.submit(ctx, node, retry, ns, input)
			if retry = true; err != nil {
				return err
			}
			final, err := node.FinalByProof(ctx, n.verifier, hash)
			if err == nil {
				out = commitment{namespace: ns, height: final.Height, tx: hash}
			}
			return err
		})
		switch {
		case errs == nil:
			return out, nil
		case !slices.ContainsFunc(errs, func(err error) bool { return !isTooLarge(err) }):
			return out, errTooLarge
		case clock.Sleep(ctx, retryInterval) != nil:
			return out, fmt.Errorf("store the input: %w", errors.Join(errs...))
		}
	}
}

// submit sends an input through the reservation, or else to node. A retry does both, because a seller may have
// accepted the input and then dropped it.
func (n *network) submit(ctx context.Context, node *client.Client, retry bool, ns types.NamespaceID,
	input []byte) (types.Hash, error) {
	if n.reserved != nil {
		if hash, err := n.reserved.Submit(ctx, ns, input); err == nil {
			if retry {
				_, _ = node.Submit(ctx, ns, input) // A node that rejects free data can still serve the proof.
			}
			return hash, nil
		}
	}
	return node.Submit(ctx, ns, input)
}

func isTooLarge(err error) bool {
	var rejected *client.Error
	return errors.As(err, &rejected) && rejected.Status == http.StatusRequestEntityTooLarge
}

// get returns the verified input for a commitment. It returns errAbsent only if a proof shows that the block does not
// contain the input.
func (n *network) get(ctx context.Context, timeout time.Duration, c commitment) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	var block *client.Namespace
	if errs := n.tryEach(ctx, timeout, func(ctx context.Context, node *client.Client) (err error) {
		block, err = node.Verified(ctx, n.verifier, c.height, c.namespace)
		return err
	}); errs != nil {
		return nil, fmt.Errorf("retrieve block %d: %w", c.height, errors.Join(errs...))
	}
	for i, tx := range block.Transactions {
		if tx.Hash() != c.tx {
			continue
		}
		if c.blob {
			return n.getBlob(ctx, timeout, block, i)
		}
		return tx.Data, nil
	}
	return nil, errAbsent
}

// recentBlock returns a verified block that was created after a given time. It requests no namespace, because a full
// node only has proofs for the namespaces that it keeps.
func (n *network) recentBlock(ctx context.Context, timeout time.Duration, after time.Time) (*types.Block, error) {
	var block *types.Block
	errs := n.tryEach(ctx, timeout, func(ctx context.Context, node *client.Client) error {
		latest, err := node.Latest(ctx)
		if err != nil {
			return err
		}
		height := types.Height(latest.Height)
		verified, err := node.Blocks(ctx, n.verifier, height, height+1)
		if err != nil {
			return err
		}
		block = verified.Blocks[0]
		if created := time.UnixMilli(int64(block.Header.TimestampMs)); !created.After(after) {
			return fmt.Errorf("the latest block, %d, is from %s", block.Height, created.UTC().Format(time.RFC3339))
		}
		return nil
	})
	return block, errors.Join(errs...)
}

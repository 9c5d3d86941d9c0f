package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

// FinalityLevel describes a way to establish that a transaction is final: how long it takes, and what you must trust.
type FinalityLevel struct {
	Name    string `json:"by"`
	Latency string `json:"latency"`
	Trust   string `json:"trust"`
}

// Ground is the previous name of FinalityLevel.
//
// Deprecated: Use FinalityLevel.
type Ground = FinalityLevel

// These are the four finality levels, fastest first. To wait for one, call FinalByServer, FinalByExecution,
// FinalByProof or FinalByEthereum.
//
// A fork that needs honest votes gets more than one third of the stake slashed, unless its stake table has expired.
// More than two thirds of the stake can fork without being slashed. See docs/start/security.md.
var (
	ByServer = FinalityLevel{"server", "one consensus decision",
		"the responding node, whose response is not verified"}
	ByExecution = FinalityLevel{"execution", "one consensus decision, plus verifying every block up to it",
		"the stake table, for the order only: you compute the results yourself"}
	ByProof = FinalityLevel{"proof", "one consensus decision, plus verifying one proof",
		"the stake table: a conflicting block needs over a third of the stake, which cannot always be slashed"}
	ByEthereum = FinalityLevel{"ethereum", "the next checkpoint, plus two Ethereum epochs (13 minutes)",
		"Ethereum: the operators can no longer revert the block"}
)

// FinalityLevels returns all finality levels, fastest first.
func FinalityLevels() []FinalityLevel {
	return []FinalityLevel{ByServer, ByExecution, ByProof, ByEthereum}
}

// Grounds returns all finality levels, fastest first.
//
// Deprecated: Use FinalityLevels.
func Grounds() []Ground { return FinalityLevels() }

// Final identifies the block that contains a transaction, and the finality level that was established. The embedded
// field is a FinalityLevel. It is named Ground for compatibility.
type Final struct {
	Ground
	Height types.Height
	Block  types.Hash
	Waited time.Duration // how long the call took
}

// Settled is a function that returns the height and hash of the latest block in the LightClient contract, as of a
// finalized Ethereum block. Package avs/registry can read them.
type Settled func(context.Context) (types.Height, types.Hash, error)

// FinalByServer waits until a node reports that the transaction is final. It trusts the node and verifies nothing.
func (c *Client) FinalByServer(ctx context.Context, tx types.Hash) (*Final, error) {
	start := time.Now()
	found, err := c.waitDecided(ctx, tx)
	if err != nil {
		return nil, err
	}
	return &Final{ByServer, types.Height(found.BlockHeight), types.Hash(found.BlockHash), time.Since(start)}, nil
}

// FinalByExecution follows namespace ns starting at height from, until a block contains the transaction. It calls
// execute once for each verified block, in order. If execute fails, FinalByExecution returns that error.
func (c *Client) FinalByExecution(ctx context.Context, v *Verifier, tx types.Hash, ns types.NamespaceID,
	from types.Height, execute func(*Namespace) error) (*Final, error) {
	start, out := time.Now(), (*Final)(nil)
	found := errors.New("found")
	follow := c.FollowRaw
	if c.blobs {
		follow = c.FollowBlobs
	}
	err := follow(ctx, v, from, ns, func(n *Namespace) error {
		if err := execute(n); err != nil {
			return err
		}
		if !n.Has(tx) {
			return nil
		}
		out = &Final{ByExecution, n.Height, n.Block, time.Since(start)}
		return found
	})
	if errors.Is(err, found) {
		err = nil
	}
	return out, err
}

// FinalByProof waits until a node proves that the transaction is in a finalized block. If ctx ends first, it returns
// the error of the last attempt.
func (c *Client) FinalByProof(ctx context.Context, v *Verifier, tx types.Hash) (*Final, error) {
	start, out := time.Now(), (*Namespace)(nil)
	err := c.until(ctx, func() error {
		return c.tryNodes(ctx, func(ctx context.Context, base nodeURL) (err error) {
			out, err = c.locate(ctx, base, v, tx)
			return err
		})
	})
	if err != nil {
		return nil, err
	}
	return &Final{ByProof, out.Height, out.Block, time.Since(start)}, nil
}

// FinalByEthereum calls FinalByProof, and then waits until the light client contract on Ethereum has recorded the
// transaction's block or one of its descendants.
func (c *Client) FinalByEthereum(ctx context.Context, v *Verifier, tx types.Hash, settled Settled) (*Final, error) {
	start := time.Now()
	out, err := c.FinalByProof(ctx, v, tx)
	if err != nil {
		return nil, err
	}
	err = c.until(ctx, func() error {
		anchor, hash, err := settled(ctx)
		if err != nil {
			return fmt.Errorf("read the last checkpoint on Ethereum: %w", err)
		}
		if anchor < out.Height {
			return fmt.Errorf("block %d is final, but the last checkpoint on Ethereum is at height %d", out.Height,
				anchor)
		}
		return c.tryNodes(ctx, func(ctx context.Context, base nodeURL) error {
			return c.checkAncestry(ctx, base, out, anchor, hash)
		})
	})
	if err != nil {
		return nil, err
	}
	out.Ground, out.Waited = ByEthereum, time.Since(start)
	return out, nil
}

// Has reports whether the transaction with hash tx is in n.Transactions.
func (n *Namespace) Has(tx types.Hash) bool {
	for i := range n.Transactions {
		if n.Transactions[i].Hash() == tx {
			return true
		}
	}
	return false
}

// locate looks up the transaction's block on one node, and verifies that the block contains it.
func (c *Client) locate(ctx context.Context, base nodeURL, v *Verifier, tx types.Hash) (*Namespace, error) {
	var at schema.TransactionData
	if err := c.do(ctx, http.MethodGet, base, lookupPath(tx), nil, &at); err != nil {
		return nil, err
	}
	h, ns := types.Height(at.BlockHeight), types.NamespaceID(at.Transaction.Namespace)
	out, _, err := c.proveVia(ctx, base, v, h, ns, false)
	if err == nil && !out.Has(tx) {
		err = fmt.Errorf("%s: %w", base,
			unproven("transaction %s is not at height %d, where the node reported it", schema.TxHash(tx), h))
	}
	return out, err
}

// checkAncestry verifies that block is the sequencer block that Ethereum has recorded (the anchor), or is in the
// anchor's Merkle tree of earlier blocks.
func (c *Client) checkAncestry(ctx context.Context, base nodeURL, block *Final, anchor types.Height,
	hash types.Hash) error {
	if anchor == block.Height {
		if hash != block.Block {
			return unproven("Ethereum has a different block at height %d", anchor)
		}
		return nil
	}
	var below schema.Ancestry
	path := fmt.Sprintf("/v0/checkpoint/%d/below/%d", block.Height, anchor)
	if err := c.do(ctx, http.MethodGet, base, path, nil, &below); err != nil {
		return err
	}
	top := below.Anchor.Words()
	if top.Hash() != hash || !types.VerifyTree(top.Header.TreeRoot, uint64(top.Height), uint64(block.Height),
		block.Block, below.Path) {
		return fmt.Errorf("%s: %w", base, unproven("block %d is not an ancestor of the checkpoint on Ethereum",
			block.Height))
	}
	return nil
}

// waitDecided polls until a node reports the block that contains the transaction.
func (c *Client) waitDecided(ctx context.Context, tx types.Hash) (*schema.TransactionData, error) {
	var out *schema.TransactionData
	err := c.until(ctx, func() error {
		out = &schema.TransactionData{}
		return c.Get(ctx, lookupPath(tx), out)
	})
	if err != nil {
		return nil, err
	}
	return out, nil
}

func lookupPath(tx types.Hash) string {
	return "/v0/availability/transaction/hash/" + schema.TxHash(tx).String() + "/noproof"
}

// until calls try until it succeeds or returns an error that a retry cannot fix. If ctx ends first, it returns the last
// error that was not caused by the cancellation. The first retries come sooner than the others, because a transaction
// can become final in a fraction of the retry interval.
func (c *Client) until(ctx context.Context, try func() error) error {
	var lastErr error
	for wait := c.retryInterval / 8; ; wait = min(2*wait, c.retryInterval) {
		err := try()
		var apiErr *Error
		if err == nil || errors.Is(err, ErrTable) || errors.As(err, &apiErr) && isPermanent(apiErr) {
			return err
		}
		if ctx.Err() == nil || lastErr == nil {
			lastErr = err
		}
		if clock.Sleep(ctx, wait) != nil {
			return lastErr
		}
	}
}

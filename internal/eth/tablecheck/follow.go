package tablecheck

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"time"

	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/avs/operatorapi"
	"github.com/espresso-avs/espresso/client"
	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/internal/failover"
)

const (
	// maxEpochs is the number of epochs that one poll reads from the light client, and from the nodes.
	maxEpochs = 64
	// attemptTimeout interrupts a slow comparison, so that newer tables are compared before their state is pruned.
	attemptTimeout = time.Minute
)

// position is how far the light client and the nodes have been followed.
type position struct {
	light    common.Address
	due      types.Epoch // The epoch whose root the light client expects next.
	newest   types.Hash  // The light client's table of epoch due+1.
	dueL1    uint64      // The L1 block of the table of epoch due. A resume can change this alone.
	nextRoot types.Epoch // The epoch whose root is requested from the nodes next.
	// commitments holds the tables that verify the next roots.
	commitments map[types.Epoch]types.Hash
}

// Run polls until the context ends. For a nil Checker, it returns immediately.
func (c *Checker) Run(ctx context.Context) {
	for c != nil {
		if err := c.Poll(ctx); err != nil && ctx.Err() == nil {
			c.cfg.Log.Warn().Err(err).Msg("failed to read new stake tables; check l1_rpc and operators")
		}
		if clock.Sleep(ctx, c.cfg.Interval) != nil {
			return
		}
	}
}

// Poll reads the new tables from the light client and from the nodes, and compares the unchecked ones. It does not wait
// for a root to be posted, because honest aggregators never post a false one, and L1 state is pruned in minutes.
func (c *Checker) Poll(ctx context.Context) error {
	posted, head, err := c.readLightClient(ctx)
	if err != nil {
		err = fmt.Errorf("read the light client: %w", err)
	}
	roots, rootErr := c.readRoots(ctx)
	c.failing.Store(err != nil || rootErr != nil)
	// Add the tables in the order of their epochs. Within an epoch the root is first, because it may be exact.
	for len(posted)+len(roots) > 0 {
		if len(roots) == 0 || len(posted) > 0 && posted[0].Epoch < roots[0].Epoch {
			c.add(posted[0], head)
			posted = posted[1:]
		} else {
			c.add(roots[0], 0)
			roots = roots[1:]
		}
	}
	deadline := time.Now().Add(attemptTimeout)
	for _, r := range c.unchecked() {
		c.mu.Lock()
		due := !c.cfg.Now().Before(r.retryAt)
		c.mu.Unlock()
		if due && time.Now().Before(deadline) {
			c.attempt(ctx, r, attemptTimeout)
		}
	}
	return errors.Join(err, rootErr)
}

// openLightClient binds the light client. On Ethereum, it also returns the L1 block at which the binding reads. That
// block need not be final, because a reorg does not undo a table's certificate.
func (c *Checker) openLightClient(at *bind.CallOpts) (light *bindings.LightClientCaller, address common.Address,
	head types.L1Ref, err error) {
	address, caller := c.cfg.LightClient, c.cfg.SecondChain
	if caller == nil {
		head, err = c.cfg.Chain.Head(at.Context)
		caller = c.cfg.Chain.At(head)
	}
	if err == nil && address == (common.Address{}) {
		address, err = c.cfg.Deployment.CurrentLightClient(at, caller)
	}
	if err == nil {
		light, err = bindings.NewLightClientCaller(address, caller)
	}
	return light, address, head, err
}

// readLightClient returns the light client's recent tables if it has learned or renewed one since the last call. The
// second result is an L1 block at which it had them, or 0 on a second chain.
func (c *Checker) readLightClient(ctx context.Context) (tables []Table, knownAt uint64, err error) {
	at := &bind.CallOpts{Context: ctx}
	light, address, head, err := c.openLightClient(at)
	if err != nil {
		return nil, 0, err
	}
	root, err := light.NextRoot(at)
	if err != nil {
		return nil, 0, err
	}
	p, due := &c.follow, types.Epoch(root.Epoch)
	newest, err := light.TableOf(at, root.Epoch+1)
	if err != nil {
		return nil, 0, err
	}
	dueAge, err := light.EpochAge(at, root.Epoch)
	if err != nil || address == p.light && due == p.due && newest == p.newest && dueAge.L1Block == p.dueL1 {
		return nil, 0, err
	}
	current := max(due, 1) - 1
	first := max(min(current, p.due), due-min(due, maxEpochs))
	if address != p.light {
		first, *p = current, position{commitments: map[types.Epoch]types.Hash{}}
	}
	for i := range due - first + 2 {
		t := Table{Epoch: first + i}
		age, err := light.EpochAge(at, uint64(t.Epoch))
		if t.L1Block = age.L1Block; err == nil && age.Known {
			t.Commitment, err = light.TableOf(at, uint64(t.Epoch))
		}
		if err != nil {
			return nil, 0, err
		}
		if !t.Commitment.IsZero() {
			tables, p.commitments[t.Epoch] = append(tables, t), t.Commitment
		}
	}
	p.light, p.due, p.newest, p.nextRoot = address, due, newest, max(p.nextRoot, current)
	p.dueL1 = dueAge.L1Block
	return tables, head.Number, nil
}

// readRoots returns the tables of the epoch roots that have become final since the last call. It requests each root
// from every node, because their chains may differ.
func (c *Checker) readRoots(ctx context.Context) (tables []Table, err error) {
	p := &c.follow
	for e := range p.commitments {
		if e < p.nextRoot {
			delete(p.commitments, e)
		}
	}
	for i := 0; i < maxEpochs && p.light != (common.Address{}); i++ {
		found, err := c.fetchRoots(ctx, p.nextRoot)
		if len(found) == 0 && p.nextRoot >= p.due { // The light client has the tables of earlier roots.
			return tables, err
		}
		for _, t := range found {
			p.commitments[t.Epoch] = cmp.Or(p.commitments[t.Epoch], t.Commitment, p.commitments[t.Epoch-1])
			if !t.Commitment.IsZero() {
				tables = append(tables, t)
			}
		}
		p.nextRoot++
	}
	return tables, nil
}

// fetchRoots returns the table of each valid root that the nodes have for an epoch. It returns an error if all fail.
func (c *Checker) fetchRoots(ctx context.Context, epoch types.Epoch) (found []Table, err error) {
	responses := failover.Poll(ctx, c.nodes,
		func(ctx context.Context, n *operatorapi.Node) (*schema.Finality, error) {
			return fetchFinal(ctx, n, c.cfg.Start.Params.Root(epoch))
		})
	var sources []operatorapi.TableSource
	for _, n := range c.nodes.Ordered() {
		sources = append(sources, n.Endpoint)
	}
	commitment := func(_ context.Context, e types.Epoch) (types.Hash, error) { return c.follow.commitments[e], nil }
	tables := operatorapi.NewTables(c.cfg.Start.Committee, commitment, sources...)
	verifier := client.NewVerifier(c.cfg.Start.Domain, tables.At(ctx))
	var errs []error
	for _, got := range responses {
		var root *types.Words
		if err = got.Err; err == nil {
			root, err = verifier.Finality(got.Value)
		}
		if err == nil {
			found = append(found, OfRoot(root))
		} else if !errors.Is(err, operatorapi.ErrNothing) || errors.Is(err, operatorapi.ErrNoTable) {
			errs = append(errs, fmt.Errorf("root of epoch %d from %s: %w", epoch, got.From.Endpoint, err))
		}
	}
	if len(errs) < len(responses) {
		return found, nil
	}
	return nil, errors.Join(errs...)
}

// fetchFinal returns the unverified finality proof of the block at a height.
func fetchFinal(ctx context.Context, n *operatorapi.Node, h types.Height) (*schema.Finality, error) {
	body, err := n.Get(ctx, fmt.Sprintf("/v0/checkpoint/%d", h), operatorapi.MaxTable)
	if err != nil {
		return nil, err
	}
	var proof schema.Finality
	if err := json.Unmarshal(body, &proof); err != nil {
		return nil, err
	}
	if proof.Height != uint64(h) {
		return nil, fmt.Errorf("requested height %d, got %d", h, proof.Height)
	}
	return &proof, nil
}

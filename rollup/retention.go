package rollup

import (
	"context"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/fair"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/rollup/derive"
)

// Namespaces returns the namespaces that a node reads: the rollup's, its partners', and then the marketplace's if the
// rollup sells sequencing rights.
func (g *Genesis) Namespaces() (out []types.NamespaceID) {
	for _, chain := range g.withPartners() {
		out = append(out, chain.Terms.Namespace)
	}
	if sale := g.Terms.Sale; sale != nil {
		out = append(out, sale.Namespace)
	}
	return out
}

// Archive returns the sequencer data that a node needs to derive the rollup from its genesis. epochBlocks is the number
// of blocks in an epoch, or 0 if it is unknown.
func (g *Genesis) Archive(epochBlocks uint64) (schema.Archive, error) {
	start, err := derive.CursorOf(g.Ethereum.ToBlock().Header())
	if err != nil {
		return schema.Archive{}, err
	}
	from := g.firstRead(start.Height)
	if g.isProtected() || g.Terms.Blobs {
		// The previous epoch's headers commit to the encryption key, and its operators may have signed a list or a
		// reference.
		if p := (types.Params{EpochBlocks: epochBlocks}); epochBlocks > 0 {
			from = p.First(max(p.EpochOf(from), 1) - 1)
		} else {
			from = 1
		}
	}
	return schema.Archive{From: from, Namespaces: g.Namespaces(), Blobs: g.Terms.Blobs}, nil
}

// firstRead returns the first sequencer block that a node downloads if its derivation starts at height h.
func (g *Genesis) firstRead(h types.Height) types.Height {
	if g.Terms.FairOrder {
		h = fair.First(h)
	}
	return max(h, 1) // The sequencer's genesis block has no transactions.
}

// watchArchives logs a warning if no source retains a part of the rollup's history, until ctx ends. Without it, a team
// would only notice after the operators have pruned that data. The node itself still works, so it stays healthy.
func (n *Node) watchArchives(ctx context.Context) error {
	need, err := n.genesis.Archive(n.from.Verifier.EpochBlocks())
	if err != nil {
		return err
	}
	return n.monitor.archives.Run(ctx, n.from.Nodes, func() schema.Archive { return need }, n.from.Log)
}

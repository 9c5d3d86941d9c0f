package node

import (
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/progress"
)

var _ api.Archiver = (*view)(nil)

// Archived implements api.Archiver. While the inventory is far behind, it claims no stored block.
func (v *view) Archived() *schema.Archive {
	if v.keep.Blocks > 0 {
		return nil
	}
	held, loaded := v.inventory.state()
	first := v.TablesFrom()
	if !loaded || held.Until+batchBlocks < v.next() {
		first = max(first, v.next())
	}
	claim := func(blobs bool, namespaces ...types.NamespaceID) schema.Archive {
		from := held.Gaps.end(func(g gap) bool { return g.lacksAny(namespaces) || blobs && g.Blobs })
		return schema.Archive{From: max(first, from), Namespaces: append([]types.NamespaceID{}, namespaces...),
			Blobs: blobs}
	}
	all := claim(v.keep.Blobs, v.keep.Namespaces...)
	// Older parts are the payloads without their blobs, and the namespaces that earlier settings selected.
	addOlder := func(namespaces ...types.NamespaceID) {
		withBlobs, without := claim(v.keep.Blobs, namespaces...), claim(false, namespaces...)
		if withBlobs.From < all.From {
			all.Older = append(all.Older, withBlobs)
		}
		if without.From < withBlobs.From {
			all.Older = append(all.Older, without)
		}
	}
	addOlder(v.keep.Namespaces...)
	for _, g := range slices.Backward(held.Gaps) {
		if g.Payloads {
			for _, ns := range g.Except {
				if v.keep.has(ns) {
					addOlder(ns)
				}
			}
			break
		}
	}
	return &all
}

// losses returns the gaps in the history that the configuration asks for. Without keep.from, that history starts with
// the first payload that any source had.
func (v *view) losses() gaps {
	held, _ := v.inventory.state()
	if len(held.Gaps) == 0 {
		return nil
	}
	from := v.TablesFrom()
	if v.keep.From == 0 {
		if from = held.Oldest; from == 0 {
			return nil
		}
	}
	return held.Gaps.without(0, from)
}

// missingBlocks returns the number of heights in the losses.
func (v *view) missingBlocks() uint64 { return v.losses().size() }

// historyService reports missing payloads, unless keep.gaps accepts them. The blob archiver reports missing blobs.
func (v *view) historyService() api.Service {
	s := api.Service{ID: string(progress.Archive), Name: "Archive", Status: api.Up,
		Description: "The node has all payloads that keep selects"}
	if end := v.losses().end(func(g gap) bool { return g.Payloads }); end > 0 && !v.keep.Gaps {
		s.Status, s.Advisory = api.Down, true
		s.Reason = fmt.Sprintf("the archive lacks payloads below height %d, and requests them in the background; if "+
			"they are pruned, add a node that keeps them to operators, or accept the loss with keep.from or keep.gaps",
			end)
	}
	return s
}

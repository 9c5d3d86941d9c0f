package apiview

import (
	"cmp"
	"maps"
	"slices"
	"sync"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
	"github.com/espresso-avs/espresso/operator/explorer"
	"github.com/espresso-avs/espresso/operator/p2p"
)

// Waits implements api.Node.
func (v *View) Waits(tx types.Hash) bool {
	return v.cfg.Pool.Waits(tx) || v.cfg.Batches.HasCertified(tx)
}

// Peers implements api.Node.
func (v *View) Peers() map[types.Address]explorer.Peer {
	out, links := map[types.Address]explorer.Peer{}, v.cfg.Links()
	names := v.names.learn(links)
	programs := v.cfg.Upgrade.Status().Operators
	for _, l := range links {
		out[l.Operator] = explorer.Peer{
			Name: names[l.Operator], Version: programs[l.Operator].Version, Connected: l.Connected,
		}
	}
	out[v.cfg.Self] = explorer.Peer{Name: v.cfg.Name, Version: v.cfg.Version, Connected: true}
	return out
}

// names remembers the names that other operators have announced, even while they are offline.
type names struct {
	mu   sync.Mutex // Guards last.
	last map[types.Address]string
}

// learn returns the current or last known name of each linked operator. It forgets operators that are no longer in
// links.
func (n *names) learn(links []p2p.Status) map[types.Address]string {
	n.mu.Lock()
	defer n.mu.Unlock()
	all := map[types.Address]string{}
	for _, l := range links {
		all[l.Operator] = cmp.Or(l.Name, n.last[l.Operator])
	}
	n.last = all
	return all
}

// News implements api.Node.
func (v *View) News() explorer.News { return v.cfg.L1Events.Latest() }

var _ api.AccountReader = (*View)(nil)

// Account implements api.AccountReader.
func (v *View) Account() schema.Account {
	account, left := v.cfg.Account.Latest(), v.cfg.OperatorMetrics.EpochsLeft()
	account.Changes = []schema.TableChange{}
	for _, change := range slices.Sorted(maps.Keys(left)) {
		account.Changes = append(account.Changes,
			schema.TableChange{Kind: string(change), Epochs: uint64(left[change])})
	}
	return account
}

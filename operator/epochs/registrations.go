package epochs

import (
	"context"
	"slices"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// registeredKey stores the hash of the last finalized L1 block whose operator set was read, followed by that set.
const registeredKey = "registered-operators"

// loadRegistrations returns the saved operator set and its L1 block. The set is empty if it cannot be read, because it
// is only a cache.
func loadRegistrations(disk *store.Store) (at types.Hash, _ *tableRows) {
	if raw, err := disk.Meta(registeredKey); err == nil && len(raw) > len(at) {
		if rows, err := decodeTableRows(raw[len(at):]); err == nil {
			return types.Hash(raw), rows
		}
	}
	return at, &tableRows{}
}

func (e *Epochs) storeRegistrations(at types.Hash, rows *tableRows) error {
	return e.disk.PutMetaUnsynced(registeredKey, append(at[:], rows.encode()...))
}

// LastRegisteredMembers is like RegisteredMembers, but returns the saved operator set until L1 has been read.
func (e *Epochs) LastRegisteredMembers() []committee.Member {
	p := e.peerManager
	p.mu.Lock()
	defer p.mu.Unlock()
	return slices.Concat(p.registered, p.saved)
}

// savedSource falls back to the saved operator set. While Ethereum does not finalize, every epoch root names the same
// L1 block, and a node that restarts may find that its endpoints have pruned that block's state.
type savedSource struct {
	l1   TableSource
	disk *store.Store
}

// Table implements TableSource.
func (s savedSource) Table(ctx context.Context, at types.L1Ref) ([]committee.Member, []string, error) {
	members, sockets, err := s.l1.Table(ctx, at)
	if err != nil {
		if saved, rows := loadRegistrations(s.disk); saved == at.Hash && !saved.IsZero() {
			return rows.members, rows.sockets, nil
		}
	}
	return members, sockets, err
}

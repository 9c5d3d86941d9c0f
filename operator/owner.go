package operator

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/operator/epochs"
	"github.com/espresso-avs/espresso/operator/internal/membership"
)

// ErrNotMember means that the signer's key does not belong to any known operator.
var ErrNotMember = errors.New("this BLS key is not registered with the AVS: run `espresso operator register` first")

// ownerFile holds the operator's address. It is outside the store, so that an operator that has left can remove its
// store and still serve its shares.
const (
	ownerFile    = "owner"
	ownerVersion = 1
)

// operatorOfKey returns the operator that owns the signer's key, and saves it for later starts.
func (n *Node) operatorOfKey() (types.Address, error) {
	path := filepath.Join(n.cfg.DataDir, ownerFile)
	saved, _ := os.ReadFile(path) // An unreadable file is treated like a damaged one, and is written again.
	owner, err := n.searchOwner()
	if errors.Is(err, ErrNotMember) && len(saved) > len(owner) {
		if copy(owner[:], saved[1:]); bytes.Equal(saved, encodeOwner(&n.deps, owner)) {
			return owner, nil
		}
	}
	if err != nil {
		return types.Address{}, err
	}
	if !bytes.Equal(saved, encodeOwner(&n.deps, owner)) {
		err = saveOwner(n.cfg.DataDir, &n.deps, owner)
	}
	return owner, err
}

// newForAnyOwner is like New, but looks up an unknown key on L1. An operator that has left is in no current table, and
// must still restore and serve its shares after it has lost its data directory.
func newForAnyOwner(ctx context.Context, cfg Config, deps Dependencies) (*Node, error) {
	n, unknown := New(cfg, deps)
	source, ok := deps.L1.(membership.FormerSource)
	if !ok || !errors.Is(unknown, ErrNotMember) {
		return n, unknown
	}
	owner, err := source.FormerOwner(ctx, deps.Keeper.Public())
	if err != nil { // The caller of Open waits for L1 after ErrNotMember, and then calls it again.
		deps.Log.Warn().Err(err).Msg("failed to check on L1 whether this key's operator has left")
	}
	if owner == (types.Address{}) {
		return nil, unknown
	}
	deps.Log.Warn().Stringer("operator", owner).Msg("this key's operator is not in the stake table, so the node " +
		"only restores and serves its shares; if the operator has not left, run `espresso operator status`")
	if err := saveOwner(cfg.DataDir, &deps, owner); err != nil {
		return nil, err
	}
	return New(cfg, deps)
}

func saveOwner(dataDir string, deps *Dependencies, owner types.Address) error {
	if err := atomicfile.Write(filepath.Join(dataDir, ownerFile), encodeOwner(deps, owner), 0o600); err != nil {
		return fmt.Errorf("save the operator's address: %w", err)
	}
	return nil
}

// encodeOwner returns version u8 ‖ address ‖ hash. The hash detects damage, and binds the file to a chain and a key.
func encodeOwner(deps *Dependencies, owner types.Address) []byte {
	chain, key := deps.Start.Domain.Separator(), deps.Keeper.Public().Hash()
	hash := types.Keccak(chain[:], key[:], owner[:])
	return slices.Concat([]byte{ownerVersion}, owner[:], hash[:])
}

// searchOwner searches the genesis table, the current registrations and the stored tables for the signer's key. The
// stored tables matter if an operator has deregistered, and its data directory has no ownerFile.
func (n *Node) searchOwner() (types.Address, error) {
	hash := n.signer.Public().Hash()
	stored, err := epochs.StoredMembers(n.disk, n.tip.Slot.Epoch, n.keys)
	if err != nil {
		return types.Address{}, err
	}
	members := slices.Concat(n.deps.Start.Tables[0].Members(), n.deps.Members, stored)
	for _, m := range members {
		if m.Key.Hash() == hash {
			return m.Operator, nil
		}
	}
	if owner, ok := epochs.StoredOwner(n.disk, n.tip.Slot.Epoch, hash, n.keys); ok {
		return owner, nil
	}
	return types.Address{}, ErrNotMember
}

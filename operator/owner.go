package operator

import (
	"bytes"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/atomicfile"
	"github.com/espresso-avs/espresso/operator/epochs"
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
		if copy(owner[:], saved[1:]); bytes.Equal(saved, n.encodeOwner(owner)) {
			return owner, nil
		}
	}
	if err != nil {
		return types.Address{}, err
	}
	if record := n.encodeOwner(owner); !bytes.Equal(saved, record) {
		if err := atomicfile.Write(path, record, 0o600); err != nil {
			return types.Address{}, fmt.Errorf("save the operator's address: %w", err)
		}
	}
	return owner, nil
}

// encodeOwner returns version u8 ‖ address ‖ hash. The hash detects damage, and binds the file to a chain and a key.
func (n *Node) encodeOwner(owner types.Address) []byte {
	chain, key := n.deps.Start.Domain.Separator(), n.signer.Public().Hash()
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

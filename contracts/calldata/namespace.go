package calldata

import (
	"encoding/binary"
	"errors"
	"math/big"
	"slices"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/tiramisu/payload"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
)

// Opening converts the proof of a namespace's data in a block to the form that the Solidity library Namespaces
// verifies. It returns an error if the block contains nothing for the namespace.
func Opening(table []types.Namespace, code savoiardi.Code, id types.NamespaceID,
	p *payload.Proof) (bindings.NamespacesOpening, error) {
	row := slices.IndexFunc(table, func(n types.Namespace) bool { return n.ID == id })
	if row < 0 || !p.Present {
		return bindings.NamespacesOpening{}, errors.New("the block contains nothing for this namespace")
	}
	return bindings.NamespacesOpening{
		Code:    uint8(code.ID()),
		K:       uint32(code.K),
		N:       uint32(code.N),
		Table:   encodeNamespaces(table),
		Row:     big.NewInt(int64(row)),
		Covered: slices.Concat(p.Range.Head, p.Data, p.Range.Tail),
		Path:    hashes(p.Range.Path),
	}, nil
}

// Absence converts the proof that a block contains nothing for a namespace. It returns an error if the proof shows
// that the namespace is present.
func Absence(table []types.Namespace, code savoiardi.Code, p *payload.Proof) (bindings.NamespacesAbsence, error) {
	if p.Present {
		return bindings.NamespacesAbsence{}, errors.New("the block contains this namespace")
	}
	return bindings.NamespacesAbsence{
		Code:      uint8(code.ID()),
		K:         uint32(code.K),
		N:         uint32(code.N),
		Table:     encodeNamespaces(table),
		ShardRoot: p.Root,
	}, nil
}

func encodeNamespaces(table []types.Namespace) (out []byte) {
	for _, n := range table {
		out = binary.BigEndian.AppendUint64(out, uint64(n.ID))
		out = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint32(out, n.End), n.Count)
	}
	return out
}

package schema

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/espresso-avs/espresso/core/types"
)

// Resumption is the statement that operators sign to restart the L1 light client after all of its stake tables have
// expired.
type Resumption struct {
	Epoch      uint64        `json:"epoch"`
	Height     uint64        `json:"height"`
	Block      types.Hash    `json:"block"`
	TreeRoot   types.Hash    `json:"tree_root"`
	Table      types.Hash    `json:"table"`
	NextTable  types.Hash    `json:"next_table"`
	L1         L1Ref         `json:"l1"`
	Signatures []Endorsement `json:"signatures"`
}

// Endorsement is one operator's signature on a Resumption, the statement that restarts the L1 light client.
type Endorsement struct {
	Operator  types.Address `json:"operator"`
	Signature Hex           `json:"signature"`
}

// NewResumption returns the JSON form of a statement that restarts the L1 light client, with its signatures sorted by
// operator address.
func NewResumption(r types.Resume, signatures map[types.Address]types.Signature) *Resumption {
	out := &Resumption{Epoch: uint64(r.Epoch), Height: uint64(r.Height), Block: r.Block, TreeRoot: r.TreeRoot,
		Table: r.Table, NextTable: r.NextTable,
		L1: L1Ref(r.L1), Signatures: []Endorsement{}}
	for operator, sig := range signatures {
		out.Signatures = append(out.Signatures, Endorsement{operator, sig[:]})
	}
	slices.SortFunc(out.Signatures, func(a, b Endorsement) int { return bytes.Compare(a.Operator[:], b.Operator[:]) })
	return out
}

// Core returns the statement that restarts the L1 light client and its signatures, without verifying them. It fails if
// a signature has the wrong length.
func (r *Resumption) Core() (types.Resume, map[types.Address]types.Signature, error) {
	signatures := map[types.Address]types.Signature{}
	for _, s := range r.Signatures {
		if len(s.Signature) != len(types.Signature{}) {
			return types.Resume{}, nil, fmt.Errorf("signature of %s has %d bytes", s.Operator, len(s.Signature))
		}
		signatures[s.Operator] = types.Signature(s.Signature)
	}
	return types.Resume{Epoch: types.Epoch(r.Epoch), Height: types.Height(r.Height), Block: r.Block,
		TreeRoot: r.TreeRoot, Table: r.Table, NextTable: r.NextTable,
		L1: types.L1Ref(r.L1)}, signatures, nil
}

package calldata

import (
	"math/big"

	"github.com/ethereum/go-ethereum/common"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// Slot converts the position of a proposal or vote in consensus to its contract type.
func Slot(s types.Slot) bindings.Slot {
	return bindings.Slot{Epoch: uint64(s.Epoch), Era: uint64(s.Era), View: uint64(s.View), Lane: uint32(s.Lane)}
}

// Rank converts the (epoch, era, view) triple that orders quorum certificates to its contract type.
func Rank(r types.Rank) bindings.Rank {
	return bindings.Rank{Epoch: uint64(r.Epoch), Era: uint64(r.Era), View: uint64(r.View)}
}

// Words converts the fields that a block's hash covers to their contract type.
func Words(w *types.Words) bindings.BlockWords {
	h := &w.Header
	return bindings.BlockWords{
		Slot: Slot(w.Slot), Height: uint64(w.Height), Parent: w.Parent, Justify: Slot(w.Justify),
		Flags: h.Flags, Payload: h.Payload, PayloadSize: h.PayloadSize, DaCert: h.DACert, L1Number: h.L1.Number,
		L1Hash:      h.L1.Hash,
		TimestampMs: h.TimestampMs, TreeRoot: h.TreeRoot, Proposer: uint32(h.Proposer),
		FeeAccount: common.Address(h.FeeAccount), FeeGwei: h.FeeGwei,
		NextTable: h.NextTable, CoinSeed: h.CoinSeed, BeaconInput: h.BeaconInput, BeaconOutput: h.BeaconOutput,
		BeaconProof: h.BeaconProof,
	}
}

// G1 converts a signature or the G1 part of a public key, encoded as x followed by y, to its contract type.
func G1(b [64]byte) bindings.G1Point {
	return bindings.G1Point{X: new(big.Int).SetBytes(b[:32]), Y: new(big.Int).SetBytes(b[32:])}
}

// G2 converts a G2 point to its contract type. The encoding is the precompile's, with imaginary parts first.
func G2(b [128]byte) bindings.G2Point {
	word := func(i int) *big.Int { return new(big.Int).SetBytes(b[32*i : 32*i+32]) }
	return bindings.G2Point{X: [2]*big.Int{word(0), word(1)}, Y: [2]*big.Int{word(2), word(3)}}
}

// Key converts both parts of a public key to their contract type.
func Key(k *bls.PublicKey) bindings.PunishmentKey {
	return bindings.PunishmentKey{G1: G1(k.G1()), G2: G2(k.G2())}
}

// Table returns the preimage of a committee's stake table commitment.
func Table(c *committee.Committee) bindings.StakeTableTable {
	key := c.TotalKey()
	return bindings.StakeTableTable{Root: c.Root(), N: uint32(c.N()), Total: uint64(c.Total()), Key: G1(key.G1())}
}

// Row returns row i of a stake table, packed as it is hashed in its Merkle leaf.
func Row(i types.OperatorIndex, m *committee.Member) bindings.StakeTableRow {
	packed := committee.Leaf(i, m)
	return bindings.StakeTableRow{Member: [32]byte(packed[:32]), Key: G1([64]byte(packed[32:]))}
}

// ProposerRow returns the proof of a proposer's stake table entry for BuilderEscrow.settle. The table must be that of
// the block's epoch.
func ProposerRow(table *committee.Committee, proposer types.OperatorIndex) bindings.BuilderEscrowSeat {
	m := table.Member(proposer)
	return bindings.BuilderEscrowSeat{Table: Table(table), Row: Row(proposer, &m),
		Path: proof(table, []types.OperatorIndex{proposer})}
}

func nonSigners(table *committee.Committee,
	signers types.Bitmap) (rows []bindings.StakeTableRow, indexes []types.OperatorIndex) {
	rows = []bindings.StakeTableRow{}
	for i := range types.OperatorIndex(table.N()) {
		if signers.Has(i) {
			continue
		}
		m := table.Member(i)
		rows = append(rows, Row(i, &m))
		indexes = append(indexes, i)
	}
	return rows, indexes
}

func proof(table *committee.Committee, indexes []types.OperatorIndex) [][32]byte {
	if len(indexes) == 0 {
		return [][32]byte{}
	}
	return hashes(table.MultiProof(indexes))
}

func hashes(list []types.Hash) [][32]byte {
	out := make([][32]byte, len(list))
	for i, h := range list {
		out[i] = h
	}
	return out
}

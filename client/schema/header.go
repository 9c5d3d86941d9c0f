package schema

import (
	"encoding/json"

	"github.com/espresso-avs/espresso/core/types"
)

// HeaderVersion is the header version, in Espresso's {"Version": {major, minor}} form. This chain uses 1.0, and
// Espresso's own chain uses 0.x.
type HeaderVersion struct {
	Version struct {
		Major uint16 `json:"major"`
		Minor uint16 `json:"minor"`
	} `json:"Version"`
}

// Header contains all fields that the block hash covers.
type Header struct {
	Version HeaderVersion `json:"version"`
	Fields  Fields        `json:"fields"`
}

// Fields holds the header's fields. Those that Espresso's headers also have use the same JSON names.
type Fields struct {
	Height          uint64              `json:"height"`
	Timestamp       uint64              `json:"timestamp"` // unix seconds
	TimestampMillis uint64              `json:"timestamp_millis"`
	L1Finalized     L1Ref               `json:"l1_finalized"`
	Payload         PayloadHash         `json:"payload_commitment"`
	PayloadSize     uint64              `json:"payload_size"`
	TreeRoot        types.Hash          `json:"block_merkle_tree_root"`
	FeeInfo         FeeInfo             `json:"fee_info"`
	NextTable       types.Hash          `json:"next_stake_table_hash"`
	Slot            Slot                `json:"slot"`
	Parent          BlockHash           `json:"parent"`
	Justify         Slot                `json:"justify"`
	Flags           uint64              `json:"flags"`
	DACert          types.Hash          `json:"da_certificate"`
	Proposer        types.OperatorIndex `json:"proposer"`
	// CoinSeed commits to the next epoch's common coin, the shared randomness with which consensus picks a proposal
	// when it runs without a leader. At most one header per epoch sets it. In the genesis block, it is the seed itself.
	CoinSeed     types.Hash `json:"coin_seed"`
	BeaconInput  types.Hash `json:"beacon_input"`
	BeaconOutput types.Hash `json:"beacon_output"`
	BeaconProof  types.Hash `json:"beacon_proof"`
}

// L1Ref is an Ethereum block.
type L1Ref struct {
	Number uint64     `json:"number"`
	Hash   types.Hash `json:"hash"`
}

// FeeInfo is the fee that the block's builder pays, and the account that pays it.
type FeeInfo struct {
	Account    types.Address `json:"account"`
	AmountGwei uint64        `json:"amount_gwei"`
}

// Slot is the position of a proposal or vote in consensus. An era is a part of an epoch in which consensus runs either
// with or without a leader. Without one, all operators propose at once, each in its own lane.
type Slot struct {
	Epoch types.Epoch `json:"epoch"`
	Era   types.Era   `json:"era"`
	View  types.View  `json:"view"`
	Lane  types.Lane  `json:"lane"`
}

// NewHeader returns the JSON form of the fields that a block's hash covers.
func NewHeader(w *types.Words) Header {
	h := &w.Header
	out := Header{Fields: Fields{
		Height:          uint64(w.Height),
		Timestamp:       h.TimestampMs / 1000,
		TimestampMillis: h.TimestampMs,
		L1Finalized:     L1Ref(h.L1),
		Payload:         PayloadHash(h.Payload),
		PayloadSize:     h.PayloadSize,
		TreeRoot:        h.TreeRoot,
		FeeInfo:         FeeInfo{h.FeeAccount, h.FeeGwei},
		NextTable:       h.NextTable,
		Slot:            Slot(w.Slot),
		Parent:          BlockHash(w.Parent),
		Justify:         Slot(w.Justify),
		Flags:           h.Flags,
		DACert:          h.DACert,
		Proposer:        h.Proposer,
		CoinSeed:        h.CoinSeed,
		BeaconInput:     h.BeaconInput,
		BeaconOutput:    h.BeaconOutput,
		BeaconProof:     h.BeaconProof,
	}}
	out.Version.Version.Major = 1
	return out
}

// Words returns the hashed fields, whose Hash method gives the block hash. It ignores Timestamp, which is derived from
// TimestampMillis.
func (h *Header) Words() types.Words {
	f := &h.Fields
	return types.Words{
		Slot:    types.Slot(f.Slot),
		Height:  types.Height(f.Height),
		Parent:  types.Hash(f.Parent),
		Justify: types.Slot(f.Justify),
		Header: types.Header{
			Flags:        f.Flags,
			Payload:      types.Hash(f.Payload),
			PayloadSize:  f.PayloadSize,
			DACert:       f.DACert,
			L1:           types.L1Ref(f.L1Finalized),
			TimestampMs:  f.TimestampMillis,
			TreeRoot:     f.TreeRoot,
			Proposer:     f.Proposer,
			FeeAccount:   f.FeeInfo.Account,
			FeeGwei:      f.FeeInfo.AmountGwei,
			NextTable:    f.NextTable,
			CoinSeed:     f.CoinSeed,
			BeaconInput:  f.BeaconInput,
			BeaconOutput: f.BeaconOutput,
			BeaconProof:  f.BeaconProof,
		},
	}
}

// UnmarshalJSON decodes a header. It rejects versions other than 1.0, because their hash would be computed differently.
func (h *Header) UnmarshalJSON(b []byte) error {
	type plain Header // has no UnmarshalJSON method, which avoids recursion
	if err := json.Unmarshal(b, (*plain)(h)); err != nil {
		return err
	}
	if v := h.Version.Version; v.Major != 1 || v.Minor != 0 {
		return malformed("unsupported header version %d.%d, want 1.0", v.Major, v.Minor)
	}
	return nil
}

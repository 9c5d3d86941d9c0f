package espressoapi

import (
	"context"
	"encoding/binary"
	"math/big"
	"math/bits"
	"net/http"
	"strconv"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/tiramisu/savoiardi"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// header is an Espresso header of version 0.4, the oldest version with millisecond timestamps. Older Espresso clients
// read it as version 0.3.
type header struct {
	Version schema.HeaderVersion `json:"version"`
	Fields  fields               `json:"fields"`
}

type fields struct {
	ChainConfig       resolvable         `json:"chain_config"`
	Height            uint64             `json:"height"`
	Timestamp         uint64             `json:"timestamp"`
	TimestampMillis   uint64             `json:"timestamp_millis"`
	L1Head            uint64             `json:"l1_head"`
	L1Finalized       l1Block            `json:"l1_finalized"`
	Payload           schema.PayloadHash `json:"payload_commitment"`
	BuilderCommitment string             `json:"builder_commitment"`
	Table             nsTable            `json:"ns_table"`
	BlockTree         string             `json:"block_merkle_tree_root"`
	FeeTree           string             `json:"fee_merkle_tree_root"`
	FeeInfo           feeInfo            `json:"fee_info"`
	BuilderSignature  *struct{}          `json:"builder_signature"` // null
	RewardTree        string             `json:"reward_merkle_tree_root"`
	TotalReward       string             `json:"total_reward_distributed"`
	NextTable         *string            `json:"next_stake_table_hash"`
}

// resolvable holds the complete chain configuration. Espresso's format also allows a hash instead, which is not used
// here.
type resolvable struct {
	ChainConfig struct {
		Left chainConfig `json:"Left"`
	} `json:"chain_config"`
}

type chainConfig struct {
	ChainID      string         `json:"chain_id"`
	MaxBlockSize string         `json:"max_block_size"`
	BaseFee      string         `json:"base_fee"`
	FeeContract  *types.Address `json:"fee_contract"`
	FeeRecipient types.Address  `json:"fee_recipient"`
	StakeTable   *types.Address `json:"stake_table_contract"`
}

type l1Block struct {
	Number    uint64     `json:"number"`
	Timestamp string     `json:"timestamp"`
	Hash      types.Hash `json:"hash"`
}

type feeInfo struct {
	Account types.Address `json:"account"`
	Amount  string        `json:"amount"` // wei
}

// These are the depths of Espresso's account trees, which are empty on this chain.
const (
	feeTreeDepth    = 20
	rewardTreeDepth = 160
)

// headerOf returns a block's header in Espresso's format.
func (s *server) headerOf(b *types.Block) header {
	h := &b.Header
	out := header{Fields: fields{
		ChainConfig:       s.chainConfig(),
		Height:            uint64(b.Height),
		Timestamp:         h.TimestampMs / 1000,
		TimestampMillis:   h.TimestampMs,
		L1Head:            h.L1.Number,
		L1Finalized:       l1Block{h.L1.Number, "0x0", h.L1.Hash}, // the L1 timestamp is not in this chain's header
		Payload:           schema.PayloadHash(h.Payload),
		BuilderCommitment: schema.Tagged("BUILDER_COMMITMENT", make([]byte, len(types.Hash{}))),
		Table:             tableOf(b.Namespaces),
		BlockTree:         treeRoot(h.TreeRoot, depth(uint64(b.Height)), uint64(b.Height)),
		FeeTree:           treeRoot(types.Hash{}, feeTreeDepth, 0),
		FeeInfo:           feeInfo{h.FeeAccount, wei(h.FeeGwei)},
		RewardTree:        treeRoot(types.Hash{}, rewardTreeDepth, 0),
		TotalReward:       "0",
	}}
	out.Version.Version.Minor = 4
	if h.NextTable != (types.Hash{}) {
		next := schema.Tagged("STAKE_TABLE", h.NextTable[:])
		out.Fields.NextTable = &next
	}
	return out
}

func (s *server) chainConfig() (out resolvable) {
	status := s.node.Status()
	out.ChainConfig.Left = chainConfig{
		ChainID:      strconv.FormatUint(status.Domain.ChainID, 10),
		MaxBlockSize: strconv.FormatUint(status.Params.MaxPayload, 10),
		BaseFee:      "0",
	}
	return out
}

const tagTree = "MERKLE_COMM"

// treeRoot encodes the commitment to a Merkle tree, which consists of its root, its depth and its number of leaves.
func treeRoot(root types.Hash, depth, leaves uint64) string {
	value := binary.LittleEndian.AppendUint64(root[:], depth)
	return schema.Tagged(tagTree, binary.LittleEndian.AppendUint64(value, leaves))
}

// depth returns the depth of a types.Tree with this many leaves.
func depth(leaves uint64) uint64 { return uint64(bits.Len64(max(leaves, 1) - 1)) }

func wei(gwei uint64) string {
	amount := new(big.Int).SetUint64(gwei)
	return amount.Mul(amount, big.NewInt(1e9)).String()
}

// blockAt returns the decided block, with its namespace table, that the path names by {height}, {hash} or {payload}.
func (s *server) blockAt(r *http.Request) (*types.Block, error) {
	h, err := s.heightAt(r)
	if err != nil {
		return nil, err
	}
	return s.block(r.Context(), h)
}

func (s *server) heightAt(r *http.Request) (types.Height, error) {
	switch {
	case r.PathValue("hash") != "":
		hash, err := api.BlockHash(r)
		if err != nil {
			return 0, err
		}
		return s.node.HeightOf(r.Context(), hash)
	case r.PathValue("payload") != "":
		hash, err := api.PayloadHash(r, "payload")
		if err != nil || hash == savoiardi.EmptyCommitment {
			return 0, err // the first block with the empty payload is the genesis block, at height 0
		}
		return api.FinderOf(s.node).HeightOfPayload(r.Context(), hash)
	default:
		h, err := api.Number(r, "height")
		return types.Height(h), err
	}
}

func (s *server) headerResponse(_ context.Context, b *types.Block) (header, error) {
	return s.headerOf(b), nil
}

// blockProof returns the Merkle path from a block to the block_merkle_tree_root of a later block.
func (s *server) blockProof(r *http.Request) (any, error) {
	root, err := s.treeAt(r)
	if err != nil {
		return nil, err
	}
	h, err := s.heightAt(r)
	if err != nil {
		return nil, err
	}
	b, err := api.Decided(r.Context(), s.node, h)
	if err != nil {
		return nil, err
	}
	if root <= b.Height {
		return nil, api.BadRequest("Put the height of a later block first, for example the latest one.",
			"the block tree at height %d does not contain height %d", root, b.Height)
	}
	path, err := s.node.Path(r.Context(), b.Height, root)
	if err != nil {
		return nil, err
	}
	return struct {
		Position string       `json:"pos"`
		Proof    []types.Hash `json:"proof"`
	}{strconv.FormatUint(uint64(b.Height), 10), append([]types.Hash{}, path...)}, nil
}

// treeAt returns the height of the block whose Merkle tree of earlier blocks the request refers to. That is either the
// path parameter {root}, or the number of leaves that is encoded in the parameter {commit}.
func (s *server) treeAt(r *http.Request) (types.Height, error) {
	text := r.PathValue("commit")
	if text == "" {
		root, err := api.Number(r, "root")
		return types.Height(root), err
	}
	tag, value, err := schema.ParseTagged(text)
	if err != nil || tag != tagTree || len(value) != len(types.Hash{})+16 {
		return 0, api.BadRequest("Use the block_merkle_tree_root of a header.", "the commitment is not %s~…", tagTree)
	}
	h := types.Height(binary.LittleEndian.Uint64(value[len(value)-8:]))
	b, err := api.Decided(r.Context(), s.node, h)
	if err == nil && s.headerOf(b).Fields.BlockTree != text {
		err = api.ErrNotFound
	}
	return h, err
}

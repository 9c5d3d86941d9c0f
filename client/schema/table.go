package schema

import (
	"encoding/json"

	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/keycache"
)

// StakeTable lists an epoch's operators in index order, and the domain of their signatures. It is the only input that a
// verifier has to trust. The L1 light client stores Commitment for the epoch, so anyone can check the table against L1.
type StakeTable struct {
	ChainID uint64        `json:"chain_id"`
	AVS     types.Address `json:"avs"`
	Epoch   types.Epoch   `json:"epoch"`
	// blocks per epoch, needed to find the blocks that fix later stake tables
	Blocks     uint64       `json:"epoch_blocks"`
	Seed       types.Hash   `json:"seed"`
	Root       types.Hash   `json:"root"`
	Commitment types.Hash   `json:"commitment"`
	Total      types.Weight `json:"total"`
	Quorum     types.Weight `json:"quorum"`
	Members    []Member     `json:"stake_table"`
}

// Member is one operator of a stake table.
type Member struct {
	Operator types.Address `json:"operator"`
	Stake    types.Weight  `json:"stake_gwei"`
	G1       Hex           `json:"key_g1"` // x, y: 64 bytes
	G2       Hex           `json:"key_g2"` // as the EVM precompile takes it: 128 bytes
}

// NewStakeTable returns the JSON form of a committee.
func NewStakeTable(d types.Domain, p types.Params, c *committee.Committee) StakeTable {
	out := StakeTable{
		ChainID: d.ChainID, AVS: d.AVS, Epoch: c.Epoch(), Blocks: p.EpochBlocks, Seed: c.Seed(), Root: c.Root(),
		Commitment: c.Commitment(),
		Total:      c.Total(), Quorum: c.Quorum(), Members: []Member{},
	}
	for _, m := range c.Members() {
		g1, g2 := m.Key.G1(), m.Key.G2()
		out.Members = append(out.Members, Member{m.Operator, m.Weight, g1[:], g2[:]})
	}
	return out
}

// Domain returns the signature domain of the table's operators.
func (t *StakeTable) Domain() types.Domain { return types.Domain{ChainID: t.ChainID, AVS: t.AVS} }

// Committee builds the committee from t.Members. It returns an error that wraps ErrForm if a key is invalid, or if the
// root, commitment, total or quorum does not match the members. Each key is only validated once per process.
func (t *StakeTable) Committee() (*committee.Committee, error) {
	keys := make([]keycache.Points, len(t.Members))
	for i, m := range t.Members {
		copy(keys[i].G1[:], m.G1)
		copy(keys[i].G2[:], m.G2)
	}
	keycache.Prepare(keys)
	return t.CommitteeWith(keycache.Parse)
}

// CommitteeWith is like Committee, but validates the keys with parse, which can be a cached bls.ParsePublicKey.
func (t *StakeTable) CommitteeWith(parse func([64]byte, [128]byte) (*bls.PublicKey, error)) (*committee.Committee,
	error) {
	var members []committee.Member
	for i, m := range t.Members {
		if len(m.G1) != 64 || len(m.G2) != 128 {
			return nil, malformed("operator %d: keys have %d and %d bytes, want 64 and 128", i, len(m.G1), len(m.G2))
		}
		key, err := parse([64]byte(m.G1), [128]byte(m.G2))
		if err != nil {
			return nil, malformed("operator %d: %v", i, err)
		}
		members = append(members, committee.Member{Operator: m.Operator, Key: key, Weight: m.Stake})
	}
	c, err := committee.New(t.Epoch, t.Seed, members)
	if err != nil {
		return nil, malformed("%v", err)
	}
	if c.Root() != t.Root || c.Commitment() != t.Commitment || c.Total() != t.Total || c.Quorum() != t.Quorum {
		return nil, malformed("root, commitment, total or quorum does not match the table's entries")
	}
	return c, nil
}

// ParseStakeTable parses a stake table from JSON, and checks it with StakeTable.Committee.
func ParseStakeTable(b []byte) (*StakeTable, *committee.Committee, error) {
	var t StakeTable
	if err := json.Unmarshal(b, &t); err != nil {
		return nil, nil, malformed("%v", err)
	}
	c, err := t.Committee()
	if err != nil {
		return nil, nil, err
	}
	return &t, c, nil
}

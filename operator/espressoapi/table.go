package espressoapi

import (
	"context"
	"fmt"
	"net/http"
	"slices"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/api"
)

// peer is an entry of Espresso's stake table.
type peer struct {
	Entry struct {
		Key   string `json:"stake_key"`
		Stake string `json:"stake_amount"`
	} `json:"stake_table_entry"`
	StateKey string `json:"state_ver_key"`
}

// epochTable is the current stake table.
type epochTable struct {
	Epoch types.Epoch `json:"epoch"`
	Table []peer      `json:"stake_table"`
}

// noStateKey is the identity point. It is a placeholder for Espresso's Schnorr state key, which operators on this chain
// do not have.
var noStateKey = schema.Tagged("SCHNORR_VER_KEY", append([]byte{1}, make([]byte, 31)...))

func (s *server) tableOf(ctx context.Context, e types.Epoch) ([]peer, error) {
	committee, err := s.node.Committee(ctx, e)
	if err != nil {
		return nil, err
	}
	out := []peer{}
	for i := range committee.N() {
		member := committee.Member(types.OperatorIndex(i))
		p := peer{StateKey: noStateKey}
		p.Entry.Key = schema.Tagged("BLS_VER_KEY", compress(member.Key))
		p.Entry.Stake = fmt.Sprintf("0x%x", member.Weight)
		out = append(out, p)
	}
	return out, nil
}

// compress encodes a BN254 G2 key as arkworks does. The x coordinate is little-endian, and its top bit is set if y is
// the larger root.
func compress(key *bls.PublicKey) []byte {
	const coordinate = 32
	point, larger := key.G2(), key.Point()
	x := slices.Clone(point[:2*coordinate]) // imaginary, then real part, big-endian
	slices.Reverse(x)
	if larger.Y.LexicographicallyLargest() {
		x[len(x)-1] |= 1 << 7
	}
	return x
}

func (s *server) table(r *http.Request) (any, error) {
	epoch, err := api.Number(r, "epoch")
	if err != nil {
		return nil, err
	}
	return s.tableOf(r.Context(), types.Epoch(epoch))
}

func (s *server) currentTable(r *http.Request) (any, error) {
	epoch := s.node.Status().Rank.Epoch
	table, err := s.tableOf(r.Context(), epoch)
	return epochTable{epoch, table}, err
}

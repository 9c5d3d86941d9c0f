package epochs

import (
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/keycache"
)

// tableRows is a stake table as it is stored and sent to peers. It holds the members in table order, and their sockets
// at the time when the table was read. The commitment in a certified header covers the members, but not the sockets.
type tableRows struct {
	members []committee.Member
	sockets []string
}

const (
	tableVersion  = 1
	maxTableBytes = 8 << 20
	maxSocket     = 256
	tableRowBytes = 20 + 8 + 64 + 128 + 4
)

var errTable = errors.New("invalid stake table")

func (r *tableRows) encode() []byte {
	w := types.Writer{}
	w.U8(tableVersion)
	w.U32(uint32(len(r.members)))
	for i, m := range r.members {
		g1, g2 := m.Key.G1(), m.Key.G2()
		w.Raw(m.Operator[:])
		w.U64(uint64(m.Weight))
		w.Raw(g1[:])
		w.Raw(g2[:])
		socket := ""
		if i < len(r.sockets) && len(r.sockets[i]) <= maxSocket {
			socket = r.sockets[i]
		}
		w.Var([]byte(socket))
	}
	return w.Bytes()
}

// decodeTableRows decodes a stake table, and validates every public key.
func decodeTableRows(b []byte) (*tableRows, error) {
	if len(b) > maxTableBytes {
		return nil, fmt.Errorf("%w: %d bytes", errTable, len(b))
	}
	rd := types.NewReader(b)
	if v := rd.U8(); v != tableVersion {
		rd.Fail("table version %d", v)
	}
	r := &tableRows{}
	var keys []keycache.Points
	for range rd.Count(types.MaxOperators, tableRowBytes) {
		var m committee.Member
		var key keycache.Points
		rd.Raw(m.Operator[:])
		m.Weight = types.Weight(rd.U64())
		rd.Raw(key.G1[:])
		rd.Raw(key.G2[:])
		keys = append(keys, key)
		r.members, r.sockets = append(r.members, m), append(r.sockets, string(rd.Var(maxSocket)))
	}
	if err := rd.Finish(); err != nil {
		return nil, fmt.Errorf("%w: %w", errTable, err)
	}
	keycache.Prepare(keys)
	for i, points := range keys {
		key, err := keycache.Parse(points.G1, points.G2)
		if err != nil {
			return nil, fmt.Errorf("%w: key of operator %s: %w", errTable, r.members[i].Operator, err)
		}
		r.members[i].Key = key
	}
	return r, nil
}

package registry

import (
	"fmt"

	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// SavedStart is a Start in a form that can be stored as JSON. Unlike a Record, it can be loaded without Ethereum, so it
// must come from storage that the service trusts.
type SavedStart struct {
	Record   Record
	Domain   types.Domain
	Params   types.Params
	Window   uint64
	Genesis  types.GenesisParams
	Protocol types.Protocol
	Sockets  []string
	ReadAt   types.L1Ref // The L1 block at which the genesis stake table was read.
	Expires  uint64      // The last L1 block at which that table is valid.
}

// Saved returns the stored form of a genesis that LoadStart has verified.
func (s *Start) Saved() *SavedStart {
	return &SavedStart{Record: *s.record, Domain: s.Domain, Params: s.Params, Window: s.Window, Genesis: s.Genesis,
		Protocol: s.Protocol, Sockets: s.Sockets, ReadAt: s.first.ReadAt(), Expires: s.first.Expires()}
}

// Start rebuilds the genesis. It returns an error if the stake table is not the one in the genesis block.
func (s *SavedStart) Start() (*Start, error) {
	table, err := s.Record.Committee()
	if err != nil {
		return nil, err
	}
	if table.Commitment() != s.Genesis.Table {
		return nil, fmt.Errorf("the saved stake table is %s, but the genesis has %s", table.Commitment(),
			s.Genesis.Table)
	}
	block := types.Genesis(s.Genesis)
	terms := committee.Terms{ReadAt: s.ReadAt, Expires: s.Expires, CoinSeed: block.Header.CoinSeed,
		Protocol: s.Protocol}
	return &Start{Domain: s.Domain, Params: s.Params, Window: s.Window, Genesis: s.Genesis, Protocol: s.Protocol,
		Block: block, Table: table.Members(), Sockets: s.Sockets, record: &s.Record,
		first: table.WithEpoch(0, s.Genesis.Seed).WithTerms(terms)}, nil
}

package slasher

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math/big"
	"slices"

	"github.com/Layr-Labs/eigenlayer-contracts/pkg/bindings/KeyRegistrar"
	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/accounts/abi/bind"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/avs/registry"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/bls"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/eth/ethlogs"
)

// No node has the stake table of an epoch root that was certified but not decided. The contract only escalates a case
// in such a table after its rows have appeared in events, so the slasher can rebuild the table from Ethereum alone.

// searchedBlocks is the number of L1 blocks in each step of a search for events.
const searchedBlocks = 50_000

// publishedTable rebuilds a stake table from the events of its audit, or from those of the light client's snapshot,
// which needs no audit. It takes the members' keys from similar tables where it can.
func (s *Slasher) publishedTable(ctx context.Context, commitment types.Hash, epoch types.Epoch, state *forkState,
	similar []*namedTable) (*committee.Committee, error) {
	if table, ok := s.tables.fetched.get(commitment); ok {
		return table.WithEpoch(epoch, types.Hash{}), nil
	}
	var members []committee.Member
	var err error
	switch {
	case state.segments > 0:
		members, err = s.auditedMembers(ctx, state, commitment, similar)
	case state.trusted || state.escalated: // Another snapshot may have replaced the table since the escalation.
		members, err = s.snapshotMembers(ctx, commitment)
	default:
		err = errors.New("the table has not passed its audit")
	}
	if err != nil {
		return nil, err
	}
	table, err := committee.New(epoch, types.Hash{}, members)
	if err != nil {
		return nil, err
	}
	if table.Commitment() != commitment {
		return nil, errors.New("the events do not add up to the table, so the provider may lack some")
	}
	s.tables.fetched.put(commitment, table)
	return table, nil
}

// auditedMembers returns the members of a table that has passed its audit.
func (s *Slasher) auditedMembers(ctx context.Context, state *forkState, table types.Hash,
	similar []*namedTable) ([]committee.Member, error) {
	rows, err := s.auditedRows(ctx, state, table)
	if err != nil {
		return nil, fmt.Errorf("read the rows of the audit: %w", err)
	}
	keys := map[[64]byte]*bls.PublicKey{}
	for _, c := range similar {
		for _, m := range c.Members() {
			keys[m.Key.G1()] = m.Key
		}
	}
	members := make([]committee.Member, len(rows))
	for i, row := range rows {
		m, g1 := &members[i], [64]byte(encodeWords(row.Key.X, row.Key.Y))
		m.Operator, m.Weight = types.Address(row.Member[4:24]), types.Weight(binary.BigEndian.Uint64(row.Member[24:]))
		if m.Key = keys[g1]; m.Key != nil {
			continue
		}
		if m.Key, err = s.completeKey(ctx, common.Address(m.Operator), g1); err != nil {
			return nil, fmt.Errorf("find the key of operator %s: %w", m.Operator, err)
		}
	}
	return members, nil
}

// auditedRows returns all rows of a table that has passed its audit. Its segments were audited in any order.
func (s *Slasher) auditedRows(ctx context.Context, state *forkState,
	table types.Hash) ([]bindings.StakeTableRow, error) {
	events, err := bindings.NewTableAuditorFilterer(state.auditor, nil)
	if err != nil {
		return nil, err
	}
	segments := make([][]bindings.StakeTableRow, state.segments)
	q := eventQuery{state.auditor, bindings.TableAuditorMetaData, "SegmentAudited", []common.Hash{common.Hash(table)}}
	err = s.searchEvents(ctx, q, func(l gethtypes.Log) bool {
		if e, err := events.ParseSegmentAudited(l); err == nil && len(e.Rows) > 0 {
			if i := int(binary.BigEndian.Uint32(e.Rows[0].Member[:]) / calldata.SegmentRows); i < len(segments) {
				segments[i] = e.Rows
			}
		}
		return !slices.ContainsFunc(segments, func(rows []bindings.StakeTableRow) bool { return rows == nil })
	})
	return slices.Concat(segments...), err
}

// completeKey returns an operator's key, given the part of it that is in a row. EigenLayer keeps the key while the
// operator is slashable. After that, it is only in the event of the operator's registration.
func (s *Slasher) completeKey(ctx context.Context, operator common.Address, g1 [64]byte) (*bls.PublicKey, error) {
	g2, err := s.registeredG2(ctx, operator)
	if err != nil {
		return nil, err
	}
	key, err := bls.ParsePublicKey(g1, [128]byte(encodeWords(g2.X[0], g2.X[1], g2.Y[0], g2.Y[1])))
	if err == nil {
		return key, nil
	}
	avs := common.Address(s.d.Domain.AVS)
	events, err := bindings.NewEspressoAVSFilterer(avs, nil)
	if err != nil {
		return nil, err
	}
	q := eventQuery{avs, bindings.EspressoAVSMetaData, "OperatorJoined", []common.Hash{common.BytesToHash(operator[:])}}
	err = s.searchEvents(ctx, q, func(l gethtypes.Log) bool {
		e, err := events.ParseOperatorJoined(l)
		if err == nil {
			key, err = bls.ParsePublicKey(g1, [128]byte(encodeWords(e.G2.X[0], e.G2.X[1], e.G2.Y[0], e.G2.Y[1])))
		}
		return err == nil
	})
	return key, err
}

// registeredG2 returns the G2 key that an operator has in EigenLayer for the AVS, which is zero if it has none.
func (s *Slasher) registeredG2(ctx context.Context, operator common.Address) (g2 KeyRegistrar.BN254G2Point, err error) {
	ctx, cancel := context.WithTimeout(ctx, s.set.Timeout)
	defer cancel()
	opts := &bind.CallOpts{Context: ctx}
	address, err := s.tables.avs.KEYREGISTRAR(opts)
	if err != nil {
		return g2, err
	}
	registrar, err := KeyRegistrar.NewKeyRegistrarCaller(address, s.d.L1)
	if err != nil {
		return g2, err
	}
	key, err := registrar.GetBN254Key(opts, KeyRegistrar.OperatorSet{Avs: common.Address(s.d.Domain.AVS)}, operator)
	return key.G2Point, err
}

// snapshotMembers returns the members of the light client's latest snapshot with the given commitment.
func (s *Slasher) snapshotMembers(ctx context.Context, table types.Hash) ([]committee.Member, error) {
	light := s.d.Contracts.LightClient
	events, err := bindings.NewLightClientFilterer(light, nil)
	if err != nil {
		return nil, err
	}
	var sealed *bindings.LightClientSnapshotSealed
	q := eventQuery{light, bindings.LightClientMetaData, "SnapshotSealed", nil}
	err = s.searchEvents(ctx, q, func(l gethtypes.Log) bool {
		e, err := events.ParseSnapshotSealed(l)
		sealed = e
		return err == nil && types.Keccak(l.Data) == table // The data is the preimage of the commitment.
	})
	if err != nil {
		return nil, fmt.Errorf("find the snapshot: %w", err)
	}
	var rows []*bindings.LightClientMemberRead
	q.event, q.first = "MemberRead", []common.Hash{common.BigToHash(sealed.SnapshotId)}
	err = s.searchEvents(ctx, q, func(l gethtypes.Log) bool {
		if row, err := events.ParseMemberRead(l); err == nil {
			rows = append(rows, row)
		}
		return len(rows) == int(sealed.Table.N)
	})
	if err != nil {
		return nil, fmt.Errorf("read the rows of the snapshot: %w", err)
	}
	slices.Reverse(rows)
	return registry.Snapshot(rows, sealed.SnapshotId)
}

// eventQuery selects the events of one kind that a contract has emitted.
type eventQuery struct {
	address  common.Address
	contract *bind.MetaData
	event    string
	first    []common.Hash // The accepted values of the first indexed field, or nil for all.
}

// searchEvents passes events to done, newest first, until it returns true. If it never does, the result is an error.
func (s *Slasher) searchEvents(ctx context.Context, q eventQuery, done func(gethtypes.Log) bool) error {
	contract, err := q.contract.GetAbi()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, 100*s.set.Timeout)
	defer cancel()
	head, err := s.d.L1.HeaderByNumber(ctx, nil)
	if err != nil {
		return fmt.Errorf("read the newest L1 block: %w", err)
	}
	read := func(from, to uint64) ([]gethtypes.Log, error) {
		return ethlogs.Filter(ctx, s.d.L1, ethereum.FilterQuery{
			FromBlock: new(big.Int).SetUint64(from), ToBlock: new(big.Int).SetUint64(to),
			Addresses: []common.Address{q.address}, Topics: [][]common.Hash{{contract.Events[q.event].ID}, q.first},
		})
	}
	oldest := max(1, s.d.Contracts.Since)
	for to := head.Number.Uint64(); to >= oldest; {
		from := max(oldest, to-min(to, searchedBlocks))
		logs, _, err := ethlogs.Newest(ctx, from, to, read)
		for _, l := range slices.Backward(logs) {
			if done(l) {
				return nil
			}
		}
		if err != nil {
			return err
		}
		to = from - 1
	}
	return fmt.Errorf("some %s events are missing", q.event)
}

// encodeWords concatenates numbers as 32-byte words.
func encodeWords(words ...*big.Int) (encoded []byte) {
	for _, word := range words {
		encoded = append(encoded, common.BigToHash(word).Bytes()...)
	}
	return encoded
}

package slasher

import (
	"context"
	"encoding/binary"
	"math/big"
	"testing"
	"time"

	"github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	gethtypes "github.com/ethereum/go-ethereum/core/types"

	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/contracts/calldata"
	"github.com/espresso-avs/espresso/core/types"
)

// auditLogs is a long chain with the events of one audit.
type auditLogs struct {
	L1
	logs   []gethtypes.Log
	oldest uint64 // The first block of the latest query.
}

func (a *auditLogs) HeaderByNumber(context.Context, *big.Int) (*gethtypes.Header, error) {
	return &gethtypes.Header{Number: big.NewInt(5 * searchedBlocks)}, nil
}

func (a *auditLogs) FilterLogs(_ context.Context, q ethereum.FilterQuery) (logs []gethtypes.Log, err error) {
	a.oldest = q.FromBlock.Uint64()
	for _, l := range a.logs {
		if l.BlockNumber >= a.oldest && l.BlockNumber <= q.ToBlock.Uint64() {
			logs = append(logs, l)
		}
	}
	return logs, nil
}

func TestAuditedRowsJoinsSegmentsInAnyOrder(t *testing.T) {
	contract, err := bindings.TableAuditorMetaData.GetAbi()
	if err != nil {
		t.Fatal(err)
	}
	rows := make([]bindings.StakeTableRow, 2*calldata.SegmentRows+5)
	for i := range rows {
		rows[i].Key = calldata.G1([64]byte{})
		binary.BigEndian.PutUint32(rows[i].Member[:], uint32(i))
	}
	l1, event := &auditLogs{}, contract.Events["SegmentAudited"]
	for i, segment := range []int{2, 0, 1} {
		first := segment * calldata.SegmentRows
		data, err := event.Inputs.NonIndexed().Pack(rows[first:min(first+calldata.SegmentRows, len(rows))])
		if err != nil {
			t.Fatal(err)
		}
		l1.logs = append(l1.logs, gethtypes.Log{Topics: []common.Hash{event.ID, {}}, Data: data,
			BlockNumber: uint64(2+i) * searchedBlocks})
	}
	s := &Slasher{set: Settings{Timeout: time.Minute}, d: Deps{L1: l1}}
	got, err := s.auditedRows(t.Context(), &forkState{segments: 3}, types.Hash{})
	if err != nil || len(got) != len(rows) || l1.oldest < searchedBlocks {
		t.Fatalf("%d of %d rows, after a search back to block %d: %v", len(got), len(rows), l1.oldest, err)
	}
	for i := range rows {
		if got[i].Member != rows[i].Member {
			t.Fatalf("row %d is %x", i, got[i].Member)
		}
	}
	l1.logs = l1.logs[1:]
	if _, err := s.auditedRows(t.Context(), &forkState{segments: 3}, types.Hash{}); err == nil {
		t.Error("the last segment is missing, but there is no error")
	}
}

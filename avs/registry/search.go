package registry

import (
	"context"
	"errors"
	"fmt"
	"math/big"
	"slices"

	geth "github.com/ethereum/go-ethereum"
	"github.com/ethereum/go-ethereum/common"
	"github.com/ethereum/go-ethereum/common/hexutil"
	gethtypes "github.com/ethereum/go-ethereum/core/types"
	"github.com/ethereum/go-ethereum/ethclient"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/contracts/bindings"
	"github.com/espresso-avs/espresso/core/committee"
	"github.com/espresso-avs/espresso/core/types"
)

// ErrForgotten means that the logs of the light client's start are not available from any RPC endpoint or record file.
var ErrForgotten = errors.New("no RPC endpoint has the logs of the light client's start")

// searchLogs rebuilds the genesis from the logs of the light client's start. Nodes prune logs, some after only a day
// and without returning an error. It therefore tries each endpoint until one returns logs that can be verified.
func (c *startContext) searchLogs(ctx context.Context) (start *Start, err error) {
	err = c.chain.Each(ctx, func(ctx context.Context, client *ethclient.Client) error {
		record, err := c.recordOf(ctx, client)
		if err == nil {
			start, err = c.confirm(ctx, record)
		}
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("%w, blocks %d to %d: %w", ErrForgotten, c.from, c.to, err)
	}
	return start, nil
}

// recordOf builds the genesis stake table and the proof of the light client's start from one endpoint's logs and
// receipts. The result is not verified yet.
func (c *startContext) recordOf(ctx context.Context, client *ethclient.Client) (*Record, error) {
	started, read, err := c.events(ctx, client)
	if err != nil {
		return nil, err
	}
	members, err := Snapshot(read, started.SnapshotId)
	if err != nil {
		return nil, err
	}
	table, err := committee.New(0, types.Hash(started.Seed), members)
	if err != nil {
		return nil, fmt.Errorf("the snapshot is not a valid committee: %w", err)
	}
	header, err := c.chain.Header(ctx, types.Hash(started.Raw.BlockHash))
	if err != nil {
		return nil, err
	}
	var all gethtypes.Receipts
	at := hexutil.Uint64(started.Raw.BlockNumber)
	if err := client.Client().CallContext(ctx, &all, "eth_getBlockReceipts", at); err != nil {
		return nil, fmt.Errorf("read the receipts of block %d: %w", started.Raw.BlockNumber, err)
	}
	receipt, err := proveReceipt(header, all, uint64(started.Raw.TxIndex))
	if err != nil {
		return nil, err
	}
	rows := schema.NewStakeTable(c.d.Domain(), c.params, table)
	return &Record{Version: recordVersion, StakeTable: rows, Started: *receipt}, nil
}

// events returns the light client's Started event, and the MemberRead events of all stake snapshots in the same range
// of blocks.
func (c *startContext) events(ctx context.Context, client *ethclient.Client) (
	started *bindings.LightClientStarted, rows []*bindings.LightClientMemberRead, err error,
) {
	var ids []common.Hash
	for _, name := range []string{"Started", "MemberRead"} {
		id, err := eventID(bindings.LightClientMetaData, name)
		if err != nil {
			return nil, nil, err
		}
		ids = append(ids, id)
	}
	found, err := client.FilterLogs(ctx, geth.FilterQuery{
		Addresses: []common.Address{c.d.LightClient}, Topics: [][]common.Hash{ids},
		FromBlock: new(big.Int).SetUint64(c.from), ToBlock: new(big.Int).SetUint64(c.to),
	})
	if err != nil {
		return nil, nil, err
	}
	decode, err := bindings.NewLightClientFilterer(c.d.LightClient, nil) // It only decodes logs, so it needs no client.
	if err != nil {
		return nil, nil, err
	}
	for _, l := range found {
		if len(l.Topics) > 0 && l.Topics[0] == ids[0] {
			started, err = decode.ParseStarted(l)
		} else {
			var row *bindings.LightClientMemberRead
			row, err = decode.ParseMemberRead(l)
			rows = append(rows, row)
		}
		if err != nil {
			return nil, nil, fmt.Errorf("decode a log of block %d: %w", l.BlockNumber, err)
		}
	}
	if started == nil {
		return nil, nil, fmt.Errorf("the endpoint returned %d logs, but no Started event", len(found))
	}
	return started, rows, nil
}

// startedEvent verifies the record's receipt proof, and returns the Started event in that receipt.
func (r *Record) startedEvent(header *gethtypes.Header, light common.Address) (*bindings.LightClientStarted, error) {
	logs, err := r.Started.logs(header, light)
	if err != nil {
		return nil, err
	}
	id, err := eventID(bindings.LightClientMetaData, "Started")
	if err != nil {
		return nil, err
	}
	i := slices.IndexFunc(logs, func(l gethtypes.Log) bool { return len(l.Topics) > 0 && l.Topics[0] == id })
	if i < 0 {
		return nil, fmt.Errorf("the transaction in block %v has no Started event", header.Number)
	}
	decode, err := bindings.NewLightClientFilterer(light, nil) // It only decodes logs, so it needs no client.
	if err != nil {
		return nil, err
	}
	return decode.ParseStarted(logs[i])
}

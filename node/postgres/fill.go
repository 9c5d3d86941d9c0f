package postgres

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/jackc/pgx/v5"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node/archive"
)

// The table inventory is not part of a migration, because earlier releases can ignore it and must still accept the
// database. A node rebuilds its content from the other tables if it is missing.
const createInventory = `create table if not exists inventory
	(one boolean primary key default true check (one), record bytea not null)`

// Inventory returns the record that was last passed to PutInventory, or nil.
func (a *Archive) Inventory(ctx context.Context) (record []byte, err error) {
	err = a.readRow(ctx, "select record from inventory", nil, &record)
	if sqlState(err) == undefinedTable || errors.Is(err, pgx.ErrNoRows) {
		return nil, nil
	}
	return record, translateError("read the inventory", err)
}

// PutInventory stores the node's record of which data the archive lacks.
func (a *Archive) PutInventory(ctx context.Context, record []byte) error {
	put := func(ctx context.Context, tx pgx.Tx) error {
		_, err := tx.Exec(ctx, `insert into inventory (record) values ($1)
			on conflict (one) do update set record = excluded.record`, record)
		return err
	}
	err := a.write(ctx, writeTimeout, put)
	if sqlState(err) == undefinedTable {
		err = a.write(ctx, writeTimeout, func(ctx context.Context, tx pgx.Tx) error {
			if _, err := tx.Exec(ctx, "select pg_advisory_xact_lock($1)", int64(migrationLock)); err != nil {
				return err
			}
			if _, err := tx.Exec(ctx, createInventory); err != nil {
				return err
			}
			return put(ctx, tx)
		})
	}
	return translateError("store the inventory", err)
}

// StoredParts reports whether a block's whole payload is stored. It also returns the namespaces that are stored
// separately, in ascending order. It ignores a proof of bad encoding, which may have been stored for another block.
func (a *Archive) StoredParts(ctx context.Context, b *types.Block) (whole bool, namespaces []types.NamespaceID,
	err error) {
	var ids []int64
	err = a.readRow(ctx, `select exists (select from payloads where height = $1),
		array(select namespace from parts where height = $1)`, []any{int64(b.Height)}, &whole, &ids)
	for _, id := range ids {
		namespaces = append(namespaces, types.NamespaceID(id))
	}
	slices.Sort(namespaces)
	return whole, namespaces, translateError(fmt.Sprintf("payload at height %d", b.Height), err)
}

// Fill replaces the data and the namespace tables of stored blocks. The totals of the tip do not change.
func (a *Archive) Fill(ctx context.Context, entries []archive.Entry) error {
	return translateError("fill a gap", a.write(ctx, writeTimeout, func(ctx context.Context, tx pgx.Tx) error {
		if _, err := readTip(ctx, tx, " for update"); err != nil { // Only one node writes at a time.
			return err
		}
		var add rows
		var replace pgx.Batch
		for i := range entries {
			height := int64(entries[i].Block.Height)
			replace.Queue("update blocks set body = $2 where height = $1", height, types.EncodeBlock(entries[i].Block))
			for _, table := range []string{"transactions", "parts", "payloads"} {
				replace.Queue("delete from "+table+" where height = $1", height)
			}
			if err := add.data(&entries[i]); err != nil {
				return err
			}
		}
		if err := tx.SendBatch(ctx, &replace).Close(); err != nil {
			return err
		}
		return add.write(ctx, tx)
	}))
}

package postgres

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node/archive"
)

// senderBytes is the number of leading bytes of a transaction that are indexed.
const senderBytes = 32

// rows collects the rows that one Append inserts, by table.
type rows struct {
	blocks, tree, payloads, parts, transactions [][]any
	certificates                                pgx.Batch
}

// Append implements archive.Archive. It locks the tip's row first, so that only one node writes at a time.
func (a *Archive) Append(ctx context.Context, entries []archive.Entry, final *types.Checkpoint) error {
	if len(entries) == 0 {
		return nil
	}
	first := entries[0].Block.Height
	err := a.write(ctx, writeTimeout, func(ctx context.Context, tx pgx.Tx) error {
		tip, err := readTip(ctx, tx, " for update")
		if err != nil && !errors.Is(err, pgx.ErrNoRows) {
			return err
		}
		if tip != nil && tip.Height+1 != first {
			return fmt.Errorf("height %d after %d: %w", first, tip.Height, archive.ErrMoved)
		}
		var add rows
		return add.extend(ctx, tx, tip, tip == nil, entries, final)
	})
	return translateError(fmt.Sprintf("write blocks starting at height %d", first), err)
}

// extend writes the entries that follow tip, and the new tip. If the database is expected to be empty, but another node
// has written to it meanwhile, the tip's row violates its primary key.
func (r *rows) extend(ctx context.Context, tx pgx.Tx, tip *archive.Tip, empty bool, entries []archive.Entry,
	final *types.Checkpoint) error {
	next, err := archive.Follow(tip, entries, final, r.entry)
	if err != nil {
		return err
	}
	if err := r.write(ctx, tx); err != nil {
		return err
	}
	statement := "update tip set (height, hash, tree, transactions, bytes, final) = ($1, $2, $3, $4, $5, $6)"
	if empty {
		statement = "insert into tip (height, hash, tree, transactions, bytes, final) values ($1, $2, $3, $4, $5, $6)"
	}
	_, err = tx.Exec(ctx, statement, int64(next.Height), next.Hash[:], types.EncodeTree(next.Tree),
		int64(next.Transactions), int64(next.Bytes), types.EncodeCheckpoint(final))
	return err
}

// entry adds the rows for one block.
func (r *rows) entry(e *archive.Entry, before types.Tree, tip *archive.Tip) error {
	b := e.Block
	height, at := int64(b.Height), time.UnixMilli(int64(b.Header.TimestampMs))
	hash := tip.Hash
	r.blocks = append(r.blocks, []any{height, hash[:], at, int64(b.Slot.Epoch), int64(b.Header.L1.Number),
		int64(b.Header.PayloadSize), types.EncodeBlock(b)})
	for level, node := range before.Completes(hash) {
		// The leaves of the block tree are not stored, because they can be computed from the block hashes.
		if level > 0 {
			r.tree = append(r.tree, []any{int16(level), height >> level, node[:]})
		}
	}
	return r.data(e)
}

// data adds the rows for one block's payload.
func (r *rows) data(e *archive.Entry) error {
	b := e.Block
	height, at := int64(b.Height), time.UnixMilli(int64(b.Header.TimestampMs))
	if e.Soundness != nil {
		r.certificate(e.Soundness)
	}
	switch {
	case e.Data == nil:
		return nil
	case e.Data.BadEncoding != nil:
		r.certificates.Queue(`insert into certificates (epoch, commitment, bad_encoding) values ($1, $2, $3)
			on conflict (epoch, commitment) do update set bad_encoding = excluded.bad_encoding`, int64(b.Slot.Epoch),
			b.Header.Payload[:], e.Data.BadEncoding)
		return nil
	case e.Data.Raw != nil:
		r.payloads = append(r.payloads, []any{height, e.Data.Raw})
	}
	for ns, proof := range e.Data.Parts {
		r.parts = append(r.parts, []any{height, int64(ns), proof})
	}
	txs, err := e.Transactions()
	for _, t := range txs {
		r.transactions = append(r.transactions, []any{int64(t.Namespace), height, int32(t.Index), t.Hash[:], at,
			t.Data[:min(len(t.Data), senderBytes)], int32(t.Start), int32(len(t.Data))})
	}
	return err
}

func (r *rows) certificate(c *types.AvailabilityCert) {
	w := types.Writer{}
	w.AvailabilityCert(c)
	r.certificates.Queue(`insert into certificates (epoch, commitment, soundness) values ($1, $2, $3)
		on conflict (epoch, commitment) do update set soundness = excluded.soundness`, int64(c.Epoch), c.Payload[:],
		w.Bytes())
}

func (r *rows) write(ctx context.Context, tx pgx.Tx) error {
	for _, t := range []struct {
		table   string
		columns []string
		rows    [][]any
	}{
		{"blocks", []string{"height", "hash", "time", "epoch", "l1_block", "payload_size", "body"}, r.blocks},
		{"tree", []string{"level", "place", "hash"}, r.tree},
		{"payloads", []string{"height", "raw"}, r.payloads},
		{"parts", []string{"height", "namespace", "proof"}, r.parts},
		{"transactions", []string{"namespace", "height", "index", "hash", "time", "sender", "start", "size"},
			r.transactions},
	} {
		if len(t.rows) == 0 {
			continue
		}
		if _, err := tx.CopyFrom(ctx, pgx.Identifier{t.table}, t.columns, pgx.CopyFromRows(t.rows)); err != nil {
			return fmt.Errorf("%s: %w", t.table, err)
		}
	}
	return tx.SendBatch(ctx, &r.certificates).Close()
}

// AddSoundness implements archive.Archive.
func (a *Archive) AddSoundness(ctx context.Context, certs []*types.AvailabilityCert) error {
	if len(certs) == 0 {
		return nil
	}
	var add rows
	for _, c := range certs {
		add.certificate(c)
	}
	return translateError("store soundness certificates", a.write(ctx, writeTimeout, add.write))
}

// Prune implements archive.Archive.
func (a *Archive) Prune(ctx context.Context, keep types.Height) error {
	err := a.write(ctx, pruneTimeout, func(ctx context.Context, tx pgx.Tx) error {
		for _, table := range []string{"transactions", "parts", "payloads"} {
			if _, err := tx.Exec(ctx, "delete from "+table+" where height < $1", int64(keep)); err != nil {
				return err
			}
		}
		return nil
	})
	return translateError(fmt.Sprintf("prune below height %d", keep), err)
}

// PutTable implements archive.Archive.
func (a *Archive) PutTable(ctx context.Context, e types.Epoch, table []byte) error {
	err := a.write(ctx, writeTimeout, func(ctx context.Context, tx pgx.Tx) error {
		// The longer record includes the epoch's dealing, which another node on this database may have lacked.
		_, err := tx.Exec(ctx, `insert into stake_tables (epoch, body) values ($1, $2) on conflict (epoch)
			do update set body = excluded.body where length(excluded.body) > length(stake_tables.body)`,
			int64(e), table)
		return err
	})
	return translateError(fmt.Sprintf("stake table of epoch %d", e), err)
}

package postgres

import (
	"context"
	"fmt"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/node/archive"
)

// HeightOfPayload implements archive.Archive.
func (a *Archive) HeightOfPayload(ctx context.Context, commitment types.Hash) (types.Height, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	var h int64
	err := a.pool.QueryRow(ctx, `select height from blocks where substring(body from 106 for 32) = $1
		order by height limit 1`, commitment[:]).Scan(&h)
	return types.Height(h), translateError(fmt.Sprintf("payload %s", commitment), err)
}

// startBytes is the number of leading bytes of a transaction in a search result.
const startBytes = 96

// Search implements archive.Archive. It reads only the parts of a payload that contain the results.
func (a *Archive) Search(ctx context.Context, q archive.Query) ([]archive.Found, error) {
	ctx, cancel := context.WithTimeout(ctx, readTimeout)
	defer cancel()
	where, args := "", []any{int64(q.Namespace), int64(q.From), int32(q.Index), int64(q.Until), q.Limit, startBytes}
	switch {
	case len(q.Sender) == senderBytes:
		where, args = "and sender = $7", append(args, q.Sender)
	case len(q.Sender) > 0:
		where, args = "and sender >= $7", append(args, q.Sender)
		if end := prefixEnd(q.Sender); end != nil {
			where, args = where+" and sender < $8", append(args, end)
		}
	}
	rows, err := a.pool.Query(ctx, `select t.height, t.index, t.time, t.hash, t.size, coalesce(
			(select substring(raw from t.start + 1 for least(t.size, $6)) from payloads p where p.height = t.height),
			(select substring(proof from t.start + 1 for least(t.size, $6)) from parts p
				where p.height = t.height and p.namespace = t.namespace), '')
		from (select * from transactions where namespace = $1 and (height, index) >= ($2, $3) and height < $4 `+where+`
			order by height, index limit $5) t order by t.height, t.index`, args...)
	if err != nil {
		return nil, translateError("search", err)
	}
	found, err := pgx.CollectRows(rows, func(row pgx.CollectableRow) (f archive.Found, err error) {
		var height int64
		var index, size int32
		var at time.Time
		var hash []byte
		err = row.Scan(&height, &index, &at, &hash, &size, &f.Start)
		f.Height, f.Index, f.Size, f.TimestampMs = types.Height(height), int(index), int(size), uint64(at.UnixMilli())
		copy(f.Hash[:], hash)
		return f, err
	})
	return found, translateError("search", err)
}

// prefixEnd returns the smallest byte string that sorts after all strings with this prefix, or nil if there is none.
func prefixEnd(prefix []byte) []byte {
	end := append([]byte(nil), prefix...)
	for i := len(end) - 1; i >= 0; i-- {
		if end[i]++; end[i] != 0 {
			return end[:i+1]
		}
	}
	return nil
}

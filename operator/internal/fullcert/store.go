package fullcert

import (
	"errors"
	"fmt"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/operator/store"
)

// Store holds the decided chain and the full certificates. It is implemented by *store.Store. Its methods return
// store.ErrNotFound for missing data.
type Store interface {
	Checkpoint(types.Height) (*types.Checkpoint, error)
	PutMetaUnsynced(name string, value []byte) error
	Meta(name string) ([]byte, error)
}

// The number of heights whose certificates are retained. A newer height overwrites the oldest one. At 7 blocks per
// second, the regular heights cover 55 days.
const (
	retainedHeights = 1 << 20
	retainedRoots   = 1 << 12
)

const recordVersion = 1

func (c *Collector) recordName(h types.Height) string {
	if h%schema.FullInterval == 0 {
		return fmt.Sprintf("full/%d", h/schema.FullInterval%retainedHeights)
	}
	return fmt.Sprintf("full-root/%d", c.cfg.Params.EpochOf(h)%retainedRoots)
}

// save stores a round's certificates as version u8 ‖ height u64 ‖ certificates, each with its length.
func (c *Collector) save(r *round) error {
	w := types.Writer{}
	w.U8(recordVersion)
	w.U64(uint64(r.height))
	for _, q := range r.best() {
		w.Var(types.EncodeQC(q))
	}
	return c.cfg.Store.PutMetaUnsynced(c.recordName(r.height), w.Bytes())
}

// Checkpoints returns the finality proofs with full certificates for the schema.FullWindow heights up to top, newest
// first. It omits heights for which this node has none.
func (c *Collector) Checkpoints(top types.Height) ([]*types.Checkpoint, error) {
	var out []*types.Checkpoint
	for back := range min(top, schema.FullWindow) {
		if !isSelected(&c.cfg.Params, top-back) {
			continue
		}
		list, err := c.load(top - back)
		if err != nil && !errors.Is(err, store.ErrNotFound) {
			return nil, fmt.Errorf("read the full certificates of height %d: %w", top-back, err)
		}
		out = append(out, list...)
	}
	return out[:min(len(out), schema.MaxFull)], nil
}

func (c *Collector) load(h types.Height) (out []*types.Checkpoint, err error) {
	record, err := c.cfg.Store.Meta(c.recordName(h))
	if err != nil {
		return nil, err
	}
	r := types.NewReader(record)
	if v := r.U8(); v != recordVersion {
		r.Fail("unsupported record version %d", v)
	}
	if types.Height(r.U64()) != h { // The record belongs to an earlier or a later height.
		return nil, r.Err()
	}
	checkpoint, err := c.cfg.Store.Checkpoint(h)
	if err != nil {
		return nil, err
	}
	for r.Len() > 0 && r.Err() == nil {
		q, err := types.DecodeQC(r.Var(types.MaxMessage))
		if err != nil {
			return nil, err
		}
		out = append(out, &types.Checkpoint{Child: checkpoint.Child, Parent: checkpoint.Parent, Cert: *q})
	}
	return out, r.Err()
}

package store

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"sort"

	"github.com/cockroachdb/pebble/v2"

	"github.com/espresso-avs/espresso/core/types"
)

// These constants limit the size of one write, so that pruning never delays a vote. A block can have thousands of
// transaction keys.
const (
	pruneBatch  = 512
	pruneBlocks = 8
)

// Pruned counts what a call of Prune has removed.
type Pruned struct {
	Payloads     int // Payloads that were removed along with their shares.
	Orphans      int // Blocks that were never decided.
	Transactions int // Index entries.
}

// Prune deletes the shares, payloads, certificates of correct encoding, index entries and undecided blocks below height
// keep. It never deletes decided blocks, stake tables or the finality proofs that end epochs, and it retains data that
// a later height also references. It can be interrupted and restarted at any point.
func (s *Store) Prune(ctx context.Context, keep types.Height) (p Pruned, err error) {
	for _, step := range []func(context.Context, types.Height, *Pruned) (bool, error){s.pruneData, s.pruneOrphans,
		s.pruneIndex, s.pruneEarlierIndex} {
		for more := true; more && err == nil; {
			if err = ctx.Err(); err == nil {
				more, err = step(ctx, keep, &p)
			}
		}
	}
	if err == nil {
		err = s.sweep()
	}
	if err != nil {
		return p, fmt.Errorf("prune below height %d: %w", keep, err)
	}
	return p, nil
}

// Retention determines how long data is kept. It is measured in L1 blocks, like the period in which stake can still be
// slashed, so that an operator's shares of payloads stay available for as long as its signatures are slashable.
type Retention struct {
	L1Blocks uint64 // Data is pruned once its header's L1 block is this far behind the tip header's.
	Archive  bool   // Disables pruning.
}

// covers reports whether a block's data is retained at the given tip.
func (r Retention) covers(b, tip *types.Block) bool {
	at, now := b.Header.L1.Number, tip.Header.L1.Number
	return r.Archive || at > now || now-at < r.L1Blocks
}

// Expired reports whether a decided block's data is past the retention period, so that only archives are expected to
// have it.
func (s *Store) Expired(b *types.Block, r Retention) (bool, error) {
	tip := s.tip.Load()
	if r.Archive || tip == nil {
		return false, nil
	}
	last, err := s.BlockAt(tip.Height)
	if err != nil {
		return false, fmt.Errorf("read the tip: %w", err)
	}
	return !r.covers(b, last), nil
}

// Retain prunes the data that is past the retention period. It does nothing for an archive, and may be called at any
// time.
func (s *Store) Retain(ctx context.Context, r Retention) (Pruned, error) {
	if r.Archive {
		return Pruned{}, nil
	}
	if r.L1Blocks == 0 {
		return Pruned{}, errors.New("the retention period must be at least one L1 block")
	}
	first, firstErr := s.First()
	keep, err := s.Horizon(r)
	if err := errors.Join(firstErr, err); err != nil {
		return Pruned{}, fmt.Errorf("find the oldest block of the last %d L1 blocks: %w", r.L1Blocks, err)
	}
	if keep <= first {
		keep = 0 // No stored block has expired, and Prepend may be adding earlier ones that have not either.
	}
	return s.Prune(ctx, keep)
}

// Horizon returns the first decided height whose data is retained. It uses a binary search, because L1 references never
// decrease along the chain.
func (s *Store) Horizon(r Retention) (types.Height, error) {
	tip := s.tip.Load()
	if tip == nil {
		return 0, nil
	}
	last, err := s.BlockAt(tip.Height)
	if err != nil {
		return 0, err
	}
	var failed error
	n := sort.Search(int(tip.Height), func(i int) bool {
		b, err := s.BlockAt(types.Height(i))
		if errors.Is(err, ErrNotFound) {
			return false // This height is before the first stored block.
		}
		if err != nil {
			failed = errors.Join(failed, err)
			return true
		}
		return r.covers(b, last)
	})
	return types.Height(n), failed
}

func (s *Store) pruneData(_ context.Context, keep types.Height, p *Pruned) (bool, error) {
	keys, err := s.keys([]byte{kindUse}, heightKey(kindUse, keep), pruneBatch)
	if err != nil {
		return false, err
	}
	s.use.Lock() // Keep a new block from using a payload between the check and its deletion.
	defer s.use.Unlock()
	b := s.db.NewBatch()
	for _, key := range keys {
		r := types.NewReader(key[1:])
		h, e, commitment := types.Height(r.U64()), types.Epoch(r.U64()), r.Hash()
		if err := r.Finish(); err != nil {
			return false, s.corrupt(key, err)
		}
		used, err := s.usedFrom(e, commitment, keep)
		if err != nil {
			return false, err
		}
		err = errors.Join(b.Delete(key, nil), b.Delete(userKey(e, commitment, h), nil))
		if !used {
			p.Payloads++
			err = errors.Join(err, deleteData(b, e, commitment))
		}
		if err != nil {
			return false, err
		}
	}
	return len(keys) > 0, b.Commit(pebble.NoSync)
}

func (s *Store) usedFrom(e types.Epoch, commitment types.Hash, keep types.Height) (used bool, err error) {
	err = s.scan(userKey(e, commitment, keep), after(dataKey(kindUser, e, commitment)),
		func([]byte, []byte) (bool, error) {
			used = true
			return false, nil
		})
	return used, err
}

// pruneOrphans deletes the undecided blocks below keep. For a decided block, it only deletes the entry in the list by
// height.
func (s *Store) pruneOrphans(_ context.Context, keep types.Height, p *Pruned) (bool, error) {
	keys, err := s.keys([]byte{kindAtHeight}, heightKey(kindAtHeight, keep), pruneBatch)
	if err != nil {
		return false, err
	}
	b := s.db.NewBatch()
	for _, key := range keys {
		r := types.NewReader(key[1:])
		h, hash := types.Height(r.U64()), r.Hash()
		if err := r.Finish(); err != nil {
			return false, s.corrupt(key, err)
		}
		decided, err := s.HashAt(h)
		if err != nil && !errors.Is(err, ErrNotFound) {
			return false, err
		}
		err = b.Delete(key, nil)
		if !bytes.Equal(decided[:], hash[:]) {
			p.Orphans++
			err = errors.Join(err, b.Delete(hashKey(kindBlock, hash), nil))
		}
		if err != nil {
			return false, err
		}
	}
	return len(keys) > 0, b.Commit(pebble.NoSync)
}

func (s *Store) pruneIndex(_ context.Context, keep types.Height, p *Pruned) (bool, error) {
	from, to := []byte{kindRun}, heightKey(kindRun, keep)
	if err := s.scan(from, to, func(key, value []byte) (bool, error) {
		r, err := decodeRun(value)
		if err != nil {
			return false, s.corrupt(key, err)
		}
		p.Transactions += r.len()
		return true, nil
	}); err != nil {
		return false, err
	}
	return false, errors.Join(s.db.DeleteRange(from, to, pebble.NoSync),
		s.useIndex(func() error { return s.index.Prune(keep) }))
}

// pruneEarlierIndex prunes the index rows that version 0.1.0 wrote.
func (s *Store) pruneEarlierIndex(_ context.Context, keep types.Height, p *Pruned) (bool, error) {
	keys, err := s.keys([]byte{kindContents}, heightKey(kindContents, keep), pruneBlocks)
	if err != nil {
		return false, err
	}
	b := s.db.NewBatch()
	for _, key := range keys {
		value, err := s.get(key)
		if err != nil {
			return false, err
		}
		txs, err := decodeContents(value)
		if err != nil {
			return false, s.corrupt(key, err)
		}
		err = b.Delete(key, nil)
		for _, tx := range txs {
			p.Transactions++
			err = errors.Join(err, b.Delete(tx, nil))
		}
		if err != nil {
			return false, err
		}
	}
	return len(keys) > 0, b.Commit(pebble.NoSync)
}

// keys returns copies of the first limit keys in a range.
func (s *Store) keys(from, to []byte, limit int) (out [][]byte, err error) {
	err = s.scan(from, to, func(key, _ []byte) (bool, error) {
		out = append(out, append([]byte(nil), key...))
		return len(out) < limit, nil
	})
	return out, err
}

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

// The keys of one write, so that pruning never holds up a vote; a height may have thousands of transactions.
const (
	pruneBatch  = 512
	pruneBlocks = 8
)

// Pruned says what a Prune removed.
type Pruned struct {
	Payloads     int // commitments whose shares and payload went
	Orphans      int // blocks that were never decided
	Transactions int // index entries
}

// Prune forgets the shares, payloads, soundness certificates, transaction index and undecided blocks of heights below
// keep. Decided blocks, stake tables and hand-overs stay: they are the chain. Data that a height from keep on uses too
// stays. It may be interrupted and started again at any point.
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

// Retention says how long data is kept. It is counted in L1 blocks because the slashable window is: as long as an
// operator's stake answers for what it signed, its shares can be asked for.
type Retention struct {
	L1Blocks uint64 // data of blocks that name an L1 block older than this, counted back from the tip's, is pruned
	Archive  bool   // keep everything
}

// covers reports whether a block's data is kept, seen from the tip.
func (r Retention) covers(b, tip *types.Block) bool {
	at, now := b.Header.L1.Number, tip.Header.L1.Number
	return r.Archive || at > now || now-at < r.L1Blocks
}

// Expired reports whether a decided block's data is beyond the retention: pruned by everybody who keeps no archive, or
// about to be.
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

// Retain prunes by the retention. It may be called at any time; an archive keeps everything.
func (s *Store) Retain(ctx context.Context, r Retention) (Pruned, error) {
	if r.Archive {
		return Pruned{}, nil
	}
	if r.L1Blocks == 0 {
		return Pruned{}, errors.New("a retention of no blocks would prune what was just voted for")
	}
	keep, err := s.Horizon(r)
	if err != nil {
		return Pruned{}, fmt.Errorf("find the oldest block of the last %d L1 blocks: %w", r.L1Blocks, err)
	}
	return s.Prune(ctx, keep)
}

// Horizon is the first decided height that the retention covers. L1 blocks never decrease along the chain.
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
			return false // before the first block of this chain's store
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
	s.use.Lock() // nobody becomes a user between the look and the deletion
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

// pruneOrphans walks the blocks by height; decided ones only lose their place in that walk.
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

// pruneEarlierIndex is for what version 0.1.0 indexed.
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

// keys copies the first keys of a range.
func (s *Store) keys(from, to []byte, limit int) (out [][]byte, err error) {
	err = s.scan(from, to, func(key, _ []byte) (bool, error) {
		out = append(out, append([]byte(nil), key...))
		return len(out) < limit, nil
	})
	return out, err
}

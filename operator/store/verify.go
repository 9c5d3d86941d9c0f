package store

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"math"
	"time"

	"github.com/cockroachdb/pebble/v2"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
)

const (
	verifyRate     = 8 << 20            // bytes per second, or about 5 TB per week
	verifyInterval = 7 * 24 * time.Hour // The time between the end of one pass and the start of the next.
	verifyRetry    = time.Hour          // The delay after a pass that failed.
	verifyStep     = 1 << 20            // bytes that are read without a pause
	rowCost        = 128                // bytes added to each row's size when limiting the read rate
	saveEvery      = 64                 // verification steps after which the progress is saved
	anyEpoch       = types.Epoch(math.MaxUint64)
)

var (
	// metaVerified holds the key at which an interrupted verification pass continues.
	metaVerified = metaKey("verified")
	// firstKey and lastKey enclose all keys.
	firstKey, lastKey = []byte{0}, []byte{0xFF}
)

// RunVerifier reads all stored data slowly, once at the start and then every week, until ctx ends. It queues damaged
// payloads for repair and rebuilds a damaged index. Damage to the database is reported by Problem. It only returns the
// context's error.
func (s *Store) RunVerifier(ctx context.Context) error {
	for {
		wait := verifyInterval
		if err := s.Verify(ctx); ctx.Err() != nil {
			return ctx.Err()
		} else if err != nil {
			if wait = verifyRetry; !errors.Is(err, ErrCorrupt) { // damage has been logged
				s.log.Warn().Err(err).Msg("could not finish checking the store; retrying in an hour")
			}
		}
		if err := clock.Sleep(ctx, wait); err != nil {
			return err
		}
	}
}

// Verify runs one pass of RunVerifier, or completes the pass that a restart interrupted.
func (s *Store) Verify(ctx context.Context) error {
	scan := rowScan{next: firstKey, lastEpoch: anyEpoch, damaged: s.dropDamaged}
	damage, reports := s.damage.state()
	if saved, err := s.get(metaVerified); err == nil && damage == nil { // only a whole pass can clear known damage
		scan.next = saved
	}
	if tip := s.Tip(); tip != nil {
		b, err := s.BlockAt(tip.Height)
		if err != nil {
			return err
		}
		scan.lastEpoch = b.Slot.Epoch
	}
	for step := 1; scan.next != nil; step++ {
		n, err := s.verifyRows(&scan)
		if err == nil && step%saveEvery == 0 && scan.next != nil {
			err = s.db.Set(metaVerified, scan.next, pebble.NoSync)
		}
		if err := errors.Join(err, throttle(ctx, n)); err != nil {
			return err
		}
	}
	if err := s.verifyIndex(ctx); err != nil {
		return err
	}
	if err := s.db.Delete(metaVerified, pebble.NoSync); err != nil {
		return fmt.Errorf("finish verifying the store: %w", err)
	}
	s.verified.Store(time.Now().Unix())
	return s.damage.clear(reports)
}

// throttle waits for as long as reading n bytes may take.
func throttle(ctx context.Context, n int) error {
	return clock.Sleep(ctx, time.Duration(n)*time.Second/verifyRate)
}

func (s *Store) verifyIndex(ctx context.Context) error {
	for page := 0; ; {
		err := s.useIndex(func() (err error) {
			page, err = s.index.Verify(page, verifyStep)
			return err
		})
		if err != nil || page == 0 {
			return err
		}
		if err := throttle(ctx, verifyStep); err != nil {
			return err
		}
	}
}

// rowScan is the state of a pass over all rows.
type rowScan struct {
	next []byte // the key to continue with; nil after the last one
	// lastEpoch is the newest epoch whose payloads are read. Without this limit, a pass would never end on a chain that
	// writes faster than the pass reads.
	lastEpoch types.Epoch
	damaged   func(key, row []byte, cause error) error
}

// verifyRows reads about verifyStep bytes of rows and of the files that they refer to, and returns how many it read.
// Pebble verifies the checksums of its own files while it reads them.
func (s *Store) verifyRows(scan *rowScan) (n int, err error) {
	from := scan.next
	scan.next = nil
	err = s.scan(from, lastKey, func(key, row []byte) (bool, error) {
		isData := key[0] == kindShare || key[0] == kindPayload || key[0] == kindBadEncoding
		switch {
		case n >= verifyStep:
			scan.next = bytes.Clone(key)
			return false, nil
		case isData && types.Epoch(binary.BigEndian.Uint64(key[1:])) > scan.lastEpoch:
			scan.next = after(key[:1])
			return false, nil
		}
		if n += rowCost + len(key) + len(row); !isData || !isBulk(row) && !isLinked(row) {
			return true, nil
		}
		value, err := s.value(key, row)
		if n += len(value); errors.Is(err, errDamaged) {
			err = scan.damaged(key, row, err)
		}
		return true, err
	})
	return n, err
}

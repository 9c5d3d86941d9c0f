package daemon

import (
	"context"
	"crypto/rand"
	"errors"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"sync"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/clock"
	"github.com/espresso-avs/espresso/operator/store"
)

const (
	reserveBytes    = 256 << 20
	reserveBelow    = 8 << 30 // The reserve is only created once the disk has less free space than this.
	reserveInterval = 10 * time.Second
)

// diskReserve is a file that holds the space which a node needs to open its store and prune it on a full disk. It
// starts with the hash of the storage settings, and is only released when they change. Otherwise, a supervisor's
// automatic restart would use up the space before the user has changed a setting.
type diskReserve struct {
	path     string
	settings types.Hash
}

// keepReserve releases the reserve in dataDir if settings have changed, and then maintains it until stop is called.
func keepReserve(ctx context.Context, dataDir, settings string, log zerolog.Logger) (stop func()) {
	r := diskReserve{filepath.Join(dataDir, "reserve"), types.Keccak([]byte(settings))}
	if err := r.releaseIfChanged(); err != nil {
		log.Warn().Err(err).Msg("failed to release the disk reserve")
	}
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	running.Go(func() {
		for clock.Sleep(ctx, reserveInterval) == nil {
			if err := r.grow(store.FreeSpace(dataDir)); err != nil {
				log.Warn().Err(err).Msg("failed to reserve disk space")
			}
		}
	})
	return func() {
		cancel()
		running.Wait()
	}
}

func (r diskReserve) releaseIfChanged() error {
	f, err := os.Open(r.path)
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	var found types.Hash
	_, err = io.ReadFull(f, found[:])
	if errors.Join(err, f.Close()) == nil && found == r.settings {
		return nil
	}
	return os.Remove(r.path)
}

// grow extends the reserve toward reserveBytes. It takes at most a third of the space that is not otherwise used.
func (r diskReserve) grow(free uint64) error {
	if free >= reserveBelow {
		return nil
	}
	var have int64
	if info, err := os.Stat(r.path); err == nil {
		have = info.Size()
	}
	missing := min(reserveBytes, (int64(free)+have)/3) - have
	if missing <= 0 {
		return nil
	}
	f, err := os.OpenFile(r.path, os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	if have == 0 {
		_, err = f.Write(r.settings[:])
	}
	if err == nil {
		_, err = io.CopyN(f, rand.Reader, missing) // A compressing file system would not store zeros.
	}
	return errors.Join(err, f.Close())
}

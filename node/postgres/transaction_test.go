package postgres_test

import (
	"errors"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/node/postgres/pgtest"
)

func TestFrozenWriterDoesNotBlockOtherNodes(t *testing.T) {
	testsize.Slow(t)
	server := pgtest.Start(t)
	entries, final := blocks(t, 10)
	for name, c := range map[string]struct {
		idle, stalled time.Duration
		write         func(tx pgx.Tx, freeze func()) error
	}{
		"between statements": {time.Second, time.Hour, func(_ pgx.Tx, freeze func()) error {
			freeze()
			return nil
		}},
		"during a COPY": {time.Hour, time.Second, func(tx pgx.Tx, freeze func()) error {
			_, err := tx.CopyFrom(t.Context(), pgx.Identifier{"tree"}, []string{"level"},
				pgx.CopyFromFunc(func() ([]any, error) {
					freeze()
					return nil, nil
				}))
			return err
		}},
	} {
		t.Run(name, func(t *testing.T) {
			url := server.New(t)
			frozen, other := open(t, url), open(t, url)
			if err := other.Append(t.Context(), entries[:5], final); err != nil {
				t.Fatal(err)
			}
			frozen.SetTimeouts(c.idle, time.Hour, time.Hour)
			other.SetTimeouts(time.Hour, 200*time.Millisecond, c.stalled)
			locked, thaw, ended := make(chan struct{}), make(chan struct{}), make(chan error, 1)
			go func() {
				ended <- frozen.WithTipLocked(t.Context(), func(tx pgx.Tx) error {
					return c.write(tx, func() { close(locked); <-thaw })
				})
			}()
			<-locked
			err := archive.ErrUnavailable
			for attempt := 0; attempt < 300 && errors.Is(err, archive.ErrUnavailable); attempt++ {
				err = other.Append(t.Context(), entries[5:], final)
			}
			close(thaw)
			if frozenErr := <-ended; err != nil || frozenErr == nil {
				t.Errorf("the other node got %v, and the frozen node %v", err, frozenErr)
			}
		})
	}
}

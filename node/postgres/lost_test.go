package postgres_test

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"

	"github.com/espresso-avs/espresso/internal/testutil/testsize"
	"github.com/espresso-avs/espresso/node/archive"
	"github.com/espresso-avs/espresso/node/postgres/pgtest"
)

// droppingWriter discards the next write that begins a transaction, if drop is set.
type droppingWriter struct {
	io.Writer
	drop *atomic.Bool
}

func (w droppingWriter) Write(p []byte) (int, error) {
	if bytes.Contains(p, []byte("begin;")) && w.drop.Swap(false) {
		return len(p), nil
	}
	return w.Writer.Write(p)
}

// startDroppingProxy returns a connection string that reaches a database through a droppingWriter.
func startDroppingProxy(t *testing.T, url string, drop *atomic.Bool) string {
	cfg, parseErr := pgconn.ParseConfig(url)
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err = errors.Join(err, parseErr); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { listener.Close() })
	go func() {
		for client, err := listener.Accept(); err == nil; client, err = listener.Accept() {
			network, address := pgconn.NetworkAddress(cfg.Host, cfg.Port)
			server, err := net.Dial(network, address)
			if err != nil {
				client.Close()
				continue
			}
			go func() { io.Copy(droppingWriter{server, drop}, client); server.Close() }()
			go func() { io.Copy(client, server); client.Close() }()
		}
	}()
	return fmt.Sprintf("postgres://%s@%s/%s?sslmode=disable", cfg.User, listener.Addr(), cfg.Database)
}

func TestWriteEndsOnSilentConnectionButNotOnSlowOne(t *testing.T) {
	testsize.Slow(t)
	var drop atomic.Bool
	a := open(t, startDroppingProxy(t, pgtest.Start(t).New(t), &drop))
	entries, final := blocks(t, 2)
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	if err := a.Append(ctx, entries[:1], final); err != nil {
		t.Fatal(err)
	}
	a.SetTimeouts(500*time.Millisecond, time.Hour, time.Hour)
	drop.Store(true)
	if err := a.Append(ctx, entries[1:], final); !errors.Is(err, archive.ErrUnavailable) || ctx.Err() != nil {
		t.Fatalf("got %v, want ErrUnavailable before the caller's deadline", err)
	}
	slow := func(tx pgx.Tx) error {
		_, err := tx.Exec(ctx, "select pg_sleep(1.5)")
		return err
	}
	// On a busy machine, an attempt can exceed the short idle timeout.
	for err := a.WithTipLocked(ctx, slow); err != nil; err = a.WithTipLocked(ctx, slow) {
		if ctx.Err() != nil {
			t.Fatalf("a slow write never completed: %v", err)
		}
	}
}

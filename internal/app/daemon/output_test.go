package daemon

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/atomicfile/diskwatch"
	"github.com/espresso-avs/espresso/internal/atomicfile/fsync"
)

func TestLoggerContinuesWhileItsReaderIsPaused(t *testing.T) {
	reader, writer, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer reader.Close()
	defer writer.Close()
	log := NewLogger(writer, "info")
	for range 100 {
		log.Info().Msg(strings.Repeat("x", 64<<10))
	}
	var tail string
	for buffer := make([]byte, 64<<10); !strings.Contains(tail, "lines were dropped"); {
		n, err := reader.Read(buffer)
		if err != nil {
			t.Fatal(err)
		}
		tail = tail[max(0, len(tail)-100):] + string(buffer[:n])
	}
}

func TestResultsWaitForTheirReaderAndReportThat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		ctx, cancel := context.WithCancel(t.Context())
		reader, writer := io.Pipe()
		defer reader.Close()
		out, check := Results(ctx, writer, zerolog.Nop())
		go fmt.Fprint(out, "a")
		if time.Sleep(time.Minute); len(check()) != 1 || check()[0].Reason != "output" {
			t.Errorf("while the output is blocked: %v", check())
		}
		got := make([]byte, 1)
		reader.Read(got)
		if synctest.Wait(); string(got) != "a" || len(check()) > 0 {
			t.Errorf("the reader got %q, and the problems are %v", got, check())
		}
		time.AfterFunc(time.Minute, cancel)
		if _, err := fmt.Fprint(out, "b"); !errors.Is(err, context.Canceled) {
			t.Errorf("an interrupted write returned %v", err)
		}
	})
}

func TestRunEndsAlthoughAStalledDiskBlocksTheService(t *testing.T) {
	defer func(real func(*os.File) error) { fsync.Data = real }(fsync.Data)
	synctest.Test(t, func(t *testing.T) {
		resumed := make(chan struct{})
		defer close(resumed)
		fsync.Data = func(*os.File) error { <-resumed; return nil }
		ctx, cancel := context.WithTimeout(t.Context(), time.Second)
		defer cancel()
		began, dir := time.Now(), t.TempDir()
		err := Run(ctx, KindSigner, "", zerolog.Nop(), func(ctx context.Context, r *Runner) error {
			r.WatchDisk(ctx, dir)
			<-resumed
			return nil
		})
		took := time.Since(began)
		if !errors.As(err, new(RuntimeError)) || !errors.Is(err, diskwatch.ErrDisk) || took > 10*time.Second {
			t.Errorf("Run returned %v after %s", err, took)
		}
	})
}

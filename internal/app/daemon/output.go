package daemon

import (
	"bytes"
	"context"
	"io"
	"math"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/rs/zerolog"

	"github.com/espresso-avs/espresso/internal/health"
	"github.com/espresso-avs/espresso/internal/health/logqueue"
)

const (
	// outputTimeout is how long a write may take before its output counts as blocked.
	outputTimeout = 2 * time.Second
	// flushTimeout limits the time that an exit waits for a slow output.
	flushTimeout = 10 * time.Second
	// lastBytes is how much of a queue WriteLast keeps.
	lastBytes = 16 << 10
)

// queues holds the *logqueue.Queue of each *os.File that Output was called for.
var queues sync.Map

// Output returns the writer through which a service must write to a file such as standard error. It never blocks.
// Call FlushOutput before the process exits.
func Output(file *os.File) io.Writer { return queueOf(file) }

func queueOf(file *os.File) *logqueue.Queue {
	queue, _ := queues.LoadOrStore(file, logqueue.New(file, func(lines uint64) {
		out := file
		if out == os.Stdout { // Programs may parse standard output.
			out = os.Stderr
		}
		log := NewLogger(out, "info")
		log.Warn().Str("output", file.Name()).Uint64("lines", lines).Msg("log output was blocked; lines were dropped")
	}))
	return queue.(*logqueue.Queue)
}

// FlushOutput waits until everything that was passed to Output has been written, except to a blocked output.
func FlushOutput(ctx context.Context) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), flushTimeout)
	defer cancel()
	var flushing sync.WaitGroup
	queues.Range(func(_, queue any) bool {
		flushing.Go(func() { queue.(*logqueue.Queue).Flush(ctx, outputTimeout) })
		return true
	})
	flushing.Wait()
}

// AwaitOutput waits until everything that was passed to Output for file has been written, or ctx ends.
func AwaitOutput(ctx context.Context, file *os.File) { queueOf(file).Flush(ctx, math.MaxInt64) }

// WriteLast writes the error that ends a service, after FlushOutput. If the queue is still long, WriteLast drops the
// older lines, so that the error is neither dropped nor left behind them at the exit.
func WriteLast(ctx context.Context, file *os.File, text string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 2*outputTimeout)
	defer cancel()
	queue := queueOf(file)
	queue.Trim(lastBytes)
	_, _ = io.WriteString(queue, text) // It never fails.
	queue.Flush(ctx, outputTimeout)
}

type writerFunc func([]byte) (int, error)

// Write implements io.Writer.
func (f writerFunc) Write(p []byte) (int, error) { return f(p) }

// Results wraps the output of a command whose job is to print events, so no line may be dropped. A write waits for a
// blocked output until ctx ends. Meanwhile, the log has a warning and the returned check fails.
func Results(ctx context.Context, out io.Writer, log zerolog.Logger) (io.Writer, health.Check) {
	const problem = "standard output is blocked; no more events are reported until its reader continues"
	var blocked atomic.Bool
	write := func(p []byte) (int, error) {
		done, line := make(chan error, 1), bytes.Clone(p)
		go func() {
			_, err := out.Write(line)
			done <- err
		}()
		select {
		case err := <-done:
			return len(p), err
		case <-time.After(outputTimeout):
		}
		blocked.Store(true)
		defer blocked.Store(false)
		log.Warn().Msg(problem)
		select {
		case err := <-done:
			log.Info().Msg("standard output is no longer blocked")
			return len(p), err
		case <-ctx.Done():
			return 0, ctx.Err()
		}
	}
	return writerFunc(write), func() []health.Problem {
		if blocked.Load() {
			return []health.Problem{{Reason: "output", Detail: problem}}
		}
		return nil
	}
}

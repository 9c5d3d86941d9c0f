package api

import (
	"context"
	"encoding/json"
	"fmt"
	"iter"
	"net/http"
	"net/netip"
	"slices"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/backoff"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// LineBuilder returns the lines of a stream for one finalized block. There is usually one, and none if the block has no
// matching data.
type LineBuilder func(ctx context.Context, b *types.Block) ([]any, error)

// LazyLines are the lines of a block with many transactions. If a LineBuilder returns a *LazyLines as its only value,
// the lines are encoded while they are written, because they can be a hundred times larger than the payload.
type LazyLines struct {
	Bytes  int64 // the memory that Values holds
	Values iter.Seq[any]
}

// streamHandler returns a handler that streams from the path's height until the client disconnects or the node stops.
// It never skips a height, and waits for data that is temporarily unavailable. If it fails, the last line is an error.
func (s *Server) streamHandler(open func(*http.Request) (LineBuilder, error)) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		from, err := heightOf(r)
		if err != nil {
			s.writeError(w, r, err)
			return
		}
		build, err := open(r)
		if err != nil {
			s.writeError(w, r, err)
			return
		}
		s.stream(w, r, func(ctx context.Context, out *lineWriter) {
			s.follow(ctx, out, httpx.ClientOf(r.RemoteAddr), from, build)
		})
	}
}

// stream opens a stream within the limits, starts its heartbeat, and calls run to write it.
func (s *Server) stream(w http.ResponseWriter, r *http.Request, run func(context.Context, *lineWriter)) {
	client := httpx.ClientOf(r.RemoteAddr)
	if !s.streams.Acquire(client) {
		s.writeError(w, r, later(http.StatusTooManyRequests, schema.ReasonStreams,
			"Close another stream first, or use another node.", 1,
			"more than %d open streams", s.limits.Streams))
		return
	}
	defer s.streams.Release(client)
	s.metrics.streams.Inc()
	defer s.metrics.streams.Dec()
	ctx, cancel := context.WithCancel(r.Context())
	var beats sync.WaitGroup
	defer beats.Wait() // no write may happen after the handler returns
	defer cancel()
	to, err := s.openSink(ctx, cancel, w, r)
	if err != nil {
		return // openSink has sent the error response
	}
	defer to.close()
	out := &lineWriter{to: to, cancel: cancel}
	if out.write() == nil { // flushes the header, so the client knows that the stream is open
		beats.Go(func() { out.keepAlive(ctx, s.limits.Heartbeat) })
		run(ctx, out)
	}
}

// streamEvidence streams all known evidence, and then new evidence as it arrives.
func (s *Server) streamEvidence(w http.ResponseWriter, r *http.Request) {
	s.stream(w, r, func(ctx context.Context, out *lineWriter) {
		for n := 0; ; {
			news, err := s.node.NewEvidence(ctx, n)
			var lines [][]byte
			if err == nil {
				values := make([]any, len(news))
				for i := range news {
					values[i] = news[i].schema()
				}
				lines, err = encodeLines(values)
			}
			if err != nil {
				s.lastLine(ctx, out, err)
				return
			}
			if out.write(lines...) != nil {
				return
			}
			n += len(news)
		}
	})
}

// follow writes the lines of each block, starting at height from.
func (s *Server) follow(ctx context.Context, out *lineWriter, client netip.Prefix, from types.Height,
	build LineBuilder) {
	for h := from; ; h++ {
		err := s.node.Await(ctx, h)
		if err == nil {
			err = s.writeHeight(ctx, out, client, h, build)
		}
		if err != nil {
			s.lastLine(ctx, out, err)
			return
		}
	}
}

// writeHeight writes the lines for one height. It retries for as long as the data is temporarily unavailable.
func (s *Server) writeHeight(ctx context.Context, out *lineWriter, client netip.Prefix, h types.Height,
	build LineBuilder) error {
	retry := backoff.New(50*time.Millisecond, s.limits.Request)
	for {
		lines, err := s.linesOf(ctx, client, h, build)
		if err == nil {
			defer s.unread.Release(client, lines.Bytes)
			return out.writeLazy(lines)
		}
		if ref, _ := httpErrorOf(err); ctx.Err() != nil || ref.body.Reason != schema.ReasonUnavailable {
			return err
		}
		if err := retry.Wait(ctx); err != nil {
			return err
		}
	}
}

// linesOf builds the stream's lines for one block, and counts them against the memory limit for responses that clients
// have not read.
func (s *Server) linesOf(ctx context.Context, client netip.Prefix, h types.Height, build LineBuilder) (*LazyLines,
	error) {
	ctx, cancel := context.WithTimeout(ctx, s.limits.Request)
	defer cancel()
	lines, charged, err := buildHeavy(ctx, s, client, func() (*LazyLines, int64, error) {
		b, err := s.node.Block(ctx, h)
		if err != nil {
			return nil, 0, err
		}
		values, err := build(ctx, b)
		if err != nil {
			return nil, 0, err
		}
		lines, err := lazyLinesOf(values)
		if err != nil {
			return nil, 0, err
		}
		return lines, lines.Bytes, nil
	})
	if err != nil {
		return nil, err
	}
	return &LazyLines{Bytes: charged, Values: lines.Values}, nil
}

// lazyLinesOf converts the result of a LineBuilder to LazyLines. It encodes the values at once, unless the result
// already is a *LazyLines.
func lazyLinesOf(values []any) (*LazyLines, error) {
	if len(values) == 1 {
		if lazy, ok := values[0].(*LazyLines); ok {
			return lazy, nil
		}
	}
	size, ready := int64(0), make([]any, len(values))
	for i, v := range values {
		line, err := encode(v)
		if err != nil {
			return nil, err
		}
		size, ready[i] = size+int64(len(line)), line
	}
	return &LazyLines{Bytes: size, Values: slices.Values(ready)}, nil
}

// lastLine sends the error that ends a stream, unless the client has disconnected or the node is stopping.
func (s *Server) lastLine(ctx context.Context, out *lineWriter, err error) {
	if ctx.Err() != nil {
		return
	}
	ref, fault := httpErrorOf(err)
	if fault != nil {
		s.log.Error().Err(fault).Msg("api stream failed")
	}
	out.mu.Lock()
	defer out.mu.Unlock()
	_ = out.to.end(ref) // the client may have disconnected
}

func encodeLines(values []any) ([][]byte, error) {
	lines := make([][]byte, len(values))
	for i, v := range values {
		b, err := json.Marshal(v)
		if err != nil {
			return nil, fmt.Errorf("encode line: %w", err)
		}
		lines[i] = append(b, '\n')
	}
	return lines, nil
}

func sizeOf(lines [][]byte) (n int64) {
	for _, line := range lines {
		n += int64(len(line))
	}
	return n
}

// lineWriter serializes writes to a stream, and cancels the stream if a write fails.
type lineWriter struct {
	to     sink
	cancel context.CancelFunc // ends the stream

	mu      sync.Mutex // guards the sink and written
	written time.Time
}

// write sends complete lines and flushes them.
func (l *lineWriter) write(lines ...[]byte) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.writeLocked(lines...)
}

// writeLazy encodes and writes one line at a time, and flushes after the last one.
func (l *lineWriter) writeLazy(lines *LazyLines) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	for v := range lines.Values {
		line, err := encode(v)
		if err != nil {
			return err
		}
		if err := l.to.send(append(line, '\n')); err != nil {
			l.cancel()
			return err
		}
		l.written = time.Now()
	}
	return l.writeLocked()
}

func (l *lineWriter) writeLocked(lines ...[]byte) (err error) {
	defer func() {
		if err != nil {
			l.cancel()
		}
	}()
	for _, line := range lines {
		if err := l.to.send(line); err != nil {
			return err
		}
		l.written = time.Now() // real time, because that is what proxies measure
	}
	return l.to.flush()
}

// keepAlive sends a heartbeat whenever nothing was written for the interval every. Proxies close idle connections, and
// a stream can be idle for long if its namespace has no transactions.
func (l *lineWriter) keepAlive(ctx context.Context, every time.Duration) {
	for wait := every; ; {
		select {
		case <-ctx.Done():
			return
		case <-time.After(wait):
			wait = l.beat(every)
		}
	}
}

// beat sends a heartbeat if one is due, and returns the time until the next check.
func (l *lineWriter) beat(every time.Duration) time.Duration {
	if !l.mu.TryLock() {
		return every // a write is in progress
	}
	defer l.mu.Unlock()
	if quiet := time.Since(l.written); quiet < every {
		return every - quiet
	}
	l.written = time.Now()
	if l.to.beat() != nil {
		l.cancel()
	}
	return every
}

func (s *Server) streamHeaders(*http.Request) (LineBuilder, error) {
	return func(_ context.Context, b *types.Block) ([]any, error) { return []any{schema.NewHeader(&b.Words)}, nil }, nil
}

func (s *Server) streamBlocks(*http.Request) (LineBuilder, error) {
	return func(ctx context.Context, b *types.Block) ([]any, error) {
		data, err := s.blockData(ctx, b)
		return []any{data}, err
	}, nil
}

// streamNamespace sends one line per height, even without transactions, so that a rollup can track its position.
func (s *Server) streamNamespace(r *http.Request) (LineBuilder, error) {
	read, err := s.namespaceReader(r)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context, b *types.Block) ([]any, error) {
		data, err := read(ctx, b)
		if err != nil {
			return nil, err
		}
		return []any{schema.StreamedNamespace{Height: uint64(b.Height), NamespaceData: *data}}, nil
	}, nil
}

// streamTransactions sends one line per transaction, without proofs.
func (s *Server) streamTransactions(r *http.Request) (LineBuilder, error) {
	ns, err := namespaceOf(r)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context, b *types.Block) ([]any, error) {
		data, err := s.namespaceData(ctx, b, ns, false)
		if err != nil {
			return nil, err
		}
		hash, height := schema.BlockHash(b.Hash()), uint64(b.Height)
		return []any{&LazyLines{Bytes: MemoryOf(data.Transactions), Values: func(yield func(any) bool) {
			for i, t := range data.Transactions {
				if !yield(schema.TransactionData{Transaction: t, Hash: data.Hashes[i], Index: uint64(i),
					BlockHash: hash, BlockHeight: height}) {
					return
				}
			}
		}}}, nil
	}, nil
}

// MemoryOf estimates the memory that a list of transactions and their hashes hold, in bytes.
func MemoryOf(txs []schema.Transaction) int64 {
	const overhead = 64 // a schema.Transaction and a hash
	size := int64(0)
	for _, tx := range txs {
		size += overhead + int64(len(tx.Payload))
	}
	return size
}

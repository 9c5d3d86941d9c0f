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
	"github.com/espresso-avs/espresso/operator/httplimit"
)

// LineBuilder makes the lines of a stream for one decided block: usually one, none when nothing of it was asked for.
type LineBuilder func(ctx context.Context, b *types.Block) ([]any, error)

// LazyLines are the lines of a block with many transactions. If a LineBuilder returns a *LazyLines as its only value,
// the lines are encoded while they are written, because they can be a hundred times larger than the payload.
type LazyLines struct {
	Bytes  int64 // the memory that Values holds
	Values iter.Seq[any]
}

// streamHandler runs a stream from a height on, until the client or the node goes. It never skips a height: what cannot
// be had now is waited for. When it must end early, the last line is an error.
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
			s.follow(ctx, out, httplimit.ClientOf(r.RemoteAddr), from, build)
		})
	}
}

// stream counts an answer of many lines and lets run write it.
func (s *Server) stream(w http.ResponseWriter, r *http.Request, run func(context.Context, *lineWriter)) {
	client := httplimit.ClientOf(r.RemoteAddr)
	if !s.streams.Acquire(client) {
		s.writeError(w, r, later(http.StatusTooManyRequests, schema.ReasonStreams,
			"Close a stream first, or ask another node.", 1,
			"more than %d open streams", s.limits.Streams))
		return
	}
	defer s.streams.Release(client)
	s.metrics.streams.Inc()
	defer s.metrics.streams.Dec()
	ctx, cancel := context.WithCancel(r.Context())
	var beats sync.WaitGroup
	defer beats.Wait() // nobody may write once the handler has returned
	defer cancel()
	to, err := s.openSink(ctx, cancel, w, r)
	if err != nil {
		return // the client has been told
	}
	defer to.close()
	out := &lineWriter{to: to, cancel: cancel}
	if out.write() == nil { // shows the client that the stream began
		beats.Go(func() { out.keepAlive(ctx, s.limits.Heartbeat) })
		run(ctx, out)
	}
}

// streamEvidence gives every case that the node knows, then each new one at once.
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

// follow writes block after block.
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

// writeHeight writes the lines of a height, and waits as long as what it needs is not at hand.
func (s *Server) writeHeight(ctx context.Context, out *lineWriter, client netip.Prefix, h types.Height,
	build LineBuilder) error {
	wait := 50 * time.Millisecond
	for {
		lines, err := s.linesOf(ctx, client, h, build)
		if err == nil {
			defer s.unread.Release(client, lines.Bytes)
			return out.writeLazy(lines)
		}
		if ref, _ := refusalOf(err); ctx.Err() != nil || ref.body.Reason != schema.ReasonUnavailable {
			return err
		}
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-time.After(wait):
		}
		wait = min(2*wait, s.limits.Request)
	}
}

// linesOf builds the lines of a height, and charges them to the budget for unread responses.
func (s *Server) linesOf(ctx context.Context, client netip.Prefix, h types.Height, build LineBuilder) (*LazyLines,
	error) {
	ctx, cancel := context.WithTimeout(ctx, s.limits.Request)
	defer cancel()
	select {
	case s.heavy <- struct{}{}:
		defer func() { <-s.heavy }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	b, err := s.node.Block(ctx, h)
	if err != nil {
		return nil, err
	}
	values, err := build(ctx, b)
	if err != nil {
		return nil, err
	}
	lines, err := lazyLinesOf(values)
	if err != nil {
		return nil, err
	}
	return lines, s.unread.Acquire(ctx, client, lines.Bytes)
}

// lazyLinesOf encodes the values of a LineBuilder, unless they are lazy.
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

// lastLine says why a stream ends, unless the client or the node is gone.
func (s *Server) lastLine(ctx context.Context, out *lineWriter, err error) {
	if ctx.Err() != nil {
		return
	}
	ref, fault := refusalOf(err)
	if fault != nil {
		s.log.Error().Err(fault).Msg("api stream")
	}
	out.mu.Lock()
	defer out.mu.Unlock()
	_ = out.to.end(ref) // the client may be gone already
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

// lineWriter writes lines, one writer at a time. A client that does not read is cut.
type lineWriter struct {
	to     sink
	cancel context.CancelFunc // ends the stream when the client is gone

	mu      sync.Mutex // guards writing, and the rest
	written time.Time
}

// write writes whole lines.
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
		l.written = time.Now() // proxies measure real time, as sockets do
	}
	return l.to.flush()
}

// keepAlive gives a sign of life whenever nothing was written for so long: proxies close a quiet connection, although
// blocks pass in which the client's rollup has nothing.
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

// beat returns when the next one may be due.
func (l *lineWriter) beat(every time.Duration) time.Duration {
	if !l.mu.TryLock() {
		return every // lines are on their way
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

// streamNamespace gives one line per height, empty or not, so that a rollup knows where it stands.
func (s *Server) streamNamespace(r *http.Request) (LineBuilder, error) {
	ns, err := namespaceOf(r)
	if err != nil {
		return nil, err
	}
	return func(ctx context.Context, b *types.Block) ([]any, error) {
		data, err := s.namespaceData(ctx, b, ns, true)
		if err != nil {
			return nil, err
		}
		return []any{schema.StreamedNamespace{Height: uint64(b.Height), NamespaceData: *data}}, nil
	}, nil
}

// streamTransactions gives one line per transaction, without proofs.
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

package client

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"sync/atomic"
	"time"

	"github.com/espresso-avs/espresso/client/schema"
	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/failover"
	"github.com/espresso-avs/espresso/internal/httpx"
)

// errIdle ends a feed that has sent neither data nor a heartbeat within the idle timeout.
var errIdle = errors.New("stream idle timeout")

// errNoBlocks ends a feed that has only sent heartbeats for noBlocksTimeout, if there is another node to try.
var errNoBlocks = errors.New("the node has no new blocks")

const (
	noBlocksTimeout = 10 * time.Second
	// openTimeout limits the wait for a stream's header, which a proxy may delay until the first heartbeat.
	openTimeout = 20 * time.Second
)

// feed is a stream's connection to one node. It decodes at most one line ahead of the stream.
type feed[T any] struct {
	node     *failover.Member[nodeURL]
	next     atomic.Uint64   // the first height that has not been decoded
	messages chan message[T] // closed when the connection has ended
	err      error           // why the connection ended; set before messages is closed
	stop     context.CancelFunc
}

// message is a heartbeat, or the value for one height.
type message[T any] struct {
	heartbeat bool
	height    types.Height
	value     T
	undecoded []byte // the line, in place of value, if the stream is sequential
}

// openFeed starts to read from a node at the stream's next height.
func (s *stream[T]) openFeed(ctx context.Context, node *failover.Member[nodeURL]) *feed[T] {
	ctx, stop := context.WithCancel(ctx)
	f := &feed[T]{node: node, messages: make(chan message[T]), stop: stop}
	f.next.Store(uint64(s.next))
	path, decode := s.path(s.next), s.decode
	if s.sequential {
		decode = nil
	}
	s.running.Go(func() {
		f.err = f.read(ctx, s.client, path, decode)
		close(f.messages)
	})
	return f
}

// read sends a message for each line until the connection ends, and returns the reason why it ended.
func (f *feed[T]) read(ctx context.Context, c *Client, path string, decode decoder[T]) error {
	base, lastBlock := f.node.Endpoint, time.Now()
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	idleTimer := time.AfterFunc(openTimeout, func() { cancel(errIdle) })
	defer idleTimer.Stop()
	response, err := c.open(ctx, base, httpx.Request{Path: path, Stream: true})
	if err != nil {
		return err
	}
	defer func() { _ = response.Body.Close() }()
	idleTimer.Reset(c.idle)
	lines := bufio.NewScanner(response.Body)
	lines.Buffer(make([]byte, 0, 64<<10), maxResponseBytes)
	for lines.Scan() {
		idleTimer.Stop() // time spent in the callback does not count as idle time
		m, err := f.decodeLine(ctx, bytes.TrimSpace(lines.Bytes()), decode)
		if err != nil {
			return err
		}
		stalled := m.heartbeat && len(c.urls) > 1 && time.Since(lastBlock) > noBlocksTimeout
		select {
		case f.messages <- m:
		case <-ctx.Done():
			return fmt.Errorf("%s: stream: %w", base, context.Cause(ctx))
		}
		if stalled {
			return errNoBlocks
		} else if !m.heartbeat {
			lastBlock = time.Now()
		}
		idleTimer.Reset(c.idle)
	}
	if err := lines.Err(); err != nil {
		return fmt.Errorf("%s: stream: %w", base, errors.Join(err, context.Cause(ctx)))
	}
	return fmt.Errorf("%s: the stream ended before height %d", base, f.next.Load())
}

// decodeLine decodes the next line, unless decode is nil. An empty line is a heartbeat, and an error ends the feed.
func (f *feed[T]) decodeLine(ctx context.Context, line []byte, decode decoder[T]) (m message[T], err error) {
	if len(line) == 0 {
		return message[T]{heartbeat: true}, nil
	}
	base := f.node.Endpoint
	m.height = types.Height(f.next.Load())
	if bytes.HasPrefix(line, []byte(`{"error":`)) {
		var response schema.Error
		if err := unmarshalLine(base, m.height, line, &response); err != nil {
			return m, err
		}
		return m, newError(base, http.StatusOK, response)
	}
	if decode == nil {
		m.undecoded = bytes.Clone(line)
	} else if m.value, err = decode(ctx, base, m.height, line); err != nil {
		return m, err
	}
	f.next.Add(1)
	return m, nil
}

func unmarshalLine(base nodeURL, h types.Height, line []byte, out any) error {
	if err := json.Unmarshal(line, out); err != nil {
		return fmt.Errorf("%s: height %d: invalid stream message: %w", base, h, err)
	}
	return nil
}

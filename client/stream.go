package client

import (
	"context"
	"errors"
	"sync"
	"time"

	"github.com/espresso-avs/espresso/core/types"
	"github.com/espresso-avs/espresso/internal/failover"
)

// decoder returns the value in a node's stream line for height h. It may be called concurrently for different nodes.
type decoder[T any] func(ctx context.Context, base nodeURL, h types.Height, line []byte) (T, error)

// stream delivers one value for each height, in order. It reads from one node, and briefly also from a second one if
// that node may be faster (see overtake.go). The goroutine that calls run owns all fields that change.
type stream[T any] struct {
	client  *Client
	path    func(types.Height) string
	decode  decoder[T]
	deliver func(T) error
	// sequential makes the goroutine of run call decode, so that decode never runs before or during an earlier deliver.
	sequential bool

	next     types.Height // the first height that has not been delivered
	current  *feed[T]
	race     race[T]
	failures failureLog
	running  sync.WaitGroup // the feeds and the height queries
}

func newStream[T any](c *Client, from types.Height, path func(types.Height) string, decode decoder[T],
	deliver func(T) error) *stream[T] {
	return &stream[T]{
		client:   c,
		path:     path,
		decode:   decode,
		deliver:  deliver,
		next:     from,
		race:     newRace[T](c.group.Ordered()),
		failures: failureLog{c.notice, map[any]string{}},
	}
}

// callerError wraps an error from the caller's callback. It ends the stream instead of causing a retry.
type callerError struct{ error }

// run delivers values until ctx ends or the callback fails. After a node's failure, it resumes at the first undelivered
// height on the next node. It backs off when all nodes have failed without progress.
func (s *stream[T]) run(ctx context.Context) error {
	ctx, cancel := context.WithCancel(ctx)
	defer s.running.Wait()
	defer cancel()
	group, retry := s.client.group, s.client.newBackoff()
	for {
		first := s.next
		for _, node := range group.Ordered() {
			err := s.read(ctx, node)
			var end *callerError
			switch {
			case errors.As(err, &end):
				return end.error
			case ctx.Err() != nil:
				return ctx.Err()
			case errors.Is(err, errNoBlocks): // This is not reported, because the block may not exist yet.
				group.SetBehind(s.current.node, true)
			default:
				s.failures.report(s.current.node.Endpoint, err)
			}
			group.Failed(s.current.node)
		}
		if s.next > first {
			retry.Reset()
		} else if err := retry.Wait(ctx); err != nil {
			return err
		}
	}
}

// read delivers the values of node, or of a node that overtakes it, and returns the error that ended s.current.
func (s *stream[T]) read(ctx context.Context, node *failover.Member[nodeURL]) error {
	s.current = s.openFeed(ctx, node)
	defer s.dropRival()
	defer func() { s.current.stop() }()
	ticker := time.NewTicker(tickInterval)
	defer ticker.Stop()
	for ctx.Err() == nil {
		select {
		case <-ctx.Done():
		case <-ticker.C:
			s.tick(ctx)
		case m, open := <-s.current.messages:
			if !open {
				return s.current.err
			}
			if err := s.accept(ctx, s.current, m); err != nil {
				return err
			}
		case m, open := <-s.race.messages():
			var err error
			if open {
				err = s.accept(ctx, s.race.rival, m)
			}
			if _, ended := errors.AsType[*callerError](err); ended {
				return err
			} else if !open || err != nil {
				s.dropRival() // This is not reported, because the stream has not failed.
			}
		}
	}
	return ctx.Err()
}

// accept delivers a message's value, unless another feed was first. It returns a *callerError if the callback
// fails, and any other error if the message is invalid.
func (s *stream[T]) accept(ctx context.Context, from *feed[T], m message[T]) (err error) {
	if m.undecoded != nil {
		if m.value, err = s.decode(ctx, from.node.Endpoint, m.height, m.undecoded); err != nil {
			return err
		}
	}
	if !m.heartbeat && m.height == s.next {
		if err := s.deliver(m.value); err != nil {
			return &callerError{err}
		}
		s.next++
		s.client.group.SetBehind(from.node, false)
	}
	s.failures.reportEnd(from.node.Endpoint)
	return nil
}

package remote

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/espresso-avs/espresso/core/types"
)

// unanswering is a signer that accepts connections, but whose responses to Persist do not arrive. That happens if its
// disk needs longer than the client's timeout. It recovers after 20 requests, so that a client that never gives up
// fails the test.
type unanswering struct {
	Authority
	server   *Server
	requests int
}

// Persist is called with the server's lock held.
func (u *unanswering) Persist(record []byte, statements ...types.Statement) error {
	if u.requests++; u.requests <= 20 {
		_ = u.server.holder.conn.Close()
	}
	return u.Authority.Persist(record, statements...)
}

func (f *fixture) dialUnanswering(change func(*ClientConfig)) *Client {
	r := f.start("127.0.0.1:0")
	r.server.mu.Lock()
	r.server.cfg.Authority = &unanswering{Authority: r.vault, server: r.server}
	r.server.mu.Unlock()
	cfg := f.config(r.address)
	change(&cfg)
	c, err := Dial(f.t.Context(), cfg)
	if err != nil {
		f.t.Fatal(err)
	}
	f.t.Cleanup(func() { _ = c.Close() })
	return c
}

func TestClientReportsSignerThatConnectsButDoesNotRespond(t *testing.T) {
	var c *Client
	c = newFixture(t).dialUnanswering(func(cfg *ClientConfig) {
		cfg.Unreachable = func(error) error {
			c.StopWaiting()
			return nil
		}
	})
	if err := c.Persist([]byte("record"), vote(1, 1)); !errors.Is(err, context.Canceled) || !c.Offline() {
		t.Errorf("got %v, and Offline returns %t", err, c.Offline())
	}
	if _, err := c.Sign(vote(1, 1)); err != nil || c.Offline() {
		t.Errorf("after a response, got %v, and Offline returns %t", err, c.Offline())
	}
}

func TestClientGivesUpOnSignerThatConnectsButDoesNotRespond(t *testing.T) {
	c := newFixture(t).dialUnanswering(func(cfg *ClientConfig) { cfg.Patience = time.Nanosecond })
	if err := c.Persist([]byte("record"), vote(1, 1)); !errors.Is(err, ErrUnreachable) {
		t.Errorf("got %v, want ErrUnreachable", err)
	}
}

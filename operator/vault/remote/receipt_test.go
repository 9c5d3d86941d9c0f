package remote

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
)

// withoutReceipts makes a server respond to a receipt as version 0.3.0 does, which then closes the connection.
type withoutReceipts struct{ Authority }

func (a withoutReceipts) Sign(s types.Statement) (types.Signature, error) {
	if _, ok := s.(blob.Receipt); ok {
		return types.Signature{}, errors.New("malformed bytes: unknown kind of statement 15")
	}
	return a.Authority.Sign(s)
}

func TestClientSendsOneReceiptToAnOlderSigner(t *testing.T) {
	w := newFixture(t)
	old := w.start("127.0.0.1:0")
	old.server.mu.Lock()
	old.server.cfg.Authority = withoutReceipts{old.vault}
	old.server.mu.Unlock()
	c := w.dial(old.address)
	sign := func(s types.Statement, want error) {
		t.Helper()
		if _, err := c.Sign(s); !errors.Is(err, want) {
			t.Fatalf("sign %T: got %v, want %v", s, err, want)
		}
	}
	sign(blob.Receipt{}, ErrProtocol)
	conn := c.conn
	for view := range types.View(3) {
		sign(blob.Receipt{}, ErrProtocol)
		if sign(vote(view+1, 1), nil); c.conn != conn {
			t.Fatal("a vote had to wait for a new connection")
		}
	}
	if err := old.stop(); err != nil {
		t.Fatal(err)
	}
	w.start(old.address)
	sign(vote(4, 1), nil)
	sign(blob.Receipt{}, nil)
}

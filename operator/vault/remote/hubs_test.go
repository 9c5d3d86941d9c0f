package remote

import (
	"errors"
	"testing"

	"github.com/espresso-avs/espresso/core/blob"
	"github.com/espresso-avs/espresso/core/types"
)

// withoutHubs makes a server respond to a selection of hubs as earlier releases do.
type withoutHubs struct{ Authority }

func (a withoutHubs) Sign(s types.Statement) (types.Signature, error) {
	if r, ok := s.(types.Ready); ok && r.HubsFrom != 0 {
		return types.Signature{}, errors.New("malformed bytes: unknown kind of statement 16")
	}
	return a.Authority.Sign(s)
}

func TestClientSignsASelectionOfHubsOnceTheSignerIsUpgraded(t *testing.T) {
	w := newFixture(t)
	old := w.start("127.0.0.1:0")
	old.server.mu.Lock()
	old.server.cfg.Authority = withoutHubs{old.vault}
	old.server.mu.Unlock()
	c, selection := w.dial(old.address), types.Ready{Epoch: 1, Protocol: types.ProtocolHubs, HubsFrom: 100}
	sign := func(s types.Statement, want error) {
		t.Helper()
		if sig, err := c.Sign(s); !errors.Is(err, want) || err == nil && sig != w.key.Sign(domain.Digest(s)) {
			t.Fatalf("sign %+v: got a wrong signature or %v, want %v", s, err, want)
		}
	}
	sign(selection, ErrProtocol)
	conn := c.conn
	sign(selection, ErrProtocol)
	sign(blob.Receipt{}, nil)
	sign(types.Ready{Epoch: 1, Protocol: types.ProtocolHubs}, nil)
	if sign(vote(1, 1), nil); c.conn != conn {
		t.Fatal("a vote had to wait for a new connection")
	}
	if err := old.stop(); err != nil {
		t.Fatal(err)
	}
	w.start(old.address)
	sign(vote(2, 1), nil)
	sign(selection, nil)
}
